/**
 * Tests individual file lookups through the emulated caches of an NFS client.
 * test/rig/second-client.ts tests whole commands.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { cachedStatus, freshStatus, inodeOf } from '../../src/host/fs/file-stamp.ts';
import { openForReading } from '../../src/host/fs/open.ts';
import { listEvenIfNew } from '../../src/base/async/record-reader.ts';
import { readTree } from '../../src/host/inputs/paths/trees.ts';
import { NFS_LIKE } from '../rig/systems/stacked.ts';
import { lyingMissing, pairsForSuite } from '../support/lying-mounts.ts';
import { bindfsMissing, MountFixture } from '../support/mounts.ts';
import { projectRoot } from '../tidy/files.ts';

const IN_PYTHON = `
import fcntl, sys, tempfile
sources, here, there = sys.argv[1:]
sys.path.insert(0, sources)
from flockstep._file_stamp import stamp_of
print(stamp_of(here))
for text in ["a", "abc"]:
    with open(there, "w") as file:
        file.write(text)
    print(stamp_of(here).split()[0])
with tempfile.NamedTemporaryFile(dir="/dev/shm") as file:
    fcntl.lockf(file, fcntl.LOCK_EX)
    stamp_of(file.name)
    print("POSIX" in open(f"/proc/self/fdinfo/{file.fileno()}").read())
`;

describe('an NFS client with caches', { skip: lyingMissing }, () => {
  const mount = pairsForSuite();

  it('only a cache-bypassing stat sees a newly created file or a changed size @mutants', async (t) => {
    const { b, backing } = await mount(t, NFS_LIKE);
    const path = `${b.point}/folder/file`;
    assert.equal(freshStatus(path), null);
    mkdirSync(`${backing}/folder`);
    writeFileSync(`${backing}/folder/file`, 'a');
    assert.equal(cachedStatus(path), null);
    const found = freshStatus(Buffer.from(path));
    assert.ok(found !== null && inodeOf(found) > 2n ** 63n);
    writeFileSync(`${backing}/folder/file`, 'abc');
    assert.deepEqual([cachedStatus(path)?.size, freshStatus(path)?.size], [1n, 3n]);
  });

  it("a cache-bypassing stat finds a symlink's newly created target and gives up on a symlink loop", async (t) => {
    const { b, backing } = await mount(t, NFS_LIKE);
    mkdirSync(`${backing}/scratch`);
    symlinkSync('scratch/out', `${backing}/out`);
    symlinkSync('circle', `${backing}/circle`);
    for (const name of ['out', 'circle']) assert.equal(freshStatus(`${b.point}/${name}`), null);
    mkdirSync(`${backing}/scratch/out`);
    assert.equal(freshStatus(`${b.point}/out`)?.isDirectory(), true);
  });

  it('a new directory can be listed even though the client has cached its absence', async (t) => {
    const { b, backing } = await mount(t, NFS_LIKE);
    const directory = openForReading(b.point);
    assert.equal(listEvenIfNew(directory, 'ledger/0'), null);
    mkdirSync(`${backing}/ledger/0/segment`, { recursive: true });
    assert.equal(directory.listFresh('ledger/0'), null);
    assert.deepEqual(listEvenIfNew(directory, 'ledger/0'), ['segment']);
  });

  it("Python reads uncached file metadata without releasing the process's locks", async (t) => {
    const { b, backing } = await mount(t, NFS_LIKE);
    const sources = `${projectRoot}/src/python`;
    const words = ['-c', IN_PYTHON, sources, `${b.point}/file`, `${backing}/file`];
    assert.equal(execFileSync('python3', words, { encoding: 'utf8' }), 'absent\n1\n3\nTrue\n');
  });
});

describe('a FUSE client', { skip: bindfsMissing }, () => {
  it('an edit to existing output is detected even though open does not refresh cached attributes @mutants', async (t) => {
    const fixture = new MountFixture(t);
    mkdirSync(`${fixture.root}/server`);
    const client = fixture.bindfs('server', 'client', [
      '-o',
      'attr_timeout=3600,entry_timeout=3600',
    ]);
    writeFileSync(`${fixture.root}/server/file`, 'a');
    assert.equal(cachedStatus(`${client}/file`)?.size, 1n);
    writeFileSync(`${fixture.root}/server/file`, 'abc');
    assert.equal((await readTree(`${client}/file`)).files.get('.')?.size, 3n);
  });
});
