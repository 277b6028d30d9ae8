/**
 * Types for the states and variants of the single-slot model, in which a requester (caller) and a
 * replier (callee) face crashes, lost files and reappearing files. restart-model.ts defines the
 * state transitions.
 */
import type {
  SlotLimits,
  SlotRecord,
  SlotRequest,
  SlotDecision,
} from '../../../src/coordinator/rpc/rules/replier/slot-decision.ts';

/**
 * One step of the replier's handling of a request: a durable operation, or the completion of
 * publishing.
 */
export type PlanStep =
  /** Durably records that the request is running. */
  | 'intent'
  /** Stores the completed slot, the reply and the effect in one record. */
  | 'commit'
  /**
   * Stores the completed slot and the reply. The effect is applied later, marked with its request's
   * ID.
   */
  | 'commit-marked'
  | 'apply'
  /** Performs an external effect, which can neither be safely repeated nor detected afterwards. */
  | 'act'
  /** Stores the completed slot and the reply, without the effect. */
  | 'record'
  /** Stores only the slot's sequence number, leaving the rest to a second critical section. */
  | 'move'
  | 'publish'
  /** The publish call returns, after syncing its directory. */
  | 'returned';

export interface Judged {
  readonly verdict: SlotDecision;
  /** A slot record that a broken replier stores even though the decision calls for no change. */
  readonly stored?: SlotRecord;
}

export interface Situation {
  readonly record: SlotRecord;
  readonly limits: SlotLimits;
  readonly request: SlotRequest;
  /** True if the slot's reply is visible, but the call that publishes it has not yet returned. */
  readonly isPublishing: boolean;
}

export interface Variant {
  readonly judge: (situation: Situation) => Judged;
  readonly plan: readonly PlanStep[];
  /**
   * How to handle a duplicate of a running request: leave its file in place (`lie`), remove it, or
   * answer DELAY.
   */
  readonly onRunning: 'lie' | 'drop' | 'delay';
  /**
   * Whether the slot stops appearing as running once a marked effect is committed, before the
   * effect is applied.
   */
  readonly isIdleBeforeApply: boolean;
  readonly foundRunning: 'in-doubt' | 'roll-back' | 'leave';
  readonly afterRestart: 'live' | 'dead' | 'dead-forgotten';
  readonly table: 'durable' | 'volatile-accepted' | 'volatile-refused' | 'cached-only';
  readonly isLifeDurable: boolean;
  readonly areIdsDurable: boolean;
  /**
   * Returns the reply body to cache in a committed record. Broken variants return something other
   * than `body`.
   */
  readonly keptBody: (before: SlotRecord, body: string) => string;
  readonly removesOldReply: boolean;
  /** What the requester compares before it accepts a reply. */
  readonly requesterChecks: 'name' | 'work';
  readonly afterTimeout: 'keep-slot' | 'reuse-slot';
  readonly afterRequesterCrash: 'new-session' | 'outbox' | 'resume';
  /** The sequence number of a fresh slot. Its first request uses the next number. */
  readonly before: number;
  readonly operations: number;
  /**
   * `oversized` is the operation whose request is too large, and `uncached` the one whose reply is
   * not cached. 0 means none.
   */
  readonly oversized: number;
  readonly uncached: number;
  readonly budget: Budget;
}

export interface Budget {
  readonly crashes: number;
  readonly requesterCrashes: number;
  readonly losses: number;
  readonly returns: number;
  readonly giveUps: number;
  readonly expiries: number;
}

/**
 * Packs a session, a request's ordinal within it, and an operation into one number. It is unique,
 * like an RPC transaction ID.
 */
export type Message = number;
export const messageOf = (session: number, ordinal: number, operation: number): Message =>
  (session << 8) | (ordinal << 4) | operation;
export const sessionOf = (message: Message): number => message >> 8;
export const ordinalOf = (message: Message): number => (message >> 4) & 15;
export const operationOf = (message: Message): number => message & 15;
export const digestOf = (message: Message): string => `d${operationOf(message)}`;

export interface ReplyFile {
  /**
   * The call that this reply answers. The operation appears only in the file's contents, not in its
   * name.
   */
  readonly message: Message;
  readonly body: string;
}

export interface RefusalFile {
  readonly message: Message;
  readonly status: string;
}

export interface Task {
  readonly message: Message;
  /** The index of the next step in the variant's `plan`. */
  readonly step: number;
  readonly body: string;
}

export interface ModelSession {
  readonly state: 'live' | 'dead' | 'gone';
  /** The in-memory record, against which the replier evaluates requests. */
  readonly slot: SlotRecord;
  /** The durable record, which survives a crash. */
  readonly disk: SlotRecord;
}

export interface World {
  // The requester's state.
  readonly session: number;
  readonly ordinal: number;
  /** The outstanding operation, or 0 if there is none. */
  readonly out: number;
  readonly next: number;
  /** Per operation: `-` open, `o` replied, `e` executed but the reply is lost, `u` unknown, `n` not executed. */
  readonly outcomes: string;
  readonly needsSession: boolean;
  // The shared directory.
  readonly calls: readonly Message[];
  readonly sent: readonly Message[];
  readonly replies: readonly ReplyFile[];
  readonly refusals: readonly RefusalFile[];
  // The replier's state.
  readonly phase: 'serving' | 'down' | 'raised' | 'redoing';
  readonly life: number;
  readonly sessionsMade: number;
  readonly sessions: readonly ModelSession[];
  readonly tasks: readonly Task[];
  /** Requests whose effects are committed, but not yet known to be applied. */
  readonly journal: readonly Message[];
  /** Times each operation took effect. */
  readonly effects: readonly number[];
  // Ghost variables, which only the invariant checks read.
  readonly highestGiven: number;
  readonly lastLife: number;
  /** First body that was published for each request. */
  readonly published: readonly ReplyFile[];
  // The remaining fault budget.
  readonly left: Budget;
}

const recordText = ({ sequence, state, workDigest, body }: SlotRecord): string =>
  `${sequence}${state}${workDigest}=${body}`;

/**
 * Memoizes the serialization of each part of a state, because most transitions leave most parts
 * unchanged.
 */
const remembered = <T extends object>(textOf: (part: T) => string): ((part: T) => string) => {
  const texts = new WeakMap<T, string>();
  return (part) => {
    const known = texts.get(part);
    if (known !== undefined) return known;
    const text = textOf(part);
    texts.set(part, text);
    return text;
  };
};

const sessionsText = remembered((sessions: readonly ModelSession[]) =>
  sessions.map(({ state, slot, disk }) => `${state}${recordText(slot)}/${recordText(disk)}`).join(),
);

const filesText = remembered((files: readonly ReplyFile[]) =>
  files.map(({ message, body }) => `${message}=${body}`).join(),
);

const budgetText = remembered((left: Budget) => Object.values(left).join(''));

export const keyOf = (world: World): string => {
  const requester = `${world.session}.${world.ordinal}.${world.out}.${world.next}.${world.needsSession}`;
  const folder = `${world.calls.join()}|${world.sent.join()}|${filesText(world.replies)}`;
  const refusals = world.refusals.map(({ message, status }) => `${message}${status}`).join();
  const tasks = world.tasks.map(({ message, step, body }) => `${message}.${step}${body}`).join();
  const replier = `${world.phase}${world.life}.${world.sessionsMade}${sessionsText(world.sessions)}`;
  const durable = `${world.journal.join()}|${world.effects.join('')}`;
  const ghosts = `${world.highestGiven}.${world.lastLife}|${filesText(world.published)}`;
  return `${requester}${world.outcomes}|${folder}|${refusals}|${replier}|${tasks}|${durable}|${ghosts}|${budgetText(world.left)}`;
};

export const LIMITS: SlotLimits = {
  operationsMax: 8,
  requestBytesMax: 1000,
  replyBytesMax: 1000,
  cachedReplyBytesMax: 1000,
  slots: 1,
  enforcedHighest: 0,
};
