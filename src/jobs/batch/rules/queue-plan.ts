/**
 * Decides which batch jobs are given up, and which one is submitted next.
 *
 * The number of batch jobs is counted in valid tickets, never in the answer of the batch system. An
 * answer can only make a ticket void, and a batch job with a void ticket does no work. So a wrong
 * answer may cost a place in the queue, but never sets more nodes to work than are wanted.
 */
import type { Queue } from '../../../base/records/record-kinds.ts';

type BatchJob = Queue['jobs'][number];

/**
 *   due   the node is asked for again as soon as the job wants it
 *   idle  the node is asked for again when items pile up
 */
export type Return = 'due' | 'idle';

/** A ticket that is valid, or whose node may be asked for again. */
export interface OpenTicket {
  readonly number: number;
  readonly slot: number;
  readonly replaces: number;
  readonly options: string;
  /** Null while its submitter or its batch job has recorded none. */
  readonly id: string | null;
  readonly isVoid: boolean;
  readonly returns: Return | null;
}

export interface Tickets {
  readonly last: number;
  /** How many slots were ever begun. */
  readonly slots: number;
  readonly open: readonly OpenTicket[];
  readonly voidIds: ReadonlySet<string>;
  /** A batch job whose id nobody knows may be in the queue with a void ticket. */
  readonly mayHaveStrays: boolean;
}

export interface Situation {
  readonly tickets: Tickets;
  readonly nodes: number;
  /** The digest of the options that are wanted now. */
  readonly options: string;
  readonly isPaused: boolean;
}

/** What the caller wants besides the nodes that are due. No number goes beyond the nodes wanted. */
export interface Demand {
  /** The least number of batch jobs. Only a user gives it, because it makes up for slots that were given up. */
  readonly atLeast?: number;
  /** How many nodes are asked for that were given back, or that were never asked for. */
  readonly recalls?: number;
  /** The ticket of a master that leaves. It has little time, so it sees to its own slot only. */
  readonly leaving?: number;
  readonly replacesStuck?: boolean;
}

/** What one caller has done and seen so far. */
export interface Progress {
  /** The tickets that it has created. */
  readonly own: ReadonlySet<number>;
  /** The tickets of `own` that the batch system has accepted. */
  readonly accepted: ReadonlySet<number>;
  readonly recalled: number;
  /** For how long each answer has left the ticket in doubt. */
  doubtedMs(ticket: number): number;
}

/** A batch job counts as gone once the answers of this time have all left it out. */
export const MISSING_MS = 6_000;
/** A batch job that is ending may still return to the queue. Slurm's KillWait is 30 s. */
export const ENDING_MS = 40_000;

export interface Voiding {
  readonly ticket: OpenTicket;
  readonly returns: Return | null;
}

export interface Review {
  readonly voidings: readonly Voiding[];
  /** Tickets about which the batch system must be asked again. */
  readonly doubts: readonly number[];
}

type QueueState = BatchJob['state'] | 'stuck' | 'missing';

export const validOf = ({ open }: Tickets): OpenTicket[] => open.filter(({ isVoid }) => !isVoid);

/** The batch jobs that no ticket names. */
const unnamedIn = (queue: readonly BatchJob[], tickets: Tickets): BatchJob[] => {
  const named = new Set(tickets.open.map(({ id }) => id));
  return queue.filter(({ id }) => !named.has(id) && !tickets.voidIds.has(id));
};

/** The batch job of a submission that got no answer, if it can belong to no other valid ticket. */
export const identified = (
  queue: readonly BatchJob[],
  tickets: Tickets,
): { readonly ticket: OpenTicket; readonly id: string } | null => {
  const [ticket, ...otherTickets] = validOf(tickets).filter(({ id }) => id === null);
  const [job, ...otherJobs] = unnamedIn(queue, tickets);
  const isAmbiguous = otherTickets.length + otherJobs.length > 0;
  return ticket === undefined || job === undefined || isAmbiguous ? null : { ticket, id: job.id };
};

const stateFinder = (
  queue: readonly BatchJob[],
  tickets: Tickets,
): ((ticket: OpenTicket) => QueueState) => {
  const jobs = new Map(queue.map((job) => [job.id, job]));
  const withoutId = validOf(tickets).filter(({ id }) => id === null);
  const unnamed = unnamedIn(queue, tickets).filter(({ state }) => state !== 'ending');
  const areAllQueued = unnamed.length >= withoutId.length;
  return ({ id }) => {
    if (id === null) return areAllQueued ? 'waiting' : 'missing';
    const job = jobs.get(id);
    return job?.isStuck === true ? 'stuck' : (job?.state ?? 'missing');
  };
};

/** A successor whose submission may not have arrived is as due as the ticket before it was. */
export const returnOf = ({ returns, replaces, id }: OpenTicket): Return | null =>
  returns ?? (replaces > 0 && id === null ? 'due' : null);

/** With too many batch jobs, those go first that lose the least. */
const SURPLUS_ORDER: readonly QueueState[] = ['missing', 'stuck', 'waiting', 'ending', 'running'];

export const review = (
  { tickets, nodes, options, isPaused }: Situation,
  queue: readonly BatchJob[],
  demand: Demand,
  progress: Progress,
): Review => {
  const stateOf = stateFinder(queue, tickets);
  const rank = (ticket: OpenTicket): number => SURPLUS_ORDER.indexOf(stateOf(ticket));
  const valid = validOf(tickets).toSorted((a, b) => rank(a) - rank(b) || b.number - a.number);
  const surplus = valid.splice(0, Math.max(0, valid.length - nodes));
  const voidings: Voiding[] = surplus.map((ticket) => ({ ticket, returns: 'idle' }));
  const isUnsure = (ticket: OpenTicket): boolean => ['missing', 'ending'].includes(stateOf(ticket));
  const sure = valid.filter((ticket) => !isUnsure(ticket));
  const isShort = sure.length < Math.min(nodes, demand.atLeast ?? 0);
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
    // A master that leaves may have submitted this ticket in an earlier attempt, without an answer.
    const isInCharge = demand.leaving === undefined || demand.leaving === ticket.number;
    const isOwed = isInCharge && returnOf(ticket) !== null;
    const matters = isOwn ? ticket.id === null : isShort || isOwed;
    if (isPaused || !matters || !isUnsure(ticket)) continue;
    const timeoutMs = state === 'ending' ? ENDING_MS : MISSING_MS;
    if (progress.doubtedMs(ticket.number) < timeoutMs) doubts.push(ticket.number);
    else voidings.push({ ticket, returns: returnOf(ticket) });
  }
  return { voidings, doubts };
};

/** The waiting batch jobs that would do nothing. Those that run end by themselves. */
export const toCancel = (queue: readonly BatchJob[], tickets: Tickets): string[] => {
  const areAllNamed = validOf(tickets).every(({ id }) => id !== null);
  const strays = tickets.mayHaveStrays && areAllNamed ? unnamedIn(queue, tickets) : [];
  return [...queue.filter(({ id }) => tickets.voidIds.has(id)), ...strays]
    .filter(({ state }) => state === 'waiting')
    .map(({ id }) => id);
};

/** The ticket that the next batch job replaces, 'new' for a new slot, or null if none is needed. */
export const nextSubmission = (
  { tickets, nodes, isPaused }: Situation,
  { atLeast = 0, recalls = 0, leaving }: Demand,
  { own, accepted, recalled }: Progress,
): OpenTicket | 'new' | null => {
  const valid = validOf(tickets).map(({ number }) => number);
  if (isPaused || valid.length >= nodes) return null;
  // A batch job that has already ended again is not made up for.
  const isShort = new Set([...valid, ...accepted]).size < Math.min(nodes, atLeast);
  const isOurs = ({ number }: OpenTicket): boolean =>
    leaving === undefined || number === leaving || own.has(number);
  const returning = (kind: Return): OpenTicket | undefined =>
    tickets.open.find((ticket) => ticket.isVoid && ticket.returns === kind && isOurs(ticket));
  const idle = isShort || recalled < recalls ? returning('idle') : undefined;
  const mayGrow = recalled < recalls && tickets.slots < nodes;
  return returning('due') ?? idle ?? (isShort || mayGrow ? 'new' : null);
};
