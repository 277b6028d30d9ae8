/**
 * Helpers for the tests of bad input. They start individual masters, check one-line error messages,
 * and check that the job can be completed afterwards.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { sealRecord } from '../../src/base/records/envelope.ts';
import { ERRORS, type ErrorCode } from '../../src/base/errors/errors.ts';
import { openResult } from '../../src/base/records/result.ts';
import { flockstep, reportIn, type Ended, type Fixture, type Running } from './cli-helpers.ts';

/** A member TTL for tests in which no live master may be presumed dead. */
export const LONG_TTL_S = 30;

export interface MasterWords {
  readonly size?: number;
  /** Null omits `--rank`, so that the masters race for their ranks. */
  readonly rank?: number | null;
  readonly run?: string;
  readonly input?: string;
  readonly output?: string;
  readonly dir?: string;
  readonly ttlS?: number;
  /** Extra options, which override the others. */
  readonly more?: readonly string[];
  readonly command?: readonly string[];
}

/** The coordination directory that these masters use unless told otherwise. */
export const directoryOf = (fixture: Fixture): string => join(fixture.path, 'dir');

/**
 * Builds one master's arguments. They include --quiet, so that standard error contains only errors.
 */
export const masterWords = (fixture: Fixture, words: MasterWords = {}): string[] => {
  const { size = 1, rank = 0, run = 'one', ttlS = LONG_TTL_S } = words;
  return [
    ...['master', '--size', String(size), '--run-id', run],
    ...(rank === null ? [] : ['--rank', String(rank)]),
    ...['--input', words.input ?? fixture.input, '--output', words.output ?? fixture.output],
    ...['--dir', words.dir ?? directoryOf(fixture), '--workers', '1', '--member-ttl', `${ttlS}`],
    ...['--quiet', '--json', ...(words.more ?? [])],
    ...['--', ...(words.command ?? [fixture.quick, '{}'])],
  ];
};

export const master = (
  context: TestContext,
  fixture: Fixture,
  words: MasterWords = {},
  options: { stdin?: string; cwd?: string } = {},
): Running => flockstep(context, masterWords(fixture, words), options);

/** Starts all masters of one run, with explicit ranks. */
export const masters = (
  context: TestContext,
  fixture: Fixture,
  words: MasterWords & { readonly size: number },
): Running[] =>
  Array.from({ length: words.size }, (_, rank) => master(context, fixture, { ...words, rank }));

export const allEnded = (running: readonly Running[]): Promise<Ended[]> =>
  Promise.all(running.map(({ ended }) => ended));

/**
 * Creates the coordination and output directories, which masters require unless they have --create.
 */
export const makePaths = (fixture: Fixture): void => {
  for (const path of [directoryOf(fixture), fixture.output]) mkdirSync(path);
};

/**
 * Asserts that a process failed with this error code, and printed a single line on standard error
 * that matches each of `names`.
 */
export const assertRefused = (
  ended: Ended,
  code: ErrorCode,
  ...names: readonly (string | RegExp)[]
): void => {
  assert.equal(ended.status, ERRORS[code].exitCode, `exit status of ${code}\n${ended.stderr}`);
  assert.match(ended.stderr, /^flockstep: [^\n]+\n$/, `exactly one line:\n${ended.stderr}`);
  assert.ok(ended.stderr.endsWith(`[${code}]\n`), `${code}: ${ended.stderr}`);
  for (const name of names)
    if (typeof name === 'string')
      assert.ok(ended.stderr.includes(name), `${name}: ${ended.stderr}`);
    else assert.match(ended.stderr, name);
  if (ended.stdout !== '') {
    const report = reportIn(ended);
    assert.deepEqual([report.exitCode, report.error?.code], [ERRORS[code].exitCode, code]);
  }
};

/**
 * Returns the item keys of the published results. Asserts that each record is complete and valid.
 */
export const visibleResults = (output: string): string[] => {
  const root = join(output, 'results');
  if (!existsSync(root)) return [];
  const found: string[] = [];
  for (const fan of readdirSync(root))
    for (const name of readdirSync(join(root, fan))) {
      const opened = openResult(readFileSync(join(root, fan, name)));
      assert.ok(opened.ok, `results/${fan}/${name} is whole`);
      assert.equal(`${opened.value.item}.json`, name);
      found.push(opened.value.item);
    }
  return found.toSorted();
};

/** Asserts that the run succeeded and published every item exactly once. */
export const assertComplete = (ended: Ended, output: string, items: number): void => {
  assert.equal(ended.status, 0, ended.stderr);
  const report = reportIn(ended);
  assert.deepEqual(
    [report.items, report.published, report.failed, report.remaining],
    [items, items, 0, 0],
  );
  const visible = visibleResults(output);
  assert.equal(visible.length, items, 'every item has its result');
  assert.equal(new Set(visible).size, items);
};

/** Asserts that the command has run exactly once on each input. */
export const assertExecutedOnce = (fixture: Fixture, items: number): void => {
  const done = fixture.executions().filter((line) => line.startsWith('input '));
  assert.deepEqual(
    done.toSorted(),
    Array.from({ length: items }, (_, index) => `input ${index}`).toSorted(),
  );
};

/** Changes fields of a stored record, and recomputes its digest. */
export const resealed = (bytes: Uint8Array, patch: Record<string, unknown>): Uint8Array => {
  const body = JSON.parse(Buffer.from(bytes).toString('utf8')) as Record<string, unknown>;
  delete body['digest'];
  return sealRecord({ ...body, ...patch });
};
