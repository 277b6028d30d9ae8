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

/** Continues after a short write, since only the next call reports why it was short. */
export const writeAllAsync = async (descriptor: number, bytes: Uint8Array): Promise<void> => {
  for (let written = 0; written < bytes.length;)
    written += (await writeAsync(descriptor, bytes, written)).bytesWritten;
};

/** Closes the descriptor after `use`, and throws the first error. Only close may report a full quota. */
export const closeAfter = async (
  descriptor: number,
  use: (descriptor: number) => Promise<void>,
): Promise<void> => {
  try {
    await use(descriptor);
  } catch (error) {
    await closeAsync(descriptor).catch(ignoreFailure);
    throw error;
  }
  await closeAsync(descriptor);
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
