/**
 * Runs a job with two masters, and kills one at a chosen file system call while items are being
 * processed. The other master must finish the job. Calls are counted from the first execution of
 * the command.
 */
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Shim } from '../../../src/testing/faults/index.ts';
import { faultsIn, lastOf, resultsBelow, shownIn } from './judge.ts';
import { jobs, layOut, type Job } from './jobs.ts';
import { runProgram } from './record.ts';
import { CLI } from '../processes.ts';

const LIMIT_MS = 120_000;

export interface Strike {
  readonly rank: 0 | 1;
  /**
   * The call at which the master is killed, counting its calls that modify files after the first
   * execution.
   */
  readonly call: number;
  /** Whether the master is killed before the call, halfway through a write, or after the call. */
  readonly phase: 'before' | 'half' | 'after';
}

const master = (rank: number): string[] => [
  ...[process.execPath, CLI, 'master', '--size', '2', '--rank', String(rank), '--run-id', 'one'],
  ...['--input', 'in', '--output', 'out', '--dir', 'out/.flockstep', '--workers', '1', '--json'],
  ...['--feedback', '--max-attempts', '9', '--renew-interval', '0', '--member-ttl', '5'],
  ...['--', './command', '{}', '{out}', 'one'],
];

/**
 * Runs one case. The returned `struck` describes the fatal call, and is empty if the job finished
 * before that call.
 */
export const strikeOne = async (
  { rank, call, phase }: Strike,
  shim: Shim,
  directory: string,
): Promise<{ readonly struck: string; readonly faults: string[] }> => {
  const job = jobs.find(({ hasChildren }) => hasChildren) as Job;
  const rules = `${directory}.rules`;
  const ran = (): string => {
    const path = join(directory, 'ran');
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  };
  mkdirSync(join(directory, 'out/.flockstep'), { recursive: true, mode: 0o700 });
  try {
    layOut(job, directory);
    const environment = { ...shim.alone(rules, []) };
    let isOver = false;
    const ends = Promise.all(
      [0, 1].map((each) =>
        runProgram({
          words: master(each),
          cwd: directory,
          timeoutMs: LIMIT_MS,
          environment: each === rank ? environment : {},
        }),
      ),
    ).finally(() => (isOver = true));
    const until = async (condition: () => boolean): Promise<void> => {
      while (!isOver && !condition()) await sleep(5);
    };
    await until(() => ran() !== '');
    // This kills only the master. Its commands and the process that starts them survive.
    shim.alone(rules, [`change kill ${phase} ${call} out/ cli/main.js`]);
    await until(() => shim.struck(rules).length > 0);
    // Ignore records that are still being written or were truncated: they do not count as reported.
    const results = new Map(
      [...resultsBelow(directory)].filter(([, bytes]) => shownIn(bytes) !== null),
    );
    const reported = { results, items: new Set<string>(), count: 0, isOver: false };
    const before = { ran: ran(), reported };
    const end = (await ends)[1 - rank];
    const [struck = ''] = shim.struck(rules);
    const faults =
      end?.status === 0
        ? await faultsIn(job, before, directory)
        : [`the other master ended with ${end?.status}: ${lastOf(end?.stderr ?? '')}`];
    return { struck, faults };
  } finally {
    rmSync(directory, { recursive: true, force: true });
    for (const path of [rules, `${rules}.struck`]) rmSync(path, { force: true });
  }
};
