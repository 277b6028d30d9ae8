/**
 * Types for the history of a random group test: what each member's program did and observed.
 * Members are identified by their IDs.
 */

/** `at` orders all entries of a history, and `ms` is virtual time. */
export interface Moment {
  readonly at: number;
  readonly ms: number;
}

export interface Failure {
  /** The reason of an E_EXCHANGE, and otherwise the error's code. */
  readonly reason: string;
  readonly text: string;
}

/** A value tagged with the ID of the operation that sent it. */
export interface Tagged {
  readonly op: number;
  readonly data: unknown;
}

interface Begun {
  readonly id: number;
  readonly member: string;
  readonly began: Moment;
  /** The members of the latest view when the operation started. */
  readonly members: readonly string[];
  /** Whether the operation has a deadline or a signal. */
  readonly isLimited: boolean;
  ended?: Moment & { readonly members: readonly string[] };
  failure?: Failure;
  result?: unknown;
}

export const KINDS = [
  'barrier',
  'broadcast',
  'scatter',
  'gather',
  'exchange',
  'allreduce',
] as const;
export type Kind = (typeof KINDS)[number];

export interface Collective extends Begun {
  readonly type: 'collective';
  readonly kind: Kind;
  readonly root: number | null;
  /**
   * The collective's index in the program. Null for a new member, which joins whichever collective
   * the others are repeating.
   */
  readonly round: number | null;
  /**
   * The values that this member contributes: one per recipient for a scatter, otherwise just one.
   */
  readonly values: readonly Tagged[];
  /**
   * A deliberate mistake. `unfit`: this member's value cannot be sent. `unfit-for-all`: no member's
   * value can. `odd`: this member uses a different kind of collective or a different root.
   */
  readonly flaw: 'unfit' | 'unfit-for-all' | 'odd' | null;
}

export interface Recover extends Begun {
  readonly type: 'recover';
  /** The round that the program would repeat, or null if it first needs another member's state. */
  readonly round: number | null;
}

export interface Send extends Begun {
  readonly type: 'send';
  readonly to: string;
  readonly tag: number;
  readonly value: Tagged;
  readonly isUnfit: boolean;
}

export interface Receive extends Begun {
  readonly type: 'receive';
  readonly from: string | null;
  readonly tag: number | null;
  /** The members of the communicator. */
  readonly ranks: readonly string[];
  /**
   * True if the receive uses the program's first communicator, false if it uses a newly created
   * one.
   */
  readonly isByFirst: boolean;
}

export interface Call extends Begun {
  readonly type: 'call';
  readonly to: string;
  readonly isByRank: boolean;
  readonly procedure: 'echo' | 'ticket';
  readonly value: Tagged;
  readonly isUnfit: boolean;
}

export type Operation = Collective | Recover | Send | Receive | Call;

/**
 * An event that affects a member. Between `draining` and `drained`, the member receives all
 * messages in its inbox. `finishing` means that its program called `leave`, and `leaving` that it
 * was disposed of without that call.
 */
export interface Incident extends Moment {
  readonly member: string;
  readonly kind:
    | 'killed'
    | 'stalled'
    | 'stalled-beyond-ttl'
    | 'finishing'
    | 'leaving'
    | 'draining'
    | 'drained'
    | 'ended';
}

export interface Sight extends Moment {
  readonly member: string;
  readonly members: readonly string[];
}

export interface History {
  readonly operations: Operation[];
  /** The events `joined` and `view`. */
  readonly views: Sight[];
  /** An entry for each time a program read the membership or created a communicator. */
  readonly looks: Sight[];
  readonly incidents: Incident[];
  /** An entry for each execution of a procedure, with the callee, the caller and the argument. */
  readonly runs: { readonly member: string; readonly caller: string; readonly value: Tagged }[];
  /** The operations whose values were in a file that was damaged or removed. */
  readonly damaged: number[];
  /** The names in `payloads/` after all members have ended. */
  readonly leftFiles: string[];
  /**
   * If injected stale reads made a lock proof fail, the moment when that proof started. Such a
   * failure ends the whole job.
   */
  mountRefusedAt?: number;
}
