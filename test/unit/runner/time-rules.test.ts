/**
 * Tests when a master with a time limit stops starting commands, and when it terminates the running
 * ones.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jobEndIn } from '../../../src/jobs/site/job-end.ts';
import { withTimeLimit } from '../../../src/runner/master/deadline.ts';
import { outcomeErrorOf, timeLimitReason } from '../../../src/coordinator/lifecycle/outcome.ts';
import type { MasterControl } from '../../../src/runner/master/membership.ts';
import { reserveMs, DurationEstimate } from '../../../src/runner/master/rules/deadline.ts';
import { formatCompactDuration } from '../../../src/base/strings/error-text.ts';
import { durationText } from '../../../src/base/strings/words.ts';
import { stoppedEarly } from '../../../src/coordinator/members/events.ts';

const MINUTE = 60_000;

test('the shutdown margin is one minute for a long time limit and half of a very short limit', () => {
  assert.deepEqual([120 * MINUTE, 10 * MINUTE, MINUTE, 4_000].map(reserveMs), [
    MINUTE,
    MINUTE / 2,
    5_000,
    2_000,
  ]);
});

test("an item's estimated duration is --timeout at first, then 1.5 times a high percentile of observed durations", () => {
  const limited = new DurationEstimate({ timeoutMs: 10 * MINUTE, workMs: 60 * MINUTE });
  assert.equal(limited.ms, 10 * MINUTE);
  limited.note(1_000);
  assert.equal(limited.ms, 1_500);
  limited.note(9 * MINUTE);
  assert.equal(limited.ms, 10 * MINUTE);
  const free = new DurationEstimate({ timeoutMs: 0, workMs: 60 * MINUTE });
  assert.equal(free.ms, 0, 'nothing is known yet: it may begin');
  for (let index = 0; index < 100; index += 1) free.note(index % 20 === 0 ? MINUTE : 10_000);
  assert.equal(free.ms, 15_000, 'one in twenty may have to run again');
});

test('a --timeout longer than the whole allocation does not prevent items from starting', () => {
  const needed = new DurationEstimate({ timeoutMs: 180 * MINUTE, workMs: 120 * MINUTE });
  assert.equal(needed.ms, 0);
});

/** A clock that advances only when the test calls `pass`. */
const clockOf = () => {
  let nowMs = 1_000;
  const sleepers: { readonly atMs: number; readonly wake: () => void }[] = [];
  return {
    now: () => nowMs,
    wall: () => nowMs,
    sleep: (ms: number) =>
      new Promise<void>((wake) => void sleepers.push({ atMs: nowMs + ms, wake })),
    pass: async (ms: number): Promise<void> => {
      for (const untilMs = nowMs + ms; nowMs < untilMs;) {
        nowMs += 100;
        for (const { atMs, wake } of sleepers) if (atMs <= nowMs) wake();
        await new Promise((resolve) => setImmediate(resolve));
      }
    },
  };
};

const controlOf = (leave?: AbortSignal): MasterControl => ({
  drain: new AbortController().signal,
  now: new AbortController().signal,
  onEvent: () => undefined,
  ...(leave === undefined ? {} : { leave }),
});

test('near --max-time, a master first stops starting items and later terminates running commands', async () => {
  const clock = clockOf();
  const maxTime = { ms: 10 * MINUTE, why: 'the job ends' };
  const { control, dispose } = withTimeLimit({ maxTime, timeoutMs: 0 }, clock, controlOf());
  const state = () => [control.leave?.aborted, control.now.aborted];
  control.onRan?.(MINUTE);
  await clock.pass(7.9 * MINUTE);
  assert.deepEqual(state(), [false, false]);
  await clock.pass(0.2 * MINUTE);
  assert.deepEqual(state(), [true, false], 'half a minute is kept, and the next takes 1.5');
  assert.equal(timeLimitReason(control), 'the job ends');
  await clock.pass(1.3 * MINUTE);
  assert.deepEqual(state(), [true, false]);
  await clock.pass(0.3 * MINUTE);
  assert.deepEqual(state(), [true, true]);
  dispose();
});

test('a request to leave takes precedence over a later deadline', () => {
  const leave = new AbortController();
  const maxTime = { ms: MINUTE, why: 'the job ends' };
  const bound = withTimeLimit({ maxTime, timeoutMs: 0 }, clockOf(), controlOf(leave.signal));
  leave.abort('SIGTERM');
  assert.equal(bound.control.leave?.aborted, true);
  assert.equal(timeLimitReason(bound.control), null);
  bound.dispose();
});

test('the error for a master stopped before it joined the run mentions --max-time if that was the cause', async () => {
  const clock = clockOf();
  const maxTime = { ms: MINUTE, why: '--max-time 60' };
  const { control, dispose } = withTimeLimit({ maxTime, timeoutMs: 0 }, clock, controlOf());
  const early = stoppedEarly('this master had joined the run');
  assert.equal(
    outcomeErrorOf(early, control)?.message,
    'stopped on request before this master had joined the run',
  );
  await clock.pass(MINUTE);
  assert.deepEqual(outcomeErrorOf(early, control), {
    code: 'E_INTERRUPTED',
    message: 'stopped in time before this master had joined the run (--max-time 60)',
  });
  dispose();
});

test('the end of a batch job is read from its environment', () => {
  const facts = { nowUnixMs: 1_000_000, elapsedMs: () => 400_000 };
  const leftMs = (environment: Record<string, string>) => jobEndIn(environment, facts)?.ms ?? null;
  assert.equal(leftMs({ SLURM_JOB_ID: '7', SLURM_JOB_END_TIME: '1600' }), 600_000);
  assert.equal(leftMs({ SLURM_JOB_ID: '7', SLURM_JOB_END_TIME: '900' }), null, 'inherited');
  assert.equal(leftMs({ SLURM_JOB_ID: '7' }), null);
  assert.equal(leftMs({ SLURM_JOB_END_TIME: '1600' }), null, 'no job');
  assert.equal(leftMs({ PBS_JOBID: '7.host', PBS_WALLTIME: '3600' }), 3_200_000);
  assert.equal(leftMs({ PBS_JOBID: '7.host' }), null);
  assert.equal(leftMs({}), null);
});

test('durations are printed in command-line notation', () => {
  assert.deepEqual([7_200_000, 90_000, 5_400_000, 1_500, 86_400_000].map(formatCompactDuration), [
    '2h',
    '90s',
    '90m',
    '1.5s',
    '1d',
  ]);
});

test('a duration is shown in at most two adjacent units, and carries over when it is rounded', () => {
  for (const [ms, text] of [
    [-5, '0 s'],
    [40.4, '40 ms'],
    [999.6, '1 s'],
    [1540, '1.5 s'],
    [59_600, '1 min'],
    [1_790_000, '29 min 50 s'],
    [3_605_000, '1 h'],
    [273_660_000, '3 d 4 h'],
  ] as const)
    assert.equal(durationText(ms), text);
});
