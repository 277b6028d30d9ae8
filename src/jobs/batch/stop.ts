/**
 * Implements the part of `flockstep stop` that cancels the batch jobs of a submission (one
 * `flockstep submit`).
 */
import { ERRORS } from '../../base/errors/errors.ts';
import { plural } from '../../base/strings/words.ts';
import { listedPosition, readAt } from '../../runner/steering/log.ts';
import { reconcile } from './reconcile.ts';
import type { End, StoredSubmission } from './submission.ts';

export interface StoppedAllocations {
  readonly cancelled: number;
  /** The number of batch jobs left running. They end when their masters exit. */
  readonly running: number;
  /** Why the batch system did not cancel anything, or null. */
  readonly trouble: string | null;
}

/** The outcome to record for a submission that was stopped for the reason `text`. */
export const stoppedEnd = (text: string): End => ({
  batchJob: '',
  exitCode: ERRORS.E_INTERRUPTED.exitCode,
  code: 'E_INTERRUPTED',
  text,
});

/**
 * Whether the user has stopped this submission. This reads the job's stored requests, so it is true
 * even if `flockstep stop` died after storing its request but before marking the submission as
 * ended.
 */
export const isStopped = async (submission: StoredSubmission): Promise<boolean> => {
  const end = await readAt(submission, await listedPosition(submission.directory));
  return end.state.stoppedSubmission === submission.record.digest;
};

/**
 * Ends the submission and cancels its waiting batch jobs, or all of them with `endsRunning`. Even
 * if the batch system is unreachable, no batch job is replaced, and any that start later exit
 * immediately. Resolves to null if there was nothing to stop.
 */
export const stopAllocations = async (
  submission: StoredSubmission,
  options: { readonly endsRunning?: boolean } = {},
): Promise<StoppedAllocations | null> => {
  const wasOpen = !submission.isClosed && (await submission.end(stoppedEnd('stopped on request')));
  const { cancelled, running, trouble } = await reconcile(submission, options);
  if (trouble !== null)
    return wasOpen ? { cancelled: 0, running: 0, trouble: trouble.message } : null;
  if (!wasOpen && cancelled + running.length === 0) return null;
  return { cancelled, running: running.length, trouble: null };
};

export const stoppedText = ({ cancelled, running, trouble }: StoppedAllocations): string => {
  if (trouble !== null)
    return (
      `no batch job could be cancelled (${trouble}), but the stop still applies: running batch ` +
      'jobs will exit when the job stops, and queued ones as soon as they start'
    );
  const rest = running === 0 ? '' : `, ${running} left running until the job stops`;
  return `${plural(cancelled, 'batch job')} cancelled${rest}; none will be replaced`;
};
