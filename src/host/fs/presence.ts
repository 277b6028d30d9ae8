/**
 * Gives the three answers about a file: present, absent or unknown. A call that observes a file
 * returns its value, null or an E_STORE that names the file, respectively.
 *
 * A file that is wrongly taken for absent or unchanged gets no backup, loses its content to `gc`, or
 * lets an outdated result pass. Code that decides anything must therefore not drop the error.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { retryAtOnce, retryBriefly } from '../../base/async/retry-policy.ts';
import {
  errnoOf,
  isFlockstepError,
  isProgrammingError,
  outageOf,
  refuseUsage,
  storeErrnoOf,
  storeError,
} from '../../base/errors/errors.ts';
import { isServerErrno, UNREACHABLE_ERRNOS } from '../../base/errors/file-failure.ts';
import { HOST_PATH_BYTES_MAX } from '../../base/records/limits.ts';
import { bytesOfText, textOfBytes } from '../../base/strings/bytes.ts';

type Path = string | Buffer;

const ABSENT_ERRNOS: ReadonlySet<string> = new Set(['ENOENT', 'ENOTDIR']);

/** ESTALE does not mean absent: it also comes from a replaced file, and from a failing server. */
export const isAbsent = (error: unknown): boolean =>
  ABSENT_ERRNOS.has(errnoOf(error) ?? '') && outageOf(error) === undefined;

export const isServerError = (error: unknown): boolean => isServerErrno(errnoOf(error) ?? null);

/** Rethrows an I/O error as E_STORE, so that the caller does not blame the path that the user gave. */
export const throwIfUnknown = (operation: string, path: string, error: unknown): void => {
  if (isProgrammingError(error) || isServerError(error)) throw storeError(operation, path, error);
};

/** A rejection handler that returns null if the path is absent or out of this user's reach. */
export const nullIfUnreachable =
  (operation: string, path: Path) =>
  (error: unknown): null => {
    const errno = isFlockstepError(error) ? storeErrnoOf(error) : errnoOf(error);
    if (UNREACHABLE_ERRNOS.has(errno ?? '') && outageOf(error) === undefined) return null;
    throw storeError(operation, typeof path === 'string' ? path : textOfBytes(path), error);
  };

/**
 * Throws E_USAGE if a path that was listed below `root` is too long to examine. It would pass for
 * unreachable, but a command can still reach it with `cd`.
 */
export const throwIfTooLong = (root: string, path: string): void => {
  if (bytesOfText(path).length > HOST_PATH_BYTES_MAX)
    refuseUsage(`cannot compare ${root}: it has a path of more than ${HOST_PATH_BYTES_MAX} bytes`);
};

/**
 * Briefly retries a read after a transient error, so that an input is not rejected merely because
 * the server was busy. Other errors, such as a denied permission, are thrown immediately.
 */
export const retryInputRead = <T>(read: () => Promise<T>): Promise<T> =>
  retryBriefly(read, sleep, isServerError);

/** Observes `path` with `call`, which is retried, and so looks the name up again after ESTALE. */
export const unlessUnreachable = <T>(path: Path, call: () => Promise<T>): Promise<T | null> =>
  retryInputRead(call).catch(nullIfUnreachable('cannot examine', path));

export const unlessUnreachableSync = <T>(path: Path, call: () => T): T | null => {
  try {
    return retryAtOnce(call, isServerError);
  } catch (error) {
    return nullIfUnreachable('cannot examine', path)(error);
  }
};
