/**
 * Implements `wait`: waits until a job has no live master and no batch job that could start one,
 * and determines its exit status.
 *
 * A submission is the stored record of one `submit` command. It ends in two steps: it is first
 * closed, and an end record with its outcome is then written.
 */
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import { readStoredArguments } from '../../../jobs/batch/arguments.ts';
import { allocationsOf } from '../../../jobs/batch/queue.ts';
import { MISSING_MS } from '../../../jobs/batch/rules/queue-plan.ts';
import type { StoredSubmission } from '../../../jobs/batch/submission.ts';
import { followThroughOutages } from './outage-wait.ts';
import { RealClock } from '../../../host/process/clock.ts';
import { findJob, portsOf, type JobReader } from '../../../jobs/reader/open.ts';
import { isOutOfSpace } from '../../../jobs/reader/space-probe.ts';
import { OUTAGE_TIMEOUT_MS } from '../../../base/records/timing.ts';
import { readState } from '../../../jobs/reader/state.ts';
import { arrivedMasters } from '../../../jobs/reader/why/masters.ts';
import { FlockstepError, knownCode } from '../../../base/errors/errors.ts';
import type { Status } from '../../../base/records/generated/status.ts';
import type { AllocationEnd } from '../../../base/records/record-kinds.ts';
import { readRefusal } from '../../../runner/ledger/selection/selections.ts';
import { readLogEnd } from '../../../runner/steering/log.ts';
import { MemberWatch } from '../../../runner/steering/member-watch.ts';
import { areAllStuck, statusBeforeJob, stuckText } from '../../../display/text/allocations.ts';
import { statusOf } from '../../../jobs/reader/status-record.ts';
import { StatusFollower } from './follower.ts';
import { readEarlierSteps, problemsOfResults } from '../../../jobs/pipelines/overview.ts';
import { statusWithSteps } from '../../../display/text/steps.ts';
import { upstreamErrorOf, describeRefusedInput } from '../../../jobs/pipelines/problems.ts';
import { isJobActive, readActivity } from '../../../jobs/pipelines/activity.ts';
import { restrictionOfLastRun } from '../../../jobs/pipelines/next-commands.ts';
import { resumeText } from '../../../display/text/why.ts';

const POLL_MS = 500;
/**
 * A job that appears unable to continue is checked again after this delay. A `submit` or `run` may
 * be starting, or the root master may be about to record the outcome.
 */
const CONFIRM_MS = 3_000;

const RESUBMIT_HINT = 'Once the cause is fixed, you can submit the job again to resume it.';

interface WaitOutcome {
  readonly exitCode: number;
  readonly error: FlockstepError | null;
  /**
   * True if the outcome can be reported at once. Otherwise, a master or `submit` that is just
   * starting could still change it, so it must be confirmed by a later check.
   */
  readonly isFinal: boolean;
  /** How long a non-final outcome must persist before it is accepted, if longer than CONFIRM_MS. */
  readonly confirmMs?: number;
  /**
   * Set if the job was submitted with `--only`. Items that were not named then have no effect on
   * the exit status.
   */
  readonly isRestricted?: true;
  /**
   * Present if the job rejected an input, which counts as a failed item. The text completes a
   * sentence that starts with "the job".
   */
  readonly refusal?: string;
}

/** `remedy` replaces the general advice for `code`. Pass null if `text` already gives advice. */
const failedOutcome = (code: string, text: string, remedy?: string | null): WaitOutcome => {
  const details = remedy === undefined ? {} : { remedy };
  const error = new FlockstepError(knownCode(code), text, { details });
  return { exitCode: error.exitCode, error, isFinal: false };
};

const addedWorkOutcome = (): WaitOutcome =>
  failedOutcome(
    'E_INTERRUPTED',
    'work was added after the last allocation ended; run `flockstep resume` to request new nodes',
    null,
  );

const outcomeOfJob = ({ state, items, abort, epoch, group }: Status): WaitOutcome => {
  if (state === 'done') return { exitCode: items.failed > 0 ? 1 : 0, error: null, isFinal: true };
  if (epoch === null) return failedOutcome('E_DIRECTORY', 'no job has started in this directory');
  if (abort !== null) return failedOutcome(abort.code, abort.text);
  if (group?.interrupted === true)
    return failedOutcome(
      'E_INTERRUPTED',
      'all members stopped before their programs finished',
      'Start the programs again to resume.',
    );
  return failedOutcome(
    'E_INTERRUPTED',
    'the job is unfinished, but no master is alive to run it',
    'To resume the job, repeat the command that started it.',
  );
};

/**
 * If the last run used `--only` or `--touch`, says so instead of giving advice. The default
 * advice, to repeat the command, would leave the same items unfinished.
 */
const withResumeAdvice = (
  error: FlockstepError | null,
  job: JobReader | null,
): FlockstepError | null => {
  if (error?.code !== 'E_INTERRUPTED' || job === null) return error;
  const restriction = restrictionOfLastRun(job);
  if (restriction === null) return error;
  return new FlockstepError(error.code, error.message, {
    details: { remedy: resumeText(restriction) },
  });
};

/** Whether new work was added after the submission had finished. */
const wasWorkAddedAfterEnd = async (
  { record, directory }: StoredSubmission,
  { batchJob }: AllocationEnd,
  { state, epoch }: Status,
): Promise<boolean> => {
  if (state === 'done' || epoch === null) return false;
  if (batchJob !== '') return true;
  // The end record names no batch job, which means that `submit` found nothing to run and ended the
  // submission itself. No master has started since, so unfinished work in the status may date from
  // the previous run. Work is new only if a request that changes items, such as `add`, was stored
  // after the `submit`.
  const { lastOnItems } = (await readLogEnd(portsOf(directory), epoch)).state;
  return lastOnItems > (record.request ?? Infinity);
};

const usesOnlyOption = (submission: StoredSubmission): boolean => {
  const words = unlessFailing(() => readStoredArguments(submission)) ?? [];
  return words.slice(0, words.indexOf('--')).some((word) => word.startsWith('--only='));
};

/** The name of an upstream step whose batch jobs cannot start, if there is one. */
const stuckStepOf = ({ from }: Status): string | undefined =>
  from?.steps.find(({ state }) => state === 'stuck')?.name;

/**
 * Returns the failure for an export that never completed, or null while the root master's batch job
 * may still be exporting results.
 */
const outcomeOfExport = async (submission: StoredSubmission): Promise<WaitOutcome | null> => {
  const { running, trouble } = await allocationsOf(submission);
  if (running > 0 || trouble !== undefined) return null;
  return failedOutcome(
    'E_EXPORT',
    'all items have finished, but the batch job ended during the export',
    'Repeat the `flockstep submit` command to finish the export.',
  );
};

/**
 * Determines the outcome of a submitted job. Returns null while batch jobs may still do the work.
 */
const outcomeOfSubmission = async (
  submission: StoredSubmission,
  status: Status,
): Promise<WaitOutcome | null> => {
  const view = status.view ?? 0;
  // The submission records the view number at the time of `submit`. Only a higher number shows that
  // masters have run since, and that `done` does not describe an earlier run.
  const isDone = status.state === 'done' && view > submission.record.view;
  const end = await submission.readEnd();
  if (end !== null) {
    const hasRunSince = view > end.view || (end.epoch !== '' && end.epoch !== status.epoch);
    // A stop that arrives after all items are done is ignored, except in an exploration, which may
    // have been waiting for inputs from its fuzzers.
    const wasStoppedTooLate =
      isDone && end.code === 'E_INTERRUPTED' && status.campaign === undefined;
    if (hasRunSince || wasStoppedTooLate) return outcomeOfJob(status);
    const restriction = usesOnlyOption(submission) ? ({ isRestricted: true } as const) : null;
    if (end.code !== '')
      return { ...failedOutcome(end.code, end.text), isFinal: true, ...restriction };
    if (restriction !== null)
      return { exitCode: end.exitCode, error: null, isFinal: true, ...restriction };
    if (await wasWorkAddedAfterEnd(submission, end, status)) return addedWorkOutcome();
    return {
      exitCode: isDone && status.items.failed > 0 ? 1 : end.exitCode,
      error: null,
      isFinal: true,
    };
  }
  if (isDone && submission.isClosedForExport && !(await submission.isOvertaken()))
    return outcomeOfExport(submission);
  if (!isDone && !submission.isClosed && (await submission.isPaused())) return null;
  const allocations = await allocationsOf(submission, 0);
  if (areAllStuck(allocations)) return failedOutcome('E_BATCH', stuckText(allocations) ?? '');
  const stuck = stuckStepOf(status);
  if (stuck !== undefined)
    return failedOutcome(
      'E_BATCH',
      `this step cannot run, because the batch jobs of the earlier step '${stuck}' cannot start`,
      'Run `flockstep why` on the earlier step to see how to fix it.',
    );
  // `lastEnd` describes why no batch job is left. It is absent while any is queued or running.
  const { lastEnd } = allocations;
  // All items are done, but the submission has no end record. The root master may be about to write
  // one, or may have died first, so the outcome needs confirmation.
  if (isDone && (lastEnd !== undefined || submission.isClosed))
    return { ...outcomeOfJob(status), isFinal: false };
  if (lastEnd === undefined || submission.tickets.isSubmitting) return null;
  const startFailure = await submission.lastAllocationFailure();
  // This step's batch jobs are to be submitted by an upstream step, so keep waiting while one is
  // active.
  if (allocations.isDeferred === true) {
    if (status.from?.steps.some(({ state }) => isJobActive({ kind: state })) === true) return null;
    return {
      ...failedOutcome(
        'E_EARLIER_UNFINISHED',
        'this step is not queued or running, because its batch jobs were never submitted',
        'Run `flockstep resume` on this step to submit them.',
      ),
      confirmMs: MISSING_MS,
    };
  }
  const code = startFailure?.code ?? (view > submission.record.view ? 'E_INTERRUPTED' : 'E_BATCH');
  const text = `no allocation is left in the queue: ${lastEnd}`;
  const outcome = failedOutcome(code, text, startFailure === null ? RESUBMIT_HINT : undefined);
  // An open ticket is the record of a batch job that is not yet known to have ended. The batch
  // system may have omitted it from one listing, so allow time for it to reappear.
  const mayHaveUnlistedBatchJobs = (await submission.tickets.read()).open.length > 0;
  return mayHaveUnlistedBatchJobs ? { ...outcome, confirmMs: MISSING_MS } : outcome;
};

/**
 * Determines the job's outcome, or returns null if the job is still in progress. Rereads
 * everything, because the follower's state may be several seconds old. `areMastersOver` tells
 * whether every master has exited or been silent long enough to count as dead.
 */
const determineOutcome = async (
  { directory, submission }: StatusFollower,
  areMastersOver: (job: JobReader) => boolean,
): Promise<(WaitOutcome & { status: Status }) | null> => {
  const job = await findJob(directory);
  const state = job === null ? null : await readState(job);
  if (state?.phase === 'running') return null;
  const jobStatus =
    state !== null && job?.hasLedger() === true ? statusOf(state) : statusBeforeJob(false);
  const from = await readEarlierSteps(directory);
  const status = from === null ? jobStatus : { ...jobStatus, from };
  const outcome =
    submission === null ? outcomeOfJob(status) : await outcomeOfSubmission(submission, status);
  if (outcome === null) return null;
  // If the only evidence that the job has ended is that its masters are silent, wait until they
  // count as dead, because they may resume within the member TTL. This is unnecessary for an open
  // submission, where the batch system has already reported that no batch job is running.
  const isInferredFromSilence =
    !outcome.isFinal && state?.phase === 'resumable' && (submission?.isClosed ?? true);
  if (isInferredFromSilence && job !== null && !areMastersOver(job)) return null;
  const isFinalForSubmission = submission !== null && outcome.isFinal;
  const hasMastersWaitingToStart =
    !isFinalForSubmission && (await arrivedMasters(directory, job?.view ?? null)).length > 0;
  if (hasMastersWaitingToStart) return null;
  const error =
    withResumeAdvice(outcome.error, job) ??
    (from && !outcome.isRestricted ? upstreamErrorOf(await problemsOfResults(directory)) : null);
  const hasRefused =
    job !== null &&
    !outcome.isRestricted &&
    (await readRefusal(directory, job.view.epoch)) !== null;
  const refusal = hasRefused ? await describeRefusedInput(await readActivity(directory)) : null;
  return {
    ...outcome,
    ...(refusal !== null && { refusal }),
    error,
    exitCode: error?.exitCode ?? Math.max(outcome.exitCode, refusal === null ? 0 : 1),
    status: statusWithSteps(jobStatus, from),
  };
};

/** False if the follower's cached status already shows that the job is in progress. */
const mayHaveEnded = ({ state, allocations, paused }: Status): boolean => {
  if (paused === true && state !== 'done' && allocations !== undefined) return false;
  if (state === 'running' || allocations?.trouble !== undefined) return false;
  return state !== 'queued' || (allocations !== undefined && areAllStuck(allocations));
};

interface WaitForJobOptions {
  /** Called about twice a second while the job is in progress. */
  readonly onStatus?: ((status: Status) => void) | undefined;
  /** Called if the masters are silent while the disk is full. The wait continues. */
  readonly onFullDisk?: () => void;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Waits until the job in the coordination directory `dir` ends. If the signal is aborted, rejects
 * with its reason.
 */
export const waitForJob = (
  dir: string,
  options: WaitForJobOptions,
): Promise<WaitOutcome & { status: Status }> =>
  followThroughOutages((onPolled) => pollUntilEnd(dir, options, onPolled), options.signal);

const pollUntilEnd = async (
  dir: string,
  { onStatus, onFullDisk, signal }: WaitForJobOptions,
  onPolled: () => void,
): Promise<WaitOutcome & { status: Status }> => {
  const follower = new StatusFollower(dir);
  const clock = new RealClock();
  /**
   * Tracks an outcome that awaits confirmation: when it was first seen, and for which submission.
   */
  let unconfirmed = null as { readonly sinceMs: number; readonly submission: unknown } | null;
  let watch: MemberWatch | undefined;
  let fullSinceMs: number | null = null;
  const areMastersOver = ({ ports, view }: JobReader): boolean => {
    watch ??= new MemberWatch(ports);
    if (!watch.isOver(view)) return false;
    // A silent master may only be waiting for space [P-337].
    if (!watch.hasSilentMember || !isOutOfSpace(follower.directory)) return true;
    if (fullSinceMs === null) onFullDisk?.();
    fullSinceMs ??= clock.now();
    if (clock.now() - fullSinceMs >= OUTAGE_TIMEOUT_MS.fallback) return true;
    watch = undefined;
    return false;
  };
  for (;;) {
    signal?.throwIfAborted();
    await follower.poll();
    onPolled();
    const { status } = follower;
    const needsCheck =
      mayHaveEnded(status) || (status.state === 'queued' && stuckStepOf(status) !== undefined);
    const outcome = needsCheck ? await determineOutcome(follower, areMastersOver) : null;
    const nowMs = performance.now();
    const { submission } = follower;
    if (outcome === null || unconfirmed?.submission !== submission) unconfirmed = null;
    const isConfirmed =
      unconfirmed !== null && nowMs - unconfirmed.sinceMs >= (outcome?.confirmMs ?? 0);
    if (outcome !== null && (outcome.isFinal || isConfirmed)) return outcome;
    if (outcome !== null) unconfirmed ??= { sinceMs: nowMs, submission };
    if (status.state === 'running') fullSinceMs = null;
    if (!needsCheck) onStatus?.(status);
    else follower.resetQueryBackoff();
    await clock.sleep(needsCheck ? CONFIRM_MS : POLL_MS, signal);
  }
};
