/** A ledger of many items in one process; a million in the long form, which prints what they cost. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { measureScale } from '../support/ledger-scale.ts';
import { amount } from '../support/long.ts';

test('a ledger with many done items stays within its limits on memory, files, disk space and startup reads', async (t) => {
  const items = amount('FLOCKSTEP_SCALE_ITEMS', 50_000, 1_000_000);
  const facts = await measureScale(items);
  t.diagnostic(JSON.stringify(facts));
  // An object for each takes some 600 bytes.
  const fixed = 4 * 1024 * 1024;
  assert.ok(facts.memoryBytes < 100 * items + fixed, `${facts.memoryBytes} bytes of memory`);
  assert.ok(facts.inodes < 200 + items / 1000, `${facts.inodes} files`);
  assert.ok(facts.diskBytes < 1000 * items, `${facts.diskBytes} bytes on disk`);
  assert.ok(facts.transactionsRead < 0.8 * (items / 400), `${facts.transactionsRead} read`);
});
