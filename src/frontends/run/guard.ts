/**
 * Ends a process whose file call hangs, and names that call. A hung blocking call stops the event
 * loop, and a hung call in the thread pool keeps the process from exiting; neither can be cancelled.
 *
 * The guard lasts from the parsed command line to the exit. The event loop watches the thread pool
 * (host/fs/hangs/pool-watch.ts), and a thread watches the event loop (guard-main.ts). A process in an
 * uninterruptible call may outlive even SIGKILL.
 */
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { FlockstepError, messageOf } from '../../base/errors/errors.ts';
import { printable } from '../../base/strings/words.ts';
import { callDeadlineMs, TICK_MS } from '../../host/fs/hangs/deadline.ts';
import { watchPool } from '../../host/fs/hangs/pool-watch.ts';
import {
  blockingCall,
  pooledCallsInProgress,
  watchDirectory,
} from '../../host/fs/hangs/watched-calls.ts';
import { packageFile } from '../../host/process/package-files.ts';
import { withTaskLimit } from '../../host/process/task-limits.ts';
import { workingDirectory } from '../../host/process/raw-bytes.ts';
import type { FlagValues } from '../../library/options/flags.ts';
import { MEMBERSHIP_DEFAULTS } from '../../coordinator/members/options.ts';
import { killForHang, killWith, SLOTS, type GuardData } from './guard-shared.ts';

/** How long an exit waits for calls that its outcome does not depend on. */
export const EXIT_MS = 2_000;
const EXIT_POLL_MS = 2;

const slots = new Int32Array(new SharedArrayBuffer(4 * Object.keys(SLOTS).length));
let isStarted = false;

/** Throws E_LIMIT if the kernel refuses another thread. */
const startThread = (workerData: GuardData): Worker => {
  try {
    return new Worker(packageFile('guardThread'), {
      workerData,
      execArgv: [],
      // Node aborts if it copies an environment in which a name is not UTF-8.
      env: {},
      // The thread only reads counters.
      resourceLimits: { maxOldGenerationSizeMb: 8, maxYoungGenerationSizeMb: 2 },
    });
  } catch (error) {
    if (messageOf(error) !== 'EAGAIN') throw error;
    const text = withTaskLimit('a thread could not be started');
    throw new FlockstepError('E_LIMIT', text, { cause: error });
  }
};

/** Shows the guard that the event loop runs, or is blocked on purpose. */
export const beat = (): void => void Atomics.add(slots, SLOTS.beats, 1);

/** Guards the calls in these directories until the process exits. A later call adds its directories. */
export const guardDirectories = (directories: readonly string[], deadlineMs: number): void => {
  for (const directory of directories) watchDirectory(directory);
  Atomics.store(slots, SLOTS.deadlineMs, deadlineMs);
  if (isStarted) return;
  const worker = startThread({ slots, blockingCall: blockingCall.memory });
  isStarted = true;
  worker.unref();
  // If the thread cannot start, only the thread pool is watched.
  worker.on('error', () => undefined);
  setInterval(beat, TICK_MS).unref();
  watchPool(() => Atomics.load(slots, SLOTS.deadlineMs), killForHang);
};

/** Call this before the first look at the directories that the flags name. */
export const guardJob = (flags: FlagValues): void => {
  const current = workingDirectory();
  const journals = flags['call-journal'] === 'state' ? undefined : flags['call-journal'];
  const directories = [flags.output, flags.dir, journals].filter((path) => path !== undefined);
  guardDirectories(
    directories.map((path) => resolve(current, path)),
    callDeadlineMs(flags['member-ttl'] ?? MEMBERSHIP_DEFAULTS.memberTtlMs),
  );
};

/**
 * A master whose event loop stands still loses its place, so any cause of that counts as a hang until
 * the result is called. At other times the process may wait for its input or its reader.
 */
export const guardEventLoop = (): (() => void) => {
  Atomics.add(slots, SLOTS.masters, 1);
  return () => void Atomics.sub(slots, SLOTS.masters, 1);
};

/** Kills the process unless it exits within the deadline, however its calls progress. */
export const guardExit = (): void => void Atomics.store(slots, SLOTS.mustExit, 1);

const hasCalls = (): boolean =>
  pooledCallsInProgress.size > 0 ||
  process.getActiveResourcesInfo().some((kind) => kind.startsWith('FSReq'));

const hasGuardedCalls = (): boolean =>
  isStarted && [...pooledCallsInProgress].some(({ target }) => target.isWatched);

/**
 * Exits with `code`, or by SIGKILL if file calls are still pending. A process that has done its work
 * (status 0 or 1) gives the calls in the job's directories their usual deadline.
 */
export const exitWith = async (code: number): Promise<never> => {
  while (code <= 1 && hasGuardedCalls()) await sleep(EXIT_POLL_MS);
  const untilMs = performance.now() + EXIT_MS;
  while (hasCalls() && performance.now() < untilMs) await sleep(EXIT_POLL_MS);
  if (!hasCalls()) process.exit(code);
  const [call] = pooledCallsInProgress;
  const what = call
    ? `the file call ${call.name} on ${printable(call.target.path)}`
    : 'a file call';
  killWith(`flockstep: ${what} has not returned; ended by SIGKILL (137) instead of ${code}\n`);
  return new Promise<never>(() => undefined);
};
