/** Measures disk usage as quotas count it: in allocated bytes and inodes. */
import { readdir } from 'node:fs/promises';
import type { Stats, BigIntStats } from 'node:fs';
import { isGone } from '../../host/fs/read.ts';
import { errnoOf, storeError } from '../../base/errors/errors.ts';
import { traverse } from '../../host/fs/traverse.ts';
import { callsFor } from '../../host/fs/file-calls.ts';

export interface DiskUsage {
  bytes: number;
  inodes: number;
}

const BLOCK_BYTES = 512;

export const noUsage = (): DiskUsage => ({ bytes: 0, inodes: 0 });

/** Adds to `sum` in place. A `factor` of -1 subtracts. */
export const addUsage = (sum: DiskUsage, { bytes, inodes }: DiskUsage, factor = 1): void => {
  sum.bytes += factor * bytes;
  sum.inodes += factor * inodes;
};

export const diskUsageOf = ({ blocks }: Stats | BigIntStats): DiskUsage => ({
  bytes: Number(blocks) * BLOCK_BYTES,
  inodes: 1,
});

/**
 * Measures `root` and everything under it, without following symbolic links. Skips entries that are
 * unreadable or whose paths are too long. `isOmitted` receives each path with `root` removed from
 * its start, such as "/a/b", and returns true to skip that subtree.
 */
export const measureTree = async (
  root: string,
  isOmitted?: (belowRoot: string) => boolean,
): Promise<DiskUsage> => {
  const sum = noUsage();
  const calls = callsFor(root);
  const measure = async (path: Buffer): Promise<Buffer[]> => {
    try {
      const status =
        isOmitted?.(path.toString().slice(root.length)) === true ? null : await calls.lstat(path);
      if (status !== null) addUsage(sum, diskUsageOf(status));
      return status?.isDirectory() === true ? await readdir(path, 'buffer') : [];
    } catch (error) {
      const isInaccessible = ['EACCES', 'ENAMETOOLONG', 'ENOTDIR'].includes(errnoOf(error) ?? '');
      if (!isGone(error) && !isInaccessible) throw storeError('measure', path.toString(), error);
      return [];
    }
  };
  await traverse<Buffer, Buffer[]>(Buffer.from(root), {
    read: measure,
    visit: (path, names) => names.map((name) => Buffer.concat([path, Buffer.from('/'), name])),
  });
  return sum;
};
