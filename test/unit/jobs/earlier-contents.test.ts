/**
 * Tests that the result for a file's previous content stays listed until a command starts on newer
 * content.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ListingBuilder } from '../../../src/jobs/reader/results/listing.ts';
import { buildResultRow } from '../../../src/jobs/reader/results/rows.ts';

type Content = 'done' | 'failed' | 'waiting' | 'begun';

/**
 * Lists the results of one file. `contents` gives the state of each version, oldest first, and the
 * versions are numbered from 0.
 */
const listed = (contents: readonly Content[]): string[] => {
  const builder = new ListingBuilder();
  for (const [at, content] of contents.entries()) {
    const status = content === 'begun' ? 'waiting' : content;
    const row = {
      ...buildResultRow(`${at}`, { status, path: null }),
      name: 'a',
      origin: 'in/a',
      parameters: [{ name: '#', value: '1' }],
      current: at === contents.length - 1,
    };
    builder.add({ row, rank: at, selection: at, watchedNs: null });
    if (content === 'begun') builder.noteBegun(row.item);
  }
  const rows = [...builder.finish(false, [], new Map(), true).latest()];
  assert.ok(rows.every(({ current }) => current));
  return rows.map(({ item, state, status }) => `${item} ${state ?? status}`);
};

test("an edited input's last result is listed as outdated until a command starts on newer content", () => {
  assert.deepEqual(listed(['done', 'waiting']), ['0 outdated']);
  assert.deepEqual(listed(['done', 'done', 'waiting', 'waiting']), ['1 outdated']);
});

test("an input's result is superseded once a command starts on any newer content", () => {
  assert.deepEqual(listed(['done', 'begun']), ['1 waiting']);
  assert.deepEqual(listed(['done', 'begun', 'waiting']), ['2 waiting']);
  assert.deepEqual(listed(['done', 'failed', 'waiting']), ['2 waiting']);
});
