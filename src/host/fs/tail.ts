/** Reads the beginning or the end of a file that may be large, or may still grow. */
import { constants, fstatSync, readSync } from 'node:fs';
import { errnoOf, storeError } from '../../base/errors/errors.ts';
import { callsFor } from './file-calls.ts';
import { readFilePartWith } from './read.ts';
import { withFileSync } from './descriptors.ts';

/** Returns the first `bytesMax` bytes of a file. System errors are thrown unwrapped. */
export const readHead = (
  path: string | Buffer,
  bytesMax: number,
  flags = constants.O_RDONLY,
): Buffer =>
  withFileSync(path, flags, (descriptor) => {
    const bytes = Buffer.alloc(bytesMax);
    return bytes.subarray(0, readSync(descriptor, bytes, 0, bytesMax, 0));
  });

/**
 * Splits `part`, which was read at `offset`, into lines. Drops an unterminated last line, and also
 * the first line unless the part starts the file, because it may have been cut.
 */
const completeLines = (part: Uint8Array, offset: number): string[] =>
  Buffer.from(part)
    .toString()
    .split('\n')
    .slice(offset === 0 ? 0 : 1, -1);

/**
 * The complete lines in the last `bytesMax` bytes. Empty if the file is absent or access is denied.
 */
export const lastLinesOf = (path: string, bytesMax: number): string[] => {
  try {
    return withFileSync(path, constants.O_RDONLY | constants.O_NOFOLLOW, (descriptor) => {
      const { size } = fstatSync(descriptor);
      const start = Math.max(0, size - bytesMax);
      const bytes = Buffer.alloc(size - start);
      const count = readSync(descriptor, bytes, 0, bytes.length, start);
      return completeLines(bytes.subarray(0, count), start);
    });
  } catch (error) {
    if (errnoOf(error) === 'ENOENT' || errnoOf(error) === 'EACCES') return [];
    throw storeError('read', path, error);
  }
};

/**
 * Like `lastLinesOf`, for a file of known size. Returns null if the file is absent. Uses the thread
 * pool unless the file system is local.
 */
export const readLastLines = async (
  path: string,
  size: number,
  bytesMax: number,
): Promise<string[] | null> => {
  const start = Math.max(0, size - bytesMax);
  const part = await readFilePartWith(callsFor(path), path, start, bytesMax);
  return part && completeLines(part, start);
};
