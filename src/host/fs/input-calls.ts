/**
 * File system calls for the user's files. Such a file may be on a different file system than the
 * job, and tiered storage may take minutes to recall it (bring its data back from tape). These
 * calls use at most half of the thread pool, so that threads remain for the ledger, heartbeats and
 * results.
 */
import { constants, type BigIntStats, createReadStream, createWriteStream } from 'node:fs';
import { copyFile, realpath, stat } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { errnoOf } from '../../base/errors/errors.ts';
import { poolThreads } from '../process/thread-pool.ts';
import { blockingCalls, pooledCalls, type FileCalls } from './file-calls.ts';
import { directoryOf } from './file-names.ts';
import { isOnLocalMount } from './mount/mount.ts';
import { limitTo } from '../../base/async/queues.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';
import { BoundedMap } from '../../base/async/bounded-map.ts';
import { makeDirectories } from '../process/make-directories.ts';

type Path = string | Buffer;

const INPUT_THREADS = Math.max(1, Math.floor(poolThreads / 2));

/** Runs a task as soon as fewer than `INPUT_THREADS` others are running. */
const withThread = limitTo(INPUT_THREADS);

export const pooledInputCalls: FileCalls = {
  ...pooledCalls,
  open: (...given) => withThread(() => pooledCalls.open(...given)),
  read: (...given) => withThread(() => pooledCalls.read(...given)),
  fstat: (descriptor) => withThread(() => pooledCalls.fstat(descriptor)),
  stat: (path) => withThread(() => pooledCalls.stat(path)),
  lstat: (path) => withThread(() => pooledCalls.lstat(path)),
  readlink: (path) => withThread(() => pooledCalls.readlink(path)),
};

/**
 * The calls for a file on a local mount: reads run in the thread pool, and all other calls block. A
 * read can be slow even here, because the mount may use tiered storage, and stat does not reliably
 * show whether a file's data is on tape.
 */
const localInputCalls: FileCalls = {
  ...blockingCalls,
  isQuick: false,
  read: pooledInputCalls.read,
};

export const isChmodRejected = (error: unknown): boolean =>
  ['EPERM', 'EACCES', 'ENOTSUP', 'ENOSYS'].includes(errnoOf(error) ?? '');

const COPY_CHUNK_BYTES = 1024 * 1024;

/** Copies a file to a new one, which has `mode` from the start and so needs no chmod. */
const copyData = (source: Path, target: Path, mode: number): Promise<void> =>
  withThread(() =>
    pipeline(
      createReadStream(source, { highWaterMark: COPY_CHUNK_BYTES }),
      createWriteStream(target, { flags: 'wx', mode }),
    ),
  );

/**
 * Copies a user's file to a new path, occupying one thread for the whole copy. If the file system
 * rejects chmod, the copy is created with the source's permissions limited by `mask`.
 */
export const copyInput = (source: Path, target: Path, mask = 0o777): Promise<void> =>
  withThread(() => copyFile(source, target, constants.COPYFILE_EXCL)).catch(
    async (error: unknown) => {
      // `copyFile` fails and removes its copy if the file system rejects chmod. In that case, copy
      // again without chmod.
      if (!isChmodRejected(error)) throw error;
      await copyData(source, target, (await withThread(() => stat(source))).mode & mask);
    },
  );

/** Creates a directory among the user's files, including missing parents. */
export const makeInputDirectory = (path: Path): Promise<unknown> =>
  withThread(() => makeDirectories(path));

const DIRECTORIES_REMEMBERED = 4096;
/**
 * A deeper directory counts as remote, which is always safe. `realpath` looks up every prefix of a
 * path, so resolving each directory of a chain would take cubic time.
 */
const RESOLVED_DEPTH_MAX = 64;
const localDirectories = new BoundedMap<Promise<boolean>>(DIRECTORIES_REMEMBERED);

const isLocalDirectory = (directory: Path): Promise<boolean> => {
  const text = String(directory);
  const key = text.startsWith('/') ? text : `${process.cwd()}/${text}`;
  return localDirectories.getOrCompute(key, () =>
    key.split('/').length > RESOLVED_DEPTH_MAX
      ? Promise.resolve(false)
      : withThread(() => realpath(directory)).then(isOnLocalMount, onFailure(false)),
  );
};

const isInLocalDirectory = (path: Path): Promise<boolean> => isLocalDirectory(directoryOf(path));

/**
 * Returns the calls to use for metadata operations in a user's directory. They must not be used to
 * read file data.
 */
export const callsInDirectory = async (directory: Path): Promise<FileCalls> =>
  (await isLocalDirectory(directory)) ? blockingCalls : pooledInputCalls;

/**
 * Stats a file with a blocking call, if it is on a local disk. Returns null if it is absent.
 * Returns undefined if the caller must use the thread pool instead: the directory is remote, the
 * name is a symbolic link, or the call failed.
 */
const localStatus = async (path: Path): Promise<BigIntStats | null | undefined> => {
  if (!(await isInLocalDirectory(path))) return undefined;
  const status = await blockingCalls.lstat(path).catch(onFailure(undefined));
  return status?.isSymbolicLink() === true ? undefined : status;
};

/**
 * Returns the calls to use for a user's file. Reads always run in the thread pool. A non-empty file
 * without allocated blocks is also opened there: tiered storage may have moved ("released") its
 * data to tape, and may recall it on open.
 */
export const callsForInput = async (path: Path): Promise<FileCalls> => {
  const status = await localStatus(path);
  if (status === undefined) return pooledInputCalls;
  const mayBeReleased = status?.isFile() === true && status.size > 0n && status.blocks === 0n;
  return mayBeReleased ? pooledInputCalls : localInputCalls;
};

/** stat(2) of a user's file. Null for ENOENT. */
export const statAsync = async (path: Path): Promise<BigIntStats | null> => {
  const status = await localStatus(path);
  return status === undefined ? pooledInputCalls.stat(path) : status;
};

/** lstat(2) of a user's file. Null for ENOENT. */
export const lstatAsync = async (path: Path): Promise<BigIntStats | null> =>
  (await callsInDirectory(directoryOf(path))).lstat(path);
