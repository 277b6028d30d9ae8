/**
 * Code shared by guard.ts and its watchdog thread, which detect hung file calls: the shared
 * counters, the outage warning, and the procedure for killing the process.
 */
import { close, closeSync, readdirSync, readlinkSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import { printInBackground } from './background-print.ts';
import { outageText, waitingText } from '../../../base/strings/outage-text.ts';
import type { SlowCall } from './outages.ts';

/** Indexes into the shared array `GuardData.slots`. Booleans are stored as 0 or 1. */
export const SLOTS = {
  /** A counter that the event loop increments regularly, to show that it is not blocked. */
  beats: 0,
  /** The time limit for one file call. */
  deadlineMs: 1,
  /** The number of masters running in this process. */
  masters: 2,
  /**
   * How long an agent may keep running after its client program has died. 0 while the program is
   * alive.
   */
  exitWithinMs: 3,
  /** The process waits for an unresponsive file server to recover, and reports the outage. */
  ridesOutOutages: 4,
  /** The user has been warned of an outage that has not ended yet. */
  isOutage: 5,
  /** The number of stop requests that the event loop has handled. */
  stopRequests: 6,
  /** How long commands may take to exit after TERM. */
  killGraceMs: 7,
  /** Standard error may show a progress line that has no line break yet. */
  hasLiveProgress: 8,
} as const;

export interface GuardData {
  readonly slots: Int32Array;
  /** The memory in which the main thread records its current synchronous file call. */
  readonly blockingCall: SharedArrayBuffer;
}

/** How long to wait for the thread pool to start the `close` calls. */
const CLOSE_MS = 300;

/**
 * Starts closing all files, so that the SIGKILL that follows can end the process. Files that are
 * still open are closed by the kernel during exit, which waits indefinitely for an unresponsive NFS
 * server. A `close` call that is already in progress, by contrast, is interrupted by SIGKILL.
 *
 * Standard streams and sockets are closed synchronously, so that other processes see end of file
 * even if an uninterruptible call keeps this process alive.
 */
const startClosingFiles = (): void => {
  for (const name of readdirSync('/proc/self/fd')) {
    const descriptor = Number(name);
    const target = unlessFailing(() => readlinkSync(`/proc/self/fd/${name}`)) ?? '';
    if (target.startsWith('/')) close(descriptor, () => undefined);
    else if (descriptor <= 2 || target.startsWith('socket:'))
      unlessFailing(() => closeSync(descriptor));
  }
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, CLOSE_MS);
};

/**
 * Prints the text and kills this process. `isMainThreadHeld` must be true only if the main thread
 * cannot run other code, because it is either the caller or is being kept blocked. Only then are
 * the files closed first: a running main thread might write to a descriptor that has been closed
 * and reused.
 */
export const killWith = (text: string, isMainThreadHeld = isMainThread): void => {
  try {
    printInBackground(text).waitBriefly();
    if (isMainThreadHeld) startClosingFiles();
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
};

export const killForHang = (cause: string, isMainThreadHeld?: boolean): void =>
  killWith(
    `flockstep: ${cause}; this process is killing itself (SIGKILL, exit status 137). ` +
      'Stored results are safe, and other masters or the next run will take over. [E_CONTROL]\n',
    isMainThreadHeld,
  );

/** Formats a notice that overwrites the live progress line, if there is one. */
export const noticeLine = (slots: Int32Array, text: string): string =>
  `${Atomics.load(slots, SLOTS.hasLiveProgress) === 1 ? '\r\x1b[K' : ''}flockstep: ${text}\n`;

/** Warns once for each outage, whichever thread notices it first. */
export const warnOfOutage = (slots: Int32Array, call: SlowCall): void => {
  if (Atomics.exchange(slots, SLOTS.isOutage, 1) === 1) return;
  const remainingMs = Atomics.load(slots, SLOTS.deadlineMs) - call.waitedMs;
  printInBackground(noticeLine(slots, `warning: ${outageText(call)}; ${waitingText(remainingMs)}`));
};
