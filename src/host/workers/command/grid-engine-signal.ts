/** Finds out why Grid Engine has sent USR1 to the processes of a job. */
import { join } from 'node:path';
import { textOrEmpty } from '../../process/small-file.ts';

/** Matches a USR1 in the shepherd's trace file, and captures the announced delay in seconds. */
const USR1_TRACE_LINE = /kill\(-\d+, USR1\)(?: -> notification for delayed \((\d+) s\))?/g;

/**
 * Returns the period after the latest USR1 during which a command's exit should be blamed on that
 * signal. Grid Engine's sge_shepherd(8) sends USR1 for two reasons, which its trace file
 * distinguishes:
 * - To announce that the batch job will be suspended. The period is the delay until the suspension.
 * - To signal the soft time limit. The period is Infinity.
 *
 * Returns null if it has sent no USR1.
 */
export const usr1BlamePeriodMs = (
  spoolDirectory = process.env['SGE_JOB_SPOOL_DIR'],
): number | null => {
  if (spoolDirectory === undefined) return null;
  const trace = textOrEmpty(join(spoolDirectory, 'trace'));
  const latest = [...trace.matchAll(USR1_TRACE_LINE)].at(-1);
  return latest === undefined ? null : 1000 * Number(latest[1] ?? Infinity);
};
