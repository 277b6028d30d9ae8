/**
 * Lists all that would be gone if a path were deleted. Unlike the listings of path-states.ts, which serve
 * to compare inputs, a tree follows no link and includes names such as `.git`.
 *
 * Not guaranteed on FUSE: that a write of another client shows in a file that this one has cached as empty.
 */
import type { BigIntStats } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText, textOfBytes } from '../../../base/strings/bytes.ts';
import { freshStatusAsync } from '../../fs/file-stamp.ts';
import { lstatAsync } from '../../fs/input-calls.ts';
import { listEntries, yieldIfDue } from '../../fs/listing.ts';
import { readHead, STATUSES_AT_ONCE } from './path-states.ts';

/** The status of each name by its path below the root, which is `.`. Empty if the root is absent. */
export type Tree = ReadonlyMap<string, BigIntStats>;

/** File systems and file managers make these while a directory is only read. */
const SIDE_EFFECT = /^\.(?:DS_Store|(?:nfs|fuse_hidden)[0-9a-f]+)$/;

type Lstat = (path: string) => Promise<BigIntStats | null>;

/** Suffices for what a command on this host has just written. */
export const cachedLstat: Lstat = (path) => lstatAsync(bytesOfText(path)).catch(onFailure(null));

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

/** Null if a part of the path cannot be read, so that nothing can be said about what it holds. */
export const readTree = async (path: string, lstat = freshLstat): Promise<Tree | null> => {
  const root = await lstat(path);
  const tree = new Map(root === null ? [] : [['.', root]]);
  const folders = root?.isDirectory() === true ? [''] : [];
  for (const folder of folders) {
    const listed = await listEntries(bytesOfText(`${path}/${folder}`)).catch(onFailure(null));
    if (listed === null) return null;
    const names = listed
      .map(({ bytes }) => textOfBytes(bytes))
      .filter((name) => !SIDE_EFFECT.test(name))
      .map((name) => folder + name);
    while (names.length > 0) {
      await yieldIfDue();
      const batch = names.splice(0, STATUSES_AT_ONCE);
      const statuses = await Promise.all(batch.map((name) => lstat(`${path}/${name}`)));
      for (const [at, name] of batch.entries()) {
        const status = statuses[at];
        if (!status) return null;
        tree.set(name, status);
        if (status.isDirectory()) folders.push(`${name}/`);
      }
    }
  }
  return tree;
};

/** Whether the path is absent or an empty directory. */
export const holdsNothing = (tree: Tree | null): boolean =>
  tree?.size === 0 || (tree?.size === 1 && tree.get('.')?.isDirectory() === true);
