/**
 * Builds an RPC caller's initial state, from its outbox (its journal of outstanding calls) if there
 * is one.
 *
 * With an outbox, outstanding calls are resent with the same bytes and sequence ids. New calls wait
 * until the peer has accepted a request, because the session may be gone. Without an outbox, the
 * caller registers again with a new session, and never guesses an old sequence id.
 */
import type { RecoveredOutbox, RecoveredCall } from './outbox.ts';
import {
  initialRequester,
  type Outstanding,
  type RequesterState,
  type RequesterSession,
  type PendingCall,
  type RequesterRandomValues,
} from './state.ts';
import { mailNameText, type CallStep } from '../envelope.ts';
import { successor } from '../sequence.ts';

/**
 * An unanswered call from a previous process. Its `id` is negative, so that it cannot collide with
 * a new call's.
 */
export interface ResumedCall {
  readonly id: number;
  readonly slot: number;
  readonly sequence: number;
  readonly steps: readonly CallStep[];
}

const pendingCallOf = (id: number, steps: readonly CallStep[]): PendingCall | null =>
  steps.length === 0
    ? null
    : {
        id,
        steps,
        results: [],
        guarded: false,
        cacheThis: true,
        deadlineAt: Infinity,
        notBefore: 0,
        // `mayHaveRun` is only for a call that may have run in an earlier session that was lost.
        // That does not apply to a resumed call, which continues in the session in which it was
        // recorded.
        mayHaveRun: false,
      };

const outstandingOf = (
  session: string,
  { slot, sequence, text, call }: RecoveredCall,
): Outstanding => ({
  name: mailNameText({ kind: 'slot', session, slot, sequence }),
  text,
  sent: { xid: call.xid, workDigest: call.workDigest },
  session,
  slot,
  sequence,
  call: pendingCallOf(
    -1 - slot,
    call.steps.filter(({ step }) => step !== 'sequence'),
  ),
  abandoned: false,
  // Treat the request as withdrawn and overdue, so that the first timer event posts it again.
  isBackingOff: true,
  retryAt: -Infinity,
  retries: 0,
  // The outbox does not record the peer's restart count, so assume that it has restarted.
  life: -1,
  original: null,
  wasProbed: false,
});

export const resumeRequester = (
  draw: RequesterRandomValues,
  recovered: RecoveredOutbox,
): { readonly state: RequesterState; readonly resumed: readonly ResumedCall[] } => {
  const initial = initialRequester(draw);
  if (recovered.kind === 'fresh') return { state: initial, resumed: [] };
  const { record, sequences, out } = recovered;
  const outstandingBySlot = new Map(
    out.map((entry) => [entry.slot, outstandingOf(record.session, entry)]),
  );
  const session: RequesterSession = {
    id: record.session,
    limits: record.limits,
    persistent: record.persistent,
    slots: sequences.map((sequence, index) => ({
      sequence,
      out: outstandingBySlot.get(index) ?? null,
    })),
    enforcedHighest: record.limits.slots - 1,
    targetHighest: record.limits.slots - 1,
    resizeGeneration: 0,
    reportedGeneration: 0,
    lastReplyAt: -Infinity,
    draining: null,
    drainUntil: Infinity,
  };
  const resumed = [...outstandingBySlot.entries()].flatMap(([slot, { call, sequence }]) =>
    call === null ? [] : [{ id: call.id, slot, sequence, steps: call.steps }],
  );
  const client = { clientId: record.clientId, sequence: record.clientSequence };
  return { state: { ...initial, verifier: record.verifier, client, session }, resumed };
};

/**
 * The names of the call files that the previous process may have left behind, if it died after
 * recording a call as settled but before removing its file.
 *
 * Each slot has two candidates. If the slot's last used sequence id is 7, the leftover may be call
 * 7, which was answered, or call 8, which was refused without using up its id. A call that is still
 * outstanding is excluded.
 */
export const leftoverNames = ({ session }: RequesterState): readonly string[] =>
  (session?.slots ?? []).flatMap(({ sequence, out }, slot) =>
    [sequence, successor(sequence)]
      .filter((each) => each !== out?.sequence)
      .map((each) =>
        mailNameText({ kind: 'slot', session: session?.id ?? '', slot, sequence: each }),
      ),
  );
