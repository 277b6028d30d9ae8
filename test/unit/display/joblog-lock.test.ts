/** The lock that gives a job log one writer at a time, on real files of one host. */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { JoblogLock } from '../../../src/display/monitoring/joblog-lock.ts';
import { FileLocks } from '../../../src/host/fs/locks/locks.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { waitUntil } from '../../support/wait.ts';

const EPOCH = 'e'.repeat(64);

const locksIn = (t: TestContext): ((memberTtlMs: number) => JoblogLock) => {
  const root = temporaryDirectory(t);
  mkdirSync(join(root, layout.outputs(EPOCH)), { recursive: true });
  const directory = { listFresh: (path: string): string[] => readdirSync(join(root, path)) };
  return (memberTtlMs) =>
    new JoblogLock({ directory, locks: new FileLocks(root) }, EPOCH, memberTtlMs);
};

test('a writer stuck holding the job log lock is bypassed, and the other writers remain mutually exclusive', async (t) => {
  const lockWith = locksIn(t);
  let wake = (): void => {};
  const asleep = new Promise<void>((resolve) => (wake = resolve));
  const sleeper = lockWith(60_000);
  let isHeld = false;
  const stuck = sleeper.hold(() => {
    isHeld = true;
    return asleep;
  });
  await waitUntil(() => isHeld, 'the first writer');
  const steps: string[] = [];
  const append = async (): Promise<void> => {
    steps.push('begin');
    await sleep(30);
    steps.push('end');
  };
  const patient = [lockWith(60_000).hold(append), lockWith(60_000).hold(append)];
  await lockWith(50).hold(async () => {
    // This writer has given up on the stuck writer's lock file, and holds a second one. Now let the
    // stuck writer release the first file: the other writers must still wait.
    wake();
    await stuck;
    patient.push(sleeper.hold(append));
    await append();
    await sleep(100);
    assert.deepEqual(steps, ['begin', 'end']);
  });
  await Promise.all(patient);
  assert.equal(steps.join(' '), 'begin end '.repeat(4).trimEnd());
});

test('a failed append releases the lock', async (t) => {
  const lockWith = locksIn(t);
  const failing = lockWith(1).hold(() => Promise.reject(new Error('no space')));
  await assert.rejects(failing, /no space/);
  const next = lockWith(600_000).hold(() => Promise.resolve());
  assert.equal(await Promise.race([next, sleep(60_000, 'blocked', { ref: false })]), undefined);
});
