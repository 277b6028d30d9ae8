/**
 * Tests `flockstep inspect` on call journals, the files in which callers and callees record the
 * state of their calls.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import {
  commitLine,
  JOURNAL_START,
  snapshotLine,
} from '../../../src/coordinator/rpc/rules/replier/journal.ts';
import {
  emptyTable,
  type CallTableChange,
} from '../../../src/coordinator/rpc/rules/replier/table.ts';
import { postedLine, settledLine } from '../../../src/coordinator/rpc/rules/requester/outbox.ts';
import { sealRecord, sealText } from '../../../src/base/records/envelope.ts';
import { CALL_LIFE } from '../../../src/base/records/generated/call-life.ts';
import { clientOf, sessionOf, slotOf } from '../../calls/journal-changes.ts';
import { golden } from '../../support/golden.ts';
import { callOf, EPOCH, INCARNATION, SESSION } from '../../support/inspect-records.ts';
import { factsOf, lookedAt } from '../inspect-helpers.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const segment = (context: TestContext, lines: readonly string[], end = '\n'): string => {
  const path = join(temporaryDirectory(context), '2.1.ndjson');
  writeFileSync(path, lines.join('\n') + end);
  return path;
};

describe('inspect on RPC journals', () => {
  const session = sessionOf(1, 1);
  const changes: CallTableChange[][] = [
    [
      { kind: 'client', client: { ...clientOf(1), confirmed: true } },
      { kind: 'session', record: session },
    ],
    [{ kind: 'slot', session: session.session, slot: 0, record: slotOf(1) }],
    [{ kind: 'slot', session: session.session, slot: 1, record: slotOf(1) }],
    [{ kind: 'effect', procedure: 'sum', effect: { add: 1 } }],
  ];
  const linesOf = (history: readonly CallTableChange[][]): string[] => {
    let position = JOURNAL_START;
    return history.map((each) => {
      const made = commitLine(position, each);
      position = made.position;
      return made.line;
    });
  };
  it('inspect shows the clients, sessions and procedure states recorded in a journal', async (context) => {
    const file = await lookedAt(context, segment(context, linesOf(changes)));
    assert.equal(file.exitCode, 0);
    assert.equal(file.kind, 'journal');
    assert.match(file.headline, /1 caller \(1 session, 4 journal entries so far\)/);
    golden(context, file.headline);
    const { session: reported, client, 'state of': states } = factsOf(file);
    assert.match(reported ?? '', /4 calls at a time \(2 done\), 82 bytes/);
    golden(context, reported);
    golden(context, client);
    assert.equal(states, 'sum');
  });

  it('inspect reads the commit number and totals from a journal snapshot', async (context) => {
    const table = { ...emptyTable(3), clientsMade: 7 };
    const { line } = snapshotLine({ ...JOURNAL_START, number: 9 }, table);
    const file = await lookedAt(context, segment(context, [line]));
    assert.equal(file.exitCode, 0);
    assert.match(file.headline, /\b10 journal entries\b/);
    golden(context, file.headline);
    assert.match(factsOf(file)['made so far'] ?? '', /^7 callers/);
  });

  it('inspect treats a truncated last journal line as uncommitted, not as damage', async (context) => {
    const lines = linesOf(changes);
    const last = (lines.pop() ?? '').slice(0, 40);
    const file = await lookedAt(context, segment(context, [...lines, last], ''));
    assert.equal(file.exitCode, 0);
    assert.match(file.headline, /\b3 journal entries\b/);
    golden(context, file.headline);
    golden(context, factsOf(file)['last line']);
  });

  it('inspect exits with 1 and reports what was lost when journal lines are damaged or missing', async (context) => {
    const lines = linesOf(changes);
    const damage = (index: number): string[] =>
      lines.map((line, at) => (at === index ? line.replace('"done"', '"free"') : line));
    const lost = await lookedAt(context, segment(context, damage(1)));
    assert.equal(lost.exitCode, 1);
    assert.match(lost.findings.join(), /line 2\b.*lost the saved replies of session.*0{31}1/);
    golden(context, lost.findings.join('; '));
    const gone = await lookedAt(
      context,
      segment(context, lines.slice(0, 1).concat(lines[3] ?? '')),
    );
    assert.equal(gone.exitCode, 1);
    golden(context, gone.findings.join());
  });

  it('inspect reports a journal generation record whose number does not match its file name', async (context) => {
    const path = join(temporaryDirectory(context), '4.json');
    writeFileSync(
      path,
      sealRecord({ schema: CALL_LIFE.schema, life: 3, incarnation: INCARNATION }),
    );
    const file = await lookedAt(context, path);
    golden(context, file.headline);
    assert.deepEqual(
      [file.exitCode, file.findings],
      [1, ['the file name says that the journal was opened 4 times, but the contents say 3']],
    );
  });
});

describe('outboxes', () => {
  const session = (ended: boolean): string =>
    sealText({
      schema: 'flockstep-call-outbox-session-v1',
      epoch: EPOCH,
      from: 'rank-1',
      to: 'rank-0',
      session: SESSION,
      ended,
      clientId: '0'.repeat(16),
      verifier: 'f'.repeat(32),
      clientSequence: 2,
      persistent: true,
      limits: { ...sessionOf(1, 1).limits, slots: 4 },
      sequences: [0, 0, 0, 6],
    });
  const posted = postedLine(SESSION, 3, 7, callOf().trimEnd());

  it('inspect lists the outstanding calls in an outbox', async (context) => {
    const file = await lookedAt(context, segment(context, [session(false), posted]));
    assert.deepEqual([file.exitCode, file.kind], [0, 'outbox']);
    assert.equal(file.headline, 'rank-1 has 1 pending call to rank-0');
    golden(context, factsOf(file)['slot 3']);
  });

  it('inspect lists no outstanding calls once a call has completed or its session has ended', async (context) => {
    const settled = settledLine(SESSION, 3, 7, true);
    const none = await lookedAt(context, segment(context, [session(false), posted, settled]));
    assert.match(none.headline, /\b0 pending calls\b/);
    golden(context, none.headline);
    const ended = await lookedAt(context, segment(context, [session(true)]));
    assert.deepEqual([ended.exitCode, ended.findings], [0, []]);
    assert.doesNotMatch(ended.headline, /\d (pending )?calls?\b/);
    golden(context, ended.headline);
  });

  it('inspect reports a whole outbox as lost if one line is damaged', async (context) => {
    const lines = [session(false), posted.replace('renew', 'ronew')];
    const file = await lookedAt(context, segment(context, lines));
    assert.equal(file.exitCode, 1);
    golden(context, file.findings.join());
  });
});
