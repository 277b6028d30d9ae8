/** Measures what files take of a quota. */
import { lstatSync, readdirSync, type Stats } from 'node:fs';
import { isGone } from '../../host/fs/read.ts';
import { errnoOf, storeError } from '../../base/errors/errors.ts';

export interface Usage {
  bytes: number;
  inodes: number;
}

const BLOCK_BYTES = 512;

export const noUsage = (): Usage => ({ bytes: 0, inodes: 0 });

export const addUsage = (sum: Usage, { bytes, inodes }: Usage, factor = 1): void => {
  sum.bytes += factor * bytes;
  sum.inodes += factor * inodes;
};

export const usageOf = ({ blocks }: Stats): Usage => ({ bytes: blocks * BLOCK_BYTES, inodes: 1 });

/** Follows no link. Omits what a command has made unreadable, or nested beyond the longest path. */
export const usageOfTree = (root: string, isOmitted?: (belowRoot: string) => boolean): Usage => {
  const sum = noUsage();
  const waiting = [Buffer.from(root)];
  for (let path = waiting.pop(); path !== undefined; path = waiting.pop())
    try {
      if (isOmitted?.(path.toString().slice(root.length)) === true) continue;
      const status = lstatSync(path);
      addUsage(sum, usageOf(status));
      for (const name of status.isDirectory() ? readdirSync(path, 'buffer') : [])
        waiting.push(Buffer.concat([path, Buffer.from('/'), name]));
    } catch (error) {
      const isClosed = ['EACCES', 'ENAMETOOLONG', 'ENOTDIR'].includes(errnoOf(error) ?? '');
      if (!isGone(error) && !isClosed) throw storeError('measure', path.toString(), error);
    }
  return sum;
};
