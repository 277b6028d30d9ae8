/**
 * Stats the user's files without mistaking an I/O error for a missing file. A file that is wrongly
 * taken for missing gets no backup, or makes a finished command run again.
 */
import type { BigIntStats } from 'node:fs';
import { errnoOf, storeError } from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { textOfBytes } from '../../../base/strings/bytes.ts';
import { retryInputRead } from '../../fs/content.ts';
import { freshStatusAsync } from '../../fs/file-stamp.ts';
import { statAsync } from '../../fs/input-calls.ts';

const MISSING_ERRNOS: ReadonlySet<string> = new Set(['ENOENT', 'ENOTDIR']);

/**
 * Answers from a working file system that no command of this user could open the path either. Any
 * word of a command is tried as a path, so these are common.
 */
const UNREACHABLE_ERRNOS: ReadonlySet<string> = new Set([
  ...MISSING_ERRNOS,
  'ENAMETOOLONG',
  'ELOOP',
  'EINVAL',
  'EILSEQ',
  'EACCES',
  'EPERM',
]);

export const isMissing = (error: unknown): boolean => MISSING_ERRNOS.has(errnoOf(error) ?? '');

/**
 * Awaits a call on `path`, and resolves to null if the path is missing or out of this user's reach.
 * Throws E_STORE if the file system keeps failing.
 */
export const unlessUnreachable = <T>(
  path: string | Buffer,
  call: () => Promise<T>,
): Promise<T | null> =>
  call().catch((error: unknown) => {
    ignoreFailure(error);
    if (UNREACHABLE_ERRNOS.has(errnoOf(error) ?? '')) return null;
    throw storeError('cannot examine', typeof path === 'string' ? path : textOfBytes(path), error);
  });

export type StatusOf = (path: Buffer) => Promise<BigIntStats | null>;

/** Like `cachedStatusAsync`, but throws E_STORE after an I/O error. */
export const cachedStat = (path: string | Buffer): Promise<BigIntStats | null> =>
  unlessUnreachable(path, () => retryInputRead(() => statAsync(path)));

/** Like `freshStatusAsync`, but throws E_STORE after an I/O error. */
export const freshStat: StatusOf = async (path) =>
  (await freshStatusAsync(path)) ?? cachedStat(path);
