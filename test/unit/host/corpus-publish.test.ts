/**
 * Tests the steps that store a result: creating {out} (`stage`), hashing its files (`inventory`),
 * making them durable (`seal`) and publishing the record. Covers crashes, races, maliciously placed
 * files and size limits.
 */
import assert from 'node:assert/strict';
import {
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  renameSync,
  readdirSync,
  rmSync,
  rmdirSync,
  statSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { RealOutputFiles } from '../../../src/host/fs/output-files.ts';
import { RealCorpus, type CorpusOptions } from '../../../src/host/inputs/corpus.ts';
import type { OutputFile } from '../../../src/base/ports/results.ts';
import { buildResult, openResult } from '../../../src/base/records/result.ts';
import { BROKEN, ofAnotherVersion } from '../../support/damage.ts';
import { golden } from '../../support/golden.ts';
import { temporaryDirectory, sha256 } from '../../support/fs.ts';

const EPOCH = 'e'.repeat(64);
const ITEM = 'ab'.repeat(32);

const setUp = (t: TestContext) => {
  const root = temporaryDirectory(t);
  const paths = { directory: join(root, 'coordination'), output: join(root, 'output') };
  for (const path of Object.values(paths)) mkdirSync(path);
  const master = (more: Partial<CorpusOptions> = {}) =>
    new RealCorpus({ epoch: EPOCH, ...paths, input: { kind: 'none' }, ...more });
  const at = {
    result: join(paths.output, 'results', 'ab', `${ITEM}.json`),
    file: (text: string) => join(paths.output, 'files', sha256(text).slice(0, 2), sha256(text)),
    attempt: (token: number) =>
      join(paths.output, '.flockstep-stage', 'a', `${ITEM}-${token}.${EPOCH.slice(0, 12)}`),
  };
  return { root, ...paths, master, at };
};

const recordOf = (token: number, files: readonly OutputFile[], stdout = 'said'): Uint8Array =>
  buildResult({
    epoch: EPOCH,
    lease: { item: ITEM, name: 'a/name', token },
    files,
    result: {
      exitStatus: 0,
      signal: null,
      timedOut: false,
      durationMs: 12.4,
      stdout: { bytes: stdout.length, sha256: sha256(stdout), truncated: false },
      stderr: { bytes: 0, sha256: sha256('') },
      stdoutBase64: Buffer.from(stdout).toString('base64'),
    },
  });

type Contents = Readonly<Record<string, string>>;

const listed = async (corpus: RealCorpus, out: string, token: number, contents: Contents) => {
  for (const [name, content] of Object.entries(contents)) {
    mkdirSync(join(out, name, '..'), { recursive: true });
    writeFileSync(join(out, name), content);
  }
  const inventory = await corpus.inventory(ITEM, token);
  assert.ok('files' in inventory, JSON.stringify(inventory));
  return inventory.files;
};

/** Runs an attempt up to and including `seal`. */
const sealed = async (corpus: RealCorpus, token: number, contents: Contents, stdout?: string) => {
  const out = await corpus.stage(ITEM, token);
  const files = await listed(corpus, out, token, contents);
  const record = recordOf(token, files, stdout);
  await corpus.seal(ITEM, token, files, record);
  return { record, digest: sha256(record), files, out };
};

/**
 * Like `sealed`, but leaves the files only in the attempt's staging directory, as earlier releases
 * did.
 */
const onlyStaged = async (corpus: RealCorpus, token: number, contents: Contents) => {
  const out = await corpus.stage(ITEM, token);
  const files = await listed(corpus, out, token, contents);
  const record = recordOf(token, files);
  writeFileSync(join(out, '../result.json'), record);
  return { record, digest: sha256(record), files };
};

test("two jobs in one output directory do not touch each other's staging directories", async (t) => {
  const { master } = setUp(t);
  const [corpus, other] = [master(), master({ epoch: 'f'.repeat(64) })];
  const { digest } = await sealed(corpus, 1, { a: 'one' });
  await other.stage(ITEM, 1);
  await other.discard(ITEM, 2);
  assert.equal(await corpus.publish(ITEM, 1, digest), 'published');
});

for (const [release, ending] of [
  ['a release that used format 4', ''],
  ['version 0.3.0', `.${EPOCH.slice(0, 12)}`],
]) {
  const moveBack = ({ output, at }: ReturnType<typeof setUp>): string => {
    const old = join(output, '.flockstep-stage', 'ab', `${ITEM}-1${ending}`);
    mkdirSync(dirname(old));
    renameSync(at.attempt(1), old);
    rmdirSync(dirname(at.attempt(1)));
    return old;
  };

  test(`discarding an attempt also removes the previous attempt's staging directory left by ${release}`, async (t) => {
    const scene = setUp(t);
    await scene.master().stage(ITEM, 1);
    const old = moveBack(scene);
    await scene.master().discard(ITEM, 2);
    assert.ok(!existsSync(old));
  });

  test(`a staging directory from ${release} can be published after it is upgraded`, async (t) => {
    const scene = setUp(t);
    const { master, at } = scene;
    const { digest, files } = await onlyStaged(master(), 1, { a: 'one' });
    moveBack(scene);
    const corpus = master();
    assert.deepEqual(await corpus.resultFiles(ITEM, 1, digest), files);
    assert.equal(await corpus.publish(ITEM, 1, digest), 'missing');
    for (let times = 0; times < 2; times++) await corpus.upgradeStage(ITEM, 1);
    assert.equal(await corpus.publish(ITEM, 1, digest), 'published');
    assert.equal(readFileSync(at.file('one'), 'utf8'), 'one');
  });
}

test("an attempt's output files are stored first, and its result record becomes visible only when it is published", async (t) => {
  const { master, at } = setUp(t);
  const corpus = master();
  const { record, digest, files, out } = await sealed(corpus, 7, { b: 'two', 'a/x': 'one' });
  assert.deepEqual(
    files.map(({ mode: _, modifiedUs: __, ...file }) => file),
    [
      { name: 'a/x', sha256: sha256('one'), bytes: 3 },
      { name: 'b', sha256: sha256('two'), bytes: 3 },
    ],
  );
  assert.ok(!existsSync(at.result), 'no record is visible before publication');
  assert.equal(readFileSync(at.file('one'), 'utf8'), 'one', 'the seal stores the contents');
  assert.equal(await corpus.publish(ITEM, 7, digest), 'published');
  assert.deepEqual(readFileSync(at.result), Buffer.from(record));
  assert.equal(statSync(at.result).mode & 0o777, 0o666 & ~process.umask());
  assert.equal(readFileSync(at.file('one'), 'utf8'), 'one');
  const opened = openResult(readFileSync(at.result));
  assert.ok(opened.ok && opened.value.name === 'a/name' && opened.value.durationMs === 12);
  assert.equal(await corpus.publish(ITEM, 7, digest), 'published', 'replay');
  await corpus.discard(ITEM, 7);
  await corpus.discard(ITEM, 7);
  assert.ok(!existsSync(at.attempt(7)) && !existsSync(dirname(out)));
  assert.equal(await corpus.publish(ITEM, 7, digest), 'published', 'replay without the stage');
  assert.deepEqual(await corpus.resultFiles(ITEM, 7, digest), files);
  assert.equal(readFileSync(at.file('one'), 'utf8'), 'one', 'contents outlive the stage');
  const adopted = await corpus.open({ id: sha256('one'), name: 'a/x', adopted: true });
  assert.deepEqual(adopted, { path: at.file('one') });
  const other = sha256('another');
  const late = await corpus.open({ id: other, name: 'x', adopted: true });
  assert.deepEqual(late, { unseen: `content ${other}` }, 'it may show later');
});

test('a result with no files is published without a staging directory', async (t) => {
  const { master, at } = setUp(t);
  const corpus = master();
  const record = recordOf(1, []);
  await corpus.seal(ITEM, 1, [], record);
  assert.equal(await corpus.publish(ITEM, 1, sha256(record)), 'published');
  await corpus.discard(ITEM, 1);
  assert.deepEqual(readFileSync(at.result), Buffer.from(record));
  assert.deepEqual(readdirSync(join(at.result, '..')), [`${ITEM}.json`], 'no temporary left');
});

test('another master completes publication after a crash at any step', async (t) => {
  for (const crash of ['after seal', 'one content', 'all contents', 'record linked'] as const) {
    const { master, at, output } = setUp(t);
    const { record, digest, files } = await onlyStaged(master(), 3, { x: 'one', y: 'two' });
    const place = (text: string, name: string): void => {
      mkdirSync(join(at.file(text), '..'), { recursive: true });
      linkSync(join(at.attempt(3), 'out', name), at.file(text));
    };
    if (crash !== 'after seal') place('one', 'x');
    if (crash === 'all contents' || crash === 'record linked') place('two', 'y');
    if (crash === 'record linked') {
      mkdirSync(join(output, 'results', 'ab'), { recursive: true });
      linkSync(join(at.attempt(3), 'result.json'), at.result);
    }
    const other = master();
    assert.deepEqual(await other.resultFiles(ITEM, 3, digest), files, crash);
    assert.equal(await other.publish(ITEM, 3, digest), 'published', crash);
    assert.deepEqual(readFileSync(at.result), Buffer.from(record), crash);
    assert.equal(readFileSync(at.file('two'), 'utf8'), 'two', crash);
  }
});

test('another master can publish a staged result as long as either {out} or the stored copy of its file survives', async (t) => {
  for (const lost of ['{out}', 'stored file']) {
    const { master, at } = setUp(t);
    const { digest, out } = await sealed(master(), 1, { x: 'one' });
    rmSync(lost === '{out}' ? out : at.file('one'), { recursive: true });
    assert.equal(await master().publish(ITEM, 1, digest), 'published', lost);
    assert.equal(readFileSync(at.file('one'), 'utf8'), 'one', lost);
  }
});

test('another master waits for a stored file that it does not see yet', async (t) => {
  const { root, master, at } = setUp(t);
  const { digest, out } = await sealed(master(), 1, { x: 'one' });
  rmSync(out, { recursive: true });
  renameSync(at.file('one'), join(root, 'late'));
  const { hash } = RealOutputFiles.prototype;
  t.mock.method(
    RealOutputFiles.prototype,
    'hash',
    function (this: RealOutputFiles, path: string, maxBytes: number, timeoutMs = 0) {
      if (timeoutMs > 0 && path.startsWith('files/') && !existsSync(at.file('one')))
        renameSync(join(root, 'late'), at.file('one'));
      return hash.call(this, path, maxBytes);
    },
  );
  assert.equal(await master().publish(ITEM, 1, digest), 'published');
});

test('a crash before the result record is written to the staging directory leaves nothing to publish', async (t) => {
  const { master, at } = setUp(t);
  const corpus = master();
  const { digest } = await sealed(corpus, 1, { x: 'one' });
  rmSync(join(at.attempt(1), 'result.json'));
  assert.equal(await master().publish(ITEM, 1, digest), 'missing');
  assert.equal(await master().publish(ITEM, 2, digest), 'missing');
  assert.equal(await master().resultFiles(ITEM, 1, digest), null);
  assert.ok(!existsSync(at.result));
});

test('a truncated result record in the staging directory is not published', async (t) => {
  const { master, at } = setUp(t);
  const { digest } = await sealed(master(), 1, { x: 'one' });
  truncateSync(join(at.attempt(1), 'result.json'), 100);
  const path = join(at.attempt(1), 'result.json');
  await assert.rejects(master().publish(ITEM, 1, digest), {
    code: 'E_RECORD',
    message: new RegExp(`^${path}: .*truncated`),
  });
});

/** A crash cannot leave a record in these states, so such a record is never replaced. */
const FOREIGN: Readonly<Record<string, (path: string) => void>> = {
  'another version': (path) => writeFileSync(path, ofAnotherVersion(readFileSync(path))),
  oversized: (path) => truncateSync(path, 320 * 1024 * 1024 + 1),
  'a directory': (path) => {
    rmSync(path);
    mkdirSync(path);
  },
  'a symbolic link': (path) => {
    renameSync(path, `${path}.good`);
    symlinkSync(`${path}.good`, path);
  },
};

for (const where of ['sealed', 'published'] as const)
  for (const how of Object.keys({ ...BROKEN, ...FOREIGN })) {
    const isReplaced = where === 'published' && how in BROKEN;
    test(`publishing a result ${isReplaced ? 'replaces' : 'fails with an error that names'} an unusable record in ${where === 'sealed' ? 'the staging directory' : 'results/'} (${how}) @mutants`, async (t) => {
      const { master, at } = setUp(t);
      const { record, digest } = await sealed(master(), 1, {});
      const good = Buffer.from(record);
      const path = where === 'sealed' ? join(at.attempt(1), 'result.json') : at.result;
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, BROKEN[how]?.(good) ?? good);
      FOREIGN[how]?.(path);
      if (!isReplaced) {
        const refusal = { code: 'E_RECORD', message: new RegExp(path) };
        await assert.rejects(master().publish(ITEM, 1, digest), refusal);
        rmSync(path, { recursive: true });
        writeFileSync(path, good);
      }
      await master().publish(ITEM, 1, digest);
      assert.deepEqual(readFileSync(at.result), good);
    });
  }

test('a result with a newer lease token replaces an older result, but never the reverse', async (t) => {
  for (let round = 0; round < 2; round++) {
    const { master, at } = setUp(t);
    const first = master();
    const second = master();
    const one = await sealed(first, 1, { x: 'one' }, 'first');
    const two = await sealed(second, 2, { y: 'two' }, 'second');
    if (round % 2 === 0) assert.equal(await first.publish(ITEM, 1, one.digest), 'published');
    assert.equal(await second.publish(ITEM, 2, two.digest), 'published');
    assert.equal(await second.publish(ITEM, 1, one.digest), 'duplicate');
    assert.equal(await first.publish(ITEM, 2, two.digest), 'published');
    assert.equal(sha256(readFileSync(at.result)), two.digest);
  }
});

test('masters that publish the same result concurrently all succeed', async (t) => {
  const { master } = setUp(t);
  const { digest } = await sealed(master(), 1, { x: 'one', y: 'one', z: 'two' });
  const outcomes = await Promise.all(
    [master(), master(), master()].map((corpus) => corpus.publish(ITEM, 1, digest)),
  );
  assert.deepEqual(outcomes, ['published', 'published', 'published']);
});

test('an output file that cannot be published is rejected with an error that names it', async (t) => {
  const { master } = setUp(t);
  const inventoryOf = async (fill: (out: string) => void, more: Partial<CorpusOptions>) => {
    const corpus = master(more);
    fill(await corpus.stage(ITEM, 1));
    return corpus.inventory(ITEM, 1);
  };
  const refusal = async (fill: (out: string) => void, more: Partial<CorpusOptions> = {}) => {
    const inventory = await inventoryOf(fill, more);
    assert.ok('refused' in inventory, 'the files were accepted');
    return inventory.refused;
  };
  golden(
    t,
    await refusal((out) => {
      rmdirSync(out);
      symlinkSync('/etc', out);
    }),
  );
  const many = (out: string): void => {
    for (let index = 0; index < 4; index++) writeFileSync(join(out, `${index}`), 'x'.repeat(10));
  };
  golden(t, await refusal(many, { outputFilesMax: 3 }));
  golden(t, await refusal(many, { outBytesMax: 39 }));
  const accepted = await inventoryOf(many, { outputFilesMax: 4, outBytesMax: 40 });
  assert.equal('files' in accepted && accepted.files.length, 4);
});

test('storing a result fails if an output file changed after it was listed @mutants', async (t) => {
  const { master } = setUp(t);
  const corpus = master();
  const out = await corpus.stage(ITEM, 1);
  writeFileSync(join(out, 'x'), 'before');
  // Backdate the file, because both writes could otherwise get the same timestamp.
  utimesSync(join(out, 'x'), 5, 5);
  const inventory = await corpus.inventory(ITEM, 1);
  assert.ok('files' in inventory);
  writeFileSync(join(out, 'x'), 'after!');
  const sealing = corpus.seal(ITEM, 1, inventory.files, recordOf(1, inventory.files));
  await assert.rejects(sealing, { code: 'E_STORE', message: /changed/ });
});

test('storing a result fails if one output file changes while another is being stored', async (t) => {
  const { master, at } = setUp(t);
  const { link } = RealOutputFiles.prototype;
  t.mock.method(
    RealOutputFiles.prototype,
    'link',
    function (this: RealOutputFiles, source: string, target: string) {
      writeFileSync(join(at.attempt(1), 'out/z'), 'other');
      return link.call(this, source, target);
    },
  );
  await assert.rejects(sealed(master(), 1, { a: 'a', z: 'z' }), /z: changed/);
  assert.ok(!existsSync(at.file('z')));
});

test('a hard link to a file outside {out} is published as a copy', async (t) => {
  const { root, master, at } = setUp(t);
  const corpus = master();
  const out = await corpus.stage(ITEM, 1);
  writeFileSync(join(root, 'precious'), 'text');
  linkSync(join(root, 'precious'), join(out, 'x'));
  const inventory = await corpus.inventory(ITEM, 1);
  assert.ok('files' in inventory);
  const record = recordOf(1, inventory.files);
  await corpus.seal(ITEM, 1, inventory.files, record);
  assert.equal(await corpus.publish(ITEM, 1, sha256(record)), 'published');
  writeFileSync(join(root, 'precious'), 'edited');
  assert.equal(readFileSync(at.file('text'), 'utf8'), 'text');
  assert.ok(readdirSync(join(at.file('text'), '..')).every((name) => !name.startsWith('.')));
});

test('publishing rejects a symlink at any internal path and leaves its target untouched', async (t) => {
  const plants: [string, (s: ReturnType<typeof setUp>, victim: string) => void][] = [
    [
      'result',
      (s, victim) => {
        mkdirSync(join(s.at.result, '..'), { recursive: true });
        symlinkSync(victim, s.at.result);
      },
    ],
    [
      'content',
      (s, victim) => {
        mkdirSync(join(s.at.file('one'), '..'), { recursive: true });
        symlinkSync(victim, s.at.file('one'));
      },
    ],
    [
      'results',
      (s, victim) => symlinkSync(join(victim, '..', 'elsewhere'), join(s.output, 'results')),
    ],
    ['files', (s, victim) => symlinkSync(join(victim, '..', 'elsewhere'), join(s.output, 'files'))],
  ];
  for (const [what, plant] of plants) {
    const state = setUp(t);
    const victim = join(state.root, 'victim');
    mkdirSync(join(state.root, 'elsewhere'));
    writeFileSync(victim, 'victim');
    const { digest } = await onlyStaged(state.master(), 1, { x: 'one' });
    plant(state, victim);
    const refusal = /symbolic link|not a regular file|damaged/;
    await assert.rejects(state.master().publish(ITEM, 1, digest), refusal, what);
    if (what === 'content' || what === 'files')
      await assert.rejects(sealed(state.master(), 2, { x: 'one' }), refusal, what);
    assert.equal(readFileSync(victim, 'utf8'), 'victim', what);
    assert.deepEqual(readdirSync(join(state.root, 'elsewhere')), [], what);
  }
  // Even a symbolic link to the correct content is rejected, because the target's owner could
  // change it later.
  const same = setUp(t);
  writeFileSync(join(same.root, 'same'), 'one');
  const { digest } = await onlyStaged(same.master(), 1, { x: 'one' });
  mkdirSync(join(same.at.file('one'), '..'), { recursive: true });
  symlinkSync(join(same.root, 'same'), same.at.file('one'));
  await assert.rejects(same.master().publish(ITEM, 1, digest), { code: 'E_RECORD' });
  const state = setUp(t);
  mkdirSync(join(state.root, 'elsewhere'));
  symlinkSync(join(state.root, 'elsewhere'), join(state.output, '.flockstep-stage'));
  await assert.rejects(state.master().stage(ITEM, 1), { code: 'E_DIRECTORY' });
});

for (const damaged of ['eno', 'one more'])
  test(`a stored file corrupted to "${damaged}" is replaced without modifying its other hard links`, async (t) => {
    for (const isReplay of [false, true]) {
      const { root, master, at } = setUp(t);
      const corpus = master();
      mkdirSync(join(at.file('one'), '..'), { recursive: true });
      writeFileSync(at.file('one'), damaged);
      linkSync(at.file('one'), join(root, 'exported'));
      const { digest } = await (isReplay ? onlyStaged : sealed)(corpus, 1, { x: 'one' });
      assert.equal(await (isReplay ? master() : corpus).publish(ITEM, 1, digest), 'published');
      assert.equal(readFileSync(at.file('one'), 'utf8'), 'one');
      assert.equal(readFileSync(join(root, 'exported'), 'utf8'), damaged);
    }
  });

test('an output file is hashed once, and again only if another master publishes it', async (t) => {
  const { mock } = t.mock.method(RealOutputFiles.prototype, 'hash');
  for (const isReplay of [false, true]) {
    mock.resetCalls();
    const { master } = setUp(t);
    const corpus = master();
    const { digest } = await sealed(corpus, 1, { x: 'one'.repeat(100_000) });
    await (isReplay ? master() : corpus).publish(ITEM, 1, digest);
    const found = await Promise.all(mock.calls.map(async ({ result }) => result));
    assert.equal(found.filter((each) => each?.kind === 'content').length, isReplay ? 2 : 1);
  }
});

test('a small output file is hashed during its sync, without being reopened', async (t) => {
  const { mock } = t.mock.method(RealOutputFiles.prototype, 'hash');
  const { files } = await sealed(setUp(t).master(), 1, { x: 'one' });
  assert.deepEqual([files[0]?.sha256, mock.callCount()], [sha256('one'), 0]);
});

test('no master publishes a staged file that changed after its result record was written', async (t) => {
  const { master, at } = setUp(t);
  const corpus = master();
  const { digest } = await onlyStaged(corpus, 1, { x: 'one' });
  writeFileSync(join(at.attempt(1), 'out/x'), 'on');
  for (const each of [corpus, master()])
    await assert.rejects(each.publish(ITEM, 1, digest), /waiting to be stored is changed/);
  assert.ok(!existsSync(at.file('one')));
});

test('discarding an attempt removes late-created files and does not follow a symlink at {out}', async (t) => {
  const { root, master } = setUp(t);
  const corpus = master();
  const { out } = await sealed(corpus, 1, { x: 'one' });
  renameSync(out, join(root, 'moved'));
  symlinkSync(join(root, 'moved'), out);
  writeFileSync(join(dirname(out), 'late'), '');
  await corpus.discard(ITEM, 1);
  assert.deepEqual([existsSync(dirname(out)), existsSync(join(root, 'moved/x'))], [false, true]);
});

test("discarding an attempt also removes the item's earlier attempts, but not later ones", async (t) => {
  const { master } = setUp(t);
  const corpus = master();
  const outs = [];
  for (const token of [2, 9, 10, 11])
    outs.push(await (token === 9 ? master() : corpus).stage(ITEM, token));
  outs.push(await corpus.stage(`ab${'0'.repeat(62)}`, 1));
  await corpus.discard(ITEM, 10);
  assert.deepEqual(outs.map(existsSync), [false, false, false, true, true]);
});

test('a new staging directory is empty even if its path already existed', async (t) => {
  const { root, master } = setUp(t);
  const corpus = master();
  const stage = (): Promise<string> => corpus.stage(ITEM, 1);
  const out = await stage();
  writeFileSync(join(out, 'old'), 'old');
  assert.deepEqual(readdirSync(await stage()), []);
  const own = dirname(out);
  rmSync(own, { recursive: true });
  writeFileSync(join(root, 'kept'), 'kept');
  symlinkSync(root, own);
  assert.deepEqual(readdirSync(await stage()), []);
  assert.ok(lstatSync(own).isDirectory());
  assert.equal(readFileSync(join(root, 'kept'), 'utf8'), 'kept');
});

test('a deleted staging directory is detected even if the command recreates {out}', async (t) => {
  const { master, output } = setUp(t);
  const corpus = master();
  const out = await corpus.stage(ITEM, 1);
  rmSync(join(output, '.flockstep-stage'), { recursive: true });
  mkdirSync(out, { recursive: true });
  await corpus.stage(sha256('later'), 1);
  const intact = [ITEM, sha256('later')].map((item) => corpus.isStageIntact(item, 1));
  assert.deepEqual(await Promise.all(intact), [false, true]);
});

test('a partly deleted staging directory is detected even while its command keeps writing @mutants', async (t) => {
  const corpus = setUp(t).master();
  const items = [ITEM, sha256('keeps writing'), sha256('replaces its {out}')];
  const outs = await Promise.all(items.map((item) => corpus.stage(item, 1)));
  const [purged = '', busy = '', replaced = ''] = outs;
  // A recursive removal fails on a directory that a command keeps writing to, and deletes only the
  // files next to it.
  const besideBusy = readdirSync(dirname(busy)).filter((name) => name !== 'out');
  for (const name of besideBusy) rmSync(join(dirname(busy), name));
  for (const path of [dirname(purged), replaced]) rmSync(path, { recursive: true });
  for (const out of [purged, replaced]) mkdirSync(out, { recursive: true });
  const intact = items.map((item) => corpus.isStageIntact(item, 1));
  assert.deepEqual(await Promise.all(intact), [false, false, true]);
});

test("an absolute symlink into {out} is stored as pointing into the attempt's standard staging path, and other symlinks keep their targets", async (t) => {
  const { master, at } = setUp(t);
  const corpus = master();
  const out = await corpus.stage(ITEM, 1);
  const targets = { a: `${out}/x`, b: out, c: `${out}0/x` };
  for (const [name, target] of Object.entries(targets)) symlinkSync(target, join(out, name));
  const derived = join(at.attempt(1), 'out');
  assert.deepEqual(
    (await listed(corpus, out, 1, {})).map((file) => file.sha256),
    [`${derived}/x`, derived, targets.c].map((target) => sha256(target)),
  );
});
