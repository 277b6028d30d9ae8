/** Names the record that lists the job's files at a declared path. */
import { hash } from 'node:crypto';
import { bytesOfText } from '../strings/bytes.ts';

export const OUTPUT_RECORD_BYTES_MAX = 256 * 1024 * 1024;

/** Identifies an absolute path within a job that runs in `directory`, also after the project has moved. */
export const outputKey = (epoch: string, path: string, directory: string): string => {
  const name = path.startsWith(`${directory}/`) ? path.slice(directory.length + 1) : path;
  return hash('sha256', bytesOfText(`${epoch}\0${name}`)).slice(0, 32);
};
