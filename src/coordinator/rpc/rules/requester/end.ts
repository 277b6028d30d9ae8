/**
 * Ends an RPC session on the caller's side, in one of two ways.
 *
 * A draining session accepts no new calls, and waits up to `drainMs` for outstanding ones. It is
 * then destroyed and replaced.
 *
 * A lost session is one that the peer no longer recognizes. Its outstanding calls get the outcome
 * `unknown`, except for guarded calls (those that are safe to repeat), which are resent.
 */
import { destroySession, recordFailedAttempt } from './handshake.ts';
import { sessionLine } from './outbox.ts';
import type { Transition } from './transition.ts';
import { settleUnknown } from './slots.ts';
import { outstandingIn, type PendingCall } from './state.ts';

export const drain = (transition: Transition, reason: string): void => {
  const { session } = transition;
  if (session.draining !== null) return;
  const drainUntil = transition.now + transition.config.timing.drainMs;
  transition.set({ session: { ...session, draining: reason, drainUntil } });
};

/**
 * Removes the session. Its outstanding calls are queued again if guarded, and otherwise end
 * `unknown`.
 */
export const dropSession = (transition: Transition, text: string): void => {
  transition.record(() => sessionLine(transition.config, transition.state, true));
  const callsToResend: PendingCall[] = [];
  for (const out of outstandingIn(transition.state)) {
    transition.withdraw(out.name);
    if (out.call === null || out.abandoned) continue;
    if (out.call.guarded && !transition.state.closed)
      callsToResend.push({ ...out.call, mayHaveRun: true });
    else settleUnknown(transition, out, text);
  }
  const queue = [...callsToResend.toSorted((a, b) => a.id - b.id), ...transition.state.queue];
  const deadlineAt = Math.min(
    transition.state.queueDeadlineAt,
    ...callsToResend.map((call) => call.deadlineAt),
  );
  transition.set({ session: null, queue, queueDeadlineAt: deadlineAt });
};

/**
 * Drops a session that the peer no longer recognizes. This counts as a failed attempt to open a
 * session, so a peer that keeps losing them is not retried forever.
 */
export const loseSession = (transition: Transition, status: string, text: string): void => {
  dropSession(transition, `the call may or may not have run: ${text}`);
  recordFailedAttempt(transition, status, text);
};

/** Ends a session once it has drained or its time is up, and sends destroy-session. */
export const endDrained = (transition: Transition): void => {
  const { session } = transition.state;
  if (session === null || session.draining === null) return;
  const hasUnsettledRequests = session.slots.some(({ out }) => out !== null && !out.abandoned);
  if (hasUnsettledRequests && transition.now < session.drainUntil) return;
  dropSession(
    transition,
    `the call may or may not have run: the connection was reset because ${session.draining}`,
  );
  destroySession(transition, session.id);
};
