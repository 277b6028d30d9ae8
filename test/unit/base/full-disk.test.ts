/** Tests how long a master waits for space. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FullDisk } from '../../../src/base/async/full-disk.ts';
import { silentLog } from '../../../src/base/ports/log.ts';

const TIMEOUT_MS = 600_000;

/** Polls once a second, and returns the time at which the master gives up, and its warnings. */
const waitOut = (
  stakeAt: (nowMs: number) => number,
  { timeoutMs = TIMEOUT_MS as number | null, stopsAtMs = Infinity } = {},
) => {
  let nowMs = 0;
  let warnings = 0;
  const fullDisk = new FullDisk({
    clock: { now: () => nowMs, wall: () => 0, sleep: async () => {} },
    log: { ...silentLog, warn: () => (warnings += 1) },
    timeoutMs,
    isStopping: () => nowMs >= stopsAtMs,
  });
  fullDisk.workAtStakeMs = () => stakeAt(nowMs);
  while (fullDisk.keepsWaiting(test, 'ENOSPC')) nowMs += 1_000;
  return [nowMs, warnings];
};

test('P-337: a master with nothing to lose gives up at once, without a warning', () =>
  assert.deepEqual(
    waitOut(() => 0),
    [0, 0],
  ));

test('P-337: a master waits while commands run, and then as long as its results took', () =>
  assert.deepEqual(
    waitOut((nowMs) => (nowMs <= 3_600_000 ? Infinity : 90_000)),
    [3_690_000, 1],
  ));

test('P-337: the outage timeout limits the wait for held results', () =>
  assert.deepEqual(
    waitOut(() => 3_600_000),
    [TIMEOUT_MS, 1],
  ));

test('a master does not wait for space if it must fail quickly, or is told to stop at once', () => {
  assert.equal(waitOut(() => Infinity, { timeoutMs: null })[0], 0);
  assert.equal(waitOut(() => Infinity, { stopsAtMs: 5_000 })[0], 5_000);
});
