/**
 * Tests that coordination between masters does not leave workers idle, and that a small number of
 * items is distributed evenly. Simulates four hosts in virtual time, with default timeouts.
 * cluster.ts checks that nothing is published without a valid proof.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { busyShare, longestPauseMs } from '../../bench/busy-figures.ts';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import {
  simulate,
  type SimulatedExecution,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { seeds } from '../support/long.ts';
import { outcomeOf, published, startMaster, type Started } from './cluster.ts';
import { DEFAULTS, eventsOf } from './crowd.ts';

const HOSTS = 4;
const ITEM_MS = 3_000;
const FOR_EVER_MS = 3_600_000;
const SERVER = { latencyMs: { min: 1, max: 4 }, synchronousMs: 0.5 };
const SEEDS = seeds(1, 6);

interface Plan {
  readonly items: number;
  /** The number of workers of each master, by rank. */
  readonly workers: readonly number[];
  readonly options?: Partial<MasterOptions>;
  readonly execution?: () => SimulatedExecution;
}

class Job {
  readonly starts: { readonly rank: number; readonly atMs: number }[] = [];
  readonly masters: Started[] = [];
  readonly world: SimulatedWorld;
  private readonly plan: Plan;

  constructor(world: SimulatedWorld, plan: Plan) {
    const { items, workers } = plan;
    this.world = world;
    this.plan = plan;
    for (let n = 0; n < items; n += 1) world.files.put(`input/${n}`, Buffer.from(`item ${n}`));
    for (const [rank, count] of workers.entries())
      this.start(count, { size: workers.length, rank });
  }

  start(workers: number, place: Partial<MasterOptions>): void {
    const { world, plan } = this;
    const rank = this.masters.length;
    const master = startMaster(world, {
      client: rank,
      workers,
      options: { ...DEFAULTS, workers, ...plan.options, ...place },
      command: () => {
        this.starts.push({ rank, atMs: world.now });
        return { durationMs: ITEM_MS, stdout: 'done', ...plan.execution?.() };
      },
    });
    this.masters.push(master);
  }

  async workFor(ms: number): Promise<void> {
    await this.world.until(() => this.starts.length > 0, 60_000, 'the first command');
    await this.world.sleep(ms);
  }

  /** Pauses a master indefinitely, without releasing its locks. */
  silence(rank: number): void {
    this.masters[rank]?.master.pause(FOR_EVER_MS);
  }

  /** Waits until a lock proof has timed out on rank 0. */
  async suspended(): Promise<void> {
    const hasFailed = (): boolean =>
      eventsOf(this.masters[0], 'renewed').some(({ verified }) => !verified);
    await this.world.until(hasFailed, 30_000, 'the renewal times out');
  }

  startsWithout(silent: number | null): number[] {
    return this.starts.filter(({ rank }) => rank !== silent).map(({ atMs }) => atMs);
  }

  countsByRank(): number[] {
    return this.masters.map((_, each) => this.starts.filter(({ rank }) => rank === each).length);
  }

  async exitCodes(silent: number | null = null): Promise<number[]> {
    const living = this.masters.filter((_, rank) => rank !== silent);
    return Promise.all(living.map(async ({ exit }) => outcomeOf(await exit).exitCode));
  }
}

const run = (seed: number, plan: Plan, body: (job: Job) => Promise<void>): Promise<void> =>
  simulate({ seed, clients: HOSTS, faults: SERVER }, (world) => body(new Job(world, plan)));

const each = (workers: number): number[] => Array.from({ length: HOSTS }, () => workers);
const RENEWING = { renewIntervalMs: 10_000 };

/** Waits until a master other than root holds a shard's lock, and returns its rank. */
const lockHolder = async ({ world, masters }: Job): Promise<number> => {
  const [epoch] = world.files.pristineNames('shared/epochs') ?? [];
  const folder = `shared/epochs/${epoch}/locks`;
  for (const untilMs = world.now + 20_000; world.now < untilMs; await world.sleep(2))
    for (const name of world.files.pristineNames(folder) ?? []) {
      const holders = [
        ...world.locks.holdersOf(world.files.truth(`${folder}/${name}`)?.inode ?? 0),
      ];
      const rank = masters.findIndex(({ master }) => holders.includes(master.name));
      if (rank > 0) return rank;
    }
  return assert.fail('no master took the lock of a shard');
};

for (const [who, victim, shards] of [
  ['the owner of shards', async () => HOSTS - 1, null],
  ['root', async () => 0, null],
  ['the holder of the only shard’s lock', lockHolder, 1],
] as const)
  test(`P-175: workers stay busy and results are held back while ${who} is silent`, async (context) => {
    for (const seed of SEEDS) {
      const plan = { items: 160, workers: each(2), options: { ...RENEWING, shards } };
      await run(seed, plan, async (job) => {
        await job.workFor(5_000);
        const silent = await victim(job);
        job.silence(silent);
        await job.world.sleep(23_000);
        const before = [published(job.world).length, job.starts.length] as const;
        await job.world.sleep(ITEM_MS + 500);
        assert.equal(published(job.world).length, before[0], 'results wait');
        assert.ok(job.starts.length >= before[1] + 6, 'commands start');
        assert.deepEqual(await job.exitCodes(silent), [0, 0, 0]);
        assert.equal(published(job.world).length, plan.items);
        const starts = job.startsWithout(silent);
        const [share, pauseMs] = [busyShare(starts, ITEM_MS, 6), longestPauseMs(starts)];
        context.diagnostic(`seed ${seed}: ${(100 * share).toFixed(1)} % busy, pause ${pauseMs} ms`);
        assert.ok(share >= 0.92 && pauseMs <= 4_000, `${share} busy, pause of ${pauseMs} ms`);
        assert.ok(job.starts.length <= plan.items + 8, 'only the silent master’s items run again');
      });
    }
  });

test('P-135: masters do not hoard leases near the end of a job, so all workers stay busy', async () => {
  for (const seed of SEEDS)
    await run(seed, { items: 320, workers: each(8) }, async (job) => {
      assert.deepEqual(await job.exitCodes(), [0, 0, 0, 0]);
      const share = busyShare(job.startsWithout(null), ITEM_MS, 32);
      assert.ok(share >= 0.95, `${share} busy; items by master: ${job.countsByRank().join()}`);
    });
});

test('P-195: a few long items start immediately and are spread evenly across masters', async () => {
  const execution = (): SimulatedExecution => ({ durationMs: 8_000 });
  for (const [items, counts] of [
    [12, [3, 3, 3, 3]],
    [4, [1, 1, 1, 1]],
  ] as const)
    for (const seed of SEEDS)
      await run(seed, { items, workers: each(4), execution }, async (job) => {
        await job.workFor(1_500);
        assert.deepEqual(job.countsByRank(), counts);
        assert.deepEqual(await job.exitCodes(), [0, 0, 0, 0]);
      });
});

test('P-135: a master releases its queued leases when a joiner has nothing to claim', () => {
  // The first commands are short, so the only master claims all remaining items in advance.
  const durationsMs = [2_000, 2_000, 2_000, 2_000];
  const execution = (): SimulatedExecution => ({ durationMs: durationsMs.shift() ?? 3_900 });
  return run(1, { items: 12, workers: [4], execution }, async (job) => {
    await job.workFor(2_100);
    job.start(4, { join: { anyRun: true }, size: 1, rank: null });
    assert.deepEqual(await job.exitCodes(), [0, 0]);
    assert.ok((job.countsByRank()[1] ?? 0) >= 2, `items by master: ${job.countsByRank().join()}`);
  });
});

test('P-195: a large host claims the items that a small host has no workers for', () =>
  run(
    1,
    { items: 12, workers: [1, 16], execution: () => ({ durationMs: 60_000 }) },
    async (job) => {
      await job.workFor(3_500);
      assert.deepEqual(job.countsByRank(), [1, 11]);
    },
  ));

test('P-194: while a lock proof is pending, a master stops starting commands once its uncommitted failures could reach --max-failures', () => {
  let exitStatus = 0;
  const options = { ...RENEWING, maxAttempts: 1, maxFailures: { count: 1 } };
  const plan = { items: 120, workers: [2, 2], options, execution: () => ({ exitStatus }) };
  return run(1, plan, async (job) => {
    await job.workFor(5_000);
    job.silence(1);
    await job.suspended();
    const before = job.starts.length;
    exitStatus = 1;
    assert.deepEqual(await job.exitCodes(1), [75]);
    assert.ok(job.starts.length <= before + 4, `${job.starts.length - before} more commands`);
  });
});

test('P-97: pending results are discarded if the lock proof fails in the next view', () =>
  run(1, { items: 160, workers: [2, 2, 2], options: RENEWING }, async (job) => {
    await job.workFor(5_000);
    job.silence(2);
    await job.suspended();
    await job.world.sleep(1_000);
    const before = published(job.world).length;
    job.world.faults.update({ locks: [{ mode: 'client-local' }] });
    assert.deepEqual(await job.exitCodes(2), [70, 70]);
    const started = job.starts.length;
    assert.ok(started > before + 20, 'commands ran meanwhile');
    await job.world.sleep(2 * ITEM_MS);
    assert.deepEqual([published(job.world).length, job.starts.length], [before, started]);
  }));

test('P-174: a master that may have been dropped starts no commands until the lock is proved in a new view', () =>
  run(1, { items: 60, workers: [2, 2], options: { renewIntervalMs: 0 } }, async (job) => {
    await job.workFor(4_000);
    job.masters[1]?.master.pause(0.92 * DEFAULTS.memberTtlMs);
    const before = job.countsByRank()[1];
    const isProved = (): boolean => eventsOf(job.masters[1], 'qualified').length === 2;
    await job.world.until(isProved, 60_000, 'the next view is proved');
    assert.equal(job.countsByRank()[1], before);
    assert.deepEqual(await job.exitCodes(), [0, 0]);
  }));
