/**
 * Tests the items created from lines, tables and combinations: their names, and which input is
 * rejected.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createWriteStream, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { test } from 'node:test';
import { Values } from '../../../src/host/inputs/values/value-inputs.ts';
import {
  Combinations,
  indexOfSourceMarker,
  parseValueSources,
} from '../../../src/base/records/items/combinations.ts';
import { failsWith } from '../../support/fs.ts';
import { golden, goldenError } from '../../support/golden.ts';
import { fixture, linesNamedIn, look, utf16, type Seen } from '../support/values.ts';

const namesOf = ({ items }: Seen): (string | null)[] => items.map(({ name }) => name);

test('line endings and encodings do not change the items', async (t) => {
  const { lines } = fixture(t);
  const clean = await lines('über a\n/x/y z\n');
  assert.deepEqual(namesOf(clean), ['über a', '/x/y z']);
  const texts = {
    'CR LF': 'über a\r\n/x/y z\r\n',
    CR: 'über a\r/x/y z\r',
    'no end': 'über a\n/x/y z',
    'empty lines and blanks at ends': '\nüber a  \n \t\n/x/y z\n\n',
    'UTF-8 with a mark': '\uFEFFüber a\n/x/y z\n',
    'UTF-16': utf16('über a\r\n/x/y z\r\n'),
    'UTF-16, the other order': utf16('über a\r\n/x/y z\r\n', true),
    'UTF-16 with a stray byte': Buffer.concat([utf16('über a\r\n/x/y z\r\n'), Buffer.from('\n')]),
    'Windows-1252': Buffer.from('über a\r\n/x/y z\r\n', 'latin1'),
  };
  for (const [how, text] of Object.entries(texts)) {
    const { items } = await lines(text);
    assert.deepEqual(
      items.map(({ name, id }) => [name, id]),
      clean.items.map(({ name, id }) => [name, id]),
      how,
    );
  }
  await assert.rejects(lines(Buffer.from('efbbbffc0a', 'hex')), failsWith('E_USAGE', /line 1/));
  const { remarks, rows } = await lines(Buffer.from([0x80, 0x92, 0x0a]));
  assert.deepEqual(rows, ['€’']);
  golden(t, remarks.join());
});

test('NUL-terminated values may contain newlines and trailing spaces', async (t) => {
  const { lines } = fixture(t);
  assert.deepEqual((await lines('a\nb \0\0c\0', true)).rows, ['a\nb ', 'c']);
  await assert.rejects(lines('a\0b\0'), failsWith('E_USAGE', /f: .*--null/));
});

test('an overlong line is rejected with its line number, and the other lines are still read', async (t) => {
  const { lines } = fixture(t);
  const { rows, refused } = await lines(`a\n\n${'é'.repeat(65_528)}\n${'y'.repeat(131_055)}\n`);
  assert.deepEqual(
    rows.map(({ length }) => length),
    [1, 131_055],
  );
  assert.deepEqual(linesNamedIn(refused), [3]);
  golden(t, refused.join());
});

test('duplicate lines become separate items with distinct names and numbers', async (t) => {
  const { lines } = fixture(t);
  const { items } = await lines('a\na (2)\na\na\n');
  assert.deepEqual(
    items.map(({ name }) => name),
    ['a', 'a (2)', 'a (3)', 'a (4)'],
  );
  assert.equal(new Set(items.map(({ id }) => id)).size, 2, 'a and "a (2)"');
  const places = items.map(({ parameters = [] }) => parameters[0]);
  assert.deepEqual(places[3], { name: '#', value: '4' });
});

const CLEAN = 'solver,alpha,note\nminisat,007,"a, b"\nkissat,1e3,2024-01-02\n';
const CLEAN_ROWS = ['minisat|007|a, b', 'kissat|1e3|2024-01-02'];

test('CSV with a sep= line and JSON Lines with reordered keys yield the same items as plain CSV', async (t) => {
  const { table } = fixture(t);
  const clean = await table(CLEAN);
  assert.deepEqual(clean.rows, CLEAN_ROWS);
  assert.deepEqual(clean.remarks, ['columns of f: solver, alpha, note']);
  const semicolons = 'solver;alpha;note\nminisat;007;a, b\nkissat;1e3;2024-01-02\n';
  const texts = {
    'the line of Excel': `sep=;\r\n${semicolons}`,
    'JSON Lines':
      '{"solver":"minisat","alpha":007,"note":"a, b"}\n\n{"note":"2024-01-02","solver":"kissat","alpha":1e3}\n',
  };
  for (const [how, text] of Object.entries(texts)) {
    const { items, rows } = await table(text);
    assert.deepEqual(rows, CLEAN_ROWS, how);
    assert.deepEqual(
      items.map(({ id }) => id),
      clean.items.map(({ id }) => id),
      how,
    );
  }
});

test('commas are not treated as separators in semicolon-separated or single-column tables', async (t) => {
  const { table } = fixture(t);
  assert.deepEqual((await table('a;b\n1,5;2\n2,5;3\n')).rows, ['1,5|2', '2,5|3']);
  const commas = 'x, in mm;y, in mm\n1,5;2,5\n3,5;4,5\n';
  assert.deepEqual((await table(commas)).rows, ['1,5|2,5', '3,5|4,5']);
  assert.deepEqual((await table('alpha\n0,5\n0,75\n')).rows, ['0,5', '0,75']);
  assert.deepEqual((await table('word\nfoo\nbar, baz\nqux\n')).rows, ['foo', 'bar, baz', 'qux']);
});

test('quoted cells may contain separators, quotes and newlines', async (t) => {
  const { table } = fixture(t);
  const { rows, refused } = await table('a,b\r\n"x\r\ny, ""z""",1\r\n1,2,3\r\n');
  assert.deepEqual(rows, ['x\r\ny, "z"|1']);
  assert.deepEqual(linesNamedIn(refused), [4]);
  golden(t, refused.join());
});

test('title rows above a table are skipped with a notice, or rejected if ambiguous', async (t) => {
  const { table } = fixture(t);
  const padded = await table('Sweep of March,,\n,,\na,b,c\n1,2,3\n');
  assert.deepEqual(padded.rows, ['1|2|3']);
  assert.deepEqual(linesNamedIn(padded.remarks), [3]);
  golden(t, padded.remarks.join('\n'));
  assert.deepEqual((await table('Sweep of March\n\na,b,c\n1,2,3\n')).rows, ['1|2|3']);
  const refusals: string[] = ['Sweep of March\na,b,c\n1,2,3\n', 'Date:,2024,\na,b,c\n1,2,3\n'];
  for (const text of refusals) await assert.rejects(table(text), goldenError(t, 'E_USAGE'), text);
});

test('an ambiguous table is rejected with its line number', async (t) => {
  const { table } = fixture(t);
  const refusals: string[] = [
    'a,b\n1,2,3\n',
    'x.cnf,10\ny.cnf,20\n',
    '1\n2\n',
    'a,b\n1,"2\n3,4\n',
    '#,b\n1,2\n',
    '',
    '[{"a":1}]\n',
    '# made by x\n{"a":1}\n',
    'a\0b\n',
  ];
  for (const text of refusals) await assert.rejects(table(text), goldenError(t, 'E_USAGE'), text);
  const mixed = Buffer.concat([Buffer.from('a,b\né,1\n'), Buffer.from('é,2\n', 'latin1')]);
  await assert.rejects(table(mixed), goldenError(t, 'E_USAGE'));
});

test('an unnamed index column becomes {1}, and empty cells are reported', async (t) => {
  const { table } = fixture(t);
  const { items, remarks } = await table(',a,b\n0,5,6\n1,7,8\nTotal,12,\n');
  assert.deepEqual(items[0]?.parameters, [
    { name: '#', value: '1' },
    { name: '1', value: '0' },
    { name: 'a', value: '5' },
    { name: 'b', value: '6' },
  ]);
  assert.deepEqual(linesNamedIn(remarks), [4]);
  golden(t, remarks.join('\n'));
});

test('JSON Lines numbers keep their original text, and nested values are passed as JSON', async (t) => {
  const { table } = fixture(t);
  const first = '{"a":1.50,"b":[1.0,"x"],"c":null,"d":true}';
  const { rows, refused } = await table(`${first}\n{"a":12345678901234567890}\n{"a":\n`);
  assert.deepEqual(rows, ['1.50|[1.0,"x"]||true', '12345678901234567890|||']);
  assert.deepEqual(linesNamedIn(refused), [3]);
  golden(t, refused.join());
});

test('columns that the command uses but the table lacks are reported', async (t) => {
  const { table } = fixture(t);
  const meant = table('Solver,x\na,1\n', ['p', '{solver}']);
  await assert.rejects(meant, goldenError(t, 'E_USAGE'));
  const decomposed = table('Gro\u0308sse,x\na,1\n', ['p', '{Gr\u00f6sse}']);
  await assert.rejects(decomposed, { code: 'E_USAGE', message: /accents/ });
  const hidden = table('out,x\na,1\n', ['p', '{out}']);
  await assert.rejects(hidden, goldenError(t, 'E_USAGE'));
  const { remarks } = await table('a,b\n1,2\n', ['{a}', '${c}', "awk '{print $1}'", '{d/.}{name}']);
  assert.deepEqual(
    remarks.slice(1).map((text) => /\{.*?\}/.exec(text)?.[0]),
    ['{name}'],
  );
  golden(t, remarks.slice(1).join('\n'));
});

test('inserting or reordering table rows does not change the IDs of existing items', async (t) => {
  const { table } = fixture(t);
  const ids = ({ items }: Seen): string[] => items.map(({ id }) => id);
  const before = ids(await table('a,b\n1,2\n3,4\n'));
  const after = ids(await table('a,b\n9,9\n3,4\n1,2\n'));
  assert.deepEqual(after.slice(1).toSorted(), before.toSorted());
  assert.notDeepEqual(ids(await table('a,c\n1,2\n3,4\n')), before, 'another column');
});

const combined = (words: string): string[] => {
  const sources = parseValueSources(words.split(' ')).map(({ isLinked, from }) => {
    assert.ok('words' in from);
    return { isLinked, values: from.words };
  });
  const combinations = new Combinations(sources);
  return Array.from({ length: combinations.size }, (_, at) => combinations.at(at).join(''));
};

// The expected values are the output of GNU parallel 20221122 for the same arguments.
test("::: combinations follow GNU parallel's order, and :::+ pairs values", () => {
  assert.deepEqual(combined('::: a b ::: 1 2'), ['a1', 'a2', 'b1', 'b2']);
  assert.deepEqual(combined('::: a b c :::+ 1 2'), ['a1', 'b2']);
  const three = ['a1x', 'a1y', 'b2x', 'b2y', 'c3x', 'c3y'];
  assert.deepEqual(combined('::: a b c :::+ 1 2 3 4 ::: x y'), three);
  assert.equal(indexOfSourceMarker(['echo', '::', ':::::', '::::+']), 3);
});

test('values can come from arguments or files, and a million combinations use little memory', async (t) => {
  const { root } = fixture(t);
  writeFileSync(join(root, 'one'), 'a b\r\n\r\nc\r\n');
  const words = ['::::', join(root, 'one'), ':::', 'x', ''];
  const spec = {
    kind: 'combinations',
    sources: parseValueSources(words),
    endsWithNul: false,
  } as const;
  const seen = await look(spec);
  assert.deepEqual(seen.rows, ['a b|x', 'a b|', 'c|x', 'c|']);
  assert.deepEqual(namesOf(seen), ['a b x', 'a b ', 'c x', 'c ']);
  const thousand = Array.from({ length: 1000 }, (_, at) => String(at));
  const sources = [thousand, thousand].map((each) => ({ isLinked: false, from: { words: each } }));
  const many = new Values(
    { kind: 'combinations', sources, endsWithNul: false },
    { command: [], remark: () => undefined },
  );
  let count = 0;
  const only = (): boolean => ++count > 999_999;
  const before = process.memoryUsage().heapUsed;
  for await (const entry of many.scan({ rank: 0, size: 1, only }))
    assert.equal(entry.kind === 'input' && entry.input.name, '999 999');
  assert.equal(count, 1_000_000);
  assert.ok(process.memoryUsage().heapUsed - before < 64 * 2 ** 20);
  const tooMany = [...sources, ...sources];
  await assert.rejects(
    look({ kind: 'combinations', sources: tooMany, endsWithNul: false }),
    goldenError(t, 'E_USAGE'),
  );
});

test('an empty line never misaligns files linked with ::::+', async (t) => {
  const { root } = fixture(t);
  const linked = (left: string, right: string): Promise<Seen> => {
    writeFileSync(join(root, 'left'), left);
    writeFileSync(join(root, 'right'), right);
    const sources = parseValueSources(['::::', join(root, 'left'), '::::+', join(root, 'right')]);
    return look({ kind: 'combinations', sources, endsWithNul: false });
  };
  assert.deepEqual((await linked('a\n\nc\n\n\n', '1\r\n \r\n3')).rows, ['a|1', 'c|3']);
  await assert.rejects(linked('a\n\nc\n', '1\n2\n3\n'), goldenError(t, 'E_USAGE'));
  await assert.rejects(linked('a\nb\n', '\n2\n'), goldenError(t, 'E_USAGE'));
  const { rows, remarks } = await linked('a\nb\nc\n', '1\n2\n');
  assert.deepEqual(rows, ['a|1', 'b|2']);
  golden(t, remarks.join('\n'));
});

test('piped input that exceeds the size limit is rejected without reading to the end', async (t) => {
  const file = join(fixture(t).root, 'pipe');
  execFileSync('mkfifo', [file]);
  const cases = [
    [{ kind: 'lines', file, endsWithNul: false }, 'a'],
    [{ kind: 'lines', file, endsWithNul: true }, 'a\n'],
    [{ kind: 'lines', file, endsWithNul: false }, '\n'],
    [{ kind: 'table', file }, 'a,'],
    [{ kind: 'table', file }, 'a\0\n'],
    [{ kind: 'combinations', sources: parseValueSources(['::::', file]), endsWithNul: false }, 'a'],
  ] as const;
  for (const [spec, unit] of cases) {
    const chunks = Array.from<Buffer>({ length: 32 }).fill(Buffer.alloc(2 ** 20, unit));
    const writing = pipeline(Readable.from(['first\n', ...chunks]), createWriteStream(file));
    await Promise.all([
      assert.rejects(look(spec), goldenError(t, 'E_USAGE')),
      assert.rejects(writing, { code: 'EPIPE' }),
    ]);
  }
});

test('files have the same line length limit as pipes', async (t) => {
  const { lines } = fixture(t);
  const line = 'x'.repeat(16 * 2 ** 20);
  assert.deepEqual((await lines(`a\r\n${line}\r\nb`)).rows, ['a', 'b']);
  await assert.rejects(lines(`a\r\n${line}x\r\nb`), goldenError(t, 'E_USAGE'));
});

test('a row is rejected if the total size of its values exceeds the limit', async (t) => {
  const { table } = fixture(t);
  const names = Array.from({ length: 17 }, (_, at) => `c${at}`).join(',');
  const long = names.replaceAll(/c\d+/g, 'x'.repeat(8000));
  const { rows, refused } = await table(`${names}\n${names}\n${long}\n`);
  assert.equal(rows.length, 1);
  assert.deepEqual(linesNamedIn(refused), [3]);
  golden(t, refused.join());
});

test('only the root master reads input values', async () => {
  const sources = parseValueSources([':::', 'a']);
  const values = new Values(
    { kind: 'combinations', sources, endsWithNul: false },
    { command: [], remark: () => undefined },
  );
  for await (const entry of values.scan({ rank: 1, size: 2 })) assert.fail(entry.kind);
});

test('P-198: values that a lone master has freed are read again for another selection', async () => {
  const values = new Values(
    { kind: 'combinations', sources: parseValueSources([':::', 'a', 'b']), endsWithNul: false },
    { command: [], remark: () => undefined },
  );
  for (const selection of [1, 2]) {
    values.enterSelection(selection);
    const names: (string | null)[] = [];
    for await (const entry of values.scan({ rank: 0, size: 1 }))
      if (entry.kind === 'input') names.push(entry.input.name);
    assert.deepEqual(names, ['a', 'b']);
  }
});
