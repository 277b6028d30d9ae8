/**
 * Chooses whether a file system call blocks this thread or runs in the thread pool.
 *
 * On a local file system a call takes microseconds, and a trip through the pool costs several times
 * as much. On any other, a call may wait for a server, and blocking calls could not run
 * concurrently. The choice is based on the mount type. Timing a read would be misleading: under an
 * NFS delegation reads are as fast as local ones, while every creation and removal still waits for
 * the server.
 *
 * Syncs are not included, because they always run in the pool (host/fs/descriptors.ts).
 */
import * as fs from 'node:fs';
import { errnoOf } from '../../base/errors/errors.ts';
import { isLocalFileSystem } from './mount/mount.ts';
import { BoundedMap } from '../../base/async/bounded-map.ts';
import { isAtOrBelow } from '../../base/strings/paths.ts';

type Path = string | Buffer;

/** Each call rejects with Node's own error. */
export interface FileCalls {
  /**
   * True if the calls are synchronous. A long series of them must then yield to the event loop
   * (`yieldIfDue`).
   */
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
  /**
   * Resolves if the path exists. Unlike `stat`, it does not make an NFS client fetch the
   * attributes.
   */
  readonly access: (path: Path) => Promise<void>;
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
  access: async (path) => fs.accessSync(path),
  readdir: async (path) => fs.readdirSync(path),
  readlink: async (path) => fs.readlinkSync(path, 'buffer'),
  mkdir: async (path, mode) => fs.mkdirSync(path, mode),
  rmdir: async (path) => fs.rmdirSync(path),
  unlink: async (path) => fs.unlinkSync(path),
  symlink: async (target, path) => fs.symlinkSync(target, path),
  chmod: async (path, mode) => fs.chmodSync(path, mode),
  utimes: async (path, accessed, modified) => fs.utimesSync(path, accessed, modified),
};

type Call<T> = (done: (error: Error | null, value?: T) => void) => void;

/**
 * Promisifies a callback-style call. This allocates one promise, whereas `fs.promises` allocates
 * several.
 */
const inPool = <T>(call: Call<T>): Promise<T> =>
  new Promise((resolve, reject) =>
    call((error, value) => (error ? reject(error) : resolve(value as T))),
  );

const statusInPool = (call: Call<fs.BigIntStats>): Promise<fs.BigIntStats | null> =>
  inPool((done) =>
    call((error, status) => (errnoOf(error) === 'ENOENT' ? done(null, null) : done(error, status))),
  );

export const pooledCalls: FileCalls = {
  isQuick: false,
  open: (path, flags, mode) => inPool((done) => fs.open(path, flags, mode, done)),
  close: (descriptor) => inPool((done) => fs.close(descriptor, done)),
  read: (descriptor, target, position) =>
    inPool((done) => fs.read(descriptor, target, 0, target.length, position, done)),
  write: (descriptor, bytes) => inPool((done) => fs.write(descriptor, bytes, done)),
  fstat: (descriptor) => inPool((done) => fs.fstat(descriptor, BIGINT, done)),
  stat: (path) => statusInPool((done) => fs.stat(path, BIGINT, done)),
  lstat: (path) => statusInPool((done) => fs.lstat(path, BIGINT, done)),
  access: (path) => inPool((done) => fs.access(path, done)),
  readdir: (path) => inPool((done) => fs.readdir(path, done)),
  readlink: (path) => inPool((done) => fs.readlink(path, 'buffer', done)),
  mkdir: (path, mode) => inPool((done) => fs.mkdir(path, mode, done)),
  rmdir: (path) => inPool((done) => fs.rmdir(path, done)),
  unlink: (path) => inPool((done) => fs.unlink(path, done)),
  symlink: (target, path) => inPool((done) => fs.symlink(target, path, done)),
  chmod: (path, mode) => inPool((done) => fs.chmod(path, mode, done)),
  utimes: (path, accessed, modified) => inPool((done) => fs.utimes(path, accessed, modified, done)),
};

/** Limits the size of `callsByDirectory` in a program that opens many jobs in succession. */
const DIRECTORIES_MAX = 64;

/**
 * The `FileCalls` to use under each job directory. The value is null until the directory's mount
 * has been looked up.
 */
const callsByDirectory = new BoundedMap<FileCalls | null>(DIRECTORIES_MAX);

/** Registers a job's directory with `callsFor`. The path must be absolute. */
export const noteJobDirectory = (directory: string): void =>
  void callsByDirectory.set(directory, null);

/**
 * Returns blocking calls for a path in a job directory on a local file system, and thread pool
 * calls for any other path.
 */
export const callsFor = (path: Path): FileCalls => {
  const text = String(path);
  let deepest = '';
  for (const directory of callsByDirectory.keys())
    if (directory.length > deepest.length && isAtOrBelow(text, directory)) deepest = directory;
  if (deepest === '') return pooledCalls;
  const calls =
    callsByDirectory.get(deepest) ?? (isLocalFileSystem(deepest) ? blockingCalls : pooledCalls);
  callsByDirectory.set(deepest, calls);
  return calls;
};
