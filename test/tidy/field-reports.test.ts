/**
 * Checks that each row of test/fault/field-reports.md (a fault reported by users of other tools) is
 * cited in a test title, and that every cited row exists.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { projectFiles, projectRoot } from './files.ts';

const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8');

/** Matches the start of a title: one row, or a list such as "1, 4 and 7". */
const CITATION = /(?<=['"`]rows? )[0-9][0-9, and]*(?=[:'])/g;

test('every row of field-reports.md has a test, and every row cited in a test title exists', () => {
  const rows = read('test/fault/field-reports.md').match(/(?<=^- \*\*Row )[0-9]+/gm);
  const cited = projectFiles()
    .filter((path) => path.endsWith('.test.ts'))
    .flatMap((path) => read(path).match(CITATION) ?? [])
    .flatMap((list) => list.match(/[0-9]+/g) ?? []);
  assert.deepEqual(
    [...new Set(cited)].toSorted((a, b) => Number(a) - Number(b)),
    rows,
  );
});
