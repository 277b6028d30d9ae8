/**
 * Tests input lists in the various formats that users save, and how their lines are interpreted.
 * Each test is named after the problem that it guards against.
 */
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { splitListLines } from '../../../src/host/inputs/lists/lines.ts';
import { directoryContent } from '../../../src/base/records/items/item-key.ts';
import { golden } from '../../support/golden.ts';
import { ALL, fixture, namesOf, put, refusedIn, scan, taken } from '../support/inputs.ts';

const NAMES = ['in/a', 'in/two words', 'in/é'];

/** Creates three files, and a list file with the given content. */
const withList = (t: TestContext, bytes: Uint8Array | string) => {
  const place = fixture(t);
  put(place.root, Object.fromEntries(NAMES.map((name) => [name, name])));
  const list = join(place.root, 'list');
  writeFileSync(list, bytes);
  return { ...place, list };
};

const utf16 = (text: string, { mark = '\ufeff', isSwapped = false } = {}): Buffer => {
  const bytes = Buffer.from(mark + text, 'utf16le');
  return isSwapped ? bytes.swap16() : bytes;
};

const lines = (end: string): string => NAMES.map((name) => name + end).join('');

const SAVED: Readonly<Record<string, Uint8Array | string>> = {
  'without a final newline': NAMES.join('\n'),
  'saved by Notepad, with a byte order mark and CRLF': `\ufeff${lines('\r\n')}`,
  'written by PowerShell in UTF-16': utf16(lines('\r\n')),
  'in big-endian UTF-16': utf16(lines('\n'), { isSwapped: true }),
  'with classic Mac (CR) line endings': lines('\r'),
  'with mixed line endings': 'in/a\r\nin/two words\nin/é\r\n',
  'written by find -print0': lines('\0'),
  'with trailing whitespace and blank lines': `\n  \t\n${lines(' \t\n')}\n\r\n`,
};

for (const [title, bytes] of Object.entries(SAVED))
  test(`every path is read correctly from an input list ${title}`, async (t) => {
    const { corpus, list } = withList(t, bytes);
    const entries = await scan(corpus(list));
    assert.deepEqual(refusedIn(entries), []);
    assert.deepEqual(namesOf(entries), NAMES);
  });

test('a list in UTF-16 without a byte order mark is refused, not split at its NULs', (t) => {
  for (const isSwapped of [false, true]) {
    const { corpus, list } = withList(t, utf16('in/a\n', { mark: '', isSwapped }));
    assert.throws(() => corpus(list), { code: 'E_USAGE' });
  }
});

test('splitting an input list into lines strips each LF, CRLF or NUL terminator', () => {
  const reported = (text: string): string[] =>
    [...splitListLines(Buffer.from(text))].map(
      ({ bytes, number }) => `${number} ${bytes.toString()}`,
    );
  assert.deepEqual(reported('a \r\n\r\nb\n'), ['1 a ', '3 b']);
  assert.deepEqual(reported('a\n\0b\0'), ['1 a\n', '2 b']);
});

test('a NUL-separated list of one-character names is not mistaken for UTF-16', async (t) => {
  const { root, corpus } = fixture(t);
  put(root, { 1: 'one', 2: 'two', 3: 'three', list: '1\x002\x003\0' });
  assert.deepEqual(namesOf(await scan(corpus(join(root, 'list')))), ['1', '2', '3']);
});

test('with --null, names may contain any character and the text is not validated', async (t) => {
  const { root, corpus } = fixture(t);
  const names = ['new\nline', 'bell\x07', 'return\r', ' blanks '];
  put(root, Object.fromEntries(names.map((name) => [name, name])));
  writeFileSync(join(root, 'list'), names.map((name) => `${name}\0`).join(''));
  const master = corpus(join(root, 'list'), { isNull: true });
  assert.deepEqual(namesOf(await scan(master)), names);
});

test('trailing whitespace in a listed name is preserved if a file with that exact name exists', async (t) => {
  const { root, corpus } = fixture(t);
  put(root, { a: 'short', 'a ': 'long', 'Icon\r': 'mac', list: 'a \nIcon\r\na\n' });
  assert.deepEqual(namesOf(await scan(corpus(join(root, 'list')))), ['a ', 'Icon\r', 'a']);
});

test('a listed path that does not exist is reported with its line number and a hint, and the rest still run', async (t) => {
  const wrong: Readonly<Record<string, RegExp>> = {
    path: /a header/,
    '"in/a"': /quotes/,
    '~/in/a': /"~"/,
    '# in/a': /comments/,
    'in/a,3': /--table/,
    'in/a\t3': /--table/,
    'in/*': /--include/,
    17: /--each-line/,
    [`in/${'x'.repeat(300)}`]: /^/,
    'in/gone': /^/,
  };
  const { corpus, list, root } = withList(t, [...Object.keys(wrong), 'in/a', ''].join('\n'));
  const entries = await scan(corpus(list));
  assert.deepEqual(namesOf(entries), ['in/a']);
  const refused = entries.flatMap((entry) => (entry.kind === 'refused' ? [entry] : []));
  assert.equal(refused.length, Object.keys(wrong).length);
  const typed = readFileSync(list, 'utf8').split('\n');
  for (const { name, text } of refused) {
    const at = typed.indexOf(name);
    const reported = `does not exist (line ${at + 1} of ${list}; looked for ${root}/${name}`;
    assert.ok(text.startsWith(reported.slice(0, 150)), text);
    assert.ok(text.length < 1000, 'pages of it help nobody');
    assert.match(text, wrong[name] ?? /none/);
    assert.doesNotMatch(text, /\n/);
  }
});

test('a listed path is resolved relative to the list, then to the working directory', async (t) => {
  const { root, corpus } = fixture(t);
  put(root, { 'lists/beside': '1', 'i/a': '2', both: 'far', 'lists/both': 'near' });
  put(root, { 'lists/l': 'beside\ni/a\nboth\ngone\n' });
  const before = process.cwd();
  t.after(() => process.chdir(before));
  process.chdir(root);
  const master = corpus('lists/l');
  const entries = await scan(master);
  assert.deepEqual(namesOf(entries), ['beside', 'i/a', 'both']);
  assert.deepEqual(
    refusedIn(entries).map((text) => text.split(':')[0]),
    ['gone'],
  );
  golden(t, refusedIn(entries).join('\n'));
  const contents: string[] = [];
  for (const { id, name } of taken(entries)) {
    const opened = await master.open({ id, name, adopted: false });
    assert.ok('path' in opened);
    contents.push(readFileSync(opened.path, 'utf8'));
  }
  assert.deepEqual(contents, ['1', '2', 'near']);
});

test('a listed file is opened in place, and a master that cannot see it leaves it to others', async (t) => {
  const { root, inputs, corpus } = fixture(t);
  put(inputs, { 'x.gz': 'packed' });
  put(root, { list: 'in/x.gz\n', 'other/list': '' });
  const [found] = taken(await scan(corpus(join(root, 'list'))));
  assert.ok(found?.stored === undefined);
  const item = { id: found?.id ?? '', name: 'in/x.gz', adopted: false };
  assert.deepEqual(await corpus(join(root, 'list')).open(item), { path: join(inputs, 'x.gz') });
  const opened = await corpus(join(root, 'other', 'list')).open(item);
  assert.ok('missing' in opened && opened.missing.includes(`${root}/other/in/x.gz`));
  put(inputs, { 'x.gz': 'changed' });
  const changed = await corpus(join(root, 'list')).open(item);
  assert.ok('changed' in changed && changed.changed.name === 'in/x.gz');
});

test('a listed directory is identified by its path, not its contents', async (t) => {
  const { root, corpus } = fixture(t);
  put(root, { 'cases/a/config': 'same', 'cases/b/config': 'same', list: 'cases/a/\ncases/b\n' });
  const master = corpus(join(root, 'list'));
  const found = taken(await scan(master));
  assert.deepEqual(
    found.map(({ name, id }) => [name, id]),
    ['cases/a', 'cases/b'].map((name) => [name, directoryContent(`${basename(root)}/${name}`)]),
  );
  put(root, { 'cases/a/result': 'new', list: 'cases/a\ncases/b/\n' });
  assert.deepEqual(taken(await scan(corpus(join(root, 'list')))), found);
  const [first] = found;
  const item = {
    id: first?.id ?? '',
    name: 'cases/a',
    origin: first?.origin ?? '',
    adopted: false,
  };
  assert.deepEqual(await master.open(item), { path: join(root, 'cases', 'a') });
  rmSync(join(root, 'cases', 'a'), { recursive: true });
  assert.ok('missing' in (await master.open(item)));
});

test("a job's output directory is skipped if it appears in an input list", async (t) => {
  const { root, corpus, remarks } = fixture(t);
  put(root, { list: 'in\nout\nolder\n', 'older/.flockstep-stage/x': '' });
  assert.deepEqual(namesOf(await scan(corpus(join(root, 'list')))), ['in']);
  assert.deepEqual(
    remarks.toSorted(),
    ['older', 'out'].map((name) => `skipped a job directory: ${name}`),
  );
});

test("a stored copy keeps the input's base name, with invalid UTF-8 escaped", async (t) => {
  const { root, corpus } = fixture(t);
  const odd = Buffer.concat([Buffer.from(`${root}/in/x`), Buffer.from([0xff]), Buffer.from('.gz')]);
  writeFileSync(odd, 'odd');
  const [found] = taken(await scan(corpus()));
  const { id = '', name = '', stored = false } = found ?? {};
  const opened = await corpus().open({ id, name, stored, adopted: false });
  assert.ok('path' in opened);
  assert.equal(basename(opened.path), 'x\\xff.gz');
});

const places = (entries: Awaited<ReturnType<typeof scan>>): string[] =>
  taken(entries).map(({ name, parameters }) => `${parameters?.[0]?.value} ${name}`);

test('inputs are numbered by name within directories, then by line within lists', async (t) => {
  const { root, inputs, corpus } = fixture(t);
  put(inputs, { b: 'b', a: 'a', 'c/d': 'd' });
  put(root, { z: 'z', y: 'y', list: 'z\ngone\ny\nz\n' });
  const both = () => corpus([inputs, join(root, 'list')]);
  const reported = ['1 in/a', '2 in/b', '3 in/c/d', '4 z', '6 y'].map((text) => text.split(' '));
  assert.deepEqual(
    places(await scan(both())),
    reported.map(([place, name]) => `${place} ${root}/${name}`),
  );
  const shared = [];
  for (const rank of [0, 1]) shared.push(...places(await scan(corpus(), { rank, size: 2 })));
  assert.deepEqual(shared.toSorted(), ['1 a', '2 b', '3 c/d'], 'whoever looks');
});

test("new inputs are numbered after the job's existing items", async (t) => {
  const { inputs, corpus } = fixture(t);
  put(inputs, { a: 'a', b: 'b', c: 'c', d: 'd' });
  const known = { count: 2, has: (name: string) => name === 'b' || name === 'd' };
  const added = places(await scan(corpus(), { ...ALL, known })).filter((reported) =>
    /[ac]$/.test(reported),
  );
  assert.deepEqual(added, ['3 a', '4 c']);
});
