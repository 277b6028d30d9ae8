/**
 * Submits or cancels the batch jobs of a submitted job after `pause`, `resume` or `add`. A
 * submission is the stored record of one `submit` command.
 */
import { accessSync, constants } from 'node:fs';
import { createFollowUp, mayBeContinued } from '../../../jobs/batch/follow-up.ts';
import { invalidateQueueCache } from '../../../jobs/batch/queue.ts';
import { describeResourceShortage } from '../../../jobs/batch/native-options.ts';
import { reconcile, type ReconcileOptions } from '../../../jobs/batch/reconcile.ts';
import { isStopped } from '../../../jobs/batch/stop.ts';
import { StoredSubmission } from '../../../jobs/batch/submission.ts';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { findJob } from '../../../jobs/reader/open.ts';
import { readState } from '../../../jobs/reader/state.ts';
import { FlockstepError, errnoOf, messageOf } from '../../../base/errors/errors.ts';
import type { Parameters } from '../../../base/records/items/item.ts';
import { raisedNeeds, type ItemNeeds } from '../../../base/records/items/needs.ts';
import { plural, printable } from '../../../base/strings/words.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { holdLaterSteps, startLaterSteps } from '../../../jobs/batch/later-steps.ts';
import { SuggestedCommands } from '../../../jobs/reader/states/suggested-commands.ts';
import { specOf } from './queued.ts';

export interface NodeChange {
  /** Messages for the user about what was done or failed. */
  readonly lines: readonly string[];
  /** True if some or all of the batch jobs could not be submitted or cancelled. */
  readonly isPartial: boolean;
  /** Counts to include in the command's JSON output. */
  readonly fields: { readonly batchJobsSubmitted?: number; readonly batchJobsCancelled?: number };
}

const RETRY_HINT = 'Run `flockstep resume` to try again, or submit again with different options';
const IF_MISSING_HINT = 'If any are missing from the queue, run `flockstep resume`';

const OTHER_USER_TEXTS = {
  paused:
    'the job is paused, but only the user who submitted it can cancel its queued batch jobs. ' +
    'They will exit as soon as they start',
  active:
    'your request is stored, but only the user who submitted this job can request nodes for it. ' +
    'If `flockstep status` shows too few, ask that user to run `flockstep resume`',
};

const failure = (text: string): NodeChange => ({
  lines: [printable(text)],
  isPartial: true,
  fields: {},
});

const checkSubmitDirectory = (path: string): void => {
  try {
    accessSync(path, constants.X_OK);
  } catch (error) {
    throw new FlockstepError(
      'E_DIRECTORY',
      `the job's working directory ${path} is missing or inaccessible (${errnoOf(error)})`,
      { cause: error },
    );
  }
};

/**
 * Submits or cancels batch jobs to match what the job now needs. Downstream pipeline steps follow
 * suit: they are put on hold if the job is paused, and started otherwise.
 */
const updateBatchJobs = async (
  submission: StoredSubmission,
  options: ReconcileOptions,
): Promise<NodeChange> => {
  if (submission.record.user !== process.getuid?.())
    return failure(OTHER_USER_TEXTS[(await submission.isPaused()) ? 'paused' : 'active']);
  // Batch jobs are submitted from the original working directory of `submit`, so it must still
  // exist.
  if (!(await submission.isPaused())) checkSubmitDirectory(submission.environment?.['PWD'] ?? '.');
  const heldStepLines = (await submission.isPaused())
    ? await holdLaterSteps(submission.directory)
    : null;
  const { submitted, cancelled, trouble } = await reconcile(submission, options);
  await invalidateQueueCache(submission);
  const hint = trouble?.details.isRefusal === true ? RETRY_HINT : IF_MISSING_HINT;
  const troubleText = (await submission.isPaused())
    ? `some queued batch jobs may not have been cancelled (they will exit as soon as they start): ${trouble?.message}`
    : `could not submit all batch jobs: ${trouble?.message}. ${hint}`;
  const lines = [
    ...(cancelled === 0 ? [] : [`${plural(cancelled, 'waiting batch job')} cancelled`]),
    ...(submitted.length === 0 ? [] : [`${plural(submitted.length, 'batch job')} submitted`]),
    ...(trouble === null ? [] : [printable(troubleText)]),
    ...(heldStepLines ?? (await startLaterSteps(submission.directory))),
  ];
  const fields = { batchJobsSubmitted: submitted.length, batchJobsCancelled: cancelled };
  return { lines, isPartial: trouble !== null, fields };
};

/**
 * Returns the job's submission, or null if there is none, it was stopped, or it records no node
 * count.
 */
const openSteerableSubmission = async (
  directory: RealDirectory,
): Promise<StoredSubmission | null> => {
  const submission = await StoredSubmission.open(directory);
  if (submission?.record.nodes === undefined) return null;
  return (await isStopped(submission)) ? null : submission;
};

/**
 * Returns an error message if an item needs more resources than the job's batch jobs provide, and
 * null otherwise.
 */
export const describeOversizedItem = async (
  directory: RealDirectory,
  needs: ItemNeeds,
  items: readonly { readonly name: string | null; readonly parameters?: Parameters }[],
): Promise<string | null> => {
  const latestSubmission = await StoredSubmission.open(directory);
  if (latestSubmission === null || (await isStopped(latestSubmission))) return null;
  if (latestSubmission.isClosed && !(await mayBeContinued(latestSubmission))) return null;
  const { options } = await latestSubmission.wanted();
  const batchJobResources = latestSubmission.system.roomOf?.(options) ?? {};
  for (const { name, parameters = [] } of items) {
    const found = needs.of(parameters);
    const shortage =
      'refusal' in found
        ? null
        : describeResourceShortage(batchJobResources, raisedNeeds(found, Infinity));
    if (shortage !== null)
      return (
        `${shortage} (item ${JSON.stringify(name)}); ` +
        'repeat the submit command with more resources per batch job, then add the items again'
      );
  }
  return null;
};

/** Counts the unfinished items. Returns Infinity if the number is unknown. */
const countUnfinishedItems = async (directory: RealDirectory): Promise<number> => {
  const job = await findJob(directory);
  if (job?.hasLedger() !== true) return Infinity;
  const { phase, items } = await readState(job);
  if (phase === 'done') return 0;
  const open = items.pending + items.leased + items.committing;
  return open === 0 ? Infinity : open;
};

const describeRestricted = async (directory: RealDirectory): Promise<NodeChange> => {
  const job = await findJob(directory);
  const line =
    job && new SuggestedCommands(job, null).commandFor({ purpose: 'rerun', options: [] });
  return {
    lines: [
      'no batch job was submitted, because the last submission was limited by --only',
      ...(line === null ? [] : [`to run the remaining items: ${line}`]),
    ],
    isPartial: false,
    fields: { batchJobsSubmitted: 0 },
  };
};

const onlyIfChanged = (change: NodeChange): NodeChange | null =>
  change.lines.length > 0 ? change : null;

/**
 * Implements `requestNodesForWork`. `isLive` is true if a master is alive. A submission is closed
 * once its work has ended, and further work then needs a new, follow-up submission.
 */
const requestNodesOrThrow = async (
  directory: RealDirectory,
  isLive: boolean,
): Promise<NodeChange | null> => {
  const latestSubmission = await openSteerableSubmission(directory);
  if (latestSubmission === null) return null;
  if (latestSubmission.hasMoved) return null;
  // Set no minimum number of nodes while masters are running, because the root master itself
  // requests more nodes when items are waiting.
  if (!latestSubmission.isClosed && isLive) return updateBatchJobs(latestSubmission, {});
  if (latestSubmission.isClosed && !(await mayBeContinued(latestSubmission))) return null;
  // Another run, possibly with a different command, has worked on the job since this submission.
  // Restore the nodes that a pause released, but request no others, because they would run the
  // submission's old command.
  if (!latestSubmission.isClosed && (await latestSubmission.isOvertaken()))
    return onlyIfChanged(await updateBatchJobs(latestSubmission, {}));
  // The number of nodes to request depends on the number of unfinished items. Until this
  // submission's first master starts, the ledger holds only an earlier run's items, so treat that
  // number as unknown (Infinity).
  const awaitsFirstMaster =
    !latestSubmission.isClosed &&
    latestSubmission.record.continues === undefined &&
    latestSubmission.foundedViews.length === 0;
  const atLeast = awaitsFirstMaster ? Infinity : await countUnfinishedItems(directory);
  if (!latestSubmission.isClosed)
    return updateBatchJobs(latestSubmission, { atLeast: Math.max(1, atLeast) });
  if (atLeast === 0) return null;
  // A follow-up would repeat --only, and so run none of the other items.
  if (specOf(latestSubmission).flags.only !== undefined) return describeRestricted(directory);
  const next = await createFollowUp(latestSubmission);
  return next && updateBatchJobs(next, { atLeast });
};

/**
 * Converts an error from updating the batch jobs into a partial success. The user's `pause`,
 * `resume` or `add` is already stored, and still takes effect.
 */
const toPartialFailure = (action: 'submitted' | 'cancelled', error: unknown): NodeChange => {
  ignoreFailure(error);
  return failure(
    `your request is stored, but batch jobs could not be ${action}: ${messageOf(error)}. ` +
      'Fix this, then repeat the command',
  );
};

/**
 * Requests nodes after `resume` or `add`. `isLive` is true if a master is alive. Returns null if
 * there is nothing to request, for example because the job was not started with `submit`, or was
 * stopped.
 */
export const requestNodesForWork = (
  directory: RealDirectory,
  isLive: boolean,
): Promise<NodeChange | null> =>
  requestNodesOrThrow(directory, isLive).catch((error: unknown) =>
    toPartialFailure('submitted', error),
  );

/** Releases nodes after `pause`. Returns null if there is no active submission. */
export const releaseNodesForPause = (directory: RealDirectory): Promise<NodeChange | null> =>
  openSteerableSubmission(directory)
    .then((submission) => (submission?.isClosed === false ? updateBatchJobs(submission, {}) : null))
    .catch((error: unknown) => toPartialFailure('cancelled', error));
