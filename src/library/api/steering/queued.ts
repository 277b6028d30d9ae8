/**
 * Supports requests to a queued job, which has been submitted but not yet opened by any master. The
 * job's ID (epoch) is derived from the submission, the record that `submit` stores, so requests can
 * be stored before the job starts.
 */
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { readLogEnd } from '../../../runner/steering/log.ts';
import { findJob, portsOf } from '../../../jobs/reader/open.ts';
import type { NewItem } from '../../../runner/ledger/rules/requests.ts';
import type { ControlAdded } from '../../../base/records/generated/control-added.ts';
import { queuedItemIdentity, QueuedJob } from '../../../jobs/batch/queued-job.ts';
import { isStopped } from '../../../jobs/batch/stop.ts';
import { StoredSubmission } from '../../../jobs/batch/submission.ts';
import { readStoredArguments } from '../../../jobs/batch/arguments.ts';
import { fromArguments } from '../../options/arguments.ts';
import type { JobSpec } from '../../options/job-spec.ts';

export const NO_MASTER_STARTED = 'no master has started yet';

interface QueuedCommand {
  readonly epoch: string;
  readonly command: string;
}

/** Returns the latest submission, or null if there is none, or it has ended or been stopped. */
export const openActiveSubmission = async (
  directory: RealDirectory,
): Promise<StoredSubmission | null> => {
  const submission = await StoredSubmission.open(directory);
  return submission?.isClosed === false && !(await isStopped(submission)) ? submission : null;
};

export const specOf = (submission: StoredSubmission): JobSpec =>
  fromArguments('master', readStoredArguments(submission));

/**
 * Returns null if the job is not queued, or if it was submitted with `--epoch` or `--cluster-key`,
 * which only masters can validate.
 */
export const findQueuedJob = async (directory: RealDirectory): Promise<QueuedCommand | null> => {
  const job = await findJob(directory);
  const submission = job?.hasLedger() === true ? null : await openActiveSubmission(directory);
  if (submission === null) return null;
  const { flags, operands } = specOf(submission);
  if (flags.epoch !== undefined || flags['cluster-key'] !== undefined) return null;
  return { epoch: job?.view.epoch ?? submission.firstEpoch, command: operands.join(' ') };
};

/**
 * Resolves to a function that corrects the counts that `add` reports. The items of a queued job are
 * not in the ledger yet, so adding one of them again would be reported as "added" rather than
 * "already waiting". `items` is null when retrying all failed items.
 */
export const prepareCountCorrection = async (
  directory: RealDirectory,
  items: readonly NewItem[] | null,
  retryFailed: boolean,
): Promise<(counts: ControlAdded) => ControlAdded> => {
  const addedIdentities = items && new Set(items.map(queuedItemIdentity));
  const all = (await (await QueuedJob.open(directory))?.items()) ?? [];
  let [waiting, cancelled] = [0, 0];
  for (const item of all) {
    if (addedIdentities?.has(queuedItemIdentity(item)) === false) continue;
    if (item.isCancelled) cancelled += 1;
    else waiting += 1;
  }
  return (counts) => {
    if (items === null) return { ...counts, added: Math.max(counts.added, cancelled) };
    const open = Math.max(counts.open, waiting);
    const failed = Math.max(counts.failed, retryFailed ? 0 : cancelled);
    const added = Math.max(0, counts.added + counts.open + counts.failed - open - failed);
    return { ...counts, added, open, failed };
  };
};

export const isPausedInQueue = async (directory: RealDirectory): Promise<boolean> => {
  const epoch =
    (await findJob(directory))?.view.epoch ?? (await openActiveSubmission(directory))?.firstEpoch;
  return epoch !== undefined && (await readLogEnd(portsOf(directory), epoch)).state.paused;
};
