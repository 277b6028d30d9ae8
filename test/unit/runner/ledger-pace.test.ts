/** Tests how many ledger transactions masters write, and how long requests wait for them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { World, incarnationOf, newItem, someResult } from '../../support/ledger-world.ts';

const [first, second] = [incarnationOf(0), incarnationOf(1)];
const items = (count: number) => Array.from({ length: count }, (_, index) => newItem(index));

/** Measures how many virtual milliseconds `what` takes. */
const waited = async (world: World, what: () => Promise<unknown>): Promise<number> => {
  const began = world.clock.now();
  await what();
  return world.clock.now() - began;
};

test("a claim does not lock or write other masters' shards if they turn out to be empty", async () => {
  const world = new World(1);
  const members = [first, second];
  const a = world.ledger({ incarnation: first, members, shards: 16 });
  const b = world.ledger({ incarnation: second, members, shards: 16 });
  await Promise.all([a.recover(), b.recover()]);
  await a.add(items(200));
  await b.catchUp(a.positions());
  let leases = 0;
  for (let got = -1; got !== 0; leases += got) got = (await a.claim(64)).length;
  assert.equal(leases, 200);
  assert.equal(b.counts().pending, 200, 'what it has read is old');
  await world.clock.sleep(5_000);
  const before = { ...b.counters };
  assert.deepEqual(await b.claim(64), []);
  // b expects no other writer in the 8 shards that it owns, so it writes to each without reading
  // first. Each of those transactions is rejected, because a has written there.
  assert.equal(b.counters.transactions - before.transactions, 8);
  assert.equal(b.counts().pending, 0, 'it has read all of them');
  const again = { ...b.counters };
  assert.deepEqual(await b.claim(64), []);
  assert.deepEqual(b.counters, again);
});

test('results are batched while every worker is busy', async () => {
  const world = new World(3);
  let isBusy = false;
  const ledger = world.ledger({
    incarnation: first,
    shards: 1,
    batchDelayMs: () => (isBusy ? 80 : 0),
  });
  await ledger.recover();
  await ledger.add(items(21));
  const leases = await ledger.claim(20);
  const next = (): Promise<unknown> => ledger.complete(leases.pop() as never, someResult);
  assert.equal(await waited(world, next), 0, 'a worker waits');
  isBusy = true;
  const before = ledger.counters.transactions;
  const asked = [next(), next()];
  assert.equal(await waited(world, () => Promise.all(asked)), 80);
  assert.equal(ledger.counters.transactions, before + 1);
  const carried = () => Promise.all([next(), ledger.claim(1)]);
  assert.equal(await waited(world, carried), 0, 'a claim waits for nobody');
  assert.equal(ledger.counters.transactions, before + 2);
  const last = next();
  await world.clock.sleep(10);
  const isOver = waited(world, () => last);
  ledger.batch.flush();
  assert.equal(await isOver, 0, 'a worker waits again');
  await ledger.stop();
});

test('a claim shares one transaction with the completions queued before it', async () => {
  const world = new World(4);
  const ledger = world.ledger({ incarnation: first, shards: 4 });
  await ledger.recover();
  await ledger.add(items(1200));
  let leases = await ledger.claim(20);
  const before = ledger.counters.transactions;
  for (let turn = 0; turn < 10; turn++) {
    const completed = leases.map((lease) => ledger.complete(lease, someResult));
    leases = await ledger.claim(20);
    await Promise.all(completed);
  }
  assert.equal(ledger.counts().done, 200);
  assert.equal(ledger.counters.transactions - before, 10);
});
