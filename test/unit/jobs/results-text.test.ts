/**
 * Tests the human-readable and machine-readable formats of results, and the names under which
 * results are exported.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import Papa from 'papaparse';
import { ExportNames, exportDirectoryName } from '../../../src/jobs/export/names.ts';
import { selectColumns } from '../../../src/frontends/cli/commands/results-columns.ts';
import { printRows } from '../../../src/frontends/cli/commands/results-rows.ts';
import { fieldNamesOf, fieldsOf } from '../../../src/jobs/reader/results/fields.ts';
import {
  NOTHING_STORED,
  csvText,
  jsonLines,
  linesText,
  tableText,
} from '../../support/results-text.ts';
import { listingOf } from '../../../src/jobs/reader/results/listing.ts';
import { ExportTree } from '../../../src/jobs/export/tree.ts';
import type { ItemResult } from '../../../src/jobs/reader/results/item-result.ts';
import { NOT_MEASURED } from '../../../src/jobs/reader/results/measures.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const result = (name: string, about: Partial<ItemResult> = {}): ItemResult => ({
  item: 'a'.repeat(64),
  content: 'a'.repeat(64),
  name,
  parameters: [],
  status: 'done',

  reason: '',
  exitStatus: 0,
  signal: null,
  timedOut: false,
  cause: null,
  memoryPerItemBytes: null,
  timeoutMs: null,
  finding: null,
  attempts: 1,
  startedAt: 1_700_000_000_000,
  durationMs: 1500,
  host: 'h',
  worker: 1,
  stdoutBytes: 0,
  stderrBytes: 0,
  lastLine: '',
  path: null,
  origin: null,
  current: true,
  superseded: false,
  ...NOT_MEASURED,
  ...about,
});
const columns = (results: readonly ItemResult[], wanted?: string, isForPeople = false) =>
  selectColumns(results, { wanted, isForPeople, stored: NOTHING_STORED });

const NAMES = [
  ...['plain', 'a,b', 'say "so"', 'two\nlines', ' blanks ', 'é 漢字', '-5', '-0.5e3', '-1,5'],
  ...['=1+1', '+49 30', '-1+cmd', '@SUM(A1)', '\tx', '\rx', '-'],
];
const FORMULAS = NAMES.slice(9);

test('CSV output matches Papa Parse byte for byte', () => {
  const names = [
    ...NAMES.filter((name) => name !== '\tx'),
    '',
    ' a',
    'a ',
    'a\rb',
    '"',
    'a\ufeffb',
    "'",
    '=a"b',
  ];
  const results = names.map((name) => result(name));
  const grid = [
    ['input', 'exit', 'signal'],
    ...results.map((row) => [row.name, row.exitStatus, row.signal]),
  ];
  const text = [...csvText(results, columns(results, 'input,exit,signal'), { isRaw: true })].join(
    '',
  );
  assert.equal(text, `${Papa.unparse(grid, { newline: '\r\n' })}\r\n`);
});

test('CSV output round-trips through a parser, with formulas escaped', () => {
  const results = NAMES.map((name) => result(name));
  const text = [...csvText(results, columns(results, 'input,exit'))].join('');
  assert.ok(text.startsWith('\ufeffinput,exit\r\n'));
  const { data, errors } = Papa.parse<string[]>(text.slice(1).trimEnd());
  assert.deepEqual(errors, []);
  const read = data.slice(1).map(([name = '']) => name);
  assert.deepEqual(
    read,
    NAMES.map((name) => (FORMULAS.includes(name) ? `'${name}` : name)),
  );
  const plain = [result('plain')];
  const marked = [...csvText(plain, columns(plain))].join('');
  assert.ok(marked.startsWith('input,'), 'no mark where there is no need');
});

test('no CSV cell is a formula, at whichever separator a spreadsheet splits', () => {
  const results = ['a;=3+3;', 'b\t=4+4', 'c\n@d', 'e;"=5"', '1;-2;x y'].map((name) => result(name));
  const chosen = columns(results, 'exit,input');
  const text = csvText(results, chosen).join('');
  for (const delimiter of [',', ';', '\t'])
    for (const cell of Papa.parse<string[]>(text, { delimiter }).data.flat())
      assert.doesNotMatch(cell, /^"*[=+@]|\n@/);
  assert.ok(text.endsWith('0,"1;-2;x y"\r\n'));
  assert.equal(csvText(results, chosen, { isRaw: true })[1], '0,"a;=3+3;"\r\n');
});

test('tab-separated lines escape formulas, but not numbers or the dash of an empty cell', () => {
  const names = ['=1+1', '"@a"', '-O2', '-5', '-', 'a=b'];
  const results = names.map((name) => result(name));
  const linesOf = (isRaw: boolean): string =>
    linesText(results, columns(results, 'input'), { isRaw }).join('');
  assert.equal(linesOf(false), `'=1+1\n'"@a"\n'-O2\n-5\n-\na=b\n`);
  assert.equal(linesOf(true), `${names.join('\n')}\n`);
});

test('a JSON row has its own fields and the named ones, but not those of other items', () => {
  const results = ['{"a":1,"exit":null}', '{"b":2}', 'text'].map((line) =>
    result('x', { fields: fieldsOf(line) }),
  );
  const request = { isForPeople: false, stored: NOTHING_STORED, hasAllFields: true };
  const fieldNames = fieldNamesOf(results);
  const chosen = selectColumns(results, { ...request, fieldNames, wanted: 'input,b,b' });
  assert.deepEqual(jsonLines(results, chosen), [
    '{"input":"x","b":null,"a":1,".exit":null}\n',
    '{"input":"x","b":2}\n',
    '{"input":"x","b":null}\n',
  ]);
});

test('a table with more columns than a spreadsheet has is refused', async () => {
  const many = Array.from({ length: 16_385 }, (_, at) => ({ name: `${at}`, value: () => null }));
  await assert.rejects(printRows({ rows: [] }, many, { csv: true }), { code: 'E_USAGE' });
});

test('parameters appear as columns, distinct from built-in columns of the same name', () => {
  const parameters = [
    { name: '#', value: '3' },
    { name: 'rate', value: '0.1' },
    { name: 'host', value: 'web' },
  ];
  const results = [result('x', { parameters }), result('y')];
  const [line = ''] = jsonLines(results, columns(results));
  const row = JSON.parse(line) as Record<string, unknown>;
  assert.deepEqual([row['rate'], row['{host}'], row['host']], ['0.1', 'web', 'h']);
  assert.ok(!('#' in row));
  const [chosen] = linesText(results, columns(results, '#,{rate},{host},signal,duration'));
  assert.equal(chosen, '3\t0.1\tweb\t-\t1.5\n');
  assert.throws(() => columns(results, 'speed'), /column "speed"; .*: input, .*rate/);
});

test('results omits superseded rows and distinguishes same-named files by input directory', () => {
  const old = result('x', { origin: 'b1/x', superseded: true });
  const files = ['b1/x', 'b2/x', 'b2/y'].map((origin) => result(origin.slice(3), { origin }));
  const left = [result('crash'), result('crash')];
  const shown = [...listingOf([old, ...files, ...left], { areMarked: true }).latest()].map(
    ({ name }) => name,
  );
  assert.deepEqual(shown, ['crash', 'crash', 'b1/x', 'b2/x', 'y']);
});

test('a parameter named "current" coexists with the built-in current column', () => {
  const results = [result('5', { parameters: [{ name: 'current', value: '5' }], current: false })];
  const [first] = results as [ItemResult];
  const cells = columns(results, 'current,(current)').map((column) => column.value(first));
  assert.deepEqual(cells, ['5', 'no']);
});

test('the results table fits the terminal and escapes control characters', () => {
  const lastLine = `\u001b[2Jwipe ${'long '.repeat(30)}`;
  const results = [
    result('漢字.smt2', { lastLine }),
    result(`${'deep/'.repeat(20)}x`, { status: 'failed', exitStatus: null, signal: 'SIGKILL' }),
  ];
  const terminal = { width: 80, colour: false };
  const lines = [...tableText(results, columns(results, undefined, true), terminal)];
  assert.equal(lines.length, 3);
  for (const line of lines) {
    assert.ok(line.length <= 81, `${line.length}: ${line}`);
    // eslint-disable-next-line no-control-regex
    assert.doesNotMatch(line.slice(0, -1), /[\u0000-\u001f]/);
  }
  assert.match(lines[1] ?? '', /^漢字\.smt2 +done +0 +1\.5 s +\?\[2Jwipe/);
  assert.match(lines[2] ?? '', /failed +SIGKILL/);
});

test('export gives unsafe, overlong or colliding item names distinct, safe paths', () => {
  for (const [name, folder] of [
    ['a/b.txt', 'a/b.txt'],
    ['/etc/passwd', 'etc/passwd'],
    ['../../x', '..~/..~/x'],
    ['./a//b/.', 'a/b'],
    ['a/stdout/b', 'a/stdout~/b'],
  ] as const)
    assert.equal(exportDirectoryName(name), folder);
  for (const name of ['', '/', '.', 'é'.repeat(300), 'x/'.repeat(2000)])
    for (const part of exportDirectoryName(name).split('/')) {
      assert.ok(part !== '' && part !== '.' && part !== '..', name.slice(0, 10));
      assert.ok(Buffer.byteLength(part) <= 255);
    }
  const items = ['a', 'a/b', './a', '/a'].map((name, index) => ({
    item: `${index}`.repeat(64),
    name,
  }));
  const names = new ExportNames(items);
  const folders = items.map(({ item }) => names.directoryOf(item));
  assert.equal(new Set(folders).size, items.length);
  const [first = ''] = items.map(({ item }) => item);
  const left = ['b', 'b~', 'c/d', 'stdout'];
  assert.deepEqual(names.filesOf(first, left), ['a/b~~', 'a/b~', 'a/c/d', 'a/stdout~']);
});

test('export never writes or deletes outside its directory through a symlink', async (t) => {
  const fixture = temporaryDirectory(t);
  const [outside, root] = [join(fixture, 'outside'), join(fixture, 'root')];
  mkdirSync(outside);
  writeFileSync(join(outside, 'stdout'), 'mine');
  const tree = new ExportTree(root);
  symlinkSync(outside, join(root, 'a'));
  symlinkSync(join(outside, 'stdout'), join(root, 'b'));
  await tree.put('a/stdout', { bytes: Buffer.from('new') });
  await tree.put('b', { path: join(root, 'a/stdout') });
  await tree.put('b', { path: join(root, 'a/stdout') });
  assert.equal(readFileSync(join(outside, 'stdout'), 'utf8'), 'mine');
  assert.equal(readFileSync(join(root, 'b'), 'utf8'), 'new');
  symlinkSync(outside, join(root, 'c'));
  assert.ok(tree.has('c') && !tree.has('c/stdout'));
  tree.remove('c/stdout');
  tree.remove('c');
  await assert.rejects(tree.put('a/../../outside/new', { bytes: Buffer.alloc(0) }), {
    code: 'E_RECORD',
  });
  assert.deepEqual(readdirSync(outside), ['stdout']);
  tree.remove('a/stdout');
  assert.deepEqual(readdirSync(root), ['b'], 'nothing else is left');
});
