/** What guard.ts and its thread share: their counters, and the way to end the process. */
import { close, closeSync, readdirSync, readlinkSync, writeSync } from 'node:fs';
import { isMainThread, Worker } from 'node:worker_threads';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

/** The meaning of each element of `GuardData.slots`. */
export const SLOTS = { beats: 0, deadlineMs: 1, masters: 2, mustExit: 3 } as const;

export interface GuardData {
  readonly slots: Int32Array;
  readonly blockingCall: SharedArrayBuffer;
}

const KILL_SOON = `setTimeout(() => process.kill(process.pid, 'SIGKILL'), 2000)`;
/** The time in which the thread pool begins the closes. */
const CLOSE_MS = 300;

/**
 * A dying process waits without limit for an NFS server to close its files, and until then neither
 * exits nor releases its pipes. SIGKILL does interrupt a close that has begun before it. A thread
 * may also be in a call that nothing interrupts, so children and readers get their end of file first.
 */
const beginClosingFiles = (): void => {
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
 * Prints the text and kills this process. Files are closed only if the main thread `isHeld`, because
 * it could otherwise write to a descriptor that has been reused.
 */
export const killWith = (text: string, isHeld = isMainThread): void => {
  try {
    // Standard error may be a file on the server that hangs.
    unlessFailing(() => new Worker(KILL_SOON, { eval: true, execArgv: [], env: {} }));
    unlessFailing(() => writeSync(2, text));
    if (isHeld) beginClosingFiles();
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
};

export const killForHang = (cause: string, isHeld?: boolean): void =>
  killWith(
    `flockstep: ${cause}; ended by SIGKILL (137). ` +
      'Stored results are safe, and other masters or the next run take over. [E_CONTROL]\n',
    isHeld,
  );
