/**
 * Checks the ledger's fast read paths against a full replay of its transactions. Those paths use
 * packs (compactly encoded items), deltas (summaries of ranges of transactions) and images (saved
 * states of large shards).
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { latestFailures } from '../../src/jobs/reader/latest-failures.ts';
import { rowsForQueries } from '../../src/jobs/reader/named-items.ts';
import { findAmong } from '../../src/jobs/reader/results/item-query.ts';
import { outsideLogs } from '../../src/runner/ledger/leases.ts';
import { readLedger, recoverShards } from '../../src/runner/ledger/reader.ts';
import { checkState } from '../../src/runner/ledger/rules/invariants.ts';
import { shardOf, type ShardState } from '../../src/runner/ledger/rules/ledger.ts';
import { countsOf, firstUnfinishedPosition } from '../../src/runner/ledger/rules/counts.ts';
import { Selector } from '../../src/runner/ledger/selection/selector.ts';
import { silentLog } from '../../src/base/ports/log.ts';
import { inputIdentityOf } from '../../src/base/records/items/item-input.ts';
import { nameDigest } from '../../src/base/records/items/item-key.ts';
import { numberIn } from '../../src/base/records/items/values.ts';
import { History, SHARDS } from '../support/ledger-history.ts';
import {
  EPOCH,
  incarnationOf,
  newItem,
  ORIGIN,
  someResult,
  World,
} from '../support/ledger-world.ts';
import { assertReached } from '../support/long.ts';

const { FLOCKSTEP_FIRST_SEED = 1, FLOCKSTEP_SEEDS, FLOCKSTEP_TEST_LONG } = process.env;
const SEEDS = Number(FLOCKSTEP_SEEDS ?? (FLOCKSTEP_TEST_LONG === '1' ? 500 : 6));
const JOB = { epoch: EPOCH, shards: SHARDS, origin: ORIGIN, deltasUntil: Infinity };

const deltasIn = ({ files }: World): string[] =>
  [...files.keys()].filter((path) => path.includes('/derived/'));

const imagesIn = (world: World): string[] =>
  deltasIn(world).filter((path) => path.endsWith('.checkpoint'));

const read = async (world: World, options = {}) => {
  let replayed = 0;
  const applied = (): void => {
    replayed += 1;
  };
  const states = await readLedger({ ...JOB, ...options, applied }, world.ports());
  return { states, replayed };
};

/** Randomly removes, truncates, corrupts and swaps deltas and images, and restores old ones. */
const spoil = (history: History, seen: Map<string, Uint8Array>): void => {
  const { world } = history;
  for (const path of deltasIn(world))
    if (!seen.has(path)) seen.set(path, world.files.get(path)?.bytes as Uint8Array);
  for (const [path, whole] of seen) {
    const at = history.below(whole.length);
    const forms = [
      () => undefined,
      () => whole.subarray(0, at),
      () => Uint8Array.from(whole).fill((whole[at] as number) ^ 1, at, at + 1),
      () => [...seen.values()][history.below(seen.size)],
    ];
    const bytes = world.chance(0.3) ? forms[history.below(forms.length)]?.() : whole;
    if (bytes === undefined) world.files.delete(path);
    else world.files.set(path, { bytes, born: 0 });
  }
};

const assertStates = ({ replays }: History, states: readonly ShardState[]): void => {
  for (const state of states) {
    replays[state.shard]?.assertEquals(state);
    assert.equal(checkState(state), null);
  }
  const counts = countsOf(states);
  for (const group of ['pending', 'leased', 'committing', 'done', 'failed', 'setAside'] as const)
    assert.equal(counts[group] ?? 0, replays.flatMap((each) => each.keysIn(group)).length, group);
  const places = replays.flatMap((replay) =>
    (['pending', 'leased', 'committing'] as const)
      .flatMap((group) => replay.keysIn(group))
      .map((item) => numberIn(replay.items.get(item)?.parameters)),
  );
  assert.equal(firstUnfinishedPosition(states), Math.min(...places));
};

const assertFailures = async (
  { world, replays, failedAt }: History,
  states: readonly ShardState[],
) => {
  const failed = replays.flatMap((replay) =>
    replay.keysIn('failed').flatMap((item) => {
      const at = failedAt.get(`${item}-${replay.items.get(item)?.grants}`);
      return at === undefined ? [] : [{ item, at }];
    }),
  );
  const latest = failed.toSorted((a, b) => a.at - b.at).slice(-10);
  assert.deepEqual(
    (await latestFailures(world.ports(), states)).map(({ item }) => item.slice(0, 12)),
    latest.map(({ item }) => item.slice(0, 12)),
  );
};

const assertSearches = async (history: History, states: readonly ShardState[]): Promise<void> => {
  const all = history.replays.flatMap(({ items }) => [...items]);
  const input = history.someInput();
  const identity = inputIdentityOf(input) ?? '';
  const keys = all.filter(([, state]) => inputIdentityOf(state) === identity).map(([item]) => item);
  const found = states.flatMap(({ items }) => items.keysOf(identity, nameDigest(identity)));
  assert.deepEqual(new Set(found), new Set(keys));
  const logs = states.map((state) => ({ state }));
  const unused = (): never => assert.fail();
  const selector = new Selector({}, { log: silentLog, logs, readAll: unused, submit: unused });
  assert.equal(selector.lookup('job')(identity), keys.length > 0);

  const { name, item, bytes: index } = input;
  const others = [identity, item, item.slice(0, 5), `#${index + 1}`, `size=${index}`, 'file-8'];
  const listed = all.filter(([, { phase }]) => phase !== 'withdrawn');
  for (const query of [name ?? '', others[history.below(others.length)] ?? '']) {
    const rows = await rowsForQueries(history.world.ports(), { epoch: EPOCH, states }, [query]);
    const fast = findAmong(
      rows.map((row) => [row.item, row] as const),
      query,
    );
    assert.deepEqual(
      new Set(fast.map((each) => each.item)),
      new Set(findAmong(listed, query).map((each) => each.item)),
      query,
    );
  }
};

/**
 * Cancels an item as `cancel` does when no master is running. If the loaded state is wrong, the
 * replay rejects the resulting transaction.
 */
const cancelFromOutside = async (history: History): Promise<void> => {
  const { world, view } = history;
  const logs = outsideLogs(JOB, world.ports(), view);
  await recoverShards(logs, JOB, world.ports());
  const { item } = history.someInput();
  const log = logs[shardOf(item, SHARDS)];
  await log?.submit({ kind: 'cancel', item, reason: 'cancelled', position: view });
  await log?.submit({ kind: 'applied', position: view });
};

test('cached ledger reads match a full replay after crashes and with missing, stale or damaged delta files @mutants', async (t) => {
  const totals = { deaths: 0, skipped: 0, retired: 0, images: 0, restored: 0, regranted: 0 };
  const kept = { done: 0, failed: 0, shared: 0, except: 0 };
  const first = Number(FLOCKSTEP_FIRST_SEED);
  for (let seed = first; seed < first + SEEDS; seed++)
    await t.test(`cached ledger reads match a full replay, seed ${seed}`, async () => {
      const history = new History(seed);
      const { world } = history;
      const seen = new Map<string, Uint8Array>();
      // Advance the clock, because all generated attempts must have end times in the past.
      await world.clock.sleep(1_000_000);
      for (let run = 0; run < 5; run++) {
        const ledger = await history.run(40);
        if (ledger === null) totals.deaths += 1;
        else assertStates(history, ledger.states());
        const [fast, slow] = [await read(world), await read(world, { deltasUntil: 0 })];
        totals.images += imagesIn(world).length;
        totals.skipped += slow.replayed - fast.replayed;
        assertStates(history, fast.states);
        assert.deepEqual(countsOf(fast.states), countsOf(slow.states));
        spoil(history, seen);
        await cancelFromOutside(history);
        const { states } = await read(world);
        assertStates(history, states);
        await assertFailures(history, states);
        for (let search = 0; search < 6; search++) await assertSearches(history, states);
      }
      totals.retired += world.retired;
      for (const { restored } of history.replays) {
        totals.restored += restored.results;
        totals.regranted += restored.afterGrants;
      }
      for (const replay of history.replays)
        for (const key of ['done', 'failed', 'shared', 'except'] as const)
          kept[key] += replay.kept[key];
    });
  t.diagnostic(JSON.stringify({ ...totals, ...kept }));
  if (SEEDS >= 6)
    for (const [name, count] of Object.entries({ ...totals, ...kept }))
      assertReached(count > 0, name);
});

/**
 * Simulates a run that adds each batch of items in one transaction, with a separate delta for each.
 */
const added = async (world: World, view: number, batches: readonly number[][]): Promise<void> => {
  const ledger = world.ledger({
    incarnation: incarnationOf(view),
    view,
    shards: 1,
    stretchBytes: 1,
  });
  await ledger.recover();
  for (const batch of batches) await ledger.add(batch.map(newItem));
  for (let turn = 0; turn < 200; turn++) await world.clock.sleep(0);
  await ledger.stop();
};

test('a reader replays only transactions that no delta file covers, and the next master fills the gaps', async () => {
  const world = new World(1);
  const replayed = async (): Promise<number> => (await read(world, { shards: 1 })).replayed;
  await added(world, 1, [[1], [2], [3], [4]]);
  assert.equal(await replayed(), 0);
  for (const path of deltasIn(world).slice(1, 3)) world.files.delete(path);
  assert.equal(await replayed(), 2);
  await added(world, 2, []);
  assert.equal(await replayed(), 0);
});

test('a ledger delta file is ignored if its last transaction was removed or replaced @mutants', async () => {
  const world = new World(1);
  const size = async () => (await read(world, { shards: 1 })).states[0]?.items.size;
  await added(world, 1, [[1], [2, 3, 4]]);
  assert.equal(await size(), 4);
  world.files.delete([...world.files.keys()].find((path) => path.endsWith('/3.json')) ?? '');
  assert.equal(await size(), 1);
  await added(world, 2, [[5]]);
  assert.equal(await size(), 2);
});

test('adding inputs leaves one cached copy of the ledger state, which readers ignore if it is corrupt or does not match the transactions', async () => {
  const world = new World(1);
  const ledger = world.ledger({ incarnation: incarnationOf(1), shards: 1, packedItemsMin: 0 });
  await ledger.recover();
  for (const batch of [[1], [2, 3, 4]]) {
    ledger.compact(true);
    await ledger.add(batch.map(newItem));
    ledger.compact();
    for (let turn = 0; turn < 200; turn++) await world.clock.sleep(0);
  }
  await ledger.stop();
  const found = async () => {
    const { states, replayed } = await read(world, { shards: 1 });
    return { items: states[0]?.items.size, replayed };
  };
  const [path = '', ...older] = imagesIn(world);
  assert.deepEqual([await found(), older], [{ items: 4, replayed: 0 }, []]);
  const bytes = world.files.get(path)?.bytes as Uint8Array;
  for (let at = bytes.indexOf(0x0a); at < bytes.length; at += 7) {
    world.files.set(path, { bytes: bytes.with(at, (bytes[at] as number) ^ 1), born: 0 });
    assert.deepEqual(await found(), { items: 4, replayed: 3 }, `byte ${at}`);
  }
  world.files.set(path, { bytes, born: 0 });
  world.files.delete([...world.files.keys()].find((each) => each.endsWith('/3.json')) ?? '');
  assert.deepEqual(await found(), { items: 1, replayed: 2 });
});

test('a master starts from the cached copy of the ledger state, and rewrites it only after many runs that change little', async () => {
  const world = new World(1);
  const items = Array.from({ length: 200 }, (_, index) => newItem(index));
  const run = async (view: number): Promise<number> => {
    const options = { view, selection: view, shards: 1, packedItemsMin: 0 };
    const ledger = world.ledger({ incarnation: incarnationOf(view), ...options });
    await ledger.recover();
    ledger.compact(true);
    await ledger.add(ledger.selector.noteKept(items));
    await ledger.selector.kept.write();
    const leases = await ledger.claim(items.length);
    await Promise.all(leases.map((lease) => ledger.complete(lease, someResult)));
    await ledger.add([newItem(1000 + view)]);
    ledger.compact();
    for (let turn = 0; turn < 50; turn++) await world.clock.sleep(0);
    await ledger.stop();
    return ledger.counters.transactionsRead;
  };
  await run(1);
  const first = imagesIn(world);
  assert.deepEqual([first.length, await run(2), imagesIn(world)], [1, 0, first]);
  let view = 3;
  while (view < 100 && imagesIn(world)[0] === first[0]) await run(view++);
  assert.ok(view > 50 && view < 100, `the next image came before run ${view}`);
});

test('a snapshot removes earlier delta files, and requires the packed-items capability only if it packs items', async () => {
  for (const packedItemsMin of [10, 11]) {
    const world = new World(1);
    const files = { snapshotEvery: 1, stretchBytes: 1, packedItemsMin };
    const ledger = world.ledger({ incarnation: incarnationOf(0), shards: 1, ...files });
    await ledger.recover();
    for (let index = 0; index < 10; index++) await ledger.add([newItem(index)]);
    const settle = async (): Promise<void> => {
      for (let turn = 0; turn < 200; turn++) await world.clock.sleep(0);
    };
    await settle();
    assert.equal(deltasIn(world).length, 11);
    ledger.compact();
    await settle();
    assert.deepEqual([ledger.counters.snapshots, deltasIn(world)], [1, []]);
    assert.equal(world.directories.has('requires.packed-items'), packedItemsMin === 10);
  }
});
