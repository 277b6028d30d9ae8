/**
 * Tests that a dropped master either rejoins under a new ID, or exits with the job's final result.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import { simulate, type SimulatedWorld } from '../../src/testing/sim/index.ts';
import { golden } from '../support/golden.ts';
import {
  defaults,
  outcomeOf,
  published,
  selectionsIn,
  startMaster,
  type Started,
} from './cluster.ts';

const AWAY_MS = 2 * defaults.memberTtlMs;

interface Plan {
  readonly items: number;
  readonly commandMs?: number;
  readonly options?: Partial<MasterOptions>;
  /** The rank of the master that stalls. */
  readonly sleeper?: number;
  readonly exitStatus?: number;
}

interface Pair {
  readonly sleeper: Started;
  readonly other: Started;
  /** The rank of the master that started each command. */
  readonly starts: number[];
}

const countOf = ({ events }: Started, kind: string): number =>
  events.filter((event) => event.kind === kind).length;

const atWork = async (world: SimulatedWorld, plan: Plan): Promise<Pair> => {
  const { items, commandMs: durationMs = 1_000, sleeper = 1, exitStatus = 0 } = plan;
  for (let item = 0; item < items; item += 1)
    world.files.put(`input/${item}`, Buffer.from(`${item}`));
  const starts: number[] = [];
  const start = (rank: number): Started =>
    startMaster(world, {
      client: rank,
      workers: 1,
      command: () => {
        starts.push(rank);
        return { stdout: 'done', durationMs, exitStatus };
      },
      options: { rank, feedback: false, timeoutMs: 0, ...plan.options },
      around: (ports) => ({ ...ports, nextIncarnation: () => ports.random.hex(16) }),
    });
  const pair = { sleeper: start(sleeper), other: start(1 - sleeper), starts };
  await world.until(() => new Set(starts).size === 2, 20_000, 'both are at work');
  return pair;
};

const inWorld = (body: (world: SimulatedWorld) => Promise<void>): Promise<void> =>
  simulate({ seed: 1, clients: 2 }, body);

const viewsIn = (world: SimulatedWorld): number =>
  world.files.pristineNames('shared/views')?.length ?? 0;

const JOINING = { join: { anyRun: true }, size: 1, rank: null };

for (const [who, plan] of [
  ['a master started with a rank', {}],
  ['root', { sleeper: 0 }],
  ['a master started with join', { options: JOINING }],
] as const)
  test(`P-198: ${who} that stalled for longer than the TTL rejoins and resumes work`, () =>
    inWorld(async (world) => {
      const { sleeper, other, starts } = await atWork(world, { items: 24, ...plan });
      sleeper.master.pause(AWAY_MS);
      await world.sleep(AWAY_MS);
      const before = starts.length;
      for (const { exit } of [sleeper, other]) {
        const { exitCode, summary } = outcomeOf(await exit);
        assert.deepEqual([exitCode, summary?.done, summary?.masters], [0, 24, 2]);
      }
      assert.equal(countOf(sleeper, 'joined'), 2);
      assert.ok(starts.slice(before).filter((rank) => rank === sleeper.master.client).length > 2);
      assert.equal(published(world).length, 24);
    }));

for (const exitStatus of [0, 1])
  test(`P-198: a dropped master exits with ${exitStatus} and reruns nothing if the job already finished with that status`, () =>
    inWorld(async (world) => {
      const options = { rerun: 'all', retryFailed: true, maxAttempts: 2 } as const;
      const { sleeper, other, starts } = await atWork(world, { items: 4, options, exitStatus });
      sleeper.master.pause(5 * AWAY_MS);
      assert.equal(outcomeOf(await other.exit).exitCode, exitStatus);
      const before = [starts.length, viewsIn(world)];
      const { exitCode, error, summary, othersGoOn } = outcomeOf(await sleeper.exit);
      assert.deepEqual([exitCode, error, othersGoOn], [exitStatus, null, true]);
      assert.deepEqual([summary?.done, summary?.failed], exitStatus === 0 ? [4, 0] : [0, 4]);
      assert.deepEqual([starts.length, viewsIn(world)], before);
    }));

test('P-198: a dropped master does not restart a job that was stopped in its absence', (t) =>
  inWorld(async (world) => {
    const { sleeper, other } = await atWork(world, { items: 24 });
    sleeper.master.pause(2 * AWAY_MS);
    await world.sleep(AWAY_MS);
    other.drain.abort();
    const { exitCode, error } = outcomeOf(await sleeper.exit);
    assert.deepEqual([exitCode, error?.code, viewsIn(world)], [75, 'E_EVICTED', 2]);
    golden(t, error?.message ?? '');
  }));

test('P-198: a dropped master finishes the job alone if the others were killed in its absence', () =>
  inWorld(async (world) => {
    const { sleeper, other } = await atWork(world, { items: 16 });
    sleeper.master.pause(2 * AWAY_MS);
    await world.sleep(AWAY_MS);
    other.master.kill();
    const { exitCode, summary } = outcomeOf(await sleeper.exit);
    assert.deepEqual([exitCode, summary?.done, summary?.masters], [0, 16, 1]);
    assert.deepEqual(selectionsIn(world), ['1', '1.listed']);
  }));

test('P-198: a dropped master lists the inputs itself if its successor died while listing them', () =>
  inWorld(async (world) => {
    for (let item = 0; item < 200; item += 1)
      world.files.put(`input/${item}`, Buffer.from(`${item}`));
    let starts = 0;
    const start = (client: number): Started =>
      startMaster(world, {
        client,
        workers: 1,
        command: () => ({ stdout: `${(starts += 1)}`, durationMs: 1_000 }),
        options: { ...JOINING, feedback: false, timeoutMs: 0 },
        around: (ports) => ({ ...ports, nextIncarnation: () => ports.random.hex(16) }),
      });
    const sleeper = start(0);
    await world.until(() => starts > 2 && selectionsIn(world).length === 2, 20_000, 'work');
    sleeper.master.pause(2 * AWAY_MS);
    const successor = start(1);
    await world.until(() => selectionsIn(world).length > 2, AWAY_MS, 'a new selection');
    successor.master.kill();
    assert.deepEqual(selectionsIn(world), ['1', '1.listed', '2']);
    const { exitCode, summary } = outcomeOf(await sleeper.exit);
    assert.deepEqual([exitCode, summary?.done], [0, 200]);
  }));

test('P-198: a dropped master cannot rejoin if locking on its mount has broken in the meantime', () =>
  inWorld(async (world) => {
    const { sleeper, other } = await atWork(world, { items: 16 });
    sleeper.master.pause(AWAY_MS);
    world.faults.update({ locks: [{ mode: 'client-local', client: sleeper.master.client }] });
    assert.equal(outcomeOf(await sleeper.exit).exitCode, 65);
    assert.equal(outcomeOf(await other.exit).summary?.done, 16);
  }));

test('P-198: a master that is dropped again and again without finishing an item gives up', (t) =>
  inWorld(async (world) => {
    const options = { maxAttempts: 9 };
    const { sleeper, other } = await atWork(world, { items: 4, commandMs: 60_000, options });
    for (let lives = 1; lives <= 4; lives += 1) {
      await world.until(() => countOf(sleeper, 'joined') === lives, 20_000, 'it joins');
      await world.sleep(1_000);
      sleeper.master.pause(AWAY_MS);
    }
    const { exitCode, error } = outcomeOf(await sleeper.exit);
    assert.deepEqual([exitCode, error?.code, countOf(sleeper, 'joined')], [75, 'E_EVICTED', 4]);
    golden(t, error?.message ?? '');
    other.now.abort();
    await other.exit;
  }));

test('P-198: a dropped master does not rejoin if it was asked to leave or runs with failFast', async () => {
  for (const failFast of [false, true])
    await inWorld(async (world) => {
      const { sleeper, other } = await atWork(world, { items: 16, options: { failFast } });
      sleeper.master.pause(AWAY_MS);
      if (!failFast) sleeper.leave.abort();
      assert.equal(outcomeOf(await sleeper.exit).exitCode, 75);
      assert.equal(countOf(sleeper, 'joined'), 1);
      await other.exit;
    });
});
