import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoredResultFiles } from '../../../src/runner/commit/stored-results.ts';
import type { OutputFiles } from '../../../src/base/ports/output-files.ts';
import { contentDigest } from '../../../src/base/records/content.ts';
import { outputLayout } from '../../../src/base/records/output-layout.ts';
import { buildResult } from '../../../src/base/records/result.ts';
import { noResult } from '../../../src/runner/scheduler/attempt.ts';

const EPOCH = 'e'.repeat(64);
const ITEM = 'a'.repeat(64);

const recordOf = (token: number): Uint8Array => {
  const lease = { item: ITEM, name: null, token };
  return buildResult({ epoch: EPOCH, lease, result: noResult(lease, 1), files: [] });
};

/**
 * A client with a negative cache entry for each component of the path. An entry is cleared only
 * when its parent directory is listed.
 */
const behindCachedAbsences = (path: string, bytes: Uint8Array): StoredResultFiles => {
  const names = path.split('/');
  let known = 0;
  const files: Pick<OutputFiles, 'turn' | 'list' | 'read'> = {
    turn: async () => undefined,
    list: async (folder) =>
      folder === names.slice(0, known).join('/') ? names.slice(known, (known += 1)) : [],
    read: async (wanted) => (wanted === path && known === names.length ? bytes : null),
  };
  return new StoredResultFiles(files as OutputFiles, EPOCH);
};

test('a stored result is found although this host has cached its directories as absent', async () => {
  const stored = behindCachedAbsences(outputLayout.result(ITEM), recordOf(2));
  assert.equal((await stored.result(ITEM, contentDigest(recordOf(2))))?.token, 2);
});

test('looking up the result or failure of one attempt returns nothing if the stored record belongs to another attempt', async () => {
  const results = behindCachedAbsences(outputLayout.result(ITEM), recordOf(1));
  assert.equal(await results.result(ITEM, contentDigest(recordOf(2))), null);
  const failures = behindCachedAbsences(outputLayout.failure(ITEM), recordOf(1));
  assert.equal((await failures.failure(ITEM, 1))?.token, 1);
  assert.equal(await failures.failure(ITEM, 2), null);
});
