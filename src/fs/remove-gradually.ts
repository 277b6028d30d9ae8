/**
 * Removes a tree of any size without blocking the event loop or filling the thread pool. Follows no
 * links. The tree may be absent, and other processes may remove it at the same time.
 */
import { lstatSync, readdirSync, rmdirSync, unlinkSync } from 'node:fs';
import { unlink } from 'node:fs/promises';
import { errnoOf, storeError } from '../records/errors.ts';
import { pathBelow } from './file-names.ts';
import { yieldIfDue } from './listing.ts';
import { withSyncSlot } from './sync-slots.ts';

/** Removing the last name of a file frees its blocks, which takes seconds for gigabytes. */
export const QUICK_REMOVAL_BYTES_MAX = 1024 * 1024;

const remove = async (path: string | Buffer): Promise<void> => {
  await yieldIfDue();
  try {
    const status = lstatSync(path, { throwIfNoEntry: false });
    if (status === undefined) return;
    if (status.isDirectory()) {
      for (const name of readdirSync(path, 'buffer')) await remove(pathBelow(path, name));
      rmdirSync(path);
    } else if (status.size > QUICK_REMOVAL_BYTES_MAX) await withSyncSlot(() => unlink(path));
    else unlinkSync(path);
  } catch (error) {
    if (errnoOf(error) !== 'ENOENT') throw error;
  }
};

export const removeGradually = (path: string): Promise<void> =>
  remove(path).catch((error: unknown) => Promise.reject(storeError('remove', path, error)));
