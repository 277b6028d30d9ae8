/**
 * Tests the lock process, the child that makes a master's lock calls, when those calls hang, fail
 * or return false results, and when the child dies.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it, type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { FLOCK_ERRNO_EXPLANATIONS } from '../../src/host/fs/locks/flock.ts';
import { LockProcess } from '../../src/host/fs/locks/lock-process.ts';
import { FileLocks } from '../../src/host/fs/locks/locks.ts';
import type { LockDescriptor, LockOutcome } from '../../src/base/ports/locks.ts';
import { failsWith, temporaryDirectory } from '../support/fs.ts';
import { goldenError } from '../support/golden.ts';
import { shimForSuite, shimMissing } from './shim.ts';
import { waitUntil } from '../support/wait.ts';
import { isRunning } from '../support/processes.ts';
// oxlint-disable-next-line import/no-unassigned-import -- it only patches spawn
import '../support/inherit-preloads.ts';

const MASTER = fileURLToPath(new URL('../support/lock-master.js', import.meta.url));
const TIMEOUT_MS = 60_000;

const descriptorsOf = (pid: number | 'self'): number => readdirSync(`/proc/${pid}/fd`).length;

interface Fixture {
  readonly root: string;
  readonly locks: LockProcess;
}

const fixtureOf = (test: TestContext, callTimeoutMs = TIMEOUT_MS): Fixture => {
  const root = temporaryDirectory(test);
  const locks = new LockProcess({ root, callTimeoutMs });
  test.after(() => locks.close());
  return { root, locks };
};

const open = (locks: LockProcess | FileLocks, name: string): Promise<LockDescriptor> =>
  locks.open(name, { create: true });

const onlyPid = (locks: LockProcess): number => {
  const [pid, ...more] = locks.pids;
  assert.ok(pid !== undefined && more.length === 0, `one lock process: ${locks.pids.join(' ')}`);
  return pid;
};

const assertFailed = (outcome: LockOutcome, errno: string, text: RegExp): void => {
  assert.ok(outcome.kind === 'failed', outcome.kind);
  assert.equal(outcome.errno, errno);
  assert.match(outcome.text, text);
};

describe('a lock process', () => {
  it('neither the master nor its lock process leaks file descriptors', async (test) => {
    const { locks } = fixtureOf(test);
    const first = await open(locks, 'a.lock');
    const pid = onlyPid(locks);
    const before = [descriptorsOf('self'), descriptorsOf(pid)];
    for (let round = 0; round < 250; round++) {
      const lock = await open(locks, 'b.lock');
      assert.deepEqual(await lock.tryExclusive(), { kind: 'acquired' });
      await lock.close();
      await assert.rejects(locks.open('absent', { create: false }), failsWith('E_STORE', /ENOENT/));
    }
    assert.deepEqual([descriptorsOf('self'), descriptorsOf(pid)], before);
    await first.close();
    assert.equal(descriptorsOf(pid), (before[1] ?? 0) - 1);
  });

  it('the lock process reads a lock file on request, not when opening it', async (test) => {
    const { root, locks } = fixtureOf(test);
    mkdirSync(join(root, 'state'));
    writeFileSync(join(root, 'state/a.lock'), 'at opening');
    const lock = await (await locks.anchor('state')).openLock('a.lock');
    writeFileSync(join(root, 'state/a.lock'), 'later');
    assert.equal(Buffer.from(await lock.read()).toString(), 'later');
  });

  it('killing the lock process releases its locks, and a new process handles later requests @gate', async (test) => {
    const { root, locks } = fixtureOf(test);
    const held = await open(locks, 'a.lock');
    assert.deepEqual(await held.tryExclusive(), { kind: 'acquired' });
    const pid = onlyPid(locks);
    process.kill(pid, 'SIGKILL');
    const lost = /lock process ended with SIGKILL, and every lock that it held is lost/;
    assertFailed(await held.tryExclusive(), 'ELOCKGONE', lost);
    await assert.rejects(held.read(), failsWith('E_LOCK', lost));
    await assert.rejects(held.close(), failsWith('E_LOCK', lost));
    await held.close();
    const outside = await open(new FileLocks(root), 'a.lock');
    test.after(() => outside.close());
    assert.deepEqual(await outside.tryExclusive(), { kind: 'acquired' });
    const again = await open(locks, 'a.lock');
    assert.notEqual(onlyPid(locks), pid);
    assert.deepEqual(await again.tryExclusive(), { kind: 'contended' });
    await again.close();
  });

  it('if a stalled lock process recovers before its replacement has started, it handles the waiting requests', async (test) => {
    const { root, locks } = fixtureOf(test);
    const held = await open(locks, 'a.lock');
    const pid = onlyPid(locks);
    // Simulate a busy machine, on which every new process is very slow to start.
    const slow = join(root, 'slow.cjs');
    const neverMs = 1_000_000;
    writeFileSync(slow, `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${neverMs})`);
    const before = process.env['NODE_OPTIONS'];
    process.env['NODE_OPTIONS'] = `--require ${slow}`;
    test.after(() => {
      if (before === undefined) delete process.env['NODE_OPTIONS'];
      else process.env['NODE_OPTIONS'] = before;
    });
    process.kill(pid, 'SIGSTOP');
    const locked = held.tryExclusive();
    const opened = open(locks, 'b.lock');
    await waitUntil(() => locks.pids.length === 2, 'a second process for the call that waits');
    process.kill(pid, 'SIGCONT');
    assert.deepEqual(await locked, { kind: 'acquired' });
    await (await opened).close();
    await held.close();
  });

  it('the lock process ignores SIGINT, SIGTERM and SIGHUP', async (test) => {
    const { locks } = fixtureOf(test);
    const held = await open(locks, 'a.lock');
    assert.deepEqual(await held.tryExclusive(), { kind: 'acquired' });
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
      process.kill(onlyPid(locks), signal);
    assert.deepEqual(await held.tryExclusive(), { kind: 'acquired' });
    await held.close();
  });

  it('E_LOCK explains why the lock process could not start', async (test) => {
    const { locks } = fixtureOf(test);
    const options = process.env['NODE_OPTIONS'];
    process.env['NODE_OPTIONS'] = '--no-such-option';
    try {
      locks.warmUp();
    } finally {
      if (options === undefined) delete process.env['NODE_OPTIONS'];
      else process.env['NODE_OPTIONS'] = options;
    }
    await assert.rejects(open(locks, 'a.lock'), goldenError(test, 'E_LOCK'));
  });

  it('lock requests fail after the lock process is shut down', async (test) => {
    const { locks } = fixtureOf(test);
    const lock = await open(locks, 'a.lock');
    const pid = onlyPid(locks);
    locks.close();
    assertFailed(await lock.tryExclusive(), 'ELOCKGONE', /was shut down before it could finish/);
    await assert.rejects(open(locks, 'a.lock'), failsWith('E_LOCK', /can no longer take locks/));
    await waitUntil(() => !isRunning(pid), 'the lock process to end');
  });
});

describe('faults of a lock process', { skip: shimMissing }, () => {
  const shim = shimForSuite();
  const environment = { ...process.env };
  before(() => {
    Object.assign(process.env, shim.environment);
  });
  after(() => {
    for (const name of ['LD_PRELOAD', 'FLOCKSTEP_SHIM'])
      if (environment[name] === undefined) delete process.env[name];
  });

  for (const errno of ['EIO', 'ENOLCK', 'ENOSYS', 'EBADF'])
    it(`the lock process reports ${errno} with a specific message`, async (test) => {
      shim.set([`flock fail ${errno} * a.lock`]);
      const { locks } = fixtureOf(test);
      const lock = await open(locks, 'a.lock');
      assert.deepEqual(await lock.tryExclusive(), {
        kind: 'failed',
        errno,
        text: `flock failed with ${errno}: ${FLOCK_ERRNO_EXPLANATIONS[errno]}`,
      });
      await lock.close();
    });

  for (const errno of ['EAGAIN', 'EACCES'])
    it(`the lock process treats ${errno} as contention`, async (test) => {
      shim.set([`flock fail ${errno} * a.lock`]);
      const lock = await open(fixtureOf(test).locks, 'a.lock');
      assert.deepEqual(await lock.tryExclusive(), { kind: 'contended' });
    });

  it('the lock process does not mask a file system that grants the same lock twice', async (test) => {
    shim.set(['flock grant - * a.lock']);
    const { locks } = fixtureOf(test);
    for (const lock of [await open(locks, 'a.lock'), await open(locks, 'a.lock')])
      assert.deepEqual(await lock.tryExclusive(), { kind: 'acquired' });
  });

  it('a lock process that hangs in flock is killed and replaced without blocking other requests', async (test) => {
    shim.set(['flock hang - * a.lock']);
    const boundMs = 8_000;
    const { root, locks } = fixtureOf(test, boundMs);
    const [hanging, companion] = [await open(locks, 'a.lock'), await open(locks, 'held.lock')];
    assert.deepEqual(await companion.tryExclusive(), { kind: 'acquired' });
    const first = onlyPid(locks);
    const startMs = performance.now();
    let isGivenUp = false;
    const hung = hanging.tryExclusive().finally(() => (isGivenUp = true));
    const behind = companion.tryExclusive();
    // Another file is served by another process while this one hangs.
    const other = await open(locks, 'other.lock');
    assert.deepEqual(await other.tryExclusive(), { kind: 'acquired' });
    assert.ok(!isGivenUp, 'before the hanging call was given up');
    assert.ok(locks.pids.length >= 2);
    assertFailed(await hung, 'ELOCKHANG', /^flock did not return within 8000 ms/);
    assert.ok(performance.now() - startMs >= boundMs - 1);
    // All locks served by the killed process are lost, and the errors give the reason.
    const lost = /was killed because flock did not return .* every lock that it held is lost/;
    assertFailed(await behind, 'ELOCKGONE', lost);
    assertFailed(await hanging.tryExclusive(), 'ELOCKGONE', lost);
    await assert.rejects(companion.close(), failsWith('E_LOCK', lost));
    const outside = await open(new FileLocks(root), 'held.lock');
    test.after(() => outside.close());
    const isFree = async () => (await outside.tryExclusive()).kind === 'acquired';
    await waitUntil(isFree, 'the lock of the killed process');
    await waitUntil(() => !isRunning(first), 'the killed process to go');
    // A new lock process can lock the same file again.
    shim.set([]);
    assert.deepEqual(await other.tryExclusive(), { kind: 'acquired' });
    const again = await open(locks, 'a.lock');
    assert.deepEqual(await again.tryExclusive(), { kind: 'acquired' });
  });

  it('a hung open of a lock file fails with E_LOCK without blocking other locks', async (test) => {
    shim.set(['create hang - * a.lock']);
    const { locks } = fixtureOf(test, 5_000);
    const hanging = assert.rejects(open(locks, 'a.lock'), goldenError(test, 'E_LOCK'));
    // This request is queued behind the hanging one and has not been sent yet, so it must still
    // succeed.
    const other = await open(locks, 'other.lock');
    assert.deepEqual(await other.tryExclusive(), { kind: 'acquired' });
    await hanging;
  });

  it('at most four lock processes run at once when every open hangs', async (test) => {
    shim.set(['create hang - * .lock']);
    const { locks } = fixtureOf(test, 3_000);
    const seen = new Set<number>();
    let most = 0;
    const looking = setInterval(() => {
      for (const pid of locks.pids) seen.add(pid);
      most = Math.max(most, locks.pids.length);
    }, 5);
    test.after(() => clearInterval(looking));
    const openings = Array.from({ length: 12 }, (_, index) =>
      assert.rejects(open(locks, `${index}.lock`), failsWith('E_LOCK', /did not (return|serve)/)),
    );
    await Promise.all(openings);
    clearInterval(looking);
    assert.ok(most > 1 && most <= 4, `${most} at once`);
    assert.ok(seen.size <= 12, `${seen.size} in all`);
    await waitUntil(() => ![...seen].some(isRunning), 'all of them to end');
  });

  const master = (test: TestContext, root: string, mode: string) => {
    const child = spawn(process.execPath, [MASTER, root, mode], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const ended = new Promise<number | null>((settle) => child.once('exit', settle));
    const ready = new Promise<number>((settle, reject) => {
      child.stdout.setEncoding('utf8').on('data', (text: string) => {
        settle(Number(/^ready (\d+)$/m.exec(text)?.[1]));
      });
      child.once('exit', (status) => reject(new Error(`ended with ${status}`)));
    });
    test.after(() => child.kill('SIGKILL'));
    test.after(async () => {
      const pid = await ready.catch(() => 0);
      if (pid > 0 && isRunning(pid)) process.kill(pid, 'SIGKILL');
    });
    return { child, ended, ready };
  };

  for (const mode of ['hold', 'stuck'])
    it(`the lock process releases its locks when its master is killed (${mode})`, async (test) => {
      shim.set(['flock hang - * b.lock']);
      const root = temporaryDirectory(test);
      const { child, ready } = master(test, root, mode);
      const pid = await ready;
      const outside = await open(new FileLocks(root), 'a.lock');
      test.after(() => outside.close());
      assert.deepEqual(await outside.tryExclusive(), { kind: 'contended' });
      const killedMs = performance.now();
      child.kill('SIGKILL');
      await waitUntil(
        async () => (await outside.tryExclusive()).kind === 'acquired',
        'the lock of a killed master',
      );
      test.diagnostic(`free ${(performance.now() - killedMs).toFixed(0)} ms after the kill`);
      await waitUntil(() => !isRunning(pid), 'the lock process of a killed master to end');
    });

  for (const [mode, status] of [
    ['exit', 7],
    ['close', 0],
    ['idle', 0],
  ] as const)
    it(
      `the lock process does not prevent its master from exiting (${mode})`,
      { timeout: TIMEOUT_MS },
      async (test) => {
        shim.set(['flock hang - * b.lock']);
        const { ready, ended } = master(test, temporaryDirectory(test), mode);
        const pid = await ready;
        assert.equal(await ended, status);
        await waitUntil(() => !isRunning(pid), 'the lock process to end');
      },
    );
});
