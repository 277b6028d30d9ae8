/**
 * Helpers for the processes that tests start: capturing their output, and inspecting them through
 * /proc.
 */
import type { ChildProcess } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';

/** The path of the compiled CLI. */
export const CLI = resolve(import.meta.dirname, '../../src/cli/main.js');

/** In NODE_OPTIONS, this passes the other preloads on to flockstep's child processes. */
export const INHERIT_PRELOADS = `--import=${new URL('inherit-preloads.js', import.meta.url).href}`;

const LAUNCHERS = /^(FLOCKSTEP(?!_CODE_CACHE)|SLURM|PMI|PMIX|PBS|LSB|LSF|OMPI|FLUX|JSM)_/;

/**
 * The test's initial environment, without variables inherited from a launcher that started the
 * tests.
 */
export const cleanEnvironment: Readonly<NodeJS.ProcessEnv> = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !LAUNCHERS.test(name)),
);

export interface Ended {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Running {
  readonly child: ChildProcess;
  /** Rejects if the program cannot be started. */
  readonly ended: Promise<Ended>;
  /** Standard error so far. */
  readonly words: () => string;
}

export const capture = (child: ChildProcess): Running => {
  let stdout = '';
  let stderr = '';
  child.stdout?.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  child.stderr?.setEncoding('utf8').on('data', (text: string) => (stderr += text));
  const ended = new Promise<Ended>((settle, fail) => {
    child.once('error', fail);
    child.once('close', (status) => settle({ status, stdout, stderr }));
  });
  return { child, ended, words: () => stderr };
};

/** The content of a file in /proc/PID, or '' if the process has exited. */
export const procFile = (pid: number, name: string): string => {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
};

export const otherProcesses = (): number[] =>
  readdirSync('/proc')
    .filter((name) => /^[0-9]+$/.test(name))
    .map(Number)
    .filter((pid) => pid !== process.pid);

/** A zombie is not running. */
export const isRunning = (pid: number): boolean =>
  /^State:\s+[^ZX\s]/m.test(procFile(pid, 'status'));

export const parentOf = (pid: number): number => {
  const stat = procFile(pid, 'stat');
  return Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]);
};

export const childrenOf = (pid: number): number[] =>
  otherProcesses().filter((each) => parentOf(each) === pid);

/** A process and all its descendants, regardless of their process group. */
export const withDescendants = (root: number): number[] => {
  const parents = new Map(otherProcesses().map((pid) => [pid, parentOf(pid)]));
  const family = [root];
  for (const member of family)
    for (const [pid, parent] of parents) if (parent === member) family.push(pid);
  return family;
};

/** Running processes whose arguments or environment contain `text`. */
export const processesWith = (text: string): number[] =>
  otherProcesses().filter(
    (pid) =>
      ['cmdline', 'environ'].some((name) => procFile(pid, name).includes(text)) && isRunning(pid),
  );

/** Signals each process, ignoring any that have exited since they were listed. */
export const signalEach = (pids: readonly number[], signal: NodeJS.Signals): void => {
  for (const pid of pids)
    try {
      process.kill(pid, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
};
