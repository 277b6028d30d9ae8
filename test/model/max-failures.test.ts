/**
 * Tests `--max-failures` with retries: it must stop a broken job early, but not a job whose
 * failures succeed on retry.
 */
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
  /** The time since the first command started. */
  readonly atMs: number;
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
    let firstMs: number | undefined;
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
          firstMs ??= world.now;
          const next = { nth, attempt: attempt + 1, rank, atMs: world.now - firstMs };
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

/**
 * Uses one shard, so that retries run after all new items. Simulated inputs have no position in an
 * input list by which to order them across shards, so with several shards a retry usually runs last
 * only within its own.
 */
const RETRIES_LAST = { shards: 1 };

/** Broken jobs, each with the maximum number of items that may start before it stops. */
const BROKEN: Readonly<Record<string, readonly [Job, number]>> = {
  'a broken command': [{}, 14],
  'a slow broken command': [{ durationMs: 5_000 }, 6],
  'a percentage limit and a command that starts failing later': [
    { ...RETRIES_LAST, maxFailures: { percent: 10 }, fails: ({ nth }) => nth > 20 },
    40,
  ],
  'a percentage limit and a broken command': [{ maxFailures: { percent: 50 } }, 26],
  'every second item fails': [{ ...RETRIES_LAST, fails: ({ nth }) => nth % 2 === 0 }, 20],
  'a broken command with retry delays': [{ retryDelaysMs: [5_000] }, 14],
  'a broken command on several masters': [{ size: 3 }, 42],
  'a slow broken command on several masters': [{ size: 3, durationMs: 3_000 }, 42],
  'one bad item': [{ fails: ({ nth }) => nth === 10 }, 24],
  'one bad item among many that were claimed in advance': [
    { durationMs: 10, fails: ({ nth }) => nth === 30 },
    70,
  ],
  'a fast command that starts failing later': [{ durationMs: 2, fails: ({ nth }) => nth > 50 }, 80],
};

for (const [title, [job, most]] of Object.entries(BROKEN))
  test(`--max-failures stops the job early: ${title}`, async () => {
    const { code, started } = await run(job);
    assert.equal(code, 'E_FAILURES');
    assert.ok(started <= most, `${started} items started`);
  });

const MENDED: Readonly<Record<string, Job>> = {
  'each item succeeds on its last attempt': { fails: ({ attempt }) => attempt < 3 },
  'commands fail immediately on one host': { size: 2, fails: ({ rank }) => rank === 1 },
  'commands fail on one host after running for a long time': {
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
  test(`--max-failures does not stop the job: ${title}`, async () => {
    const { code, done } = await run({ ...job, inputs: 16 });
    assert.deepEqual([code, done], [undefined, 16]);
  });

test('with --max-failures, a job whose items all need two attempts waits for only a few retry delays', async () => {
  const { done, ms } = await run({
    retryDelaysMs: [3_000],
    durationMs: 30,
    fails: ({ attempt }) => attempt < 2,
  });
  assert.equal(done, 100);
  assert.ok(ms < 7 * 3_000, `${ms} ms`);
});

test('a few failures at the start do not trigger a --max-failures percentage', async () => {
  const { code, done } = await run({
    ...RETRIES_LAST,
    maxFailures: { percent: 10 },
    fails: ({ nth }) => nth <= 4,
  });
  assert.deepEqual([code, done], [undefined, 96]);
});

test("a short period in which all commands fail does not exhaust any item's attempts", async () => {
  const { code, done } = await run({
    ...RETRIES_LAST,
    durationMs: 50,
    fails: ({ atMs }) => atMs > 60 && atMs < 2_000,
  });
  assert.deepEqual([code, done], [undefined, 100]);
});

test('a run stopped by a --max-failures percentage reports E_FAILURES even if late successes lower the rate', async () => {
  const { code, done = 0 } = await run({
    maxFailures: { percent: 10 },
    maxAttempts: 1,
    durationMs: 1_000,
    fails: ({ nth }) => nth <= 2,
  });
  assert.equal(code, 'E_FAILURES');
  assert.ok(2 / (2 + done) < 0.1, `${done} done`);
});
