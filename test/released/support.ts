/**
 * Shared helpers for the backward compatibility tests, which use flockstep only through its package
 * name and CLI.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { TestContext } from 'node:test';
import { command } from '../support/command.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { inLongForm } from '../support/long.ts';
import { cleanEnvironment } from '../support/processes.ts';
import { PYTHON } from '../support/python.ts';

/** The source directory of these tests, which also contains their archives and other data files. */
export const folder = resolve(import.meta.dirname, '../../../test/released');

/** The archives of 0.5.0 and 0.6.0, which also have the kinds of job that earlier releases added. */
export const RECENT_ARCHIVES = [...inLongForm('state-f52312c.tgz'), 'state-c878ad8.tgz'];

/** Reads a list file from that directory, and splits each line into words. */
export const rowsOf = (list: string): string[][] =>
  readFileSync(join(folder, list), 'utf8')
    .trim()
    .split('\n')
    .map((line) => line.split(' '));

/** Unpacks one job of an archive into a temporary directory, and returns its path. */
export const unpack = (context: TestContext, archive: string, name: string): string => {
  const root = temporaryDirectory(context);
  execFileSync('tar', ['xzf', join(folder, archive), '-C', root, name]);
  return join(root, name);
};

/**
 * Runs a command line, split at spaces, asserts that it succeeds, and returns its standard output.
 */
export const print = async (cwd: string, line: string, ...more: string[]): Promise<string> => {
  const { status, stdout, stderr } = await command([...line.split(' '), ...more], { cwd });
  assert.equal(status, 0, stderr);
  return stdout;
};

/** Runs an archived group's `member.mjs` against the current library, and returns its output. */
export const runMember = (cwd: string, count: number): string => {
  const { status, stdout, stderr } = spawnSync(process.execPath, ['member.mjs', `${count}`], {
    cwd,
    env: { ...cleanEnvironment, LIB: import.meta.resolve('flockstep') },
    encoding: 'utf8',
  });
  assert.equal(status, 0, stderr);
  return stdout;
};

/**
 * Returns whether Python has the version that created the archives. A different version counts as a
 * code change.
 */
export const isPythonOfArchives = (): boolean =>
  execFileSync(PYTHON, ['--version']).includes(' 3.11.');

export const sha256 = (content: string | Uint8Array): string =>
  createHash('sha256').update(content).digest('hex');

/** Paths of all files below a directory, in order. */
export const filesBelow = (root: string): string[] =>
  readdirSync(root, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .toSorted();

/** The fields of a result file that scripts read. */
export interface PublishedResult {
  readonly item: string;
  readonly name: string;
  readonly token: number;
  readonly exitStatus: number | null;
  readonly signal: string | null;
  readonly timedOut: boolean;
  readonly stdout: {
    readonly bytes: number;
    readonly sha256: string;
    readonly text: string | null;
  };
  readonly stderr: { readonly bytes: number; readonly sha256: string };
  readonly files: readonly {
    readonly name: string;
    readonly sha256: string;
    readonly bytes: number;
  }[];
}

/** Reads all result records in an output directory, sorted by input name. */
export const resultsIn = (output: string): PublishedResult[] => {
  const results = join(output, 'results');
  return readdirSync(results)
    .flatMap((group) => readdirSync(join(results, group)).map((name) => join(results, group, name)))
    .filter((path) => path.endsWith('.json'))
    .map((path) => JSON.parse(readFileSync(path, 'utf8')) as PublishedResult)
    .toSorted((left, right) => (left.name < right.name ? -1 : 1));
};

/** Reads a stored {out} file by its digest. */
export const contentIn = (output: string, digest: string): string =>
  readFileSync(join(output, 'files', digest.slice(0, 2), digest), 'utf8');

/**
 * Samples of each command's --json output. Only the fields and their types matter, not the values.
 */
export const samples = JSON.parse(readFileSync(join(folder, 'reports.json'), 'utf8')) as Readonly<
  Record<string, unknown>
>;

const typeOf = (value: unknown): string =>
  value === null ? 'null' : Array.isArray(value) ? 'list' : typeof value;

/**
 * Lists the fields of a released sample that are missing from `value` or have a different type. A
 * null in the sample matches any type. Only the first element of each array is compared.
 */
export const missingFields = (sample: unknown, value: unknown, path = 'it'): string[] => {
  if (sample === null && value !== undefined) return [];
  if (typeOf(sample) !== typeOf(value))
    return [`${path}: ${typeOf(value)} instead of ${typeOf(sample)}`];
  if (Array.isArray(sample)) {
    if (sample.length === 0) return [];
    return missingFields(sample[0], (value as unknown[])[0], `${path}[0]`);
  }
  if (typeof sample !== 'object' || sample === null) return [];
  return Object.entries(sample).flatMap(([name, field]) =>
    missingFields(field, (value as Record<string, unknown>)[name], `${path}.${name}`),
  );
};
