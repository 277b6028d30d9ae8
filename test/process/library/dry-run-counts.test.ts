/** Tests that a dry run reports the same numbers of items and rejected inputs as the real run. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { DryRun } from '../../../src/base/records/generated/dry-run.ts';
import { groupFlags, JOB_FLAGS } from '../../../src/library/options/flags.ts';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { put } from '../../unit/support/inputs.ts';
import { partsOf, zipOf } from '../../unit/support/workbook.ts';
import { reportIn } from '../cli-helpers.ts';

/**
 * More than ten files, because a dry run describes the first ten items and only counts the rest.
 */
const NAMES = Array.from('abcdefghijkl', (letter) => `in/${letter}.txt`);

const FILES = {
  ...Object.fromEntries(NAMES.map((name) => [name, name])),
  'in/m.log': 'not included',
  'in/z.txt': 'too large'.repeat(9),
  list: ['absent', 'in/a.txt', 'in/a.txt', 'in/m.log', ''].join('\0'),
  lines: 'letter\np\nq\nq\n',
  'grid.csv': 'title\nkind,n\nx,1\nx,2\ny,3\nz,4\n',
};

const row = (value: number, attributes = ''): string =>
  `<row ${attributes}><c><v>${value}</v></c></row>`;
const sheet = (...rows: string[]): string =>
  `<worksheet><sheetData>${rows.join('')}</sheetData></worksheet>`;
const SHEETS = { one: sheet(row(1)), two: sheet(row(1), row(2, 'hidden="1"'), row(3)) };

/**
 * Each case has a job name, a command line, and the expected numbers of items and rejected inputs.
 */
const LINES: readonly (readonly [string, string, number, number])[] = [
  ['files', '--input in --include *.txt --exclude a.* --max-item-bytes 20 -- true {}', 11, 1],
  ['listed', '--input list --null --rehash --with lines -- true {} {1} ::: x y', 4, 1],
  ['watched', '--input in --include [ab].* --watch --watch-idle 1 -- true {}', 2, 0],
  ['made', '--input in --include [ab].* --makes in/{/.}.log --clean -- cp {} in/{/.}.log', 2, 0],
  ['words', '--each-line lines --header : -- true {letter}', 3, 0],
  ['book', '--table book.xlsx --sheet two --no-header --skip-hidden-rows -- true {1}', 2, 0],
  [
    'rows',
    '--table grid.csv --header-line 2 --name {kind}{n} --max-attempts 1 -- test {n} != 4',
    4,
    0,
  ],
  ['groups', '--from rows --group-by kind --allow-failed -- true {}', 2, 0],
  ['all', '--from book --gather -- true {}', 1, 0],
];

/**
 * Options that LINES does not cover. The first two depend on file contents, which a dry run of a
 * new job does not read.
 */
const NOT_COMPARED = ['feedback', 'once-per-content', 'placeholder', 'workdir', 'dry-run'];

test('every input option is either used in the command lines that compare --dry-run with a real run, or listed as exempt', () => {
  const words = new Set(LINES.flatMap(([, line]) => line.split(' ')));
  const absent = groupFlags(JOB_FLAGS)
    .filter(({ subject }) => ['inputs', 'parameters', 'pipelines'].includes(subject))
    .flatMap(({ flags }) => flags.filter((flag) => !words.has(`--${flag}`)));
  assert.deepEqual(absent, NOT_COMPARED);
});

test('--dry-run reports the same item counts as the real run, both before and after it', async (t) => {
  const cwd = temporaryDirectory(t);
  put(cwd, FILES);
  writeFileSync(join(cwd, 'book.xlsx'), zipOf(partsOf(SHEETS)));
  for (const [job, line, ...expected] of LINES) {
    const run = (...more: string[]) =>
      command(['run', '--json', '--output', job, ...more, ...line.split(' ')], { cwd });
    const countDry = async (): Promise<number[]> => {
      const { items, refused } = JSON.parse((await run('--dry-run')).stdout) as DryRun;
      return [items, refused.length];
    };
    assert.deepEqual(await countDry(), expected, `new job: ${line}`);
    const { items, refusedInputs = [] } = reportIn(await run());
    assert.deepEqual([items, refusedInputs.length], expected, `run: ${line}`);
    assert.deepEqual(await countDry(), expected, `stored job: ${line}`);
  }
});
