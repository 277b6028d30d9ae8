/**
 * Checks that no field in the machine-readable output of earlier releases has been removed or has
 * changed type.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { addSchema, addValue, brokenFields, type Fields, type Schema } from './fields.ts';
import { OUTPUTS } from './outputs.ts';
import { folder, rowsOf } from './support.ts';

test('commands, agents and readResults still return every field from previous releases', async (context) => {
  const fields: Fields = new Map();
  for (const add of OUTPUTS) await add(context, fields);
  assert.deepEqual(brokenFields(rowsOf('fields.txt'), fields), []);
});

// Check the schemas too, because they include fields that appear only in rare situations.
test('the schemas of outputs and agent requests keep every released field', () => {
  const rows = rowsOf('schema-fields.txt');
  const fields: Fields = new Map();
  for (const name of new Set(rows.map(([path = '']) => path.split(/[.(]/)[0] ?? ''))) {
    const text = readFileSync(join(folder, `../../schemas/${name}.json`), 'utf8');
    addSchema(fields, name, JSON.parse(text) as Schema);
  }
  assert.deepEqual(brokenFields(rows, fields), []);
});

test('the compatibility check allows added fields but rejects removed or retyped ones', () => {
  const released = [['it.list[].count', 'number'], ['it.error']];
  const broken = (value: unknown): string[] => {
    const fields: Fields = new Map();
    addValue(fields, 'it', value);
    return brokenFields(released, fields);
  };
  assert.deepEqual(broken({ list: [{ count: 1, added: true }], error: null, added: 1 }), []);
  assert.deepEqual(broken({ list: [{ count: 1 }] }), ['it.error is missing']);
  assert.deepEqual(broken({ list: [{ count: 1 }, { count: '2' }], error: null }), [
    'it.list[].count: number string, not number',
  ]);
  assert.deepEqual(broken({ list: [{ count: null }], error: null }), [
    'it.list[].count: null, not number',
  ]);
});
