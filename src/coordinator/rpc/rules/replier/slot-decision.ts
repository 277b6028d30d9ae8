/**
 * Evaluates one RPC request against its slot, to decide whether it is new, a retry or invalid. A
 * request consists of a header, which names the slot and a sequence id, and the steps to run.
 * Implements RFC 8881, section 18.46, as a pure function with a fixed order of checks [P-201]. Also
 * used for the dedicated slot that deduplicates session creation.
 *
 * Only two decisions change the slot: `new`, and `retired`, which takes the slot out of use when
 * the session shrinks. No decision depends on the time, or on the request's transaction id (xid) or
 * file name. Sequence ids are compared only for equality, because they wrap around.
 */
import { STATUS, type RpcStatus } from '../status.ts';
import { SEQUENCE_BEFORE_FIRST, successor } from '../sequence.ts';

/** The callee's entry for one slot. */
export interface SlotRecord {
  /** The sequence id of the last admitted request, or 0 before the first. */
  readonly sequence: number;
  /**
   * The state of that request:
   *
   * - free: there is no reply to replay, because the slot is unused or retired. Its sequence id is
   *   kept.
   * - running: admitted, with no outcome yet.
   * - done: `body` is the cached reply.
   * - uncached: done, but the reply was not cached.
   * - in-doubt: a procedure with an external effect (effect class `outside`) did not finish, so the
   *   effect may or may not have happened. The request never runs again.
   */
  readonly state: 'free' | 'running' | 'done' | 'uncached' | 'in-doubt';
  /** The digest of that request's content, or '' if the slot was never used. */
  readonly workDigest: string;
  /** The canonical text of the cached reply body, or '' unless the state is `done`. */
  readonly body: string;
}

export const FREE_SLOT: SlotRecord = {
  sequence: SEQUENCE_BEFORE_FIRST,
  state: 'free',
  workDigest: '',
  body: '',
};

/** The session's current limits. */
export interface SlotLimits {
  /** Limit on the steps of one request, excluding the header. */
  readonly operationsMax: number;
  readonly requestBytesMax: number;
  readonly replyBytesMax: number;
  readonly cachedReplyBytesMax: number;
  /** The size of the slot table. */
  readonly slots: number;
  /** The highest slot that a new request may use. */
  readonly enforcedHighest: number;
}

/** The fields of a request that the decision depends on. */
export interface SlotRequest {
  readonly slot: number;
  readonly sequence: number;
  /** The highest slot on which the caller has an outstanding request. */
  readonly highest: number;
  /** Whether the caller requires the reply to be cached, so that it must fit in the cache. */
  readonly cacheThis: boolean;
  readonly workDigest: string;
  /** The number of steps, excluding the header. */
  readonly operations: number;
  /** The size of the whole encoded request. */
  readonly bytes: number;
  /** A lower bound on the size of the reply, known before execution. */
  readonly replyBytesMin: number;
}

export type SlotDecision =
  /**
   * Execute the request. While it runs, the slot holds `next`, and no other record may be written
   * to it.
   */
  | { readonly kind: 'new'; readonly next: SlotRecord }
  /** Replay the cached body. */
  | { readonly kind: 'replay'; readonly body: string }
  /**
   * The request was already executed, but its reply was not cached. Accept the header, and answer
   * the first step with RETRY_UNCACHED_REP.
   */
  | { readonly kind: 'uncached' }
  /** The original request is still executing: do not answer. */
  | { readonly kind: 'running' }
  /**
   * The request may have been executed: refuse with BADSESSION. DEADSESSION would promise that it
   * was not.
   */
  | { readonly kind: 'in-doubt' }
  /**
   * Refuse with BADSLOT, because the slot is above `enforcedHighest`, and release its cached reply.
   */
  | { readonly kind: 'retired'; readonly next: SlotRecord }
  | { readonly kind: 'refused'; readonly status: RpcStatus };

const refused = (status: RpcStatus): SlotDecision => ({ kind: 'refused', status });

/** Evaluates a request that repeats the slot's last sequence id. */
const evaluateRetry = (record: SlotRecord, request: SlotRequest): SlotDecision => {
  // An unused slot has no request to retry, so its initial sequence id counts as misordered.
  if (record.workDigest === '') return refused(STATUS.SEQ_MISORDERED);
  if (record.workDigest !== request.workDigest) return refused(STATUS.SEQ_FALSE_RETRY);
  switch (record.state) {
    case 'running':
      return { kind: 'running' };
    case 'done':
      return { kind: 'replay', body: record.body };
    case 'uncached':
      return { kind: 'uncached' };
    case 'in-doubt':
      return { kind: 'in-doubt' };
    case 'free':
      // The slot was retired, which happens only after the caller has received the reply. This
      // request is therefore a stale duplicate.
      return refused(STATUS.SEQ_MISORDERED);
  }
};

/**
 * Checks, in order: number of steps, request size, slot range, sequence id, work digest of a retry,
 * enforced highest slot, reply size, cached reply size. A request that passes all is new.
 *
 * `record` is null for a slot that was never granted.
 */
export const evaluateSlotRequest = (
  record: SlotRecord | null,
  limits: SlotLimits,
  request: SlotRequest,
): SlotDecision => {
  if (request.operations > limits.operationsMax) return refused(STATUS.TOO_MANY_OPS);
  if (request.bytes > limits.requestBytesMax) return refused(STATUS.REQ_TOO_BIG);
  if (record === null || request.slot >= limits.slots) return refused(STATUS.BADSLOT);
  if (request.sequence === record.sequence) return evaluateRetry(record, request);
  if (request.sequence !== successor(record.sequence)) return refused(STATUS.SEQ_MISORDERED);
  // A correct caller does not reuse a slot before it has the reply.
  if (record.state === 'running') return refused(STATUS.SEQ_MISORDERED);
  if (record.state === 'in-doubt') return { kind: 'in-doubt' };
  if (request.slot > limits.enforcedHighest) {
    // The session has shrunk and no longer includes this slot. The caller has moved on to the next
    // sequence id, which proves that it received the last reply, so the cached copy can be
    // discarded.
    if (record.state === 'free') return refused(STATUS.BADSLOT);
    return { kind: 'retired', next: { ...record, state: 'free', body: '' } };
  }
  if (request.highest > limits.enforcedHighest) return refused(STATUS.BAD_HIGH_SLOT);
  if (request.replyBytesMin > limits.replyBytesMax) return refused(STATUS.REP_TOO_BIG);
  if (request.cacheThis && request.replyBytesMin > limits.cachedReplyBytesMax)
    return refused(STATUS.REP_TOO_BIG_TO_CACHE);
  return {
    kind: 'new',
    next: {
      sequence: request.sequence,
      state: 'running',
      workDigest: request.workDigest,
      body: '',
    },
  };
};
