/**
 * Generates batch job names. A name ends in eight hexadecimal digits. The first four are a hash of
 * the job's directory path, so that its batch jobs can be found even after the directory is
 * removed. The last four are random.
 */
import { createHash, randomBytes } from 'node:crypto';

const WANTED_CHARACTERS_MAX = 40;
const END = /-([0-9a-f]{4})[0-9a-f]{4}$/;

export const generateBatchJobName = (wanted: string, directory: string): string => {
  const start = wanted.replaceAll(/[^\w.-]+/g, '_').slice(0, WANTED_CHARACTERS_MAX);
  const place = createHash('sha256').update(directory).digest('hex').slice(0, 4);
  return `${start}-${place}${randomBytes(2).toString('hex')}`;
};

/** Returns a different name with the same prefix and directory hash. */
export const regenerateBatchJobName = (name: string): string => {
  const drawn = `${name.slice(0, -4)}${randomBytes(2).toString('hex')}`;
  return drawn === name ? regenerateBatchJobName(name) : drawn;
};

export const haveSameDirectoryHash = (name: string, other: string): boolean =>
  END.test(name) && END.exec(name)?.[1] === END.exec(other)?.[1];
