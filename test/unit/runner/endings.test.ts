/**
 * Tests reading items' completion records (stored as `endings`) while old segments of the ledger
 * are being removed.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sealRecord } from '../../../src/base/records/envelope.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { segmentName } from '../../../src/base/records/segment.ts';
import { readCompletions } from '../../../src/runner/ledger/completions.ts';

const EPOCH = 'e'.repeat(64);
const ITEM = 'a'.repeat(64);
const SEGMENT = segmentName(1, 'b'.repeat(32));

test('completion records are still found if their ledger segment is compacted mid-read', () => {
  const stream = { bytes: 0, sha256: 'c'.repeat(64) };
  const result = {
    exitStatus: 0,
    signal: null,
    durationMs: 1,
    stdout: stream,
    stderr: stream,
    worker: 1,
    attempts: 1,
  };
  const kept = sealRecord({
    schema: 'flockstep-endings-v2',
    epoch: EPOCH,
    shard: 0,
    segment: SEGMENT,
    endings: [{ item: ITEM, token: 1, result }],
  });
  const folder = layout.shard(EPOCH, 0);
  let isRetired = false;
  const directory = {
    hostPath: (path: string): string => path,
    listFresh: (path: string): string[] | null => {
      if (path === folder) return isRetired ? ['endings-1.json'] : [SEGMENT, 'snapshot-9.jsonl'];
      isRetired = true;
      return null;
    },
    readFresh: (path: string): Uint8Array | null =>
      isRetired && path === layout.endings(EPOCH, 0, 1) ? kept : null,
  };
  const [ending] = readCompletions(directory, { epoch: EPOCH, shard: 0 }, { after: 0, until: 9 });
  assert.deepEqual(ending?.result, result);
});
