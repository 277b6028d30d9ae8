/**
 * Tests commands whose last line of output is a JSON object: how its fields are read, and how they
 * become columns in `results` and the report.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  selectColumns,
  duplicateNameNotices,
  dataNeededFor,
} from '../../../src/frontends/cli/commands/results-columns.ts';
import {
  NOTHING_STORED,
  csvText,
  jsonLines,
  linesText,
  tableText,
} from '../../support/results-text.ts';
import { fieldNamesOf, fieldsOf } from '../../../src/jobs/reader/results/fields.ts';
import type { ItemResult } from '../../../src/jobs/reader/results/item-result.ts';
import { NOT_MEASURED } from '../../../src/jobs/reader/results/measures.ts';
import { ITEM_HEADINGS } from '../../../src/display/html/data.ts';
import { BUILT_IN_COLUMNS } from '../../../src/display/text/result-columns.ts';
import { reportData } from '../../support/report-data.ts';
import { NO_FILTER, ItemRowFinder } from '../../../src/display/html/selection.ts';

const result = (line: string, parameters: ItemResult['parameters'] = []): ItemResult => ({
  item: 'a'.repeat(64),
  content: 'a'.repeat(64),
  name: 'x',
  parameters,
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
  startedAt: 1,
  durationMs: 1,
  host: 'h',
  worker: 1,
  stdoutBytes: 1,
  stderrBytes: 0,

  lastLine: '',
  path: null,
  origin: null,
  current: true,
  superseded: false,
  ...NOT_MEASURED,
  fields: fieldsOf(line),
});
const columns = (results: readonly ItemResult[], wanted: string, hasAllFields = false) =>
  selectColumns(results, {
    wanted,
    hasAllFields,
    isForPeople: false,
    stored: NOTHING_STORED,
    fieldNames: fieldNamesOf(results),
  });
const REPORT = {
  madeAt: 2,
  place: 'out',
  state: 'finished',
  events: () => [],
  commands: [],
  machines: [],
  proof: '',
  attempts: [],
} as const;
const texts = (line: string): string[] => fieldsOf(line).map(({ name, text }) => `${name}=${text}`);

test('cpu-time and peak-memory are numeric in data output, formatted in tables and empty if unknown', () => {
  const measured = { ...result(''), cpuMs: 1500, peakMemoryBytes: 3 * 2 ** 20 };
  const cells = (row: ItemResult) =>
    columns([row], 'cpu-time,peak-memory').flatMap(({ value, shown }) => [
      value(row),
      shown?.(row),
    ]);
  assert.deepEqual(cells(measured), [1.5, '1.5 s', 3 * 2 ** 20, '3 MiB']);
  assert.deepEqual(cells({ ...measured, cpuMs: 0, peakMemoryBytes: null }), [0, '0 s', null, '']);
});

test('JSON result fields preserve their order and exact digits', () => {
  assert.deepEqual(
    texts(' {"z":12345678901234567890, "2":1.50, "1":-1E-999, "s":"1 \\"2\\" NaN", "n":-Infinity}'),
    ['z=12345678901234567890', '2=1.50', '1=-1E-999', 's=1 "2" NaN', 'n=-Infinity'],
  );
});

test('nested objects become dotted names, and arrays stay JSON', () => {
  assert.deepEqual(
    texts('{"a":{"b":1,"c":{"d":null}},"a.b":2,"l":[1.0, {"k":"v"},NaN],"e":{},"t":true}'),
    ['a.b=1', 'a.c.d=', 'a.b~2=2', 'l=[1.0,{"k":"v"},"NaN"]', 'e={}', 't=true'],
  );
});

test('NaN and infinity keep their spelling and do not break the other JSON fields', () => {
  for (const word of ['nan', '-nan', 'NaN', 'NAN', 'inf', '-inf', '+Inf', 'Infinity', '-infinity'])
    assert.deepEqual(fieldsOf(`{"steps":40,"loss":${word},"info":null}`), [
      { name: 'steps', text: '40', json: '40' },
      { name: 'loss', text: word, json: `"${word}"` },
      { name: 'info', text: '', json: 'null' },
    ]);
});

test('very deeply nested JSON is parsed without a stack overflow', () => {
  const deep = `${'[{"k":'.repeat(20_000)}1${'}]'.repeat(20_000)}`;
  assert.deepEqual(texts(`{"a":${deep},"b":2}`), [`a=${deep}`, 'b=2']);
});

test('a last line that is not a single JSON object yields no fields', () => {
  const open = `{"a":"${'\\"'.repeat(200_000)}`;
  for (const line of [
    '',
    '[1]',
    '5',
    '{"a":1} x',
    '{"a":01}',
    '{1:2}',
    '{"a":1.}',
    "{'a':1}",
    '{"a":nano}',
    '{nan:1}',
    open,
  ])
    assert.deepEqual(fieldsOf(line), [], line.slice(0, 20));
});

test('any JSON key becomes a column without colliding with built-in or parameter columns', () => {
  const line =
    '{"__proto__":1.0,"constructor":"c","status":"sat","rate":2,".rate":3,"{rate}":4,"":5}';
  const results = [result(line, [{ name: 'rate', value: '0.1' }]), result('{"late":"\u009b"}')];
  assert.deepEqual(
    [...jsonLines(results, columns(results, 'status,rate,.status', true))],
    [
      '{"status":"done","rate":"0.1",".status":"sat","__proto__":1.0,"constructor":"c",".rate":2,' +
        '"..rate":3,".{rate}":4,".":5}\n',
      '{"status":"done","rate":null,".status":null,"late":"\\u009b"}\n',
    ],
  );
  assert.deepEqual(
    [...linesText(results, columns(results, '.constructor,late'))],
    ['c\t-\n', '-\t?\n'],
  );
  assert.throws(() => columns(results, 'toString'), { code: 'E_USAGE' });
});

/**
 * Built-in columns that take precedence over a user's column of the same name, because existing
 * scripts rely on them. No other built-in column may do so.
 */
const KEPT_NAMES =
  'input # status exit signal duration attempts host worker start last reason out item path'.split(
    ' ',
  );

test('a parameter or field shadows a built-in column of the same name, unless that name is reserved', () => {
  for (const { name } of BUILT_IN_COLUMNS) {
    const cellsOf = (row: ItemResult, wanted: string): string[] =>
      [...linesText([row], columns([row], wanted))].join('').trimEnd().split('\t');
    const [ours] = cellsOf(result(''), name);
    const plain = KEPT_NAMES.includes(name) ? ours : 'mine';
    const withField = result(JSON.stringify({ [name]: 'mine' }));
    assert.deepEqual(cellsOf(withField, `${name},.${name},(${name})`), [plain, 'mine', ours], name);
    assert.equal(dataNeededFor(name).fields, !KEPT_NAMES.includes(name), name);
    // `#`, the item's position, is already a parameter, so a user's parameter cannot have that
    // name.
    if (name === '#') continue;
    const withParameter = result('', [{ name, value: 'mine' }]);
    assert.deepEqual(cellsOf(withParameter, `${name},{${name}},(${name})`), [plain, 'mine', ours]);
  }
});

test('every output format gives each parameter and field a unique heading, even if names collide', () => {
  for (const name of [...BUILT_IN_COLUMNS.map((column) => column.name), ...ITEM_HEADINGS]) {
    const spellings = [name, `(${name})`, `{${name}}`, `.${name}`].filter((each) => each !== '#');
    const parameters = spellings.map((each, at) => ({ name: each, value: `parameter${at}` }));
    const fields = spellings.map((each, at) => [each, `field${at}`] as const);
    const values = [...parameters.map(({ value }) => value), ...fields.map(([, text]) => text)];
    const rows = [result(JSON.stringify(Object.fromEntries(fields)), parameters)];
    const request = { wanted: undefined, hasAllFields: true, stored: NOTHING_STORED };
    const all = selectColumns(rows, {
      ...request,
      isForPeople: false,
      fieldNames: fieldNamesOf(rows),
    });
    const headings = all.map((column) => column.name);
    assert.equal(new Set(headings).size, all.length, name);
    const named = columns(rows, headings.join(','));
    assert.deepEqual([...jsonLines(rows, named)], [...jsonLines(rows, all)], name);
    const terminal = { width: 2000, colour: false };
    for (const lines of [csvText(rows, all), jsonLines(rows, all), tableText(rows, all, terminal)])
      assert.deepEqual([...lines].at(-1)?.match(/(parameter|field)\d/g), values, name);

    const report = reportData({ ...REPORT, results: rows }).parameters;
    assert.deepEqual(
      report.flatMap((column) => column.values),
      values,
      name,
    );
    const titles = [...ITEM_HEADINGS, ...report.map((column) => column.name)];
    assert.equal(new Set(titles).size, titles.length, name);
  }
});

test('--columns prints a notice when a built-in column hides a parameter or field of the same name', () => {
  const rows = [result('{"status":"ok","cause":"x"}', [{ name: 'host', value: 'mouse' }])];
  const request = { isForPeople: false, stored: NOTHING_STORED, fieldNames: fieldNamesOf(rows) };
  const spellings = (wanted: string) =>
    duplicateNameNotices(rows, { ...request, wanted }).map((text) => text.split(' ').at(-1));
  assert.deepEqual(spellings('status,host,cause,exit'), ['.status', '{host}']);
  assert.deepEqual(spellings('status,.status,(host)'), []);
});

test('the terminal table adds optional columns only if they are relevant to some row', () => {
  const headings = (...rows: Partial<ItemResult>[]): string => {
    const terminalRows = rows.map((row) => ({ ...result(''), ...row }));
    const request = { wanted: undefined, isForPeople: true, stored: NOTHING_STORED, terminalRows };
    return selectColumns(terminalRows, request)
      .map(({ name }) => name)
      .join(' ');
  };
  const usual = 'input status exit duration last';
  assert.equal(headings({ cpuMs: 49, timeoutMs: 1 }, { timeoutMs: 2, cause: 'exit' }), usual);
  assert.equal(headings({}, { current: false }), 'input status current exit duration last');
  assert.equal(headings({}, { cpuMs: 50 }), `${usual} cpu-time peak-memory`);
  assert.equal(headings({ cause: 'memory' }), `${usual} cause memory-per-item`);
  assert.equal(headings({ attempts: 2, timeoutMs: 1 }, { timeoutMs: 2 }), `${usual} timeout`);
  assert.equal(headings({ state: 'lost' }), `${usual} state state-reason`);
});

test('CSV escapes spreadsheet formulas but not negative numbers, and raw mode escapes nothing', () => {
  const results = [result('{"=h":"-O2","a":-1.50e-3,"b":"-5.","c":-Infinity,"d":"-1-1"}')];
  const csv = (isRaw: boolean): string =>
    [...csvText(results, columns(results, '=h', true), { isRaw })].join('');
  assert.equal(csv(false), `"'=h",a,b,c,d\r\n"'-O2",-1.50e-3,-5.,-Infinity,"'-1-1"\r\n`);
  assert.equal(csv(true), '=h,a,b,c,d\r\n-O2,-1.50e-3,-5.,-Infinity,-1-1\r\n');
});

test('CSV does not escape -nan as a formula', () => {
  const results = [result('{"a":-nan}')];
  assert.deepEqual([...csvText(results, columns(results, 'a'))].join(''), 'a\r\n-nan\r\n');
});

test('the HTML report has a numerically sortable column for each JSON field', () => {
  const lines = ['{"v":0.5,"host":"<b>"}', '{"v":0.25}', 'text', '{"v":-3}', '{"v":1e-3}'];
  const data = reportData({ ...REPORT, results: lines.map((line) => result(line)) });
  assert.deepEqual(data.parameters[1], {
    name: '.host',
    values: ['<b>'],
    value: [0, -1, -1, -1, -1],
  });
  const rows = new ItemRowFinder(data).rows(NO_FILTER, {
    key: { parameter: 0 },
    isDescending: false,
  });
  assert.deepEqual([...rows], [3, 4, 1, 0, 2]);
});
