/** `--max-failures` with several attempts: it stops a broken job early, and no job that retries mend. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import { simulate } from '../../src/testing/sim/index.ts';
import { outcomesOf } from '../support/simulated.ts';
import { startMaster } from './cluster.ts';

interface Attempt {
  /** The item's number in the order of first starts, from 1. */
  readonly nth: number;
  readonly attempt: number;
  readonly rank: number;
}

interface Job extends Partial<MasterOptions> {
  readonly inputs?: number;
  readonly durationMs?: number;
  readonly fails?: (attempt: Attempt) => boolean;
}

const run = ({ inputs = 100, durationMs = 200, fails = () => true, size = 1, ...given }: Job) =>
  simulate({ seed: 'max-failures', clients: size }, async (world) => {
    for (let at = 0; at < inputs; at++) world.files.put(`input/${at}`, Buffer.from(`${at}`));
    const started = new Map<string, Attempt>();
    const usual = { feedback: false, timeoutMs: 0, renewIntervalMs: 0, maxAttempts: 3 };
    const masters = Array.from({ length: size }, (_, rank) =>
      startMaster(world, {
        client: rank,
        workers: 2,
        options: {
          ...usual,
          command: ['program', '{}'],
          maxFailures: { count: 1 },
          ...given,
          size,
          rank,
        },
        command: (_input, { item }) => {
          const { nth = started.size + 1, attempt = 0 } = started.get(item) ?? {};
          const next = { nth, attempt: attempt + 1, rank };
          started.set(item, next);
          return { durationMs, exitStatus: fails(next) ? 1 : 0 };
        },
      }),
    );
    const [root] = await outcomesOf(masters);
    return {
      code: root?.error?.code,
      done: root?.summary?.done,
      started: started.size,
      ms: world.now,
    };
  });

/** Each with the most items that may start. */
const BROKEN: Readonly<Record<string, readonly [Job, number]>> = {
  'a broken command': [{}, 6],
  'a percentage': [{ maxFailures: { percent: 50 } }, 26],
  'retry delays': [{ retryDelaysMs: [5_000] }, 14],
  'several masters': [{ size: 3 }, 42],
  'several masters with slow commands': [{ size: 3, durationMs: 3_000 }, 42],
  'one bad item': [{ fails: ({ nth }) => nth === 10 }, 20],
  'one bad item among leases that were claimed ahead': [
    { durationMs: 10, fails: ({ nth }) => nth === 30 },
    70,
  ],
  'a quick command that breaks later': [{ durationMs: 2, fails: ({ nth }) => nth > 50 }, 80],
};

for (const [title, [job, most]] of Object.entries(BROKEN))
  test(`the job stops early: ${title}`, async () => {
    const { code, started } = await run(job);
    assert.equal(code, 'E_FAILURES');
    assert.ok(started <= most, `${started} items started`);
  });

const MENDED: Readonly<Record<string, Job>> = {
  'each item needs its last attempt': { fails: ({ attempt }) => attempt < 3 },
  'one host fails at once': { size: 2, fails: ({ rank }) => rank === 1 },
  'one host fails after a long time': {
    size: 2,
    durationMs: 30_000,
    fails: ({ rank }) => rank === 1,
  },
  'a few items fail on one host': {
    size: 2,
    durationMs: 1_500,
    fails: ({ rank, nth }) => rank === 1 && nth < 9,
  },
};

for (const [title, job] of Object.entries(MENDED))
  test(`the job goes on: ${title}`, async () => {
    const { code, done } = await run({ ...job, inputs: 16 });
    assert.deepEqual([code, done], [undefined, 16]);
  });

test('a command that always needs a second attempt waits only for a few delays', async () => {
  const { done, ms } = await run({
    retryDelaysMs: [3_000],
    durationMs: 30,
    fails: ({ attempt }) => attempt < 2,
  });
  assert.equal(done, 100);
  assert.ok(ms < 7 * 3_000, `${ms} ms`);
});
