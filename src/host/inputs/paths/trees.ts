/**
 * Lists everything that deleting a path would remove. Unlike the listings in path-states.ts, which
 * are used to compare inputs, a tree does not follow links and includes entries such as `.git`.
 *
 * Limitation: on FUSE, a tree may miss another client's write to a file that this client has cached
 * as empty.
 */
import { hash } from 'node:crypto';
import type { BigIntStats } from 'node:fs';
import { realpath, statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText, textOfBytes } from '../../../base/strings/bytes.ts';
import { tidyPath } from '../../../base/strings/paths.ts';
import { sha256OfFile } from '../../fs/content.ts';
import { freshStatusAsync } from '../../fs/file-stamp.ts';
import { lstatAsync, pooledInputCalls } from '../../fs/input-calls.ts';
import { examineEach, listEntryNames } from '../../fs/listing.ts';
import { hashFileHead } from './path-states.ts';
import { traverse } from '../../fs/traverse.ts';
import { isAbsent, retryInputRead, unlessUnreachable } from '../../fs/presence.ts';

/** Stat results by path relative to the root. The root itself is `.`. */
type Statuses = ReadonlyMap<string, BigIntStats>;

export interface Tree {
  readonly root: string;
  /** Includes links, special files, and the directories whose entries cannot be examined. */
  readonly files: Statuses;
  /** Each directory comes before those below it. */
  readonly directories: Statuses;
}

export const pathIn = (root: string, name: string): string =>
  name === '.' ? root : `${root}/${name}`;

/** Returns the path of `name` in the directory that contains `path`. */
export const siblingPath = (path: string, name: string): string =>
  tidyPath(`${dirname(path)}/${name}`);

/**
 * Resolves symbolic links, and preserves bytes that are not UTF-8. Null if the path leads nowhere.
 * Throws E_STORE after an I/O error.
 */
export const realPathOrNull = (path: string): Promise<string | null> =>
  unlessUnreachable(path, () => realpath(bytesOfText(path), 'buffer').then(textOfBytes));

/**
 * Files that are ignored, because file systems and file managers create them even when a directory
 * is only being read.
 */
const IGNORED_NAME = /^\.(?:DS_Store|(?:nfs|fuse_hidden)[0-9a-f]+)$/;

/**
 * Returns null if the path does not exist. Any other error is thrown, because treating the path as
 * missing could lose the user's data.
 */
export type Lstat = (path: string) => Promise<BigIntStats | null>;

/**
 * An lstat that may be answered from the client's cache, which is sufficient for files that a
 * command on this host has just written.
 */
export const cachedLstat: Lstat = (path) =>
  retryInputRead(() => lstatAsync(bytesOfText(path))).catch((error: unknown) => {
    if (isAbsent(error)) return null;
    throw error;
  });

const FUSE_SUPER_MAGIC = 0x65735546;
/** Caches whether each device is a FUSE mount. */
const fuseDevices = new Map<bigint, Promise<boolean>>();

const isOnFuse = (path: Buffer, { dev }: BigIntStats): Promise<boolean> => {
  const isFuse =
    fuseDevices.get(dev) ??
    statfs(path).then(({ type }) => type === FUSE_SUPER_MAGIC, onFailure(true));
  fuseDevices.set(dev, isFuse);
  return isFuse;
};

/** An lstat that also reflects changes made by other hosts. */
export const freshLstat: Lstat = async (path) => {
  const bytes = bytesOfText(path);
  const status = await freshStatusAsync(bytes);
  // On FUSE, only a read refreshes cached attributes; an open does not. The read is skipped
  // elsewhere, because it could trigger a recall from tape.
  if (status?.isFile() === true && (await isOnFuse(bytes, status))) await hashFileHead(bytes, 1);
  return cachedLstat(path);
};

const entriesOf = async (
  directory: string,
  lstat: Lstat,
): Promise<[string, BigIntStats | null][]> => {
  const names = (await listEntryNames(directory)).filter((name) => !IGNORED_NAME.test(name));
  return examineEach(names, (name) => lstat(`${directory}/${name}`));
};

/** Lists `root` and everything below it. The tree is empty if `root` does not exist. */
export const readTree = async (root: string, lstat = freshLstat): Promise<Tree> => {
  const [files, directories] = [new Map<string, BigIntStats>(), new Map<string, BigIntStats>()];
  const top = await lstat(root);
  if (top?.isDirectory() !== true)
    return { root, files: top === null ? files : files.set('.', top), directories };
  await traverse(
    { name: '.', status: top },
    {
      read: ({ name }) =>
        unlessUnreachable(pathIn(root, name), () => entriesOf(pathIn(root, name), lstat)),
      visit: (directory, entries) => {
        (entries === null ? files : directories).set(directory.name, directory.status);
        return (entries ?? []).flatMap(([leaf, status]) => {
          const name = directory.name === '.' ? leaf : `${directory.name}/${leaf}`;
          if (status?.isDirectory() === true) return [{ name, status }];
          if (status !== null) files.set(name, status);
          return [];
        });
      },
    },
  );
  return { root, files, directories };
};

/**
 * Returns the digest of a file's content or of a symbolic link's target. Undefined for other file
 * types, or if it cannot be read.
 */
export const hashTreeEntry = async (
  path: string,
  status: BigIntStats,
): Promise<string | undefined> => {
  const bytes = bytesOfText(path);
  if (status.isFile()) return (await sha256OfFile(bytes)) ?? undefined;
  if (!status.isSymbolicLink()) return undefined;
  const target = await pooledInputCalls.readlink(bytes).catch(onFailure(null));
  return target === null ? undefined : `link ${hash('sha256', target)}`;
};
