/**
 * Records which file system calls of this process are in progress, so that a hung call can be
 * detected and reported.
 *
 * It wraps the functions of `node:fs`, which covers every caller, including dependencies. Only
 * flockstep's own executables install the wrappers (install.ts). Importing flockstep as a library
 * leaves `node:fs` unchanged.
 */
import fs from 'node:fs';
import { resolve } from 'node:path';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import { isAtOrBelow } from '../../../base/strings/paths.ts';
import {
  BlockingCall,
  FS_CALL_NAMES,
  type CallName,
  type FileCallTarget,
} from './blocking-call.ts';
import { outages } from './outages.ts';
import { OUTAGE_MS_MIN } from '../../../base/records/limits.ts';

export interface PooledCall {
  readonly name: CallName;
  readonly target: FileCallTarget;
  /** The arguments. For a method of a handle, the first one is the descriptor. */
  readonly given: readonly unknown[];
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

/** Runs a blocking call, and reports an outage afterwards if it was slow. */
const runTimed = <T>(name: CallName, path: string, call: () => T): T => {
  const beganMs = performance.now();
  try {
    return call();
  } finally {
    const waitedMs = performance.now() - beganMs;
    if (waitedMs >= OUTAGE_MS_MIN) outages.reportBlocked({ call: name, path, waitedMs });
  }
};

/** Runs a blocking call, recording it in `blockingCall` for the watchdog thread. */
const runBlocking = (name: CallName, target: FileCallTarget, call: () => unknown): unknown => {
  blockingCall.begin(name, target);
  try {
    // A CLI command that only reads a job has no watchdog thread, so time the call here.
    const result = jobDirectories.size === 0 ? runTimed(name, target.path, call) : call();
    return noteOpened(name, target, result);
  } finally {
    const waitedMs = blockingCall.end();
    if (waitedMs > 0) outages.reportBlocked({ call: name, path: target.path, waitedMs });
  }
};

/** Runs an asynchronous call, listing it in `pooledCallsInProgress` until it settles. */
const runPooled = async (record: PooledCall, call: () => unknown): Promise<unknown> => {
  pooledCallsInProgress.add(record);
  try {
    return noteOpened(record.name, record.target, await call());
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
    if (callSync !== undefined) methods[`${name}Sync`] = () => runBlocking(name, target, callSync);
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
    runBlocking(name, targetOfCall(name, given), () => call(...given));

const wrapPromiseCall: Wrap =
  (name, call) =>
  (...given) =>
    runPooled({ name, target: targetOfCall(name, given), given }, () => call(...given));

const wrapCallbackCall: Wrap =
  (name, call) =>
  (...given) => {
    if (typeof given.at(-1) !== 'function') return call(...given);
    const done = given.pop() as Call;
    const record = { name, target: targetOfCall(name, given), given };
    pooledCallsInProgress.add(record);
    try {
      return call(...given, (...outcome: unknown[]) => {
        pooledCallsInProgress.delete(record);
        noteOpened(name, record.target, outcome[1]);
        done(...outcome);
      });
    } catch (error) {
      pooledCallsInProgress.delete(record);
      throw error;
    }
  };

/** Watches a blocking call that does not go through `node:fs`. */
export const watchBlocking = (name: CallName, descriptor: number, call: () => void): void =>
  void runBlocking(name, targetOf(descriptor), call);

/** Like `watchBlocking`, for a call in the thread pool. */
export const watchPooled = (
  name: CallName,
  descriptor: number,
  call: () => unknown,
): Promise<unknown> => runPooled({ name, target: targetOf(descriptor), given: [descriptor] }, call);

/**
 * Times one of a master's frequent blocking calls. This detects outages when flockstep is used as a
 * library, where `node:fs` is not wrapped.
 */
export const timeBlocking = <T>(name: CallName, path: string, call: () => T): T =>
  isInstalled ? call() : runTimed(name, path, call);

export const wrapPooledCalls = (): void => {
  isInstalled = true;
  for (const name of FS_CALL_NAMES) {
    installWrapper(fs, name, name, wrapCallbackCall);
    installWrapper(fs.promises, name, name, wrapPromiseCall);
  }
};

export const wrapBlockingCalls = (): void => {
  for (const name of FS_CALL_NAMES) installWrapper(fs, `${name}Sync`, name, wrapBlocking);
  installWrapper(fs, 'watch', 'watch', wrapBlocking);
  installWrapper(fs.realpathSync, 'native', 'realpath', wrapBlocking);
};
