/** Small text files that a master writes for the commands that read its job. */
import { randomBytes } from 'node:crypto';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { retryAtOnce } from '../../base/async/retry-policy.ts';
import { errnoOf, withStoreError } from '../../base/errors/errors.ts';
import { unlinkQuietlySync } from './durable.ts';
import { FILE_MODE } from './modes.ts';
import { unlessUnreachableSync } from './presence.ts';

/** Returns '' if the file is absent or out of this user's reach. */
export const readSmallFile = (path: string): string =>
  unlessUnreachableSync(path, () => readFileSync(path).toString()) ?? '';

/**
 * Replaces a file atomically, without a sync. A failure must not be ignored, because a reader that
 * lacks the file cannot tell that results are outdated.
 */
export const replaceSmallFile = (path: string, text: string): void => {
  const write = (): void => {
    if (readSmallFile(path) === text) return;
    const temporary = `${path}-${randomBytes(8).toString('hex')}`;
    try {
      writeFileSync(temporary, text, { flag: 'wx', mode: FILE_MODE });
      renameSync(temporary, path);
    } catch (error) {
      unlinkQuietlySync(temporary);
      throw error;
    }
  };
  // Any errno can be transient: a lost reply gives ENOENT, and a busy SMB server EACCES.
  withStoreError('write', path, () => retryAtOnce(write, (error) => errnoOf(error) !== undefined));
};
