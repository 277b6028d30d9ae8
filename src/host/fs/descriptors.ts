/**
 * Helpers for raw file descriptors. They are used instead of `FileHandle` because the same
 * descriptor gets both asynchronous and synchronous calls.
 */
import { closeSync, openSync, read, close, fstat, fsync, open, write } from 'node:fs';
import { promisify } from 'node:util';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

export const closeAsync = promisify(close);
export const fstatAsync = promisify(fstat);
export const fsyncAsync = promisify(fsync);
export const openAsync = promisify(open);
export const readAsync = promisify(read);
export const writeAsync = promisify(write);

/**
 * Runs `use`, closes the descriptor, and throws the first error from either. Errors from close
 * matter, because it may be the only call that reports an exceeded quota.
 */
export const closeAfter = async <T>(
  descriptor: number,
  use: (descriptor: number) => Promise<T>,
  closeFile: (descriptor: number) => Promise<void> = closeAsync,
): Promise<T> => {
  const result = await use(descriptor).catch(async (error: unknown) => {
    await closeFile(descriptor).catch(ignoreFailure);
    throw error;
  });
  await closeFile(descriptor);
  return result;
};

/** Opens a file, passes its descriptor to `use`, and closes it, all synchronously. */
export const withFileSync = <T>(
  path: string | Buffer,
  flags: string | number,
  use: (descriptor: number) => T,
): T => {
  const descriptor = openSync(path, flags);
  try {
    return use(descriptor);
  } finally {
    closeSync(descriptor);
  }
};
