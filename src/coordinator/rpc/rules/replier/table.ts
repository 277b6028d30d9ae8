/**
 * The table of clients (registered callers), sessions and slots that a replier (the callee side of
 * RPC) maintains, and the changes that modify it.
 *
 * The table is the last snapshot plus all later commits. A request's changes share one commit, so
 * its sequence id, effect and reply become durable together or not at all. execution.ts decides
 * which changes a request makes, and coordinator/rpc/journal.ts stores them.
 *
 * The table also holds data for two effect classes of procedures
 * (docs/reference/calls.md#effect-classes): the state of each `journal` procedure, and the external
 * effects that `marked` procedures have committed but may not have applied yet.
 *
 * The table is modified in place, because a copy per call would be too slow.
 */
import { check } from '../../../../base/errors/assert.ts';
import type { Principal } from '../envelope.ts';
import { FREE_SLOT, type SlotLimits, type SlotRecord } from './slot-decision.ts';

/** The limits negotiated when a session is created. They never increase. */
export type SessionLimits = Omit<SlotLimits, 'enforcedHighest'>;

export interface ClientRecord {
  /**
   * 16 hex digits: 8 for the table's `life`, which increases at each restart, and 8 for a
   * counter. An id is therefore never reused.
   */
  readonly clientId: string;
  /** The caller's stable name, which stays the same when it restarts. */
  readonly owner: string;
  /** A random value that changes when the calling process restarts. */
  readonly verifier: string;
  readonly principal: Principal;
  /** Whether the client has ever created a session, which completes its registration. */
  readonly confirmed: boolean;
  /** The dedicated slot that deduplicates this client's CREATE_SESSION requests. */
  readonly creation: SlotRecord;
}

export interface SessionRecord {
  /** 32 hex digits: the table's `life` (8), a counter (8) and a random part (16). */
  readonly session: string;
  readonly clientId: string;
  /** The only endpoint that may use this session. */
  readonly requester: string;
  /** Whether the session is written to the journal, so that it survives a restart. */
  readonly persistent: boolean;
  readonly limits: SessionLimits;
  /** The highest slot that new requests may use. */
  readonly enforcedHighest: number;
  /** The highest slot that the caller is asked to use. It is enforced once acknowledged. */
  readonly targetHighest: number;
  /** Counts the changes to `targetHighest`, so that the caller can tell which is the latest. */
  readonly resizeGeneration: number;
  /** The latest `resizeGeneration` that the caller has acknowledged. */
  readonly acknowledgedGeneration: number;
  /** In a dead session, retries are answered and new requests get DEADSESSION. */
  readonly dead: boolean;
}

export interface SessionEntry {
  record: SessionRecord;
  /** One record per slot ever granted, so that no sequence id is forgotten. */
  readonly slots: SlotRecord[];
}

/** A `marked` effect that is committed but not yet known to be applied. */
export interface PendingEffect {
  /** The unique id of the step that produced the effect. */
  readonly mark: string;
  readonly procedure: string;
  readonly effect: object;
}

export interface CallTable {
  /**
   * Numbers the replier's lives: it increases each time the journal is opened, and is durable
   * before any call is read. Other files also call it the journal generation.
   */
  life: number;
  /** Counts the clients created, for their ids. `sessionsMade` does the same for sessions. */
  clientsMade: number;
  sessionsMade: number;
  readonly clients: Map<string, ClientRecord>;
  readonly sessions: Map<string, SessionEntry>;
  /** The total size of all cached replies. */
  cachedBytes: number;
  /** The JSON state of each `journal` procedure, by name. */
  readonly states: Map<string, unknown>;
  /**
   * The pending effects by mark. After a restart they are applied before their requests are
   * answered.
   */
  readonly pending: Map<string, PendingEffect>;
}

export const emptyTable = (life: number): CallTable => ({
  life,
  clientsMade: 0,
  sessionsMade: 0,
  clients: new Map(),
  sessions: new Map(),
  cachedBytes: 0,
  states: new Map(),
  pending: new Map(),
});

/** Computes the total size of the cached replies. */
export const cachedBytesOf = (sessions: Iterable<SessionEntry>): number => {
  let bytes = 0;
  for (const { slots } of sessions) for (const { body } of slots) bytes += Buffer.byteLength(body);
  return bytes;
};

/** One change to the table. The order within a commit matters. */
export type CallTableChange =
  | { readonly kind: 'client'; readonly client: ClientRecord }
  | { readonly kind: 'client-gone'; readonly clientId: string }
  | { readonly kind: 'session'; readonly record: SessionRecord }
  | { readonly kind: 'session-gone'; readonly session: string }
  | {
      readonly kind: 'slot';
      readonly session: string;
      readonly slot: number;
      readonly record: SlotRecord;
    }
  /** An effect of a `journal` procedure, which is passed to its reducer. */
  | { readonly kind: 'effect'; readonly procedure: string; readonly effect: unknown }
  /** A `marked` effect is committed, and has yet to be applied. */
  | { readonly kind: 'pending'; readonly pending: PendingEffect }
  /** The pending effect with this mark has been applied. */
  | { readonly kind: 'applied'; readonly mark: string };

/** Applies an effect to the state of the named `journal` procedure. */
export type EffectReducer = (procedure: string, state: unknown, effect: unknown) => unknown;

const putSession = (table: CallTable, record: SessionRecord): void => {
  const before = table.sessions.get(record.session);
  if (before === undefined) {
    table.sessionsMade += 1;
    const slots = Array.from({ length: record.limits.slots }, () => FREE_SLOT);
    table.sessions.set(record.session, { record, slots });
    return;
  }
  check(
    before.slots.length === record.limits.slots,
    'the negotiated limit on concurrent calls must not change',
  );
  before.record = record;
};

const putSlot = (table: CallTable, change: Extract<CallTableChange, { kind: 'slot' }>): void => {
  const entry = table.sessions.get(change.session);
  // The session may have been destroyed by force while the request ran.
  if (entry === undefined) return;
  check(
    change.slot < entry.slots.length,
    'the slot number of a call must be within the session limit',
  );
  const before = entry.slots[change.slot]?.body ?? '';
  table.cachedBytes += Buffer.byteLength(change.record.body) - Buffer.byteLength(before);
  entry.slots[change.slot] = change.record;
};

const dropSession = (table: CallTable, session: string): void => {
  const entry = table.sessions.get(session);
  if (entry === undefined) return;
  table.cachedBytes -= cachedBytesOf([entry]);
  table.sessions.delete(session);
};

export const applyChange = (
  table: CallTable,
  change: CallTableChange,
  reduce: EffectReducer,
): void => {
  switch (change.kind) {
    case 'client':
      if (!table.clients.has(change.client.clientId)) table.clientsMade += 1;
      table.clients.set(change.client.clientId, change.client);
      return;
    case 'client-gone':
      table.clients.delete(change.clientId);
      return;
    case 'session':
      putSession(table, change.record);
      return;
    case 'session-gone':
      dropSession(table, change.session);
      return;
    case 'slot':
      putSlot(table, change);
      return;
    case 'effect': {
      const before = table.states.get(change.procedure);
      table.states.set(change.procedure, reduce(change.procedure, before, change.effect));
      return;
    }
    case 'pending':
      table.pending.set(change.pending.mark, change.pending);
      return;
    case 'applied':
      table.pending.delete(change.mark);
  }
};

/** Modifies `table` in place and returns it. */
export const applyChanges = (
  table: CallTable,
  changes: readonly CallTableChange[],
  reduce: EffectReducer,
): CallTable => {
  for (const change of changes) applyChange(table, change, reduce);
  return table;
};
