/**
 * Names and lists the entries of an AFL++ sync directory. The names of flockstep's instances
 * include a prefix of the job's epoch, so they are the same in all runs of a job and differ between
 * jobs.
 */
import { readdir } from 'node:fs/promises';
import { storeError } from '../../../base/errors/errors.ts';
import { isAbsent } from '../../fs/presence.ts';

const EPOCH_DIGITS = 8;

/**
 * The name of the instance to which the exploration exports its corpus. No `afl-fuzz` runs in it.
 */
export const explorerName = (epoch: string): string => `flockstep-${epoch.slice(0, EPOCH_DIGITS)}`;

/**
 * The name of a fuzzer instance, which AFL++ 4.04c limits to 32 characters. `seat` is the number
 * that its master has claimed (seats.ts).
 */
export const fuzzerName = (epoch: string, seat: number, index: number): string =>
  `fuzzer-${epoch.slice(0, EPOCH_DIGITS)}-${seat}-${index}`;

/** Whether a file name is that of an AFL++ queue entry, crash or hang, such as `id:000012,…`. */
export const isEntry = (name: string): boolean => /^id[:_]\d/.test(name);

/**
 * Lists a directory. Returns [] if it is missing, as happens while `afl-fuzz` renames its queue to
 * resume.
 */
export const namesIn = (path: string): Promise<string[]> =>
  readdir(path).catch((error: unknown) => {
    if (isAbsent(error) || (error as NodeJS.ErrnoException).code === 'ENOTDIR') return [];
    throw storeError('list', path, error);
  });
