/**
 * Rebuilds an RPC callee's table of clients (registered callers) and sessions by replaying its
 * journal [P-216]. A line is either a commit or a snapshot of the whole table. Each commit records
 * its scope: the clients, sessions and procedures that it changes. It also repeats the scope of the
 * previous line, so the scope of a damaged line can usually be read from the next.
 *
 * Damage is handled as follows:
 * - A last line without a newline was never committed, and is ignored.
 * - The sessions and clients that a damaged line changed are dropped, and listed in the report.
 * - Recovery fails if a damaged line changed a procedure's state, or if its scope is unknown.
 *   Continuing could produce a state that never existed.
 * - An unknown scope is tolerated at the very end of the journal, because a line there may be an
 *   interrupted write that was never acknowledged. All clients and sessions are then dropped, and
 *   the procedures' states are retained.
 * - A damaged snapshot is harmless as long as the lines that it replaced still exist.
 */
import { parseSealedRecord } from '../../../../base/records/envelope.ts';
import { CALL_COMMIT, type CallCommit } from '../../../../base/records/generated/call-commit.ts';
import {
  CALL_SNAPSHOT,
  type CallSnapshot,
} from '../../../../base/records/generated/call-snapshot.ts';
import {
  JOURNAL_START,
  EMPTY_SCOPE,
  scopeOfChanges,
  type JournalPosition,
  type LineScope,
} from './journal.ts';
import {
  applyChange,
  emptyTable,
  cachedBytesOf,
  type CallTable,
  type CallTableChange,
  type EffectReducer,
  applyChanges,
} from './table.ts';
import type { JournalContents } from '../../../../base/ports/journal.ts';
import { callForeign } from '../../../../base/errors/expected-failures.ts';
import { parseJson } from '../../../../base/strings/json.ts';
import { liveSession, newReplierState, type ReplierRules, type ReplierState } from './state.ts';

export interface DamagedLine {
  /** The line number, counted from 1 across all of the journal's files. */
  readonly line: number;
  readonly reason: string;
  readonly text: string;
}

export interface RecoveryReport {
  /** Whether the last line had no newline and was ignored. */
  readonly isCut: boolean;
  readonly damaged: readonly DamagedLine[];
  readonly lostSessions: readonly string[];
  readonly lostClients: readonly string[];
}

export type JournalRecovery =
  | {
      readonly kind: 'recovered';
      readonly table: CallTable;
      /** The position of the last line, counting damaged ones. */
      readonly position: JournalPosition;
      readonly report: RecoveryReport;
    }
  | { readonly kind: 'refused'; readonly reason: string; readonly damaged: readonly DamagedLine[] };

export interface RecoveryOptions {
  /**
   * How many times the journal has been opened, including this time. Each snapshot records its
   * writer's `life`, so recovery expects to find only lower numbers. Any other number means that a
   * second process has opened the journal in the meantime.
   */
  readonly life: number;
  readonly reduce: EffectReducer;
}

/** A record parsed from the journal. `line` is its line number. */
type ParsedRecord =
  | { readonly kind: 'snapshot'; readonly line: number; readonly value: CallSnapshot }
  | { readonly kind: 'commit'; readonly line: number; readonly value: CallCommit }
  | ({ readonly kind: 'damaged' } & DamagedLine);

const SNAPSHOT_PREFIX = `{"schema":"${CALL_SNAPSHOT.schema}"`;
/** Matches the position at which a commit or snapshot record starts. */
const RECORD_START = new RegExp(
  `(?=\\{"schema":"(?:${CALL_COMMIT.schema}|${CALL_SNAPSHOT.schema})")`,
);

const parseLine = (text: string, line: number): ParsedRecord => {
  if (text.startsWith(SNAPSHOT_PREFIX)) {
    const opened = parseSealedRecord(text, CALL_SNAPSHOT);
    if (opened.ok) return { kind: 'snapshot', line, value: opened.value };
    return { kind: 'damaged', line, reason: opened.reason, text };
  }
  const opened = parseSealedRecord(text, CALL_COMMIT);
  if (opened.ok) return { kind: 'commit', line, value: opened.value };
  return { kind: 'damaged', line, reason: opened.reason, text };
};

/**
 * Parses a line. If it is invalid, it may be two records joined by a corrupted newline, so try
 * splitting it. Each part is verified by its own digest.
 */
const parseRecords = (text: string, line: number): ParsedRecord[] => {
  const parsed = parseLine(text, line);
  if (parsed.kind !== 'damaged') return [parsed];
  const pieces = text.split(RECORD_START).filter((piece) => piece !== '');
  if (pieces.length < 2) return [parsed];
  return pieces.map((piece, index) => {
    // Every piece but the last may end with the corrupted newline, so try it without that byte.
    const withoutLastCharacter = parseLine(piece.slice(0, -1), line);
    return index < pieces.length - 1 && withoutLastCharacter.kind !== 'damaged'
      ? withoutLastCharacter
      : parseLine(piece, line);
  });
};

const CHANGE_KINDS: ReadonlySet<unknown> = new Set([
  'client',
  'client-gone',
  'session',
  'session-gone',
  'slot',
  'effect',
  'pending',
  'applied',
] satisfies CallTableChange['kind'][]);

const isStringArray = (value: unknown): value is string[] =>
  Array.isArray(value) && value.every((entry) => typeof entry === 'string');

const sameScope = (a: LineScope, b: LineScope): boolean => JSON.stringify(a) === JSON.stringify(b);

/**
 * Reads the number and scope of a damaged line, ignoring its digest. Returns null unless the
 * recorded scope equals the scope computed from the line's changes. If they agree, the scope can be
 * trusted, because damage in one spot cannot alter both consistently.
 */
const readLeniently = (text: string): JournalPosition | null => {
  const line = (parseJson(text) ?? {}) as {
    number?: unknown;
    scope?: LineScope | null;
    changes?: unknown;
  };
  const { number, scope } = line;
  if (typeof number !== 'number' || !Array.isArray(line.changes) || !scope) return null;
  if (
    !isStringArray(scope.clients) ||
    !isStringArray(scope.sessions) ||
    !isStringArray(scope.procedures)
  )
    return null;
  const changes = line.changes as CallTableChange[];
  if (!changes.every((change: CallTableChange | null) => CHANGE_KINDS.has(change?.kind)))
    return null;
  // A damaged change can have any shape, so `scopeOfChanges` may throw.
  const isSame = callForeign(() => sameScope(scopeOfChanges(changes), scope)).value;
  return isSame === true ? { number, scope } : null;
};

/** The number field at the start of a line, or null. */
const numberOf = (text: string): number | null => {
  const found = /^\{"schema":"[a-z0-9-]+","number":([0-9]{1,16}),/.exec(text);
  return found === null ? null : Number(found[1]);
};

/** The state of one recovery. Use each instance once. */
class JournalReplay {
  private table: CallTable;
  private position: JournalPosition = JOURNAL_START;
  /**
   * The damaged lines since the last valid commit. They are handled at the next valid commit, which
   * repeats the scope of the line before it.
   */
  private gap: DamagedLine[] = [];
  private readonly damaged: DamagedLine[] = [];
  private readonly lostSessions = new Set<string>();
  private readonly lostClients = new Set<string>();
  private readonly options: RecoveryOptions;

  constructor(options: RecoveryOptions) {
    this.options = options;
    this.table = emptyTable(options.life);
  }

  recover(input: JournalContents): JournalRecovery {
    const texts = input.isCut ? input.lines.slice(0, -1) : input.lines;
    const records = recordsSinceSnapshot(texts);
    for (const parsed of records) {
      const refusal = this.replayRecord(parsed);
      if (refusal !== null) return this.refused(refusal);
    }
    const refusal = this.closeFinalGap();
    if (refusal !== null) return this.refused(refusal);
    this.dropLost();
    return {
      kind: 'recovered',
      table: this.table,
      position: this.position,
      report: {
        isCut: input.isCut,
        damaged: this.damaged,
        lostSessions: [...this.lostSessions],
        lostClients: [...this.lostClients],
      },
    };
  }

  /** Processes one line. Returns the reason if recovery must fail, otherwise null. */
  private replayRecord(parsed: ParsedRecord): string | null {
    switch (parsed.kind) {
      case 'damaged': {
        const { line, reason, text } = parsed;
        this.gap.push({ line, reason, text });
        return null;
      }
      case 'snapshot': {
        // A snapshot supersedes all earlier lines, including damaged ones.
        const { life } = parsed.value;
        if (life >= this.options.life)
          return (
            `a second process is writing to it (see line ${parsed.line}). Stop that ` +
            'process first'
          );
        this.table = tableOf(parsed.value, this.options.life);
        this.position = { number: parsed.value.number, scope: EMPTY_SCOPE };
        return null;
      }
      case 'commit':
        return this.closeGap(parsed.value, parsed.line) ?? this.apply(parsed.value);
    }
  }

  /**
   * Accounts for the damaged or missing lines between the last valid line and this commit. Returns
   * the reason if recovery must fail, otherwise null.
   */
  private closeGap(commit: CallCommit, line: number): string | null {
    const { gap } = this;
    this.gap = [];
    this.damaged.push(...gap);
    const expectedNumber = this.position.number + 1;
    if (commit.number < expectedNumber)
      return (
        `two processes appear to have written to it (entry ${commit.number} on line ` +
        `${line} comes after entry ${this.position.number})`
      );
    if (commit.previous.number !== commit.number - 1)
      return `line ${line} is corrupt (its entry numbers are not consecutive)`;
    const where = gap[0] === undefined ? `before line ${line}` : `at line ${gap[0].line}`;
    if (commit.number === expectedNumber)
      return sameScope(commit.previous.scope, this.position.scope)
        ? null
        : `two processes appear to have written to it (line ${line} does not continue ` +
            'from the entry before it)';
    const scopesByNumber = new Map<number, LineScope>();
    for (const { text } of gap) {
      const read = readLeniently(text);
      if (read !== null) scopesByNumber.set(read.number, read.scope);
    }
    scopesByNumber.set(commit.previous.number, commit.previous.scope);
    for (let number = expectedNumber; number < commit.number; number += 1) {
      const scope = scopesByNumber.get(number);
      if (scope === undefined) return `entry ${number} ${where} is missing or unreadable`;
      const refusal = this.markLost(scope, `entry ${number} ${where}`);
      if (refusal !== null) return refusal;
    }
    return null;
  }

  /**
   * Marks the sessions and clients that a damaged line changed as lost. If the line changed a
   * procedure's state, recovery must fail instead, and this returns the error message. `where`
   * names the line for that message, as in "entry 7 at line 3".
   */
  private markLost(scope: LineScope, where: string): string | null {
    if (scope.procedures.length > 0)
      return (
        `the state of procedure '${scope.procedures.join("', '")}' cannot be rebuilt ` +
        `(${where} is damaged or missing)`
      );
    for (const session of scope.sessions) this.lostSessions.add(session);
    for (const client of scope.clients) this.lostClients.add(client);
    return null;
  }

  private apply(commit: CallCommit): null {
    for (const change of commit.changes)
      if (!this.isLost(change)) applyChange(this.table, change, this.options.reduce);
    this.position = { number: commit.number, scope: commit.scope };
    return null;
  }

  /**
   * Whether a change concerns a lost session or client. It is skipped, because it builds on the
   * lost line.
   */
  private isLost(change: CallTableChange): boolean {
    if (change.kind === 'client') return this.lostClients.has(change.client.clientId);
    if (change.kind === 'session') return this.lostSessions.has(change.record.session);
    return change.kind === 'slot' && this.lostSessions.has(change.session);
  }

  /**
   * Accounts for damaged lines at the end, which have no successor to give their scope. Returns the
   * reason if recovery must fail, otherwise null.
   */
  private closeFinalGap(): string | null {
    this.damaged.push(...this.gap);
    for (const [index, { line, text }] of this.gap.entries()) {
      if (text.startsWith(SNAPSHOT_PREFIX)) {
        // If the damaged snapshot directly follows the lines already replayed, it only summarized
        // them, so nothing is lost.
        if (this.position.number > 0 && numberOf(text) === this.position.number + index + 1)
          continue;
        return (
          `the snapshot on line ${line} is damaged, ` +
          'and it was the only record of the earlier entries'
        );
      }
      const read = readLeniently(text);
      if (read === null) this.markAllLost();
      else {
        const refusal = this.markLost(read.scope, `entry ${read.number} at line ${line}`);
        if (refusal !== null) return refusal;
      }
    }
    const number = this.position.number + this.gap.length;
    if (this.gap.length > 0) this.position = { number, scope: EMPTY_SCOPE };
    return null;
  }

  private markAllLost(): void {
    for (const session of this.table.sessions.keys()) this.lostSessions.add(session);
    for (const client of this.table.clients.keys()) this.lostClients.add(client);
  }

  private dropLost(): void {
    const { lostClients, lostSessions, table } = this;
    if (lostClients.size === 0 && lostSessions.size === 0) return;
    for (const [session, { record }] of table.sessions)
      if (lostClients.has(record.clientId)) lostSessions.add(session);
    for (const client of lostClients) table.clients.delete(client);
    for (const session of lostSessions) table.sessions.delete(session);
    table.cachedBytes = cachedBytesOf(table.sessions.values());
  }

  private refused(reason: string): JournalRecovery {
    return { kind: 'refused', reason, damaged: [...this.damaged, ...this.gap] };
  }
}

/** The lines from the newest valid snapshot on, or all lines if there is none. */
const recordsSinceSnapshot = (texts: readonly string[]): ParsedRecord[] => {
  const records: ParsedRecord[][] = [];
  for (let index = texts.length - 1; index >= 0; index -= 1) {
    const opened = parseRecords(texts[index] as string, index + 1);
    const start = opened.findLastIndex(({ kind }) => kind === 'snapshot');
    records.push(start < 0 ? opened : opened.slice(start));
    if (start >= 0) break;
  }
  return records.toReversed().flat();
};

const tableOf = (snapshot: CallSnapshot, life: number): CallTable => ({
  life,
  clientsMade: snapshot.clientsMade,
  sessionsMade: snapshot.sessionsMade,
  clients: new Map(snapshot.clients.map((client) => [client.clientId, client])),
  sessions: new Map(snapshot.sessions.map((entry) => [entry.record.session, entry])),
  cachedBytes: cachedBytesOf(snapshot.sessions),
  states: new Map(
    snapshot.states.map(({ procedure, state }) => [procedure, (state as { value: unknown }).value]),
  ),
  pending: new Map(snapshot.pending.map((entry) => [entry.mark, entry])),
});

export const recover = (input: JournalContents, options: RecoveryOptions): JournalRecovery =>
  new JournalReplay(options).recover(input);

/**
 * Builds the callee's state from a recovered table. A slot that is still `running` belongs to an
 * interrupted call of an `outside` procedure, whose external effect may or may not have happened.
 * The slot is marked as in doubt, so that the request never reruns, and its session as dead, so
 * that it accepts no new requests. The returned `changes` must be made durable before any call is
 * read.
 */
export const stateAfterRestart = (
  table: CallTable,
  rules: ReplierRules,
  nowMs: number,
): { readonly state: ReplierState; readonly changes: readonly CallTableChange[] } => {
  const changes: CallTableChange[] = [];
  for (const { record, slots } of table.sessions.values()) {
    const { session } = record;
    let isInDoubt = false;
    for (const [slot, stored] of slots.entries()) {
      if (stored.state === 'running')
        changes.push({
          kind: 'slot',
          session,
          slot,
          record: { ...stored, state: 'in-doubt', body: '' },
        });
      isInDoubt ||= stored.state === 'running' || stored.state === 'in-doubt';
    }
    if (!record.dead && (isInDoubt || rules.afterRestart === 'dead'))
      changes.push({ kind: 'session', record: { ...record, dead: true } });
  }
  applyChanges(table, changes, rules.reduce);
  const state = newReplierState(table, rules);
  // The callee's downtime must not make its clients expire, so restart their expiry timers.
  for (const clientId of table.clients.keys()) state.leases.set(clientId, nowMs);
  for (const session of table.sessions.keys()) liveSession(state, session).usedAtMs = nowMs;
  return { state, changes };
};
