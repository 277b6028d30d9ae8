/**
 * The log does not hold a long output, but refers to the file in the attempt's stage. If the attempt is
 * not published, that file is moved beside the log before the stage is removed.
 */
import { copyFile, mkdir, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { callsFor } from './file-calls.ts';
import { ignoreFailure, onFailure } from '../../base/errors/expected-failures.ts';

/** A failure is ignored, because no result depends on a log. `logs` then reports the bytes as missing. */
export const moveBesideLog = async (spool: string, target: string): Promise<void> => {
  try {
    if ((await callsFor(spool).lstat(spool))?.isFile() !== true) return;
    await mkdir(dirname(target), { recursive: true });
    // With --dir the logs may be on another file system.
    const isMoved = await rename(spool, target).then(() => true, onFailure(false));
    if (!isMoved) await copyFile(spool, target);
  } catch (error) {
    // The stage is removed all the same.
    ignoreFailure(error);
  }
};
