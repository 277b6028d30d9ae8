/**
 * A watchdog, called the guard, that reports hung file calls and kills the process once their
 * deadline has passed. A hung synchronous call blocks the event loop, and a hung call in the thread
 * pool prevents the process from exiting. Neither can be cancelled.
 *
 * The guard is active from when the command line is parsed until exit. The event loop monitors the
 * thread pool (pool-watch.ts), and a separate thread monitors the event loop
 * (guard-main.ts). A process in an uninterruptible call may survive even SIGKILL.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { FlockstepError, messageOf } from '../../../base/errors/errors.ts';
import { printable } from '../../../base/strings/words.ts';
import { HANG_TICK_MS } from './deadline.ts';
import { watchPool } from './pool-watch.ts';
import { blockingCall, pooledCallsInProgress, watchDirectory } from './watched-calls.ts';
import { packageFile } from '../../process/package-files.ts';
import { withTaskLimit } from '../../process/task-limits.ts';
import {
  killForHang,
  killWith,
  SLOTS,
  type GuardData,
  noticeLine,
  warnOfOutage,
} from './guard-shared.ts';
import { outages } from './outages.ts';
import { recoveryText } from '../../../base/strings/outage-text.ts';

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

/** Tells the guard whether its notices must first clear a live progress line. */
export const setLiveProgress = (isLive: boolean): void =>
  void Atomics.store(slots, SLOTS.hasLiveProgress, Number(isLive));

/**
 * Prints a message when a file server outage starts and ends, even with --quiet. Also makes the
 * watchdog thread handle stop signals during an outage.
 */
export const reportOutages = (print: (line: string) => unknown): void => {
  if (Atomics.exchange(slots, SLOTS.ridesOutOutages, 1) === 1) return;
  outages.subscribe((event) => {
    if (event.kind === 'outage') return warnOfOutage(slots, event);
    Atomics.store(slots, SLOTS.isOutage, 0);
    print(noticeLine(slots, recoveryText(event.durationMs)));
  });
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
  { drain, now }: { readonly drain: AbortSignal; readonly now: AbortSignal },
  killGraceMs: number,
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
