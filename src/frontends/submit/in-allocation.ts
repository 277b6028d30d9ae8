/**
 * Runs a master inside a batch job that `submit` created. No daemon runs on the login node, so this
 * process manages its own allocation: it checks that it is still needed, records how it ended, and
 * then either arranges its replacement or cancels the queued batch jobs.
 *
 * Terms:
 * - A submission is the stored record of one `submit`.
 * - A slot is one of the --nodes positions. When its batch job ends, a replacement takes the same
 *   slot.
 * - A ticket is a stored record that authorizes one batch job to run.
 *
 * Much of this code ignores file errors, because the master encounters and reports the same errors.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { randomUUID } from 'node:crypto';
import {
  classifyAllocationEnd,
  historyOf,
  reasonToGiveUpSlot,
  type Start,
} from '../../jobs/batch/rules/replacement.ts';
import { detachLaterSteps } from '../../jobs/batch/later-steps.ts';
import { OwnTicket } from '../../jobs/batch/own-ticket.ts';
import { reconcile } from '../../jobs/batch/reconcile.ts';
import { type End, StoredSubmission } from '../../jobs/batch/submission.ts';
import { locateJob, isCoordination } from '../../jobs/reader/locate.ts';
import type { MasterEvent, MasterOutcome } from '../../coordinator/members/events.ts';
import { ERRORS, messageOf, refuseUsage } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';
import { TASK_DEFAULTS } from '../../runner/scheduler/options.ts';
import { printable } from '../../base/strings/words.ts';
import {
  handledElsewhere,
  ignoreFailure,
  isProgrammingError,
  onFailure,
  unlessFailing,
} from '../../base/errors/expected-failures.ts';
import { waitingForCalls } from '../run/hold.ts';
import type { FlagValues } from '../../library/options/flags.ts';
import type { Parsed } from '../../library/options/parse.ts';
import { holdStopSignals, receivedSignals } from '../terminal/stop-signals.ts';
import { printMessage, reportFailure } from '../terminal/output.ts';
import { outcomeFromError, runOrMaster } from '../run/run.ts';
import { eitherSignal, type MasterRunner } from '../run/idle.ts';
import { onFirstProgress } from './first-progress.ts';
import { validateFirstNode } from './local-locks.ts';
import { Release } from './release.ts';
import { asOneRun } from './one-run.ts';
import { Recall } from './recall.ts';
import { handOverToDownstreamSteps } from '../run/step.ts';
import { openCoordinationForReading } from '../../host/fs/open.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/timing.ts';

/**
 * How long other masters wait for the root master to record the submission's outcome before doing
 * so themselves. The root master goes first because it has the job's exit status.
 */
const ROOT_WAIT_MS = 3_000;
const ROOT_POLL_MS = 200;
/**
 * Before arranging a replacement, this process asks the batch system whether the user cancelled the
 * batch job. If the answer takes longer than this, it records that a replacement is needed anyway,
 * because it may be killed before the answer arrives.
 */
const SLOW_ANSWER_MS = 2_000;
/**
 * The pauses between queries of the batch system, while waiting for it to recover from an error or
 * for the other batch jobs to end.
 */
const REQUERY_PAUSES_MS = [1_000, 4_000, 10_000];

const notify = (text: string): Promise<void> => printMessage(`flockstep: ${printable(text)}\n`);

interface OwnBatchJob {
  readonly submission: StoredSubmission;
  readonly slot: string;
  readonly ticket: number;
}

const ALLOCATION_PATTERN =
  /^(?<identity>[0-9a-f]{32})\.(?<number>[1-9]\d{0,9})-(?<ticket>\d{1,15})$/;
const POLL_INTERVAL_MS = 500;

/**
 * Waits for the submission's files, which may not yet be visible on this host when the batch job
 * starts.
 */
const awaitSubmission = async (dir: string, number: number): Promise<StoredSubmission | null> => {
  for (let waitedMs = 0; ; waitedMs += POLL_INTERVAL_MS) {
    const directory = isCoordination(dir) ? openCoordinationForReading(dir) : null;
    const submission = directory && (await StoredSubmission.open(directory, number));
    if (submission !== null || waitedMs >= VISIBILITY_TIMEOUT_MS) return submission;
    await sleep(POLL_INTERVAL_MS);
  }
};

/**
 * Finds the submission and ticket that the batch script names in `--allocation`. Returns null if
 * that submission no longer exists, or a different one now has its number.
 */
const findOwnBatchJob = async (dir: string, allocation: string): Promise<OwnBatchJob | null> => {
  const { identity, number, ticket } = ALLOCATION_PATTERN.exec(allocation)?.groups ?? {};
  if (number === undefined)
    refuseUsage(
      'this batch script was started directly, or comes from an incompatible release of ' +
        'flockstep; use `flockstep submit`',
    );
  // Ticket 0 marks a trial batch job, which `submit` queues only to test whether the batch system
  // accepts its options. It must do no work.
  if (Number(ticket) === 0) return null;
  const submission = await awaitSubmission(dir, Number(number));
  if (submission === null || submission.record.identity !== identity) return null;
  const record = await submission.tickets.record(Number(ticket));
  return { submission, slot: `${record.slot}`, ticket: record.number };
};

class Allocation {
  private readonly submission: StoredSubmission;
  private readonly values: FlagValues;
  private readonly id: string;
  /** Identifies this batch job by its slot, and by how many times that slot has been started. */
  private readonly start: Start;
  private readonly ticket: OwnTicket;
  /**
   * Background writes of marker files, which record events such as this batch job's first progress.
   * Failures are ignored. At worst, a useful batch job is counted as making no progress, and its
   * slot stops being refilled a little early.
   */
  private readonly markerWrites: Promise<void>[] = [];
  /**
   * Whether the interruption applied only to this master, as with a signal or the allocation's time
   * limit, rather than to the whole job. Initially true, because only a signal can interrupt a
   * master that has not started running.
   */
  private wasAskedToLeave = true;
  private hasLeftForPause = false;

  constructor({ submission, slot, ticket }: OwnBatchJob, values: FlagValues) {
    this.ticket = new OwnTicket(submission, { ticket, log: (text) => void notify(text) });
    this.submission = submission;
    this.values = values;
    this.id = submission.system.ownId(submission.record) ?? slot;
    this.start = { slot, number: historyOf(submission.marks, slot).starts + 1 };
  }

  /** If this slot has used up its replacements, the message that says so. Otherwise null. */
  private get giveUpReason(): string | null {
    const { replacementsMax } = this.submission.record;
    const { fuzzers = 0, 'max-interruptions': given = TASK_DEFAULTS.maxInterruptions } =
      this.values;
    // --max-interruptions also limits how often a batch job that finished no command is replaced.
    // Disable that limit with --fuzzers, because fuzzers do useful work even if no command
    // finishes.
    const maxInterruptions = fuzzers > 0 ? 0 : given;
    const history = historyOf(this.submission.marks, this.start.slot);
    const why = reasonToGiveUpSlot(history, { replacementsMax, maxInterruptions });
    return why === null ? null : `this node is released because ${why}`;
  }

  /**
   * Checks whether this batch job is still needed. Resolves to null if the master may run, and
   * otherwise to the status to exit with.
   */
  async begin(): Promise<number | null> {
    const { submission, start, id, ticket } = this;
    if (!(await ticket.begin(id))) return 0;
    const text = this.giveUpReason;
    await submission.mark(start, 'began');
    if (text === null) return (await this.yieldToUpstreamStep()) ? 0 : null;
    const { exitCode } = ERRORS.E_INTERRUPTED;
    await submission.recordAllocationEnd(start, {
      batchJob: id,
      exitCode,
      code: 'E_INTERRUPTED',
      text,
    });
    await this.ticket.revoke(null);
    await notify(text);
    return exitCode;
  }

  /**
   * If this job is a pipeline step whose upstream step is still unfinished, releases this node and
   * returns true.
   *
   * Suppose that step B reads the results of step A. The batch system starts B's batch job once A's
   * batch jobs have ended. But they may only have reached their time limit, with work left to do.
   * If B stayed to wait for A, it could occupy the very node that A's replacement batch jobs need.
   */
  private async yieldToUpstreamStep(): Promise<boolean> {
    const { submission, ticket } = this;
    // If the check fails, run the master anyway. It can wait for the upstream step itself.
    if ((await submission.awaited().catch(onFailure([])))?.length === 0) return false;
    await notify('an earlier step is still running: releasing this node until that step finishes');
    await submission.mark(this.start, 'idle');
    await ticket.revoke('due');
    await ticket.arrangeReplacement();
    return true;
  }

  /**
   * Wraps `run` so that the master records its progress in the submission, leaves when its node is
   * no longer needed and, while it is root, requests more nodes if there is a backlog.
   */
  around(run: MasterRunner): MasterRunner {
    const { submission, values, start } = this;
    return async (given, ports, control) => {
      const node = { identity: ports.identity.observe(), lock: given.lock ?? 'auto' };
      const refusal = await validateFirstNode(submission, { ...node, start, batchJob: this.id });
      // Decides whether this master may start a new run, as opposed to joining one.
      const mayFound = (): boolean => {
        if (refusal !== null) throw refusal;
        return !submission.isClosed;
      };
      const idleMs = values['leave-idle'] ?? 0;
      const recall = new Recall(submission, {
        backlogMs: idleMs,
        workers: given.workers,
        log: (text) => void notify(text),
      });
      let isRoot = false;
      let isLeaving = false;
      const release = new Release(this.ticket, idleMs);
      const onEvent = (event: MasterEvent): void => {
        control.onEvent(event);
        if (event.kind === 'joined' || event.kind === 'view') isRoot = event.rank === 0;
        if (event.kind === 'joined' && isRoot)
          this.trackMarkerWrite(submission.markFounded(event.view));
        if (event.kind === 'draining') isLeaving = true;
        if (event.kind === 'quiescent')
          unlessFailing(() =>
            values.export === undefined ? submission.close() : submission.closeForExport(),
          );
        if (event.kind === 'progress') release.onProgress(event, ports.clock.now());
        if (event.kind === 'progress' && isRoot && idleMs > 0)
          recall.onProgress(event, ports.clock.now());
      };
      const attempts = onFirstProgress(
        control.attempts,
        () => isLeaving,
        () => this.trackMarkerWrite(submission.mark(this.start, 'worked')),
      );
      const hasMaxTime = values['max-time'] !== undefined;
      const { options, endsWithAllocation } = await asOneRun(given, submission, hasMaxTime);
      const leave = eitherSignal(control.leave, release.controller);
      let isAllocationOver = false;
      const onTimeUp = (): void => {
        control.onTimeUp?.();
        isAllocationOver = endsWithAllocation;
      };
      const own = { leave, onEvent, onTimeUp, attempts, mayFound };
      const outcome = await run(options, ports, { ...control, ...own });
      release.dispose();
      this.hasLeftForPause = release.isForPause;
      this.wasAskedToLeave = leave.aborted || control.now.aborted || isAllocationOver;
      await Promise.all([recall.settled(), ...this.markerWrites]);
      return outcome;
    };
  }

  private trackMarkerWrite(marking: Promise<void>): void {
    const settled = marking.catch(ignoreFailure);
    settled.catch(handledElsewhere);
    this.markerWrites.push(settled);
  }

  /**
   * Decides whether this master's exit should trigger `--notify`. It should not if another batch
   * job will replace this one, because the work then continues. Several masters may end with the
   * same event, so only the first to create that event's marker file in the submission sends it.
   */
  async mayNotify(outcome: MasterOutcome, event: string): Promise<boolean> {
    const { submission } = this;
    const exitKind = classifyAllocationEnd(outcome, this.wasAskedToLeave);
    const isClosed = unlessFailing(() => submission.isClosed) === true;
    // Once the submission is closed (marked as needing no more batch jobs), two kinds of master
    // have nothing to report:
    // - one that started too late to join the run, and so has no rank;
    // - one whose submission has been removed along with its directory.
    if (isClosed && (outcome.rank === null || submission.isGone)) return false;
    const isGivenUp =
      exitKind === 'interrupted' &&
      !this.hasLeftForPause &&
      Boolean(unlessFailing(() => this.giveUpReason));
    if (exitKind !== 'job-ended' && exitKind !== 'unfit' && !isClosed && !isGivenUp) return false;
    const path = `${layout.submission(submission.record.number)}/notified.${event}`;
    // If the marker cannot be created, notify anyway. A full disk is worth reporting, even if every
    // node does so.
    return submission.directory
      .createOnce(path, Buffer.from(`${randomUUID()}\n`))
      .then((created) => created.outcome === 'created', onFailure(true));
  }

  /**
   * Records how this allocation ended, and arranges its replacement or ends the submission as
   * needed. Resolves to the exit status of the batch job, or to null to use the master's.
   */
  async end(outcome: MasterOutcome): Promise<number | null> {
    const { submission, start } = this;
    const { exitCode, error } = outcome;
    const end = {
      batchJob: this.id,
      exitCode,
      code: error?.code ?? '',
      text: error?.message ?? 'nothing is left',
    };
    const exitKind = classifyAllocationEnd(outcome, this.wasAskedToLeave);
    const isClosed = unlessFailing(() => submission.isClosed) === true;
    const hasComeTooLate = isClosed && outcome.rank === null;
    if (hasComeTooLate) return 0;
    if (unlessFailing(() => submission.isGone) === true) {
      await reconcile(submission);
      return null;
    }
    if (exitKind === 'job-ended') await this.endSubmission(end, outcome.rank === 0);
    else if (exitKind === 'unfit') {
      await submission.recordAllocationEnd(start, end);
      await this.ticket.revoke(null);
    } else if (isClosed) return null;
    else if (this.hasLeftForPause || (await this.ticket.isPaused())) {
      await submission.mark(start, 'idle');
      await this.ticket.leaveForPause();
      return 0;
    } else if (exitKind === 'idle' || unlessFailing(() => this.ticket.isVoid) === true) {
      await submission.mark(start, 'idle');
      await this.ticket.revoke('idle');
    } else return this.replace(end);
    return null;
  }

  /** Records the job's outcome in the submission, and cancels the remaining batch jobs. */
  private async endSubmission(end: End, isRoot: boolean): Promise<void> {
    const { submission } = this;
    submission.close();
    // With --export, only the root master ends the submission. Ending it cancels any batch jobs
    // that are still running, which would kill the root master during an export that may take
    // hours.
    if (!isRoot && submission.isClosedForExport) return;
    const untilMs = performance.now() + (isRoot ? 0 : ROOT_WAIT_MS);
    while (performance.now() < untilMs && (await submission.readEnd()) === null)
      await sleep(ROOT_POLL_MS);
    if (!(await submission.end(end))) return;
    let reconciled = await reconcile(submission);
    for (const pauseMs of REQUERY_PAUSES_MS) {
      if (reconciled.trouble === null) break;
      await sleep(pauseMs);
      reconciled = await reconcile(submission);
    }
    const { running, trouble } = reconciled;
    const isWorkDone = [
      '',
      'E_OUTDATED',
      'E_EARLIER_FAILED',
      'E_EARLIER_UNFINISHED',
      'E_EXPORT',
    ].includes(end.code);
    if (trouble !== null)
      return notify(
        `warning: could not cancel the waiting batch jobs (${trouble.message}). ` +
          'They are no longer needed, so you can cancel any that remain in the queue',
      );
    if (isWorkDone && running.some((id) => id !== this.id)) await this.cancelLingeringJobs();
    await detachLaterSteps(submission);
  }

  /**
   * Cancels batch jobs that outlive the work. Live masters exit within seconds, so any remaining
   * batch job is on a dead or hung node, and the batch system would eventually requeue it.
   */
  private async cancelLingeringJobs(): Promise<void> {
    for (const pauseMs of REQUERY_PAUSES_MS) {
      await sleep(pauseMs);
      const { running } = await reconcile(this.submission);
      if (running.every((id) => id === this.id)) return;
    }
    await reconcile(this.submission, { endsRunning: true, spared: this.id });
  }

  /**
   * Arranges a replacement for this interrupted batch job, unless it was cancelled or its slot has
   * used up its replacements. Resolves like `end`.
   */
  private async replace(end: End): Promise<number | null> {
    const { submission, start } = this;
    const { system, record } = submission;
    setTimeout(() => void this.ticket.markDueIfValid(), SLOW_ANSWER_MS).unref();
    const isCancelled = await system.isCancelled(record, receivedSignals()).catch(onFailure(false));
    // Determine why this batch job should not be replaced, or null if it should. File errors are
    // ignored, because a broken mount on this node must not prevent a replacement.
    const why = isCancelled
      ? 'the batch job was cancelled'
      : unlessFailing(() => this.giveUpReason);
    const text = why === null ? end.text : `${end.text}; ${why}`;
    await submission.recordAllocationEnd(start, { ...end, text }).catch(ignoreFailure);
    await notify(why ?? 'work remains, so this allocation is replaced by a new one');
    if (why === null) return this.ticket.arrangeReplacement();
    await this.ticket.revoke(null);
    return null;
  }
}

export const runInAllocation = async (parsed: Parsed): Promise<number> => {
  const { values } = parsed;
  const own = await findOwnBatchJob(locateJob(undefined, values).dir, values.allocation ?? '');
  if (own === null) {
    await notify(
      'this batch job is exiting without running anything, because the output directory has ' +
        'no record of its submission. If work remains, run `flockstep submit` again',
    );
    return 0;
  }
  const exitCode = await runAllocation(new Allocation(own, values), parsed);
  for (const message of await handOverToDownstreamSteps(own.submission.directory.root))
    await printMessage(message);
  return exitCode;
};

const runAllocation = async (allocation: Allocation, parsed: Parsed): Promise<number> => {
  const { values } = parsed;
  const earlyExitCode = await allocation.begin();
  if (earlyExitCode !== null) return earlyExitCode;
  // A placeholder, replaced by the master's outcome or by the error that prevented it from running.
  let outcome: MasterOutcome = outcomeFromError('the master has no outcome');
  const onOutcome = (known: MasterOutcome): void => {
    outcome = known;
    // Defer stop signals during cleanup. The batch system may send TERM at any time, including in
    // response to a requeue request.
    holdStopSignals();
  };
  const exitCode = await runOrMaster(parsed, {
    around: (run) => allocation.around(waitingForCalls(run, values)),
    onOutcome,
    mayNotify: (event) => allocation.mayNotify(outcome, event),
  }).catch((error: unknown) => {
    onOutcome(outcomeFromError(error));
    return reportFailure(error, 'submit');
  });
  try {
    return (await allocation.end(outcome)) ?? exitCode;
  } catch (error) {
    if (isProgrammingError(error)) return reportFailure(error, 'submit');
    await notify(`warning: ${messageOf(error)}`);
    return exitCode;
  }
};
