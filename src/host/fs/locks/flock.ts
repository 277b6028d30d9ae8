/**
 * Wrappers for flock(2) and the record locks of fcntl(2). This is the only file that loads the
 * native addon.
 *
 * Every flock is LOCK_EX | LOCK_NB. Waiting for a lock is deliberately unsupported, because it
 * would occupy a thread of the pool that all file operations share. An attempt has three distinct
 * outcomes: acquired, contended (EAGAIN, EWOULDBLOCK or EACCES), or failed with its own errno and
 * text. The call can still hang if the mount's lock service is down.
 */
import type * as Native from 'fs-ext';
import {
  FlockstepError,
  boundedText,
  errnoOf,
  isFlockstepError,
  messageOf,
} from '../../../base/errors/errors.ts';
import type { LockOutcome } from '../../../base/ports/locks.ts';
import { lockCallFailed } from '../../../base/records/lock-texts.ts';
import { watchBlocking, watchPooled } from '../hangs/watched-calls.ts';
import { requireDependency } from '../../process/package-files.ts';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';

type FlockSync = (descriptor: number, flags: 'exnb' | 'un') => void;

const loadAddon = (): typeof Native => requireDependency('fs-ext') as typeof Native;

let flockSync: FlockSync | null = null;

/** Loads the addon on first use, so that commands without locks work even if it was not built. */
export const loadFlock = (load: () => { flockSync: FlockSync } = loadAddon): FlockSync => {
  if (flockSync !== null) return flockSync;
  try {
    flockSync = load().flockSync;
    return flockSync;
  } catch (error) {
    if (isFlockstepError(error)) throw error;
    throw new FlockstepError(
      'E_NATIVE',
      'fs-ext, the native addon that flockstep needs for file locks, has not been built ' +
        `(${messageOf(error)})`,
      { cause: error },
    );
  }
};

/** What each errno of flock usually means on a shared mount, and which mount option to check. */
export const FLOCK_ERRNO_EXPLANATIONS: Readonly<Record<string, string>> = {
  EBADF: 'the file server may have dropped the lock after losing contact with this host',
  ENOLCK:
    'no locks available. The lock service is not responding, or its table is full. On NFSv3, ' +
    'run rpc.statd and lockd on both client and server (mounting with nolock only hides the ' +
    'problem by making locks local)',
  ENOSYS:
    'this mount does not support flock. On Lustre, mount with -o flock instead of -o noflock. ' +
    'A FUSE file system must implement locking itself',
  EOPNOTSUPP:
    'this mount does not support flock. On Lustre, mount with -o flock. On a file system ' +
    'without locks, such as 9p, pass --lock names',
  EIO: 'the server or connection failed, or the lock was revoked (as when an NFSv4 lease expires)',
  EINTR: 'every attempt was interrupted, so the lock server may not be responding',
  ESTALE: 'the lock file or the export no longer exists on the server; remount the file system',
  ENOTCONN: 'the file system has lost its connection to its FUSE daemon or server; remount it',
  EROFS: 'the file system is mounted read-only',
  ETIMEDOUT: 'the lock server did not respond before the soft mount timed out',
  EHOSTDOWN: 'the file server is down',
  EDEADLK:
    'the lock server detected a deadlock; check whether another program holds an fcntl lock ' +
    'on this file',
  EINVAL:
    'the file system refuses to lock this file; use another file system, or pass --lock names',
};

const CONTENDED_ERRNOS: ReadonlySet<string> = new Set(['EAGAIN', 'EWOULDBLOCK', 'EACCES']);
const INTERRUPTED_RETRIES_MAX = 64;

/**
 * Runs `call` with stack traces disabled. The addon reports contention by throwing, and a stack
 * trace would cost ten times as much as the lock call.
 */
const withoutStacks = <T>(call: () => T): T => {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 0;
  try {
    return call();
  } finally {
    Error.stackTraceLimit = limit;
  }
};

/** On Linux, ENOTSUP and EOPNOTSUPP are the same number. */
const normalizeErrno = (errno: string): string => (errno === 'ENOTSUP' ? 'EOPNOTSUPP' : errno);

/** The outcome of a call that threw, or null if it was interrupted and should be retried. */
const outcomeOf = (
  error: unknown,
  call: 'flock' | 'fcntl',
  retries: number,
): LockOutcome | null => {
  ignoreFailure(error);
  const errno = normalizeErrno(errnoOf(error) ?? 'unknown');
  if (CONTENDED_ERRNOS.has(errno)) return { kind: 'contended' };
  if (errno === 'EINTR' && retries < INTERRUPTED_RETRIES_MAX) return null;
  const meaning =
    FLOCK_ERRNO_EXPLANATIONS[errno]?.replace('support flock', `support ${call}`) ??
    messageOf(error);
  return { kind: 'failed', errno, text: boundedText(`${lockCallFailed(call, errno)}: ${meaning}`) };
};

/**
 * Makes one exclusive, non-blocking attempt. If the descriptor has already acquired the lock, this
 * verifies that it still holds it: any outcome but 'acquired' means that the lock was lost.
 */
export const tryFlock = (descriptor: number, retries = 0): LockOutcome => {
  const flock = loadFlock();
  try {
    withoutStacks(() => watchBlocking('flock', descriptor, () => flock(descriptor, 'exnb')));
    return { kind: 'acquired' };
  } catch (error) {
    return outcomeOf(error, 'flock', retries) ?? tryFlock(descriptor, retries + 1);
  }
};

/**
 * Releases a lock explicitly before its file is closed, because FUSE passes a close to the file
 * system only after the call has returned. Ignores errors, since the close releases the lock in any
 * case.
 */
export const releaseFlock = (descriptor: number): void => {
  unlessFailing(() => watchBlocking('flock', descriptor, () => loadFlock()(descriptor, 'un')));
};

/** Constants for fcntl(2). On Linux, they are the same on every architecture that Node supports. */
const F_WRLCK = 1;
const F_UNLCK = 2;
const F_SETFL = 4;
const F_SETOWN = 8;
const O_ASYNC = 0o20000;

type Fcntl = (
  descriptor: number,
  command: 'setlk',
  type: number,
  done: (error: Error | null) => void,
) => void;

/**
 * Calls fcntl(F_SETLK) on the whole file. Resolves to the error, or to null. It uses the addon's
 * asynchronous `fcntl`, because the synchronous one does not pass the `struct flock` that F_SETLK
 * needs. The asynchronous one aborts the process if it is called in a worker thread.
 */
const setRecordLock = (descriptor: number, type: number): Promise<unknown> =>
  watchPooled(
    'fcntl',
    descriptor,
    () =>
      new Promise((resolve, reject) => {
        const fcntl = loadAddon().fcntl as unknown as Fcntl;
        fcntl(descriptor, 'setlk', type, (error) => (error ? reject(error) : resolve(null)));
      }),
  ).catch((error: unknown) => error);

/** Makes one non-blocking attempt. The lock belongs to the process: see fcntl-lock.ts. */
export const tryFcntl = async (descriptor: number, retries = 0): Promise<LockOutcome> => {
  const error = await setRecordLock(descriptor, F_WRLCK);
  if (error === null) return { kind: 'acquired' };
  return outcomeOf(error, 'fcntl', retries) ?? tryFcntl(descriptor, retries + 1);
};

/** Like `releaseFlock`, for a record lock. */
export const releaseFcntl = async (descriptor: number): Promise<void> => {
  await setRecordLock(descriptor, F_UNLCK);
};

type FcntlSync = (descriptor: number, command: number, argument: number) => number;

/**
 * Makes the kernel terminate this process with SIGIO as soon as the other end of a pipe is closed,
 * even during a hung call. Nothing may ever be written to the pipe. Outside Linux this does
 * nothing, and the process exits when it next reads its input.
 */
export const exitWhenPipeCloses = (descriptor: number): void => {
  if (process.platform !== 'linux') return;
  const fcntl = loadAddon().fcntlSync as unknown as FcntlSync;
  fcntl(descriptor, F_SETOWN, process.pid);
  fcntl(descriptor, F_SETFL, O_ASYNC);
};
