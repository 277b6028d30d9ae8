import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { describe, it } from 'node:test';
import { LockProcess } from '../../../src/host/fs/locks/lock-process.ts';
import { directoryIdentity } from '../../../src/host/fs/mount/capability.ts';
import { LocalProbes } from '../../../src/host/fs/mount/probes.ts';
import { failsWith, probe, temporaryDirectory } from '../../support/fs.ts';
import { LOCAL_OPERATIONS } from '../../../src/base/ports/identity.ts';
import { golden, goldenError } from '../../support/golden.ts';

const PATIENT_MS = 60_000;

describe('local probes', () => {
  it('hold on an ordinary directory, tell the facts, and leave nothing', async (test) => {
    const root = temporaryDirectory(test);
    const snapshot = await probe({
      stateRoot: `${root}/deep/state`,
      publicationRoot: `${root}/output`,
      timeoutMs: PATIENT_MS,
    });
    assert.deepEqual(Object.keys(snapshot.operations), [...LOCAL_OPERATIONS]);
    assert.ok(Object.values(snapshot.operations).every((held) => held));
    assert.deepEqual(readdirSync(`${root}/deep/state`), []);
    assert.deepEqual(readdirSync(`${root}/output`), []);
    assert.equal(snapshot.stateRoot, `${root}/deep/state`);
    const { facts } = snapshot;
    assert.equal(facts.lockReadWriteDescriptor, 'acquired');
    assert.equal(facts.lockAgainOnHolder, 'acquired');
    assert.equal(facts.linkCount, 2);
    assert.ok(facts.mtimeStepNs !== null && facts.mtimeStepNs >= 1000);
    assert.ok(facts.stateSpace.bytesFree > 0);
    assert.ok(facts.stateSpace.bytesFree <= facts.stateSpace.bytesTotal);
    assert.notEqual(facts.stateMount.type, 'unknown');
  });

  it('run twice at once on the same roots', async (test) => {
    const root = temporaryDirectory(test);
    const options = { stateRoot: root, publicationRoot: root, timeoutMs: PATIENT_MS };
    await Promise.all([probe(options), probe(options)]);
    assert.deepEqual(readdirSync(root), []);
  });

  it('refuse a root that is a symbolic link', async (test) => {
    const root = temporaryDirectory(test);
    mkdirSync(`${root}/real`);
    symlinkSync('real', `${root}/link`);
    await assert.rejects(
      probe({ stateRoot: root, publicationRoot: `${root}/link` }),
      goldenError(test, 'E_NOT_QUALIFIED'),
    );
  });

  it('become text for the peers, and keep the last snapshot', async (test) => {
    const root = temporaryDirectory(test);
    const locks = new LockProcess({ root: `${root}/state`, callTimeoutMs: PATIENT_MS });
    test.after(() => locks.close());
    const probes: LocalProbes = new LocalProbes({
      stateRoot: `${root}/state`,
      publicationRoot: root,
      locks,
      timeoutMs: PATIENT_MS,
    });
    const before = probes.snapshot;
    assert.equal(before, null);
    assert.equal(await probes.run(), '');
    assert.equal(probes.snapshot?.stateRoot, `${root}/state`);
    rmSync(`${root}/state`, { recursive: true });
    symlinkSync('.', `${root}/state`);
    golden(test, await probes.run());
  });
});

describe('a root', () => {
  it('knows a directory by device and inode', async (test) => {
    const root = temporaryDirectory(test);
    const status = statSync(root, { bigint: true });
    const expected = { device: `${status.dev}`, inode: `${status.ino}` };
    assert.deepEqual(await directoryIdentity(root), expected);
    await assert.rejects(directoryIdentity(`${root}/absent`), failsWith('E_STORE', /ENOENT/));
  });
});
