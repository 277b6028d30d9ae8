/**
 * Implements `stop`. It stops the masters in the same way as sending a signal to `run`, and cancels
 * the batch jobs that `submit` created.
 */
import { FlockstepError, messageOf } from '../../../base/errors/errors.ts';
import { printable } from '../../../base/strings/words.ts';
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';
import { callRoot } from '../../../coordinator/rpc/index.ts';
import { awaitMembersGone, hasLegacyMasters } from '../../../runner/steering/callers.ts';
import type { Confirmation } from '../../../runner/steering/confirm.ts';
import { storeStop } from '../../../runner/steering/store.ts';
import { stopAllocations, stoppedText, type StoppedAllocations } from '../../../jobs/batch/stop.ts';
import { StoredSubmission } from '../../../jobs/batch/submission.ts';
import {
  confirm,
  NO_MASTER,
  buildSteeringAnswer,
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
 * Stops masters from older releases (storage formats 1 to 4), which do not read stored requests and
 * can be stopped only by a remote call.
 */
const stopLegacyMasters = (
  { job, key, withinAnswerTimeout }: Steerable,
  now: boolean,
): Promise<Confirmation | null> =>
  withinAnswerTimeout(async (signal) => {
    if (job === null || !(await hasLegacyMasters(job.ports, job.view, signal))) return null;
    const { epoch, run } = job.view;
    const args = { kind: now ? 'now' : 'drain' };
    const call = { epoch, run: () => run, key, procedure: 'flockstep.stop', args, signal };
    const answer = await callRoot(job.ports, call).catch(onFailure(null));
    if (answer?.kind === 'replied' && answer.ok) {
      const hasEnded = args.kind === 'now' && (await awaitMembersGone(job.ports, job.view, signal));
      return { isLive: true, trouble: null, unconfirmed: 0, hasEnded };
    }
    const text =
      'the job may still be running: its masters use an earlier release of flockstep and ' +
      'did not confirm the stop. If `flockstep status` shows it running, stop it with ' +
      'that release';
    throw new FlockstepError('E_OUTCOME_UNKNOWN', text, { details: { remedy: null } });
  });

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
  const confirmation =
    (await stopLegacyMasters(steerable, now)) ?? (await confirm(steerable, record));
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
