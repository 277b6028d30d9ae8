/**
 * The names in an AFL++ sync directory. Ours contain the start of the epoch, so that they are the
 * same in all runs of a job, and another job never writes to these queues.
 */
import { readdir } from 'node:fs/promises';
import { isAbsent } from '../../fs/read.ts';
import { storeError } from '../../../base/errors/errors.ts';

const EPOCH_DIGITS = 8;

/** The instance that holds the explorer's queue. No `afl-fuzz` runs in it. */
export const explorerName = (epoch: string): string => `flockstep-${epoch.slice(0, EPOCH_DIGITS)}`;

/** AFL++ 4.04c allows 32 characters. */
export const fuzzerName = (epoch: string, seat: number, index: number): string =>
  `fuzzer-${epoch.slice(0, EPOCH_DIGITS)}-${seat}-${index}`;

export const isEntry = (name: string): boolean => /^id[:_]\d/.test(name);

/** Empty if there is no such directory, as while `afl-fuzz` renames its queue to resume. */
export const namesIn = (path: string): Promise<string[]> =>
  readdir(path).catch((error: unknown) => {
    if (isAbsent(error) || (error as NodeJS.ErrnoException).code === 'ENOTDIR') return [];
    throw storeError('list', path, error);
  });
