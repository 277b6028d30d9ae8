/**
 * Preserves the stdout or stderr of an attempt whose result is not stored. When such output is
 * long, the item's log holds only a reference to a file in the attempt's temporary (staging)
 * directory. That file is moved next to the log before the staging directory is removed.
 */
import { copyFile, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { callsFor } from './file-calls.ts';
import { ignoreFailure, onFailure } from '../../base/errors/expected-failures.ts';
import { makeDirectories } from '../process/make-directories.ts';

/**
 * Moves `spool` to `target`. A failure is ignored, because results do not depend on logs. The
 * `logs` command then reports the output as missing.
 */
export const moveBesideLog = async (spool: string, target: string): Promise<void> => {
  try {
    if ((await callsFor(spool).lstat(spool))?.isFile() !== true) return;
    await makeDirectories(dirname(target));
    // Fall back to a copy, because with --dir the logs may be on another file system.
    const isMoved = await rename(spool, target).then(() => true, onFailure(false));
    if (!isMoved) await copyFile(spool, target);
  } catch (error) {
    // The caller removes the staging directory regardless.
    ignoreFailure(error);
  }
};
