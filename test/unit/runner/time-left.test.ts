/** Tests the displayed estimate of the remaining time against jobs with a known duration. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatTimeLeft, TimeLeft } from '../../../src/runner/master/rules/time-left.ts';

interface Job {
  readonly workers: number;
  readonly durationsMs: readonly number[];
}

const STEP_MS = 500;

/** Simulates a job, and returns the estimated and the actual remaining time at each step. */
const play = ({
  workers,
  durationsMs,
}: Job): { readonly atMs: number; readonly reported: number | null; readonly left: number }[] => {
  const places = Array<number>(workers).fill(0);
  const spans = durationsMs.map((duration) => {
    const place = places.indexOf(Math.min(...places));
    const beganMs = places[place] ?? 0;
    places[place] = beganMs + duration;
    return { beganMs, endedMs: beganMs + duration };
  });
  const endMs = Math.max(...places);
  const timeLeft = new TimeLeft();
  const said = [];
  for (let atMs = 0; atMs < endMs; atMs += STEP_MS) {
    const done = spans.filter(({ endedMs }) => endedMs <= atMs).length;
    const pending = spans.filter(({ beganMs }) => beganMs > atMs).length;
    const leased = spans.length - done - pending;
    timeLeft.note({ done, failed: 0, pending, leased }, atMs);
    said.push({ atMs, reported: timeLeft.leftMs(atMs), left: endMs - atMs });
  }
  return said;
};

/** Durations that vary between 0.5 and 1.5 times `meanMs`. */
const varied = (count: number, meanMs: number): number[] =>
  Array.from({ length: count }, (_, index) => meanMs * (0.5 + ((index * 7919) % 101) / 100));

for (const [name, job] of Object.entries({
  'items of equal duration': { workers: 4, durationsMs: Array<number>(60).fill(10_000) },
  'items of varying duration': { workers: 8, durationsMs: varied(200, 20_000) },
  'quick items': { workers: 2, durationsMs: varied(2000, 200) },
  'few items': { workers: 3, durationsMs: varied(12, 60_000) },
}))
  test(`${name}: the remaining-time estimate is reasonably accurate and available most of the time`, () => {
    const said = play(job);
    const reported = said.filter((one) => one.reported !== null);
    assert.ok(reported.length > 0.6 * said.length, `${reported.length} of ${said.length}`);
    const longest = Math.max(...job.durationsMs);
    for (const { atMs, reported: ms, left } of reported)
      assert.ok(
        Math.abs((ms ?? 0) - left) <= 0.35 * left + longest,
        `after ${atMs} ms: ${ms} told, ${left} left`,
      );
  });

test('no time estimate is shown before every worker has finished an item, or once the last item is overdue', () => {
  const said = play({
    workers: 4,
    durationsMs: [1000, 1000, 1000, ...varied(20, 60_000), 600_000],
  });
  const early = said.filter(({ atMs }) => atMs < 20_000);
  assert.ok(early.every(({ reported }) => reported === null));
  const late = said.at(-1);
  assert.equal(late?.reported, null);
});

test('the remaining-time estimate is rounded more coarsely for longer durations', () => {
  const minute = 60_000;
  assert.deepEqual(
    [0.4, 12.2, 33, 150, 13 * 60 + 20, 75 * 60].map((minutes) => formatTimeLeft(minutes * minute)),
    [
      'less than 1 min left',
      'about 12 min left',
      'about 35 min left',
      'about 2 h 30 min left',
      'about 13 h left',
      'about 3 d left',
    ],
  );
});
