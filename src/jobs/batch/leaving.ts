/**
 * How a master that ends with work left gets another allocation: its batch job is requeued, or a
 * successor is submitted. It keeps trying while the batch system does not answer.
 */
import { messageOf, type FlockstepError } from '../../base/errors/errors.ts';
import { ignoreFailure, onFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import type { RefusalKind } from './batch-system.ts';
import { isBatchError, optionsDigest, reconcile, type Reconcilable } from './reconcile.ts';

export interface Leaving {
  /** Null in a submission of version 1. */
  readonly ticket: number | null;
  readonly slot: string;
  readonly say: (text: string) => void;
}

const PAUSE_MS = { first: 1_000, most: 8_000 };
/** Usually the end of the allocation ends the attempts. This bounds them in one without a time limit. */
const TRYING_MS = 3_600_000;
/** A refusal seldom passes, and each submission without an answer may stay in the queue unseen. */
const ROUNDS_MAX = 3;
/** These take 15 s, in which the other batch jobs that were refused leave the queue. */
const ROUNDS_AT_LIMIT_MAX = 5;

const mayRequeue = async (submission: Reconcilable, ticket: number | null): Promise<boolean> => {
  if (ticket === null) return true;
  const { tickets } = submission;
  if (tickets.isVoid(ticket) || (await submission.isPaused())) return false;
  const { options = [] } = (await submission.wanted()) ?? {};
  return (await tickets.record(ticket)).options === optionsDigest(options);
};

/** The slot's latest ticket, which is a later one if a submission has failed. */
const latestOf = async ({ tickets }: Reconcilable, ticket: number): Promise<number> => {
  const { slot } = await tickets.record(ticket);
  return (await tickets.read()).open.findLast((each) => each.slot === slot)?.number ?? ticket;
};

/** False if the file system has failed on this node, because another node may do better. */
const isKnownClosed = (submission: Reconcilable): boolean =>
  unlessFailing(() => submission.isClosed) === true;

export class Replacement {
  private readonly submission: Reconcilable;
  private readonly leaving: Leaving;
  /** The attempts that were refused, or that have submitted something. */
  private rounds = 0;
  private hasSubmitted = false;

  constructor(submission: Reconcilable, leaving: Leaving) {
    this.submission = submission;
    this.leaving = leaving;
  }

  /** Resolves to the exit status that requeues the batch job, or to null. Throws E_BATCH if it gives up. */
  async run(): Promise<number | null> {
    const { submission } = this;
    const { clock, tickets } = submission;
    const { ticket, say } = this.leaving;
    const untilMs = clock.now() + TRYING_MS;
    for (let pauseMs = PAUSE_MS.first; !isKnownClosed(submission);) {
      try {
        return await this.attempt();
      } catch (error) {
        if (!isBatchError(error)) throw error;
        if (this.hasSubmitted || error.details.isRefusal === true) this.rounds += 1;
        // If the allocation ends first, root or the next `resume` submits the successor.
        if (ticket !== null) await tickets.mark(ticket, 'due').catch(ignoreFailure);
        if (this.rounds >= (await this.roundsAfter(error)) || clock.now() > untilMs) {
          await this.noteRefusal(error).catch(ignoreFailure);
          throw error;
        }
        if (pauseMs === PAUSE_MS.first) say(`warning: ${messageOf(error)}; trying again`);
      }
      await clock.sleep(pauseMs);
      pauseMs = Math.min(PAUSE_MS.most, 2 * pauseMs);
    }
    return null;
  }

  private kindOf({ details, message }: FlockstepError): RefusalKind | null {
    return details.isNotInPath === true
      ? 'host-denied'
      : this.submission.system.refusalKind(message);
  }

  /**
   * A successor counts against a limit on jobs while its predecessor runs. So of the masters that leave
   * together, only the last to be refused tries again, and its successor asks for the other nodes.
   */
  private async roundsAfter(error: FlockstepError): Promise<number> {
    const { submission } = this;
    const { ticket } = this.leaving;
    const kind = this.kindOf(error);
    if (kind === 'host-denied') return 0;
    if (ticket === null || kind !== 'job-limit') return ROUNDS_MAX;
    const { last, open } = await submission.tickets.read();
    return open.length > 1 && (await latestOf(submission, ticket)) === last
      ? ROUNDS_AT_LIMIT_MAX
      : 0;
  }

  /** A host that may not even read the queue has submitted nothing, so no refusal is stored yet. */
  private async noteRefusal(error: FlockstepError): Promise<void> {
    const { submission } = this;
    if (this.leaving.ticket !== null && !this.hasSubmitted && this.kindOf(error) === 'host-denied')
      await submission.noteRefusal?.((await submission.tickets.read()).last, error.message);
  }

  private async attempt(): Promise<number | null> {
    const { submission } = this;
    const { system, record, tickets, script } = submission;
    const { ticket, slot, say } = this.leaving;
    this.hasSubmitted = false;
    // A file system that has failed on this node must not prevent the requeue.
    if (await mayRequeue(submission, ticket).catch(onFailure(true))) {
      const requeue = await system.requeue(record);
      if (typeof requeue === 'number') return isKnownClosed(submission) ? null : requeue;
      // A stop has spared this batch job if it still ran then.
      if (requeue === 'requeued' && isKnownClosed(submission)) await reconcile(submission);
      if (requeue === 'requeued') return null;
    }
    if (ticket === null) {
      // Without a ticket, a repeated submission could set a second batch job to work.
      this.rounds = ROUNDS_MAX;
      const id = await system.submit(record, script, { ticket: slot, isReplacement: true });
      say(`submitted batch job ${id}`);
      return null;
    }
    await tickets.makeVoid(ticket, 'due');
    const leaving = await latestOf(submission, ticket);
    const { submitted, trouble } = await reconcile(submission, { leaving });
    this.hasSubmitted = (await latestOf(submission, ticket)) !== leaving;
    for (const id of submitted) say(`submitted batch job ${id}`);
    if (trouble !== null && submitted.length === 0) throw trouble;
    return null;
  }
}
