/** Tests the clock of the deadlines that ignore a pause. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pausingClock } from '../../../src/base/async/pausing-clock.ts';

/** A clock whose sleeps return at once. `duringSleep` runs in each of them. */
const setUp = (duringSleep = (_world: { nowMs: number; totalMs: number }, _ms: number) => {}) => {
  const world = { nowMs: 500, totalMs: 0 };
  const sleep = async (ms: number) => {
    world.nowMs += ms;
    duringSleep(world, ms);
  };
  return { world, clock: pausingClock({ now: () => world.nowMs, wall: () => 0, sleep }, world) };
};

test('a sleep without a pause takes its own time', async () => {
  const { world, clock } = setUp();
  await clock.sleep(4_500);
  assert.equal(world.nowMs, 5_000);
});

test('a suspension of the process does not shorten a sleep', async () => {
  const { world, clock } = setUp((each) => {
    if (each.nowMs === 1_500) each.nowMs += 60_000;
  });
  await clock.sleep(5_000);
  assert.equal(world.nowMs, 65_500);
});

test('an outage does not count, including the part before it was reported', async () => {
  const { world, clock } = setUp((each) => {
    const lastedMs = Math.min(each.nowMs - 1_500, 40_000);
    each.totalMs = lastedMs >= 10_000 ? lastedMs : 0;
  });
  await clock.sleep(20_000);
  assert.equal(world.nowMs, 60_500);
});

test('the clock does not run backwards when an outage is reported late', () => {
  const { world, clock } = setUp();
  world.nowMs += 9_000;
  assert.equal(clock.now(), 9_000);
  world.nowMs += 1_000;
  world.totalMs = 10_000;
  assert.equal(clock.now(), 9_000);
});

test('an aborted sleep returns at its next step', async () => {
  const stop = new AbortController();
  const { world, clock } = setUp(() => stop.abort());
  await clock.sleep(Infinity, stop.signal);
  assert.equal(world.nowMs, 1_500);
});
