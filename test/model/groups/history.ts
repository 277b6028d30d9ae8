/** What the programs of one run did and saw. Members are named by their ids. */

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

/** Every value names the operation that has sent it. */
export interface Tagged {
  readonly op: number;
  readonly data: unknown;
}

interface Begun {
  readonly id: number;
  readonly member: string;
  readonly began: Moment;
  /** The members of the last view before the beginning. */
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
  /** The place in the program. Null for a new member, which takes part in whatever the others repeat. */
  readonly round: number | null;
  /** The shares of a scatter, and otherwise one value. */
  readonly values: readonly Tagged[];
  /** `unfit`: the value cannot travel. `unfit-for-all`: nor can the others'. `odd`: another kind or root. */
  readonly flaw: 'unfit' | 'unfit-for-all' | 'odd' | null;
}

export interface Recover extends Begun {
  readonly type: 'recover';
  /** The round that the program would repeat. Null if it knows that it needs another member's state. */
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
  /** Whether the communicator is the program's first one. Any other is made for this receive. */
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
 * Between `draining` and `drained`, a member takes all messages that are in its inbox. `finishing` is a
 * call of `leave`, and `leaving` is the disposal of a member whose program has not called it.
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
  /** Each time that a program has read its members, or has made a communicator. */
  readonly looks: Sight[];
  readonly incidents: Incident[];
  /** Each time that a procedure has run: where, for whom, and with what. */
  readonly runs: { readonly member: string; readonly caller: string; readonly value: Tagged }[];
  /** The operations whose values were in a file that was damaged or removed. */
  readonly damaged: number[];
  /** The names in `payloads/` after all members have ended. */
  readonly leftFiles: string[];
  /** When the lock's proof began that the drawn stale reads have failed. That ends the whole job. */
  mountRefusedAt?: number;
}
