/**
 * Helpers for running a campaign on targets/five-bugs.c, with an executor that writes the children
 * specified by the test.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import {
  isFindings,
  whyFindings,
  type Findings,
} from '../../src/base/records/generated/findings.ts';
import { command as inProcess } from '../support/command.ts';
import { flockstep, makeFixture, type Ended, type Running } from './cli-helpers.ts';
import { missingPrograms, repository } from './targets/support.ts';

export type ListedBug = Findings['bugs'][number];

export const skip = missingPrograms({
  'afl-clang-fast': 'afl++',
  'afl-tmin': 'afl++',
  clang: 'clang',
  'llvm-symbolizer': 'llvm',
});

export const SOURCE = readFileSync(join(repository, 'test/process/targets/five-bugs.c'), 'utf8');

/**
 * This executor writes each word listed in a seed as a child, replacing `?` with `!`. Only `!`
 * triggers a bug, so the seed itself does not crash.
 */
const EXECUTOR = `#!/bin/sh
echo "$1" >>marks
while [ -e hold ] && [ "$(wc -l <marks)" -gt 2 ]; do sleep 0.2; done
grep -q '^children' "$1" || exit 0
n=0
for child in $(tail -n +2 "$1" | tr '?' '!'); do
  n=$((n + 1))
  printf %s "$child" >"$2/$n"
done
`;

export const makeCampaign = (t: TestContext) => {
  const fixture = makeFixture(t, 0);
  const path = (name: string): string => join(fixture.path, name);
  writeFileSync(path('executor'), EXECUTOR, { mode: 0o755 });
  for (const name of ['tmp', 'elsewhere']) mkdirSync(path(name));
  const optionsWith = (environment: Record<string, string>) => ({
    cwd: fixture.path,
    environment: { TMPDIR: path('tmp'), ...environment },
  });
  const start = (line: string, more: string[] = [], environment = {}): Running =>
    flockstep(t, [...line.split(' '), ...more], optionsWith(environment));
  const call = async (
    status: number,
    line: string,
    more: string[] = [],
    environment = {},
  ): Promise<Ended> => {
    const ended = await inProcess([...line.split(' '), ...more], optionsWith(environment));
    assert.equal(ended.status, status, ended.stdout + ended.stderr);
    return ended;
  };
  return {
    ...fixture,
    path,
    start,
    call,
    seed: (name: string, children: readonly string[]): void =>
      writeFileSync(path(`in/${name}`), ['children', ...children].join('\n').replaceAll('!', '?')),
    /** `line` is the compiler with its options. */
    compile: (name: string, line: string, source = SOURCE): void => {
      const [compiler = '', ...options] = line.split(' ');
      const env = { ...process.env, AFL_QUIET: '1', AFL_DONT_OPTIMIZE: '1' };
      writeFileSync(path('five-bugs.c'), source);
      const words = [...options, '-w', '-g', '-O0', '-o', name, 'five-bugs.c'];
      execFileSync(compiler, words, { cwd: fixture.path, env });
    },
    findings: async (line: string, status = 0): Promise<Findings> => {
      const { stdout } = await call(status, `findings --json ${line}`);
      const record: unknown = JSON.parse(stdout);
      assert.ok(isFindings(record), whyFindings());
      return record;
    },
    /** Runs a printed reproduction command in a shell, outside the campaign's directory. */
    reproduce: (command: string | null): { status: number | null; stderr: string } =>
      spawnSync('sh', ['-c', `ulimit -c 0; ${command}`], {
        cwd: path('elsewhere'),
        encoding: 'utf8',
        env: { ...process.env, TMPDIR: path('elsewhere') },
      }),
  };
};

export type Campaign = ReturnType<typeof makeCampaign>;

export const EXECUTE = ['--', './executor', '{}', '{out}'];

/** Returns the number of the line in `source` that ends with a comment containing `letter`. */
export const lineOf = (letter: string, source = SOURCE): number =>
  source.split('\n').findIndex((line) => line.endsWith(`/* ${letter} */`)) + 1;
