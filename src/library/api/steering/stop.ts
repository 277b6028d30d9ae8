/**
 * Implements `stop`. It stops the masters in the same way as sending a signal to `run`, and cancels
 * the batch jobs that `submit` created.
 */
import { messageOf } from '../../../base/errors/errors.ts';
import { printable } from '../../../base/strings/words.ts';
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';
import type { Confirmation } from '../../../runner/steering/confirm.ts';
import { storeStop } from '../../../runner/steering/store.ts';
import { stopAllocations, stoppedText, type StoppedAllocations } from '../../../jobs/batch/stop.ts';
import { StoredSubmission } from '../../../jobs/batch/submission.ts';
import {
  confirm,
  NO_MASTER,
  buildSteeringAnswer,
  rejectOlderMasters,
  type SteeringAnswer,
  type Steerable,
} from './request.ts';
import { stopLaterSteps } from '../../../jobs/batch/later-steps.ts';

const SILENT_MASTER_TEXT =
  'the stop request is stored, but a master is not responding. If it is hung rather ' +
  'than dead, its commands may still be running; run `flockstep why` to find its host';
const RESUME_HINT = 'repeat the original command to resume';

const describeStop = (
  { isLive, isSilent, hasEnded, trouble }: Confirmation,
  now: boolean,
): string[] => {
  if (trouble !== null) return [];
  if (isSilent === true && (now || !isLive)) return [SILENT_MASTER_TEXT];
  if (!isLive) return [`${NO_MASTER}, so nothing is running`];
  if (!now)
    return ['the job will stop once its running commands have finished; --now terminates them'];
  return hasEnded === true
    ? [`the job has stopped; ${RESUME_HINT}`]
    : ['the job is stopping: its masters are still terminating their commands'];
};

/**
 * Cancels the queued batch jobs, and also the running ones if `endsRunning` is set. An error is
 * returned in `trouble` rather than thrown, because the stop request is already stored and still
 * takes effect.
 */
const endBatchJobs = async (
  submission: StoredSubmission | null,
  endsRunning: boolean,
): Promise<StoppedAllocations | null> => {
  try {
    return submission && (await stopAllocations(submission, { endsRunning }));
  } catch (error) {
    ignoreFailure(error);
    return { cancelled: 0, running: 0, trouble: messageOf(error) };
  }
};

/**
 * After `stop --now`, cancels the batch jobs that are still running. `before` is the result of
 * cancelling the queued ones.
 */
const endRunningBatchJobs = async (
  submission: StoredSubmission | null,
  before: StoppedAllocations,
): Promise<StoppedAllocations> => {
  const rest = await endBatchJobs(submission, true);
  return { ...before, running: 0, ...rest, cancelled: before.cancelled + (rest?.cancelled ?? 0) };
};

/** Stops the job. With `now`, running commands are terminated instead of being left to finish. */
export const stopJob = async (steerable: Steerable, now: boolean): Promise<SteeringAnswer> => {
  const { ports, job, directory } = steerable;
  await rejectOlderMasters(steerable);
  // Read the record of the current `submit` only once. If the job is submitted again while this
  // command waits, the new batch jobs must not be stopped.
  const submission = await StoredSubmission.open(directory);
  const submissionDigest = submission?.isClosed === false ? submission.record.digest : undefined;
  const { record } = await storeStop(ports, job?.view.epoch ?? null, {
    now,
    submission: submissionDigest,
  });
  const laterStepLines =
    submissionDigest === undefined ? [] : await stopLaterSteps(directory).catch(onFailure([]));
  const queueCancellation = await endBatchJobs(submission, false);
  const confirmation = await confirm(steerable, record);
  const allocations =
    queueCancellation !== null && now
      ? await endRunningBatchJobs(submission, queueCancellation)
      : queueCancellation;
  const { unconfirmed } = confirmation;
  const isPartial = allocations !== null && allocations.trouble !== null;
  const batchJobs = allocations === null ? {} : { batchJobsCancelled: allocations.cancelled };
  return buildSteeringAnswer(
    'stop',
    { record, confirmation, isPartial, unconfirmed, ...batchJobs },
    [
      ...describeStop(confirmation, now),
      ...(allocations === null ? [] : [printable(stoppedText(allocations))]),
      ...laterStepLines,
    ],
  );
};
