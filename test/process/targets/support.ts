/**
 * Shared helpers for tests that run real programs: starting processes that never outlive the test,
 * invoking the built CLI, and reading a run's published results.
 */
import { spawn } from 'node:child_process';
import { accessSync, constants, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import type { TestContext } from 'node:test';
import { capture, CLI, signalEach } from '../../support/processes.ts';

export { temporaryDirectory as scratchDirectory } from '../../support/fs.ts';
export { isLong } from '../../support/long.ts';
export { reportIn as reportOf } from '../cli-helpers.ts';

/** The repository root, relative to the compiled file dist/test/process/targets/support.js. */
export const repository = resolve(import.meta.dirname, '../../../..');

/** Returns the program's location on PATH, or '' if it is not found. */
export const programPath = (program: string): string =>
  (process.env['PATH'] ?? '')
    .split(delimiter)
    .map((directory) => join(directory, program))
    .find((path) => {
      try {
        accessSync(path, constants.X_OK);
        return true;
      } catch {
        return false;
      }
    }) ?? '';

/**
 * Returns a value for node:test's `skip` option: the reason if any program is missing, otherwise
 * false. `programs` maps program names to Debian packages.
 */
export function missingPrograms(programs: Readonly<Record<string, string>>): string | false {
  const missing = Object.entries(programs).filter(([program]) => programPath(program) === '');
  if (missing.length === 0) return false;
  return missing
    .map(([program, debianPackage]) => `${program} is missing (Debian package ${debianPackage})`)
    .join(', ');
}

export interface Ended {
  readonly status: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
  readonly elapsedMs: number;
}

export interface Started {
  readonly pid: number;
  readonly ended: Promise<Ended>;
}

/** Starts a program in a process group of its own; the group is killed when the test ends. */
export function start(
  test: TestContext,
  argv: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Started {
  const [program, ...rest] = argv;
  if (program === undefined) throw new RangeError('nothing to start');
  const from = performance.now();
  const child = spawn(program, rest, {
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, ...environment },
  });
  let isOver = false;
  const ended = capture(child).ended.then((output): Ended => {
    isOver = true;
    return { ...output, signal: child.signalCode, elapsedMs: performance.now() - from };
  });
  const { pid } = child;
  test.after(async () => {
    if (pid === undefined || isOver) return;
    signalEach([-pid], 'SIGKILL');
    await ended;
  });
  // Prevent an unhandled rejection from crashing the test runner. Callers that await `ended` still
  // see the error.
  ended.catch(() => undefined);
  if (pid === undefined) throw new Error(`cannot start ${program}`);
  return { pid, ended };
}

export const startCli = (test: TestContext, args: readonly string[]): Started =>
  start(test, [process.execPath, CLI, ...args]);

/** Returns the full command line for running flockstep with `args`, as a launcher would need it. */
export const cliArgv = (args: readonly string[]): string[] => [process.execPath, CLI, ...args];

export interface PublishedResult {
  readonly item: string;
  readonly bytes: string;
  readonly record: { readonly token: number; readonly stdout: { readonly text: string } };
}

/** Returns all published records, sorted by item key. Throws if an item has more than one. */
export function publishedResults(output: string, { isKilled = false } = {}): PublishedResult[] {
  const results = join(output, 'results');
  const found: PublishedResult[] = [];
  for (const fan of readdirSync(results).toSorted()) {
    for (const name of readdirSync(join(results, fan)).toSorted()) {
      // Skip temporary files, which a master leaves if it is killed while rewriting a dead master's
      // record.
      if (/^\.[0-9a-f]{32}$/.test(name)) continue;
      const item = /^([0-9a-f]{64})\.json$/.exec(name)?.[1];
      if (item === undefined || !item.startsWith(fan))
        throw new Error(`not the name of a result: results/${fan}/${name}`);
      const bytes = readFileSync(join(results, fan, name), 'utf8');
      // A killed master may leave a truncated record, which remains until the job is resumed.
      if (isKilled && !bytes.endsWith('\n')) continue;
      const record = JSON.parse(bytes) as PublishedResult['record'];
      found.push({ item, bytes, record });
    }
  }
  return found;
}
