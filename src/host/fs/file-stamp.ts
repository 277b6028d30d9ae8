/**
 * Decides which file a name leads to, and whether a file has changed. Nothing else compares inode
 * numbers or file times; python/flockstep/_file_stamp.py does the same for Python workers.
 *
 * Every status here has bigints, because neighbouring inode numbers on Lustre or GlusterFS are equal
 * as doubles. Both rules below compare the times of one file, so no clock matters to them.
 *
 * There are two rules:
 *
 *   live     `changeBetween` compares two looks of one process. It uses the inode and the status change
 *            time, which no program can set, so it notices `cp -p` and `mv`.
 *   stored   `stampOf` keeps the size and modification time, which survive a copy of the project.
 *            `matchesStamp` of base/records/items/stamp.ts compares them.
 */
import { fstatSync, statSync, type BigIntStats } from 'node:fs';
import type { FileIdentity } from '../../base/ports/locks.ts';
import type { Stamp } from '../../base/records/items/stamp.ts';
import { directoryOf } from './file-names.ts';
import { callsForInput, lstatAsync, statAsync } from './input-calls.ts';
import {
  targetOfAsync,
  renewDirectoryAsync,
  renewLinkAsync,
  renewName,
  targetOf,
} from './name-cache.ts';
import { FOLLOWING_FLAGS, isGone, withOpened, withOpenedSync } from './read.ts';
import { ignoreFailure, onFailure, unlessFailing } from '../../base/errors/expected-failures.ts';

/**
 * Follows links, and returns null on any error. A network file system may answer from its cache, which
 * is at least as new as what a process on this host has last opened.
 */
export const cachedStatus = (path: string | Buffer): BigIntStats | null =>
  unlessFailing(() => statSync(path, { bigint: true, throwIfNoEntry: false }) ?? null);

/**
 * Like `cachedStatus`, but also finds a name that an NFS client has cached as absent. That client forgets
 * the absent names of a directory when it sees that the directory has changed. FUSE goes by time alone.
 */
const foundStatus = (path: string | Buffer): BigIntStats | null => {
  try {
    return statSync(path, { bigint: true });
  } catch (error) {
    ignoreFailure(error);
    // A circle of links ends here, with ELOOP.
    if (!isGone(error)) return null;
  }
  const parent = directoryOf(path);
  if (String(parent) === String(path) || freshStatus(parent) === null) return null;
  const target = targetOf(path);
  return target === null ? cachedStatus(path) : foundStatus(target);
};

/** Whether the path leads to something, even if another host has only just made it. */
export const existsNow = (path: string | Buffer): boolean => {
  renewName(path);
  return foundStatus(path) !== null;
};

/**
 * Opens a regular file or directory, which makes an NFS client ask its server (nfs(5), close-to-open
 * consistency). Nothing else is opened, because that can wake the writer of a FIFO or move a tape.
 * A file that another host moves aside and replaces during this run may still be found (name-cache.ts).
 */
export const freshStatus = (path: string | Buffer): BigIntStats | null => {
  renewName(path);
  const cached = foundStatus(path);
  if (cached === null || !(cached.isFile() || cached.isDirectory())) return cached;
  const opened = unlessFailing(() =>
    withOpenedSync(path, FOLLOWING_FLAGS, (descriptor) => fstatSync(descriptor, { bigint: true })),
  );
  // The open fails if the file is unreadable, or the client has just learned that it is gone.
  return opened ?? cachedStatus(path);
};

/** Like `cachedStatus`, for a file of an item. The `…Async` functions block only on a local disk. */
export const cachedStatusAsync = (path: string | Buffer): Promise<BigIntStats | null> =>
  statAsync(path).catch(onFailure(null));

/** Like `statAsync`, but it sees the names that other hosts have changed before this run began. */
export const renewedStatAsync = async (path: string | Buffer): Promise<BigIntStats | null> => {
  await renewDirectoryAsync(directoryOf(path));
  const status = await lstatAsync(path);
  if (status?.isSymbolicLink() !== true) return status;
  await renewLinkAsync(path);
  return statAsync(path);
};

const foundStatusAsync = async (path: string | Buffer): Promise<BigIntStats | null> => {
  try {
    const status = await renewedStatAsync(path);
    if (status !== null) return status;
  } catch (error) {
    ignoreFailure(error);
    if (!isGone(error)) return null;
  }
  const above = directoryOf(path);
  if (String(above) === String(path) || (await freshStatusAsync(above)) === null) return null;
  const target = await targetOfAsync(path);
  return target === null ? cachedStatusAsync(path) : foundStatusAsync(target);
};

/** Like `freshStatus`, for a file of an item. */
export const freshStatusAsync = async (path: string | Buffer): Promise<BigIntStats | null> => {
  const found = await foundStatusAsync(path);
  if (found === null || !(found.isFile() || found.isDirectory())) return found;
  const calls = await callsForInput(path);
  const opened = await withOpened(calls, path, FOLLOWING_FLAGS, calls.fstat).catch(onFailure(null));
  return opened ?? cachedStatusAsync(path);
};

/** Node reports an inode number of 2^63 or more, as on GlusterFS and BeeGFS, as a negative one. */
export const inodeOf = ({ ino }: BigIntStats): bigint => BigInt.asUintN(64, ino);

export const identityOf = (status: BigIntStats): FileIdentity => ({
  device: String(status.dev),
  inode: String(inodeOf(status)),
});

/** Equal for all names of a file within one mount. */
export const identityKey = (status: BigIntStats): string => `${status.dev}:${inodeOf(status)}`;

/** Equal on all clients while the file is unchanged. Each mount has a device number of its own. */
export const keyAcrossMounts = ({ ino, ctimeNs }: BigIntStats): string => `${ino} ${ctimeNs}`;

/** False if either file is absent. */
export const isSameFile = (one: BigIntStats | null, other: BigIntStats | null): boolean =>
  one !== null && other !== null && identityKey(one) === identityKey(other);

/**
 * The live rule as a text, for a cache of what was read from a file or directory. It also changes with
 * a new hard link or mode, which costs such a cache only another reading.
 */
export const versionKey = ({ ino, size, mtimeNs, ctimeNs, nlink }: BigIntStats): string =>
  `${ino}:${size}:${mtimeNs}:${ctimeNs}:${nlink}`;

/**
 * The live rule. A file is 'touched' if only its status change time differs. Then only its content tells
 * a `cp -p` over it from a chmod or a hard link.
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
 * The live rule for a caller that cannot compare the content. A 'touched' file counts as changed, unless
 * a new hard link or a chmod explains its new time. Null stands for an absent file.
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

/** The modification time as a result's record stores it: in microseconds, rounded through a double. */
export const modifiedUsOf = ({ mtimeNs }: BigIntStats): number => {
  const ms = Number(mtimeNs / 1_000_000_000n) * 1000 + Number(mtimeNs % 1_000_000_000n) / 1e6;
  const limit = Number.MAX_SAFE_INTEGER;
  return Math.max(-limit, Math.min(Math.round(ms * 1000), limit));
};

/** The live rule in the form that an item stores, so that a later run need not read its input again. */
export interface FileStatus {
  readonly kind: 'status';
  readonly device: bigint;
  /** Signed, as stored items have it. */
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

/** The times of a file, to compare them with those of a file that flockstep has written. */
export interface FileTimes {
  readonly modifiedMs: number;
  readonly changedMs: number;
}

export const timesOf = ({ mtimeNs, ctimeNs }: BigIntStats): FileTimes => ({
  modifiedMs: Number(mtimeNs) / 1e6,
  changedMs: Number(ctimeNs) / 1e6,
});

/** Stays the same while a file is only renamed. */
export const keyAcrossRenames = ({ ino, size, mtimeNs }: BigIntStats): string =>
  `${ino} ${size} ${mtimeNs}`;
