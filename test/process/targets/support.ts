/**
 * What the tests with real programs share: processes that never outlive their test,
 * the built command line, and a look at what a run has published.
 */
import { spawn } from 'node:child_process';
import { accessSync, constants, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import type { TestContext } from 'node:test';
import { capture, CLI, signalEach } from '../../support/processes.ts';

export { temporaryDirectory as scratchDirectory } from '../../support/fs.ts';
export { isLong } from '../../support/long.ts';
export { reportIn as reportOf } from '../cli-helpers.ts';

/** The repository: this file runs as dist/test/process/targets/support.js. */
export const repository = resolve(import.meta.dirname, '../../../..');

/** Where a program of this name is found; '' where it is not. */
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

/** False when all are there, else the reason to skip; as `skip` of node:test takes it. */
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
  // Whoever awaits `ended` sees the error; nobody awaiting must not end the test runner.
  ended.catch(() => undefined);
  if (pid === undefined) throw new Error(`cannot start ${program}`);
  return { pid, ended };
}

export const startCli = (test: TestContext, args: readonly string[]): Started =>
  start(test, [process.execPath, CLI, ...args]);

/** Arguments of one of the masters that a launcher would start. */
export const cliArgv = (args: readonly string[]): string[] => [process.execPath, CLI, ...args];

export interface PublishedResult {
  readonly item: string;
  readonly bytes: string;
  readonly record: { readonly token: number; readonly stdout: { readonly text: string } };
}

/** Every published record, in the order of items; throws when an item has two. */
export function publishedResults(output: string, { isKilled = false } = {}): PublishedResult[] {
  const results = join(output, 'results');
  const found: PublishedResult[] = [];
  for (const fan of readdirSync(results).toSorted()) {
    for (const name of readdirSync(join(results, fan)).toSorted()) {
      // A master that is killed while it rewrites a dead master's record leaves its temporary file.
      if (/^\.[0-9a-f]{32}$/.test(name)) continue;
      const item = /^([0-9a-f]{64})\.json$/.exec(name)?.[1];
      if (item === undefined || !item.startsWith(fan))
        throw new Error(`not the name of a result: results/${fan}/${name}`);
      const bytes = readFileSync(join(results, fan, name), 'utf8');
      // A killed master may leave a copy cut short, until the job goes on.
      if (isKilled && !bytes.endsWith('\n')) continue;
      const record = JSON.parse(bytes) as PublishedResult['record'];
      found.push({ item, bytes, record });
    }
  }
  return found;
}
