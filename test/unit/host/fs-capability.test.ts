import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { LockProcess } from '../../../src/host/fs/locks/lock-process.ts';
import { directoryIdentity } from '../../../src/host/fs/mount/identity.ts';
import { runLocalProbes } from '../../../src/host/fs/mount/probes.ts';
import { failsWith, probe, temporaryDirectory } from '../../support/fs.ts';
import { golden, goldenError } from '../../support/golden.ts';
import {
  measureLinkCount,
  measureMtimeResolution,
  spaceOf,
} from '../../../src/host/fs/mount/facts.ts';

const LONG_TIMEOUT_MS = 60_000;

describe('local probes', () => {
  it('local probes pass on an ordinary directory and leave no files behind', async (test) => {
    const root = temporaryDirectory(test);
    await probe({
      stateRoot: `${root}/deep/state`,
      publicationRoot: `${root}/output`,
      timeoutMs: LONG_TIMEOUT_MS,
    });
    assert.deepEqual(readdirSync(`${root}/deep/state`), []);
    assert.deepEqual(readdirSync(`${root}/output`), []);
  });

  it('local probes can run concurrently in the same directories', async (test) => {
    const root = temporaryDirectory(test);
    const options = { stateRoot: root, publicationRoot: root, timeoutMs: LONG_TIMEOUT_MS };
    await Promise.all([probe(options), probe(options)]);
    assert.deepEqual(readdirSync(root), []);
  });

  it('local probes reject a directory that is a symbolic link', async (test) => {
    const root = temporaryDirectory(test);
    mkdirSync(`${root}/real`);
    symlinkSync('real', `${root}/link`);
    await assert.rejects(
      probe({ stateRoot: root, publicationRoot: `${root}/link` }),
      goldenError(test, 'E_NOT_QUALIFIED'),
    );
  });

  it('runLocalProbes returns failures as text to send to other masters', async (test) => {
    const root = temporaryDirectory(test);
    const locks = new LockProcess({ root: `${root}/state`, callTimeoutMs: LONG_TIMEOUT_MS });
    test.after(() => locks.close());
    const options = {
      stateRoot: `${root}/state`,
      publicationRoot: root,
      locks,
      timeoutMs: LONG_TIMEOUT_MS,
    };
    assert.equal(await runLocalProbes(options), null);
    rmSync(`${root}/state`, { recursive: true });
    symlinkSync('.', `${root}/state`);
    golden(test, (await runLocalProbes(options))?.text);
  });
});

describe('file system measurements', () => {
  it('measures the link count, mtime resolution and free space', (test) => {
    const root = temporaryDirectory(test);
    const file = `${root}/file`;
    writeFileSync(file, '');
    assert.equal(measureLinkCount(file), 2);
    assert.ok((measureMtimeResolution(file) ?? 0) >= 1000);
    const { bytesFree, bytesTotal } = spaceOf(root);
    assert.ok(bytesFree > 0 && bytesFree <= bytesTotal);
  });

  it('directoryIdentity returns the device and inode', async (test) => {
    const root = temporaryDirectory(test);
    const status = statSync(root, { bigint: true });
    const expected = { device: `${status.dev}`, inode: `${status.ino}` };
    assert.deepEqual(await directoryIdentity(root), expected);
    await assert.rejects(directoryIdentity(`${root}/absent`), failsWith('E_STORE', /ENOENT/));
  });
});
