/** Tests how long a master waits for space. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FullDisk } from '../../../src/base/async/full-disk.ts';
import { RetryPolicy } from '../../../src/base/async/retry-policy.ts';
import { storeError } from '../../../src/base/errors/errors.ts';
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
    [3_690_000, 2],
  ));

test('P-337: the outage timeout limits the wait for held results', () =>
  assert.deepEqual(
    waitOut(() => 3_600_000),
    [TIMEOUT_MS, 2],
  ));

test('a master does not wait for space if it must fail quickly, or is told to stop at once', () => {
  assert.equal(waitOut(() => Infinity, { timeoutMs: null })[0], 0);
  assert.equal(waitOut(() => Infinity, { stopsAtMs: 5_000 })[0], 5_000);
});

test('P-337: nested steps of a rejoining master wait only once for its carried work', async () => {
  let nowMs = 0;
  const clock = {
    now: () => nowMs,
    wall: () => 0,
    sleep: async (ms: number) => void (nowMs += ms),
  };
  const shared = { clock, log: silentLog };
  const fullDisk = new FullDisk({
    ...shared,
    timeoutMs: TIMEOUT_MS,
    isStopping: () => false,
    carriedWorkMs: () => 60_000,
  });
  const { signal } = new AbortController();
  const policy = new RetryPolicy({ ...shared, memberTtlMs: 30_000, signal, fullDisk });
  const write = () => {
    throw storeError('write', 'file', Object.assign(new Error('full'), { code: 'ENOSPC' }));
  };
  await assert.rejects(
    policy.retry(() => policy.retry(write)),
    { code: 'E_NO_SPACE' },
  );
  assert.equal(nowMs, 60_000);
});
