/**
 * Tests large and queued messages in flockstep.mpi. The ranks' assertions are in
 * python/mpi/large.py.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { launch, programNamed } from '../mpi-helpers.ts';
import { tagIf } from '../../support/tags.ts';

const LARGE = programNamed('large.py');

for (const masters of [1, 3])
  test(`pending MPI messages are buffered in private files and arrive intact with ${masters} masters${tagIf(masters === 1, '@mutants')}`, async (context) => {
    const { ended } = launch(context, masters, ['-n', '4', LARGE, 'everything']);
    assert.deepEqual(await ended, {
      statuses: Array(masters).fill(0),
      stdout: 'checked\n',
      stderr: '',
    });
  });

for (const who of ['master', 'rank'])
  test(`a ${who} that cannot write its message buffer file names that file's directory in its error`, async (context) => {
    const { statuses, stderr } = await launch(context, 1, ['-n', '2', LARGE, 'full', who]).ended;
    assert.deepEqual(statuses, [75]);
    assert.match(
      stderr,
      new RegExp(`^flockstep: .*${who} .* messages in /.*: File too large.*\n$`),
    );
  });
