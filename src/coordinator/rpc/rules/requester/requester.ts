/**
 * The requester (the caller side of RPC) for one peer, as a pure function from (state, event, now)
 * to (state, effects, next wake-up).
 *
 * A slot carries one call at a time, no two calls share a sequence id, and a retry repeats the same
 * bytes. An answer reaches only its own call. Every call is settled exactly once, and as `refused`
 * only if it was not and will not be executed. A call that is cancelled or times out after being
 * sent is settled as `unknown`, and keeps its slot until it is answered or the session ends.
 *
 * An answer is not guaranteed: if the peer stays silent, a call without a deadline waits until the
 * event `peer-gone`.
 */
import { takeMail } from './answers.ts';
import { endOpening, failWaiters, noteAttempt, openSession, retryOpening } from './handshake.ts';
import { drain, endDrained, dropSession } from './end.ts';
import { settleUnexecuted, Transition } from './transition.ts';
import {
  abandon,
  isAbandonedByHalf,
  lowestFree,
  reportLimits,
  sendAgain,
  sendNew,
} from './slots.ts';
import {
  outstandingIn,
  outstandingNamed,
  type RequesterConfig,
  type RequesterEffect,
  type RequesterEvent,
  type RequesterState,
  type RequesterSession,
  type PendingCall,
} from './state.ts';

export interface RequesterStep {
  readonly state: RequesterState;
  readonly effects: readonly RequesterEffect[];
  /** The time of the next timer event, or Infinity if none is needed. */
  readonly wakeAt: number;
}

const enqueue = (work: Transition, calls: readonly PendingCall[], isFirst: boolean): void => {
  const { queue } = work.state;
  let { queueDeadlineAt } = work.state;
  for (const call of calls) queueDeadlineAt = Math.min(queueDeadlineAt, call.deadlineAt);
  work.state.queue = isFirst ? [...calls, ...queue] : [...queue, ...calls];
  work.state.queueDeadlineAt = queueDeadlineAt;
};

const enqueueCall = (work: Transition, event: Extract<RequesterEvent, { kind: 'call' }>): void => {
  if (work.state.closed)
    return work.settle(event, {
      kind: 'refused',
      status: 'CLOSED',
      text: 'the call was not sent because the caller has shut down',
    });
  const { id, steps, guarded, cacheThis, deadlineAt } = event;
  const call = { id, steps, guarded, cacheThis, deadlineAt };
  enqueue(work, [{ ...call, results: [], notBefore: 0, mayHaveRun: false }], false);
};

/** Settles a call that was cancelled or has reached its deadline. */
const giveUp = (work: Transition, id: number, status: string, text: string): void => {
  const { queue, delayed } = work.state;
  const hasId = (call: PendingCall | null): boolean => call?.id === id;
  const out = outstandingIn(work.state).find(({ call }) => hasId(call));
  if (out) return abandon(work, out, text);
  const unsent = queue.find(hasId) ?? delayed.find(hasId);
  // The call is already settled.
  if (unsent === undefined) return;
  work.set({
    queue: queue.filter((call) => !hasId(call)),
    delayed: delayed.filter((call) => !hasId(call)),
  });
  settleUnexecuted(work, unsent, status, text);
};

const passDeadlines = (work: Transition): void => {
  const { queue, delayed, queueDeadlineAt } = work.state;
  const sent = outstandingIn(work.state).map((out) => (out.abandoned ? null : out.call));
  for (const call of [...sent, ...delayed, ...(queueDeadlineAt <= work.now ? queue : [])])
    if (call !== null && call.deadlineAt <= work.now)
      giveUp(work, call.id, 'DEADLINE', 'the deadline passed before a reply arrived');
  if (queueDeadlineAt <= work.now)
    work.set({
      queueDeadlineAt: Math.min(Infinity, ...work.state.queue.map((call) => call.deadlineAt)),
    });
};

/** Handles a timer event: expires deadlines, retries requests and requeues postponed calls. */
const passTime = (work: Transition): void => {
  passDeadlines(work);
  const { opening } = work.state;
  if (opening !== null && opening.retryAt <= work.now) retryOpening(work, opening);
  for (const out of outstandingIn(work.state)) if (out.retryAt <= work.now) sendAgain(work, out);
  const due = work.state.delayed.filter((call) => call.notBefore <= work.now);
  if (due.length === 0) return;
  work.set({ delayed: work.state.delayed.filter((call) => call.notBefore > work.now) });
  enqueue(work, due, true);
};

/** Handles a request that could not be posted, because its name already holds other content. */
const takeConflict = (work: Transition, name: string): void => {
  if (work.state.opening?.name === name) {
    // Different content already exists under this request's name. Handshake requests have random
    // names, so this is no accident: another process is sending messages under this caller's
    // identity.
    endOpening(work);
    return noteAttempt(work, 'CONFLICT', `a different call file already has the name ${name}`);
  }
  if (outstandingNamed(work.state, name) === null) return;
  work.count('flagged');
  drain(work, `a different call file already has the name ${name}`);
};

const close = (work: Transition): void => {
  work.set({ closed: true });
  failWaiters(work, 'CLOSED', 'the caller shut down before a reply arrived');
  for (const out of outstandingIn(work.state)) {
    abandon(work, out, 'the caller shut down before a reply arrived');
    // If calls are journaled in an outbox, leave this one posted for the next process to resume.
    if (!work.config.durable) work.withdraw(out.name);
  }
  endOpening(work);
};

const isTrusted = (work: Transition, session: RequesterSession): boolean =>
  work.now - session.lastReplyAt <= work.config.timing.trustMs;

/** Assigns free slots to the queued calls, in order. */
const dispatch = (work: Transition): void => {
  for (;;) {
    const { session, queue } = work.state;
    const call = queue[0];
    if (session === null || call === undefined) return;
    const free = lowestFree(session);
    if (free < 0) return;
    if (!isTrusted(work, session)) {
      // The session has been idle for so long that the peer may have dropped it. Test it with an
      // empty request first, unless one is already outstanding, because a real call sent in a
      // dropped session would get the outcome `unknown`.
      if (session.slots.every(({ out }) => out?.call !== null)) sendNew(work, free, null);
      return;
    }
    work.state.queue = queue.slice(1);
    const tooBig = sendNew(work, free, call);
    if (tooBig !== null)
      settleUnexecuted(
        work,
        call,
        tooBig,
        `the call was not sent, because it is larger than the called process accepts (${tooBig})`,
      );
  }
};

/** Sends queued calls, and opens or ends the session as needed. Runs after every event. */
const proceed = (work: Transition): void => {
  if (work.state.closed) return;
  const { session } = work.state;
  if (session !== null && session.draining === null) {
    if (isAbandonedByHalf(session))
      drain(work, 'too many cancelled or timed-out calls are still unanswered');
    else {
      dispatch(work);
      return reportLimits(work);
    }
  }
  endDrained(work);
  const { opening, queue, openAt } = work.state;
  if (work.state.session !== null || opening !== null || queue.length === 0) return;
  if (openAt <= work.now) openSession(work);
};

const wakeAtOf = (state: RequesterState): number => {
  if (state.closed) return Infinity;
  let wakeAt = state.queueDeadlineAt;
  const { session, opening } = state;
  if (opening !== null) wakeAt = Math.min(wakeAt, opening.retryAt);
  else if (session === null && state.queue.length > 0) wakeAt = Math.min(wakeAt, state.openAt);
  if (session !== null) {
    if (session.draining !== null) wakeAt = Math.min(wakeAt, session.drainUntil);
    for (const { out } of session.slots) {
      if (out === null) continue;
      if (out.retryAt < wakeAt) wakeAt = out.retryAt;
      if (out.call !== null && !out.abandoned && out.call.deadlineAt < wakeAt)
        wakeAt = out.call.deadlineAt;
    }
  }
  for (const call of state.delayed) wakeAt = Math.min(wakeAt, call.notBefore, call.deadlineAt);
  return wakeAt;
};

const take = (work: Transition, event: RequesterEvent): void => {
  switch (event.kind) {
    case 'call':
      return enqueueCall(work, event);
    case 'cancel':
      return giveUp(work, event.id, 'CANCELLED', event.text);
    case 'mail':
      return takeMail(work, event.name, event);
    case 'conflict':
      return takeConflict(work, event.name);
    case 'timer':
      return passTime(work);
    case 'peer-gone':
      endOpening(work);
      if (work.state.session !== null) dropSession(work, event.text);
      return failWaiters(work, 'PEER_GONE', event.text);
    case 'close':
      return close(work);
  }
};

export const stepRequester = (
  config: RequesterConfig,
  state: RequesterState,
  event: RequesterEvent,
  now: number,
): RequesterStep => {
  const work = new Transition(config, state, now);
  if (!state.closed || event.kind === 'call') take(work, event);
  proceed(work);
  return { state: work.state, effects: work.effects, wakeAt: wakeAtOf(work.state) };
};

/** Whether the requester is waiting for an answer with this name. */
export const isExpected = (state: RequesterState, name: string): boolean =>
  !state.closed && (state.opening?.name === name || outstandingNamed(state, name) !== null);
