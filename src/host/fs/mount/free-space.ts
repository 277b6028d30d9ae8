/** Detects a file system that is nearly full. */
import { statfsSync } from 'node:fs';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';

/**
 * A file system is nearly full if its free bytes, or its free inodes, are below both the respective
 * minimum here and FREE_FRACTION_MIN of the total.
 */
const FREE_BYTES_MIN = 16 * 1024 * 1024;
const FREE_INODES_MIN = 64;
const FREE_FRACTION_MIN = 1 / 4;

/** Returns a message if the file system is nearly full or lacks `wantedBytes`, and null otherwise. */
export const findSpaceShortage = (path: string, wantedBytes = 0): string | null => {
  const found = unlessFailing(() => statfsSync(path));
  if (found === null) return null; // The next use of the directory reports the error.
  const { bavail, blocks, bsize, ffree, files } = found;
  const leastBytes = Math.min(FREE_BYTES_MIN, blocks * bsize * FREE_FRACTION_MIN);
  if (bavail * bsize < Math.max(leastBytes, wantedBytes))
    return `${path} is almost out of space (${Math.floor((bavail * bsize) / 1024)} KiB left)`;
  // A file system that does not count inodes reports a total of zero.
  if (files > 0 && ffree < Math.min(FREE_INODES_MIN, files * FREE_FRACTION_MIN))
    return `${path} is almost out of inodes (${ffree} left)`;
  return null;
};
