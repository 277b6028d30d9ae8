import assert from 'node:assert/strict';
import fs, {
  existsSync,
  linkSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  statSync,
  symlinkSync,
  truncateSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { execFileSync } from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { RealDirectory } from '../../../src/host/fs/directory.ts';
import { openCoordinationDirectory } from '../../../src/host/fs/open.ts';
import { createOnceAt } from '../../../src/host/fs/publish.ts';
import { assertOneWinnerEach } from '../../support/race.ts';
import { bytesOf, failsWith, lineOf, temporaryDirectory } from '../../support/fs.ts';
import { goldenError } from '../../support/golden.ts';

const CAPACITY = 4096;

const openFresh = async (test: TestContext): Promise<RealDirectory> =>
  openCoordinationDirectory(join(temporaryDirectory(test), 'd'), { create: true });

it('createOnce fails in a directory renamed for deletion, even if its old path is still cached', async (test) => {
  const directory = await openFresh(test);
  await directory.makeDirectory('shard/segment');
  const create = (name: string) =>
    directory.createOnce(`shard/segment/${name}`, bytesOf(name), { mayBeRetired: true });
  assert.equal((await create('1')).outcome, 'created');
  await directory.retire('shard/segment', 'shard/retired');
  await directory.remove('shard/retired/1');
  // The symbolic link imitates a stale NFS cache entry, which still leads to the renamed directory.
  symlinkSync('retired', directory.hostPath('shard/segment'));
  await assert.rejects(create('1'), /ENOENT/);
});

describe('concurrent file operations', () => {
  it('concurrent file creation does not block the event loop on a remote file system', async (test) => {
    // A directory that does not belong to a job is assumed to be on a file server.
    const root = temporaryDirectory(test);
    const blocks = async (overlaps: boolean): Promise<boolean> => {
      const target = join(root, String(overlaps));
      const request = { temporaryDirectory: root, target, bytes: bytesOf('x'), durable: false };
      const created = createOnceAt({ ...request, overlaps });
      for (let turn = 0; turn < 1_000; turn += 1) await Promise.resolve();
      const hasBlocked = existsSync(target);
      assert.deepEqual(await created, { outcome: 'created' });
      return hasBlocked;
    };
    assert.deepEqual([await blocks(false), await blocks(true)], [true, false]);
  });
});

describe('shared paths', () => {
  it('rejects paths that are not plain or could escape the root', (test) => {
    const directory = new RealDirectory(temporaryDirectory(test));
    for (const path of ['', '/a', 'a/', 'a//b', '..', '../a', 'a/../b', './a', 'a/.', 'a\0b', '.'])
      for (const call of [
        () => directory.hostPath(path),
        () => directory.readFresh(path, 10),
        () => directory.listFresh(path),
        () => directory.createRegister(path, CAPACITY),
      ])
        assert.throws(call, failsWith('E_INVARIANT', /shared path/), JSON.stringify(path));
  });

  it('accepts file names that begin with dots', (test) => {
    const root = temporaryDirectory(test);
    const directory = new RealDirectory(root);
    assert.equal(directory.hostPath('..a/.b/c..'), `${root}/..a/.b/c..`);
  });

  it('asynchronous calls reject invalid paths before touching the file system', async (test) => {
    const root = temporaryDirectory(test);
    const directory = new RealDirectory(root);
    for (const call of [
      () => directory.makeDirectory('x/../y'),
      () => directory.createOnce('../x', bytesOf('a')),
      () => directory.remove('../x'),
      () => directory.append('../x', bytesOf('a')),
    ])
      await assert.rejects(call, failsWith('E_INVARIANT', /shared path/));
    assert.deepEqual(readdirSync(root), []);
  });
});

describe('readFresh', () => {
  it('readFresh returns a buffer that later reads do not overwrite', (test) => {
    const root = temporaryDirectory(test);
    const directory = new RealDirectory(root);
    writeFileSync(`${root}/one`, 'first');
    writeFileSync(`${root}/two`, 'SECOND');
    const first = directory.readFresh('one', 100)!;
    directory.readFresh('two', 100);
    assert.equal(Buffer.from(first).toString(), 'first');
  });

  it('readFresh rejects a file one byte over the size limit', (test) => {
    const root = temporaryDirectory(test);
    const directory = new RealDirectory(root);
    writeFileSync(`${root}/f`, '12345');
    assert.equal(directory.readFresh('f', 5)?.length, 5);
    assert.throws(() => directory.readFresh('f', 4), goldenError(test, 'E_RECORD'));
    truncateSync(`${root}/f`, 10 * 2 ** 30); // Sparse: must be refused without being read.
    assert.throws(() => directory.readFresh('f', 1000), failsWith('E_RECORD', /larger/));
  });

  it('readFresh rejects symbolic links, directories and FIFOs without hanging', (test) => {
    const root = temporaryDirectory(test);
    const directory = new RealDirectory(root);
    writeFileSync(`${root}/target`, 'secret');
    symlinkSync('target', `${root}/link`);
    symlinkSync('nowhere', `${root}/dangling`);
    mkdirSync(`${root}/directory`);
    execFileSync('mkfifo', [`${root}/fifo`]);
    for (const name of ['link', 'dangling', 'directory', 'fifo'])
      assert.throws(() => directory.readFresh(name, 100), goldenError(test, 'E_RECORD'));
  });
});

describe('register file', () => {
  /**
   * Opens the directory as if other clients were reading it. Each write to a register (a master's
   * state file) then updates the file's length before returning.
   */
  const openForOtherClients = async (test: TestContext): Promise<RealDirectory> =>
    new RealDirectory((await openFresh(test)).root, { syncRegisters: true });

  it('each register write alternates between two slots and changes the file length', async (test) => {
    const directory = await openForOtherClients(test);
    const register = directory.createRegister('registers/one.json', CAPACITY);
    const path = directory.hostPath('registers/one.json');
    assert.equal(statSync(path).size, 2 * CAPACITY);
    assert.equal(statSync(path).mode & 0o777, 0o664 & ~process.umask());
    let priorLength = -1;
    const lines = [lineOf('', CAPACITY), lineOf('', CAPACITY)];
    for (let sequence = 1; sequence <= 70; sequence++) {
      lines[sequence % 2] = lineOf(`frame ${sequence}`, CAPACITY);
      register.write(lines[sequence % 2]!, sequence);
      const content = readFileSync(path);
      assert.notEqual(content.length, priorLength);
      assert.equal(content.length, 2 * CAPACITY + (sequence % 32));
      priorLength = content.length;
      assert.deepEqual(content.subarray(0, CAPACITY), lines[0], 'even slot');
      assert.deepEqual(content.subarray(CAPACITY, 2 * CAPACITY), lines[1], 'odd slot');
    }
    register.close();
    register.close();
    assert.throws(() => register.write(lines[0]!, 71), failsWith('E_INVARIANT', /closed/));
  });

  it('a register stays writable after its file is unlinked', async (test) => {
    const directory = await openFresh(test);
    const register = directory.createRegister('registers/one.json', CAPACITY);
    linkSync(directory.hostPath('registers/one.json'), directory.hostPath('registers/kept'));
    await directory.remove('registers/one.json');
    register.write(lineOf('after', CAPACITY), 2);
    assert.match(readFileSync(directory.hostPath('registers/kept'), 'utf8'), /^after /);
    register.close();
  });

  it('a register rejects an existing file, a symlink and invalid writes', async (test) => {
    const directory = await openFresh(test);
    writeFileSync(directory.hostPath('registers/taken'), 'x');
    writeFileSync(directory.hostPath('victim'), '');
    symlinkSync(directory.hostPath('victim'), directory.hostPath('registers/link'));
    assert.throws(
      () => directory.createRegister('registers/taken', CAPACITY),
      failsWith('E_STORE', /EEXIST/),
    );
    assert.equal(readFileSync(directory.hostPath('registers/taken'), 'utf8'), 'x');
    assert.throws(
      () => directory.createRegister('registers/link', CAPACITY),
      goldenError(test, 'E_RECORD'),
    );
    assert.equal(readFileSync(directory.hostPath('victim'), 'utf8'), '');
    const register = directory.createRegister('registers/good', CAPACITY);
    for (const [line, sequence] of [
      [lineOf('short', CAPACITY - 1), 1],
      [Buffer.alloc(CAPACITY, 0x20), 1],
      [lineOf('good', CAPACITY), -1],
      [lineOf('good', CAPACITY), 1.5],
    ] as const)
      assert.throws(() => register.write(line, sequence), failsWith('E_INVARIANT', /register/));
    register.close();
  });

  it('createRegister reuses an empty file left by a create call whose reply was lost', async (test) => {
    const directory = await openForOtherClients(test);
    writeFileSync(directory.hostPath('registers/one'), '');
    const register = directory.createRegister('registers/one', CAPACITY);
    register.write(lineOf('frame', CAPACITY), 2);
    register.close();
    assert.equal(statSync(directory.hostPath('registers/one')).size, 2 * CAPACITY + 2);
  });
});

describe('createOnce', () => {
  it('createOnce returns the existing content to a second writer and leaves no temporary file', async (test) => {
    const directory = await openFresh(test);
    const path = 'views/1.json';
    assert.deepEqual(await directory.createOnce(path, bytesOf('mine\n')), { outcome: 'created' });
    const again = await directory.createOnce(path, bytesOf('other\n'));
    assert.equal(again.outcome, 'exists');
    assert.equal(again.outcome === 'exists' && Buffer.from(again.bytes).toString(), 'mine\n');
    assert.deepEqual(await directory.createOnce(path, bytesOf('mine\n')), { outcome: 'created' });
    assert.equal(readFileSync(directory.hostPath(path), 'utf8'), 'mine\n');
    assert.equal(statSync(directory.hostPath(path)).mode & 0o777, 0o664 & ~process.umask());
    assert.deepEqual(directory.listFresh('tmp'), []);
  });

  it('non-durable createOnce works even if the tmp directory was removed', async (test) => {
    const directory = await openFresh(test);
    execFileSync('rmdir', [directory.hostPath('tmp')]);
    const outcome = await directory.createOnce('views/1', bytesOf('a'), { durable: false });
    assert.equal(outcome.outcome, 'created');
  });

  it('createOnce and replace retry if their temporary file is deleted mid-write', async (test) => {
    const directory = await openFresh(test);
    const temporary = directory.hostPath('tmp');
    const sweep = (): number =>
      readdirSync(temporary).map((name) => unlinkSync(join(temporary, name))).length;
    const despiteSweep = async <T>(writing: Promise<T>): Promise<T> => {
      for (let turns = 0; sweep() === 0; turns++) assert.ok(await Promise.resolve(turns < 100));
      return writing;
    };
    const created = await despiteSweep(directory.createOnce('views/1.json', bytesOf('a\n')));
    assert.deepEqual(created, { outcome: 'created' });
    assert.equal(readFileSync(directory.hostPath('views/1.json'), 'utf8'), 'a\n');
    await despiteSweep(directory.replace('views/1.json', bytesOf('b\n')));
    assert.equal(readFileSync(directory.hostPath('views/1.json'), 'utf8'), 'b\n');
  });

  it('createOnce fails with ENOENT and cleans up if the parent directory is missing', async (test) => {
    const directory = await openFresh(test);
    await assert.rejects(
      directory.createOnce('absent/1', bytesOf('a')),
      failsWith('E_STORE', /absent\/1: ENOENT/),
    );
    assert.deepEqual(directory.listFresh('tmp'), []);
  });

  it('createOnce rejects a symbolic link and never writes through it', async (test) => {
    const directory = await openFresh(test);
    const victim = directory.hostPath('victim');
    writeFileSync(victim, 'victim');
    symlinkSync(victim, directory.hostPath('views/1'));
    symlinkSync(directory.hostPath('unborn'), directory.hostPath('views/2'));
    for (const path of ['views/1', 'views/2'])
      await assert.rejects(
        directory.createOnce(path, bytesOf('ours')),
        goldenError(test, 'E_RECORD'),
      );
    assert.equal(readFileSync(victim, 'utf8'), 'victim');
    assert.equal(existsSync(directory.hostPath('unborn')), false);
  });

  it('createOnce waits for another writer to finish a partially written file', async (test) => {
    const directory = await openFresh(test);
    const path = directory.hostPath('views/1');
    writeFileSync(path, '');
    // Freeze the clock so that the reader does not time out, however late the writes are.
    const nowMs = performance.now();
    test.mock.method(performance, 'now', () => nowMs);
    setTimeout(() => {
      writeFileSync(path, 'their');
      setTimeout(() => writeFileSync(path, 'theirs\n'), 20);
    }, 20);
    const outcome = await directory.createOnce('views/1', bytesOf('ours\n'));
    assert.equal(outcome.outcome === 'exists' && Buffer.from(outcome.bytes).toString(), 'theirs\n');
  });

  it('createOnce returns the partial content if another writer never finishes', async (test) => {
    const directory = await openFresh(test);
    writeFileSync(directory.hostPath('views/1'), 'torn');
    const outcome = await directory.createOnce('views/1', bytesOf('ours\n'));
    assert.equal(outcome.outcome === 'exists' && Buffer.from(outcome.bytes).toString(), 'torn');
  });

  it('createOnce rejects an existing file larger than maxBytes', async (test) => {
    const directory = await openFresh(test);
    writeFileSync(directory.hostPath('views/1'), 'x'.repeat(100));
    await assert.rejects(
      directory.createOnce('views/1', bytesOf('a'), { maxBytes: 99 }),
      goldenError(test, 'E_RECORD'),
    );
  });

  it('concurrent createOnce calls in one process have exactly one winner per name', async (test) => {
    const directory = await openFresh(test);
    const outcomes = await Promise.all(
      Array.from({ length: 200 }, (_, index) =>
        directory.createOnce(`views/${index % 50}`, bytesOf(`by ${index}\n`)),
      ),
    );
    assert.equal(outcomes.filter(({ outcome }) => outcome === 'created').length, 50);
    for (const [index, outcome] of outcomes.entries())
      if (outcome.outcome === 'created')
        assert.equal(
          readFileSync(directory.hostPath(`views/${index % 50}`), 'utf8'),
          `by ${index}\n`,
        );
  });
});

const RACES = 200;

describe('createOnce between processes', () => {
  it(`exactly one process wins createOnce for each of ${RACES} names`, async (test) => {
    const directory = await openFresh(test);
    await assertOneWinnerEach(directory, RACES);
  });
});

describe('directories, removal and appending', () => {
  it('makeDirectory creates missing parents, tolerates concurrent calls and does not follow symlinks', async (test) => {
    const directory = await openFresh(test);
    await Promise.all([
      directory.makeDirectory('epochs/a/b/c'),
      directory.makeDirectory('epochs/a/b/c'),
    ]);
    assert.equal(
      statSync(directory.hostPath('epochs/a/b/c')).mode & 0o777,
      0o775 & ~process.umask(),
    );
    execFileSync('rm', ['-r', directory.hostPath('epochs/a')]);
    await directory.makeDirectory('epochs/a/b/c');
    assert.deepEqual(directory.listFresh('epochs/a/b/c'), []);
    symlinkSync('/tmp', directory.hostPath('epochs/link'));
    writeFileSync(directory.hostPath('epochs/file'), '');
    await assert.rejects(
      directory.makeDirectory('epochs/link/x'),
      goldenError(test, 'E_DIRECTORY'),
    );
    await assert.rejects(
      directory.makeDirectory('epochs/file/x'),
      goldenError(test, 'E_DIRECTORY'),
    );
  });

  it('concurrent makeDirectory calls share one directory sync', async (test) => {
    const directory = await openFresh(test);
    const opens = [test.mock.method(fs, 'openSync'), test.mock.method(fs, 'open')];
    syncBuiltinESMExports();
    await Promise.all([1, 2, 3].map(() => directory.makeDirectory('mark')));
    const opened = opens.flatMap(({ mock }) => mock.calls.map((call) => call.arguments[0]));
    test.mock.restoreAll();
    syncBuiltinESMExports();
    assert.equal(opened.filter((path) => path === directory.hostPath('mark')).length, 1);
  });

  it('remove deletes a file and ignores a missing one', async (test) => {
    const directory = await openFresh(test);
    await directory.createOnce('views/1', bytesOf('a'));
    await directory.remove('views/1');
    await directory.remove('views/1');
    assert.equal(directory.readFresh('views/1', 10), null);
    await assert.rejects(directory.remove('views'), failsWith('E_STORE', /EISDIR|EPERM/));
  });

  it('concurrent appends preserve call order and do not follow symlinks', async (test) => {
    const directory = await openFresh(test);
    const expected = Array.from({ length: 500 }, (_, index) => `line ${index}\n`);
    await Promise.all(expected.map((line) => directory.append('epochs/log', bytesOf(line))));
    await directory.append('epochs/log', bytesOf('last\n'));
    assert.equal(
      readFileSync(directory.hostPath('epochs/log'), 'utf8'),
      `${expected.join('')}last\n`,
    );
    writeFileSync(directory.hostPath('victim'), '');
    symlinkSync(directory.hostPath('victim'), directory.hostPath('epochs/link'));
    await assert.rejects(
      directory.append('epochs/link', bytesOf('x')),
      goldenError(test, 'E_RECORD'),
    );
    assert.equal(readFileSync(directory.hostPath('victim'), 'utf8'), '');
  });

  it('append still works after a failed append', async (test) => {
    const directory = await openFresh(test);
    const failed = directory.append('epochs/later/log', bytesOf('lost\n'));
    await assert.rejects(failed, failsWith('E_STORE', /ENOENT/));
    await directory.makeDirectory('epochs/later');
    await directory.append('epochs/later/log', bytesOf('kept\n'));
    assert.equal(readFileSync(directory.hostPath('epochs/later/log'), 'utf8'), 'kept\n');
  });
});
