/** Tests which files become items, their IDs and names, and which files are rejected. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Readable } from 'node:stream';
import test, { type TestContext } from 'node:test';
import { RealCorpus, type CorpusOptions } from '../../../src/host/inputs/corpus.ts';
import { parseInputSources } from '../../../src/host/inputs/files/source.ts';
import type { ScanEntry } from '../../../src/base/ports/inputs.ts';
import { directoryContent } from '../../../src/base/records/items/item-key.ts';
import { golden, goldenError } from '../../support/golden.ts';
import { temporaryDirectory, sha256 } from '../../support/fs.ts';

const EPOCH = 'e'.repeat(64);

/** On every Linux host, this is on a different file system from the temporary directory. */
const otherFileSystem = '/dev/shm';

const setUp = (t: TestContext, inputsBelow = tmpdir()) => {
  const shared = temporaryDirectory(t);
  const root = inputsBelow === tmpdir() ? shared : temporaryDirectory(t, inputsBelow);
  const paths = { directory: join(shared, 'coordination'), output: join(shared, 'output') };
  const inputs = join(root, 'inputs');
  for (const path of [paths.directory, paths.output, inputs]) mkdirSync(path);
  const corpus = (input: CorpusOptions['input'], more: Partial<CorpusOptions> = {}) =>
    new RealCorpus({ epoch: EPOCH, ...paths, input, ...more });
  return { root, inputs, ...paths, corpus };
};

type Found = Exclude<ScanEntry, { kind: 'pause' }>;

const collect = async (entries: AsyncIterable<ScanEntry>): Promise<Found[]> => {
  const all: Found[] = [];
  for await (const entry of entries) if (entry.kind !== 'pause') all.push(entry);
  return all;
};
const names = (entries: readonly Found[]): (string | null)[] =>
  entries.map((entry) => (entry.kind === 'input' ? entry.input.name : entry.name));
const one = { rank: 0, size: 1 };

test('a directory scan returns sorted relative names recursively and skips hidden files', async (t) => {
  const { inputs, corpus } = setUp(t);
  mkdirSync(join(inputs, 'b', 'deep'), { recursive: true });
  mkdirSync(join(inputs, '.hidden'));
  for (const name of ['z', 'a', 'b/deep/x', 'b/é', 'new\nline', '.dot', '.hidden/y'])
    writeFileSync(join(inputs, name), `content of ${name}`);
  const entries = await collect(corpus({ kind: 'directory', path: inputs }).scan(one));
  assert.deepEqual(names(entries), ['a', 'b/deep/x', 'b/é', 'new\nline', 'z']);
  const first = entries[0];
  assert.ok(first?.kind === 'input');
  assert.equal(first.input.id, sha256('content of a'));
  assert.equal(first.input.bytes, 12);
});

test('FIFOs, dangling links and oversized files are rejected with a reason, and the scan continues', async (t) => {
  const { inputs, corpus } = setUp(t);
  writeFileSync(join(inputs, 'good'), 'good');
  writeFileSync(join(inputs, 'large'), 'x'.repeat(101));
  execFileSync('mkfifo', [join(inputs, 'fifo')]);
  writeFileSync(Buffer.concat([Buffer.from(`${inputs}/bad`), Buffer.from([0xff])]), 'bytes');
  symlinkSync('good', join(inputs, 'link-to-file'));
  symlinkSync('.', join(inputs, 'link-to-directory'));
  symlinkSync('nowhere', join(inputs, 'link-to-nothing'));
  const source = { kind: 'directory', path: inputs } as const;
  const entries = await collect(corpus(source, { itemBytesMax: 100 }).scan(one));
  const found = Object.fromEntries(
    entries.map((entry) =>
      entry.kind === 'input' ? [entry.input.name, 'input'] : [entry.name, entry.reason],
    ),
  );
  assert.deepEqual(found, {
    good: 'input',
    'link-to-file': 'input',
    large: 'too-large',
    fifo: 'not-a-file',
    'link-to-directory': 'not-a-file',
    'link-to-nothing': 'unreadable',
    'bad\\xff': 'input',
  });
});

test('an unreadable file is refused', async (t) => {
  if (process.getuid?.() === 0) return t.skip('root reads everything');
  const { inputs, corpus } = setUp(t);
  writeFileSync(join(inputs, 'closed'), 'x');
  chmodSync(join(inputs, 'closed'), 0);
  const [entry] = await collect(corpus({ kind: 'directory', path: inputs }).scan(one));
  assert.ok(entry?.kind === 'refused' && entry.reason === 'unreadable');
});

test('the input scan skips the coordination and output directories', async (t) => {
  const { root, inputs, corpus } = setUp(t);
  writeFileSync(join(inputs, 'a'), 'a');
  writeFileSync(join(root, 'output', 'result'), 'r');
  writeFileSync(join(root, 'coordination', 'flockstep.json'), '{}');
  const entries = await collect(corpus({ kind: 'directory', path: root }).scan(one));
  assert.deepEqual(names(entries), ['inputs/a']);
});

test('a missing input directory produces a one-line error', async (t) => {
  const { root, corpus } = setUp(t);
  const scan = corpus({ kind: 'directory', path: join(root, 'absent') }).scan(one);
  await assert.rejects(collect(scan), goldenError(t, 'E_DIRECTORY'));
});

test('files from an input list keep their listed names and are copied if other hosts may not see them', async (t) => {
  const { root, inputs, directory, corpus } = setUp(t, otherFileSystem);
  writeFileSync(join(inputs, 'one'), 'same');
  writeFileSync(join(inputs, 'two'), 'same');
  writeFileSync(join(root, 'three'), 'three');
  const list = join(inputs, 'list.txt');
  writeFileSync(list, `one\n\n./two\n${root}/three\nabsent\n.\n`);
  const source = { kind: 'list', path: list } as const;
  const entries = await collect(corpus(source).scan(one));
  assert.deepEqual(names(entries), ['one', 'two', `${root}/three`, 'absent', '.']);
  assert.deepEqual(
    entries.map((entry) => (entry.kind === 'input' ? entry.input.id : entry.reason)),
    [sha256('same'), sha256('same'), sha256('three'), 'unreadable', directoryContent('inputs')],
  );
  const inputRoot = join(directory, 'epochs', EPOCH, 'inputs');
  assert.deepEqual(
    readdirSync(inputRoot).filter((name) => name.startsWith('.')),
    [],
  );
  assert.equal(readdirSync(inputRoot).length, 2);
  assert.deepEqual(await collect(corpus(source).scan({ rank: 1, size: 2 })), []);
  const about = { id: sha256('same'), adopted: false, stored: true };
  for (const name of ['one', 'two']) {
    const opened = await corpus(source).open({ name, ...about });
    assert.ok('path' in opened);
    assert.equal(readFileSync(opened.path, 'utf8'), 'same');
    assert.ok(opened.path.startsWith(inputRoot), 'the stored content, not the listed file');
    assert.equal(basename(opened.path), name);
    assert.equal(statSync(opened.path).nlink, 1, 'gzip and others refuse a file with more names');
  }
});

test('an input list can be read from stdin', async (t) => {
  const { inputs, corpus } = setUp(t);
  writeFileSync(join(inputs, 'one'), 'one');
  const text = Buffer.from(`${inputs}/one`);
  const stream = Readable.from([text.subarray(0, 5), text.subarray(5)]);
  const entries = await collect(corpus({ kind: 'stdin', stream }).scan(one));
  const parameters = [{ name: '#', value: '1' }];
  const input = {
    name: `${inputs}/one`,
    origin: `${inputs}/one`,
    id: sha256('one'),
    bytes: 3,
    parameters,
  };
  assert.deepEqual(entries, [{ kind: 'input', input }]);
});

test('a damaged stored input is reported as an error until the next scan repairs it', async (t) => {
  const { inputs, directory, corpus } = setUp(t, otherFileSystem);
  writeFileSync(join(inputs, 'one'), 'one');
  writeFileSync(join(inputs, 'list'), 'one\n');
  const source = { kind: 'list', path: join(inputs, 'list') } as const;
  await collect(corpus(source).scan(one));
  const id = sha256('one');
  const item = { id, name: 'one', adopted: false, stored: true };
  const whole = await corpus(source).open(item);
  assert.ok('path' in whole && whole.path.startsWith(directory));
  const { path: stored } = whole;
  writeFileSync(stored, 'two');
  const opened = corpus(source).open(item);
  await assert.rejects(opened, { code: 'E_RECORD', message: new RegExp(`^${stored} is damaged`) });
  await collect(corpus(source).scan(one));
  assert.deepEqual(await corpus(source).open(item), whole);
});

test('a changed input is reported with its new content, and a removed one as missing', async (t) => {
  const { inputs, corpus } = setUp(t);
  writeFileSync(join(inputs, 'a'), 'before');
  const source = { kind: 'directory', path: inputs } as const;
  const item = { id: sha256('before'), name: 'a', adopted: false };
  assert.deepEqual(await corpus(source).open(item), { path: join(inputs, 'a') });
  writeFileSync(join(inputs, 'a'), 'after!');
  const changed = await corpus(source).open(item);
  assert.deepEqual(changed, { changed: { name: 'a', id: sha256('after!'), bytes: 6 } });
  rmSync(join(inputs, 'a'));
  const gone = await corpus(source).open(item);
  assert.ok('missing' in gone);
  golden(t, gone.missing);
});

test('a large input file is hashed correctly as a stream', async (t) => {
  const { inputs, corpus } = setUp(t);
  const large = Buffer.alloc(3_000_001, 'flockstep');
  writeFileSync(join(inputs, 'large'), large);
  writeFileSync(join(inputs, 'page'), large.subarray(0, 64 * 1024));
  const entries = await collect(corpus({ kind: 'directory', path: inputs }).scan(one));
  assert.deepEqual(
    entries.map((entry) => (entry.kind === 'input' ? entry.input.id : entry.text)),
    [sha256(large), sha256(large.subarray(0, 64 * 1024))],
  );
});

test('a file reachable through several input paths is listed once', async (t) => {
  const { root, inputs, corpus } = setUp(t);
  const [link, list] = [join(root, 'link'), join(root, 'list')];
  writeFileSync(join(inputs, 'one'), '1');
  symlinkSync(inputs, link);
  writeFileSync(list, 'inputs/one\nlink/one\n');
  for (const paths of [[list], [link, list], [inputs, link]])
    assert.equal(
      (await collect(corpus(parseInputSources(paths)).scan(one))).length,
      1,
      paths.join(),
    );
});
