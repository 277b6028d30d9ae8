/**
 * Tests how the measured read latency determines when registers (the masters' state files) are
 * synced, and how long pollers sleep.
 */
import assert from 'node:assert/strict';
import fs, { readFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { syncBuiltinESMExports } from 'node:module';
import { RealDirectory } from '../../../src/host/fs/directory.ts';
import { Medium, type SyncMode } from '../../../src/host/fs/mount/medium.ts';
import { createRegisterFile } from '../../../src/host/fs/registers/register.ts';
import { openCoordinationDirectory } from '../../../src/host/fs/open.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { reachOf } from '../../../src/coordinator/proof/rules/phases.ts';
import { lineOf, temporaryDirectory } from '../../support/fs.ts';

const QUICK_MS = 0.01;
const SLOW_MS = 1;
const HERE = { here: 3, elsewhere: 0 };
const APART = { here: 1, elsewhere: 2 };

const mediumOf = (rereadMs: number | null, reach: typeof HERE | null = null): Medium => {
  const medium = new Medium();
  if (rereadMs !== null) medium.noteRead(rereadMs);
  if (reach !== null) medium.setReach(reach);
  return medium;
};

describe('storage speed classification', () => {
  /**
   * Each case has the time to reread a file, the location of the members, and the expected sync
   * mode.
   */
  const MODES: readonly (readonly [number | null, typeof HERE | null, SyncMode])[] = [
    [null, null, 'before'],
    [QUICK_MS, null, 'behind'],
    [SLOW_MS, null, 'before'],
    [QUICK_MS, HERE, 'none'],
    [SLOW_MS, HERE, 'behind'],
    [null, HERE, 'behind'],
    [QUICK_MS, APART, 'before'],
    [SLOW_MS, APART, 'before'],
  ];
  for (const [rereadMs, reach, mode] of MODES)
    it(`a register is ${{ none: 'never synced', behind: 'synced in the background', before: 'synced before the write returns' }[mode]} if read latency is ${rereadMs === null ? 'unknown' : `${rereadMs} ms`} and its readers are ${reach === null ? 'unknown' : reach === HERE ? 'all local' : 'partly remote'}`, () => {
      assert.equal(mediumOf(rereadMs, reach).syncMode, mode);
    });

  it('storage is classified as fast or slow by its fastest recent read', () => {
    const medium = new Medium();
    for (const ms of [SLOW_MS, 20, QUICK_MS, 5]) medium.noteRead(ms);
    assert.equal(medium.rereadMs, QUICK_MS);
    assert.equal(medium.isQuick, true);
    for (let count = 0; count < 16; count++) medium.noteRead(SLOW_MS);
    assert.equal(medium.isQuick, false);
    assert.equal(new Medium().isQuick, false);
  });

  it('the file watcher is trusted only after it reports a write and if all masters are local', () => {
    for (const [rereadMs, reach, watcherSeesAll] of [
      [QUICK_MS, null, true],
      [SLOW_MS, null, false],
      [SLOW_MS, HERE, true],
      [QUICK_MS, APART, false],
    ] as const) {
      const medium = mediumOf(rereadMs, reach);
      assert.equal(medium.pollingHints().watcherSeesAll, false, 'before anything was told');
      medium.noteWatcherEvent();
      assert.equal(medium.pollingHints().watcherSeesAll, watcherSeesAll);
    }
  });

  it('the minimum polling interval grows with read latency', () => {
    assert.equal(mediumOf(null).pollingHints().pollMinMs, 0);
    assert.equal(mediumOf(QUICK_MS).pollingHints().pollMinMs, 0);
    assert.equal(mediumOf(2).pollingHints().pollMinMs, 1);
    assert.equal(mediumOf(500).pollingHints().pollMinMs, 5);
  });
});

describe('reachOf', () => {
  const member = (rank: number, client: string, synthetic = false) => ({ rank, client, synthetic });

  it('reachOf counts local and remote members, treating clients simulated for testing as one client', () => {
    const members = [member(0, 'a'), member(1, 'b'), member(2, 'a')];
    assert.deepEqual(reachOf(members, 0), { here: 2, elsewhere: 1 });
    assert.deepEqual(reachOf(members, 1), { here: 1, elsewhere: 2 });
    const injected = [member(0, 'a', true), member(1, 'b', true), member(2, 'c')];
    assert.deepEqual(reachOf(injected, 0), { here: 2, elsewhere: 1 });
    assert.deepEqual(reachOf(injected, 2), { here: 1, elsewhere: 2 });
  });
});

describe('a real directory', () => {
  it('only reads of existing registers count toward the measured read latency', (test) => {
    const root = temporaryDirectory(test);
    const directory = new RealDirectory(root);
    fs.mkdirSync(`${root}/registers`);
    fs.writeFileSync(`${root}/other`, 'x');
    directory.readFresh('other', 10);
    directory.readFresh(layout.register('a'.repeat(32)), 10);
    assert.equal(directory.medium.rereadMs, null);
    fs.writeFileSync(`${root}/${layout.register('a'.repeat(32))}`, 'x');
    directory.readFresh(layout.register('a'.repeat(32)), 10);
    assert.notEqual(directory.medium.rereadMs, null);
  });

  it('calibrate measures read latency only if the file exists', (test) => {
    const root = temporaryDirectory(test);
    const directory = new RealDirectory(root);
    directory.calibrate('absent', 10);
    assert.equal(directory.medium.rereadMs, null);
    fs.writeFileSync(`${root}/there`, 'x');
    directory.calibrate('there', 10);
    assert.notEqual(directory.medium.rereadMs, null);
  });
});

describe('an opened coordination directory', () => {
  it('read latency is measured when the coordination directory is opened', async (test) => {
    const root = `${temporaryDirectory(test)}/d`;
    const { medium } = await openCoordinationDirectory(root, { create: true });
    assert.notEqual(medium.rereadMs, null);
  });
});

describe('background register sync @mutants', () => {
  const CAPACITY = 64;

  /** Mocks fsync so that each call stays pending until the test completes it. */
  const heldSyncs = (test: TestContext) => {
    const calls: ((error: Error | null) => void)[] = [];
    const numbers: number[] = [];
    test.mock.method(fs, 'fsync', (descriptor: number, done: (error: Error | null) => void) => {
      numbers.push(descriptor);
      calls.push(done);
    });
    test.mock.method(
      fs,
      'ftruncate',
      (descriptor: number, length: number, done: (error: null) => void) => {
        fs.ftruncateSync(descriptor, length);
        done(null);
      },
    );
    syncBuiltinESMExports();
    test.after(() => {
      test.mock.restoreAll();
      syncBuiltinESMExports();
    });
    return { calls, numbers };
  };

  it('background syncs run one at a time and always cover the last write', async (test) => {
    const path = `${temporaryDirectory(test)}/register`;
    const held = heldSyncs(test);
    const register = createRegisterFile(path, { capacity: CAPACITY, syncMode: () => 'behind' });
    for (const sequence of [1, 2, 3]) register.write(lineOf(`${sequence}`, CAPACITY), sequence);
    assert.equal(held.calls.length, 1);
    held.calls[0]?.(null);
    assert.equal(held.calls.length, 2, 'what was written meanwhile is synced');
    assert.equal(fs.statSync(path).size, 2 * CAPACITY + 3, 'with the length of the last write');
    held.calls[1]?.(null);
    assert.equal(held.calls.length, 2);
    for (const sequence of [4, 5]) register.write(lineOf(`${sequence}`, CAPACITY), sequence);
    register.close();
    const [descriptor] = held.numbers;
    assert.ok(readFileSync(`/proc/self/fd/${descriptor}`).length > 0, 'still open for its sync');
    held.calls[2]?.(null);
    assert.equal(fs.statSync(path).size, 2 * CAPACITY + 5, 'also the last write before the close');
    held.calls[3]?.(null);
    assert.throws(() => fs.fstatSync(descriptor ?? -1), /EBADF/);
  });

  it('a failed background sync is reported on the next write', async (test) => {
    const path = `${temporaryDirectory(test)}/register`;
    const held = heldSyncs(test);
    const register = createRegisterFile(path, { capacity: CAPACITY, syncMode: () => 'behind' });
    register.write(lineOf('1', CAPACITY), 1);
    held.calls[0]?.(Object.assign(new Error('EIO: i/o error, fsync'), { code: 'EIO' }));
    assert.throws(() => register.write(lineOf('2', CAPACITY), 2), /EIO/);
    register.close();
  });
});

it('P-9: slow reads mark a file system as slow, unless it is local and has been fast before', () => {
  const isQuickAfter = (firstMs: number, isLocal: boolean): boolean => {
    const medium = new Medium(() => isLocal);
    medium.noteRead(firstMs);
    for (let count = 0; count < 100; count += 1) medium.noteRead(SLOW_MS);
    return medium.isQuick;
  };
  assert.equal(isQuickAfter(QUICK_MS, true), true);
  assert.equal(isQuickAfter(QUICK_MS, false), false);
  assert.equal(isQuickAfter(SLOW_MS, true), false);
});
