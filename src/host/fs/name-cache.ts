/**
 * Makes a run find the names that other hosts have created, removed or replaced before it began.
 *
 * A Linux NFS client keeps using a cached name until it sees that the name's directory has changed
 * (`nfs_check_verifier` in fs/nfs/dir.c), and it caches the attributes of a directory for up to a
 * minute. Opening a file renews only that file, which after `mv F F~` is the old one. Opening a
 * directory renews its attributes (`nfs_lookup_verify_inode`), even if the user may not read it. So each
 * directory on the way to a file is opened once in a run, the outermost first.
 *
 * The work exists in two forms, which share the set of renewed directories. `renewName` blocks, for the
 * checks of a command line and other synchronous callers. `renewInput…` serves the files of items, for
 * which the master's thread must not wait for a server.
 *
 * Not guaranteed: anything on a mount with `nocto`, or on FUSE, whose names expire by time alone.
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

/** With these flags a link fails to open, which shows that the way to its target needs renewing too. */
const FLAGS = constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW;
const DIRECTORIES_REMEMBERED = 65_536;
/** The limit of Linux for the links in one path. */
const LINKS_MAX = 40;

const renewed = new BoundedMap<true>(DIRECTORIES_REMEMBERED);
const renewing = new Map<string, Promise<void>>();

/** Call this when a run or a reading begins, because one process may make several. */
export const forgetRenewedNames = (): void => renewed.clear();

const keyOf = (directory: Path): string => {
  const text = typeof directory === 'string' ? directory : textOfBytes(directory);
  return text.startsWith('/') ? text : `${process.cwd()}/${text}`;
};

const markRenewed = (key: string): void => void renewed.set(key, true);

const isTop = (path: Path): boolean => String(directoryOf(path)) === String(path);

export const besideLink = (path: Path, target: Buffer): Path =>
  target.indexOf('/') === 0 ? target : pathBelow(directoryOf(path), target);

/** Where a symbolic link leads, or null for any other name. */
export const targetOf = (path: Path): Path | null =>
  unlessFailing(() => besideLink(path, readlinkSync(path, 'buffer')));

/** Like `targetOf`. It blocks only on a local disk. */
export const targetOfAsync = async (path: Path): Promise<Path | null> =>
  (await callsInDirectory(directoryOf(path)))
    .readlink(path)
    .then((target) => besideLink(path, target), onFailure(null));

const renewDirectory = (directory: Path, links: number): void => {
  const key = keyOf(directory);
  if (renewed.has(key)) return;
  if (!isTop(directory)) renewDirectory(directoryOf(directory), links);
  try {
    closeQuietly(openFresh(directory, FLAGS));
  } catch (error) {
    ignoreFailure(error);
    const target = links < LINKS_MAX ? targetOf(directory) : null;
    if (target !== null) renewDirectory(target, links + 1);
  }
  markRenewed(key);
};

/** Call this before the first look at a path that the user has named. It follows links. */
export const renewName = (path: Path, links = 0): void => {
  renewDirectory(directoryOf(path), links);
  const target = links < LINKS_MAX ? targetOf(path) : null;
  if (target !== null) renewName(target, links + 1);
};

/**
 * Renews the names in one directory each time, for names that peers replace during a run. It costs a
 * request to a file server, and nothing on a local disk. The call that follows reports any error.
 */
export const renewNamesNow = async (calls: FileCalls, directory: Path): Promise<void> => {
  if (calls.isQuick) return;
  const descriptor = await openWith(calls, directory, FLAGS).catch(onFailure(null));
  if (descriptor !== null) await closeWith(calls, descriptor);
};

const openDirectoryAsync = async (directory: Path, links: number): Promise<void> => {
  if (!isTop(directory)) await renewDirectoryAsync(directoryOf(directory), links);
  const calls = await callsInDirectory(directory);
  try {
    await closeWith(calls, await openWith(calls, directory, FLAGS));
  } catch (error) {
    ignoreFailure(error);
    const target = links < LINKS_MAX ? await targetOfAsync(directory) : null;
    if (target !== null) await renewDirectoryAsync(target, links + 1);
  }
  markRenewed(keyOf(directory));
};

/** Renews the names in a directory, and those on the way to it. It blocks only on a local disk. */
export const renewDirectoryAsync = async (directory: Path, links = 0): Promise<void> => {
  const key = keyOf(directory);
  if (renewed.has(key)) return;
  // In a circle of links, a renewal would wait for itself.
  if (links > 0) return openDirectoryAsync(directory, links);
  const running =
    renewing.get(key) ?? openDirectoryAsync(directory, 0).finally(() => renewing.delete(key));
  renewing.set(key, running);
  return running;
};

/** Like `renewName`, for a file of an item that has turned out to be a link. */
export const renewLinkAsync = async (path: Path, links = 0): Promise<void> => {
  const target = links < LINKS_MAX ? await targetOfAsync(path) : null;
  if (target === null) return;
  await renewDirectoryAsync(directoryOf(target));
  await renewLinkAsync(target, links + 1);
};
