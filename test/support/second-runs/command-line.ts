/** Runs flockstep as a user would, with real command lines, workers, signals and kills. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { flockstep, waitUntil, type Running } from '../../process/cli-helpers.ts';
import { isListed } from '../listed.ts';
import { command as inProcess } from '../command.ts';
import { inputOf } from './solver.ts';
import type { Invocation, Observation, Product, Row } from './terms.ts';
import { isRunning, signalEach, withDescendants } from '../processes.ts';

interface ListedRow {
  readonly status: Row['status'] | 'running' | 'waiting';
  readonly state?: string;
  readonly last: string;
  readonly current: string;
}

const isFinished = (row: ListedRow): row is ListedRow & Pick<Row, 'status'> =>
  row.status === 'done' || row.status === 'failed';

const linesOf = (text: string): string[] => text.split('\n').slice(0, -1);

/**
 * Simulates a node failure. All processes are stopped first, so that none can react to another's
 * death.
 */
const killAll = async ({ child }: Running): Promise<void> => {
  assert.ok(child.pid !== undefined);
  const pids = withDescendants(child.pid);
  signalEach(pids, 'SIGSTOP');
  signalEach(pids, 'SIGKILL');
  await waitUntil(() => !pids.some(isRunning), 'the killed processes to end');
};

const run = async (context: TestContext, invocation: Invocation): Promise<Observation> => {
  const { cwd, output, options, command, interruption } = invocation;
  const log = join(dirname(cwd), `log-${invocation.run}`);
  for (const path of [log, `${log}.hold`]) writeFileSync(path, '');
  const started = (): string[] => linesOf(readFileSync(log, 'utf8'));
  const environment = {
    SOLVE_LOG: log,
    SOLVE_RUN: `${invocation.run}`,
    SOLVE_AFTER: `${interruption?.after ?? ''}`,
  };
  // A short TTL shortens the wait after a kill.
  const words = ['run', '--member-ttl', '12', ...options, '--', ...command];
  if (!interruption) {
    rmSync(`${log}.hold`);
    const { status, stderr } = await inProcess(words, { cwd, environment });
    return { started: started(), status, wasInterrupted: false, said: stderr };
  }
  const running = flockstep(context, words, { cwd, environment });
  const hasEnded = (): boolean => running.child.exitCode !== null;
  const isDue = (): boolean => existsSync(`${log}.waits`) && isListed(output);
  await waitUntil(() => hasEnded() || isDue(), 'the end of the run, or a waiting command');
  const wasInterrupted = !hasEnded();
  if (wasInterrupted && interruption.kind === 'kill') await killAll(running);
  else if (wasInterrupted) running.child.kill('SIGTERM');
  rmSync(`${log}.hold`);
  const { status, stderr } = await running.ended;
  return { started: started(), status, wasInterrupted, said: stderr };
};

const listResults = async ({ cwd, output }: Invocation, options: string[]): Promise<Row[]> => {
  const words = ['results', '--jsonl', ...options, output];
  const { status, stdout, stderr } = await inProcess(words, { cwd });
  const rows = linesOf(stdout).map((line) => JSON.parse(line) as ListedRow);
  // An unfinished item that the inputs no longer include is not missing from the results.
  const isMissing = (row: ListedRow): boolean => row.current === 'yes' && !isFinished(row);
  const isComplete = rows.every((row) => !isMissing(row) && row.state !== 'outdated');
  if (status === 0) assert.ok(isComplete, stdout);
  else assert.match(stderr, /\[E_(OUTDATED|INCOMPLETE)\]/);
  return rows.filter(isFinished).map((row): Row => ({
    status: row.status,
    output: row.last,
    current: row.current === 'yes',
  }));
};

export const commandLine = (context: TestContext): Product => ({
  dryRun: async ({ cwd, options, command }) => {
    const words = ['run', '--dry-run', '--verbose', ...options, '--', ...command];
    const { status, stdout, stderr } = await inProcess(words, { cwd });
    assert.equal(status, 0, stderr);
    const count = (title: string): number =>
      linesOf(stderr).filter((line) => line.startsWith(`flockstep: ${title}: `)).length;
    const commands = linesOf(stdout).map((line) => line.replaceAll("'", '').split(' '));
    return {
      due: commands.map((argv) => inputOf(argv, cwd).label),
      done: count('done'),
      failed: count('failed'),
    };
  },
  run: (invocation) => run(context, invocation),
  results: async (invocation) => {
    // Only the plain listing has the old result of an item that waits. `--all` has the item instead.
    const selected = await listResults(invocation, []);
    const others = (await listResults(invocation, ['--all'])).filter(({ current }) => !current);
    return [...selected, ...others];
  },
});
