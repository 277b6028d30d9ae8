/**
 * Refreshes ("renews") the NFS client's name cache, so that a run sees the files that other hosts
 * created, removed or replaced before it started.
 *
 * A Linux NFS client keeps using a cached name until it sees that the parent directory has changed
 * (`nfs_check_verifier` in fs/nfs/dir.c), and it caches directory attributes for up to a minute.
 * Opening a file refreshes only that inode, which after `mv F F~` is the old file. Opening a
 * directory refreshes its attributes (`nfs_lookup_verify_inode`), even if the user may not read it.
 * Each ancestor directory of a file is therefore opened once per run, outermost first.
 *
 * There are two variants, which share the set of refreshed directories. `renewName` blocks, and is
 * for command-line validation and other synchronous callers. The `renew…Async` functions are for
 * items' files, where the event loop must not wait for a server.
 *
 * This has no effect on a mount with `nocto`, or on FUSE, where cached names only expire with time.
 */
import { constants, readlinkSync } from 'node:fs';
import { textOfBytes } from '../../base/strings/bytes.ts';
import type { FileCalls } from './file-calls.ts';
import { directoryOf, pathBelow } from './file-names.ts';
import { callsInDirectory } from './input-calls.ts';
import { closeQuietly, closeWith, openFresh, openWith } from './read.ts';
import { ignoreFailure, onFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import { BoundedMap } from '../../base/async/bounded-map.ts';

type Path = string | Buffer;

/**
 * With these flags, opening a symbolic link fails, which signals that the path to its target must
 * be refreshed too.
 */
const DIRECTORY_FLAGS = constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW;
const DIRECTORIES_REMEMBERED = 65_536;
/** The maximum number of symbolic links that Linux follows in one path. */
const LINKS_MAX = 40;

const renewed = new BoundedMap<true>(DIRECTORIES_REMEMBERED);
const renewalsInProgress = new Map<string, Promise<void>>();

/**
 * Forgets which directories were refreshed, so that each is refreshed again on its next use. Call
 * this whenever a run starts or a job is opened for reading, because one process may do so several
 * times.
 */
export const forgetRenewedNames = (): void => renewed.clear();

const keyOf = (directory: Path): string => {
  const text = typeof directory === 'string' ? directory : textOfBytes(directory);
  return text.startsWith('/') ? text : `${process.cwd()}/${text}`;
};

const markRenewed = (key: string): void => void renewed.set(key, true);

const hasNoParent = (path: Path): boolean => String(directoryOf(path)) === String(path);

export const resolveLinkTarget = (path: Path, target: Buffer): Path =>
  target.indexOf('/') === 0 ? target : pathBelow(directoryOf(path), target);

/** Returns the target of a symbolic link, or null if `path` is not a link. */
export const linkTargetOf = (path: Path): Path | null =>
  unlessFailing(() => resolveLinkTarget(path, readlinkSync(path, 'buffer')));

/** The asynchronous form of `linkTargetOf`. It blocks only on a local disk. */
export const linkTargetOfAsync = async (path: Path): Promise<Path | null> =>
  (await callsInDirectory(directoryOf(path)))
    .readlink(path)
    .then((target) => resolveLinkTarget(path, target), onFailure(null));

const renewDirectory = (directory: Path, linksFollowed: number): void => {
  const key = keyOf(directory);
  if (renewed.has(key)) return;
  if (!hasNoParent(directory)) renewDirectory(directoryOf(directory), linksFollowed);
  try {
    closeQuietly(openFresh(directory, DIRECTORY_FLAGS));
  } catch (error) {
    ignoreFailure(error);
    const target = linksFollowed < LINKS_MAX ? linkTargetOf(directory) : null;
    if (target !== null) renewDirectory(target, linksFollowed + 1);
  }
  markRenewed(key);
};

/**
 * Refreshes the directories leading to a user-supplied path, following links. Call this before the
 * path is first accessed.
 */
export const renewName = (path: Path, linksFollowed = 0): void => {
  renewDirectory(directoryOf(path), linksFollowed);
  const target = linksFollowed < LINKS_MAX ? linkTargetOf(path) : null;
  if (target !== null) renewName(target, linksFollowed + 1);
};

/**
 * Refreshes one directory unconditionally, for files that other masters replace during a run. This
 * costs one request on a file server, and nothing on a local disk. Errors are ignored, because the
 * caller's next operation reports them.
 */
export const renewNamesNow = async (calls: FileCalls, directory: Path): Promise<void> => {
  if (calls.isQuick) return;
  const descriptor = await openWith(calls, directory, DIRECTORY_FLAGS).catch(onFailure(null));
  if (descriptor !== null) await closeWith(calls, descriptor);
};

const openDirectoryAsync = async (directory: Path, linksFollowed: number): Promise<void> => {
  if (!hasNoParent(directory)) await renewDirectoryAsync(directoryOf(directory), linksFollowed);
  const calls = await callsInDirectory(directory);
  try {
    await closeWith(calls, await openWith(calls, directory, DIRECTORY_FLAGS));
  } catch (error) {
    ignoreFailure(error);
    const target = linksFollowed < LINKS_MAX ? await linkTargetOfAsync(directory) : null;
    if (target !== null) await renewDirectoryAsync(target, linksFollowed + 1);
  }
  markRenewed(keyOf(directory));
};

/** Refreshes a directory and its ancestors. It blocks only on a local disk. */
export const renewDirectoryAsync = async (directory: Path, linksFollowed = 0): Promise<void> => {
  const key = keyOf(directory);
  if (renewed.has(key)) return;
  // After following a link, do not wait for a refresh in progress: in a symbolic link loop, it
  // would be waiting for itself.
  if (linksFollowed > 0) return openDirectoryAsync(directory, linksFollowed);
  const running =
    renewalsInProgress.get(key) ??
    openDirectoryAsync(directory, 0).finally(() => renewalsInProgress.delete(key));
  renewalsInProgress.set(key, running);
  return running;
};

/** Refreshes the directories leading to the target of an item's file that is a symbolic link. */
export const renewLinkAsync = async (path: Path, linksFollowed = 0): Promise<void> => {
  const target = linksFollowed < LINKS_MAX ? await linkTargetOfAsync(path) : null;
  if (target === null) return;
  await renewDirectoryAsync(directoryOf(target));
  await renewLinkAsync(target, linksFollowed + 1);
};
