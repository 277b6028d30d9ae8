/** Compares what a user can read with the results of a computation from scratch. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readFiles } from './files.ts';
import { isComplete, treeOf, type StepResults } from './from-scratch.ts';
import { exportOf, type Step } from './project.ts';

/** What a command that has exited with 0 left behind, and what it should have. */
export interface Success {
  readonly step: Step;
  readonly directory: string;
  readonly stdout: string;
  readonly expected: StepResults;
}

export interface Reader {
  readonly words: (step: Step) => string[];
  /** Whether its output is incomplete if an item has failed. */
  readonly needsOutput: boolean;
  readonly check: (success: Success) => void;
}

type Row = Readonly<Record<string, string | undefined>>;

const linesOf = (text: string): string[] => text.split('\n').slice(0, -1);

const checkRows = (rows: readonly Row[], { results }: StepResults): void =>
  assert.deepEqual(
    rows.map(({ input, status, last }) => `${input}, ${status}, ${last}`).toSorted(),
    results
      .map(({ name, hasSucceeded, stdout }) =>
        [name, hasSucceeded ? 'done' : 'failed', stdout.trimEnd()].join(', '),
      )
      .toSorted(),
  );

/** No cell of these projects needs quotes. */
const parseCsv = (text: string): Row[] => {
  const [header = [], ...rows] = linesOf(text).map((line) => line.trimEnd().split(','));
  return rows.map((cells) => Object.fromEntries(header.map((name, at) => [name, cells[at]])));
};

const checkPrinted = ({ stdout, expected }: Success): void =>
  assert.equal(stdout, expected.results.map((result) => result.stdout).join(''));

const checkExport = (path: string, { results }: StepResults): void => {
  const files = [...readFiles(path)].filter(([name]) => !name.endsWith('/stderr'));
  assert.deepEqual(Object.fromEntries(files), Object.fromEntries(treeOf(results)));
};

const checkDeclaredFiles = ({ directory, expected }: Success): void => {
  for (const [path, text] of expected.results.flatMap(({ declared }) => [...declared])) {
    assert.ok(existsSync(join(directory, path)), `${path} is missing`);
    assert.equal(readFileSync(join(directory, path), 'utf8'), text);
  }
};

export const checkRun = (words: readonly string[], success: Success): void => {
  const { step, directory, expected } = success;
  assert.ok(isComplete(expected), 'the run has succeeded, but a computation from scratch fails');
  if (words.includes('--keep-order')) checkPrinted(success);
  if (words.includes('--export')) checkExport(join(directory, exportOf(step)), expected);
  checkDeclaredFiles(success);
};

export const EXPORT_READER: Reader = {
  words: (step) => ['results', step, '--export', `${step}-archive`],
  needsOutput: true,
  check: ({ step, directory, expected }) =>
    checkExport(join(directory, `${step}-archive`), expected),
};

export const READERS: readonly Reader[] = [
  {
    words: (step) => ['results', step, '--csv'],
    needsOutput: false,
    check: ({ stdout, expected }) => checkRows(parseCsv(stdout), expected),
  },
  {
    words: (step) => ['results', step, '--jsonl'],
    needsOutput: false,
    check: ({ stdout, expected }) =>
      checkRows(
        linesOf(stdout).map((line) => JSON.parse(line) as Row),
        expected,
      ),
  },
  { words: (step) => ['results', step, '--print'], needsOutput: true, check: checkPrinted },
  EXPORT_READER,
  { words: (step) => ['wait', step], needsOutput: true, check: checkDeclaredFiles },
];

/** The table has a column for each item's state, so its exit status does not vouch for the rows. */
export const TABLE_READER: Reader = {
  words: (step) => ['results', step, '--columns', 'input,status,last'],
  needsOutput: false,
  check: ({ stdout, expected }) =>
    checkRows(
      linesOf(stdout)
        .map((line) => line.split('\t'))
        .map(([input, status, last]) => ({ input, status, last })),
      expected,
    ),
};

export const checkReader = (reader: Reader, success: Success): void => {
  const { expected } = success;
  assert.ok(
    reader.needsOutput ? isComplete(expected) : expected.hasAllInputs,
    'the command has succeeded, but a computation from scratch is incomplete',
  );
  reader.check(success);
};
