/** Helpers for running a job and reading the result records in its output directory. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Report } from '../../src/base/records/generated/report.ts';
import type { Result } from '../../src/base/records/generated/result.ts';
import { openResult } from '../../src/base/records/result.ts';
import { command } from '../support/command.ts';
import { reportIn, type Fixture } from './cli-helpers.ts';

/**
 * Reads all records in one subdirectory of the output directory. Asserts that each is valid and
 * stored under its item's key.
 */
export const recordsIn = (
  output: string,
  folder: 'results' | 'failures' | 'history',
): readonly Result[] => {
  const root = join(output, folder);
  if (!existsSync(root)) return [];
  return readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.json'))
    .toSorted()
    .map((path) => {
      const opened = openResult(readFileSync(join(root, path)));
      assert.ok(opened.ok, `${folder}/${path} is whole`);
      const { item } = opened.value;
      assert.ok(path.startsWith(`${item.slice(0, 2)}/${item}`), `${folder}/${path}`);
      return opened.value;
    });
};

/** Maps each input's name to its command's standard output. */
export const printedIn = (
  output: string,
  folder: 'results' | 'failures' = 'results',
): Readonly<Record<string, string | null>> =>
  Object.fromEntries(
    recordsIn(output, folder)
      .map(({ name, stdout }): [string, string | null] => [name ?? '', stdout.text])
      .toSorted(([a], [b]) => (a < b ? -1 : 1)),
  );

export interface Reported {
  readonly status: number | null;
  readonly report: Report;
  /** Standard error. */
  readonly words: string;
}

export const runWords = (
  { input, output }: Pick<Fixture, 'input' | 'output'>,
  more: readonly string[],
): string[] => ['run', '--input', input, '--output', output, '--workers', '2', '--json', ...more];

/** Runs the job to completion. `more` contains additional options, followed by the command. */
export const runToEnd = async (
  fixture: Pick<Fixture, 'input' | 'output'>,
  more: readonly string[],
): Promise<Reported> => {
  const ended = await command(runWords(fixture, more));
  return { status: ended.status, report: reportIn(ended), words: ended.stderr };
};
