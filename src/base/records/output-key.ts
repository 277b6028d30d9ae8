/**
 * The size limit and key of an output record, which lists the files that the job created at a
 * `--makes` path.
 */
import { hash } from 'node:crypto';
import { bytesOfText } from '../strings/bytes.ts';

export const OUTPUT_RECORD_BYTES_MAX = 256 * 1024 * 1024;

/**
 * Returns the key of an absolute path for a job that runs in `directory`. Paths inside `directory`
 * are hashed in relative form, so their keys survive moving the project.
 */
export const outputKey = (epoch: string, path: string, directory: string): string => {
  const name = path.startsWith(`${directory}/`) ? path.slice(directory.length + 1) : path;
  return hash('sha256', bytesOfText(`${epoch}\0${name}`)).slice(0, 32);
};
