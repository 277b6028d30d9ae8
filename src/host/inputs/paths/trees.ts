/**
 * Lists all that would be gone if a path were deleted. Unlike the listings of path-states.ts, which serve
 * to compare inputs, a tree follows no link and includes names such as `.git`.
 *
 * Not guaranteed on FUSE: that a write of another client shows in a file that this one has cached as empty.
 */
import { hash } from 'node:crypto';
import type { BigIntStats } from 'node:fs';
import { realpath, statfs } from 'node:fs/promises';
import { dirname } from 'node:path';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText, textOfBytes } from '../../../base/strings/bytes.ts';
import { tidy } from '../../../base/strings/paths.ts';
import { sha256OfFile } from '../../fs/content.ts';
import { freshStatusAsync } from '../../fs/file-stamp.ts';
import { lstatAsync, pooledInputCalls } from '../../fs/input-calls.ts';
import { examineEach, listEntryNames } from '../../fs/listing.ts';
import { isAbsent } from '../../fs/read.ts';
import { readHead } from './path-states.ts';
import { traverse } from '../../fs/traverse.ts';

/** Statuses by their path below the root, which is named `.`. */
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

export const beside = (path: string, name: string): string => tidy(`${dirname(path)}/${name}`);

export const realOf = (path: string): Promise<string | null> =>
  realpath(bytesOfText(path), 'buffer').then(textOfBytes, onFailure(null));

/** File systems and file managers make these while a directory is only read. */
const SIDE_EFFECT = /^\.(?:DS_Store|(?:nfs|fuse_hidden)[0-9a-f]+)$/;

/** Null if the name is absent. Any other error is thrown, because the name may hold the user's data. */
type Lstat = (path: string) => Promise<BigIntStats | null>;

/** Suffices for what a command on this host has just written. */
export const cachedLstat: Lstat = (path) =>
  lstatAsync(bytesOfText(path)).catch((error: unknown) => {
    if (isAbsent(error)) return null;
    throw error;
  });

const FUSE_SUPER_MAGIC = 0x65735546;
const fuseDevices = new Map<bigint, Promise<boolean>>();

const isOnFuse = (path: Buffer, { dev }: BigIntStats): Promise<boolean> => {
  const isFuse =
    fuseDevices.get(dev) ??
    statfs(path).then(({ type }) => type === FUSE_SUPER_MAGIC, onFailure(true));
  fuseDevices.set(dev, isFuse);
  return isFuse;
};

/** Also shows what another host has done to the name. */
export const freshLstat: Lstat = async (path) => {
  const bytes = bytesOfText(path);
  const status = await freshStatusAsync(bytes);
  // FUSE keeps a cached status over an open, but not over a read. Elsewhere, a read could start a recall.
  if (status?.isFile() === true && (await isOnFuse(bytes, status))) await readHead(bytes, 1);
  return cachedLstat(path);
};

const entriesOf = async (
  directory: string,
  lstat: Lstat,
): Promise<[string, BigIntStats | null][]> => {
  const names = (await listEntryNames(directory)).filter((name) => !SIDE_EFFECT.test(name));
  return examineEach(names, (name) => lstat(`${directory}/${name}`));
};

/** The tree is empty if the root is absent. */
export const readTree = async (root: string, lstat = freshLstat): Promise<Tree> => {
  const [files, directories] = [new Map<string, BigIntStats>(), new Map<string, BigIntStats>()];
  const top = await lstat(root);
  if (top?.isDirectory() !== true)
    return { root, files: top === null ? files : files.set('.', top), directories };
  await traverse(
    { name: '.', status: top },
    {
      read: ({ name }) => entriesOf(pathIn(root, name), lstat).catch(onFailure(null)),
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

/** A digest of a whole file or of a link's text. Undefined for any other kind, and if it is unreadable. */
export const contentOf = async (path: string, status: BigIntStats): Promise<string | undefined> => {
  const bytes = bytesOfText(path);
  if (status.isFile()) return (await sha256OfFile(bytes)) ?? undefined;
  if (!status.isSymbolicLink()) return undefined;
  const target = await pooledInputCalls.readlink(bytes).catch(onFailure(null));
  return target === null ? undefined : `link ${hash('sha256', target)}`;
};
