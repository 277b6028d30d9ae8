/** Finds out why Grid Engine has sent USR1 to the processes of a job. */
import { join } from 'node:path';
import { textOrEmpty } from '../../process/small-file.ts';

const TRACED = /kill\(-\d+, USR1\)(?: -> notification for delayed \((\d+) s\))?/g;

/**
 * For how long a command's handler may answer the latest USR1 by ending: until the suspension that
 * it announces, or without end after the soft time limit. Null if sge_shepherd(8) has sent none.
 */
export const usr1LastsMs = (spool = process.env['SGE_JOB_SPOOL_DIR']): number | null => {
  if (spool === undefined) return null;
  const trace = textOrEmpty(join(spool, 'trace'));
  const latest = [...trace.matchAll(TRACED)].at(-1);
  return latest === undefined ? null : 1000 * Number(latest[1] ?? Infinity);
};
