/**
 * The state of a requester (the caller side of RPC) for one peer: at most one session, its slots,
 * and the queued calls.
 *
 * As in NFSv4.1, a handshake opens a session with a table of slots, each of which carries one
 * request at a time. A request consists of a header (session, slot and sequence id) and steps (the
 * procedures to run). It is sent by posting it under a name that the peer reads, and removed by
 * withdrawing that name. A probe is a request with only a header.
 *
 * The state is immutable. requester.ts applies events to it, using slots.ts, handshake.ts and
 * answers.ts. The I/O is in coordinator/rpc/requester.ts.
 */
import type { EnvelopeText } from '../../../../base/ports/mail.ts';
import type {
  Call,
  CallStep,
  UnsealedCall,
  UnsealedReply,
  Principal,
  ReplyBody,
  StepResult,
  SlotAddress,
} from '../envelope.ts';
import type { SessionLimits } from '../replier/table.ts';
import { CALL_RETRY_MS } from '../../../../base/records/timing.ts';

export interface RequesterTiming {
  /** The delay before the first retry of an unanswered request. It doubles up to `retryMsMax`. */
  readonly retryMs: number;
  readonly retryMsMax: number;
  /**
   * A session that has been idle for this long is probed with a header-only request before it is
   * used for a call.
   */
  readonly trustMs: number;
  /** How long a session that is being replaced waits for its outstanding calls. */
  readonly drainMs: number;
  /** How many handshake attempts may fail before the queued calls are refused. */
  readonly attemptsMax: number;
}

export const REQUESTER_TIMING: RequesterTiming = {
  retryMs: CALL_RETRY_MS.first,
  retryMsMax: CALL_RETRY_MS.most,
  trustMs: 20_000,
  drainMs: 5_000,
  attemptsMax: 8,
};

/** The limits that a requester asks for by default. */
export const REQUESTED_LIMITS: SessionLimits = {
  slots: 16,
  operationsMax: 16,
  requestBytesMax: 1024 * 1024,
  replyBytesMax: 1024 * 1024,
  cachedReplyBytesMax: 64 * 1024,
};

export interface RequesterConfig {
  readonly endpoint: string;
  readonly peer: string;
  readonly epoch: string;
  readonly principal: Principal;
  readonly credential: Call['credential'];
  /** Signs a call by filling in its `verifier` field. */
  readonly sign: (call: UnsealedCall) => UnsealedCall;
  readonly isAuthentic: (reply: UnsealedReply) => boolean;
  /** The session limits to ask the peer for. It may grant less. */
  readonly asked: SessionLimits;
  /** Whether to ask for a session that survives a restart of the peer. */
  readonly persistent: boolean;
  /**
   * Whether to record calls in the outbox, a journal from which a later process can resume them.
   */
  readonly durable: boolean;
  readonly timing: RequesterTiming;
}

/** What is known about a call whose outcome is `unknown`. */
export interface Known extends SlotAddress {
  /** True if the call was certainly executed, but its reply was not cached. */
  readonly executed: boolean;
  /** The results of the steps that are known to have completed. */
  readonly results: readonly StepResult[];
}

export type CallOutcome =
  | { readonly kind: 'replied'; readonly body: ReplyBody }
  /**
   * Not executed, and it never will be. `status` is a name from status.ts, or a local one such as
   * DEADLINE.
   */
  | { readonly kind: 'refused'; readonly status: string; readonly text: string }
  /** The call may have been executed, may still be executed, or may never be. */
  | { readonly kind: 'unknown'; readonly text: string; readonly known: Known | null };

/** A call that has not been settled yet. */
export interface PendingCall {
  readonly id: number;
  /** The remaining steps, without a header. */
  readonly steps: readonly CallStep[];
  /**
   * The results of the steps that have already completed. If the peer postpones a step with DELAY
   * ("try again later"), the remaining steps are sent as a new request, and the results so far are
   * collected here.
   */
  readonly results: readonly StepResult[];
  /** The call is safe to execute twice, so it may be resent in another session. */
  readonly guarded: boolean;
  /**
   * Whether the reply must be cached. If so, the callee fails a request whose reply is too large to
   * cache. Otherwise, it sends such a reply without caching it.
   */
  readonly cacheThis: boolean;
  readonly deadlineAt: number;
  /** For a call that the peer postponed with DELAY, the time at which to send the rest. */
  readonly notBefore: number;
  /**
   * True if the call was outstanding in a session that was lost, so its outcome can no longer be
   * `refused`.
   */
  readonly mayHaveRun: boolean;
}

/** The fields that match an answer to the request that was sent. */
export interface RequestIds {
  /** The ONC RPC transaction id. */
  readonly xid: number;
  /** The digest of the request's content. */
  readonly workDigest: string;
}

/** An encoded call, including its digest. */
export interface SealedRequest {
  readonly text: string;
  readonly sent: RequestIds;
}

/** A request that is retried until it is answered. */
interface Unanswered extends SealedRequest {
  readonly name: string;
  /** True while the request is withdrawn and waiting to be posted again at `retryAt`. */
  readonly isBackingOff: boolean;
  readonly retryAt: number;
  readonly retries: number;
}

/** A request that occupies a slot. */
export interface Outstanding extends Unanswered, SlotAddress {
  /**
   * The call that occupies the slot. Null if the request was sent only for its header: to probe an
   * idle session, or to acknowledge new slot limits.
   */
  readonly call: PendingCall | null;
  /** The call was settled as `unknown`. The slot stays in use until an answer arrives. */
  readonly abandoned: boolean;
  /**
   * The peer's `life`, a number that increases whenever it restarts, as known when the request was
   * first sent. Comparing it with the answer's reveals a restart in between.
   */
  readonly life: number;
  /**
   * If the peer rejects a call's sequence id, a probe with the same id is sent in the call's place,
   * to test that id. This field holds the call's own request in the meantime, and is otherwise
   * null.
   */
  readonly original: SealedRequest | null;
  /** Whether a probe has already tested this sequence id. A call is probed at most once. */
  readonly wasProbed: boolean;
}

export interface Slot {
  /** The last sequence id that a request on this slot has consumed. */
  readonly sequence: number;
  /** The outstanding request, or null if the slot is free. */
  readonly out: Outstanding | null;
}

export interface RequesterSession {
  readonly id: string;
  readonly limits: SessionLimits;
  readonly persistent: boolean;
  readonly slots: readonly Slot[];
  /** The highest slot on which the peer accepts new requests. */
  readonly enforcedHighest: number;
  /** The highest slot that the peer asks this requester to use. */
  readonly targetHighest: number;
  /** A number that the peer increments whenever it changes `targetHighest`. */
  readonly resizeGeneration: number;
  /**
   * The latest `resizeGeneration` that this requester has acknowledged. It acknowledges a change
   * once it has stopped using all slots above `targetHighest`.
   */
  readonly reportedGeneration: number;
  /** When the peer last accepted one of the session's headers. */
  readonly lastReplyAt: number;
  /** Why the session accepts no new calls, or null. */
  readonly draining: string | null;
  /** When a draining session stops waiting for its outstanding calls. */
  readonly drainUntil: number;
}

/** This requester's registration with the peer, which it needs in order to create a session. */
export interface Client {
  readonly clientId: string;
  /** The sequence id of the next create-session. */
  readonly sequence: number;
}

/** A handshake request, which is sent outside any session. */
export interface Opening extends Unanswered {
  readonly step: 'exchange-id' | 'create-session' | 'destroy-session';
}

export interface RequesterCounters {
  /** Answers that were invalid, or matched no outstanding request. */
  readonly ignored: number;
  /** How often a different call was found to have used one of this requester's sequence ids. */
  readonly flagged: number;
  /** Requests that were retransmitted. */
  readonly repeats: number;
}

export interface RequesterState {
  /**
   * 32 random hex digits, from which new values of `verifier` (this requester's instance id) are
   * derived.
   */
  readonly seed: string;
  /** How many verifiers have been derived from `seed`. */
  readonly draws: number;
  /** The state of the jitter's random generator. It is never 0. */
  readonly jitter: number;
  /** Identifies this requester instance in the names of its handshake requests. */
  readonly tag: string;
  /** How many handshake requests have been created. The count makes their names unique. */
  readonly openings: number;
  /** The transaction id of the next request. */
  readonly xid: number;
  /** The instance id to register with. If it changes, the peer sees a new client. */
  readonly verifier: string;
  readonly client: Client | null;
  readonly session: RequesterSession | null;
  readonly opening: Opening | null;
  /** The earliest time for the next attempt to open a session. */
  readonly openAt: number;
  /** How many attempts to open a session have failed since the peer last accepted a header. */
  readonly attempts: number;
  /** The highest `life` seen in any answer, or -1. It increases when the peer restarts. */
  readonly life: number;
  /** The calls that are waiting for a session or a free slot. */
  readonly queue: readonly PendingCall[];
  /** A lower bound on the deadlines in `queue`. */
  readonly queueDeadlineAt: number;
  /**
   * Calls that are waiting to continue because the peer answered one of their steps with DELAY
   * ("try again later").
   */
  readonly delayed: readonly PendingCall[];
  readonly counters: RequesterCounters;
  readonly closed: boolean;
}

export type RequesterEvent =
  | ({ readonly kind: 'call' } & Omit<PendingCall, 'results' | 'notBefore' | 'mayHaveRun'>)
  | { readonly kind: 'cancel'; readonly id: number; readonly text: string }
  | ({ readonly kind: 'mail'; readonly name: string } & EnvelopeText)
  /** Posting a request failed because its name already holds different content. */
  | { readonly kind: 'conflict'; readonly name: string }
  | { readonly kind: 'timer' }
  | { readonly kind: 'peer-gone'; readonly text: string }
  | { readonly kind: 'close' };

/**
 * I/O that the state machine requests. Effects are carried out in order, and the outbox line of a
 * `record` must be durable before any later `post`.
 */
export type RequesterEffect =
  | { readonly kind: 'post'; readonly name: string; readonly text: string }
  | { readonly kind: 'withdraw'; readonly name: string }
  | { readonly kind: 'record'; readonly line: string }
  | { readonly kind: 'settle'; readonly id: number; readonly outcome: CallOutcome };

/** The random values that a new requester needs. */
export type RequesterRandomValues = Pick<
  RequesterState,
  'seed' | 'tag' | 'verifier' | 'xid' | 'jitter'
>;

export const initialRequester = (random: RequesterRandomValues): RequesterState => ({
  ...random,
  draws: 0,
  jitter: random.jitter === 0 ? 1 : random.jitter,
  openings: 0,
  client: null,
  session: null,
  opening: null,
  openAt: 0,
  attempts: 0,
  life: -1,
  queue: [],
  queueDeadlineAt: Infinity,
  delayed: [],
  counters: { ignored: 0, flagged: 0, repeats: 0 },
  closed: false,
});

export const outstandingIn = ({ session }: RequesterState): Outstanding[] =>
  session?.slots.map(({ out }) => out).filter((out) => out !== null) ?? [];

export const outstandingNamed = ({ session }: RequesterState, name: string): Outstanding | null =>
  session?.slots.find(({ out }) => out?.name === name)?.out ?? null;
