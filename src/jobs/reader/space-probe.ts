/**
 * Finds out whether a job's directory has space, by writing a small file. Free space does not show
 * an exceeded quota, and on a copy-on-write file system that also stops the masters' heartbeats.
 */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { errnoOf } from '../../base/errors/errors.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { isFullDiskErrno } from '../../base/errors/file-failure.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';
import { unlinkQuietlySync } from '../../host/fs/durable.ts';

/** False after any other error, as for a user who may only read. */
export const isOutOfSpace = (directory: Pick<SharedDirectory, 'hostPath'>): boolean => {
  const path = directory.hostPath(`${layout.temporary}/${randomBytes(16).toString('hex')}`);
  try {
    writeFileSync(path, '\n', { flag: 'wx' });
    return false;
  } catch (error) {
    ignoreFailure(error);
    return isFullDiskErrno(errnoOf(error) ?? null);
  } finally {
    unlinkQuietlySync(path);
  }
};
