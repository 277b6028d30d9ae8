/**
 * Decides which batch jobs to abandon and which to submit next.
 *
 * A ticket is a stored record that authorizes one batch job to run, until it is revoked ("void"). A
 * slot is one requested node: a ticket and its replacements.
 *
 * Revoking a ticket releases its node. Whoever revokes it may also store a `RecallPolicy`, which
 * says when to request the node again. Without a policy, the slot is given up for good. That
 * happens, for example, when the slot has used up its --max-replacements.
 *
 * Batch jobs are counted by their valid tickets, never by the batch system's queue listing, which
 * may be wrong. If a listing omits a batch job, its ticket is revoked before a replacement is
 * submitted, and a batch job with a revoked ticket does no work. At worst, the replacement must
 * wait in the queue from the start, but no more nodes work than were requested.
 */
import type { Queue } from '../../../base/records/record-kinds.ts';

type BatchJob = Queue['jobs'][number];

/**
 * When to request a released node again:
 *
 * - `due`: as soon as the job can use it.
 * - `idle`: only when there is a backlog of items.
 */
export type RecallPolicy = 'due' | 'idle';

/** A ticket that is valid, or that is revoked but may still be replaced. */
export interface OpenTicket {
  readonly number: number;
  readonly slot: number;
  /** The number of the ticket that this one replaces, or 0. */
  readonly replaces: number;
  /** The digest of the options with which the batch job was submitted. */
  readonly options: string;
  /** The batch job id. Null until the submitter or the batch job itself records it. */
  readonly id: string | null;
  readonly isVoid: boolean;
  /** When to request the node again once the ticket is revoked. Null if no policy is stored. */
  readonly returns: RecallPolicy | null;
}

export interface Tickets {
  /** The highest ticket number, or 0 if there are no tickets. */
  readonly last: number;
  /** The total number of slots ever created. */
  readonly slots: number;
  readonly open: readonly OpenTicket[];
  /** The ids of the batch jobs whose tickets are revoked. */
  readonly voidIds: ReadonlySet<string>;
  /**
   * True if the queue may contain a stray: a batch job whose ticket was revoked before its id was
   * recorded.
   */
  readonly mayHaveStrays: boolean;
}

export interface Situation {
  readonly tickets: Tickets;
  /** The number of nodes that the user wants. */
  readonly nodes: number;
  /** The digest of the options that are wanted now. */
  readonly options: string;
  readonly isPaused: boolean;
}

/**
 * The caller's request for extra nodes. Released nodes with the policy `due` are requested again
 * even if no field is set. The total is always capped at `Situation.nodes`.
 */
export interface NodeDemand {
  /**
   * The minimum number of batch jobs. If requesting the released nodes again is not enough to reach
   * it, new slots are created, even in place of slots that were given up. A new slot has its own
   * allowance of --max-replacements, so set this only to carry out a user's request for nodes.
   */
  readonly atLeast?: number;
  /** How many more nodes to request, from those released as idle or never requested. */
  readonly recalls?: number;
  /**
   * Set if the caller is a master that is exiting. Such a master has little time, so it handles
   * only its own slot.
   *
   * The value is the number of that slot's latest ticket. This is the master's own ticket at first.
   * If the master is retrying a failed request for a replacement, it is the ticket that the failed
   * request created.
   */
  readonly leaving?: number;
  /** If true, batch jobs that the batch system will never start are replaced. */
  readonly replacesStuck?: boolean;
}

/** What one caller has done and seen so far. */
export interface ReconcileProgress {
  /** The tickets that this caller has created. */
  readonly own: ReadonlySet<number>;
  /** The tickets of `own` that the batch system has accepted. */
  readonly accepted: ReadonlySet<number>;
  /** How many nodes this caller has requested, not counting those with the policy `due`. */
  readonly recalled: number;
  /** How long the ticket's batch job has been continuously missing or ending. */
  doubtedMs(ticket: number): number;
}

/** A batch job is considered gone once it has been missing from every listing for this long. */
export const MISSING_MS = 6_000;
/**
 * How long to wait for a terminating batch job, which may still be requeued. This exceeds the 30 s
 * that Slurm allows between TERM and KILL (KillWait).
 */
export const TERMINATING_WAIT_MS = 40_000;

/** A ticket to revoke, and when to request its node again (null for never). */
export interface Voiding {
  readonly ticket: OpenTicket;
  readonly returns: RecallPolicy | null;
}

export interface Review {
  readonly voidings: readonly Voiding[];
  /**
   * The tickets whose batch jobs are missing or terminating, and must be checked again in the next
   * queue listing.
   */
  readonly doubts: readonly number[];
}

type QueueState = BatchJob['state'] | 'stuck' | 'missing';

export const validTicketsOf = ({ open }: Tickets): OpenTicket[] =>
  open.filter(({ isVoid }) => !isVoid);

/** The batch jobs whose ids are not recorded in any ticket. */
const unidentifiedJobsIn = (queue: readonly BatchJob[], tickets: Tickets): BatchJob[] => {
  const named = new Set(tickets.open.map(({ id }) => id));
  return queue.filter(({ id }) => !named.has(id) && !tickets.voidIds.has(id));
};

/**
 * Finds the batch job created by a submit request that got no response. If exactly one valid ticket
 * lacks a batch job id, and exactly one batch job in the queue belongs to no ticket, returns that
 * pair. Otherwise returns null.
 */
export const matchUnconfirmedTicket = (
  queue: readonly BatchJob[],
  tickets: Tickets,
): { readonly ticket: OpenTicket; readonly id: string } | null => {
  const [ticket, ...otherTickets] = validTicketsOf(tickets).filter(({ id }) => id === null);
  const [job, ...otherJobs] = unidentifiedJobsIn(queue, tickets);
  const isAmbiguous = otherTickets.length + otherJobs.length > 0;
  return ticket === undefined || job === undefined || isAmbiguous ? null : { ticket, id: job.id };
};

/**
 * Returns a function that looks up the state of a ticket's batch job. Tickets without an id cannot
 * be matched individually. They all count as waiting if the queue has enough unidentified batch
 * jobs to account for them, and otherwise as missing.
 */
const stateFinder = (
  queue: readonly BatchJob[],
  tickets: Tickets,
): ((ticket: OpenTicket) => QueueState) => {
  const jobs = new Map(queue.map((job) => [job.id, job]));
  const withoutId = validTicketsOf(tickets).filter(({ id }) => id === null);
  const unidentified = unidentifiedJobsIn(queue, tickets).filter(({ state }) => state !== 'ending');
  const areAllQueued = unidentified.length >= withoutId.length;
  return ({ id }) => {
    if (id === null) return areAllQueued ? 'waiting' : 'missing';
    const job = jobs.get(id);
    return job?.isStuck === true ? 'stuck' : (job?.state ?? 'missing');
  };
};

/**
 * Returns when a ticket's node should be requested again after the ticket is revoked, or null for
 * never. Normally this is the ticket's stored policy. A ticket that replaces another but has no
 * batch job id defaults to `due`: its submit request may have been lost, so the replacement is
 * still needed.
 */
export const recallPolicyOf = ({ returns, replaces, id }: OpenTicket): RecallPolicy | null =>
  returns ?? (replaces > 0 && id === null ? 'due' : null);

/** The order in which surplus batch jobs are dropped, so that the least work is lost. */
const SURPLUS_ORDER: readonly QueueState[] = ['missing', 'stuck', 'waiting', 'ending', 'running'];

/**
 * Decides which valid tickets to revoke: those in excess of the wanted nodes, those whose waiting
 * batch jobs must be replaced or withdrawn for a pause, and those whose batch jobs have been
 * missing or terminating for too long.
 */
export const reviewTickets = (
  { tickets, nodes, options, isPaused }: Situation,
  queue: readonly BatchJob[],
  demand: NodeDemand,
  progress: ReconcileProgress,
): Review => {
  const stateOf = stateFinder(queue, tickets);
  const rank = (ticket: OpenTicket): number => SURPLUS_ORDER.indexOf(stateOf(ticket));
  const valid = validTicketsOf(tickets).toSorted(
    (a, b) => rank(a) - rank(b) || b.number - a.number,
  );
  const surplus = valid.splice(0, Math.max(0, valid.length - nodes));
  const voidings: Voiding[] = surplus.map((ticket) => ({ ticket, returns: 'idle' }));
  const isInDoubt = (ticket: OpenTicket): boolean =>
    ['missing', 'ending'].includes(stateOf(ticket));
  const confirmed = valid.filter((ticket) => !isInDoubt(ticket));
  const isBelowMinimum = confirmed.length < Math.min(nodes, demand.atLeast ?? 0);
  const doubts: number[] = [];
  for (const ticket of valid) {
    const state = stateOf(ticket);
    const isOwn = progress.own.has(ticket.number);
    const isReplaced =
      (ticket.options !== options && (state === 'waiting' || state === 'stuck')) ||
      (state === 'stuck' && demand.replacesStuck === true && !isOwn);
    if (isReplaced || (isPaused && state !== 'running' && state !== 'ending')) {
      voidings.push({ ticket, returns: 'due' });
      continue;
    }
    // An exiting master has no time to investigate other slots, so it checks only the latest ticket
    // of its own slot.
    const isInCharge = demand.leaving === undefined || demand.leaving === ticket.number;
    const needsReplacement = isInCharge && recallPolicyOf(ticket) !== null;
    // Confirming that a batch job is gone takes time, so do it only if another one would then be
    // submitted in its place:
    // - If this caller created the ticket, it submits again only if it never got a batch job id.
    // - For any other ticket, there must be too few batch jobs, or the node must be one that is to
    //   be requested again.
    const matters = isOwn ? ticket.id === null : isBelowMinimum || needsReplacement;
    if (isPaused || !matters || !isInDoubt(ticket)) continue;
    const timeoutMs = state === 'ending' ? TERMINATING_WAIT_MS : MISSING_MS;
    if (progress.doubtedMs(ticket.number) < timeoutMs) doubts.push(ticket.number);
    else voidings.push({ ticket, returns: recallPolicyOf(ticket) });
  }
  return { voidings, doubts };
};

/**
 * Returns the waiting batch jobs whose tickets are revoked. Running batch jobs with revoked tickets
 * exit by themselves.
 */
export const jobIdsToCancel = (queue: readonly BatchJob[], tickets: Tickets): string[] => {
  const doAllHaveIds = validTicketsOf(tickets).every(({ id }) => id !== null);
  const strays = tickets.mayHaveStrays && doAllHaveIds ? unidentifiedJobsIn(queue, tickets) : [];
  return [...queue.filter(({ id }) => tickets.voidIds.has(id)), ...strays]
    .filter(({ state }) => state === 'waiting')
    .map(({ id }) => id);
};

/** The ticket that the next batch job replaces, 'new' for a new slot, or null if none is needed. */
export const chooseNextBatchJob = (
  { tickets, nodes, isPaused }: Situation,
  { atLeast = 0, recalls = 0, leaving }: NodeDemand,
  { own, accepted, recalled }: ReconcileProgress,
): OpenTicket | 'new' | null => {
  const valid = validTicketsOf(tickets).map(({ number }) => number);
  if (isPaused || valid.length >= nodes) return null;
  // Batch jobs that this caller submitted count even if they have already ended, so that they are
  // not replaced again.
  const isBelowMinimum = new Set([...valid, ...accepted]).size < Math.min(nodes, atLeast);
  const isOurs = ({ number }: OpenTicket): boolean =>
    leaving === undefined || number === leaving || own.has(number);
  const findReleased = (kind: RecallPolicy): OpenTicket | undefined =>
    tickets.open.find((ticket) => ticket.isVoid && ticket.returns === kind && isOurs(ticket));
  const idle = isBelowMinimum || recalled < recalls ? findReleased('idle') : undefined;
  const mayGrow = recalled < recalls && tickets.slots < nodes;
  return findReleased('due') ?? idle ?? (isBelowMinimum || mayGrow ? 'new' : null);
};
