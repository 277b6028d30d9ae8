/**
 * Measures and bounds the cost of a large ledger in one process. With FLOCKSTEP_TEST_LONG=1, it has
 * a million items.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { measureScale } from '../support/ledger-scale.ts';
import { amount } from '../support/long.ts';

test('a ledger with many done items stays within its limits on memory, files, disk space and startup reads', async (t) => {
  const items = amount('FLOCKSTEP_SCALE_ITEMS', 50_000, 1_000_000);
  const facts = await measureScale(items);
  t.diagnostic(JSON.stringify(facts));
  // Storing each item as an object would take about 600 bytes per item, and exceed this bound.
  const fixed = 4 * 1024 * 1024;
  assert.ok(facts.memoryBytes < 100 * items + fixed, `${facts.memoryBytes} bytes of memory`);
  assert.ok(facts.inodes < 200 + items / 1000, `${facts.inodes} files`);
  assert.ok(facts.diskBytes < 1000 * items, `${facts.diskBytes} bytes on disk`);
  assert.ok(facts.transactionsRead < 0.8 * (items / 400), `${facts.transactionsRead} read`);
});
