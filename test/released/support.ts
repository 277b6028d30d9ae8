/** What the tests of released behaviour share. They know the product by its package name and its command line. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { TestContext } from 'node:test';
import { command } from '../support/command.ts';
import { temporaryDirectory } from '../support/fs.ts';
import { cleanEnvironment } from '../support/processes.ts';

/** The sources of these tests, with the files that are not compiled. */
export const folder = resolve(import.meta.dirname, '../../../test/released');

/** Lines of a list beside the tests, as words. */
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

/** The output of a command line that must succeed. No word of `line` holds a space. */
export const print = async (cwd: string, line: string, ...more: string[]): Promise<string> => {
  const { status, stdout, stderr } = await command([...line.split(' '), ...more], { cwd });
  assert.equal(status, 0, stderr);
  return stdout;
};

/** The output of the program `member.mjs` of a stored group, with today's library. */
export const runMember = (cwd: string, count: number): string => {
  const { status, stdout, stderr } = spawnSync(process.execPath, ['member.mjs', `${count}`], {
    cwd,
    env: { ...cleanEnvironment, LIB: import.meta.resolve('flockstep') },
    encoding: 'utf8',
  });
  assert.equal(status, 0, stderr);
  return stdout;
};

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

/** `results/*` of an output directory, each `*.json` in it, by the name of the input. */
export const resultsIn = (output: string): PublishedResult[] => {
  const results = join(output, 'results');
  return readdirSync(results)
    .flatMap((group) => readdirSync(join(results, group)).map((name) => join(results, group, name)))
    .filter((path) => path.endsWith('.json'))
    .map((path) => JSON.parse(readFileSync(path, 'utf8')) as PublishedResult)
    .toSorted((left, right) => (left.name < right.name ? -1 : 1));
};

/** A file that a command left in its {out}. */
export const contentIn = (output: string, digest: string): string =>
  readFileSync(join(output, 'files', digest.slice(0, 2), digest), 'utf8');

/** What each command says with --json: fields and their types, without values. */
export const samples = JSON.parse(readFileSync(join(folder, 'reports.json'), 'utf8')) as Readonly<
  Record<string, unknown>
>;

const typeOf = (value: unknown): string =>
  value === null ? 'null' : Array.isArray(value) ? 'list' : typeof value;

/**
 * Where `value` lacks a field of a released sample or holds another type there. Null in the sample says
 * nothing of the type; the first element of a list stands for all.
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
