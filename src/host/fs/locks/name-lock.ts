/**
 * Implements `--lock names`, which needs no lock system call: the process that creates `X.held`
 * next to the lock file `X.lock` holds the lock.
 *
 * If the holder dies, `X.held` is left behind and the lock stays taken. Both users of the lock
 * tolerate this. The ledger, which is safe without locking, writes without the lock until the next
 * view. The job log switches to a new lock file.
 */
import { closeSync, openSync, unlinkSync } from 'node:fs';
import { errnoOf, storeError } from '../../../base/errors/errors.ts';
import { FILE_MODE } from '../modes.ts';
import type { Locking, OpenFile } from './fcntl-lock.ts';

export const nameLocking = (file: OpenFile, lockPath: string): Locking => {
  const path = `${lockPath.replace(/\.lock$/, '')}.held`;
  let isHeld = false;
  return {
    tryExclusive: async () => {
      if (isHeld) return { kind: 'acquired' };
      try {
        const descriptor = openSync(path, 'wx', FILE_MODE);
        isHeld = true;
        closeSync(descriptor);
        return { kind: 'acquired' };
      } catch (error) {
        if (errnoOf(error) === 'EEXIST') return { kind: 'contended' };
        // Report a full disk or a failing server as a storage error, as for any other new file, and
        // not as a lock failure.
        throw storeError('create', path, error);
      }
    },
    close: async () => {
      try {
        if (isHeld) unlinkSync(path);
      } catch (error) {
        // ENOENT is expected if the unlink succeeded but was retransmitted because the server's
        // reply was lost.
        if (errnoOf(error) !== 'ENOENT') throw storeError('remove', path, error);
      } finally {
        isHeld = false;
        file.close();
      }
    },
  };
};
