/**
 * Checks the ledger follower, which reports item changes incrementally, and the result listing
 * against a full replay of the ledger's transactions.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectColumns } from '../../src/frontends/cli/commands/results-columns.ts';
import { csvText } from '../support/results-text.ts';
import { findResults, requiredSubstringOf } from '../../src/jobs/reader/results/item-query.ts';
import type { ItemResult } from '../../src/jobs/reader/results/item-result.ts';
import { listingOfJob } from '../../src/jobs/reader/results/job-listing.ts';
import { ListingBuilder, statusesOf } from '../../src/jobs/reader/results/listing.ts';
import { buildResultRow } from '../../src/jobs/reader/results/rows.ts';
import { samplesOf } from '../../src/jobs/reader/results/samples.ts';
import { LedgerFollower, type FollowPosition } from '../../src/runner/ledger/follower.ts';
import { countsOf } from '../../src/runner/ledger/rules/counts.ts';
import { lossesAlone } from '../../src/runner/ledger/rules/lease.ts';
import { numberIn } from '../../src/base/records/items/values.ts';
import { layout } from '../../src/base/records/layout.ts';
import { outputLayout } from '../../src/base/records/output-layout.ts';
import { compareNames } from '../../src/base/strings/name-order.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { JobHistory } from '../support/job-history.ts';
import { EPOCH, incarnationOf } from '../support/ledger-world.ts';
import { assertReached, seeds } from '../support/long.ts';
import {
  AWAITS_NEW_CONTENT,
  AWAITS_RERUN,
  RERUN_FAILED,
} from '../../src/jobs/reader/results/retained.ts';
import { hasRetained } from '../../src/runner/ledger/rules/retained.ts';

const SEEDS = seeds(2, 300);
const STEPS = 150;
const STATUS = {
  pending: 'waiting',
  leased: 'waiting',
  committing: 'done',
  done: 'done',
  failed: 'failed',
} as const;

const replayed = ({ states, endings }: JobHistory, listsRetained = false) =>
  states.flatMap(({ items, selection }) =>
    [...items].flatMap(([item, present]) => {
      const retained = listsRetained ? items.retainedResult(item) : undefined;
      const state = retained ?? present;
      if (state.phase === 'withdrawn') return [];
      const status = STATUS[state.phase];
      const ending = status === 'waiting' ? undefined : endings.get(`${item} ${state.grants}`);
      const mark = retained && (present.phase === 'failed' ? RERUN_FAILED : AWAITS_RERUN);
      const traces = [state.attempts, state.interruptions, state.losses, items.lastResult(item)];
      const hasBegun = status !== 'waiting' || traces.some(Boolean);
      return [{ item, state, status, ending, selection, mark, hasBegun }];
    }),
  );

const begin = async (seed: number): Promise<JobHistory> => {
  const history = new JobHistory(seed);
  history.create();
  await history.takeOver(true);
  return history;
};

/** Tracks the state of items using only the changes that a follower reports. */
class Consumer {
  readonly known = new Map<string, object>();
  private readonly history: JobHistory;
  private follower: LedgerFollower;
  /**
   * The last completion reported for each finished item. Null after restarting from a stored
   * position, because changes may then be repeated.
   */
  private reported: Map<string, string> | null = new Map();

  constructor(history: JobHistory) {
    this.history = history;
    this.follower = new LedgerFollower(history.ports());
  }

  restart(): void {
    const { from } = JSON.parse(JSON.stringify({ from: this.follower.position })) as {
      from?: FollowPosition;
    };
    this.follower = new LedgerFollower(this.history.ports(), { from });
    this.reported = null;
  }

  async poll(most = Infinity): Promise<number> {
    let count = 0;
    for await (const change of this.follower.changes()) {
      const { item } = change;
      const before = this.known.get(item);
      if (change.kind === 'ended') {
        const { token, status, isCurrent, ending, state } = change;
        // A restored result gives up the token of its rerun, which a later revision grants again.
        const outcome = `${status} ${token} ${state.round}`;
        assert.notEqual(before && this.reported?.get(item), outcome, 'an ending is reported once');
        this.reported?.set(item, outcome);
        this.known.set(item, { token, status, isCurrent, ending });
      } else if (change.kind !== 'selection') this.known.delete(item);
      else if (before !== undefined)
        this.known.set(item, { ...before, isCurrent: change.isCurrent });
      if (++count >= most) break;
    }
    return count;
  }

  async check(): Promise<void> {
    await this.poll();
    const expected = replayed(this.history)
      .filter(({ status }) => status !== 'waiting')
      .map(({ item, state, status, ending, selection }) => {
        const isCurrent = state.selection === selection;
        return [item, { token: state.grants, status, isCurrent, ending }] as const;
      });
    assert.deepEqual(this.known, new Map(expected));
  }
}

test('a ledger follower sees all finished items at any polling rate, even when resumed from a saved position', async () => {
  let retired = 0;
  for (const seed of SEEDS) {
    const history = await begin(seed);
    const { world } = history;
    const paces = [0.5, 0.03].flatMap((chance) =>
      [false, true].map((restarts) => ({ chance, restarts, consumer: new Consumer(history) })),
    );
    const hasty = new Consumer(history);
    for (let step = 0; step < STEPS; step++) {
      // The `hasty` consumer reads while the master is writing, and abandons each poll early.
      await Promise.all([history.step(), world.chance(0.3) && hasty.poll(1 + history.below(3))]);
      if (world.chance(0.1)) history.damageDerived();
      for (const { consumer, restarts } of paces.filter(({ chance }) => world.chance(chance))) {
        if (restarts && world.chance(0.6)) consumer.restart();
        await consumer.check();
      }
    }
    await history.kill();
    await hasty.check();
    await new Consumer(history).check();
    retired += world.retired;
  }
  assertReached(retired >= 5 * SEEDS.length, `${retired} segments were retired`);
});

/** Computes the expected rows by brute force, comparing each row with every other. */
const rowsOfReplay = (history: JobHistory, listsRetained: boolean): ItemResult[] => {
  const all = replayed(history, listsRetained).map((facts) => {
    const { item, state, status, ending } = facts;
    const isLost = status === 'failed' && ending === undefined && (lossesAlone(state) ?? 0) > 0;
    const published = status === 'done' && state.record !== '' ? outputLayout.result(item) : null;
    const row = buildResultRow(item, {
      ...facts,
      path: isLost ? outputLayout.failure(item) : published,
    });
    const time = Number(state.watchedNs ?? ending?.result.watchedNs ?? 0);
    return {
      row: { ...row, ...facts.mark },
      hasBegun: facts.hasBegun,
      time,
      selection: state.selection ?? 0,
    };
  });
  return all.map(({ row, time, selection }) => {
    const others = all.filter((other) => row.origin !== null && other.row.origin === row.origin);
    const superseded = time === 0 && others.some((other) => other.selection > selection);
    const later = others.filter((other) => other.selection > selection);
    const awaits =
      later.some((other) => other.row.current) && !later.some((other) => other.hasBegun);
    if (listsRetained && superseded && row.status === 'done' && awaits)
      return { ...row, ...AWAITS_NEW_CONTENT };
    const isRewritten = others.some((other) => other.row.current && other.time > time);
    return { ...row, superseded, current: row.current && !superseded && !isRewritten };
  });
};

const latestOf = (rows: readonly ItemResult[]): ItemResult[] =>
  rows
    .filter(({ superseded }) => !superseded)
    .map((row, _, latest) =>
      latest.some(({ name, origin }) => name === row.name && origin !== row.origin)
        ? { ...row, name: row.origin }
        : row,
    );

const byKey = (rows: Iterable<ItemResult>): ItemResult[] =>
  [...rows].toSorted((a, b) => (a.item < b.item ? -1 : 1));

const csvOf = (rows: ItemResult[], samples: ItemResult[]): string => {
  const columns = selectColumns(samples, {
    wanted: undefined,
    isForPeople: false,
    stored: { recordOf: () => null, wholeLineOf: () => null },
  });
  return [...csvText(rows, columns, { samples })].join('');
};

const checkListing = async (history: JobHistory, output: string): Promise<void> => {
  const job = await history.reader(output);
  const place = { output, dir: output, storedRowsMin: 0, keepsLedger: true };
  const choice = history.below(4);
  const expected = rowsOfReplay(history, choice === 0);
  if (choice === 3) {
    const query = ['v1', 'é "3"', 'p2=v2', 'f3', 'd1/f4'][history.below(5)] as string;
    const listing = await listingOfJob(job, {
      ...place,
      unfinished: true,
      mentioning: [requiredSubstringOf(query)],
    });
    const keysIn = (rows: Iterable<ItemResult>) =>
      findResults(byKey(rows), query).map(({ item }) => item);
    assert.deepEqual(keysIn(listing.rows()), keysIn(expected));
    return;
  }
  const options = { ...place, unfinished: choice === 1, failedOnly: choice === 2 };
  const statuses = options.failedOnly ? (['failed'] as const) : statusesOf(options);
  const isWanted = (row: ItemResult): boolean => statuses.some((status) => status === row.status);
  const listing = await listingOfJob(job, options);
  const [rows, latest] = [[...listing.rows(statuses)], [...listing.latest(statuses)]];
  assert.deepEqual(byKey(rows), byKey(expected.filter(isWanted)));
  assert.deepEqual(byKey(latest), byKey(latestOf(expected).filter(isWanted)));
  const sorted = rows.toSorted(
    (a, b) =>
      numberIn(a.parameters) - numberIn(b.parameters) || compareNames(a.name ?? '', b.name ?? ''),
  );
  assert.deepEqual(rows, sorted);
  assert.deepEqual(countsOf((await job.ledger()).states), countsOf(history.states));
  // A listing's samples are the few rows that determine a table's columns. Ignore their `fields`
  // property: a stored listing sets it to an empty array in its samples, but omits it from its
  // rows.
  const samples = listing.samples().map(({ fields: _, ...row }) => row);
  assert.deepEqual(samples, samplesOf(listing.latest()));
  const isShown = (row: ItemResult): boolean => isWanted(row) && row.current;
  const shown = latest.filter(isShown);
  assert.equal(csvOf(shown, listing.samples().filter(isShown)), csvOf(shown, shown));
};

test('the result listing matches a full ledger replay, whether its cache is fresh, stale, damaged or missing', async (t) => {
  const output = temporaryDirectory(t);
  const built = t.mock.method(ListingBuilder.prototype, 'finish').mock;
  let fromStored = 0;
  for (const seed of SEEDS) {
    const history = await begin(1000 + seed);
    for (let step = 0; step < STEPS; step++) {
      await history.step();
      for (let again = history.world.chance(0.1) ? 3 : 0; again > 0; again--) {
        if (history.world.chance(0.3)) history.damageDerived();
        built.resetCalls();
        await checkListing(history, output);
        if (built.callCount() === 0) fromStored += 1;
      }
    }
    await history.kill();
  }
  assertReached(fromStored >= SEEDS.length, `${fromStored} answers came from a stored listing`);
});

test('a process that follows the ledger reads each new transaction once and never rereads older ones', async () => {
  const history = await begin(7);
  const consumer = new Consumer(history);
  for (let step = 0; step < STEPS; step++) await history.step();
  await consumer.check();
  const seen = new Set(history.reads.splice(0));
  for (let step = 0; step < 40; step++) {
    const { ledger } = history;
    const mayRestore = history.states.some(hasRetained);
    await history.step();
    await consumer.check();
    // The follower rereads old transactions only for the completion records of results that a new
    // run restores.
    if (mayRestore && history.ledger !== ledger) history.reads.length = 0;
    for (const path of history.reads.splice(0).filter((each) => each.includes('/ledger/'))) {
      assert.ok(/\/\d+\.json$/.test(path) && !seen.has(path), path);
      seen.add(path);
    }
  }
  await history.kill();
  assert.equal(await consumer.poll(), 0);
});

test('a ledger follower waits for a job to exist and distinguishes a removed job from a replaced one', async () => {
  const history = new JobHistory(1);
  const consumer = new Consumer(history);
  assert.equal(await consumer.poll(), 0);
  history.create();
  await consumer.check();
  history.world.files.clear();
  await assert.rejects(consumer.poll(), { code: 'E_DIRECTORY', details: { job: 'removed' } });
  history.create(incarnationOf(9));
  consumer.restart();
  await assert.rejects(consumer.poll(), { code: 'E_DIRECTORY', details: { job: 'replaced' } });
});

test('a job whose first shard is gone counts as damaged, not as empty', async () => {
  const history = await begin(1);
  await history.kill();
  const { files, directories } = history.world;
  directories.add(`${layout.state(EPOCH)}/logs`);
  for (const names of [files, directories])
    for (const path of names.keys())
      if (path.startsWith(layout.shard(EPOCH, 0))) names.delete(path);
  await assert.rejects(new Consumer(history).poll(), { code: 'E_DIRECTORY' });
});

test('a ledger follower rejects a log that lacks its saved position, as after a restore from backup', async () => {
  const history = await begin(1);
  const follower = new LedgerFollower(history.ports());
  await history.kill();
  await follower.advance();
  const { job, shards } = follower.position as FollowPosition;
  const refusal = { code: 'E_RECORD', message: /restored from a backup/ };
  for (const shift of [-1, 0, 1]) {
    const other = shards.map((each) => ({ ...each, number: each.number + shift, last: job }));
    const from = { job, shards: other };
    await assert.rejects(new LedgerFollower(history.ports(), { from }).advance(), refusal);
  }
  for (const state of follower.states())
    history.world.files.delete(layout.transaction(EPOCH, state, state.number));
  await assert.rejects(follower.advance(), refusal);
});
