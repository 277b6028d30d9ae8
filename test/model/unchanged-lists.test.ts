/**
 * Checks, over random job histories, that reselecting an unchanged input list in one operation has
 * the same effect as scanning it item by item [P-323].
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SelectedList } from '../../src/base/ports/inputs.ts';
import { silentLog } from '../../src/base/ports/log.ts';
import { ledgerCopy } from '../../src/runner/ledger/copy.ts';
import type { Ledger } from '../../src/runner/ledger/ledger.ts';
import { readLedger } from '../../src/runner/ledger/reader.ts';
import { countsOf } from '../../src/runner/ledger/rules/counts.ts';
import { checkState } from '../../src/runner/ledger/rules/invariants.ts';
import { KeyChecksum } from '../../src/runner/ledger/rules/key-checksum.ts';
import { shardOf, type ShardState } from '../../src/runner/ledger/rules/ledger.ts';
import type { NewItem } from '../../src/runner/ledger/rules/requests.ts';
import { Selector } from '../../src/runner/ledger/selection/selector.ts';
import { History, SHARDS } from '../support/ledger-history.ts';
import { claimSome, EPOCH, incarnationOf, ORIGIN, someResult } from '../support/ledger-world.ts';
import { assertReached, seeds } from '../support/long.ts';

const SEEDS = seeds(6, 200);
const RUNS = 14;
const LISTED = 24;
const JOB = { epoch: EPOCH, shards: SHARDS, origin: ORIGIN, deltasUntil: Infinity };
const FILES = { snapshotEvery: 8, stretchBytes: 4000, packedItemsMin: 0, keptItemsMin: 0 };

const contentOf = (states: readonly ShardState[]): unknown => [
  countsOf(states),
  states.map(({ items, pending }) => [new Map(items), [...pending].toSorted(), pending.delayed]),
];

const scan = async (selector: Selector, items: readonly NewItem[]): Promise<SelectedList> => {
  await selector.add(selector.noteKept(items));
  await selector.kept.write();
  const checksum = new KeyChecksum();
  for (const item of items) checksum.add(selector.keyOf(item));
  return { selection: selector.selection, count: checksum.count, checksum: checksum.text };
};

/** Leaves items in every possible state, and sometimes adds an item that is not in the list. */
const work = async (history: History, ledger: Ledger): Promise<void> => {
  const { world } = history;
  for (const lease of await claimSome(ledger, history.below(6))) {
    const ends = [
      () => ledger.complete(lease, someResult),
      () =>
        ledger.fail(lease, 'exit 1', { result: someResult, final: world.chance(0.5), delayMs: 5 }),
      () => ledger.beginCommit(lease, lease.item),
      async () =>
        world.chance(0.3) &&
        ledger.selector.submit({ kind: 'withdraw', item: lease.item, token: lease.token }),
    ];
    await ends[history.below(ends.length)]?.();
  }
  const { item } = history.someInput(history.below(LISTED));
  await ledger.selector.submit(
    world.chance(0.5) ? { kind: 'cancel', item, reason: 'cancelled' } : { kind: 'retry', item },
  );
  if (world.chance(0.2)) await ledger.add([history.someInput(LISTED + history.below(2))]);
  ledger.compact();
};

const someRule = (history: History, view: number) => {
  const { world } = history;
  const name = history.someInput(history.below(LISTED)).name ?? '';
  const cancel = { position: view, selection: view - 1, reason: 'cancelled' };
  const held = new Map(world.chance(0.1) ? [[name, cancel]] : []);
  return {
    outdated: new Set(world.chance(0.15) ? [0] : []),
    retriesFailed: world.chance(0.15),
    heldCancels: async () => held,
  };
};

test('when the input list is unchanged, reusing the previous selection gives the same ledger as selecting each item again', async () => {
  const seen = { reselected: 0, refused: 0 };
  for (const seed of SEEDS) {
    const history = new History(seed);
    const { world } = history;
    const list = Array.from({ length: LISTED }, (_, index) => history.someInput(index));
    let last: SelectedList | null = null;
    for (let view = 1, selection = 1; view <= RUNS; view++) {
      if (world.chance(0.85)) selection = view;
      const run = { view, selection, isNamed: true, ...FILES, ...someRule(history, view) };
      const ledger = world.ledger({ incarnation: incarnationOf(view), shards: SHARDS, ...run });
      await ledger.recover();
      // Simulate a different list or an interrupted scan, which selects some items without updating
      // the record of the last list.
      if (world.chance(0.1)) await scan(ledger.selector, list.slice(0, history.below(3)));
      else {
        // Other items may be selected first: those from `add` requests, or the inputs of a joining
        // master.
        if (world.chance(0.3)) await ledger.add([history.someInput(LISTED - 1 + history.below(3))]);
        const expected = await readLedger(JOB, world.ports());
        if (last !== null && (await ledger.selector.reselect(last))) {
          const copy = ledgerCopy(expected, { ...run, view: view + 1 }, silentLog);
          last = await scan(new Selector(run, copy), list);
          assert.deepEqual(contentOf(ledger.states()), contentOf(expected), `seed ${seed}`);
          seen.reselected += 1;
        } else {
          last = await scan(ledger.selector, list);
          seen.refused += 1;
        }
      }
      await work(history, ledger);
      await ledger.stop();
      for (const state of [...ledger.states(), ...(await readLedger(JOB, world.ports()))]) {
        history.replays[state.shard]?.assertEquals(state);
        assert.equal(checkState(state), null);
      }
    }
  }
  assertReached(Math.min(seen.reselected, seen.refused) > 2 * SEEDS.length, JSON.stringify(seen));
});

test('a run does not reuse the previous selection if a master of the previous run added an item after the input list was scanned', async () => {
  const history = new History(1);
  const { world } = history;
  const earlier = world.ledger({ incarnation: incarnationOf(1), shards: SHARDS, selection: 1 });
  await earlier.recover();
  const inputs = Array.from({ length: LISTED }, (_, index) => history.someInput(index));
  const late = inputs.filter(({ item }) => shardOf(item, SHARDS) === 1).slice(0, 1);
  const last = await scan(
    earlier.selector,
    inputs.filter((input) => !late.includes(input)),
  );
  // The new owner of shard 1 has not yet written to it, so the previous view's master can still add
  // items there.
  const members = [incarnationOf(2), incarnationOf(3)];
  const root = world.ledger({
    incarnation: incarnationOf(2),
    members,
    shards: SHARDS,
    view: 2,
    selection: 2,
  });
  await root.recover();
  await earlier.add(late);
  assert.equal(await root.selector.reselect(last), false);
});
