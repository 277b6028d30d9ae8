/**
 * Detects a hung file system call in the thread pool. The kernel does not report the progress of a
 * call, so it counts as hung once it has taken longer than any working file system could need:
 *
 * - Each call has its own deadline, so a long series of slow calls is not a hang.
 * - Time in the pool's queue does not count.
 * - The deadline is extended by the time needed to transfer the data of all running calls at
 *   BYTES_PER_MS_MIN. That covers the sync of a large file, and the small calls that wait behind
 *   it.
 * - A sync may also wait for data written by other processes. While one of our threads is blocked
 *   on I/O, the host's unwritten data therefore extends the deadline too.
 */
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { Worker } from 'node:worker_threads';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';
import { textOrEmpty } from '../../process/small-file.ts';
import { poolThreads } from '../../process/thread-pool.ts';
import type { CallName } from './blocking-call.ts';
import { hangText, HANG_TICK_MS } from './deadline.ts';
import { pooledCallsInProgress, type PooledCall } from './watched-calls.ts';
import type { SlowCall } from './outages.ts';
import { OUTAGE_MS_MIN } from '../../../base/records/timing.ts';

/** The lowest throughput expected of a working file system: 1 MiB/s. */
export const BYTES_PER_MS_MIN = 1024 ** 2 / 1000;
/**
 * Sets when the I/O load, which extends a call's deadline, starts to be measured. It is measured
 * only for slow calls, so that normal operation has no overhead.
 *
 * A call has two time limits: after `OUTAGE_MS_MIN` it is reported as an outage, and after its
 * deadline it counts as hung. Measuring starts at this fraction of the shorter limit.
 */
const SLOW_FRACTION = 1 / 4;

/** The calls whose duration grows with the size of their file or directory. */
export const WHOLE_FILE_CALLS: ReadonlySet<CallName> = new Set([
  ...(['fsync', 'fdatasync', 'close', 'ftruncate', 'unlink'] as const),
  ...(['readFile', 'copyFile', 'readdir'] as const),
]);

export interface HostLoad {
  /** The data in the page cache that has not reached its disk or server yet. */
  readonly unwrittenBytes: number;
  /** True if a thread of this process is in uninterruptible sleep. */
  readonly waitsForIo: boolean;
}

const readHostLoad = (): HostLoad => {
  const amounts = textOrEmpty('/proc/meminfo').matchAll(/^(?:Dirty|Writeback): +(\d+) kB/gm);
  const threads = unlessFailing(() => readdirSync('/proc/self/task')) ?? [];
  return {
    unwrittenBytes: [...amounts].reduce((sum, [, kibibytes]) => sum + 1024 * Number(kibibytes), 0),
    waitsForIo: threads.some((id) => textOrEmpty(`/proc/self/task/${id}/stat`).includes(') D ')),
  };
};

const STAT_WORKER_SOURCE = `const { parentPort, workerData } = require('node:worker_threads');
  parentPort.postMessage(require('node:fs').statSync(workerData).size);`;

/**
 * Gets a file's size without blocking the event loop, because an NFS client answers a stat only
 * after it has flushed the file.
 */
const sizeOf = async (path: string): Promise<number> => {
  if (pooledCallsInProgress.size < poolThreads) return (await stat(path)).size;
  // The pool is full, so the stat would queue behind the slow call itself. Use a separate thread.
  const thread = new Worker(STAT_WORKER_SOURCE, {
    eval: true,
    workerData: path,
    execArgv: [],
    env: {},
  });
  const [size] = (await once(thread, 'message')) as [number];
  return size;
};

/** The number of bytes that a call transfers. */
const bytesOf = async ({ name, target, given: [file, data] }: PooledCall): Promise<number> => {
  if (ArrayBuffer.isView(data)) return data.byteLength;
  if (!WHOLE_FILE_CALLS.has(name)) return 0;
  // Stat an open file through its descriptor, because it may have been renamed.
  const hasOpenDescriptor = typeof file === 'number' && name !== 'close';
  return sizeOf(hasOpenDescriptor ? `/proc/self/fd/${file}` : target.path);
};

/** Tracks how long one call has been running, and the I/O load that extends its deadline. */
export class CallTimer {
  waitedMs = 0;
  /** The number of bytes that the call transfers. Null until the measurement starts. */
  bytes: number | null = null;
  private runningBytesMax = 0;
  private unwrittenBytesMax = 0;
  private ioWaitMs = 0;

  /**
   * Records the current load. `elapsedMs` is the time since the previous tick, and `runningBytes`
   * is the data that all slow calls transfer together. Peak values are used, because the amounts
   * shrink as the call makes progress.
   */
  noteLoad(elapsedMs: number, runningBytes: number, host: HostLoad): void {
    this.runningBytesMax = Math.max(this.runningBytesMax, runningBytes);
    this.unwrittenBytesMax = Math.max(this.unwrittenBytesMax, host.unwrittenBytes);
    if (host.waitsForIo) this.ioWaitMs += elapsedMs;
  }

  /** Whether the call has outlasted `deadlineMs`, extended for the I/O load as described above. */
  exceeds(deadlineMs: number): boolean {
    const otherWritersMs = Math.min(this.ioWaitMs, this.unwrittenBytesMax / BYTES_PER_MS_MIN);
    return this.waitedMs >= deadlineMs + this.runningBytesMax / BYTES_PER_MS_MIN + otherWritersMs;
  }
}

interface PoolListener {
  /** Called at each tick while a call has exceeded the deadline. */
  readonly onHang: (text: string) => void;
  /**
   * Called at each tick while a call is slow enough to count as an outage, and then once with null.
   */
  readonly onSlow: (call: SlowCall | null) => void;
}

/** Watches the calls in the job's directories. */
export const watchPool = (deadlineMs: () => number, { onHang, onSlow }: PoolListener): void => {
  let hasReported = false;
  const reportOldest = (calls: ReadonlyMap<PooledCall, CallTimer>): void => {
    const [call, timer] = [...calls].find(([, each]) => each.exceeds(OUTAGE_MS_MIN)) ?? [];
    if (call !== undefined && timer !== undefined) {
      const { name, target, errno } = call;
      onSlow({ call: name, path: target.path, waitedMs: timer.waitedMs, ...(errno && { errno }) });
    } else if (hasReported) onSlow(null);
    hasReported = call !== undefined;
  };
  const timers = new WeakMap<PooledCall, CallTimer>();
  let tickedAtMs = performance.now();
  const tick = (): void => {
    // Cap the interval, so that time in which this process was suspended hardly counts.
    const elapsedMs = Math.min(performance.now() - tickedAtMs, 2 * HANG_TICK_MS);
    tickedAtMs = performance.now();
    // The pool runs calls in order, so any beyond the number of threads are still queued.
    const running = [...pooledCallsInProgress].slice(0, poolThreads);
    const slowThresholdMs = SLOW_FRACTION * Math.min(deadlineMs(), OUTAGE_MS_MIN);
    const slow = new Map<PooledCall, CallTimer>();
    for (const call of running.filter(({ target }) => target.isWatched)) {
      const timer = timers.get(call);
      if (timer === undefined) timers.set(call, new CallTimer());
      else if ((timer.waitedMs += elapsedMs) >= slowThresholdMs) slow.set(call, timer);
    }
    reportOldest(slow);
    if (slow.size === 0) return;
    const runningBytes = [...slow.values()].reduce((sum, { bytes }) => sum + (bytes ?? 0), 0);
    const host = readHostLoad();
    for (const [call, timer] of slow) {
      timer.noteLoad(elapsedMs, runningBytes, host);
      if (timer.exceeds(deadlineMs()))
        return onHang(hangText(call.name, call.target.path, timer.waitedMs));
      if (timer.bytes !== null) continue;
      // Mark the measurement as started, so that later ticks do not repeat it.
      timer.bytes = 0;
      bytesOf(call).then((bytes) => (timer.bytes = bytes), ignoreFailure);
    }
  };
  setInterval(tick, HANG_TICK_MS).unref();
};
