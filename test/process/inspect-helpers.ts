/** Helpers for running `flockstep inspect` on files created by a test. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { isInspection, type Inspection } from '../../src/base/records/generated/inspection.ts';
import { flockstep, type Ended } from './cli-helpers.ts';
import { command } from '../support/command.ts';

export type File = Inspection['files'][number];

export const run = (
  context: TestContext,
  words: readonly string[],
  stdin?: string,
): Promise<Ended> =>
  stdin === undefined
    ? command(['inspect', ...words])
    : flockstep(context, ['inspect', ...words], { stdin }).ended;

export const looked = async (
  context: TestContext,
  paths: readonly string[],
): Promise<{ status: number | null; files: File[] }> => {
  const { status, stdout, stderr } = await run(context, ['--json', ...paths]);
  assert.equal(stderr, '', 'data only');
  const record: unknown = JSON.parse(stdout);
  assert.ok(isInspection(record));
  assert.equal(record.exitCode, status);
  return { status, files: record.files };
};

export const lookedAt = async (context: TestContext, path: string): Promise<File> => {
  const { files } = await looked(context, [path]);
  return files[0] as File;
};

export const factsOf = (file: File): Record<string, string> =>
  Object.fromEntries(file.facts.map(({ name, text }) => [name, text]));
