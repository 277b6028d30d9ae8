/**
 * Tests the text format of the remote-call journal: the lines that are written, and the state
 * recovered from intact, truncated or damaged lines.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  JOURNAL_START,
  commitLine,
  snapshotLine,
  type JournalPosition,
} from '../../src/coordinator/rpc/rules/replier/journal.ts';
import { recover, type JournalRecovery } from '../../src/coordinator/rpc/rules/replier/recovery.ts';
import {
  applyChanges,
  emptyTable,
  type CallTable,
  type CallTableChange,
} from '../../src/coordinator/rpc/rules/replier/table.ts';
import { golden } from '../support/golden.ts';
import { changesArbitrary, clientOf, reduceSum, sessionOf, slotOf } from './journal-changes.ts';
import { amount } from '../support/long.ts';

fc.configureGlobal({ seed: amount('FLOCKSTEP_FIRST_SEED', 1, 1) });

const LIFE = 9;

interface Written {
  readonly lines: string[];
  readonly table: CallTable;
  readonly position: JournalPosition;
}

const write = (commits: readonly (readonly CallTableChange[])[]): Written => {
  let position = JOURNAL_START;
  const table = emptyTable(LIFE);
  const lines = commits.map((changes) => {
    const next = commitLine(position, changes);
    position = next.position;
    applyChanges(table, changes, reduceSum);
    return next.line;
  });
  return { lines, table, position };
};

/** Recovers the table from `lines`, as the writer's successor would after a restart. */
const read = (lines: readonly string[], isCut = false): JournalRecovery => {
  const outcome = recover({ lines, isCut }, { life: LIFE + 1, reduce: reduceSum });
  if (outcome.kind === 'refused') return outcome;
  assert.equal(outcome.table.life, LIFE + 1);
  return { ...outcome, table: { ...outcome.table, life: LIFE } };
};

const recovered = (outcome: JournalRecovery): Extract<JournalRecovery, { kind: 'recovered' }> => {
  if (outcome.kind === 'refused') throw new assert.AssertionError({ message: outcome.reason });
  return outcome;
};

const refusal = (outcome: JournalRecovery): string => {
  assert.equal(outcome.kind, 'refused');
  return outcome.kind === 'refused' ? outcome.reason : '';
};

const base: readonly (readonly CallTableChange[])[] = [
  [{ kind: 'client', client: clientOf(1) }],
  [{ kind: 'session', record: sessionOf(1, 1) }],
  [{ kind: 'session', record: sessionOf(2, 1) }],
  [{ kind: 'slot', session: sessionOf(1, 1).session, slot: 0, record: slotOf(1) }],
  [{ kind: 'slot', session: sessionOf(2, 1).session, slot: 0, record: slotOf(1) }],
  [{ kind: 'slot', session: sessionOf(1, 1).session, slot: 0, record: slotOf(2) }],
];
const S1 = sessionOf(1, 1).session;
const S2 = sessionOf(2, 1).session;

/** Corrupts the character at `index` without changing the length of the text. */
const flipAt = (text: string, index: number): string =>
  `${text.slice(0, index)}${text[index] === '#' ? '%' : '#'}${text.slice(index + 1)}`;

test('replaying the journal rebuilds the session table, and each line is JSON with a number and a scope', () => {
  const { lines, table } = write(base);
  const outcome = recovered(read(lines));
  assert.deepEqual(outcome.table, table);
  assert.equal(outcome.position.number, 6);
  const parsed = JSON.parse(lines[3] as string) as Record<string, unknown>;
  assert.equal(parsed['number'], 4);
  assert.deepEqual(parsed['scope'], { clients: [], sessions: [S1], procedures: [] });
  assert.deepEqual((parsed['previous'] as { scope: unknown }).scope, {
    clients: [],
    sessions: [S2],
    procedures: [],
  });
});

test('compacting a randomly generated RPC journal preserves the whole session table', () => {
  fc.assert(
    fc.property(changesArbitrary, changesArbitrary, (before, after) => {
      const first = write(before);
      const folded = recovered(read(first.lines));
      assert.deepEqual(folded.table, first.table);
      const snapshot = snapshotLine(folded.position, folded.table);
      const compacted = recovered(read([snapshot.line]));
      assert.deepEqual(compacted.table, first.table);
      assert.equal(compacted.position.number, first.position.number + 1);
      // Later commits have the same effect after a snapshot as after the lines that it replaced.
      let position = snapshot.position;
      const more = after.map((changes) => {
        const next = commitLine(position, changes);
        position = next.position;
        return next.line;
      });
      const both = recovered(read([snapshot.line, ...more]));
      const all = after.reduce(
        (table, changes) => applyChanges(table, changes, reduceSum),
        structuredClone(first.table),
      );
      assert.deepEqual(both.table, all);
      // Old lines that an interrupted compaction left behind change nothing.
      const leftover = recovered(read([...first.lines, snapshot.line, ...more]));
      assert.deepEqual(leftover.table, all);
    }),
    { numRuns: 300 },
  );
});

test('a truncated last journal line is treated as uncommitted', () => {
  const { lines } = write(base);
  const whole = recovered(read(lines.slice(0, 5)));
  const last = lines[5] as string;
  for (const length of [1, 40, last.length >> 1, last.length]) {
    const cut = recovered(read([...lines.slice(0, 5), last.slice(0, length)], true));
    assert.deepEqual(cut.table, whole.table);
    assert.equal(cut.report.isCut, true);
    assert.deepEqual(cut.report.lostSessions, []);
  }
});

test('corruption at any byte of a middle journal line loses only the sessions that the line changed', () => {
  const { lines, table } = write(base);
  const text = lines[3] as string;
  for (let index = 0; index < text.length; index += 1) {
    const outcome = recovered(read(lines.with(3, flipAt(text, index))));
    assert.deepEqual(outcome.report.lostSessions, [S1], `damage at ${index}`);
    assert.deepEqual([...outcome.table.sessions.keys()], [S2]);
    assert.deepEqual(outcome.table.sessions.get(S2), table.sessions.get(S2));
    assert.deepEqual(outcome.table.clients, table.clients);
    assert.equal(outcome.report.damaged[0]?.line, 4);
  }
});

test('recovery uses the next journal line to identify the sessions affected by a missing or unreadable line', () => {
  const { lines } = write(base);
  const text = lines[3] as string;
  const damages = ['', text.slice(0, 30), '\0'.repeat(50), 'GARBAGE', '{}', '[1]', '"x"', 'null'];
  for (const damage of damages)
    assert.deepEqual(recovered(read(lines.with(3, damage))).report.lostSessions, [S1], damage);
  assert.deepEqual(recovered(read(lines.toSpliced(3, 1))).report.lostSessions, [S1]);
});

test('a corrupt client record in the journal loses that client and all its sessions', () => {
  const other = { ...sessionOf(3, 2) };
  const { lines } = write([
    ...base,
    [{ kind: 'client', client: clientOf(2) }],
    [{ kind: 'session', record: other }],
    [{ kind: 'client', client: { ...clientOf(1), confirmed: true } }],
    [{ kind: 'slot', session: other.session, slot: 1, record: slotOf(1) }],
  ]);
  const outcome = recovered(read(lines.with(8, 'x')));
  assert.deepEqual(outcome.report.lostClients, [clientOf(1).clientId]);
  assert.deepEqual([...outcome.table.sessions.keys()], [other.session]);
  assert.deepEqual([...outcome.table.clients.keys()], [clientOf(2).clientId]);
});

test('later journal lines do not restore a session whose first line is corrupt', () => {
  const { lines } = write([...base, [{ kind: 'session', record: sessionOf(1, 1) }]]);
  assert.deepEqual([...recovered(read(lines.with(1, 'x'))).table.sessions.keys()], [S2]);
});

test('recovery reads both journal lines when the newline between them is lost', () => {
  const { lines, table } = write(base);
  for (const joint of ['', '\v', '#']) {
    const joined = `${lines[2]}${joint}${lines[3]}`;
    const outcome = recovered(read([...lines.slice(0, 2), joined, ...lines.slice(4)]));
    assert.deepEqual(outcome.table, table);
    assert.deepEqual(outcome.report.lostSessions, []);
  }
});

test('a corrupt last journal line loses the sessions it lists, or all sessions if the list is unreadable', () => {
  const { lines, table } = write(base);
  const text = lines[5] as string;
  const body = flipAt(text, text.indexOf('"workDigest":"') + 20);
  const narrow = recovered(read(lines.with(5, body)));
  assert.deepEqual(narrow.report.lostSessions, [S1]);
  const scope = flipAt(text, text.indexOf('"sessions":["') + 15);
  for (const damaged of [scope, text.slice(0, 60), '', '\0\0\0']) {
    const outcome = recovered(read(lines.with(5, damaged)));
    assert.deepEqual(outcome.report.lostSessions.toSorted(), [S1, S2]);
    assert.equal(outcome.table.sessions.size, 0);
    assert.equal(outcome.table.clients.size, 0);
    assert.deepEqual(outcome.table.states, table.states);
  }
});

const effect: readonly CallTableChange[] = [
  { kind: 'slot', session: S1, slot: 0, record: slotOf(2) },
  { kind: 'effect', procedure: 'sum', effect: { add: 5 } },
];

test("recovery fails with an explanation if a corrupt journal line changed a procedure's state", (t) => {
  const { lines } = write([...base, effect, [{ kind: 'session-gone', session: S2 }]]);
  golden(t, refusal(read(lines.with(6, 'x'))));
  golden(t, refusal(read(lines.toSpliced(6, 1))));
  // Recovery is also refused if the damaged line is the last one, provided that it can still be
  // parsed.
  const text = lines[6] as string;
  const last = flipAt(text, text.indexOf('"workDigest":"') + 20);
  golden(t, refusal(read([...lines.slice(0, 6), last])));
});

test('recovery fails if two adjacent journal lines are lost and the affected sessions are unknown', (t) => {
  const { lines } = write(base);
  golden(t, refusal(read(lines.toSpliced(2, 2))));
  golden(t, refusal(read(lines.with(2, 'x').with(3, 'y'))));
  golden(t, refusal(read(lines.slice(2))));
  // Recovery succeeds if one of the two damaged lines can still be parsed.
  const text = lines[2] as string;
  const lenient = flipAt(text, text.indexOf('"requester":"') + 14);
  const outcome = recovered(read(lines.with(2, lenient).with(3, 'y')));
  assert.deepEqual(outcome.report.lostSessions.toSorted(), [S1, S2]);
});

test('recovery rebuilds a corrupt snapshot from earlier journal lines, and fails if they are missing', (t) => {
  const { lines, table, position } = write([...base, effect]);
  const snapshot = snapshotLine(position, table);
  const next = commitLine(snapshot.position, [
    { kind: 'slot', session: S2, slot: 0, record: slotOf(2) },
  ]);
  const text = snapshot.line;
  const damaged = flipAt(text, text.indexOf('"workDigest":"') + 20);
  const expected = applyChanges(
    structuredClone(table),
    [{ kind: 'slot', session: S2, slot: 0, record: slotOf(2) }],
    reduceSum,
  );
  assert.deepEqual(recovered(read([...lines, damaged, next.line])).table, expected);
  assert.deepEqual(recovered(read([...lines, damaged])).table, table);
  assert.deepEqual(recovered(read([...lines, text.slice(0, 100), next.line])).table, expected);
  refusal(read([damaged, next.line]));
  golden(t, refusal(read([damaged])));
  refusal(read([...lines.slice(0, 4), damaged]));
  refusal(read([...lines.slice(3), damaged, next.line]));
});

test('recovery rejects a journal that contains lines from two writers', (t) => {
  const { lines, position } = write(base);
  golden(t, refusal(read([...lines, lines[4] as string])));
  const late = commitLine(position, [{ kind: 'session-gone', session: S1 }]);
  const other = commitLine(
    { ...late.position, scope: { clients: [], sessions: [S2], procedures: [] } },
    [],
  );
  golden(t, refusal(read([...lines, late.line, other.line])));
});

test('recovery rejects a snapshot from a later journal generation', () => {
  const { table, position } = write(base);
  const { line } = snapshotLine(position, table);
  assert.equal(
    recover({ lines: [line], isCut: false }, { life: LIFE, reduce: reduceSum }).kind,
    'refused',
  );
});

test('a snapshot leaves out a session that is not persistent', () => {
  const record = { ...sessionOf(4, 1), persistent: false };
  const { table } = write([...base, [{ kind: 'session', record }]]);
  const outcome = recovered(read([snapshotLine(JOURNAL_START, table).line]));
  assert.deepEqual([...outcome.table.sessions.keys()], [S1, S2]);
});
