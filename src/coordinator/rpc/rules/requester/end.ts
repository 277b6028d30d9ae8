/**
 * Ends a session on the requester's side, in one of two ways.
 *
 * A draining session accepts no new calls, and waits up to `drainMs` for outstanding ones. It is
 * then destroyed and replaced. A session is lost when the peer no longer knows it: outstanding
 * calls end `unknown`, except guarded ones, which are resent.
 */
import { destroySession, noteAttempt } from './handshake.ts';
import { sessionLine } from './outbox.ts';
import { unknownCall, type Transition } from './transition.ts';
import { knownOf } from './slots.ts';
import type { Session, PendingCall } from './state.ts';
import { statusName } from '../status.ts';

export const drain = (work: Transition, reason: string): void => {
  const { session } = work.state;
  if (session === null || session.draining !== '') return;
  const drainUntil = work.now + work.config.timing.drainMs;
  work.set({ session: { ...session, draining: reason, drainUntil } });
};

/**
 * Removes the session. Its outstanding calls are queued again if guarded, and otherwise end
 * `unknown`.
 */
const dropSession = (work: Transition, session: Session, text: string): void => {
  work.record(() => sessionLine(work.config, work.state, true));
  const again: PendingCall[] = [];
  for (const [index, { out }] of session.slots.entries()) {
    if (out === null) continue;
    work.withdraw(out.name);
    if (out.call === null || out.abandoned) continue;
    if (out.call.guarded && !work.state.closed) again.push({ ...out.call, mayHaveRun: true });
    else work.settle(out.call, unknownCall(text, knownOf(session, index, out)));
  }
  const queue = [...again.toSorted((a, b) => a.id - b.id), ...work.state.queue];
  const deadlineAt = Math.min(work.state.queueDeadlineAt, ...again.map((call) => call.deadlineAt));
  work.set({ session: null, queue, queueDeadlineAt: deadlineAt });
};

export const loseSession = (work: Transition, status: number | null, text: string): void => {
  const { session } = work.state;
  if (session === null) return;
  work.count('sessionsLost');
  dropSession(work, session, `the session is lost: ${text}`);
  noteAttempt(work, status === null ? 'PROG_UNAVAIL' : statusName(status), text);
};

/** Ends a session once it has drained or its time is up, and sends destroy-session. */
export const endDrained = (work: Transition): void => {
  const { session } = work.state;
  if (session === null || session.draining === '') return;
  const isOut = session.slots.some(({ out }) => out !== null && !out.abandoned);
  if (isOut && work.now < session.drainUntil) return;
  dropSession(work, session, `the session was given up: ${session.draining}`);
  destroySession(work, session.id);
};

/** Drops the session of a peer that has left for good. */
export const forgetPeer = (work: Transition, text: string): void => {
  const { session } = work.state;
  if (session !== null) dropSession(work, session, text);
};
