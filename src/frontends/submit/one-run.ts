/**
 * Adjusts a master's options so that all batch jobs of one `submit` behave as a single run, even if
 * no master is alive between them. --retry-failed applies once rather than in each batch job, items
 * from `add` stay selected, and --max-time covers all batch jobs together.
 */
import type { StoredSubmission } from '../../jobs/batch/submission.ts';
import { latestView } from '../../coordinator/members/stored-view.ts';
import type { MasterOptions } from '../../runner/master/options.ts';
import { jobEndHere } from '../../jobs/site/job-end.ts';

export interface OneRun {
  readonly options: MasterOptions;
  /** Whether the master's time limit is the end of this allocation, rather than `--max-time`. */
  readonly endsWithAllocation: boolean;
}

/**
 * `hasMaxTime` is true if the user passed `--max-time`. Otherwise, `given.maxTime` is the end of
 * the allocation.
 */
export const asOneRun = async (
  given: MasterOptions,
  submission: StoredSubmission,
  hasMaxTime: boolean,
): Promise<OneRun> => {
  // The selections that earlier batch jobs of this submission started. A selection is identified by
  // the number of the first view of its run.
  const ownSelections = submission.foundedViews;
  // Drop --retry-failed if it has already been applied, so that failed items are not retried yet
  // again. There are two cases:
  // - This submission is a follow-up (`continues`), created for work that was added after the
  //   original submission had ended. The original applied the flag.
  // - The command line has no input options (`continuesSelection`), and an earlier batch job of
  //   this submission has already started a run, which applied the flag.
  const hasRetried =
    submission.record.continues !== undefined ||
    (given.continuesSelection === true && ownSelections.length > 0);
  const view = await latestView(submission);
  const epoch = given.epoch ?? (view === null ? submission.firstEpoch : null);
  const options = {
    ...given,
    epoch,
    ownSelections,
    submission: submission.record.digest,
    ...(hasRetried ? { retryFailed: false } : {}),
  };
  const { maxTime = null } = given;
  if (!hasMaxTime || maxTime === null) return { options, endsWithAllocation: maxTime !== null };
  const ms = Math.max(1, maxTime.ms - submission.elapsedMs);
  const allocationEnd = jobEndHere(process.env);
  return allocationEnd !== null && allocationEnd.ms < ms
    ? { options: { ...options, maxTime: allocationEnd }, endsWithAllocation: true }
    : { options: { ...options, maxTime: { ...maxTime, ms } }, endsWithAllocation: false };
};
