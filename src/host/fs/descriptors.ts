/**
 * Calls on plain descriptors. A FileHandle would not do for the thread pool, because the same
 * descriptors also get synchronous calls.
 */
import { closeSync, openSync, close, fstat, fsync, open, write } from 'node:fs';
import { promisify } from 'node:util';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

export const closeAsync = promisify(close);
export const fstatAsync = promisify(fstat);
export const fsyncAsync = promisify(fsync);
export const openAsync = promisify(open);
export const writeAsync = promisify(write);

/** Closes the descriptor after `use`, and throws the first error. Only close may report a full quota. */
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

/** Opens a file for one synchronous use. */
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
