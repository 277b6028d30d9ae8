/**
 * Helpers that run the real CLI in a temporary directory. No process or directory outlives its
 * test.
 */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isReport, type Report } from '../../src/base/records/generated/report.ts';
import { temporaryDirectory } from '../support/fs.ts';
import {
  capture,
  childrenOf,
  cleanEnvironment,
  CLI,
  procFile,
  type Ended,
  type Running,
} from '../support/processes.ts';

export type { Ended, Running };
export { waitUntil } from '../support/wait.ts';

/** A temporary directory with small inputs in `in`, and the scripts that tests run on them. */
export interface Fixture {
  readonly path: string;
  readonly input: string;
  readonly output: string;
  /** A script that prints its input and logs its execution. */
  readonly quick: string;
  /** Like `quick`, but first waits for the file `go`, which `allow` creates. */
  readonly patient: string;
  readonly allow: () => void;
  /** Executions so far, in order. */
  readonly executions: () => string[];
}

const script = (path: string, text: string): string => {
  writeFileSync(path, `#!/bin/sh\n${text}`);
  chmodSync(path, 0o755);
  return path;
};

export const makeFixture = (context: TestContext, inputs: number): Fixture => {
  const path = temporaryDirectory(context);
  const input = join(path, 'in');
  mkdirSync(input);
  for (let index = 0; index < inputs; index += 1)
    writeFileSync(join(input, `${index}.txt`), `input ${index}\n`);
  const marks = join(path, 'marks');
  const go = join(path, 'go');
  writeFileSync(marks, '');
  const work = `cat "$1" >>"${marks}"; cat "$1"; echo err >&2\n`;
  return {
    path,
    input,
    output: join(path, 'out'),
    quick: script(join(path, 'quick.sh'), work),
    patient: script(
      join(path, 'patient.sh'),
      `echo "begin $$" >>"${marks}"; while [ ! -e "${go}" ]; do sleep 0.2; done; ${work}`,
    ),
    allow: () => writeFileSync(go, ''),
    executions: () => readFileSync(marks, 'utf8').split('\n').slice(0, -1),
  };
};

/** The reason to skip tests of several hosts, or false. */
export const otherHostsMissing: string | false =
  spawnSync('unshare', ['--uts', 'true']).status === 0 ? false : 'other host names need root';

const onHost = (name: string): readonly string[] => [
  ...['unshare', '--uts', 'sh', '-c'],
  ...[`echo ${name} >/proc/sys/kernel/hostname && exec "$@"`, 'sh'],
];

/** Returns how many executions of the `patient` script have started. */
export const begun = (fixture: Fixture): number =>
  fixture.executions().filter((line) => line.startsWith('begin')).length;

export const flockstep = (
  context: TestContext,
  words: readonly string[],
  options: {
    environment?: Record<string, string>;
    /** The text for standard input. Null leaves the pipe open. */
    stdin?: string | null;
    cwd?: string;
    /**
     * Runs the process under this host name. Tests that use this must skip on `otherHostsMissing`.
     */
    host?: string;
    /** A shell command to run first, for example to set limits or redirections. */
    before?: string;
  } = {},
): Running => {
  const place = options.host === undefined ? [] : onHost(options.host);
  const shell =
    options.before === undefined ? [] : ['bash', '-c', `${options.before}; exec "$@"`, 'bash'];
  const [program = '', ...rest] = [...place, ...shell, process.execPath, CLI, ...words];
  const child = spawn(program, rest, {
    cwd: options.cwd,
    env: { ...cleanEnvironment, ...options.environment },
    stdio: [options.stdin === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
    // Start a new process group, as a shell would, because a terminal signals the whole group.
    detached: true,
  });
  if (typeof options.stdin === 'string') child.stdin?.end(options.stdin);
  const running = capture(child);
  // The first SIGTERM makes flockstep drain, and the second makes it terminate its commands. If the
  // process has to be killed instead, the masters that it started notice its death and drain.
  context.after(async () => {
    if (child.exitCode !== null || child.signalCode !== null) return;
    child.kill('SIGTERM');
    child.kill('SIGTERM');
    await Promise.race([running.ended, new Promise((wake) => setTimeout(wake, 20_000).unref())]);
    child.kill('SIGKILL');
  });
  return running;
};

export const reportIn = (ended: Ended): Report => {
  const value: unknown = JSON.parse(ended.stdout || 'null');
  if (!isReport(value))
    throw new Error(`no report, status ${ended.status}:\n${ended.stdout}${ended.stderr}`);
  return value;
};

/**
 * Polls until the answer satisfies `isReady`. This is needed because the job status that root
 * publishes can lag by up to a heartbeat.
 */
export const askUntil = async <T>(
  ask: () => Promise<T>,
  isReady: (answer: T) => boolean,
): Promise<T> => {
  const deadline = performance.now() + 60_000;
  for (;;) {
    const answer = await ask();
    if (isReady(answer)) return answer;
    if (performance.now() > deadline) throw new Error(`still ${JSON.stringify(answer)}`);
    await sleep(200);
  }
};

/** Returns the pid of the run's child master that has this rank. */
export const masterOf = (run: ChildProcess, rank: number): number | undefined =>
  childrenOf(run.pid ?? 0).find((pid) => {
    const words = procFile(pid, 'cmdline').split('\0');
    return words.includes(`--rank=${rank}`);
  });

/**
 * Removes the warnings that a failing master prints when a shutdown step exceeds its 0.8 s limit,
 * as can happen on a busy machine.
 */
export const withoutLateShutdown = (stderr: string): string =>
  stderr.replaceAll(/^flockstep: during shutdown, .* did not return before the deadline\n/gm, '');
