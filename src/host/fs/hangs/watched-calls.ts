/**
 * Records which file system calls of this process are in progress, so that a hung call can be
 * detected and reported, and passes each failed call to error-waits.ts.
 *
 * It wraps the functions of `node:fs`, which covers every caller, including dependencies. Only
 * flockstep's own executables do that (install.ts). The library wraps a private copy instead
 * (library-fs.ts).
 */
import fs from 'node:fs';
import { dirname, resolve } from 'node:path';
import { errnoOf } from '../../../base/errors/errors.ts';
import { isOutageErrno } from '../../../base/errors/file-failure.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import { isAtOrBelow } from '../../../base/strings/paths.ts';
import {
  BlockingCall,
  FS_CALL_NAMES,
  type CallName,
  type FileCallTarget,
} from './blocking-call.ts';
import { afterListeners } from './before-blocking.ts';
import { noteWorking } from './directory-probes.ts';
import { recoverBlocking, recoverPooled, type FailedCall } from './error-waits.ts';
import { countLosses, sharedMountOf } from './lost-mounts.ts';
import { ruleOf } from './repeatable-calls.ts';
import { outages } from './outages.ts';
import { OUTAGE_MS_MIN } from '../../../base/records/timing.ts';

export interface PooledCall {
  readonly name: CallName;
  readonly target: FileCallTarget;
  /** The arguments. For a method of a handle, the first one is the descriptor. */
  readonly given: readonly unknown[];
  /** Set once the call is waiting because the file system answers with this error. */
  errno?: string;
}

/** The calls that were handed to the thread pool and have not returned, oldest first. */
export const pooledCallsInProgress = new Set<PooledCall>();
export const blockingCall = new BlockingCall();

const jobDirectories = new Set<string>();
const openFiles = new Map<number, FileCallTarget>([
  [1, { path: 'standard output', isWatched: false }],
  [2, { path: 'standard error', isWatched: false }],
]);
const UNKNOWN_TARGET: FileCallTarget = { path: 'a descriptor', isWatched: false };
const PROC_FD_PATH = /^\/proc\/self\/fd\/(\d+)(\/.*)$/s;
/** True in flockstep's own executables, which have a watchdog. */
let isInstalled = false;

/** Watches calls within this directory and on its ancestors. The path must be absolute. */
export const watchDirectory = (directory: string): void => {
  if (isInstalled) jobDirectories.add(directory);
};

/**
 * Whether a call on `path` has a deadline, which is the case inside a job directory and on its
 * ancestors. Listing an ancestor is exempt, because it may contain so many input files that the
 * listing is legitimately slow.
 */
const isWatched = (path: string, name?: CallName): boolean => {
  for (const directory of jobDirectories)
    if (isAtOrBelow(path, directory) || (name !== 'readdir' && isAtOrBelow(directory, path)))
      return true;
  return false;
};

/** Determines the file to which a path or descriptor argument refers, and whether it is watched. */
const targetOf = (file: unknown, name?: CallName): FileCallTarget => {
  if (typeof file === 'number') return openFiles.get(file) ?? UNKNOWN_TARGET;
  const text = String(file);
  const [, descriptor, rest] = PROC_FD_PATH.exec(text) ?? [];
  if (descriptor !== undefined) {
    const directory = targetOf(Number(descriptor));
    return { path: `${directory.path}${rest}`, isWatched: directory.isWatched };
  }
  const path = text.startsWith('/') ? text : (unlessFailing(() => resolve(text)) ?? text);
  return { path, isWatched: isWatched(path, name) };
};

/**
 * Chooses the file to which a call is attributed. That file appears in messages, and determines
 * whether the call is watched for hangs. Some calls take two paths:
 * - A copy is attributed to its source, which may be a slow input file.
 * - A hard or symbolic link is attributed to the new name.
 * - A rename is attributed to its source if that is watched, and otherwise to its destination.
 *
 * For a close, this function also removes the descriptor from `openFiles`.
 */
const targetOfCall = (name: CallName, [first, second]: readonly unknown[]): FileCallTarget => {
  const target = targetOf(name === 'symlink' || name === 'link' ? second : first, name);
  if (name === 'close') openFiles.delete(first as number);
  return name === 'rename' && !target.isWatched ? targetOf(second) : target;
};

type Call = (...given: unknown[]) => unknown;
type Wrap = (name: CallName, call: Call) => Call;

/**
 * Replaces `owner[key]` with a wrapper, preserving the function's properties, such as those that
 * `promisify` reads.
 */
const installWrapper = (owner: object, key: string, name: CallName, wrap: Wrap): void => {
  const calls = owner as Record<string, Call | undefined>;
  const call = calls[key];
  if (call !== undefined)
    calls[key] = Object.defineProperties(wrap(name, call), Object.getOwnPropertyDescriptors(call));
};

/** A copy, a link or a rename may fail because of either of its paths. */
const failedCallOf = ({ name, target, given }: PooledCall): FailedCall => {
  const hasTwoPaths = name === 'copyFile' || name === 'link' || name === 'rename';
  const others = hasTwoPaths ? given.slice(0, 2).map((each) => targetOf(each).path) : [];
  const paths = [...new Set([target.path, ...others])].filter((path) => path.startsWith('/'));
  return { name, paths, given };
};

const mayBeOutage = (error: unknown): boolean => isOutageErrno(errnoOf(error) ?? null);

/** A lookup with `throwIfNoEntry: false` returns nothing instead of failing with ENOENT. */
const isMiss = (name: CallName, result: unknown): boolean =>
  (name === 'stat' || name === 'lstat') && result === undefined;

const mountsOf = (record: PooledCall) =>
  failedCallOf(record).paths.flatMap((path) => sharedMountOf(path) ?? []);

const requireMountsSync = (record: PooledCall): void => {
  for (const mount of mountsOf(record)) if (mount.isLostSync()) throw mount.error;
};

/** Makes a blocking call, which fails with ENOENT only if its file system is there. */
const callBlocking = (record: PooledCall, call: () => unknown): unknown => {
  try {
    const result = call();
    if (isMiss(record.name, result)) requireMountsSync(record);
    return result;
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') requireMountsSync(record);
    throw error;
  }
};

/** Replaces the ENOENT of a call in the thread pool if its file system has been lost `since`. */
const trueErrorOf = async (record: PooledCall, error: unknown, since: number): Promise<unknown> => {
  if (errnoOf(error) === 'ENOENT')
    for (const mount of mountsOf(record)) if (await mount.isLost(since)) return mount.error;
  return error;
};

const needsRecovery = (record: PooledCall, error: unknown): boolean =>
  errnoOf(error) === 'ENOENT' ? mountsOf(record).length > 0 : mayBeOutage(error);

/** Records what a successful call has shown, and the descriptor that it opened. Returns `result`. */
const noteSuccess = ({ name, target, given }: PooledCall, result: unknown): unknown => {
  if (typeof given[0] === 'number' || given[0] === undefined || isMiss(name, result)) return result;
  // A recursive mkdir succeeds without writing if the directory exists.
  if (name === 'mkdir') noteWorking(target.path, 'read');
  else noteWorking(dirname(target.path), name === 'copyFile' ? 'read' : ruleOf(name, given).access);
  return noteOpened(name, target, result);
};

/** Runs a blocking call, recording it in `blockingCall` for the watchdog thread. */
const runBlocking = (record: PooledCall, call: () => unknown): unknown => {
  const { name, target } = record;
  // The library and a CLI command that only reads a job have no watchdog thread to time the call.
  const beganMs = jobDirectories.size === 0 ? performance.now() : null;
  const attempt = (): unknown => callBlocking(record, call);
  blockingCall.begin(name, target);
  try {
    return noteSuccess(record, attempt());
  } catch (error) {
    if (!mayBeOutage(error)) throw error;
    const onWait = (errno: string): void => {
      // A call that Node composes of others, such as `readFileSync`, has lost its record by now.
      if (blockingCall.current === null) blockingCall.begin(name, target);
      blockingCall.markFailing(errno);
    };
    return noteSuccess(record, recoverBlocking(failedCallOf(record), error, attempt, onWait));
  } finally {
    const markedMs = blockingCall.end();
    const waitedMs = beganMs === null ? markedMs : performance.now() - beganMs;
    if (waitedMs >= OUTAGE_MS_MIN)
      outages.reportBlocked({ call: name, path: target.path, waitedMs, ...blockingCall.failure });
  }
};

/** `lossesBefore` is the result of `countLosses` when the call began. */
const recoverInPool = async <T>(
  record: PooledCall,
  error: unknown,
  lossesBefore: number,
  repeat: () => Promise<T>,
): Promise<T> => {
  const attempt = (since = countLosses()): Promise<T> =>
    repeat().catch(async (next: unknown) => {
      throw await trueErrorOf(record, next, since);
    });
  const first = await trueErrorOf(record, error, lossesBefore);
  return recoverPooled(failedCallOf(record), first, attempt, (errno) => (record.errno = errno));
};

/** Runs an asynchronous call, listing it in `pooledCallsInProgress` until it settles. */
const runPooled = async (record: PooledCall, call: () => unknown): Promise<unknown> => {
  const losses = countLosses();
  pooledCallsInProgress.add(record);
  try {
    return noteSuccess(record, await call());
  } catch (error) {
    if (!needsRecovery(record, error)) throw error;
    return noteSuccess(record, await recoverInPool(record, error, losses, async () => call()));
  } finally {
    pooledCallsInProgress.delete(record);
  }
};

const HANDLE_METHODS: readonly CallName[] = ['read', 'write', 'stat', 'close'];

/** Wraps the methods of a `FileHandle` or a `Dir`, which bypass the functions of `node:fs`. */
const wrapHandle = (handle: { readonly fd?: number }, target: FileCallTarget): void => {
  const methods = handle as Record<string, Call | undefined>;
  for (const name of HANDLE_METHODS) {
    const [call, callSync] = [methods[name]?.bind(handle), methods[`${name}Sync`]?.bind(handle)];
    if (call !== undefined)
      methods[name] = (...given) =>
        runPooled({ name, target, given: [handle.fd, ...given] }, () => call(...given));
    if (callSync !== undefined)
      methods[`${name}Sync`] = () => runBlocking({ name, target, given: [handle.fd] }, callSync);
  }
};

/** If the call opened a file or directory, tracks its descriptor or handle. Returns `result`. */
const noteOpened = (name: CallName, target: FileCallTarget, result: unknown): unknown => {
  if (name !== 'open' && name !== 'opendir') return result;
  if (typeof result === 'number') openFiles.set(result, target);
  else if (typeof result === 'object' && result !== null) wrapHandle(result, target);
  return result;
};

const wrapBlocking: Wrap =
  (name, call) =>
  (...given) =>
    afterListeners(() =>
      runBlocking({ name, target: targetOfCall(name, given), given }, () => call(...given)),
    );

const wrapPromiseCall: Wrap =
  (name, call) =>
  (...given) =>
    runPooled({ name, target: targetOfCall(name, given), given }, () => call(...given));

/** Makes a callback-style call, and resolves to the values that it passes to its callback. */
const valuesOf = (call: Call, given: readonly unknown[]): Promise<unknown[]> =>
  new Promise((resolve, reject) => {
    call(...given, (error: Error | null, ...values: unknown[]) =>
      error ? reject(error) : resolve(values),
    );
  });

const wrapCallbackCall: Wrap =
  (name, call) =>
  (...given) => {
    if (typeof given.at(-1) !== 'function') return call(...given);
    const done = given.pop() as Call;
    const record = { name, target: targetOfCall(name, given), given };
    const end = (...outcome: unknown[]): void => {
      pooledCallsInProgress.delete(record);
      if (!outcome[0]) noteSuccess(record, outcome[1]);
      done(...outcome);
    };
    const losses = countLosses();
    pooledCallsInProgress.add(record);
    try {
      return call(...given, (...outcome: unknown[]) => {
        if (!needsRecovery(record, outcome[0])) return end(...outcome);
        recoverInPool(record, outcome[0], losses, () => valuesOf(call, given)).then(
          (values) => end(null, ...values),
          end,
        );
      });
    } catch (error) {
      pooledCallsInProgress.delete(record);
      throw error;
    }
  };

/** Watches a blocking call that does not go through `node:fs`. */
export const watchBlocking = (name: CallName, descriptor: number, call: () => void): void =>
  void runBlocking({ name, target: targetOf(descriptor), given: [descriptor] }, call);

/** Like `watchBlocking`, for a call in the thread pool. */
export const watchPooled = (
  name: CallName,
  descriptor: number,
  call: () => unknown,
): Promise<unknown> => runPooled({ name, target: targetOf(descriptor), given: [descriptor] }, call);

/** Wraps the asynchronous functions of `calls` and `promises`, which stand for the two modules. */
export const wrapPooledCalls = (calls: object = fs, promises: object = fs.promises): void => {
  isInstalled ||= calls === fs;
  for (const name of FS_CALL_NAMES) {
    installWrapper(calls, name, name, wrapCallbackCall);
    installWrapper(promises, name, name, wrapPromiseCall);
  }
};

export const wrapBlockingCalls = (calls: object = fs): void => {
  for (const name of FS_CALL_NAMES) installWrapper(calls, `${name}Sync`, name, wrapBlocking);
  installWrapper(calls, 'watch', 'watch', wrapBlocking);
  const { realpathSync, statSync } = calls as typeof fs;
  installWrapper(realpathSync, 'native', 'realpath', wrapBlocking);
  // `existsSync` returns false after any error, whereas `statSync` first waits out an outage.
  const exists: Call = (path) =>
    Boolean(unlessFailing(() => statSync(path as string, { throwIfNoEntry: false })));
  installWrapper(calls, 'existsSync', 'exists', () => exists);
};
