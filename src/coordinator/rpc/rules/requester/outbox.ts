/**
 * The format of an RPC caller's outbox, its journal of outstanding calls. The outbox lets the next
 * process resend those calls byte for byte, and never reuse a sequence id [P-227].
 *
 * Each line is a JSON object that includes its own digest. A `session` line records the session's
 * state. A `posted` line must be durable before its call is sent. A `settled` line need not be
 * durable: if it is lost, the call is resent and gets the cached reply.
 *
 * Recovery either finds every call that may have been sent, or treats the outbox as lost, in which
 * case the caller registers again with a new session. The outbox does not hold calls that are still
 * queued. Nor does it hold the results of a call's first steps if the callee postponed the
 * remaining steps with DELAY.
 */
import { parseSealedRecord, sealText, isUnknownFormat } from '../../../../base/records/envelope.ts';
import { parseSealedCall, type Call } from '../envelope.ts';
import { SEQUENCE_BEFORE_FIRST, successor } from '../sequence.ts';
import { outstandingIn, type RequesterConfig, type RequesterState } from './state.ts';
import {
  CALL_OUTBOX_POSTED,
  type CallOutboxPosted,
} from '../../../../base/records/generated/call-outbox-posted.ts';
import {
  CALL_OUTBOX_SESSION,
  type CallOutboxSession,
} from '../../../../base/records/generated/call-outbox-session.ts';
import {
  CALL_OUTBOX_SETTLED,
  type CallOutboxSettled,
} from '../../../../base/records/generated/call-outbox-settled.ts';

export const postedLine = (session: string, slot: number, sequence: number, text: string): string =>
  sealText({
    schema: CALL_OUTBOX_POSTED.schema,
    session,
    slot,
    sequence,
    call: JSON.parse(text) as object,
  });

/** Records that a slot's request has finished. `used` is whether it used up its sequence id. */
export const settledLine = (
  session: string,
  slot: number,
  sequence: number,
  used: boolean,
): string => sealText({ schema: CALL_OUTBOX_SETTLED.schema, session, slot, sequence, used });

/** Records the session's state. If `ended` is true, recovery does not resume the session. */
export const sessionLine = (
  config: RequesterConfig,
  state: RequesterState,
  ended: boolean,
): string => {
  const { session, client } = state;
  return sealText({
    schema: CALL_OUTBOX_SESSION.schema,
    epoch: config.epoch,
    from: config.endpoint,
    to: config.peer,
    session: session?.id ?? '',
    ended,
    clientId: client?.clientId ?? '0'.repeat(16),
    verifier: state.verifier,
    clientSequence: client?.sequence ?? 0,
    persistent: session?.persistent ?? false,
    limits: session?.limits ?? config.asked,
    sequences: session?.slots.map(({ sequence }) => sequence) ?? [SEQUENCE_BEFORE_FIRST],
  });
};

/**
 * The lines that recovery needs for the current state: one for the session, and one per outstanding
 * call.
 */
export const snapshotLines = (config: RequesterConfig, state: RequesterState): string[] => {
  if (state.session === null) return [];
  const posted = outstandingIn(state).map(({ session, slot, sequence, text }) =>
    postedLine(session, slot, sequence, text),
  );
  return [sessionLine(config, state, false), ...posted];
};

export interface RecoveredCall {
  readonly slot: number;
  readonly sequence: number;
  readonly text: string;
  readonly call: Call;
}

export type RecoveredOutbox =
  /** There is nothing to resume. `reason` is '' unless the outbox was unusable. */
  | { readonly kind: 'fresh'; readonly reason: string }
  | {
      readonly kind: 'session';
      readonly record: CallOutboxSession;
      /** The last used sequence id of each slot. */
      readonly sequences: readonly number[];
      /** The calls that were still outstanding. */
      readonly out: readonly RecoveredCall[];
    };

const fresh = (reason: string): RecoveredOutbox => ({ kind: 'fresh', reason });

/** The state that is rebuilt while the outbox is replayed, line by line. */
interface ReplayState {
  /** The latest `session` line. */
  record: CallOutboxSession | null;
  /** The last used sequence id of each slot. */
  sequences: number[];
  /** The outstanding calls, by slot. */
  out: Map<number, RecoveredCall>;
}

/** Replays a `posted` line. Returns the reason if it is invalid, otherwise null. */
const replayPosted = (replay: ReplayState, line: CallOutboxPosted): string | null => {
  if (line.session !== replay.record?.session) return null;
  const text = JSON.stringify(line.call);
  const opened = parseSealedCall(text);
  if (!opened.ok) return `damaged call record: ${opened.reason}`;
  const used = replay.sequences[line.slot];
  if (used === undefined) return 'its slot number is out of range';
  const outstandingSequence = replay.out.get(line.slot)?.sequence;
  // If this call has the sequence id after that of the slot's outstanding call, the earlier call
  // must have finished, even though its `settled` line is missing.
  if (outstandingSequence !== undefined && line.sequence === successor(outstandingSequence))
    replay.sequences[line.slot] = outstandingSequence;
  else if (line.sequence !== successor(used)) return 'its call is out of sequence';
  const { slot, sequence } = line;
  replay.out.set(slot, { slot, sequence, text, call: opened.value });
  return null;
};

const replaySettled = (replay: ReplayState, line: CallOutboxSettled): void => {
  if (line.session !== replay.record?.session) return;
  // A `settled` line that was written late may refer to an earlier sequence id.
  if (replay.out.get(line.slot)?.sequence !== line.sequence) return;
  replay.out.delete(line.slot);
  if (line.used) replay.sequences[line.slot] = line.sequence;
};

/** Replays a line of any kind. Returns the reason if it is invalid, otherwise null. */
const replayLine = (replay: ReplayState, text: string): string | null => {
  const session = parseSealedRecord(text, CALL_OUTBOX_SESSION);
  if (session.ok) {
    replay.record = session.value;
    replay.sequences = [...session.value.sequences];
    replay.out = new Map();
    return null;
  }
  const posted = parseSealedRecord(text, CALL_OUTBOX_POSTED);
  if (posted.ok) return replayPosted(replay, posted.value);
  const settled = parseSealedRecord(text, CALL_OUTBOX_SETTLED);
  if (!settled.ok) {
    // The line failed to parse as all three kinds. Report the error for the kind that its `schema`
    // field names, because the other two errors are just "unknown format".
    const reasons = [session.reason, posted.reason, settled.reason];
    return reasons.find((reason) => !isUnknownFormat(reason)) ?? settled.reason;
  }
  replaySettled(replay, settled.value);
  return null;
};

/**
 * Recovers the outbox of a previous process. `isCut` says that the last line is truncated. Such a
 * line is skipped: it was never durable, so its call was never sent.
 */
export const recoverOutbox = (
  config: Pick<RequesterConfig, 'epoch' | 'endpoint' | 'peer'>,
  lines: readonly string[],
  isCut: boolean,
): RecoveredOutbox => {
  const replay: ReplayState = { record: null, sequences: [], out: new Map() };
  for (const [index, line] of lines.entries()) {
    if (isCut && index === lines.length - 1) break;
    const reason = replayLine(replay, line);
    if (reason !== null) return fresh(`line ${index + 1} is invalid (${reason})`);
  }
  const { record } = replay;
  if (record === null || record.ended) return fresh('');
  if (
    record.epoch !== config.epoch ||
    record.from !== config.endpoint ||
    record.to !== config.peer ||
    record.sequences.length !== record.limits.slots
  )
    return fresh('the file belongs to a different job, caller or callee');
  return { kind: 'session', record, sequences: replay.sequences, out: [...replay.out.values()] };
};
