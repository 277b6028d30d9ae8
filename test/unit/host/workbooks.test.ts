/** Workbooks as different programs write them: the command gets the values that the user sees. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { failsWith } from '../../support/fs.ts';
import { golden, goldenError } from '../../support/golden.ts';
import { fixture } from '../support/values.ts';
import { partsOf, zipOf, type Extras } from '../support/workbook.ts';

const text = (value: string, address = ''): string =>
  `<c${address && ` r="${address}"`} t="inlineStr"><is><t>${value}</t></is></c>`;
/** Builds the XML of a row. By default, the row and its cells have no address (`r` attribute). */
const row = (cells: readonly string[], attributes = ''): string =>
  `<row ${attributes}>${cells.map((cell) => (cell === '' ? '<c/>' : cell.startsWith('<') ? cell : text(cell))).join('')}</row>`;
const sheet = (rows: readonly string[], merged: readonly string[] = []): string =>
  `<worksheet><sheetData>${rows.join('')}</sheetData><mergeCells>` +
  `${merged.map((range) => `<mergeCell ref="${range}"/>`).join('')}</mergeCells></worksheet>`;
const book = (xml: string, extras?: Extras): Buffer => zipOf(partsOf({ S: xml }, extras));
const column = (cells: readonly string[]): string =>
  sheet([row(['n', 'v']), ...cells.map((cell, at) => row([`r${at}`, cell]))]);
const valuesOf = ({ rows }: { readonly rows: readonly string[] }): string[] =>
  rows.map((each) => each.slice(each.indexOf('|') + 1));

type Dated = readonly [format: string | number, stored: string, expected: string];

const DATES: readonly Dated[] = [
  [14, '45322', '2024-01-31'],
  [14, '45322.999999999', '2024-02-01'],
  [22, '45322.6041681713', '2024-01-31 14:30:00.130'],
  [22, '45322.604166674', '2024-01-31 14:30:00'],
  [14, '1', '1900-01-01'],
  [14, '60.5', '1900-02-29 12:00:00'],
  [14, '61', '1900-03-01'],
  [14, '-1', '1899-12-29'],
  [22, '0.5', '12:00:00'],
  [14, '20240131', '20240131'],
  [21, '1.5', '36:00:00'],
  [21, '45322.5', '2024-01-31 12:00:00'],
  [46, '100', '2400:00:00'],
  ['[h]:mm', '-0.0625', '-01:30:00'],
  ['d hh:mm', '1.5', '36:00:00'],
  ['mm:ss.00', '0.0000173611111111111', '00:00:01.500'],
  ['yyyymmdd', '45322', '2024-01-31'],
  ['[$-F800]dddd\\,\\ mmmm\\ dd\\,\\ yyyy;@', '45322', '2024-01-31'],
  ['&quot;week of; &quot;d mmm_)', '45322', '2024-01-31'],
  ['h:mm AM/PM', '0.75', '18:00:00'],
  ['General', '45322', '45322'],
  ['0.00E+00', '45322', '45322'],
  ['[Red]0\\ \\d;0 &quot;days&quot;', '45322', '45322'],
];
const DATES_FROM_1904: readonly Dated[] = [
  [14, '43860', '2024-01-31'],
  [14, '0', '1904-01-01'],
  [21, '0.5', '12:00:00'],
  [46, '1.5', '36:00:00'],
];

test("a workbook cell's number format determines whether it is a date, time or duration", async (t) => {
  const { table } = fixture(t);
  const systems = { false: DATES, 1: DATES_FROM_1904, true: DATES_FROM_1904 };
  for (const [date1904, dates] of Object.entries(systems)) {
    // A workbook may redefine a built-in format ID, and a conditional format may reuse an ID.
    const ids = dates.map(([format], at) => (typeof format === 'number' ? format : 30 + 2 * at));
    const defined = dates.map(([format], at) =>
      typeof format === 'number' ? '' : `<numFmt numFmtId="${ids[at]}" formatCode="${format}"/>`,
    );
    const styles =
      `<numFmts>${defined.join('')}</numFmts>` +
      `<cellXfs><xf/>${ids.map((id) => `<xf numFmtId="${id}"/>`).join('')}</cellXfs>` +
      '<dxfs><dxf><numFmt numFmtId="14" formatCode="0"/></dxf></dxfs>';
    const cells = dates.map(([, stored], at) => `<c s="${at + 1}"><v>${stored}</v></c>`);
    const settings = `<workbookPr date1904="${date1904}"/>`;
    assert.deepEqual(
      valuesOf(await table(book(column(cells), { styles, settings }))),
      dates.map(([, , expected]) => expected),
    );
  }
});

test('workbook strings are decoded correctly from entities, CDATA, rich text and escapes', async (t) => {
  const { table } = fixture(t);
  const spellings = {
    '<t>&#128512;&#x20BB7;&amp;lt;</t>': '😀𠮷&lt;',
    '<t>a<![CDATA[<b>&amp;]]>c<!-- no -->d</t>': 'a<b>&amp;cd',
    '<t>a</t> <r><rPr><b/></rPr><t>b</t></r> <r><t> c</t></r>': 'ab c',
    '<t>東京</t><rPh><t>トウキョウ</t></rPh>': '東京',
    '<t>a_x0009_b_x005F_x0009__xD83D__xDE00_</t>': 'a\tb_x0009_😀',
    '<t>a\r\nb\rc<![CDATA[\r\n]]>d</t>': 'a\nb\nc\nd',
    '<t>a&#13;b_x000D_\r\nc</t>': 'a\rb\r\nc',
  };
  const strings = Object.keys(spellings);
  const inline = strings.map((xml) => `<c t="inlineStr"><is>${xml}</is></c>`);
  const shared = strings.map((_, at) => `<c t="s"><v>${at}</v></c>`);
  for (const cells of [inline, shared])
    assert.deepEqual(
      valuesOf(await table(book(column(cells), { strings }))),
      Object.values(spellings),
    );
  const others = ['<c t="b"><v>true</v></c>', '<c t="d"><v>14:29:59.9999999</v></c>'];
  assert.deepEqual(valuesOf(await table(book(column(others)))), ['TRUE', '14:30:00']);
});

test('workbook values are unaffected by XML prefixes, part name spelling or cell order', async (t) => {
  const { table } = fixture(t);
  const plain = sheet([row(['a', 'b']), row(['x', '<c t="s"><v>0</v></c>'])]);
  const parts = Object.entries(partsOf({ S: plain }, { strings: ['<t>y</t>'] }));
  const changed = (change: (name: string, xml: string) => [string, string]): Buffer =>
    zipOf(Object.fromEntries(parts.map(([name, xml]) => change(name, xml))));
  const variants = [
    changed((name, xml) => [name, xml.replaceAll(/<\/?/g, '$&x:').replaceAll('r:id', 'n1:id')]),
    changed((name, xml) => [name.toUpperCase().replaceAll('/', '\\'), xml]),
    changed((name, xml) => [name, xml.replace('Target="', '$&/xl/')]),
    changed((name, xml) => [name, `\uFEFF${xml.replaceAll('"', "'")}\0`]),
    book(
      sheet([
        row([text('y', 'B7'), text('x', 'A7')], 'r="7"'),
        row([text('a', 'A2'), 'b'], 'r="2"'),
      ]),
    ),
  ];
  for (const bytes of variants) assert.deepEqual((await table(bytes)).rows, ['x|y']);
});

test("a merged cell's value is repeated in each of its rows, but a merged title is skipped", async (t) => {
  const { table } = fixture(t);
  const rows = [
    row(['Runs']),
    row([]),
    row(['name', 'group', 'size']),
    row([]),
    row(['s1', 'control', '1']),
    row(['s2', '', '2']),
    row(['s3', 'covered', '3']),
    row(['s4', '', '4']),
    row(['s5', 'both']),
    row(['s6']),
  ];
  const merged = ['A1:C2', 'A3:A4', 'B5:B7', 'B9:C1048576'];
  assert.deepEqual((await table(book(sheet(rows, merged)))).rows, [
    's1|control|1',
    's2|control|2',
    's3|control|3',
    's4||4',
    's5|both|',
    's6|both|',
  ]);
});

test('a row covered by a merged header cell is not treated as data', async (t) => {
  const { table } = fixture(t);
  const rows = [row(['sample', 'dose']), row(['', 'mg']), row(['a', '1']), row(['', '2'])];
  const found = await table(book(sheet(rows, ['A1:A2', 'A3:A4'])), ['echo', '{sample}']);
  assert.deepEqual(found.rows, ['a|1', 'a|2']);
  assert.match(found.remarks.join(), /merged header cell extends to line 2/);
});

test('hidden workbook rows are included with a notice unless explicitly skipped', async (t) => {
  const { table } = fixture(t);
  const rows = [
    row(['name', 'group'], 'hidden="1"'),
    row(['s1', 'control'], 'hidden="true"'),
    row(['s2'], 'hidden="0"'),
    row(['s3', 'test'], 'ht="0"'),
    row([], 'hidden="1"'),
  ];
  const bytes = book(sheet(rows, ['B2:B3']));
  const [all, visible] = [await table(bytes), await table(bytes, [], { skipsHiddenRows: true })];
  assert.deepEqual(all.rows, ['s1|control', 's2|control', 's3|test']);
  assert.deepEqual(visible.rows, ['s2|control']);
  assert.equal(visible.items[0]?.id, all.items[1]?.id);
  golden(t, [...all.remarks, ...visible.remarks].join('\n'));
  const uncomputed = book(sheet([row(['a']), row(['<c><f>1</f></c>'], 'hidden="1"'), row(['x'])]));
  await assert.rejects(table(uncomputed), failsWith('E_USAGE', /no stored result/));
  assert.deepEqual((await table(uncomputed, [], { skipsHiddenRows: true })).rows, ['x']);
  await assert.rejects(table('a\nx\n', [], { skipsHiddenRows: true }), goldenError(t, 'E_USAGE'));
});

test('only the chosen sheet is read', async (t) => {
  const { table } = fixture(t);
  const bytes = zipOf(partsOf({ Broken: '<worksheet><row>', S: column(['x']) }));
  assert.deepEqual((await table(bytes, [], { sheet: 'S' })).rows, ['r0|x']);
  await assert.rejects(table(bytes, [], { sheet: '1' }), goldenError(t, 'E_USAGE'));
});

test('a rejected workbook is reported with its specific cause', async (t) => {
  const { table } = fixture(t);
  const { 'xl/worksheets/sheet0.xml': _, ...withoutSheet } = partsOf({ S: '' });
  const chart = partsOf({ S: '<chartsheet/>' });
  const relations = 'xl/_rels/workbook.xml.rels';
  const refused = [
    zipOf({ 'xl/workbook.bin': '' }),
    zipOf(withoutSheet),
    zipOf({
      ...chart,
      [relations]: chart[relations]?.replace('/worksheet"', '/chartsheet"') ?? '',
    }),
    book(column(['<c t="s"><v>9</v></c>'])),
    book(column([text('x', 'A2')])),
    book(column([text('x', '2B')])),
  ];
  for (const bytes of refused) await assert.rejects(table(bytes), goldenError(t, 'E_USAGE'));
});

test('a workbook is refused if many rows have a value in a distant column', async (t) => {
  const rowsTo = (letters: string): string[] =>
    Array.from({ length: 100 }, (_, at) =>
      row([text(`x${at}`, `A${at + 1}`), text(`y${at}`, `${letters}${at + 1}`)]),
    );
  const { table } = fixture(t);
  assert.equal((await table(book(sheet(rowsTo('ZZ'))))).items.length, 99);
  await assert.rejects(table(book(sheet(rowsTo('XFD')))), goldenError(t, 'E_USAGE'));
});

test('a sparse workbook uses little memory however far apart its cells are', (t) => {
  const file = join(fixture(t).root, 'sparse.xlsx');
  writeFileSync(file, book(sheet([row(['a']), row(['x']), row([text('y', 'XFD1048576')])])));
  const reader = new URL('../../../src/host/inputs/values/table.js', import.meta.url).href;
  const script = `
    const { readTable } = await import(${JSON.stringify(reader)});
    const { rows } = await readTable(fs.readFileSync(process.argv[1]), {}, []);
    console.log(rows.map(({ line }) => line).join());`;
  const words = ['--max-old-space-size=32', '--input-type=module', '-e', script, file];
  assert.equal(execFileSync(process.execPath, words, { encoding: 'utf8' }), '2,1048576\n');
});
