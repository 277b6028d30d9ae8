import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { RealClock } from '../../../src/host/process/clock.ts';
import { realRandom } from '../../../src/host/process/random.ts';
import { DirectoryWakeup, pollIntervalMs } from '../../../src/host/fs/registers/wakeup.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const clock = new RealClock();
/** A wait this long never expires during a test, so it can end only through a wakeup (`nudge`). */
const FOREVER_MS = 3_600_000;
const NAPPING = 1_000;

/** Whether a wait ends within `ms`. The default serves only to stop a hung test. */
const ends = async (waiting: Promise<unknown>, ms = 60_000): Promise<boolean> => {
  const timer = new AbortController();
  const timeout = clock.sleep(ms, timer.signal).then(() => false);
  return Promise.race([waiting.then(() => true), timeout]).finally(() => timer.abort());
};

const openWakeup = (
  test: TestContext,
  watched: string | null,
  ignore?: (name: string) => boolean,
): DirectoryWakeup => {
  const wakeup = new DirectoryWakeup({ clock, watched, ...(ignore ? { ignore } : {}) });
  test.after(() => wakeup.close());
  return wakeup;
};

it('P-306: only writes to watched registers are counted and wake a waiter', async (test) => {
  const directory = temporaryDirectory(test);
  const write = (incarnation: string): void =>
    writeFileSync(`${directory}/${incarnation}.json`, 'x');
  for (const incarnation of ['a', 'b']) write(incarnation);
  const wakeup = openWakeup(test, directory);
  wakeup.follow(['a'], { othersToo: false });
  const waiting = wakeup.idle(clock.now() + FOREVER_MS);
  write('b');
  assert.equal(await ends(waiting, 100), false);
  write('a');
  assert.ok(await ends(waiting));
  assert.deepEqual([wakeup.notifications('a') > 0, wakeup.notifications('b')], [true, 0]);

  wakeup.follow(['a', 'b'], { othersToo: true });
  write('b');
  while (wakeup.notifications('b') === 0)
    assert.ok(await ends(wakeup.idle(clock.now() + FOREVER_MS)));
  assert.ok(wakeup.notifications('a') > 0, 'a count outlasts the change of watches');

  assert.equal(wakeup.otherWakeups(), 0);
  write('c');
  while (wakeup.otherWakeups() === 0) assert.ok(await ends(wakeup.idle(clock.now() + FOREVER_MS)));
});

describe('polling intervals', () => {
  it('the polling interval grows up to a maximum', () => {
    for (const [isWatched, mostMs] of [
      [false, 5],
      [true, 25],
    ] as const) {
      const naps = Array.from({ length: 2000 }, (_, attempt) => pollIntervalMs(attempt, isWatched));
      assert.deepEqual([naps[0], naps.at(-1)], [1, mostMs]);
      for (const [attempt, ms] of naps.entries()) assert.ok(ms >= (naps[attempt - 1] ?? 0));
    }
  });

  it('without a file watcher, a wait returns after one polling interval', async (test) => {
    const wakeup = openWakeup(test, null);
    assert.equal(wakeup.watching, false);
    assert.ok(await ends(wakeup.wait(clock.now() + FOREVER_MS, NAPPING)));
  });

  it('waits respect the minimum polling interval of a remote file system', async (test) => {
    const pollMinMs = 4;
    const pace = () => ({ watcherSeesAll: false, pollMinMs });
    const wakeup = new DirectoryWakeup({ clock, watched: null, pollingHints: pace });
    test.after(() => wakeup.close());
    const started = clock.now();
    for (let attempt = 0; attempt < 12; attempt++) await wakeup.wait(started + FOREVER_MS, attempt);
    assert.ok(clock.now() - started >= 12 * (pollMinMs - 1));
  });

  it('long polling intervals are used only while the file watcher sees all writers', async (test) => {
    let watcherSeesAll = false;
    const root = temporaryDirectory(test);
    const pace = () => ({ watcherSeesAll, pollMinMs: 0 });
    const wakeup = new DirectoryWakeup({ clock, watched: root, pollingHints: pace });
    test.after(() => wakeup.close());
    assert.ok(wakeup.watching, 'the directory has an inotify watch');
    const timers = test.mock.method(globalThis, 'setTimeout');
    const until = clock.now() + FOREVER_MS;
    await wakeup.wait(until, NAPPING);
    watcherSeesAll = true;
    await wakeup.wait(until, NAPPING);
    assert.deepEqual(
      timers.mock.calls.map(({ arguments: [, ms] }) => ms),
      [5, 25],
    );
  });

  it('a wait returns immediately if its deadline has passed', async (test) => {
    const wakeup = openWakeup(test, null);
    const timers = test.mock.method(globalThis, 'setTimeout');
    await wakeup.wait(clock.now() - 1, NAPPING);
    await wakeup.idle(clock.now() - 1);
    assert.equal(timers.mock.callCount(), 0);
  });

  it('a short wait lasts until its deadline, within one timer tick', async (test) => {
    const wakeup = openWakeup(test, null);
    const until = clock.now() + 0.9;
    await wakeup.wait(until, NAPPING);
    assert.ok(clock.now() >= until - 1);
  });
});

describe('wakeups', () => {
  it('a write in the watched directory wakes both wait() and idle()', async (test) => {
    const root = temporaryDirectory(test);
    const pace = () => ({ watcherSeesAll: true, pollMinMs: FOREVER_MS });
    const wakeup = new DirectoryWakeup({ clock, watched: root, pollingHints: pace });
    test.after(() => wakeup.close());
    assert.ok(wakeup.watching, 'the directory has an inotify watch');
    const untilMs = clock.now() + FOREVER_MS;
    const waiters = [wakeup.wait(untilMs, NAPPING), wakeup.idle(untilMs)];
    assert.equal(await ends(Promise.race(waiters), 30), false);
    writeFileSync(`${root}/register`, 'x');
    assert.ok(await ends(Promise.all(waiters)));
  });

  it('nudge() wakes all current waiters, or the next waiter if there are none', async (test) => {
    const wakeup = openWakeup(test, null);
    const waiters = [1, 2, 3].map(() => wakeup.idle(clock.now() + FOREVER_MS));
    assert.equal(await ends(Promise.race(waiters), 30), false);
    wakeup.nudge();
    assert.ok(await ends(Promise.all(waiters)), 'every waiter');
    wakeup.nudge();
    assert.ok(await ends(wakeup.idle(clock.now() + FOREVER_MS)), 'the next waiter');
  });

  it('file events respect the minimum sleep of idle(), but nudge() wakes it immediately', async (test) => {
    const directory = temporaryDirectory(test);
    const wakeup = openWakeup(test, directory);
    assert.ok(wakeup.watching, 'the directory has an inotify watch');
    const calmMs = 300;
    const put = (): void => writeFileSync(`${directory}/x`, `${clock.now()}`);
    for (const when of ['while it rests', 'before']) {
      if (when === 'before') {
        put();
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
      const beganMs = clock.now();
      const resting = wakeup.idle(beganMs + FOREVER_MS, calmMs);
      if (when !== 'before') put();
      await resting;
      assert.ok(clock.now() - beganMs >= calmMs - 1, when);
    }
    const beganMs = clock.now();
    const resting = wakeup.idle(beganMs + FOREVER_MS, FOREVER_MS);
    wakeup.nudge();
    await resting;
  });

  it('repeated nudge() calls wake only the next wait', async (test) => {
    const wakeup = openWakeup(test, null);
    wakeup.nudge();
    wakeup.nudge();
    await wakeup.idle(clock.now() + FOREVER_MS);
    const until = clock.now() + 30;
    await wakeup.idle(until);
    assert.ok(clock.now() >= until - 1.5, 'the second idle lasted');
  });

  it("a master's writes to its own files do not wake it", async (test) => {
    const root = temporaryDirectory(test);
    const wakeup = openWakeup(test, root, (name) => name === 'own');
    assert.ok(wakeup.watching, 'the directory has an inotify watch');
    const idle = wakeup.idle(clock.now() + FOREVER_MS);
    let ended = false;
    void idle.then(() => (ended = true));
    for (let count = 0; count < 5; count++) {
      writeFileSync(`${root}/own`, `${count}`);
      await clock.sleep(5);
    }
    assert.equal(ended, false);
    writeFileSync(`${root}/other`, 'x');
    await idle;
  });

  it('waits fall back to polling if the directory cannot be watched', async (test) => {
    const wakeup = openWakeup(test, `${temporaryDirectory(test)}/absent`);
    assert.equal(wakeup.watching, false);
    assert.ok(await ends(wakeup.wait(clock.now() + FOREVER_MS, NAPPING)));
  });

  it('waits still return after the watched directory is removed', async (test) => {
    const root = `${temporaryDirectory(test)}/registers`;
    mkdirSync(root);
    const wakeup = openWakeup(test, root);
    rmSync(root, { recursive: true });
    await clock.sleep(20);
    for (let attempt = 0; attempt < 10; attempt++)
      assert.ok(await ends(wakeup.wait(clock.now() + FOREVER_MS, attempt)));
  });

  it('close() wakes all current and future waiters', async (test) => {
    const wakeup = openWakeup(test, temporaryDirectory(test));
    const idle = wakeup.idle(clock.now() + FOREVER_MS);
    wakeup.close();
    assert.ok(await ends(idle));
    for (const later of ['first', 'second'])
      assert.ok(await ends(wakeup.idle(clock.now() + FOREVER_MS)), later);
    assert.equal(wakeup.watching, false);
  });
});

describe('clock and randomness', () => {
  it('does not treat a very long sleep as zero', async () => {
    const controller = new AbortController();
    let ended = false;
    const sleep = clock.sleep(2 ** 40, controller.signal).then(() => (ended = true));
    await clock.sleep(10);
    assert.equal(ended, false);
    controller.abort();
    await sleep;
  });

  it('now() is monotonic, and wall() returns the time of day', () => {
    let prior = clock.now();
    for (let count = 0; count < 1000; count++) {
      const now = clock.now();
      assert.ok(now >= prior);
      prior = now;
    }
    assert.ok(Math.abs(clock.wall() - Date.now()) < 60_000);
  });

  it('random hex strings have the requested length and differ between calls', () => {
    assert.match(realRandom.hex(16), /^[0-9a-f]{32}$/);
    assert.notEqual(realRandom.hex(16), realRandom.hex(16));
  });
});
