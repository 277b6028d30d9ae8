/**
 * Determines which file a path refers to, and whether a file has changed. No other module compares
 * inode numbers or file times; python/flockstep/_file_stamp.py is the counterpart for Python
 * workers.
 *
 * All stat results ("statuses") use bigints, because adjacent inode numbers on Lustre or GlusterFS
 * are equal as doubles.
 *
 * There are two rules for detecting a change. Both compare a file's times only with its own earlier
 * times, so clock skew is irrelevant.
 *
 * - The live rule (`changeBetween`) compares two statuses read by one process. It includes the
 *   inode and the ctime, which no program can set, so it detects `cp -p` and `mv`.
 * - The stored rule uses a stamp (`stampOf`): the size and modification time, which survive copying
 *   the project. `matchesStamp` in base/records/items/stamp.ts compares stamps.
 *
 * The functions that read a status give the three answers of presence.ts.
 */
import { fstatSync, statSync, type BigIntStats } from 'node:fs';
import type { FileIdentity } from '../../base/ports/locks.ts';
import type { Stamp } from '../../base/records/items/stamp.ts';
import { directoryOf } from './file-names.ts';
import { callsForInput, lstatAsync, statAsync } from './input-calls.ts';
import {
  linkTargetOfAsync,
  renewDirectoryAsync,
  renewLinkAsync,
  renewName,
  linkTargetOf,
} from './name-cache.ts';
import { errnoOf } from '../../base/errors/errors.ts';
import { unlessUnreachable, unlessUnreachableSync } from './presence.ts';
import { FOLLOWING_FLAGS, withOpened, withOpenedSync } from './read.ts';

export type StatusOf = (path: Buffer) => Promise<BigIntStats | null>;

/** Undefined if the path does not exist, and null if it is out of reach. */
const statusOrUndefined = (path: string | Buffer): BigIntStats | null | undefined =>
  unlessUnreachableSync(path, () => statSync(path, { bigint: true, throwIfNoEntry: false }));

/** An open with O_NONBLOCK fails while another NFS client holds a delegation of the file. */
const nullIfDelegated = (error: unknown): null => {
  if (errnoOf(error) !== 'EAGAIN') throw error;
  return null;
};

/**
 * Stats a path, following links. A network file system may answer from
 * its cache, which is no older than the last time that a process on this host opened the file.
 */
export const cachedStatus = (path: string | Buffer): BigIntStats | null =>
  statusOrUndefined(path) ?? null;

export const exists = (path: string | Buffer): boolean => cachedStatus(path) !== null;

/**
 * Like `cachedStatus`, but also finds a file that an NFS client has cached as missing. It refreshes
 * the parent, because NFS drops a directory's negative cache entries when it sees that the
 * directory has changed. This does not help on FUSE, where entries only expire with time.
 */
const statusAfterRefresh = (path: string | Buffer): BigIntStats | null => {
  // A loop of symbolic links is out of reach, so it cannot make the recursion endless.
  const status = statusOrUndefined(path);
  if (status !== undefined) return status;
  const parent = directoryOf(path);
  if (String(parent) === String(path) || freshStatus(parent) === null) return null;
  const target = linkTargetOf(path);
  return target === null ? cachedStatus(path) : statusAfterRefresh(target);
};

/** Whether the path exists, even if another host has only just created it. */
export const existsNow = (path: string | Buffer): boolean => {
  renewName(path);
  return statusAfterRefresh(path) !== null;
};

/**
 * Returns an up-to-date status by opening the file or directory, which makes an NFS client ask its
 * server (close-to-open consistency in nfs(5)). Special files are not opened, because that can wake
 * the writer of a FIFO or move a tape. If another host renames and replaces the file during this
 * run, the old file may still be found (see name-cache.ts).
 */
export const freshStatus = (path: string | Buffer): BigIntStats | null => {
  renewName(path);
  const cached = statusAfterRefresh(path);
  if (cached === null || !(cached.isFile() || cached.isDirectory())) return cached;
  const opened = unlessUnreachableSync(path, () => {
    try {
      return withOpenedSync(path, FOLLOWING_FLAGS, (each) => fstatSync(each, { bigint: true }));
    } catch (error) {
      return nullIfDelegated(error);
    }
  });
  // The open fails if the file is unreadable, or the client has just learned that it is gone.
  return opened ?? cachedStatus(path);
};

/**
 * Like `cachedStatus`, but never blocks the event loop on a file server: only a file on a local
 * disk gets a blocking call. The same holds for the other `…Async` functions here, so use them in
 * code that runs for every item.
 */
export const cachedStatusAsync = (path: string | Buffer): Promise<BigIntStats | null> =>
  unlessUnreachable(path, () => statAsync(path));

/**
 * Like `statAsync`, but first refreshes the name cache, so that it sees changes that other hosts
 * made before this run started.
 */
export const renewedStatAsync = async (path: string | Buffer): Promise<BigIntStats | null> => {
  await renewDirectoryAsync(directoryOf(path));
  const status = await lstatAsync(path);
  if (status?.isSymbolicLink() !== true) return status;
  await renewLinkAsync(path);
  return statAsync(path);
};

const statusAfterRefreshAsync = async (path: string | Buffer): Promise<BigIntStats | null> => {
  const status = await unlessUnreachable(
    path,
    async () => (await renewedStatAsync(path)) ?? undefined,
  );
  if (status !== undefined) return status;
  const parentDirectory = directoryOf(path);
  if (
    String(parentDirectory) === String(path) ||
    (await freshStatusAsync(parentDirectory)) === null
  )
    return null;
  const target = await linkTargetOfAsync(path);
  return target === null ? cachedStatusAsync(path) : statusAfterRefreshAsync(target);
};

/** The asynchronous form of `freshStatus`. */
export const freshStatusAsync = async (path: string | Buffer): Promise<BigIntStats | null> => {
  const found = await statusAfterRefreshAsync(path);
  if (found === null || !(found.isFile() || found.isDirectory())) return found;
  const calls = await callsForInput(path);
  const opened = await unlessUnreachable(path, () =>
    withOpened(calls, path, FOLLOWING_FLAGS, calls.fstat).catch(nullIfDelegated),
  );
  return opened ?? cachedStatusAsync(path);
};

/** Node reports an inode number of 2^63 or more, as on GlusterFS and BeeGFS, as a negative one. */
export const inodeOf = ({ ino }: BigIntStats): bigint => BigInt.asUintN(64, ino);

export const fileIdentityOf = (status: BigIntStats): FileIdentity => ({
  device: String(status.dev),
  inode: String(inodeOf(status)),
});

/** A key that is the same for all hard links to a file within one mount. */
export const identityKey = (status: BigIntStats): string => `${status.dev}:${inodeOf(status)}`;

/**
 * A key that is the same on all clients while the file is unchanged. It omits the device number,
 * which differs between mounts.
 */
export const keyAcrossMounts = ({ ino, ctimeNs }: BigIntStats): string => `${ino} ${ctimeNs}`;

/** False if either file is absent. */
export const isSameFile = (one: BigIntStats | null, other: BigIntStats | null): boolean =>
  one !== null && other !== null && identityKey(one) === identityKey(other);

/**
 * A key that changes whenever the live rule would detect a change. Use it to cache data read from a
 * file or directory. A new hard link or a chmod also changes the key, which merely causes an extra
 * read.
 */
export const versionKey = ({ ino, size, mtimeNs, ctimeNs, nlink }: BigIntStats): string =>
  `${ino}:${size}:${mtimeNs}:${ctimeNs}:${nlink}`;

/**
 * Applies the live rule. A file is 'touched' if only its ctime differs. In that case, only
 * comparing the content can distinguish an overwrite by `cp -p` from a chmod or a new hard link.
 */
export const changeBetween = (
  before: BigIntStats,
  now: BigIntStats,
): 'none' | 'touched' | 'written' => {
  if (before.ino !== now.ino || before.size !== now.size || before.mtimeNs !== now.mtimeNs)
    return 'written';
  return before.ctimeNs === now.ctimeNs ? 'none' : 'touched';
};

/**
 * The live rule for a caller that cannot compare the content. A 'touched' file counts as changed,
 * unless a new hard link or a chmod explains its new ctime. Null stands for an absent file.
 */
export const isUnchanged = (before: BigIntStats | null, now: BigIntStats | null): boolean => {
  if (before === null || now === null) return before === now;
  const change = changeBetween(before, now);
  const isExplained = before.nlink !== now.nlink || before.mode !== now.mode;
  return change === 'none' || (change === 'touched' && isExplained);
};

export const stampOf = ({ size, mtimeNs }: BigIntStats): Stamp => ({
  bytes: Number(size),
  modifiedNs: String(mtimeNs),
});

/**
 * The modification time as a result's record stores it: converted to floating-point milliseconds,
 * then rounded to whole microseconds.
 */
export const modifiedUsOf = ({ mtimeNs }: BigIntStats): number => {
  const ms = Number(mtimeNs / 1_000_000_000n) * 1000 + Number(mtimeNs % 1_000_000_000n) / 1e6;
  const limit = Number.MAX_SAFE_INTEGER;
  return Math.max(-limit, Math.min(Math.round(ms * 1000), limit));
};

/**
 * The stat fields that an item stores about its input, so that a later run can detect a change
 * without reading the file.
 */
export interface FileStatus {
  readonly kind: 'status';
  readonly device: bigint;
  /** The inode number as a signed integer, which is how items store it. */
  readonly inode: bigint;
  readonly bytes: number;
  readonly modifiedNs: bigint;
  /** The later of the modification time and the status change time. */
  readonly changedNs: bigint;
}

export const fileStatusOf = ({ dev, ino, size, mtimeNs, ctimeNs }: BigIntStats): FileStatus => ({
  kind: 'status',
  device: dev,
  inode: ino,
  bytes: Number(size),
  modifiedNs: mtimeNs,
  changedNs: ctimeNs > mtimeNs ? ctimeNs : mtimeNs,
});

/** The time by the file system's own clock at which the file was last written, moved or linked. */
export const touchedNs = ({ ctimeNs }: BigIntStats): bigint => ctimeNs;

/**
 * A file's modification and status change times, for comparison with a file that flockstep wrote.
 */
export interface FileTimes {
  readonly modifiedMs: number;
  readonly changedMs: number;
}

export const fileTimesOf = ({ mtimeNs, ctimeNs }: BigIntStats): FileTimes => ({
  modifiedMs: Number(mtimeNs) / 1e6,
  changedMs: Number(ctimeNs) / 1e6,
});

/**
 * A key that changes when the file is written, but not when it is renamed. It omits the ctime,
 * which a rename updates.
 */
export const keyAcrossRenames = ({ ino, size, mtimeNs }: BigIntStats): string =>
  `${ino} ${size} ${mtimeNs}`;
