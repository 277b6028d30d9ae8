/**
 * Reports a file call that hangs, and ends the process once its deadline has passed. A hung blocking
 * call stops the event loop, and a hung call in the thread pool keeps the process from exiting;
 * neither can be cancelled.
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
import {
  killForHang,
  killWith,
  SLOTS,
  type GuardData,
  noticeLine,
  warnOfOutage,
} from './guard-shared.ts';
import { outages } from '../../host/fs/hangs/outages.ts';
import { outageTimeoutOf } from '../../coordinator/members/outage-policy.ts';
import { recoveryText } from '../../base/strings/outage-text.ts';
import type { StopRequests } from '../terminal/stop-requests.ts';
import { printMessage } from '../terminal/output.ts';
import { COMMAND_DEFAULTS } from '../../host/workers/command/options.ts';
import { isatty } from 'node:tty';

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
      // For signal-counter.ts. These options apply to the thread alone.
      execArgv: ['--expose-internals', '--no-warnings'],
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
  watchPool(() => Atomics.load(slots, SLOTS.deadlineMs), {
    onHang: killForHang,
    onSlow: (call) => outages.report(pooledCallsInProgress, call),
  });
};

/** Prints the start and the end of each outage, also with --quiet, and lets a stop cut it short. */
const reportOutages = (): void => {
  if (Atomics.exchange(slots, SLOTS.ridesOutOutages, 1) === 1) return;
  outages.subscribe((event) => {
    if (event.kind === 'outage') return warnOfOutage(slots, event);
    Atomics.store(slots, SLOTS.isOutage, 0);
    void printMessage(noticeLine(slots, recoveryText(event.durationMs)));
  });
};

/** Call this before the first look at the directories that the flags name. */
export const guardJob = (flags: FlagValues, { isDiagnostic = false } = {}): void => {
  const current = workingDirectory();
  const journals = flags['call-journal'] === 'state' ? undefined : flags['call-journal'];
  const directories = [flags.output, flags.dir, journals].filter((path) => path !== undefined);
  const memberTtlMs = flags['member-ttl'] ?? MEMBERSHIP_DEFAULTS.memberTtlMs;
  const outageTimeoutMs = isDiagnostic
    ? null
    : outageTimeoutOf({
        memberTtlMs,
        clusterTimeoutMs: flags['cluster-timeout'] ?? MEMBERSHIP_DEFAULTS.clusterTimeoutMs,
        failFast: flags['fail-fast'],
        outageTimeoutMs: flags['outage-timeout'],
      });
  // Asked now, because the question itself would wait for the server of a log file.
  Atomics.store(slots, SLOTS.hasLiveProgress, Number(flags.progress === 'live' || isatty(2)));
  if (outageTimeoutMs !== null) reportOutages();
  guardDirectories(
    directories.map((path) => resolve(current, path)),
    outageTimeoutMs ?? callDeadlineMs(memberTtlMs),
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

/** Kills the process if an outage keeps it from obeying the second stop request. */
export const guardStop = (
  { drain, now }: StopRequests,
  killGraceMs = COMMAND_DEFAULTS.killGraceMs,
): void => {
  const update = (): void =>
    void Atomics.store(slots, SLOTS.stopRequests, Number(drain.aborted) + Number(now.aborted));
  Atomics.store(slots, SLOTS.killGraceMs, killGraceMs);
  for (const signal of [drain, now]) signal.addEventListener('abort', update);
  update();
};

/** Kills the process unless it exits within this time, however its calls progress. */
export const guardExit = (withinMs: number): void =>
  void Atomics.store(slots, SLOTS.exitWithinMs, withinMs);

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
  outages.announceRecovery();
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
