/** The interface through which the tests in scenarios.ts use a cluster with a real batch system. */
import { spawn, type SpawnOptions } from 'node:child_process';
import { capture, type Ended } from '../../support/processes.ts';
import type { SystemName } from './native.ts';

/** A cluster with a `login` host, a controller named `ctl`, and at least two compute nodes. */
export interface Cluster {
  readonly system: SystemName;
  /** The names of two queues, each of which contains all nodes. */
  readonly queues: readonly [string, string];
  /** Runs bash as an ordinary user, in an empty directory that all nodes share, with `flockstep` in PATH. */
  on(host: string, lines: string): Promise<Ended>;
  kill(host: string): Promise<void>;
  start(host: string): Promise<void>;
  /** Suspends or resumes a running batch job, as an administrator would. */
  control?(action: 'suspend' | 'resume', id: string): Promise<void>;
}

/**
 * This timeout is generous, because it matters only when a test fails. It is below the test
 * runner's limit for a file.
 */
export const TIMEOUT_MS = 240_000;

export const execute = (
  [program = '', ...words]: readonly string[],
  options: SpawnOptions = {},
): Promise<Ended> => {
  const child = spawn(program, words, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  const timer = setTimeout(() => {
    child.kill('SIGKILL');
    // A process that the child has started may keep the pipes open.
    child.stdout.destroy();
    child.stderr.destroy();
  }, TIMEOUT_MS);
  return capture(child).ended.finally(() => clearTimeout(timer));
};

/** Resolves to the standard output, and rejects unless the exit status is 0. */
export const succeed = async (command: readonly string[]): Promise<string> => {
  const { status, stdout, stderr } = await execute(command);
  if (status !== 0) throw new Error(`${command.join(' ')}: ${status}\n${stdout}${stderr}`);
  return stdout;
};
