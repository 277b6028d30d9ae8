/**
 * A lock without a lock call: whoever creates `X.held` beside the lock file `X.lock` holds it.
 *
 * The name stays if its holder dies. The ledger then goes on without the lock until the next view,
 * and the job log moves to its next lock file.
 */
import { closeSync, openSync, unlinkSync } from 'node:fs';
import { errnoOf, storeError } from '../../../base/errors/errors.ts';
import { FILE_MODE } from '../durable.ts';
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
        // A full disk or a failing server is an error of the store, as it is for any other new file.
        throw storeError('create', path, error);
      }
    },
    close: async () => {
      try {
        if (isHeld) unlinkSync(path);
      } catch (error) {
        // After a lost reply, the repeated call finds the name gone.
        if (errnoOf(error) !== 'ENOENT') throw storeError('remove', path, error);
      } finally {
        isHeld = false;
        file.close();
      }
    },
  };
};
