/**
 * Helpers for testing requests such as `stop` and `pause`, on a job whose commands wait until the
 * test releases them.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { command } from '../support/command.ts';
import { flockstep, makeFixture, waitUntil, type Ended, type Running } from './cli-helpers.ts';

type Options = NonNullable<Parameters<typeof flockstep>[2]>;

const SCRIPT =
  'echo "$(basename "$1") $$" >>began; echo working; until [ -e go ]; do sleep 0.2; done';

/** Appends the job's command to `words`, a flockstep subcommand with its options. */
const withWork = (words: string): string => `${words} --workers 1 -- sh work.sh {}`;

export const steeredJob = (t: TestContext, inputs: number) => {
  const { path, allow } = makeFixture(t, inputs);
  writeFileSync(join(path, 'work.sh'), `${SCRIPT}\n`);
  writeFileSync(join(path, 'began'), '');
  const start = (words: readonly string[], options: Options = {}): Running =>
    flockstep(t, words, { cwd: path, ...options });
  /** Runs a flockstep command to completion in this process. */
  const call = (line: string): Promise<Ended> => command(line.split(' '), { cwd: path });
  /** Returns the input name and PID of each command that has started. */
  const began = (): { name: string; pid: number }[] =>
    readFileSync(join(path, 'began'), 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line) => ({ name: line.split(' ')[0] ?? '', pid: Number(line.split(' ')[1]) }));
  return {
    path,
    allow,
    began,
    start,
    untilBegun: (count: number) => waitUntil(() => began().length >= count, `${count} commands`),
    call,
    work: (words: string, options: Options = {}): Running =>
      start(withWork(words).split(' '), options),
    /**
     * Like `work`, but runs to completion in this process. Other in-process commands must wait
     * until then.
     */
    workToEnd: (words: string): Promise<Ended> => call(withWork(words)),
    /** Runs a command to its end, checks its exit status, and returns all that it printed. */
    ask: async (line: string, status = 0): Promise<string> => {
      const ended = await call(line);
      assert.equal(ended.status, status, `${line}\n${ended.stdout}${ended.stderr}`);
      return `${ended.stdout}${ended.stderr}`.trimEnd();
    },
    makeInputs: (directory: string, ...names: readonly string[]): void => {
      mkdirSync(join(path, directory));
      for (const name of names) writeFileSync(join(path, directory, name), name);
    },
  };
};

type RequestFault = 'dies-after-link' | 'no-links-sync-fails' | 'old-registers';

/**
 * Returns the environment variables that inject `fault` into a command (support/request-faults.ts).
 */
export const requestFault = (fault: RequestFault): Record<string, string> => ({
  NODE_OPTIONS: `--import=${new URL('../support/request-faults.js', import.meta.url).href}`,
  REQUEST_FAULT: fault,
});

/** Like `requestFault`, but formatted as assignments to put before a shell command. */
export const withRequestFault = (fault: RequestFault): string =>
  Object.entries(requestFault(fault))
    .map(([name, value]) => `${name}='${value}'`)
    .join(' ');
