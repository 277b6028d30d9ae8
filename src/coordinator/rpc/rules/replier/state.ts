/**
 * The state of a replier (the callee side of RPC), and the types shared by the files in this
 * directory. As in NFSv4.1, a client is a registered caller. It has sessions, which expire unless
 * it renews its lease. `journal`, `marked` and `outside` are the effect classes of procedures
 * (docs/reference/calls.md#effect-classes).
 *
 * The functions in this directory modify the state in place, and return the changes that must be
 * written to the journal, the replier's durable log. They are deterministic: time, randomness and
 * the results of procedures are passed as arguments. Their driver, coordinator/rpc/replier.ts, must
 * follow these rules:
 *
 * - Publish an answer only when its changes and those of all earlier answers are durable. This
 *   applies even to an answer without changes, because it may repeat a cached result that is not
 *   yet durable.
 * - Commit the changes of one answer atomically. If that fails, discard the state and recover it
 *   from the journal.
 * - Apply `marked` effects (`table.pending`) after their commit and before their answer.
 */
import type { MailReading } from '../../../../base/ports/mail.ts';
import type {
  CallStep,
  UnsealedCall,
  Principal,
  Reply,
  ReplyBody,
  StepResult,
  SlotAddress,
} from '../envelope.ts';
import type { SlotRecord } from './slot-decision.ts';
import type { Mark, Procedure } from '../procedure.ts';
import {
  applyChanges,
  type CallTable,
  type CallTableChange,
  type EffectReducer,
  type SessionLimits,
} from './table.ts';
import type { Authenticated } from '../authentication.ts';

/** The parts of a procedure that are needed to validate a call before running it. */
export type ProcedureShape = Pick<Procedure, 'effect' | 'checkArguments' | 'resultBytesMin'>;

/**
 * The replier's limits. The inherited fields cap what a session may negotiate. A request larger
 * than `requestBytesMax` is never read. `replyBytesMax` applies only to a reply's body.
 */
export interface ReplierLimits extends Omit<SessionLimits, 'slots'> {
  /** Limit on the slots of one session. */
  readonly slotsMax: number;
  readonly clientsMax: number;
  readonly sessionsPerClientMax: number;
  /** Limit on the slots of all sessions together. Each session keeps at least one. */
  readonly slotBudget: number;
  /** How long a client's lease lasts after its latest request. */
  readonly leaseMs: number;
  /** Extra time after a lease expires, before the client is removed. */
  readonly graceMs: number;
  /**
   * What becomes of persistent sessions when the replier restarts. With `reanimate`, they continue.
   * With `dead`, retries still get their cached replies, but new requests get DEADSESSION.
   */
  readonly afterRestart: 'reanimate' | 'dead';
}

export interface ReplierRules extends ReplierLimits {
  /** The epoch of the job. */
  readonly epoch: string;
  readonly endpoint: string;
  /** Whether there is a journal, so that sessions can be persistent. */
  readonly persistent: boolean;
  /** Looks up a procedure by name. Returns null if it is not registered. */
  readonly shape: (procedure: string) => ProcedureShape | null;
  readonly reduce: EffectReducer;
  /** Authenticates a call that arrived from the endpoint `from`. */
  readonly authenticate: (call: UnsealedCall, from: string) => Authenticated;
  /** Returns 16 random hex digits. */
  readonly random: () => string;
}

/** Programs read these through `calls.statistics()`. */
export interface ReplierCounters {
  /** Messages that were not answered because they are not calls to this replier in this job. */
  noise: number;
  /** Refusals that were suppressed because their sender had too many. */
  unanswered: number;
  /** Retries that were answered from their slots instead of being executed again. */
  replayed: number;
}

/** The part of a session's state that is kept only in memory. */
export interface LiveSession {
  usedAtMs: number;
  /**
   * The highest slot to which the session may grow, as last set by `setTarget`. A restart resets
   * it.
   */
  growthCeiling: number;
  /** The requests that are executing, by slot number. */
  readonly runs: Map<number, RequestRun>;
}

export interface ReplierState {
  readonly rules: ReplierRules;
  readonly table: CallTable;
  /** The time of each client's last lease renewal, on this process's monotonic clock. */
  readonly leases: Map<string, number>;
  /** The in-memory state of each session, by session id. */
  readonly live: Map<string, LiveSession>;
  /**
   * For each sender, the names of the published refusals that are not tied to a slot in one of its
   * sessions.
   */
  readonly strayRefusals: Map<string, Set<string>>;
  readonly counters: ReplierCounters;
  /** While true, requests for new sessions get DELAY. Only the conformance tests set it. */
  isDelaying: boolean;
}

/** The call that an answer is for. */
export interface Addressee {
  readonly from: string;
  /** The call's message name. */
  readonly name: string;
  /** The call's ONC RPC transaction id, which the answer repeats. */
  readonly xid: number;
  /** The digest of the call's content, which the answer repeats. It is '' if unreadable. */
  readonly workDigest: string;
}

/** A request that is executing, either in a session's slot or outside any session. */
export interface RequestRun extends Addressee {
  readonly principal: Principal;
  /** Null for a request outside any session. */
  readonly address: SlotAddress | null;
  /** The highest slot on which the caller has an outstanding request. */
  readonly highest: number;
  /** Whether the caller requires the reply to be cached, so that it must fit in the cache. */
  readonly cacheThis: boolean;
  /** The number of the latest change to the session's slot limit that the caller has seen. */
  readonly acknowledgedGeneration: number;
  /**
   * The operations that the request asks for, excluding the header that names its session and slot.
   */
  readonly steps: readonly CallStep[];
  readonly results: StepResult[];
  /**
   * The changes that this request has made so far. They are already applied to the table, and are
   * committed together with the reply when the request finishes.
   */
  readonly changes: CallTableChange[];
  /**
   * The effects that `marked` steps have prepared. Unlike `changes`, they are not added to the
   * table until the request finishes.
   */
  readonly prepared: CallTableChange[];
  /** The sessions that this request has ended so far. */
  readonly gone: GoneSession[];
  /** The size of the reply's body so far. */
  bytes: number;
  /** True once no more steps will run, because the last one has run or one has failed. */
  hasEnded: boolean;
  /**
   * True once a `journal` step or a step that manages sessions has run. These modify the table
   * immediately, so the request must then finish synchronously, before other requests can see its
   * uncommitted changes.
   */
  mustFinishSynchronously: boolean;
  /** An `outside` step has begun. */
  hasStartedOutsideStep: boolean;
  /**
   * The slot's previous record, if the slot was durably marked as running for an `outside` step.
   */
  before: SlotRecord | null;
}

/** A session that has ended, and whose messages can be removed. */
export interface GoneSession {
  readonly session: string;
  readonly requester: string;
}

/** A reply without its signature (`verifier`) and digest, which the driver adds. */
export type ReplyFields = Omit<Reply, 'digest' | 'verifier' | 'body'> & {
  readonly body: ReplyBody | null;
};

/**
 * An answer to publish, but only after its `changes` and those of all earlier answers are durable.
 */
export interface ReplierAnswer {
  /** A reply completes its request. A refusal does not, and has a separate file name. */
  readonly as: 'reply' | 'refusal';
  readonly to: string;
  /** The message name of the call that this answers. */
  readonly name: string;
  readonly reply: ReplyFields;
  readonly changes: readonly CallTableChange[];
  /** The sessions that `changes` end. Their messages are removed when the answer is published. */
  readonly gone: readonly GoneSession[];
  /** The call's file may still be incomplete, so reread it before publishing this refusal. */
  readonly mayGrow: boolean;
}

export type AdmissionDecision =
  /** Do not answer. Quarantine or remove the message. */
  | { readonly kind: 'noise'; readonly reason: string }
  /** Do not answer yet: the request is executing, or its effect is being applied. */
  | { readonly kind: 'silent'; readonly reason: string }
  /** Answer without executing anything more. `isCached` is true if a cached reply is replayed. */
  | { readonly kind: 'answer'; readonly answer: ReplierAnswer; readonly isCached?: boolean }
  /**
   * Execute the request, using `nextStep` in execution.ts. If it has an `outside` step, `intent`
   * holds the change that marks its slot as running, which must be durable before the first step
   * starts.
   */
  | {
      readonly kind: 'execute';
      readonly run: RequestRun;
      readonly intent: readonly CallTableChange[];
    };

/** An incoming message that has not been validated yet. */
export interface Arrival {
  /** The endpoint that the call arrived from. */
  readonly from: string;
  readonly name: string;
  readonly mail: Extract<MailReading, { kind: 'text' | 'too-large' }>;
}

/** A step that the driver has to run. */
export interface StepToRun {
  readonly procedure: string;
  readonly effect: Procedure['effect'];
  readonly args: object;
  /** The unique id of this step, which a `marked` procedure stores with its external effect. */
  readonly mark: Mark;
}

export const newReplierState = (table: CallTable, rules: ReplierRules): ReplierState => ({
  rules,
  table,
  leases: new Map(),
  live: new Map(),
  strayRefusals: new Map(),
  counters: { noise: 0, unanswered: 0, replayed: 0 },
  isDelaying: false,
});

export const liveSession = (state: ReplierState, session: string): LiveSession => {
  const known = state.live.get(session);
  if (known !== undefined) return known;
  const created: LiveSession = {
    usedAtMs: 0,
    growthCeiling: Infinity,
    runs: new Map(),
  };
  state.live.set(session, created);
  return created;
};

/**
 * Applies changes to the table, and returns those that must be written to the journal, if there is
 * one. That includes all changes except those to non-persistent sessions and their slots.
 */
export const applyAndCollect = (
  state: ReplierState,
  changes: readonly CallTableChange[],
): readonly CallTableChange[] => {
  const durable = state.rules.persistent
    ? changes.filter((change) => isDurable(state, change))
    : [];
  applyChanges(state.table, changes, state.rules.reduce);
  return durable;
};

const isDurable = (state: ReplierState, change: CallTableChange): boolean => {
  switch (change.kind) {
    case 'session':
      return change.record.persistent;
    case 'slot':
    case 'session-gone':
      return state.table.sessions.get(change.session)?.record.persistent ?? false;
    default:
      return true;
  }
};

export const sessionsOf = (state: ReplierState, clientId: string): string[] =>
  [...state.table.sessions.values()]
    .filter(({ record }) => record.clientId === clientId)
    .map(({ record }) => record.session);

/**
 * Whether a `marked` effect is committed but not yet applied. `name` is either a session id, to
 * check all of that session's requests, or the message name of one request.
 */
export const isApplyingFor = ({ table: { pending } }: ReplierState, name: string): boolean =>
  pending.size > 0 && [...pending.keys()].some((mark) => mark.startsWith(`${name}.`));

/**
 * Whether one of the session's requests is executing, or has an effect that is still being applied.
 * Such a session must not expire or be evicted.
 */
export const isSessionBusy = (state: ReplierState, session: string): boolean =>
  (state.live.get(session)?.runs.size ?? 0) > 0 || isApplyingFor(state, session);
