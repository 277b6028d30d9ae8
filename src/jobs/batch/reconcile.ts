/**
 * Reconciles the batch system's queue with the desired state of a submission (one
 * `flockstep submit`), by submitting, replacing and cancelling batch jobs. Any number of processes
 * may do this concurrently. Each batch job has a ticket: a numbered record, stored before it is
 * submitted, that authorizes it to run until the ticket is revoked (tickets.ts).
 *
 * Callers change the job's state first and then call `reconcile`, which rereads the state after
 * each batch job that it submits. If two callers race, at least one therefore sees the other's
 * changes.
 */
import { createHash } from 'node:crypto';
import type { Clock } from '../../base/ports/clock.ts';
import { FlockstepError, isFlockstepError } from '../../base/errors/errors.ts';
import type { Submission, Wanted } from '../../base/records/record-kinds.ts';
import type { BatchJob, BatchSystem } from './batch-system.ts';
import {
  matchUnconfirmedTicket,
  chooseNextBatchJob,
  recallPolicyOf,
  reviewTickets,
  jobIdsToCancel,
  validTicketsOf,
  type NodeDemand,
  type OpenTicket,
  type ReconcileProgress,
  type Situation,
  type Tickets,
} from './rules/queue-plan.ts';
import type { TicketLog } from './tickets.ts';
import type { AwaitedJobs } from './earlier-steps.ts';

export type Nodes = Pick<Wanted, 'nodes' | 'options'>;

/** The parts of a submission that reconciliation needs. */
export interface Reconcilable {
  readonly record: Pick<Submission, 'number' | 'name' | 'user' | 'options' | 'cluster'>;
  readonly system: BatchSystem;
  readonly clock: Clock;
  readonly tickets: TicketLog;
  /** The path of the batch script on this host. */
  readonly script: string;
  /** True once the job has finished or been stopped, so that it needs no more batch jobs. */
  readonly isClosed: boolean;
  /** Whether any of the submission's batch jobs has ever started. */
  readonly hasBegun: boolean;
  /** The environment for the submission's batch jobs. Defaults to that of this process. */
  readonly environment?: NodeJS.ProcessEnv | undefined;
  /** The desired node count and batch options. */
  wanted(): Promise<Nodes>;
  isPaused(): Promise<boolean>;
  /** The upstream batch jobs to wait for. If omitted, there are none. */
  awaited?(): Promise<AwaitedJobs>;
  /** Stores the reason for a rejection, so that `status` can explain why there is no batch job. */
  noteRefusal?(ticket: number, text: string): Promise<void>;
}

export interface ReconcileOptions extends NodeDemand {
  /**
   * True if the user has just given the options on the command line. Options that delay the first
   * start, such as a begin time, then apply too, and the batch jobs get this process's environment
   * instead of the stored one.
   */
  readonly isTyped?: boolean;
  /** New batch jobs start after these have ended. */
  readonly after?: readonly string[];
  /**
   * Once the job has finished or been stopped (`isClosed`), its waiting batch jobs are cancelled.
   * If this is set, the running ones are cancelled too.
   */
  readonly endsRunning?: boolean;
  /** The caller's own batch job, which `endsRunning` does not cancel. */
  readonly spared?: string;
  /** Called once, before the first sleep between polls. */
  readonly onWait?: () => void;
}

export interface Reconciled {
  readonly submitted: readonly string[];
  readonly cancelled: number;
  /** The batch jobs that run and were not cancelled. */
  readonly running: readonly string[];
  /** The number of valid tickets. */
  readonly count: number;
  /** The error that may have left the queue unreconciled, or null. */
  readonly trouble: FlockstepError | null;
}

const POLL_INTERVAL_MS = 2_000;
/**
 * How many times one call may resubmit batch jobs that never reached the queue or disappeared from
 * it.
 */
const RESUBMISSIONS_MAX = 2;

export const batchOptionsDigest = (options: readonly string[]): string =>
  createHash('sha256').update(JSON.stringify(options)).digest('hex');

export const isBatchError = (error: unknown): error is FlockstepError =>
  isFlockstepError(error) && error.code === 'E_BATCH';

class Reconciler implements ReconcileProgress {
  /** The tickets that this call has created. */
  readonly own = new Set<number>();
  /** The tickets of `own` whose batch jobs the batch system has accepted. */
  readonly accepted = new Set<number>();
  /**
   * How many extra nodes this call has requested: new ones, and ones that were released as idle.
   * Routine replacements, such as for a batch job that reached its time limit, do not count.
   */
  recalled = 0;
  private readonly submission: Reconcilable;
  private readonly options: ReconcileOptions;
  private readonly submitted = new Set<string>();
  private readonly cancelled = new Set<string>();
  /** For each ticket whose batch job is missing or terminating, when that was first seen. */
  private doubtedSince = new Map<number, number>();
  private queue: readonly BatchJob[] = [];
  /**
   * Since when the queue has been reported as empty. Null if the last response listed any batch
   * job.
   */
  private emptySinceMs: number | null = null;
  private validTicketCount = 0;
  /**
   * The upstream batch jobs that new ones must wait for. Cached until the next poll of the queue.
   */
  private awaited: AwaitedJobs | undefined;
  /** The error from the last submit request whose outcome is unknown. */
  private unanswered: FlockstepError | null = null;
  /** How many of its own tickets this call has had to revoke. */
  private revokedOwnCount = 0;
  /** Once this is set, no more batch jobs are submitted. */
  private refusal: FlockstepError | null = null;

  constructor(submission: Reconcilable, options: ReconcileOptions) {
    this.submission = submission;
    this.options = options;
  }

  /**
   * Returns how long the ticket's batch job has been missing from the queue or terminating. Once
   * this reaches a timeout, the ticket is revoked.
   *
   * The time restarts from zero when the whole queue listing becomes empty. An empty listing may be
   * a transient error of the batch system. If the ticket were revoked at that moment, its batch job
   * could still be in the queue, and would not be cancelled because it is not listed.
   */
  doubtedMs(ticket: number): number {
    const now = this.submission.clock.now();
    return now - Math.max(this.doubtedSince.get(ticket) ?? now, this.emptySinceMs ?? -Infinity);
  }

  async run(): Promise<Reconciled> {
    let trouble: FlockstepError | null = null;
    try {
      await this.converge();
    } catch (error) {
      if (!isBatchError(error)) throw error;
      trouble = error;
    }
    const { queue, cancelled, validTicketCount } = this;
    const running = queue.filter(({ id, state }) => state === 'running' && !cancelled.has(id));
    return {
      submitted: [...this.submitted].filter((id) => !cancelled.has(id)),
      cancelled: cancelled.size,
      running: running.map(({ id }) => id),
      count: validTicketCount,
      trouble: this.refusal ?? trouble,
    };
  }

  private async converge(): Promise<void> {
    const { submission } = this;
    // If no ticket exists yet, nothing can be queued, so submit without querying first.
    if ((await submission.tickets.read()).last === 0) await this.submitMissing();
    let { onWait } = this.options;
    for (;;) {
      this.queue = await submission.system.queue(submission.record);
      this.awaited = undefined;
      const nowMs = submission.clock.now();
      this.emptySinceMs = this.queue.length === 0 ? (this.emptySinceMs ?? nowMs) : null;
      if (submission.isClosed) return this.cancelAll();
      await this.prune();
      if (await this.submitMissing()) continue;
      if (this.doubtedSince.size === 0) return;
      onWait?.();
      onWait = undefined;
      await submission.clock.sleep(POLL_INTERVAL_MS);
    }
  }

  /** Reads the desired state and the tickets. Resolves to null if the submission is closed. */
  private async readSituation(): Promise<(Situation & { readonly wanted: Nodes }) | null> {
    const { submission } = this;
    if (submission.isClosed) return null;
    const wanted = await submission.wanted();
    const tickets = await submission.tickets.read();
    this.validTicketCount = validTicketsOf(tickets).length;
    if (this.awaited === undefined && submission.awaited) this.awaited = await submission.awaited();
    // A pipeline step's batch jobs must wait for those of its upstream steps. `awaited` is null if
    // an unfinished upstream step has no batch job to wait for. Nothing may be submitted then, so
    // treat this step as paused.
    const isPaused = this.awaited === null || (await submission.isPaused());
    const { nodes, options } = wanted;
    return { tickets, wanted, nodes, options: batchOptionsDigest(options), isPaused };
  }

  private async cancelAll(): Promise<void> {
    const { system, record } = this.submission;
    const { endsRunning = false, spared } = this.options;
    // Include batch jobs that are terminating, because they may be about to be requeued.
    const chosen = this.queue.filter(
      ({ id, state }) => id !== spared && (endsRunning || state !== 'running'),
    );
    await system.cancel(
      record,
      chosen.map(({ id }) => id),
    );
    for (const { id, state } of chosen) if (state !== 'ending') this.cancelled.add(id);
  }

  /**
   * Cancels unwanted batch jobs. Each ticket is revoked first, so that its batch job does no work
   * even if the cancellation fails.
   */
  private async prune(): Promise<void> {
    const { system, record, tickets, clock } = this.submission;
    const situation = await this.readSituation();
    const { voidings = [], doubts = [] } =
      situation === null ? {} : reviewTickets(situation, this.queue, this.options, this);
    const { doubtedSince: since } = this;
    this.doubtedSince = new Map(doubts.map((each) => [each, since.get(each) ?? clock.now()]));
    if (situation === null) return;
    for (const { ticket, returns } of voidings) await tickets.revoke(ticket.number, returns);
    this.revokedOwnCount += voidings.filter(({ ticket }) => this.own.has(ticket.number)).length;
    const latestTickets = await tickets.read();
    const ids = jobIdsToCancel(this.queue, latestTickets);
    await system.cancel(record, ids);
    for (const id of ids) this.cancelled.add(id);
    await this.identifyUnconfirmedJob(latestTickets);
  }

  /**
   * If one of this call's submit requests got no response, looks for the resulting batch job in the
   * queue and records its id.
   */
  private async identifyUnconfirmedJob(latestTickets: Tickets): Promise<void> {
    const { system, record, tickets } = this.submission;
    const { ticket, id = '' } = matchUnconfirmedTicket(this.queue, latestTickets) ?? {};
    if (ticket === undefined || !this.own.has(ticket.number)) return;
    if (this.revokedOwnCount > 0) {
      // This call has already given up on an earlier submit request and revoked its ticket. The
      // batch job that was found may come from that request instead, and would then do no work. The
      // two cannot be told apart, so cancel it and submit again.
      await system.cancel(record, [id]);
      await tickets.revoke(ticket.number, recallPolicyOf(ticket));
      this.revokedOwnCount += 1;
    } else if (!latestTickets.mayHaveStrays) {
      await tickets.mark(ticket.number, `id.${id}`);
      this.submitted.add(id);
    }
  }

  /** Submits the batch jobs that are missing. Resolves to true if it tried to submit any. */
  private async submitMissing(): Promise<boolean> {
    const before = this.own.size;
    const { tickets } = this.submission;
    for (;;) {
      const situation = await this.readSituation();
      const next = situation === null ? null : chooseNextBatchJob(situation, this.options, this);
      if (situation === null || next === null || this.refusal !== null) break;
      if (
        this.revokedOwnCount > RESUBMISSIONS_MAX ||
        this.own.size >= situation.nodes + RESUBMISSIONS_MAX
      ) {
        const text =
          'gave up submitting, because new batch jobs keep disappearing from the queue; ' +
          "look for the cause in the batch system's accounting records (sacct on Slurm)";
        const details = { remedy: null };
        this.refusal = this.unanswered ?? new FlockstepError('E_BATCH', text, { details });
        break;
      }
      const replaced = next === 'new' ? null : next;
      const number = situation.tickets.last + 1;
      const { slot = number, number: replaces = 0 } = replaced ?? {};
      if (!(await tickets.create({ number, slot, replaces, options: situation.options }))) continue;
      this.own.add(number);
      if (replaced?.returns !== 'due') this.recalled += 1;
      if (!(await this.submit(number, replaced, situation.wanted))) break;
    }
    return this.own.size > before;
  }

  /**
   * Submits the batch job for ticket `number`, which replaces the ticket `replaced`, if any.
   * Resolves to true if the batch system returned a batch job id.
   */
  private async submit(
    number: number,
    replaced: OpenTicket | null,
    { options }: Nodes,
  ): Promise<boolean> {
    const { system, record, tickets, script, hasBegun, environment } = this.submission;
    const { isTyped = false, after = [] } = this.options;
    const predecessors = this.queue.filter(
      ({ id, state }) => id === replaced?.id && state !== 'waiting',
    );
    try {
      const id = await system.submit({ ...record, options }, script, {
        ticket: `${record.number}-${number}`,
        isReplacement: hasBegun && !isTyped,
        after: [...after, ...(this.awaited ?? []), ...predecessors.map((job) => job.id)],
        environment: isTyped ? undefined : environment,
      });
      this.submitted.add(id);
      this.accepted.add(number);
      await tickets.mark(number, `id.${id}`);
      return true;
    } catch (error) {
      if (!isBatchError(error)) throw error;
      if (error.details.isRefusal === true) {
        this.refusal = error;
        await this.submission.noteRefusal?.(number, error.message);
        await tickets.revoke(number, replaced?.returns ?? null);
      } else this.unanswered = error;
      return false;
    }
  }
}

/**
 * Batch system failures are returned in `trouble`. Throws if the job's files cannot be accessed.
 */
export const reconcile = (
  submission: Reconcilable,
  options: ReconcileOptions = {},
): Promise<Reconciled> => new Reconciler(submission, options).run();
