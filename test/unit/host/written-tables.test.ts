/** Tests tables written by R, pandas and DNA sequencers, and rows at the size limits. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseValueSources } from '../../../src/base/records/items/combinations.ts';
import { failsWith } from '../../support/fs.ts';
import { fixture, linesNamedIn, look } from '../support/values.ts';

test('row names written by R or pandas become the first value in every export format', async (t) => {
  const { table } = fixture(t);
  const texts = {
    'write.csv': '"","rate","kind"\n"1",0.25,"a b"\n"2",0.5,"c"\n',
    'write.table': '"rate" "kind"\n"1" 0.25 "a b"\n"2" 0.5 "c"\n',
    'with commas': '"rate","kind"\n"1",0.25,"a b"\n"2",0.5,"c"\n',
    'with tabs and no quotes': 'rate\tkind\n1\t0.25\ta b\n2\t0.5\tc\n',
    to_csv: ',rate,kind\n1,0.25,a b\n2,0.5,c\n',
  };
  for (const [how, text] of Object.entries(texts)) {
    const { rows, remarks } = await table(text, ['{rate}']);
    assert.deepEqual(rows, ['1|0.25|a b', '2|0.5|c'], how);
    assert.equal(remarks[0], 'columns of f: 1, rate, kind', how);
    assert.match(remarks.join(), /renumbering will make finished rows run again/, how);
  }
  const named = await table('count\tlength\ngeneA\t1\t2\ngeneB\t3\t4\n');
  assert.deepEqual(named.rows, ['geneA|1|2', 'geneB|3|4']);
  for (const text of ['"","n"\n"low",1\n"high",2\n', '"n"\n"low" 1\n"high" 2\n'])
    assert.deepEqual((await table(text)).rows, ['low|1', 'high|2'], text);
  assert.doesNotMatch(named.remarks.join(), /row numbers/);
  assert.deepEqual((await table('"x"\n"1" "say \\"a\\""\n')).rows, ['1|say "a"']);
});

test('an R table with an empty last column is parsed without shifting columns, or rejected if ambiguous', async (t) => {
  const { table } = fixture(t);
  const quoted = '"sample"|"note"\n"1"|"ann"|\n"2"|"bob"|\n';
  for (const separator of ['\t', ',', ' ']) {
    const { rows } = await table(quoted.replaceAll('|', separator), ['{sample}']);
    assert.deepEqual(rows, ['1|ann|', '2|bob|'], separator);
  }
  const plain = 'sample\tnote\n1\tann\t\n2\tbob\t\n';
  const named = 'sample\tnote\nlow\tann\t\nhigh\tbob\t\n';
  const partlyEmpty = `${plain}3\tcat\tlate\n`;
  for (const text of [plain, named, partlyEmpty, plain + plain])
    for (const separator of ['\t', ',', ';'])
      await assert.rejects(
        table(text.replaceAll('\t', separator), ['{sample}']),
        failsWith('E_USAGE', /row names/),
      );
  assert.deepEqual((await table(`\t${plain}`)).rows, ['1|ann|', '2|bob|']);
  assert.deepEqual((await table(plain.replace('\n', '\t\n'))).rows, ['1|ann', '2|bob']);
});

test('a row that begins with # gets a notice, unless all rows do', async (t) => {
  const { table } = fixture(t);
  assert.match(
    (await table('s,n\nann,1\n#bob,2\n', ['{s}'])).remarks.join(),
    /line 3 begins with #/,
  );
  assert.doesNotMatch((await table('c,n\n#f00,1\n#0f0,2\n', ['{c}'])).remarks.join(), /#/);
});

test("an extra value is treated as a row name only if the table matches R's format", async (t) => {
  const { table } = fixture(t);
  const unclear = ['a,b\nx,1,5\ny,2,5\n', 'a\tb\nx\t1\t2\nx\t3\t4\n', 'a\tb\nx\t1\tnote\ny\t2\n'];
  for (const text of unclear)
    await assert.rejects(table(text), failsWith('E_USAGE', /column 3 has no name.*first column/));
  assert.deepEqual((await table('a\tb\nx\t1\t\nx\t2\t\n')).rows, ['x|1', 'x|2']);
  assert.deepEqual((await table('Title\n\na\tb\n1\t2\n')).rows, ['1|2']);
});

test('when a table is combined with :::, row names become {row} and {1} is the first ::: value', async (t) => {
  const table = { kind: 'table', file: `${fixture(t).root}/f` } as const;
  writeFileSync(table.file, '"","n"\n"low",10\n');
  const sources = parseValueSources([':::', 'x']);
  const { items } = await look({ kind: 'combinations', table, sources, endsWithNul: false });
  const columns = items[0]?.parameters?.map(({ name, value }) => `${name}=${value}`);
  assert.deepEqual(columns, ['#=1', 'row=low', 'n=10', '1=x']);
});

const SHEET = [
  '[Header],,',
  'RunName,"a 5" plate,',
  ',,',
  '[Reads]',
  '151',
  '151',
  '[Convert_Data],,',
  'Lane,Sample_ID,index',
  '1,s1,ACGT',
  '2,s1,ACGT',
  '',
  '[Cloud_Data]',
  'Sample_ID,Project',
  's1,p',
  '[Settings]',
  'Target,archive',
].join('\r\n');

test("the sample sheet section that contains the command's columns is used", async (t) => {
  const { table } = fixture(t);
  const lanes = ['1|s1|ACGT', '2|s1|ACGT'];
  assert.deepEqual((await table(SHEET, ['{index}'])).rows, lanes);
  assert.deepEqual((await table(SHEET, ['{Sample_ID}', '$Project'])).rows, ['s1|p']);
  assert.deepEqual((await table(SHEET, [], { header: 13 })).rows, ['s1|p']);
  assert.deepEqual((await table(SHEET.replace('[Header]', ''))).rows, lanes);
  const either = await table(SHEET, ['{Sample_ID}']);
  assert.deepEqual(either.rows, lanes);
  assert.match(either.remarks.join(), /\[Convert_Data\] is read.*\[Cloud_Data\].*--header-line 13/);
  await assert.rejects(table('[A]\nx,y\n[B]\nz,w\n'), failsWith('E_USAGE', /has several sections/));
});

test('bracketed values or headings do not cause an ordinary table to be read as a sample sheet', async (t) => {
  const { table } = fixture(t);
  for (const header of ['tag', '[x]'])
    for (const rows of [
      ['[a]', 'b', '[c]'],
      ['a', '[Data]', 'b', '[c]'],
    ])
      assert.deepEqual((await table([header, ...rows].join('\n'))).rows, rows, header);
  const wide = await table('name,n\na,1\n[Data],\nb,2\n[c],\n', ['{name}']);
  assert.deepEqual(wide.rows, ['a|1', '[Data]|', 'b|2', '[c]|']);
  assert.deepEqual((await table('[Reads]\n151\n[Data]\nID\ns1\n', ['{ID}'])).rows, ['s1']);
});

test('rows with long values keep their names when they are reordered', async (t) => {
  const { table } = fixture(t);
  const [one, two] = [1, 2].map((seed) => `${'x'.repeat(100_000)},${seed}`);
  const namesOf = async (text: string) => (await table(text)).items.map(({ name }) => name);
  const names = await namesOf(`text,seed\n${one}\n${two}\n`);
  assert.equal(names.length, 2);
  assert.deepEqual(await namesOf(`text,seed\n${two}\n${one}\n`), names.toReversed());
});

test('a JSON row that is nested too deeply is rejected with its line number', async (t) => {
  const row = (depth: number): string => `{"v":${'['.repeat(depth)}${']'.repeat(depth)}}\n`;
  const { rows, refused } = await fixture(t).table(row(20_000) + row(2047));
  assert.deepEqual([rows.length, linesNamedIn(refused)], [1, [1]]);
});
