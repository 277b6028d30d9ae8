/**
 * Tests retries for each cause of failure, including their delays and increasing resource limits,
 * with simulated masters in virtual time.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MasterOptions } from '../../src/runner/master/options.ts';
import {
  simulate,
  type SimulatedCommand,
  type SimulatedWorld,
} from '../../src/testing/sim/index.ts';
import { outcomesOf, putInputs } from '../support/simulated.ts';
import { startMaster, type Started } from './cluster.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
/** How long an idle master may take to notice a change, and to start a command. */
const NOTICE_MS = 5_000;

interface Attempt {
  readonly input: number;
  readonly host: number;
  readonly atMs: number;
  readonly memory: number;
  readonly timeoutMs: number;
  readonly endMs: number;
}

/** `number` counts the starts of one input, from 1. */
type Program = (input: number, number: number, host: number) => ReturnType<SimulatedCommand>;

const jobIn = (world: SimulatedWorld, inputs: number, program: Program) => {
  putInputs(world, inputs);
  const attempts: Attempt[] = [];
  const warnings: string[] = [];
  const of = (input: number): Attempt[] => attempts.filter((each) => each.input === input);
  const start = (host: number, options: Partial<MasterOptions>, skewMs = 0): Started =>
    startMaster(world, {
      client: host,
      workers: options.workers ?? 1,
      options: { size: 1, workers: 1, feedback: false, timeoutMs: 0, shards: 2, ...options },
      around: (ports) => ({
        ...ports,
        clock: {
          now: () => ports.clock.now(),
          sleep: (ms, signal) => ports.clock.sleep(ms, signal),
          wall: () => ports.clock.wall() + skewMs,
        },
        log: { ...ports.log, warn: (_, text) => void warnings.push(text) },
      }),
      command: (bytes, { reservedBytes: memory = 0, timeoutMs }) => {
        const input = Number(Buffer.from(bytes).toString().slice('item '.length));
        const execution = program(input, of(input).length + 1, host);
        const endMs = world.now + (execution.durationMs ?? 1);
        attempts.push({ input, host, atMs: world.now, memory, timeoutMs, endMs });
        return execution;
      },
    });
  const until = async (holds: () => boolean): Promise<void> => {
    while (!holds()) await world.sleep(100);
  };
  return { attempts, warnings, of, start, until };
};

const inWorld = (seed: string, run: (world: SimulatedWorld) => Promise<void>) =>
  simulate({ seed, clients: 2 }, run);

const endsOf = async (...masters: Started[]): Promise<number[]> =>
  (await outcomesOf(masters)).map(({ exitCode }) => exitCode);

const reasonsOf = ({ events }: Started): string[] =>
  events.flatMap((event) => (event.kind === 'attempt-failed' && event.final ? event.reason : []));

const assertWaited = (waitedMs: number, delayMs: number): void =>
  assert.ok(waitedMs >= delayMs && waitedMs < delayMs + NOTICE_MS, `${waitedMs} ms`);

const gapsOf = (attempts: readonly Attempt[]): number[] =>
  attempts.slice(1).map(({ atMs }, before) => atMs - (attempts[before]?.endMs ?? NaN));

const failsOnce: Program = (_, number) => ({ exitStatus: number === 1 ? 1 : 0 });

test('--retry-on limits retries to the listed causes, but a failure to start the command is always retried', async () => {
  const endings = [
    { exitStatus: 75 },
    { exitStatus: 1 },
    { signal: 'SIGSEGV' },
    { durationMs: 2000 },
    { signal: 'SIGKILL', lackedMemory: true },
    { startError: 'no such program' },
  ] as const;
  const choices: [MasterOptions['retryOn'], number[]][] = [
    [undefined, [3, 3, 3, 3, 3, 3]],
    [
      [75, 'timeout'],
      [3, 1, 1, 3, 1, 3],
    ],
    [['signal'], [1, 1, 3, 1, 1, 3]],
    [
      ['exit', 'memory'],
      [3, 3, 1, 1, 3, 3],
    ],
  ];
  for (const [retryOn, counts] of choices)
    await inWorld('causes', async (world) => {
      const job = jobIn(world, endings.length, (input) => endings[input] ?? {});
      assert.deepEqual(
        await endsOf(job.start(0, { timeoutMs: 1000, ...(retryOn && { retryOn }) })),
        [1],
      );
      assert.deepEqual(
        endings.map((_, input) => job.of(input).length),
        counts,
        String(retryOn),
      );
    });
});

test('an item whose master died is rerun immediately, regardless of the retry options', () =>
  inWorld('lost', async (world) => {
    const job = jobIn(world, 1, (_, number) => ({ durationMs: number === 1 ? Infinity : 1 }));
    const options = { retryOn: [75], retryDelaysMs: [HOUR], maxAttempts: 1 };
    const first = job.start(0, options);
    await job.until(() => job.attempts.length === 1);
    first.master.kill();
    assert.deepEqual(await endsOf(job.start(1, { ...options, run: 'next' })), [0]);
    assert.ok(job.attempts.length > 1 && world.now < MINUTE);
  }));

test('retry delays apply in order, and a waiting item keeps the job open without occupying a worker', () =>
  inWorld('waits', async (world) => {
    const job = jobIn(world, 4, (input, number) => ({
      exitStatus: Number(input === 0 && number < 4),
    }));
    const master = job.start(0, { maxAttempts: 4, retryDelaysMs: [20_000, 40_000] });
    assert.deepEqual(await endsOf(master), [0]);
    assert.deepEqual(
      job.attempts.slice(4).map(({ input }) => input),
      [0, 0, 0],
    );
    const gaps = gapsOf(job.of(0));
    for (const [at, delayMs] of [20_000, 40_000, 40_000].entries())
      assertWaited(gaps[at] ?? 0, delayMs);
  }));

test("no retry delay follows an item's last attempt", () =>
  inWorld('last', async (world) => {
    const job = jobIn(world, 1, () => ({ exitStatus: 1 }));
    assert.deepEqual(await endsOf(job.start(0, { maxAttempts: 1, retryDelaysMs: [HOUR] })), [1]);
    assert.ok(world.now < MINUTE);
  }));

test('a retry delay is still honoured after its master dies, despite clock skew between hosts', async () => {
  for (const skewMs of [HOUR, -HOUR])
    await inWorld('skew', async (world) => {
      const job = jobIn(world, 1, failsOnce);
      const options = { size: 2, retryDelaysMs: [30_000] };
      const masters = [0, 1].map((rank) => job.start(rank, { ...options, rank }, rank * skewMs));
      await job.until(() => job.attempts.length === 1);
      await world.sleep(2000);
      const host = job.attempts[0]?.host ?? NaN;
      masters[host]?.master.kill();
      assert.deepEqual(await endsOf(...masters.toSpliced(host, 1)), [0]);
      assertWaited(gapsOf(job.attempts)[0] ?? 0, 30_000);
    });
});

test('a resumed job waits out the remaining retry delay on the same host, and the full delay on another', async () => {
  for (const [host, snapshotEvery] of [
    [0, 1000],
    [1, 1000],
    [0, 1],
    [1, 1],
  ] as const)
    await inWorld(`resume ${host}`, async (world) => {
      const job = jobIn(world, 1, failsOnce);
      const options = { retryDelaysMs: [40_000], snapshotEvery };
      const first = job.start(0, options);
      await job.until(() => job.attempts.length === 1);
      await world.sleep(2000);
      first.drain.abort();
      assert.deepEqual(await endsOf(first), [75]);
      await world.sleep(20_000);
      const resumedMs = world.now;
      assert.deepEqual(
        await endsOf(job.start(host, { ...options, run: 'next' }, host * HOUR)),
        [0],
      );
      const [failed, retried] = job.attempts;
      assertWaited((retried?.atMs ?? 0) - (host === 0 ? (failed?.endMs ?? 0) : resumedMs), 40_000);
    });
});

test('a resumed job caps a pending retry delay at its new setting and reports the wait', async () => {
  for (const retryDelaysMs of [[40_000, HOUR], [0], []])
    await inWorld('shortened', async (world) => {
      const job = jobIn(world, 1, failsOnce);
      const first = job.start(0, { retryDelaysMs: [HOUR] });
      await job.until(() => job.attempts.length === 1);
      await world.sleep(2000);
      first.drain.abort();
      await first.exit;
      assert.deepEqual(job.warnings, []);
      const resumedMs = world.now - (job.attempts[0]?.endMs ?? 0);
      assert.deepEqual(await endsOf(job.start(0, { retryDelaysMs, run: 'next' })), [0]);
      const delayMs = retryDelaysMs[0] ?? 0;
      assertWaited(gapsOf(job.attempts)[0] ?? 0, delayMs || resumedMs);
      assert.equal(/to retry 1 item from an earlier run/.test(job.warnings.join()), delayMs > 0);
    });
});

test('memory and time limits escalate to their last values even when only one attempt is allowed', () =>
  inWorld('lists', async (world) => {
    const needs = [
      { memoryBytes: 25, durationMs: 1500 },
      { memoryBytes: 99 },
      { durationMs: 9000 },
      { signal: 'SIGKILL', lackedMemory: true },
      { exitStatus: 1 },
    ] as const;
    const job = jobIn(world, needs.length, (input) => needs[input] ?? {});
    const master = job.start(0, {
      maxAttempts: 1,
      retryOn: [75],
      enforceMemory: true,
      memoryPerItemBytes: [10, 20, 30],
      timeoutMs: 1000,
      laterTimeoutsMs: [2000],
    });
    assert.deepEqual(await endsOf(master), [1]);
    assert.deepEqual(
      needs.map((_, input) =>
        job
          .of(input)
          .map((it) => `${it.memory}/${it.timeoutMs / 1000}`)
          .join(' '),
      ),
      ['10/1 10/2 20/2 30/2', '10/1 20/1 30/1', '10/1 10/2', '10/1 20/1 30/1', '10/1'],
    );
    assert.ok(reasonsOf(master).includes('exceeded its time of 2s (--timeout)'));
  }));

test('a raised memory limit costs the item no attempt and still applies in the next run', () =>
  inWorld('kept', async (world) => {
    const job = jobIn(world, 1, () => ({ memoryBytes: 15, exitStatus: 1 }));
    const options = {
      memoryPerItemBytes: [10, 20, 30],
      enforceMemory: true,
      retryDelaysMs: [5000],
    };
    const first = job.start(0, options);
    await job.until(() => job.attempts.length === 1);
    first.drain.abort();
    await first.exit;
    assert.deepEqual(await endsOf(job.start(1, { ...options, run: 'next' })), [1]);
    assert.deepEqual(
      job.attempts.map(({ memory }) => memory),
      [10, 20, 20, 20],
    );
  }));

const GROWING = { memoryPerItemBytes: [10, 40], enforceMemory: true, workers: 4 };

test('items with raised memory limits neither overcommit a host nor starve behind smaller items', async () => {
  for (const size of [1, 2])
    await inWorld(`compete ${size}`, async (world) => {
      const job = jobIn(world, 60, (input) => ({
        memoryBytes: input % 7 === 0 ? 35 : 5,
        durationMs: 500 + 130 * (input % 5),
      }));
      const options = { ...GROWING, size, memoryCapacityBytes: 50 };
      const masters = Array.from({ length: size }, (_, rank) =>
        job.start(rank, { ...options, rank }),
      );
      assert.deepEqual(await endsOf(...masters), Array(size).fill(0));
      const bookedAt = ({ host, atMs }: Attempt): number =>
        job.attempts
          .filter((other) => other.host === host && other.atMs <= atMs && atMs < other.endMs)
          .reduce((sum, { memory }) => sum + memory, 0);
      assert.equal(Math.max(...job.attempts.map(bookedAt)), 50);
      assert.equal(job.attempts.length, 60 + 9);
      if (size > 1) return;
      for (const raised of job.attempts.filter(({ memory }) => memory === 40)) {
        const failedMs = job.of(raised.input)[0]?.endMs ?? 0;
        const overtaking = job.attempts.filter(
          ({ atMs, memory }) => memory === 10 && atMs > failedMs && atMs < raised.atMs,
        );
        assert.ok(overtaking.length <= GROWING.workers, `${overtaking.length} went first`);
      }
    });
});

test('an item whose memory limit was raised runs on a host that has enough memory', () =>
  inWorld('larger', async (world) => {
    const job = jobIn(world, 12, () => ({ memoryBytes: 35, durationMs: 500 }));
    const masters = [20, 40].map((memoryCapacityBytes, rank) =>
      job.start(rank, { ...GROWING, size: 2, rank, memoryCapacityBytes }),
    );
    assert.deepEqual(await endsOf(...masters), [0, 0]);
    assert.ok(job.attempts.some(({ host }) => host === 0));
    const raised = job.attempts.filter(({ memory }) => memory === 40);
    assert.deepEqual(
      raised.map(({ host }) => host),
      Array(12).fill(1),
    );
    assert.ok(!masters.some(({ events }) => events.some(({ kind }) => kind === 'resting')));
  }));

test('an item whose next memory limit fits no host is reported immediately and fails after the others finish', () =>
  inWorld('too large', async (world) => {
    const job = jobIn(world, 3, (input) =>
      input === 0 ? { memoryBytes: 35 } : { durationMs: 9000 },
    );
    const master = job.start(0, { ...GROWING, memoryCapacityBytes: 30 });
    await job.until(() => job.warnings.length > 0 || world.now > 8000);
    assert.match(job.warnings.join(), /^0 ran out of memory\. With the next .* it needs 40 /);
    assert.deepEqual(await endsOf(master), [1]);
    assert.match(reasonsOf(master).join(), /^ran out of memory, and now fits no host/);
  }));

test('a host that fails every item leaves them to a healthy host, even if commands there take minutes', () =>
  inWorld('long', async (world) => {
    const job = jobIn(world, 6, (_input, _number, host) =>
      host === 0 ? { durationMs: 90_000 } : { exitStatus: 127 },
    );
    const options = { size: 2, memberTtlMs: 5 * MINUTE, renewIntervalMs: 0 };
    const masters = [0, 1].map((rank) => job.start(rank, { ...options, rank }));
    assert.deepEqual(await endsOf(...masters), [0, 0]);
  }));

test('a host that is backing off after repeated failures still runs the items that only it has memory for, once the other masters are idle', () =>
  inWorld('only there', async (world) => {
    const job = jobIn(world, 8, (input, _number, host) => {
      if (input > 0) return { memoryBytes: 35, exitStatus: 1 };
      return host === 0 ? { durationMs: 90_000 } : { exitStatus: 1 };
    });
    const options = { ...GROWING, size: 2, memberTtlMs: 5 * MINUTE, renewIntervalMs: 0 };
    const masters = [20, 40].map((memoryCapacityBytes, rank) =>
      job.start(rank, { ...options, rank, memoryCapacityBytes }),
    );
    assert.deepEqual(await endsOf(...masters), [1, 1]);
    assert.ok(masters[1]?.events.some(({ kind }) => kind === 'resting'));
    assert.ok(world.now < 5 * MINUTE, `${world.now} ms`);
  }));
