/**
 * Generates batch job names. A name ends in eight hexadecimal digits. The first four are a hash of
 * the job's directory path, so that its batch jobs can be found even after the directory is
 * removed. The last four are random.
 */
import { createHash, randomBytes } from 'node:crypto';

const WANTED_CHARACTERS_MAX = 40;
const NAME_SUFFIX = /-([0-9a-f]{4})[0-9a-f]{4}$/;

export const generateBatchJobName = (wanted: string, directory: string): string => {
  const prefix = wanted.replaceAll(/[^\w.-]+/g, '_').slice(0, WANTED_CHARACTERS_MAX);
  const directoryHash = createHash('sha256').update(directory).digest('hex').slice(0, 4);
  return `${prefix}-${directoryHash}${randomBytes(2).toString('hex')}`;
};

/** Returns a different name with the same prefix and directory hash. */
export const regenerateBatchJobName = (name: string): string => {
  const candidate = `${name.slice(0, -4)}${randomBytes(2).toString('hex')}`;
  return candidate === name ? regenerateBatchJobName(name) : candidate;
};

export const haveSameDirectoryHash = (name: string, other: string): boolean =>
  NAME_SUFFIX.test(name) && NAME_SUFFIX.exec(name)?.[1] === NAME_SUFFIX.exec(other)?.[1];
