/** Starts a program that gets only the processor time that all others leave. */
import { spawn, type ChildProcess, type SpawnOptions } from 'node:child_process';

/**
 * With autogrouping, Linux shares the processors among sessions, and a nice value counts only within
 * one session (sched(7)). Masters and commands have sessions of their own, so the program gets one
 * too, with the lowest priority. The write fails on a kernel without autogrouping, which needs none.
 */
const SCRIPT = '{ echo 19 >/proc/self/autogroup; } 2>/dev/null; exec nice -n 19 "$@"';

/** The program leads a process group, which the signals of the terminal do not reach. */
export const spawnWithLowPriority = (
  program: string,
  words: readonly string[],
  options: SpawnOptions,
): ChildProcess =>
  spawn('sh', ['-c', SCRIPT, 'sh', program, ...words], { ...options, detached: true });
