/**
 * Tests which inputs each master finds, how they are named, and which are rejected. Each test is
 * named after the problem that it guards against.
 */
import assert from 'node:assert/strict';
import {
  chmodSync,
  chownSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseInputSources } from '../../../src/host/inputs/files/source.ts';
import type { FoundInput, ScanEntry } from '../../../src/base/ports/inputs.ts';
import { contentDigest } from '../../../src/base/records/content.ts';
import { failsWith } from '../../support/fs.ts';
import { goldenError } from '../../support/golden.ts';
import { ALL, fixture, namesOf, put, refusedIn, scan, taken } from '../support/inputs.ts';

const NOBODY = 65_534;

const numbered = (count: number): Record<string, string> =>
  Object.fromEntries(Array.from({ length: count }, (_, index) => [`f${index}`, `${index}`]));

test("a file missing from one master's listing does not cause other inputs to be skipped", async (t) => {
  const { inputs, corpus } = fixture(t);
  put(inputs, numbered(40));
  const first = namesOf(await scan(corpus(), { rank: 0, size: 2 }));
  const [lost = ''] = namesOf(await scan(corpus(), { rank: 1, size: 2 }));
  rmSync(join(inputs, lost));
  const second = namesOf(await scan(corpus(), { rank: 1, size: 2 }));
  assert.deepEqual(
    [...first, ...second, lost].toSorted(),
    Object.keys(numbered(40)).toSorted(),
    'nothing but what a single master could not see',
  );
});

test('a filtered rescan of the inputs passes each name to the filter once, and returns only the files that it accepts', async (t) => {
  const { inputs, corpus } = fixture(t);
  put(inputs, { ...numbered(20), 'deep/er': 'x', large: 'x'.repeat(101), '.hidden': 'x' });
  const master = corpus(undefined, { itemBytesMax: 100 });
  assert.equal(refusedIn(await scan(master, { rank: 0, size: 1 })).length, 1);
  put(inputs, { late: 'late' });
  const asked: string[] = [];
  const only = (name: string): boolean => {
    asked.push(name);
    return name === 'late' || name === 'deep/er' || name === 'large';
  };
  const again = await scan(master, { ...ALL, only });
  assert.deepEqual(namesOf(again), ['deep/er', 'late']);
  assert.deepEqual(refusedIn(again), [], 'a refusal is told once');
  const wanted = [...Object.keys(numbered(20)), 'deep/er', 'large', 'late'];
  assert.deepEqual(asked.toSorted(), wanted.toSorted());
});

test('a file rejected by both the scan and the rescan is reported only once across masters', async (t) => {
  const { inputs, corpus } = fixture(t);
  put(inputs, Object.fromEntries(Object.keys(numbered(12)).map((name) => [name, 'x'.repeat(101)])));
  const reported = [];
  for (const rank of [0, 1, 2]) {
    const master = corpus(undefined, { itemBytesMax: 100 });
    reported.push(...refusedIn(await scan(master, { rank, size: 3 })));
    reported.push(...refusedIn(await scan(master, { ...ALL, only: () => true })));
  }
  assert.equal(reported.length, 12);
});

test('only the root master reads an input list, and rescans do not reread it', async (t) => {
  const { root, inputs, corpus } = fixture(t);
  put(inputs, { a: 'a' });
  put(root, { list: 'in/a\nin/gone\n' });
  const [root0, other] = [corpus(join(root, 'list')), corpus(join(root, 'list'))];
  assert.equal((await scan(root0, { rank: 0, size: 2 })).length, 2);
  assert.equal((await scan(other, { rank: 1, size: 2 })).length, 0);
  for (const master of [root0, other])
    assert.deepEqual(await scan(master, { ...ALL, only: (name) => name !== 'in/a' }), []);
});

test('adding, removing or replacing files during a scan does not affect the other inputs', async (t) => {
  const { inputs, corpus } = fixture(t);
  put(inputs, { ...numbered(30), 'gone/x': 'x', 'z/last': 'z' });
  symlinkSync('nowhere', join(inputs, 'dangling'));
  const entries: ScanEntry[] = [];
  for await (const entry of corpus().scan(ALL)) {
    if (entries.length === 0) {
      rmSync(join(inputs, 'f9'));
      rmSync(join(inputs, 'gone'), { recursive: true });
      put(inputs, { new: 'new', f8: 'other' });
      rmSync(join(inputs, 'f7'));
      mkdirSync(join(inputs, 'f7'));
    }
    entries.push(entry);
  }
  const names = Object.keys(numbered(30)).filter((name) => name !== 'f9' && name !== 'f7');
  assert.deepEqual(namesOf(entries).toSorted(), [...names, 'z/last'].toSorted());
  assert.deepEqual(refusedIn(entries).toSorted(), [
    'dangling: does not exist',
    'f7: is not a regular file',
  ]);
  const replaced = taken(entries).find(({ name }) => name === 'f8');
  assert.equal(replaced?.id, contentDigest(Buffer.from('other')));
});

test('a missing input does not resolve to a file of the same name in the working directory', async (t) => {
  const { root, inputs, corpus } = fixture(t);
  put(inputs, { a: 'a' });
  const [found] = taken(await scan(corpus()));
  const item = { id: found?.id ?? '', name: 'a', adopted: false };
  rmSync(join(inputs, 'a'));
  put(root, { a: 'other' });
  const before = process.cwd();
  t.after(() => process.chdir(before));
  process.chdir(root);
  assert.ok('missing' in (await corpus().open(item)));
  put(root, { a: 'a' });
  assert.deepEqual(
    await corpus().open(item),
    { path: join(root, 'a') },
    'a list may have named it',
  );
});

test('listed files with the same content and base name are distinguished by path', async (t) => {
  const { inputs, corpus } = fixture(t);
  put(inputs, { 'caseA/config.ini': 'same', 'caseB/config.ini': 'same', 'ü/x': 'x' });
  const list = ['caseA/config.ini', `${inputs}/caseB/config.ini`, './ü/../ü//x'].join('\n');
  put(inputs, { list });
  const entries = await scan(corpus(join(inputs, 'list')));
  assert.deepEqual(namesOf(entries), ['caseA/config.ini', `${inputs}/caseB/config.ini`, 'ü/x']);
});

test('overlapping inputs yield each file once, under a name that later runs can open', async (t) => {
  const { root, corpus } = fixture(t);
  put(root, { 'in/x': '1', 'b/x': '2', 'b/c/y': '3', 'l/list': 'only\n../b/x\n', 'l/only': '4' });
  const inputs = ['in', 'b/', 'b/c', './in', 'l/list'].map((name) => `${root}/${name}`);
  const entries = await scan(corpus(inputs));
  const names = ['in/x', 'b/c/y', 'b/x', 'l/only'].map((name) => `${root}/${name}`);
  assert.deepEqual(namesOf(entries), names);
  for (const { id, name, stored = false } of taken(entries)) {
    const opened = await corpus(inputs).open({ id, name, stored, adopted: false });
    assert.ok('path' in opened, `${name}: ${JSON.stringify(opened)}`);
    assert.equal(contentDigest(readFileSync(opened.path)), id);
  }
  assert.deepEqual(namesOf(await scan(corpus([`${root}/in`]))), ['x'], 'one is as ever');
});

test('with several relative inputs, item names are prefixed with the path as typed', async (t) => {
  const { root } = fixture(t);
  put(root, { 'in/x': '1', 'b/x': '2' });
  const before = process.cwd();
  t.after(() => process.chdir(before));
  process.chdir(root);
  const sources = parseInputSources(['./in', 'b', '.']);
  assert.deepEqual(
    sources.map((source) => ('prefix' in source ? source.prefix : null)),
    ['in/', 'b/', ''],
  );
});

test("the input scan skips other jobs' directories, whatever their names, with a single notice", async (t) => {
  const { inputs, corpus, remarks } = fixture(t);
  const item = 'ab'.repeat(32);
  put(inputs, {
    'o1/.flockstep/flockstep.json': '{"schema":"flockstep-directory-v1"}\n',
    'o1/files/ab/x': 'no input',
    'o2/.flockstep-stage/x': '',
    'o2/report.json': 'no input',
    [`deep/o3/results/ab/${item}.json`]: '{"schema":"flockstep-result-v1"}',
    'job/flockstep.json': '{"schema":"flockstep-directory-v1"}',
    'job/epochs/x': 'no input',
    // These resemble a job's files, but belong to the user.
    'mine/results/ab/x': 'input',
    [`mine/results/cd/${'cd'.repeat(32)}.json`]: '{}',
    'other/flockstep.json': '{}',
    'other/files/x': 'input',
  });
  const master = corpus();
  assert.deepEqual(namesOf(await scan(master)), [
    'mine/results/ab/x',
    `mine/results/cd/${'cd'.repeat(32)}.json`,
    'other/files/x',
    'other/flockstep.json',
  ]);
  await scan(master);
  assert.equal(remarks.length, 1, remarks.join('; '));
  assert.match(remarks[0] ?? '', /skipped 4 directories .*o1/);
  assert.equal(namesOf(await scan(corpus(join(inputs, 'o1')))).length, 1, 'named, it is an input');
});

/** Runs `work` as an unprivileged user, so that file permissions apply. */
const asNobody = async <T>(owned: string, work: () => Promise<T>): Promise<T> => {
  if (process.getuid?.() !== 0) return work();
  chownSync(owned, NOBODY, NOBODY);
  process.seteuid?.(NOBODY);
  try {
    return await work();
  } finally {
    process.seteuid?.(0);
  }
};

test('unreadable or overly deep directories are rejected, and the remaining inputs are still found', async (t) => {
  const { root, inputs, corpus, remarks } = fixture(t);
  put(inputs, { a: 'a', 'shut/x': 'x', '.git/x': '', '.env': '', 'sub/.x': '' });
  const half = `/${'d'.repeat(200)}`.repeat(11);
  mkdirSync(join(inputs, 'deep', half), { recursive: true });
  mkdirSync(join(root, 'rest', half), { recursive: true });
  renameSync(join(root, 'rest'), join(inputs, 'deep', half, 'rest'));
  chmodSync(join(inputs, 'shut'), 0);
  let entries: ScanEntry[];
  try {
    entries = await asNobody(root, () => scan(corpus()));
  } finally {
    // Move the subtree back, because a path that is too long to open is also too long to remove.
    renameSync(join(inputs, 'deep', half, 'rest'), join(root, 'rest'));
    chmodSync(join(inputs, 'shut'), 0o700);
  }
  assert.deepEqual(namesOf(entries), ['a']);
  const [deep = '', shut, ...others] = refusedIn(entries);
  assert.match(deep, /^deep\/d+…d+: /);
  assert.ok(deep.length < 500, 'pages of it help nobody');
  assert.equal(shut, 'shut: is a directory that cannot be listed: EACCES');
  assert.deepEqual(others, []);
  assert.deepEqual(remarks, ['hidden files and directories skipped: 3']);
});

test('files with non-UTF-8 names become distinct, readable inputs', async (t) => {
  const { inputs, corpus } = fixture(t);
  const odd = (...parts: (string | number)[]): Buffer =>
    Buffer.concat(
      parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : Buffer.from([part]))),
    );
  writeFileSync(odd(`${inputs}/é`, 0xff), 'bytes');
  writeFileSync(odd(`${inputs}/é`, 0xfe), 'bytes');
  writeFileSync(odd(`${inputs}/é\\xff`), 'text');
  writeFileSync(odd(`${inputs}/plain\\x2d`), 'text');
  mkdirSync(odd(`${inputs}/d`, 0xe9));
  writeFileSync(odd(`${inputs}/d`, 0xe9, '/x'), 'below');
  const entries = await scan(corpus());
  const found = Object.fromEntries(
    taken(entries).map(({ name, stored }) => [name, stored ?? false]),
  );
  assert.deepEqual(found, {
    'd\\xe9/x': true,
    'plain\\x2d': false,
    'é\\x5cxff': true,
    'é\\xfe': true,
    'é\\xff': true,
  });
  for (const { id, name, stored = false } of taken(entries)) {
    const opened = await corpus().open({ id, name, stored, adopted: false });
    assert.ok('path' in opened && contentDigest(readFileSync(opened.path)) === id, `${name}`);
  }
  writeFileSync(join(inputs, '..', 'list'), odd('in/é', 0xff, '\nin/d', 0xe9, '/x\n'));
  const listed = await scan(corpus(join(inputs, '..', 'list')));
  assert.deepEqual(namesOf(listed), ['in/é\\xff', 'in/d\\xe9/x']);
});

test('an input file that is not a list of paths is rejected with a short one-line error', async (t) => {
  const { root, corpus } = fixture(t);
  const long = 'x'.repeat(70_000);
  put(root, { long, late: `in\n${long}\n`, 'in/a': 'a' });
  writeFileSync(join(root, 'binary'), Buffer.from([0x7f, 0x45, 0x4c, 0x46, 0, 0xff, 0, 10, 0x61]));
  const noList = failsWith('E_USAGE', /^[^\n]{1,300}: not a list of paths \([^\n]{1,120}$/);
  for (const name of ['long', 'binary']) assert.throws(() => corpus(join(root, name)), noList);
  await assert.rejects(scan(corpus(join(root, 'late'))), noList);
  const device = goldenError(t, 'E_USAGE');
  assert.throws(() => corpus('/dev/zero'), device);
  assert.throws(() => corpus(['/dev/zero', root]), device);
  assert.deepEqual(await scan(corpus('/dev/null')), [], 'an empty list');
});

test('a file listed many times becomes a single input', async (t) => {
  const { root, inputs, corpus } = fixture(t);
  put(inputs, { a: 'a' });
  put(root, { list: `in/a\n./in/a\n${inputs}/a\n`.repeat(30_000) });
  assert.deepEqual(namesOf(await scan(corpus(join(root, 'list')))), ['in/a']);
});

test('a watched fuzzer queue file keeps its original content even if it is rewritten later', async (t) => {
  const { inputs, corpus } = fixture(t);
  const name = 'fuzzer/queue/id:000007,src:000001';
  put(inputs, { [name]: 'before', 'fuzzer/fuzzer_stats': '', plain: 'before' });
  const ending = new AbortController();
  const master = corpus(undefined, { watch: true });
  const found = new Map<string | null, FoundInput>();
  for await (const entry of master.scan({ ...ALL, signal: ending.signal })) {
    if (entry.kind === 'input') found.set(entry.input.name, entry.input);
    if (found.size === 2) ending.abort();
  }
  const id = contentDigest(Buffer.from('before'));
  const facts = { id, bytes: 6, stored: true };
  assert.deepEqual(found.get(name), { name, origin: `in/${name}`, ...facts, oncePerContent: true });
  const watchedNs = String(statSync(join(inputs, 'plain'), { bigint: true }).ctimeNs);
  assert.deepEqual(found.get('plain'), { name: 'plain', origin: 'in/plain', ...facts, watchedNs });
  rmSync(join(inputs, name));
  put(inputs, { [name]: 'trimmed' });
  // Items recorded by earlier releases lack the `stored` flag.
  for (const more of [{ stored: true }, {}]) {
    const opened = await master.open({ id, name, adopted: false, ...more });
    assert.ok('path' in opened);
    assert.equal(readFileSync(opened.path, 'utf8'), 'before');
    assert.ok(realpathSync(opened.path).includes('/job/'));
  }
});

test('symlink chains are followed, and symlink loops are reported', async (t) => {
  const { inputs, corpus } = fixture(t);
  put(inputs, { file: 'text' });
  symlinkSync('file', join(inputs, 'link'));
  symlinkSync('link', join(inputs, 'chain'));
  symlinkSync('loop', join(inputs, 'loop'));
  const entries = await scan(corpus());
  assert.deepEqual(namesOf(entries).toSorted(), ['chain', 'file', 'link']);
  assert.deepEqual(refusedIn(entries), ['loop: is a loop of symbolic links']);
});

test('a JSON file that is taken for a list suggests passing its directory', async (t) => {
  const { root, corpus } = fixture(t);
  put(root, { 'seed.json': '{"a": 1, "b": 2}\n' });
  assert.match(JSON.stringify(await scan(corpus(join(root, 'seed.json')))), /pass its directory/);
});
