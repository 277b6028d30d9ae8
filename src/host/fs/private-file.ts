import { randomBytes } from 'node:crypto';
import { renameSync, writeFileSync } from 'node:fs';
import { withStoreError } from '../../base/errors/errors.ts';

/** Atomically replaces `path` with a file that only its owner can read. */
export const writePrivateFile = (path: string, bytes: Uint8Array): void => {
  const temporary = `${path}.${randomBytes(8).toString('hex')}`;
  withStoreError('write', path, () => {
    writeFileSync(temporary, bytes, { mode: 0o600, flag: 'wx', flush: true });
    renameSync(temporary, path);
  });
};
