/**
 * Tests that a master's pending waits are cancelled when it ends, including those of abandoned
 * work.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { RealClock } from '../../../src/host/process/clock.ts';
import { DirectoryWakeup } from '../../../src/host/fs/registers/wakeup.ts';
import { Lifetime } from '../../../src/base/async/lifetime.ts';

const LONG_MS = 120_000;
const timers = (): number =>
  process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length;

test('before shutdown, a sleep returns when it times out or is aborted', async () => {
  const clock = new Lifetime().clock(new RealClock());
  const before = timers();
  const abort = new AbortController();
  const aborted = clock.sleep(LONG_MS, abort.signal);
  await clock.sleep(1);
  assert.equal(timers(), before + 1);
  abort.abort();
  assert.equal(timers(), before);
  await aborted;
});

test('after shutdown, a sleep holds no timer and returns only if aborted', async () => {
  const lifetime = new Lifetime();
  const clock = lifetime.clock(new RealClock());
  const before = timers();
  const abort = new AbortController();
  const returned: string[] = [];
  void clock.sleep(LONG_MS).then(() => returned.push('begun before'));
  void clock.sleep(LONG_MS, abort.signal).then(() => returned.push('with a signal'));
  lifetime.end();
  void clock.sleep(1).then(() => returned.push('begun after'));
  assert.equal(timers(), before);
  await sleep(20);
  assert.equal(returned.length, 0);
  abort.abort();
  await sleep(1);
  assert.deepEqual(returned, ['with a signal']);
});

test('after shutdown, a wait loop blocks instead of spinning', async () => {
  const lifetime = new Lifetime();
  const clock = new RealClock();
  const wakeup = lifetime.wakeup(new DirectoryWakeup({ clock, watched: null }));
  let turns = 0;
  const loop = async (wait: () => Promise<void>): Promise<void> => {
    for (; turns < 100; turns += 1) await wait();
  };
  void loop(() => wakeup.idle(clock.now() + LONG_MS));
  void loop(() => wakeup.wait(clock.now() + LONG_MS, 0));
  lifetime.end();
  wakeup.close();
  await sleep(20);
  assert.equal(turns, 2);
});
