/** Writes files that only their owner can read. */
import { randomBytes } from 'node:crypto';
import { linkSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { errnoOf, withStoreError } from '../../base/errors/errors.ts';
import { PRIVATE_FILE_MODE } from './modes.ts';

const writeTemporary = (path: string, bytes: Uint8Array): string => {
  const temporary = `${path}.${randomBytes(8).toString('hex')}`;
  writeFileSync(temporary, bytes, { mode: PRIVATE_FILE_MODE, flag: 'wx', flush: true });
  return temporary;
};

/** Atomically replaces `path`. */
export const writePrivateFile = (path: string, bytes: Uint8Array): void =>
  withStoreError('write', path, () => renameSync(writeTemporary(path, bytes), path));

/** Atomically creates `path`, unless it exists. */
export const createPrivateFile = (path: string, bytes: Uint8Array): void =>
  withStoreError('write', path, () => {
    const temporary = writeTemporary(path, bytes);
    try {
      linkSync(temporary, path);
    } catch (error) {
      if (errnoOf(error) !== 'EEXIST') throw error;
    } finally {
      rmSync(temporary, { force: true });
    }
  });
