/**
 * A watchdog, called the guard, that reports hung file calls and kills the process once their
 * deadline has passed. A hung synchronous call blocks the event loop, and a hung call in the thread
 * pool prevents the process from exiting. Neither can be cancelled.
 *
 * The guard is active from when the command line is parsed until exit. The event loop monitors the
 * thread pool (host/fs/hangs/pool-watch.ts), and a separate thread monitors the event loop
 * (guard-main.ts). A process in an uninterruptible call may survive even SIGKILL.
 */
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { FlockstepError, messageOf } from '../../base/errors/errors.ts';
import { printable } from '../../base/strings/words.ts';
import { callDeadlineMs, HANG_TICK_MS } from '../../host/fs/hangs/deadline.ts';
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

/** How long to wait at exit for pending file calls that do not affect the outcome. */
export const EXIT_MS = 2_000;
const EXIT_POLL_MS = 2;

const slots = new Int32Array(new SharedArrayBuffer(4 * Object.keys(SLOTS).length));
let isStarted = false;

/** Throws E_LIMIT if the kernel refuses another thread. */
const startThread = (workerData: GuardData): Worker => {
  try {
    return new Worker(packageFile('guardThread'), {
      workerData,
      // signal-counter.ts needs Node's internals. These options apply only to this thread.
      execArgv: ['--expose-internals', '--no-warnings'],
      // Pass an empty environment, because Node aborts when it copies a variable whose name is not
      // UTF-8.
      env: {},
      // A small heap is enough, because the thread only reads counters.
      resourceLimits: { maxOldGenerationSizeMb: 8, maxYoungGenerationSizeMb: 2 },
    });
  } catch (error) {
    if (messageOf(error) !== 'EAGAIN') throw error;
    const text = withTaskLimit('cannot start a thread, probably because of a limit on processes');
    const remedy = 'Raise that limit, or run fewer processes on this host.';
    throw new FlockstepError('E_LIMIT', text, { details: { remedy }, cause: error });
  }
};

/** Signals to the guard that the event loop is running, or is blocked intentionally. */
export const beat = (): void => void Atomics.add(slots, SLOTS.beats, 1);

/**
 * Monitors file calls in these directories until the process exits. Call it again to add more
 * directories.
 */
export const guardDirectories = (directories: readonly string[], deadlineMs: number): void => {
  for (const directory of directories) watchDirectory(directory);
  Atomics.store(slots, SLOTS.deadlineMs, deadlineMs);
  if (isStarted) return;
  const worker = startThread({ slots, blockingCall: blockingCall.memory });
  isStarted = true;
  worker.unref();
  // Ignore a failure of the watchdog thread. The event loop still monitors the thread pool.
  worker.on('error', () => undefined);
  setInterval(beat, HANG_TICK_MS).unref();
  watchPool(() => Atomics.load(slots, SLOTS.deadlineMs), {
    onHang: killForHang,
    onSlow: (call) => outages.report(pooledCallsInProgress, call),
  });
};

/**
 * Prints a message when a file server outage starts and ends, even with --quiet. Also makes the
 * watchdog thread handle stop signals during an outage.
 */
const reportOutages = (): void => {
  if (Atomics.exchange(slots, SLOTS.ridesOutOutages, 1) === 1) return;
  outages.subscribe((event) => {
    if (event.kind === 'outage') return warnOfOutage(slots, event);
    Atomics.store(slots, SLOTS.isOutage, 0);
    void printMessage(noticeLine(slots, recoveryText(event.durationMs)));
  });
};

/**
 * Starts the guard for a job's directories. Call this before the first access to them. A diagnostic
 * command such as `qualify` sets `isDiagnostic`, so that a hung call is subject to the ordinary
 * deadline instead of being waited out as an outage. Returns the outage timeout, or null if there is
 * none.
 */
export const guardJob = (flags: FlagValues, { isDiagnostic = false } = {}): number | null => {
  const cwd = workingDirectory();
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
  // Check this now, because `isatty` would itself hang during an outage if standard error is a file
  // on the server.
  Atomics.store(slots, SLOTS.hasLiveProgress, Number(flags.progress === 'live' || isatty(2)));
  if (outageTimeoutMs !== null) reportOutages();
  guardDirectories(
    directories.map((path) => resolve(cwd, path)),
    outageTimeoutMs ?? callDeadlineMs(memberTtlMs),
  );
  return outageTimeoutMs;
};

/**
 * Treats any stall of the event loop as a hang until the returned function is called. Use this
 * while a master runs, because a stalled master is dropped from the view. At other times, the
 * process may legitimately block on its input or output.
 */
export const guardEventLoop = (): (() => void) => {
  Atomics.add(slots, SLOTS.masters, 1);
  return () => void Atomics.sub(slots, SLOTS.masters, 1);
};

/**
 * Reports stop requests to the watchdog thread, so that it can kill the process if a file server
 * outage prevents it from exiting after a second Ctrl-C or TERM.
 */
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

/**
 * Kills the process unless it exits within this time, even if its file calls are making progress.
 */
export const guardExit = (withinMs: number): void =>
  void Atomics.store(slots, SLOTS.exitWithinMs, withinMs);

const hasPendingCalls = (): boolean =>
  pooledCallsInProgress.size > 0 ||
  process.getActiveResourcesInfo().some((kind) => kind.startsWith('FSReq'));

const hasGuardedCalls = (): boolean =>
  isStarted && [...pooledCallsInProgress].some(({ target }) => target.isWatched);

/**
 * Exits with `code`, or by SIGKILL if file calls are still pending after EXIT_MS. If the work is
 * complete (status 0 or 1), first waits for calls in the job's directories, up to their normal
 * deadline.
 */
export const exitWith = async (code: number): Promise<never> => {
  while (code <= 1 && hasGuardedCalls()) await sleep(EXIT_POLL_MS);
  outages.announceRecovery();
  const untilMs = performance.now() + EXIT_MS;
  while (hasPendingCalls() && performance.now() < untilMs) await sleep(EXIT_POLL_MS);
  if (!hasPendingCalls()) process.exit(code);
  const [call] = pooledCallsInProgress;
  const what = call
    ? ` (the call '${call.name}' on ${printable(call.target.path)} has not returned)`
    : '';
  killWith(
    `flockstep: the file system is not responding${what}, so this process cannot exit normally ` +
      `with status ${code} and is killing itself (SIGKILL, exit status 137). ` +
      'Stored results are safe.\n',
  );
  return new Promise<never>(() => undefined);
};
