/** Keeps the long output of an attempt without a record, to which its log only refers. */
import { copyFile, mkdir, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { callsFor } from './file-calls.ts';

/** A failure is ignored, because no result depends on a log. `logs` then reports the bytes as missing. */
export const moveBesideLog = async (spool: string, target: string): Promise<void> => {
  try {
    if ((await callsFor(spool).lstat(spool))?.isFile() !== true) return;
    await mkdir(dirname(target), { recursive: true });
    // With --dir the logs may be on another file system.
    await rename(spool, target).catch(() => copyFile(spool, target));
  } catch {
    // The stage is removed all the same.
  }
};
