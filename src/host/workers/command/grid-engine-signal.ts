/** Finds out why Grid Engine has sent USR1 to the processes of a job. */
import { join } from 'node:path';
import { textOrEmpty } from '../../process/small-file.ts';

const TRACED = /kill\(-\d+, USR1\)(?: -> notification for delayed \((\d+) s\))?/g;

/**
 * Returns how long after the latest USR1 a command's exit can be attributed to that signal. If USR1
 * announced a suspension, this is the delay until the suspension; if it signalled the soft time
 * limit, it is Infinity. Null if sge_shepherd(8) has sent no USR1.
 */
export const usr1LastsMs = (spool = process.env['SGE_JOB_SPOOL_DIR']): number | null => {
  if (spool === undefined) return null;
  const trace = textOrEmpty(join(spool, 'trace'));
  const latest = [...trace.matchAll(TRACED)].at(-1);
  return latest === undefined ? null : 1000 * Number(latest[1] ?? Infinity);
};
