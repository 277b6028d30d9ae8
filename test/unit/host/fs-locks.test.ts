import assert from 'node:assert/strict';
import {
  linkSync,
  mkdirSync,
  readFileSync,
  renameSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { ERRORS } from '../../../src/base/errors/errors.ts';
import { loadFlock } from '../../../src/host/fs/locks/flock.ts';
import { LockProcess } from '../../../src/host/fs/locks/lock-process.ts';
import { createLockWitness } from '../../../src/host/fs/locks/lock-witness.ts';
import { FileLocks } from '../../../src/host/fs/locks/locks.ts';
import { bytesOf, failsWith, temporaryDirectory } from '../../support/fs.ts';
import { golden, goldenError } from '../../support/golden.ts';

const LONG_TIMEOUT_MS = 30_000;

const lockProcess = (test: TestContext, root: string): LockProcess => {
  const locks = new LockProcess({ root, callTimeoutMs: LONG_TIMEOUT_MS });
  test.after(() => locks.close());
  return locks;
};

describe('the native addon', () => {
  it('a native addon that fails to load raises E_NATIVE with npm 12 rebuild instructions', (test) => {
    assert.throws(
      () =>
        loadFlock(() => {
          throw new Error('no binding');
        }),
      goldenError(test, 'E_NATIVE'),
    );
    const { remedy } = ERRORS.E_NATIVE;
    assert.match(remedy, /`npm rebuild -g --allow-scripts=fs-ext fs-ext`/, 'installed globally');
    assert.match(remedy, /`npm install-scripts approve fs-ext`, then `npm rebuild fs-ext`/);
  });
});

describe('lock files', () => {
  it('a lock excludes other descriptors in the same process and is released on close', async (test) => {
    const locks = new FileLocks(temporaryDirectory(test));
    const first = await locks.open('a.lock', { create: true });
    const second = await locks.open('a.lock', { create: false });
    assert.deepEqual(await first.tryExclusive(), { kind: 'acquired' });
    assert.deepEqual(await second.tryExclusive(), { kind: 'contended' });
    assert.deepEqual(await first.tryExclusive(), { kind: 'acquired' }, 'again on the holder');
    await first.close();
    await first.close();
    assert.deepEqual(await second.tryExclusive(), { kind: 'acquired' });
    await second.close();
    await assert.rejects(second.tryExclusive(), goldenError(test, 'E_INVARIANT'));
  });

  it('a lock excludes other processes until it is closed', async (test) => {
    const root = temporaryDirectory(test);
    const lock = await new FileLocks(root).open('a.lock', { create: true });
    await lock.tryExclusive();
    const witness = createLockWitness(lockProcess(test, root), 'a.lock');
    assert.equal(await witness.ask(LONG_TIMEOUT_MS), 'contended');
    await lock.close();
    assert.equal(await witness.ask(LONG_TIMEOUT_MS), 'acquired');
  });

  it('a lock check in the helper process returns its failure as error text', async (test) => {
    const root = temporaryDirectory(test);
    const locks = lockProcess(test, root);
    const witness = createLockWitness(locks, 'absent.lock');
    const missing = await witness.ask(LONG_TIMEOUT_MS);
    assert.match(typeof missing === 'string' ? missing : missing.failed, /ENOENT/);
    locks.close();
    const closed = await witness.ask(LONG_TIMEOUT_MS);
    assert.ok(typeof closed !== 'string', 'a closed port gave an answer');
    golden(test, closed.failed);
  });

  it('lock files are opened read-write, and symlinks and directories are rejected', async (test) => {
    const root = temporaryDirectory(test);
    const locks = new FileLocks(root);
    await (await locks.open('a.lock', { create: true })).close();
    assert.equal(statSync(`${root}/a.lock`).mode & 0o777, 0o664 & ~process.umask());
    writeFileSync(`${root}/victim`, 'x');
    symlinkSync('victim', `${root}/link`);
    symlinkSync('unborn', `${root}/dangling`);
    for (const name of ['link', 'dangling'])
      for (const create of [true, false])
        await assert.rejects(locks.open(name, { create }), goldenError(test, 'E_RECORD'));
    mkdirSync(`${root}/directory`);
    await assert.rejects(locks.open('directory', { create: false }), goldenError(test, 'E_RECORD'));
    await assert.rejects(locks.open('absent', { create: false }), failsWith('E_STORE', /ENOENT/));
    await assert.rejects(locks.open('../x', { create: true }), failsWith('E_INVARIANT', /plain/));
  });

  it('reading a lock file returns at most 4096 bytes', async (test) => {
    const root = temporaryDirectory(test);
    writeFileSync(`${root}/a.lock`, 'y'.repeat(5000));
    const lock = await new FileLocks(root).open('a.lock', { create: false });
    assert.equal((await lock.read()).length, 4096);
    await lock.close();
  });

  it('a lock file is identified by device and inode', async (test) => {
    const root = temporaryDirectory(test);
    const locks = new FileLocks(root);
    const lock = await locks.open('a.lock', { create: true });
    const status = statSync(`${root}/a.lock`, { bigint: true });
    assert.deepEqual(lock.identity, { device: `${status.dev}`, inode: `${status.ino}` });
    renameSync(`${root}/a.lock`, `${root}/old`);
    writeFileSync(`${root}/a.lock`, '');
    const other = await locks.open('a.lock', { create: false });
    assert.notEqual(other.identity.inode, lock.identity.inode);
    await lock.close();
    await other.close();
  });
});

describe('lock directory handles (anchors)', () => {
  it("prepareLock writes a lock file's content once, and later calls only report whether their content matches", async (test) => {
    const root = temporaryDirectory(test);
    mkdirSync(`${root}/state`);
    const anchor = await new FileLocks(root).anchor('state');
    assert.equal(await anchor.prepareLock('cluster.lock', bytesOf('record\n')), 'wrote');
    assert.equal(await anchor.prepareLock('cluster.lock', bytesOf('record\n')), 'same');
    assert.equal(await anchor.prepareLock('cluster.lock', bytesOf('other\n')), 'different');
    assert.equal(await anchor.prepareLock('cluster.lock', bytesOf('record')), 'different');
    assert.equal(readFileSync(`${root}/state/cluster.lock`, 'utf8'), 'record\n');
    const lock = await anchor.openLock('cluster.lock');
    assert.equal(Buffer.from(await lock.read()).toString(), 'record\n');
    assert.deepEqual(await lock.tryExclusive(), { kind: 'acquired' }, 'preparing let go of it');
    await lock.close();
    await anchor.close();
    await assert.rejects(anchor.openLock('cluster.lock'), goldenError(test, 'E_INVARIANT'));
  });

  it('prepareLock fails with E_IN_USE if the lock is held', async (test) => {
    const root = temporaryDirectory(test);
    mkdirSync(`${root}/state`);
    const locks = new FileLocks(root);
    const holder = await locks.open('state/cluster.lock', { create: true });
    await holder.tryExclusive();
    const anchor = await locks.anchor('state');
    await assert.rejects(
      anchor.prepareLock('cluster.lock', bytesOf('record\n')),
      goldenError(test, 'E_IN_USE'),
    );
    assert.equal(readFileSync(`${root}/state/cluster.lock`, 'utf8'), '');
    await holder.close();
    assert.equal(await anchor.prepareLock('cluster.lock', bytesOf('record\n')), 'wrote');
    await anchor.close();
  });

  it('lock files are opened relative to the directory descriptor, even after a rename', async (test) => {
    const root = temporaryDirectory(test);
    mkdirSync(`${root}/state`);
    writeFileSync(`${root}/state/cluster.lock`, 'original');
    const locks = new FileLocks(root);
    const anchor = await locks.anchor('state');
    renameSync(`${root}/state`, `${root}/moved`);
    mkdirSync(`${root}/state`);
    writeFileSync(`${root}/state/cluster.lock`, 'impostor');
    const lock = await anchor.openLock('cluster.lock');
    assert.equal(Buffer.from(await lock.read()).toString(), 'original');
    const again = await locks.anchor('state');
    assert.notDeepEqual(
      again.identity,
      anchor.identity,
      'the public path is another directory now',
    );
    const impostor = await again.openLock('cluster.lock');
    assert.notDeepEqual(impostor.identity, lock.identity);
    for (const open of [lock, impostor, anchor, again]) await open.close();
  });

  it('a lock file replaced by an identical copy has a different identity', async (test) => {
    const root = temporaryDirectory(test);
    mkdirSync(`${root}/state`);
    const anchor = await new FileLocks(root).anchor('state');
    await anchor.prepareLock('cluster.lock', bytesOf('record\n'));
    const lock = await anchor.openLock('cluster.lock');
    linkSync(`${root}/state/cluster.lock`, `${root}/kept`);
    writeFileSync(`${root}/copy`, 'record\n');
    renameSync(`${root}/copy`, `${root}/state/cluster.lock`);
    const replaced = await anchor.openLock('cluster.lock');
    assert.deepEqual(await replaced.read(), await lock.read());
    assert.notDeepEqual(replaced.identity, lock.identity);
    for (const open of [lock, replaced, anchor]) await open.close();
  });

  it('lock directory handles reject symlinks and names that escape the directory', async (test) => {
    const root = temporaryDirectory(test);
    mkdirSync(`${root}/state`);
    symlinkSync('state', `${root}/link`);
    symlinkSync('/etc/hostname', `${root}/state/planted.lock`);
    const locks = new FileLocks(root);
    await assert.rejects(locks.anchor('link'), failsWith('E_STORE', /ENOTDIR|ELOOP/));
    await assert.rejects(locks.anchor('absent'), failsWith('E_STORE', /ENOENT/));
    const anchor = await locks.anchor('state');
    for (const call of [
      () => anchor.openLock('planted.lock'),
      () => anchor.prepareLock('planted.lock', bytesOf('record\n')),
    ])
      await assert.rejects(call, goldenError(test, 'E_RECORD'));
    for (const name of ['..', '.', '', 'a/b', '../state/x'])
      await assert.rejects(anchor.openLock(name), goldenError(test, 'E_INVARIANT'));
    await anchor.close();
  });
});
