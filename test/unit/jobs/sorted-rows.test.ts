/**
 * Tests that a job's result rows, which a listing stores in a compact form, are returned unchanged
 * and in the order of their inputs.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ItemResult } from '../../../src/jobs/reader/results/item-result.ts';
import { listingOf } from '../../../src/jobs/reader/results/listing.ts';
import { buildResultRow } from '../../../src/jobs/reader/results/rows.ts';
import { itemOf } from '../../support/ledger-world.ts';

const PARAMETERS: readonly ItemResult['parameters'][] = [
  [{ name: 'file', value: 'a' }],
  [{ name: 'file', value: 'a', origin: 'in/a' }],
  [
    { name: 'other', value: '' },
    { name: 'file', value: 'é' },
  ],
  [],
];

const rowAt = (at: number): ItemResult => ({
  fields: at % 2 === 0 ? [] : [{ name: 'x', text: '1', json: '1' }],
  ...buildResultRow(itemOf(at), { status: 'done', path: at % 3 === 0 ? null : 'table' }),
  content: itemOf(at - (at % 2)),
  parameters: [{ name: '#', value: `${at}` }, ...(PARAMETERS[at % PARAMETERS.length] ?? [])],
});

test('a results listing has the same row order and the same first three sample rows whatever order rows were added in', () => {
  const rows = Array.from({ length: 12 }, (_, at) => rowAt(at));
  for (const first of rows.keys()) {
    const added = [...rows.slice(first), ...rows.slice(0, first)];
    const listing = listingOf(added, { fields: true, areMarked: true });
    assert.equal(JSON.stringify([...listing.rows()]), JSON.stringify(rows));
    assert.deepEqual(listing.samples(), rows.slice(0, 3));
  }
});
