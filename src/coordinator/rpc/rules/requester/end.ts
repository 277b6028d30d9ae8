/**
 * Ends an RPC session on the caller's side, in one of two ways.
 *
 * A draining session accepts no new calls, and waits up to `drainMs` for outstanding ones. It is
 * then destroyed and replaced.
 *
 * A lost session is one that the peer no longer recognizes. Its outstanding calls get the outcome
 * `unknown`, except for guarded calls (those that are safe to repeat), which are resent.
 */
import { destroySession, noteAttempt } from './handshake.ts';
import { sessionLine } from './outbox.ts';
import type { Transition } from './transition.ts';
import { settleUnknown } from './slots.ts';
import { outstandingIn, type PendingCall } from './state.ts';

export const drain = (work: Transition, reason: string): void => {
  const { session } = work;
  if (session.draining !== null) return;
  const drainUntil = work.now + work.config.timing.drainMs;
  work.set({ session: { ...session, draining: reason, drainUntil } });
};

/**
 * Removes the session. Its outstanding calls are queued again if guarded, and otherwise end
 * `unknown`.
 */
export const dropSession = (work: Transition, text: string): void => {
  work.record(() => sessionLine(work.config, work.state, true));
  const again: PendingCall[] = [];
  for (const out of outstandingIn(work.state)) {
    work.withdraw(out.name);
    if (out.call === null || out.abandoned) continue;
    if (out.call.guarded && !work.state.closed) again.push({ ...out.call, mayHaveRun: true });
    else settleUnknown(work, out, text);
  }
  const queue = [...again.toSorted((a, b) => a.id - b.id), ...work.state.queue];
  const deadlineAt = Math.min(work.state.queueDeadlineAt, ...again.map((call) => call.deadlineAt));
  work.set({ session: null, queue, queueDeadlineAt: deadlineAt });
};

/**
 * Drops a session that the peer no longer recognizes. This counts as a failed attempt to open a
 * session, so a peer that keeps losing them is not retried forever.
 */
export const loseSession = (work: Transition, status: string, text: string): void => {
  dropSession(work, `the call session was lost: ${text}`);
  noteAttempt(work, status, text);
};

/** Ends a session once it has drained or its time is up, and sends destroy-session. */
export const endDrained = (work: Transition): void => {
  const { session } = work.state;
  if (session === null || session.draining === null) return;
  const isOut = session.slots.some(({ out }) => out !== null && !out.abandoned);
  if (isOut && work.now < session.drainUntil) return;
  dropSession(work, `the caller closed its session: ${session.draining}`);
  destroySession(work, session.id);
};
