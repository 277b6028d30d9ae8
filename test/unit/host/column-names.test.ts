/**
 * Tests tables with duplicate or empty headings, and the notices that a repeated run prints about a
 * table.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { catalogInMemory } from '../../../src/base/ports/sources.ts';
import { itemVariablesOf } from '../../../src/base/records/items/values.ts';
import { commandExpander } from '../../../src/runner/template/expansion.ts';
import { Values } from '../../../src/host/inputs/values/value-inputs.ts';
import { failsWith } from '../../support/fs.ts';
import { fixture, linesNamedIn } from '../support/values.ts';
import { workbookOf } from '../support/workbook.ts';

const SHEET = 'sample,id,,id,\nann,1,x,2,p\nann,1,x,3,p\nann,1,y,3,p\n';

const asTextAndWorkbook = (text: string): (string | Uint8Array)[] => [
  text,
  workbookOf({ Runs: text.split('\n').map((line) => line.split(',')) }),
];

test('columns with duplicate or empty headings get unique generated names', async (t) => {
  for (const content of asTextAndWorkbook(SHEET)) {
    const { items } = await fixture(t).table(content, ['{sample}']);
    assert.equal(new Set(items.map(({ id }) => id)).size, 3);
    assert.deepEqual(itemVariablesOf(items[0]?.parameters), {
      sample: 'ann',
      id__1: '1',
      column_3: 'x',
      id__2: '2',
      column_5: 'p',
    });
  }
  assert.deepEqual((await fixture(t).table('a,,a\n x, y, z\n')).rows, [' x| y| z']);
});

test('a placeholder that names a duplicated column heading is rejected when the command is expanded for an item', async (t) => {
  const parameters = (await fixture(t).table(SHEET)).items[0]?.parameters ?? [];
  const expand = commandExpander({ command: ['echo', '{id}'] });
  assert.ok('refusal' in expand({ path: '', id: '', out: null, parameters }));
});

test('filling in a table cell under an empty heading changes the item ID of that row only', async (t) => {
  const { table } = fixture(t);
  const plain = await table('a,b\n1,2\n3,4\n');
  for (const content of asTextAndWorkbook('a,b,\n1,2,\n3,4,check\n')) {
    const { items, rows } = await table(content);
    assert.deepEqual(rows, ['1|2', '3|4|check']);
    assert.deepEqual(items[0], plain.items[0]);
    assert.notEqual(items[1]?.id, plain.items[1]?.id);
    await assert.rejects(table(content, ['{column_3}']), failsWith('E_USAGE', /an extra column/));
  }
});

test('a title row or a decimal comma is not mistaken for an unnamed column', async (t) => {
  const { table } = fixture(t);
  for (const title of ['Made by,Ann,', 'Run,Size,Size'])
    await assert.rejects(
      table(`${title}\na,b,c\n1,2,3\n`),
      failsWith('E_USAGE', /--header-line 2/),
    );
  await assert.rejects(table('a,b,\n0,5,x,\n'), failsWith('E_USAGE', /column 3 has no name/));
  assert.deepEqual(linesNamedIn((await table('a,b,\n1,x,\n0,5,x,\n')).refused), [3]);
});

test('when a table is read again, its warnings are repeated only if it has a new row or the command uses a missing column or value', async (t) => {
  const file = join(fixture(t).root, 'f');
  const catalog = catalogInMemory();
  const names = new Set<string | null>();
  const saidOf = async (text: string, word: string): Promise<string> => {
    writeFileSync(file, text);
    const said: string[] = [];
    const values = new Values(
      { kind: 'table', file },
      { command: [word], remark: (each) => said.push(each) },
    );
    const known = { count: names.size, has: (name: string) => names.has(name) };
    for await (const entry of values.scan({ rank: 0, size: 1, known }, catalog))
      if (entry.kind === 'input') names.add(entry.input.name);
    return said.join('\n');
  };
  const longer = `${SHEET}bob,1,,2,p\n`;
  assert.match(await saidOf(SHEET, '{sample}'), /columns of/);
  assert.match(await saidOf(longer, '{sample}'), /line 5 has no value/);
  assert.equal(await saidOf(longer, '{sample}'), '');
  assert.match(await saidOf(longer, '{column_3}'), /line 5 has no value/);
  assert.match(await saidOf(longer, '{smaple}'), /columns of.*no column is called "smaple"/s);
});
