/**
 * Describes the RPC layer's storage files for `flockstep inspect`. There are three kinds:
 * - a segment (one file) of a callee's journal, its log of sessions, replies and procedure state;
 * - a segment of a caller's outbox, its log of outstanding calls;
 * - a generation record (stored as `life`), created each time a process opens either log.
 *
 * A segment is replayed on its own, with the same recovery code that a running master uses. The
 * states of procedures are not shown. The journal stores changes to a state (effects), and applying
 * them requires a function (the reducer) that only the user's program has.
 */
import { isCallOutboxSession } from '../../../base/records/generated/call-outbox-session.ts';
import { recoverOutbox } from '../rules/requester/outbox.ts';
import { describeCall } from './mail.ts';
import type { CallLife } from '../../../base/records/generated/call-life.ts';
import { recover, type JournalRecovery } from '../rules/replier/recovery.ts';
import { readSegment } from '../rules/segment.ts';
import type { CallTable, SessionEntry } from '../rules/replier/table.ts';
import { U32_MAX } from '../rules/sequence.ts';
import {
  fact,
  tally,
  moreFact,
  type Fact,
  type InspectContext,
  type Description,
  type OptionalFact,
} from '../../../base/records/inspection.ts';
import { plural } from '../../../base/strings/words.ts';
import { parseJson } from '../../../base/strings/json.ts';

export const describeJournalGeneration = (
  generationRecord: CallLife,
  context: InspectContext,
): Description => {
  const generationInName = /^([1-9][0-9]{0,9})\.json$/.exec(context.name)?.[1];
  return {
    headline:
      `the call journal had been opened ${plural(generationRecord.life, 'time')} ` +
      'when this file was written',
    facts: [fact('begun by', generationRecord.incarnation)],
    findings:
      generationInName === undefined || Number(generationInName) === generationRecord.life
        ? []
        : [
            'the file name says that the journal was opened ' +
              `${plural(Number(generationInName), 'time')}, but the contents say ` +
              `${generationRecord.life}`,
          ],
  };
};

const SESSIONS_SHOWN = 16;

const sessionFact = ({ record, slots }: SessionEntry): Fact => {
  const used = slots.filter(({ state }) => state !== 'free');
  const cachedBytes = slots.reduce((sum, { body }) => sum + Buffer.byteLength(body), 0);
  const states = used.length === 0 ? 'none used' : tally(used.map(({ state }) => state));
  return fact(
    'session',
    `${record.session}, opened by ${record.requester}: ` +
      `room for ${plural(slots.length, 'call')} at a time (${states}), ` +
      `${plural(cachedBytes, 'byte')} of cached replies${record.dead ? ', closed to new calls' : ''}`,
  );
};

const tableFacts = (table: CallTable): OptionalFact[] => {
  const sessions = [...table.sessions.values()];
  return [
    fact(
      'made so far',
      `${plural(table.clientsMade, 'caller')} registered, ` +
        `${plural(table.sessionsMade, 'session')} opened`,
    ),
    ...[...table.clients.values()]
      .slice(0, SESSIONS_SHOWN)
      .map(({ clientId, owner, principal, confirmed }) =>
        fact(
          'client',
          `${clientId}: ${owner}, calling as ${principal.id}${confirmed ? '' : ', not confirmed'}`,
        ),
      ),
    ...sessions.slice(0, SESSIONS_SHOWN).map(sessionFact),
    moreFact(sessions.length, SESSIONS_SHOWN, 'sessions'),
    table.states.size > 0 && fact('state of', [...table.states.keys()].join(', ')),
    table.pending.size > 0 &&
      fact(
        'to be applied',
        `${plural(table.pending.size, 'call')} to 'marked' procedures, accepted but ` +
          'not yet applied (a restarted callee resumes this work)',
      ),
  ];
};

const recoveryFindings = (recovery: JournalRecovery): string[] => {
  if (recovery.kind === 'refused')
    return [
      `this call journal is unusable, because ${recovery.reason}. Restore the ` +
        'journal from a backup, or move it away to start afresh',
    ];
  const { damaged, lostSessions, lostClients } = recovery.report;
  return [
    ...damaged.map(({ line, reason }) => `line ${line} cannot be read: ${reason}`),
    ...(lostSessions.length === 0
      ? []
      : [
          'this call journal is damaged and has lost the saved replies of ' +
            `${lostSessions.length === 1 ? 'session' : 'sessions'} ` +
            `${lostSessions.join(', ')}, so unanswered calls will have an unknown outcome`,
        ]),
    ...(lostClients.length === 0
      ? []
      : [
          'this call journal is damaged and has lost track of ' +
            `${lostClients.length === 1 ? 'the caller with ID' : 'the callers with IDs'} ` +
            `${lostClients.join(', ')}. Callers reconnect automatically`,
        ]),
  ];
};

/** A stand-in reducer. Only the names of states are shown, so effects need not be applied. */
const keepState = (_procedure: string, state: unknown): unknown => state ?? null;

/** `isCut` is true if the segment ends in the middle of a line. */
const linesFacts = (lines: readonly string[], isCut: boolean): OptionalFact[] => [
  fact('lines', `${isCut ? lines.length - 1 : lines.length}`),
  isCut && fact('last line', 'incomplete, so it is ignored'),
];

export const describeJournal = (bytes: Uint8Array): Description => {
  const { lines, isCut } = readSegment(bytes);
  const recovery = recover({ lines, isCut }, { life: U32_MAX, reduce: keepState });
  const facts = linesFacts(lines, isCut);
  const findings = recoveryFindings(recovery);
  if (recovery.kind === 'refused') return { headline: 'incoming calls', facts, findings };
  const { table, position } = recovery;
  return {
    headline:
      `records the calls received from ${plural(table.clients.size, 'caller')} ` +
      `(${plural(table.sessions.size, 'session')}, ${position.number} journal ` +
      `${position.number === 1 ? 'entry' : 'entries'} so far)`,
    facts: [...facts, ...tableFacts(table)],
    findings,
  };
};

export const describeOutbox = (bytes: Uint8Array, context: InspectContext): Description => {
  const { lines, isCut } = readSegment(bytes);
  // Damaged lines are skipped here, because `recoverOutbox` reports them.
  const sessionRecord = lines.map(parseJson).findLast((line) => isCallOutboxSession(line));
  const { epoch = '', from: endpoint = '', to: peer = '' } = sessionRecord ?? {};
  const facts = linesFacts(lines, isCut);
  const recovered = recoverOutbox({ epoch, endpoint, peer }, lines, isCut);
  if (recovered.kind === 'fresh')
    return {
      headline:
        sessionRecord === undefined
          ? 'there are no calls to resume'
          : `no calls from ${endpoint} to ${peer} would be resent after a restart`,
      facts,
      findings:
        recovered.reason === ''
          ? []
          : [
              'the calls in this file cannot be resumed after a restart, because ' +
                `${recovered.reason}. Check whether they ran before you repeat them`,
            ],
    };
  const { record, out } = recovered;
  return {
    headline: `${record.from} has ${plural(out.length, 'pending call')} to ${record.to}`,
    facts: [
      ...facts,
      fact('session', `${record.session}, ${plural(record.limits.slots, 'slot')}`),
      ...out.map(({ slot, sequence, call }) =>
        fact(`slot ${slot}`, `sequence ${sequence}: ${describeCall(call, context).headline}`),
      ),
    ],
  };
};
