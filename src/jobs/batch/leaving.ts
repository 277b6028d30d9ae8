/**
 * Gets a new allocation for a master that exits with work remaining, either by requeueing its batch
 * job or by submitting a successor. Retries while the batch system is unresponsive.
 *
 * A ticket is the stored record that authorizes one batch job to run (tickets.ts). A slot is one
 * requested node: a batch job and its successors.
 */
import { messageOf, type FlockstepError } from '../../base/errors/errors.ts';
import { ignoreFailure, onFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import type { RefusalKind } from './batch-system.ts';
import { isBatchError, batchOptionsDigest, reconcile, type Reconcilable } from './reconcile.ts';
import { doublingPauses } from '../../base/async/waiting.ts';

/** Describes the batch job that is exiting. */
export interface LeavingBatchJob {
  /** The number of this batch job's ticket. */
  readonly ticket: number;
  readonly log: (text: string) => void;
}

const PAUSE_MS = { first: 1_000, most: 8_000 };
/**
 * How long to keep retrying. This matters only if the batch job has no time limit, because such a
 * limit usually kills the master first.
 */
const RETRY_MS_MAX = 3_600_000;
/**
 * The attempt limit is low: a rejection is rarely temporary, and each unanswered submit request may
 * leave an untracked batch job in the queue.
 */
const ATTEMPTS_MAX = 3;
/**
 * The attempt limit when the user has too many batch jobs. The attempts span 15 s, which gives the
 * other exiting batch jobs time to leave the queue.
 */
const ATTEMPTS_AT_JOB_LIMIT_MAX = 5;

/**
 * Whether the batch job may be requeued as it is. It may not if its ticket is revoked, the job is
 * paused, or the user has since changed the batch options.
 */
const mayRequeue = async (submission: Reconcilable, ticket: number): Promise<boolean> => {
  const { tickets } = submission;
  if (tickets.isVoid(ticket) || (await submission.isPaused())) return false;
  const { options } = await submission.wanted();
  return (await tickets.record(ticket)).options === batchOptionsDigest(options);
};

/**
 * Returns the slot's latest ticket. It is newer than `ticket` if an earlier attempt to submit a
 * successor failed.
 */
const latestTicketOfSlot = async ({ tickets }: Reconcilable, ticket: number): Promise<number> => {
  const { slot } = await tickets.record(ticket);
  return (await tickets.read()).open.findLast((each) => each.slot === slot)?.number ?? ticket;
};

/**
 * Whether the submitted job is known to have finished or been stopped, so that it needs no more
 * batch jobs. Returns false on a file system error, which may affect only this node and must not
 * prevent a replacement.
 */
const isKnownClosed = (submission: Reconcilable): boolean =>
  unlessFailing(() => submission.isClosed) === true;

export class Replacement {
  private readonly submission: Reconcilable;
  private readonly leaving: LeavingBatchJob;
  /**
   * The number of failed attempts that count towards the limit: those that were rejected, or that
   * sent a submit request.
   */
  private failedAttempts = 0;
  /** Whether the latest attempt got as far as sending a submit request. */
  private hasSubmitted = false;

  constructor(submission: Reconcilable, leaving: LeavingBatchJob) {
    this.submission = submission;
    this.leaving = leaving;
  }

  /**
   * If the batch system requeues a job by its exit status, resolves to that status. Resolves to
   * null if the job was requeued directly, was replaced or needs no replacement. Throws E_BATCH on
   * failure.
   */
  async run(): Promise<number | null> {
    const { submission } = this;
    const { clock, tickets } = submission;
    const { ticket, log } = this.leaving;
    const untilMs = clock.now() + RETRY_MS_MAX;
    const nextPauseMs = doublingPauses(PAUSE_MS.first, PAUSE_MS.most);
    while (!isKnownClosed(submission)) {
      const pauseMs = nextPauseMs();
      try {
        return await this.attempt();
      } catch (error) {
        if (!isBatchError(error)) throw error;
        if (this.hasSubmitted || error.details.isRefusal === true) this.failedAttempts += 1;
        // Mark the node as needing a replacement, so that if this allocation ends before a retry
        // succeeds, the root master or the next `resume` submits the successor.
        await tickets.mark(ticket, 'due').catch(ignoreFailure);
        if (this.failedAttempts >= (await this.attemptLimitFor(error)) || clock.now() > untilMs) {
          await this.noteRefusal(error).catch(ignoreFailure);
          throw error;
        }
        if (pauseMs === PAUSE_MS.first) log(`warning: ${messageOf(error)}; trying again`);
      }
      await clock.sleep(pauseMs);
    }
    return null;
  }

  private refusalKindOf({ details, message }: FlockstepError): RefusalKind | null {
    return details.isNotInPath === true
      ? 'host-denied'
      : this.submission.system.refusalKind(message);
  }

  /**
   * Returns the attempt limit for this error.
   *
   * A site may limit the number of batch jobs per user. An exiting batch job still counts towards
   * that limit, so there may be no room for its successor. If several exiting masters hit the limit
   * together, they resolve it as follows:
   *
   * 1. All but the master with the newest ticket give up at once, and exit to make room.
   * 2. That master retries, and submits its successor.
   * 3. The successor later requests replacements for the nodes of the other masters.
   */
  private async attemptLimitFor(error: FlockstepError): Promise<number> {
    const { submission } = this;
    const { ticket } = this.leaving;
    const kind = this.refusalKindOf(error);
    if (kind === 'host-denied') return 0;
    if (kind !== 'job-limit') return ATTEMPTS_MAX;
    const { last, open } = await submission.tickets.read();
    return open.length > 1 && (await latestTicketOfSlot(submission, ticket)) === last
      ? ATTEMPTS_AT_JOB_LIMIT_MAX
      : 0;
  }

  /**
   * Stores the error, so that the user can see it later, if this host was not even allowed to list
   * the queue. Rejections are normally stored by `reconcile` when it submits a batch job, but in
   * this case it never got that far.
   */
  private async noteRefusal(error: FlockstepError): Promise<void> {
    const { submission } = this;
    if (!this.hasSubmitted && this.refusalKindOf(error) === 'host-denied')
      await submission.noteRefusal?.((await submission.tickets.read()).last, error.message);
  }

  private async attempt(): Promise<number | null> {
    const { submission } = this;
    const { system, record, tickets } = submission;
    const { ticket, log } = this.leaving;
    this.hasSubmitted = false;
    // A file system that has failed on this node must not prevent the requeue.
    if (await mayRequeue(submission, ticket).catch(onFailure(true))) {
      const requeue = await system.requeue(record);
      if (typeof requeue === 'number') return isKnownClosed(submission) ? null : requeue;
      // The job was stopped or has finished during the requeue. A `stop` cancels only waiting batch
      // jobs, and may have skipped this one because it was still running, so cancel it now.
      if (requeue === 'requeued' && isKnownClosed(submission)) await reconcile(submission);
      if (requeue === 'requeued') return null;
    }
    await tickets.revoke(ticket, 'due');
    const leaving = await latestTicketOfSlot(submission, ticket);
    const { submitted, trouble } = await reconcile(submission, { leaving });
    this.hasSubmitted = (await latestTicketOfSlot(submission, ticket)) !== leaving;
    for (const id of submitted) log(`submitted batch job ${id}`);
    if (trouble !== null && submitted.length === 0) throw trouble;
    return null;
  }
}
