/**
 * Tests that the warning about new files among the inputs suggests a `--makes` pattern that matches
 * them.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FirstListing } from '../../../src/host/inputs/files/appeared-files.ts';
import { describeAppearedFiles } from '../../../src/runner/changes/appeared-inputs.ts';

const INPUTS = ['a.txt', 'a_2.txt', 'day/b.txt'].map((name) => ({ name }));

test("the suggested --makes pattern derives a new file's name from its input", () => {
  const expected = {
    'a_out.txt': '{.}_out.txt',
    'a_2_out.txt': '{.}_out.txt',
    'a.txt.idx': '{}.idx',
    'day/b': '{.}',
    'day/sorted-b.txt': '{//}/sorted-{/}',
    'day/sorted-b.csv': '{//}/sorted-{/.}.csv',
    'b.log': null,
    'data.txt': null,
  };
  const listing = new FirstListing(INPUTS);
  for (const [name, declaration] of Object.entries(expected))
    assert.deepEqual(listing.appearedIn([...INPUTS, { name }]), {
      first: name,
      count: 1,
      declaration,
    });
  assert.equal(listing.appearedIn(INPUTS.slice(1)), null);
});

test('with -I, the warning about files that appeared among the inputs suggests --makes without a brace placeholder', () => {
  const appeared = { first: 'a.log', count: 1, declaration: '{.}.log' };
  assert.match(describeAppearedFiles(appeared, { placeholder: '%' }), /with --makes PATH$/);
});
