/**
 * Chooses how a file call is made: on this thread, or in the thread pool.
 *
 * On a local file system a call takes microseconds, and a trip through the pool costs several times as
 * much. Anywhere else a call may wait for a server, and calls on this thread could not overlap. The type
 * of the mount decides. A timed read cannot: under an NFS delegation it is as fast as a local one, while
 * each creation and removal still waits for the server.
 *
 * Syncs are not among these calls, because they always run in the pool (host/fs/descriptors.ts).
 */
import * as fs from 'node:fs';
import { promisify } from 'node:util';
import { errnoOf } from '../../base/errors/errors.ts';
import { keepsOwnTime } from './mount/mount.ts';
import { BoundedMap } from '../../base/async/bounded-map.ts';
import { isAtOrBelow } from '../../base/strings/paths.ts';

type Path = string | Buffer;

/** Each call rejects with Node's own error. */
export interface FileCalls {
  /** The calls block, so a long series of them must yield to the event loop (`yieldIfDue`). */
  readonly isQuick: boolean;
  readonly open: (path: Path, flags: number | string, mode?: number) => Promise<number>;
  readonly close: (descriptor: number) => Promise<void>;
  /** Returns the number of bytes that were read into `target`. */
  readonly read: (descriptor: number, target: Uint8Array, position: number) => Promise<number>;
  /** Writes at the file's offset, and returns the number of bytes that were written. */
  readonly write: (descriptor: number, bytes: Uint8Array) => Promise<number>;
  readonly fstat: (descriptor: number) => Promise<fs.BigIntStats>;
  /** Null for ENOENT. */
  readonly stat: (path: Path) => Promise<fs.BigIntStats | null>;
  /** Null for ENOENT. */
  readonly lstat: (path: Path) => Promise<fs.BigIntStats | null>;
  readonly readdir: (path: Path) => Promise<string[]>;
  readonly readlink: (path: Path) => Promise<Buffer>;
  readonly mkdir: (path: Path, mode?: number) => Promise<unknown>;
  readonly rmdir: (path: Path) => Promise<void>;
  readonly unlink: (path: Path) => Promise<void>;
  readonly symlink: (target: Path, path: Path) => Promise<void>;
  readonly chmod: (path: Path, mode: number) => Promise<void>;
  readonly utimes: (path: Path, accessed: fs.TimeLike, modified: fs.TimeLike) => Promise<void>;
}

const BIGINT = { bigint: true } as const;
const IF_PRESENT = { bigint: true, throwIfNoEntry: false } as const;

export const blockingCalls: FileCalls = {
  isQuick: true,
  open: async (path, flags, mode) => fs.openSync(path, flags, mode),
  close: async (descriptor) => fs.closeSync(descriptor),
  read: async (descriptor, target, position) =>
    fs.readSync(descriptor, target, 0, target.length, position),
  write: async (descriptor, bytes) => fs.writeSync(descriptor, bytes),
  fstat: async (descriptor) => fs.fstatSync(descriptor, BIGINT),
  stat: async (path) => fs.statSync(path, IF_PRESENT) ?? null,
  lstat: async (path) => fs.lstatSync(path, IF_PRESENT) ?? null,
  readdir: async (path) => fs.readdirSync(path),
  readlink: async (path) => fs.readlinkSync(path, 'buffer'),
  mkdir: async (path, mode) => fs.mkdirSync(path, mode),
  rmdir: async (path) => fs.rmdirSync(path),
  unlink: async (path) => fs.unlinkSync(path),
  symlink: async (target, path) => fs.symlinkSync(target, path),
  chmod: async (path, mode) => fs.chmodSync(path, mode),
  utimes: async (path, accessed, modified) => fs.utimesSync(path, accessed, modified),
};

const nullIfAbsent = (error: unknown): null => {
  if (errnoOf(error) === 'ENOENT') return null;
  throw error;
};

/** `promisify` gives a result of another shape if a program has wrapped the functions of `node:fs`. */
const countOf = (
  call: (done: (error: Error | null, count: number) => void) => void,
): Promise<number> =>
  new Promise((resolve, reject) =>
    call((error, count) => (error ? reject(error) : resolve(count))),
  );

export const pooledCalls: FileCalls = {
  isQuick: false,
  open: (path, flags, mode) => promisify(fs.open)(path, flags, mode),
  close: (descriptor) => promisify(fs.close)(descriptor),
  read: (descriptor, target, position) =>
    countOf((done) => fs.read(descriptor, target, 0, target.length, position, done)),
  write: (descriptor, bytes) => countOf((done) => fs.write(descriptor, bytes, done)),
  fstat: (descriptor) => promisify(fs.fstat)(descriptor, BIGINT),
  stat: (path) => fs.promises.stat(path, BIGINT).catch(nullIfAbsent),
  lstat: (path) => fs.promises.lstat(path, BIGINT).catch(nullIfAbsent),
  readdir: (path) => fs.promises.readdir(path),
  readlink: (path) => fs.promises.readlink(path, 'buffer'),
  mkdir: (path, mode) => fs.promises.mkdir(path, mode),
  rmdir: (path) => fs.promises.rmdir(path),
  unlink: (path) => fs.promises.unlink(path),
  symlink: (target, path) => fs.promises.symlink(target, path),
  chmod: (path, mode) => fs.promises.chmod(path, mode),
  utimes: (path, accessed, modified) => fs.promises.utimes(path, accessed, modified),
};

/** Bounds the table in a program that opens one job after another. */
const DIRECTORIES_MAX = 64;

/** The calls below each directory. Null until its mount has been looked up. */
const directories = new BoundedMap<FileCalls | null>(DIRECTORIES_MAX);

/** Makes a job's directory known to `callsFor`. The path is absolute. */
export const noteJobDirectory = (directory: string): void => void directories.set(directory, null);

/** The calls for a path at or below a job's directory. Any other path gets those of the pool. */
export const callsFor = (path: Path): FileCalls => {
  const text = String(path);
  let deepest = '';
  for (const directory of directories.keys())
    if (directory.length > deepest.length && isAtOrBelow(text, directory)) deepest = directory;
  if (deepest === '') return pooledCalls;
  const calls = directories.get(deepest) ?? (keepsOwnTime(deepest) ? blockingCalls : pooledCalls);
  directories.set(deepest, calls);
  return calls;
};
