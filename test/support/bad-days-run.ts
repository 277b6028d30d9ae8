/**
 * Simulates a small cluster with random failures derived from one seed: hosts stall, individual
 * file operations fail, and some inputs kill the master that runs them. Killed masters are
 * restarted, as a launcher would do.
 *
 * Checks that every input ends with exactly one result or one genuine failure, and that only
 * masters hit by a fault exit early.
 */
import assert from 'node:assert/strict';
import {
  SeededRandom,
  simulate,
  type ErrorRule,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import type { MasterOutcome } from '../../src/coordinator/members/events.ts';
import { outcomeOf, startMaster, type Started } from '../model/cluster.ts';

const TTL_MS = 4_000;
const MAX_ATTEMPTS = 2;
const ERRNOS = ['EIO', 'ESTALE', 'EROFS', 'ETIMEDOUT', 'ENOTCONN', 'EACCES', 'EAGAIN'];
const OPERATIONS = [
  'write',
  'sync',
  'link',
  'sync-name',
  'verify',
  'make-directory',
  'remove',
  'rename',
  'read',
  'list',
  'register-write',
] as const;
const DIES_AFTER_MS = 40;

export interface BadDaysTally {
  failedCalls: number;
  sleepers: number;
  /** The number of stalled masters that the others evicted. */
  evicted: number;
  killed: number;
  failedItems: number;
}

export const newBadDaysTally = (): BadDaysTally => ({
  failedCalls: 0,
  sleepers: 0,
  evicted: 0,
  killed: 0,
  failedItems: 0,
});

const drawErrors = (random: SeededRandom, clients: number): ErrorRule[] =>
  Array.from({ length: random.below(9) }, () => ({
    operation: random.pick(OPERATIONS),
    path: '',
    errno: random.pick(ERRNOS),
    client: random.below(clients),
    effect: random.pick(['before', 'after'] as const),
    // Inject errors only after the masters have formed a view, because no job exists before then.
    fromMs: 1_000 + 4_000 * random.unit(),
    untilMs: Infinity,
    probability: 1,
    budget: 1,
  }));

class Cluster {
  readonly isStruck = new Set<Started>();
  readonly masters: Started[] = [];
  private readonly world: SimulatedWorld;
  private readonly durationMs: number;

  constructor(world: SimulatedWorld, durationMs: number) {
    this.world = world;
    this.durationMs = durationMs;
  }

  /** Runs a master, and restarts it whenever it is killed. Returns the outcome of the last one. */
  async run(size: number, rank: number): Promise<MasterOutcome> {
    for (let life = 0; ; life += 1) {
      const master = this.start(size, rank, life);
      const exit = await master.exit;
      if (exit.kind !== 'killed') return outcomeOf(exit);
      assert.ok(life < 12, 'inputs that kill their masters come to an end');
      await this.world.sleep(200);
    }
  }

  private start(size: number, rank: number, life: number): Started {
    const master: Started = startMaster(this.world, {
      client: rank,
      command: (input) => {
        const text = Buffer.from(input).toString('utf8');
        if (!text.startsWith('deadly'))
          return { stdout: `got ${text}`, durationMs: this.durationMs };
        void this.world.sleep(DIES_AFTER_MS).then(() => master.master.kill());
        return { durationMs: Infinity };
      },
      options: {
        feedback: false,
        command: ['program', '{}'],
        timeoutMs: 0,
        memberTtlMs: TTL_MS,
        joinTimeoutMs: 120_000,
        maxAttempts: MAX_ATTEMPTS,
        renewIntervalMs: 5_000,
        shards: 2,
        ...(life === 0 ? { size, rank } : { size: 1, rank: null, join: { anyRun: true } }),
      },
    });
    this.masters.push(master);
    return master;
  }
}

const publishedIn = ({ files }: SimulatedWorld): string[] =>
  files
    .paths()
    .filter((path) => path.startsWith('output/results/') && path.endsWith('.json'))
    .map((path) => Buffer.from(files.pristine(path) ?? '').toString('utf8'))
    .map((text) => (JSON.parse(text) as { stdout: { text: string } }).stdout.text);

export const runBadDays = (seed: number, tally: BadDaysTally): Promise<void> => {
  const random = new SeededRandom(`bad days ${seed}`);
  const size = 1 + random.below(4);
  const errors = drawErrors(random, size);
  return simulate({ seed, clients: size, faults: { errors } }, async (world) => {
    const innocent = Array.from({ length: 8 + random.below(25) }, (_, index) => `input ${index}`);
    const deadly = Array.from(
      { length: random.pick([0, 0, 1, 2]) },
      (_, index) => `deadly ${index}`,
    );
    for (const text of [...innocent, ...deadly])
      world.files.put(`input/${text}`, Buffer.from(text));
    const cluster = new Cluster(world, random.pick([20, 200, 600]));
    const ends = Array.from({ length: size }, (_, rank) => cluster.run(size, rank));
    const isAllAsleep = random.chance(0.15);
    const slept = new Set<Started>();
    const sleeps = isAllAsleep ? size : random.below(3);
    await world.sleep(1_500 + 2_000 * random.unit());
    for (let count = 0; count < sleeps; count += 1) {
      const awake = cluster.masters.filter((master) => !slept.has(master));
      if (awake.length === 0) break;
      const victim = isAllAsleep ? cluster.masters[count] : random.pick(awake);
      const lengthMs = TTL_MS * (isAllAsleep ? 2 : random.pick([0.5, 1.5, 3]));
      if (victim === undefined || !victim.master.alive) continue;
      slept.add(victim);
      victim.master.pause(lengthMs);
      tally.sleepers += 1;
      // Allow this master to be evicted only if another one can notice its silence. If all masters
      // stall together, that requires a master that was killed and has been restarted.
      const isPassed = !isAllAsleep || deadly.length > 0;
      if (isPassed && lengthMs > TTL_MS) cluster.isStruck.add(victim);
      if (!isAllAsleep) await world.sleep(1_000 * random.unit());
    }
    const outcomes = await Promise.all(ends);
    const failed = new Set<string>();
    for (const master of cluster.masters) {
      const exit = await master.exit;
      if (exit.kind === 'killed') {
        tally.killed += 1;
        continue;
      }
      const { exitCode, error, summary } = outcomeOf(exit);
      if (error?.code === 'E_EVICTED' && cluster.isStruck.has(master)) {
        tally.evicted += 1;
        continue;
      }
      assert.ok(exitCode === 0 || exitCode === 1, `a master ended ${exitCode}: ${error?.message}`);
      for (const { name, reason } of summary?.failedItems ?? []) {
        assert.equal(reason, `its master died ${MAX_ATTEMPTS} times`);
        failed.add(name ?? '');
      }
    }
    tally.failedItems += failed.size;
    tally.failedCalls += Object.values(world.faults.counts()).reduce((sum, each) => sum + each, 0);
    assert.deepEqual(
      publishedIn(world).toSorted(),
      innocent.map((text) => `got ${text}`).toSorted(),
    );
    // Check the failed items only if some master saw the job finish, which an evicted master does
    // not.
    if (outcomes.some(({ exitCode }) => exitCode < 2))
      assert.deepEqual([...failed].toSorted(), deadly.toSorted());
  });
};
