import assert from 'node:assert/strict';
import { test } from 'node:test';
import { incarnationOf, itemOf, newItem, World } from '../../support/ledger-world.ts';

test('P-194: cancelling an item waits for a valid lock proof, while new items can still be added to the ledger', async () => {
  let isProved = true;
  const options = { incarnation: incarnationOf(0), shards: 1, mayPublish: () => isProved };
  const ledger = new World(1).ledger(options);
  await ledger.recover();
  await ledger.add([newItem(0)]);

  isProved = false;
  const item = itemOf(0);
  const cancelled = ledger.selector.submit({ kind: 'cancel', item, reason: 'cancelled' });
  await ledger.add([newItem(1)]);
  assert.equal(ledger.item(item)?.phase, 'pending');

  isProved = true;
  ledger.wake();
  await cancelled;
  assert.equal(ledger.item(item)?.phase, 'failed');
});
