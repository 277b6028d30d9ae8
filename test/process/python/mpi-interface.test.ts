/**
 * Tests the features of MPI datatypes, requests and attributes that the random programs in
 * mpi-random.test.ts do not cover.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { missingNumpy } from '../../support/python.ts';
import { launch, programNamed } from '../mpi-helpers.ts';

const skip = missingNumpy();

test('MPI datatypes, requests and attributes work in typical usage', { skip }, async (context) => {
  const { ended } = launch(context, 1, ['-n', '2', programNamed('interface.py')]);
  const { statuses, stderr } = await ended;
  assert.deepEqual(statuses, [0], stderr);
  assert.match(stderr, /^Ran [1-9]\d* tests/m);
});
