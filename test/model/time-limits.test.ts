/** Tests masters that have a time limit, such as `--max-time` or the end of a batch job. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import { simulate } from '../../src/testing/sim/index.ts';
import { putInputs } from '../support/simulated.ts';
import { outcomeOf, startMaster, startMasters, type Started } from './cluster.ts';
import { assertReached, seeds } from '../support/long.ts';

const maxTime = { ms: 19_000, why: 'the test says so' };
const PLAIN = { feedback: false, timeoutMs: 0 };

test('P-179: a master leaves before its time limit, and the other master completes the job', () =>
  simulate({ seed: 1, clients: 2 }, async (world) => {
    putInputs(world, 3);
    const [leaving, staying] = startMasters(world, 2, {
      workers: 1,
      command: () => ({ durationMs: 2 * maxTime.ms }),
      options: { ...PLAIN, maxAttempts: 1 },
      optionsOf: (rank) => (rank === 0 ? { maxTime } : {}),
    });
    assert.ok(leaving && staying);
    const left = outcomeOf(await leaving.exit);
    assert.ok(world.now < maxTime.ms, `left after ${world.now} ms`);
    assert.equal(left.exitCode, 75);
    assert.match(left.error?.message ?? '', /^this master left in time \(the test says so\)/);
    const { exitCode, summary } = outcomeOf(await staying.exit);
    assert.deepEqual([exitCode, summary?.done, summary?.failed], [0, 3, 0]);
  }));

test('P-169: an item that outlasts every allocation eventually fails with a hint about --max-interruptions', () =>
  simulate({ seed: 1 }, async (world) => {
    putInputs(world, 1);
    const killGraceMs = 6_000;
    const attempts: (string | undefined)[] = [];
    const run = async (durationMs: number, more: Partial<MasterOptions> = {}) => {
      const beganMs = world.now;
      const { exit } = startMaster(world, {
        client: 0,
        options: { ...PLAIN, size: 1, maxTime, killGraceMs, maxInterruptions: 2, ...more },
        command: (_input, { environment }) => {
          attempts.push(environment['FLOCKSTEP_ATTEMPT']);
          return { durationMs };
        },
      });
      const outcome = outcomeOf(await exit);
      // A simulated command exits immediately on TERM, so the whole grace period must remain.
      assert.ok(world.now - beganMs < maxTime.ms - killGraceMs);
      return outcome;
    };
    const first = await run(120_000);
    assert.deepEqual([first.exitCode, first.summary?.failed], [75, 0]);
    assert.match(first.error?.message ?? '', /the test says so/);
    const { summary, exitCode } = await run(120_000);
    assert.equal(exitCode, 1, 'nothing is left to resume');
    assert.equal(summary?.failed, 1);
    assert.match(
      summary.failedItems[0]?.reason ?? '',
      /longer than an allocation.*--max-interruptions/,
    );
    assert.equal((await run(120_000)).exitCode, 1);
    assert.equal((await run(10, { retryFailed: true })).exitCode, 0);
    assert.deepEqual(attempts, ['1', '2', '3']);
  }));

test('the job finishes with status 1 if its last items fail as all masters reach their time limit', async () => {
  for (const seed of seeds(2, 2))
    await simulate({ seed, clients: 3 }, async (world) => {
      putInputs(world, 3);
      const masters = startMasters(world, 3, {
        workers: 1,
        command: () => ({ durationMs: 2 * maxTime.ms }),
        options: { ...PLAIN, maxTime, maxInterruptions: 1 },
      });
      const outcomes = await Promise.all(masters.map(async ({ exit }) => outcomeOf(await exit)));
      const last = outcomes.filter(({ othersGoOn }) => othersGoOn !== true);
      assertReached(last.length > 1, 'several masters left last');
      assert.ok(last.length > 0);
      for (const { exitCode, error } of last) assert.deepEqual([exitCode, error], [1, null]);
    });
});

/**
 * Starts and kills `count` masters in turn, each while it runs the job's only item, and then lets
 * one more master run to the end. `announce` is called a second before each kill, so that the test
 * can ask the master to leave.
 */
const afterKills = (count: number, announce: (started: Started) => void) =>
  simulate({ seed: 1 }, async (world) => {
    putInputs(world, 1);
    const attempts: number[] = [];
    const start = (durationMs: number): Started =>
      startMaster(world, {
        client: 0,
        options: { ...PLAIN, size: 1, maxAttempts: 1, maxInterruptions: 1 },
        command: (_input, { environment }) => {
          attempts.push(Number(environment['FLOCKSTEP_ATTEMPT']));
          return { durationMs };
        },
      });
    for (let kills = 0; kills < count; kills++) {
      const started = start(3_600_000);
      await world.sleep(15_000);
      announce(started);
      await world.sleep(1_000);
      started.master.kill();
    }
    const { summary } = outcomeOf(await start(10).exit);
    return { done: summary?.done, attempts };
  });

test('P-136: killing a master that was asked to leave costs its item no attempt, unlike an unexpected death @mutants', async () => {
  const attempts = Array.from({ length: 11 }, (_, index) => index + 1);
  assert.deepEqual(await afterKills(10, ({ leave }) => leave.abort()), { done: 1, attempts });
  assert.deepEqual(await afterKills(3, () => {}), { done: 0, attempts: [1, 2, 3] });
});

/**
 * Calls `announce` on one of two masters, and then kills that master. Resolves to whether the
 * ledger recorded the death as an announced stop, meaning that the master was already leaving.
 */
const countsAsStopped = (announce: (started: Started) => void) =>
  simulate({ seed: 1, clients: 2 }, async (world) => {
    putInputs(world, 2);
    const [staying, leaving] = startMasters(world, 2, {
      workers: 1,
      command: () => ({ durationMs: 30_000 }),
      options: PLAIN,
    });
    assert.ok(leaving && staying);
    await world.sleep(15_000);
    announce(leaving);
    await world.sleep(1_000);
    leaving.master.kill();
    assert.equal(outcomeOf(await staying.exit).summary?.done, 2);
    return world.files.truth('shared/requires.announced-stops') !== null;
  });

test("P-136: a killed master's item counts as interrupted only if the master was already leaving", async () => {
  assert.equal(await countsAsStopped(({ leave }) => leave.abort()), true);
  assert.equal(await countsAsStopped(() => {}), false);
});
