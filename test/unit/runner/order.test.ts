/** Tests the order in which pending items are leased. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Ledger } from '../../../src/runner/ledger/ledger.ts';
import { doneState, ItemTable } from '../../../src/runner/ledger/rules/item-table.ts';
import { World, incarnationOf, itemOf, newItem, seeded } from '../../support/ledger-world.ts';

const [first, second] = [incarnationOf(0), incarnationOf(1)];
const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

/** `newItem` stores the index as the item's size, which the tests use to identify a lease. */
const listed = (index: number, place = index + 1) => ({
  ...newItem(index),
  parameters: [{ name: '#', value: `${place}` }] as [{ name: string; value: string }],
});

const granted = async (ledger: Ledger, count: number, isBulk = false): Promise<number[]> => {
  const leases = await ledger.claim(count, 'any', isBulk);
  const indexes = leases.map(({ bytes }) => bytes);
  return leases.length === 0 ? [] : [...indexes, ...(await granted(ledger, count, isBulk))];
};

const alone = async (world = new World(1), more = {}): Promise<Ledger> => {
  const ledger = world.ledger({ incarnation: first, shards: 16, ...more });
  await ledger.recover();
  return ledger;
};

test("a shard's pending queue stays sorted under random additions and removals", () => {
  const random = seeded(7);
  const below = (count: number): number => Math.floor(random() * count);
  const items = new ItemTable();
  const model = new Map<string, { rank: number; position: number; attempts: 0 }>();
  for (let step = 0; step < 12_000; step++) {
    const item = itemOf(below(3_000));
    model.delete(item);
    if (random() < (step < 8_000 ? 0.2 : 0.9)) items.set(item, doneState(1, ''));
    else {
      const state = { rank: below(3), position: 1 + below(200), attempts: 0 } as const;
      model.set(item, state);
      items.set(item, { ...doneState(1, ''), phase: 'pending', ...state });
    }
    if (step % 1_000 !== 999) continue;
    const sorted = [...model].toSorted(
      ([, a], [, b]) => a.rank - b.rank || a.position - b.position,
    );
    assert.deepEqual(
      [...items.index('pending')],
      sorted.map(([key]) => key),
    );
  }
});

test('P-167: a single master claims items in input order across all shards, at any batch size', async () => {
  for (const count of [1, 7, 64]) {
    const ledger = await alone();
    await ledger.add(range(60).map((index) => listed(59 - index)));
    assert.deepEqual(await granted(ledger, count, count > 1), range(60));
  }
});

test('P-167: items are claimed by priority (default 0), then by position, with unnumbered items last', async () => {
  const ledger = await alone();
  await ledger.add([
    { ...listed(4, 1), rank: 9 },
    { ...newItem(3), rank: 1 },
    { ...listed(2, 8), rank: 1 },
    { ...newItem(1), rank: 0 },
    listed(0, 9),
  ]);
  assert.deepEqual(await granted(ledger, 2), range(5));
});

test('P-167: a released item keeps its queue position, while a failed attempt goes to the back', async () => {
  const ledger = await alone();
  await ledger.add(range(5).map((index) => listed(index)));
  const [failed, released] = await ledger.claim(2);
  assert.ok(failed && released);
  await Promise.all([ledger.fail(failed, 'exit status 1'), ledger.release(released)]);
  assert.deepEqual(await granted(ledger, 1), [1, 2, 3, 4, 0]);
});

test("P-167: reordering the input list changes the next run's order but not {#} or priorities", async () => {
  const world = new World(1);
  const before = await alone(world, { selection: 1 });
  await before.add(range(20).map((index) => ({ ...listed(index), rank: index === 19 ? 1 : 0 })));
  const ledger = await alone(world, { incarnation: second, view: 2, selection: 2 });
  await ledger.add(range(20).map((index) => listed(index, 20 - index)));
  const leases = await ledger.claim(20);
  assert.deepEqual(
    leases.map(({ bytes, parameters }) => [bytes, Number(parameters?.[0]?.value)]),
    [...range(19).toReversed(), 19].map((index) => [index, index + 1]),
  );
});

test('a failed item keeps its {#} when it is retried from a changed list', async () => {
  const world = new World(1);
  const before = await alone(world, { selection: 1 });
  await before.add([listed(2)]);
  await before.selector.submit({ kind: 'cancel', item: listed(2).item, reason: 'cancelled' });
  const ledger = await alone(world, {
    incarnation: second,
    view: 2,
    selection: 2,
    retriesFailed: true,
  });
  await ledger.add([listed(2, 1)]);
  assert.equal((await ledger.claim(1))[0]?.parameters?.[0]?.value, '3');
});

test('P-167: no item is claimed while an earlier one is still being added to another shard', async () => {
  const ledger = await alone();
  await ledger.add([listed(30)]);
  const adding = ledger.add(range(30).map((index) => listed(index)));
  assert.equal(ledger.claims.has('any'), false);
  await adding;
  assert.deepEqual(await granted(ledger, 1), range(31));
});

test('P-167: with two masters, long items are claimed roughly in input order, and short items by priority alone', async () => {
  const pair = async (): Promise<Ledger> => {
    const ledger = await alone(new World(1), { members: [first, second] });
    await ledger.add(range(200).map((index) => ({ ...listed(index), rank: index < 160 ? 0 : 1 })));
    return ledger;
  };
  const slow = await (await pair()).claim(8);
  assert.ok(slow.every(({ bytes }) => bytes < 24));
  const ledger = await pair();
  const { transactions } = ledger.counters;
  const quick = await ledger.claim(16, 'any', true);
  assert.ok(quick.length === 16 && quick.every(({ rank }) => rank === 0));
  assert.ok(ledger.counters.transactions - transactions <= 3, 'few shards are written');
});
