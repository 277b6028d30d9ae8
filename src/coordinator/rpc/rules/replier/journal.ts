/**
 * The format of the journal in which an RPC callee stores its table of clients (registered callers)
 * and sessions. Each commit is one JSON line that includes its own digest. A snapshot line holds
 * the whole table, except for non-persistent sessions, and supersedes all earlier lines.
 * recovery.ts reads the lines back.
 *
 * Each commit lists the ids and procedures that it touches (its scope), and repeats the scope of
 * the previous line. If a line is damaged, the next one therefore shows what was lost. The digest
 * detects corruption but not forgery: writers to the journal are trusted.
 */
import { sealText } from '../../../../base/records/envelope.ts';
import { CALL_COMMIT } from '../../../../base/records/generated/call-commit.ts';
import { CALL_SNAPSHOT } from '../../../../base/records/generated/call-snapshot.ts';
import type { CallTable, CallTableChange } from './table.ts';

/** The clients, sessions and procedures that a line changes. */
export interface LineScope {
  readonly clients: readonly string[];
  readonly sessions: readonly string[];
  /**
   * The procedures whose state the line changes. Only procedures of the effect class `journal` keep
   * state here (docs/reference/calls.md#effect-classes).
   */
  readonly procedures: readonly string[];
}

export const EMPTY_SCOPE: LineScope = { clients: [], sessions: [], procedures: [] };

/** The number and scope of the last line written, which the next line repeats. */
export interface JournalPosition {
  readonly number: number;
  readonly scope: LineScope;
}

export const JOURNAL_START: JournalPosition = { number: 0, scope: EMPTY_SCOPE };

export interface JournalLine {
  readonly line: string;
  readonly position: JournalPosition;
}

export const scopeOfChanges = (changes: readonly CallTableChange[]): LineScope => {
  const clients = new Set<string>();
  const sessions = new Set<string>();
  const procedures = new Set<string>();
  for (const change of changes) {
    switch (change.kind) {
      case 'client':
        clients.add(change.client.clientId);
        break;
      case 'client-gone':
        clients.add(change.clientId);
        break;
      case 'session':
        sessions.add(change.record.session);
        break;
      case 'session-gone':
      case 'slot':
        sessions.add(change.session);
        break;
      case 'effect':
        procedures.add(change.procedure);
        break;
      // These changes track the external effects of `marked` procedures. Such effects are stored
      // and checked outside the journal, so they are not part of the scope.
      case 'pending':
      case 'applied':
        break;
    }
  }
  return { clients: [...clients], sessions: [...sessions], procedures: [...procedures] };
};

/**
 * Serializes one commit: the durable changes of all requests that finished in one event loop turn.
 */
export const commitLine = (
  before: JournalPosition,
  changes: readonly CallTableChange[],
): JournalLine => {
  const position = { number: before.number + 1, scope: scopeOfChanges(changes) };
  const line = sealText({
    schema: CALL_COMMIT.schema,
    number: position.number,
    scope: position.scope,
    previous: before,
    changes,
  });
  return { line, position };
};

/**
 * Serializes the whole table. Every durable field must be included, because compaction replaces the
 * entire journal with this line.
 */
export const snapshotLine = (before: JournalPosition, table: CallTable): JournalLine => {
  const position = { number: before.number + 1, scope: EMPTY_SCOPE };
  const line = sealText({
    schema: CALL_SNAPSHOT.schema,
    number: position.number,
    life: table.life,
    clientsMade: table.clientsMade,
    sessionsMade: table.sessionsMade,
    clients: [...table.clients.values()],
    sessions: [...table.sessions.values()]
      .filter(({ record }) => record.persistent)
      .map(({ record, slots }) => ({ record, slots })),
    states: [...table.states].map(([procedure, value]) => ({ procedure, state: { value } })),
    pending: [...table.pending.values()],
  });
  return { line, position };
};

/** A journal below this size is never compacted. */
export const COMPACTION_BYTES_MIN = 1024 * 1024;
const COMPACTION_FACTOR = 4;

/** The size at which the journal is compacted. It can exceed this by one group of commits. */
export const compactionBound = (snapshotBytes: number): number =>
  Math.max(COMPACTION_BYTES_MIN, COMPACTION_FACTOR * snapshotBytes);
