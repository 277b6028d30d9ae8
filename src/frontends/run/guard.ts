/**
 * Ends a process whose file calls hang. A hung synchronous call blocks the event loop, and a hung
 * asynchronous one keeps the process from exiting; neither can be cancelled.
 *
 * The process prints the cause and kills itself (status 137) if its event loop is blocked for the
 * given time, not counting time in which the whole process was suspended, or if calls are still
 * pending EXIT_MS after it wanted to exit. A process in an uninterruptible call may outlive even
 * SIGKILL.
 */
import { writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { packageFile } from '../../host/process/package-files.ts';
import { FlockstepError, messageOf } from '../../base/errors/errors.ts';
import { withTaskLimit } from '../../host/process/task-limits.ts';

const BEAT_MS = 500;
/** A busy machine can block an event loop for seconds, however short the member TTL is. */
const SILENCE_MS_MIN = 20_000;
const SILENCE_MARGIN_MS = 2_000;
/** How long an exit waits for pending file calls. */
const EXIT_MS = 2_000;
const EXIT_POLL_MS = 2;

export interface Guard {
  /** Whether the thread has started. Until then it depends on the event loop. */
  readonly isWatching: boolean;
  /** Shows the watchdog that the event loop is blocked on purpose. */
  beat(): void;
  /** Stops the watchdog. */
  dispose(): void;
}

/**
 * After the member TTL the other masters have dropped this one, and a hung call may never return.
 */
export const silenceMsOf = (memberTtlMs: number): number =>
  Math.max(memberTtlMs + SILENCE_MARGIN_MS, SILENCE_MS_MIN);

/** Throws E_LIMIT if the kernel refuses another thread. */
const startThread = (workerData: object): Worker => {
  try {
    return new Worker(packageFile('guardThread'), {
      workerData,
      execArgv: [],
      // Node aborts if it copies an environment in which a name is not UTF-8.
      env: {},
      // The thread only reads a counter.
      resourceLimits: { maxOldGenerationSizeMb: 8, maxYoungGenerationSizeMb: 2 },
    });
  } catch (error) {
    if (messageOf(error) !== 'EAGAIN') throw error;
    const text = withTaskLimit('a thread could not be started');
    throw new FlockstepError('E_LIMIT', text, { cause: error });
  }
};

export const guardEventLoop = (silenceMs: number, what: string): Guard => {
  const beats = new Int32Array(new SharedArrayBuffer(8));
  const text =
    `flockstep: ${what}: a call of the file system has not returned for ${Math.round(silenceMs / 1000)} s; ` +
    'ended by SIGKILL (137), as nothing else ends it. Nothing is lost: its items go to others. [E_CONTROL]\n';
  const worker = startThread({ beats, silenceMs, text });
  worker.unref();
  // If the thread cannot start, the master runs without a watchdog.
  worker.on('error', () => undefined);
  const beat = (): void => void Atomics.add(beats, 0, 1);
  const timer = setInterval(beat, BEAT_MS);
  timer.unref();
  return {
    get isWatching() {
      return Atomics.load(beats, 1) === 1;
    },
    beat,
    dispose: () => {
      clearInterval(timer);
      void worker.terminate();
    },
  };
};

const hasCalls = (): boolean =>
  process.getActiveResourcesInfo().some((kind) => kind.startsWith('FSReq'));

/** Exits with `code`, or by SIGKILL if file calls hang. */
export const exitWith = async (code: number): Promise<never> => {
  const untilMs = performance.now() + EXIT_MS;
  while (hasCalls() && performance.now() < untilMs) await sleep(EXIT_POLL_MS);
  if (!hasCalls()) process.exit(code);
  writeSync(
    2,
    `flockstep: a call of the file system has not returned: ended by SIGKILL (137) instead of ${code}\n`,
  );
  process.kill(process.pid, 'SIGKILL');
  return new Promise<never>(() => undefined);
};
