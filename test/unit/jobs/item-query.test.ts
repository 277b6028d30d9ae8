/** Tests how a name typed by the user is resolved to an item. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findAmong, requiredSubstringOf } from '../../../src/jobs/reader/results/item-query.ts';

const found = (names: readonly string[], query: string): string[] =>
  findAmong(
    names
      .filter((name) => name.includes(requiredSubstringOf(query)))
      .map((name) => [name, { name }] as const),
    query,
  ).map(({ item }) => item);

test('a directory item matches with or without a trailing slash, and an exact match wins', () => {
  for (const name of ['mols/x/', 'mols/x'])
    for (const query of ['mols/x', 'mols/x/', 'x', 'x/'])
      assert.deepEqual(found([name, 'mols/xx/'], query), [name], query);
  assert.deepEqual(found(['mols/x/', 'mols/x'], 'mols/x/'), ['mols/x/']);
  assert.deepEqual(found(['mols/x/'], ''), []);
});
