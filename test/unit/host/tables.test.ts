/**
 * Tests tables in the various forms that users save. Each must give the same rows as the clean
 * file, or be rejected with a one-line error.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import Papa from 'papaparse';
import { failsWith } from '../../support/fs.ts';
import { golden, goldenError } from '../../support/golden.ts';
import { fixture, linesNamedIn, utf16, type Seen } from '../support/values.ts';
import { STYLE, workbookOf, zipOf, type Cell } from '../support/workbook.ts';
import { amount } from '../../support/long.ts';

type Grid = readonly (readonly string[])[];

const NAMES = ['name', 'label', 'size'];
const ROWS = [
  ['Zoë', 'x, y; z', '007'],
  ['#ff0000', 'say "hi"', '1.50'],
  ['constructor', '', '-3'],
];
const GRID = [NAMES, ...ROWS];

const idsOf = ({ items }: Seen): string[] => items.map(({ id }) => id);

/** Common variations of a sheet's layout, each with the line number of its header. */
const LAYOUTS: Readonly<Record<string, readonly [Grid, number]>> = {
  clean: [GRID, 1],
  'a title': [[['Runs of March', '', ''], ...GRID], 2],
  'two titles and an empty row': [[['Runs'], ['March'], [''], ...GRID], 4],
  'a comment': [[['# made on Monday'], ...GRID], 2],
  'empty rows': [[[''], ...GRID.flatMap((row) => [row, ['', '', '']])], 2],
  'empty columns': [GRID.map((row) => ['', ...row, '', '']), 1],
  'blanks around the names': [[NAMES.map((name) => ` ${name} `), ...ROWS], 1],
};

const separated = (delimiter: string, quotes: boolean) => (grid: Grid) =>
  `${Papa.unparse(grid as string[][], { delimiter, quotes, newline: '\n' })}\n`;

const typed = (grid: Grid): string => {
  const cellOf = (cell: string): string =>
    /[,"]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
  return grid.map((row) => `${row.map(cellOf).join(', ')}\n`).join('');
};

const FORMATS: Readonly<Record<string, (grid: Grid) => string>> = {
  commas: separated(',', false),
  'all quoted': separated(',', true),
  semicolons: separated(';', false),
  tabs: separated('\t', false),
  bars: separated('|', false),
  typed,
};

const SAVES: Readonly<Record<string, (text: string) => string | Buffer>> = {
  LF: (text) => text,
  'CR LF and a mark': (text) => `\uFEFF${text.replaceAll('\n', '\r\n')}`,
  CR: (text) => text.replaceAll('\n', '\r'),
  'mixed line ends, and none at the end': (text) => text.replace('\n', '\r\n').slice(0, -1),
  'UTF-16': (text) => utf16(text.replaceAll('\n', '\r\n')),
  'Windows-1252': (text) => Buffer.from(text, 'latin1'),
};

test('a table yields the same items in every layout, format and encoding', async (t) => {
  const { table } = fixture(t);
  const clean = await table(separated(',', false)(GRID));
  assert.deepEqual(
    clean.rows,
    ROWS.map((row) => row.join('|')),
  );
  const expect = async (how: string, content: string | Buffer, header?: number): Promise<void> => {
    const seen = await table(content, [], header === undefined ? {} : { header });
    assert.deepEqual([seen.rows, idsOf(seen), seen.refused], [clean.rows, idsOf(clean), []], how);
  };
  for (const [layout, [grid, line]] of Object.entries(LAYOUTS)) {
    await expect(`${layout}, xlsx`, workbookOf({ Runs: grid }));
    await expect(`${layout}, xlsx, given`, workbookOf({ Runs: grid }), line);
    for (const [format, write] of Object.entries(FORMATS)) {
      await expect(`${layout}, ${format}, given`, write(grid), line);
      for (const [save, encode] of Object.entries(SAVES))
        await expect(`${layout}, ${format}, ${save}`, encode(write(grid)));
    }
  }
  const objects = ROWS.map(([name, label, size]) => `${JSON.stringify({ name, label, size })}\n`);
  for (const [save, encode] of Object.entries(SAVES))
    await expect(`JSON Lines, ${save}`, encode(objects.join('')));
});

test('arbitrary cell values round-trip through CSV', async (t) => {
  const { table } = fixture(t);
  const unit = fc.constantFrom('a', '1', ' ', '"', ',', ';', '\t', '\n', '\r', '#');
  const cell = fc.string({ unit, maxLength: 5 });
  const rows = fc.array(fc.tuple(fc.constant('x'), cell, cell), { minLength: 1, maxLength: 4 });
  const property = fc.asyncProperty(rows, fc.constantFrom(',', ';', '\t'), async (grid, mark) => {
    const text = Papa.unparse([NAMES, ...grid], { delimiter: mark });
    assert.deepEqual(
      (await table(text)).rows,
      grid.map((row) => row.join('|')),
    );
  });
  await fc.assert(property, { seed: amount('FLOCKSTEP_FIRST_SEED', 1, 1), numRuns: 200 });
});

test('a table is rejected if finding its header would skip a possible data row', async (t) => {
  const { table } = fixture(t);
  const doubtful = [
    'file,\na.txt,\nb.txt,\nc.txt,check\nd.txt,\n',
    'file,\nalpha,check\nbeta,fine\n',
    'file,\nalpha,\n,\nbeta,new\ngamma,new\n',
    'file,\na.txt,check\nb.txt,5\n',
    '# made on Monday, second try\nname,size\nA,1\n',
    '# made on Monday\nname\nA\n',
    '#ff0000,red\n#00ff00,green\nnone,black\n',
  ];
  for (const text of doubtful) await assert.rejects(table(text), goldenError(t, 'E_USAGE'), text);
  assert.deepEqual((await table(',name\n,A\n,B\n')).rows, ['A', 'B']);
  assert.deepEqual((await table('#name,size\nA,1\n')).rows, ['A|1']);
  assert.deepEqual((await table('## v4\n#CHROM\tREF\nchr1\tA\n')).rows, ['chr1|A']);
});

test("a table's header row is identified by the column names that the command refers to", async (t) => {
  const { table } = fixture(t);
  const commented = '# made on Monday, second try\nname,size\nA,1\n';
  assert.deepEqual((await table(commented, ['p', '{name/.}'])).rows, ['A|1']);
  assert.deepEqual((await table('Runs,\nname,mode\nA,x\n', ['sh', '-c', 'p $mode'])).rows, ['A|x']);
  const noted = await table('file,\na,\nb,check\nc,\n', ['p', '{file}']);
  assert.deepEqual(noted.rows, ['a', 'b|check', 'c']);
  const late = table('Exported,today\nname,size\nA,1\n', ['p', '{name}']);
  await assert.rejects(late, goldenError(t, 'E_USAGE'));
});

test('a header that looks like data is rejected, but years are accepted as column names', async (t) => {
  const { table } = fixture(t);
  const headless = [
    'a.txt,fast\nb.txt,slow\n',
    'minisat,fast\nkissat,fast\n',
    '/data/a\n/data/b\n',
    'x,2024-01-02\ny,2024-01-03\n',
    'Chile,2023,2024\nPeru,2021,2022\n',
    '1,"a;b"\n2,"c;d"\n',
  ];
  for (const text of headless) {
    await assert.rejects(table(text, ['{1}']), failsWith('E_USAGE', /line 1: .*--no-header/), text);
    const { rows } = await table(text, ['{1}'], { header: 'none' });
    assert.deepEqual(rows, text.trim().replaceAll('"', '').replaceAll(',', '|').split('\n'));
  }
  assert.deepEqual((await table('country,2023,2024\nChile,1,2\n')).rows, ['Chile|1|2']);
  assert.deepEqual((await table('country,2023\nChile,1\n', ['{2023}'])).rows, ['Chile|1']);
  assert.deepEqual((await table('dose,10,20\nA,1,2\n', [], { header: 1 })).rows, ['A|1|2']);
});

test('--header-line skips the preceding lines and must point to a line with column names', async (t) => {
  const { table } = fixture(t);
  const text = '"odd; title\r\n\r\na,b\r\n1,2\r\n3,4,5\r\n';
  const { rows, refused } = await table(text, [], { header: 3 });
  assert.deepEqual(rows, ['1|2']);
  assert.deepEqual(linesNamedIn(refused), [5]);
  golden(t, refused.join());
  for (const header of [2, 9])
    await assert.rejects(table(text, [], { header }), goldenError(t, 'E_USAGE'));
  await assert.rejects(table('{"a":1}\n', [], { header: 'none' }), goldenError(t, 'E_USAGE'));
  await assert.rejects(table(text, [], { sheet: '1' }), goldenError(t, 'E_USAGE'));
});

test('blanks around quotes are dropped, and blanks inside them are kept', async (t) => {
  const { table } = fixture(t);
  const { rows } = await table('"a", "b", "c"\nx, " y, z " , 1\nx, 5" wide, "q" r\n');
  assert.deepEqual(rows, ['x| y, z |1', 'x|5" wide|"q" r']);
  await assert.rejects(table('a, b\nx, "\ny, "\n'), goldenError(t, 'E_USAGE'));
});

test('positional placeholders and suspicious table rows produce notices', async (t) => {
  const { table } = fixture(t);
  const { rows, remarks } = await table('a,b\n"1\n2",3\n# 4,5\na,b\n', ['{1}', '{2/}', '{3}']);
  assert.equal(rows.length, 3);
  assert.deepEqual(linesNamedIn(remarks), [2, 4, 5]);
  golden(t, remarks.join('\n'));
});

test('JSON Lines tables treat keys such as __proto__ and unusual strings as plain data', async (t) => {
  const { table } = fixture(t);
  const first = '{"a":"\uE000x","constructor":"y","__proto__":{"toJSON":1},"valueOf":["\uE0001"]}';
  const { rows } = await table(`${first}\n{"a":"z"}\n`);
  assert.deepEqual(rows, ['\uE000x|y|{"toJSON":1}|["\uE0001"]', 'z|||']);
});

test('workbook cells yield the same values as a CSV export', async (t) => {
  const { table } = fixture(t);
  const cells: (readonly [Cell, string])[] = [
    [['', '<v>1.1000000000000001</v>'], '1.1'],
    [['', '<v>1234567890123456</v>'], '1234567890123456'],
    [['', '<v>9.9999999999999995E-8</v>'], '1e-7'],
    [[STYLE.percent, '<v>0.5</v>'], '0.5'],
    [[STYLE.date, '<v>45322</v>'], '2024-01-31'],
    [[STYLE.date, '<v>45322.604166666664</v>'], '2024-01-31 14:30:00'],
    [['t="d"', '<v>2024-01-31T14:30:00</v>'], '2024-01-31 14:30:00'],
    [[STYLE.time, '<v>0.60416666666666663</v>'], '14:30:00'],
    [[STYLE.duration, '<v>1.5</v>'], '36:00:00'],
    [['t="b"', '<v>0</v>'], 'FALSE'],
    [['', '<f>0.1+0.2</f><v>0.30000000000000004</v>'], '0.3'],
    [['t="str"', '<f>""</f><v></v>'], ''],
    [['t="e"', '<f>1/0</f><v>#DIV/0!</v>'], '#DIV/0!'],
    [['t="inlineStr"', '<is><t>a &amp; b</t></is>'], 'a & b'],
    [' 007\n', ' 007\n'],
    [null, ''],
  ];
  const { rows } = await table(workbookOf({ S: [['a', 'b'], ...cells.map(([c]) => [c, 'x'])] }));
  assert.deepEqual(
    rows,
    cells.map(([, text]) => `${text}|x`),
  );
  const uncomputed = workbookOf({ S: [['a'], [], [['', '<f>1+1</f><v/>']]] });
  await assert.rejects(table(uncomputed), goldenError(t, 'E_USAGE'));
});

test('a sheet must be selected by name or number unless only one sheet has data', async (t) => {
  const { table } = fixture(t);
  assert.deepEqual((await table(workbookOf({ Empty: [], Runs: [['a'], ['x']] }))).rows, ['x']);
  const two = workbookOf({ Runs: [['a'], ['x']], constructor: [['a'], ['y']] });
  assert.deepEqual((await table(two, [], { sheet: 'constructor' })).rows, ['y']);
  assert.deepEqual((await table(two, [], { sheet: '1' })).rows, ['x']);
  await assert.rejects(table(two), goldenError(t, 'E_USAGE'));
  await assert.rejects(table(two, [], { sheet: 'runs' }), goldenError(t, 'E_USAGE'));
});

test('unsupported, damaged and oversized workbooks are rejected with a one-line error', async (t) => {
  const { table } = fixture(t);
  const large = zipOf({ 'xl/workbook.xml': 'x' });
  // Patch the zip directory to claim that the entry is uncompressed and 1 GiB in size.
  const entry = large.indexOf('PK\u0001\u0002');
  large.writeUInt16LE(0, entry + 10);
  large.writeUInt32LE(2 ** 30, entry + 24);
  const refused = [
    Buffer.from('d0cf11e0a1b11ae10000', 'hex'),
    zipOf({ mimetype: 'application/vnd.oasis.opendocument.spreadsheet', 'content.xml': '' }),
    zipOf({ 'runs.csv': 'a\n1\n' }),
    workbookOf({ Runs: GRID }).subarray(0, 300),
    workbookOf({ Empty: [] }),
    large,
  ];
  for (const bytes of refused) await assert.rejects(table(bytes), goldenError(t, 'E_USAGE'));
});
