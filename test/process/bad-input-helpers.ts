/** What the tests of bad input share: single masters, a verdict in one line, and completion after it. */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { sealRecord } from '../../src/base/records/envelope.ts';
import { ERRORS, type ErrorCode } from '../../src/base/errors/errors.ts';
import { openResult } from '../../src/base/records/result.ts';
import { flockstep, reportIn, type Ended, type Fixture, type Running } from './cli-helpers.ts';

/** A member TTL for tests in which no living master may count as lost. */
export const LONG_TTL_S = 30;

export interface MasterWords {
  readonly size?: number;
  /** Null: by the race. */
  readonly rank?: number | null;
  readonly run?: string;
  readonly input?: string;
  readonly output?: string;
  readonly dir?: string;
  readonly ttlS?: number;
  /** Further options, which win. */
  readonly more?: readonly string[];
  readonly command?: readonly string[];
}

/** The coordination directory that these masters use unless told otherwise. */
export const directoryOf = (fixture: Fixture): string => join(fixture.path, 'dir');

/** Words of one master; with --quiet, so that what went wrong is all that it says. */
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

/** All masters of one run, ranks given. */
export const masters = (
  context: TestContext,
  fixture: Fixture,
  words: MasterWords & { readonly size: number },
): Running[] =>
  Array.from({ length: words.size }, (_, rank) => master(context, fixture, { ...words, rank }));

export const allEnded = (running: readonly Running[]): Promise<Ended[]> =>
  Promise.all(running.map(({ ended }) => ended));

/** Makes the two directories that masters without --create expect. */
export const makePaths = (fixture: Fixture): void => {
  for (const path of [directoryOf(fixture), fixture.output]) mkdirSync(path);
};

/** It ended with this code, in one line on standard error that fits each of `names`. */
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

/** Names of the visible results; each must open, so nothing is published by halves. */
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

/** The run is done: every item published, once. */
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

/** Inputs that commands have worked on so far; each exactly once. */
export const assertExecutedOnce = (fixture: Fixture, items: number): void => {
  const done = fixture.executions().filter((line) => line.startsWith('input '));
  assert.deepEqual(
    done.toSorted(),
    Array.from({ length: items }, (_, index) => `input ${index}`).toSorted(),
  );
};

/** A sealed record's bytes with some fields changed, sealed anew. */
export const resealed = (bytes: Uint8Array, patch: Record<string, unknown>): Uint8Array => {
  const body = JSON.parse(Buffer.from(bytes).toString('utf8')) as Record<string, unknown>;
  delete body['digest'];
  return sealRecord({ ...body, ...patch });
};
