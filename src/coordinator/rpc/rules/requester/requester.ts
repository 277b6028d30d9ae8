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
import { handleAnswer } from './answers.ts';
import {
  endOpening,
  failWaiters,
  recordFailedAttempt,
  openSession,
  retryOpening,
} from './handshake.ts';
import { drain, endDrained, dropSession } from './end.ts';
import { settleUnexecuted, Transition } from './transition.ts';
import {
  abandon,
  areHalfOfSlotsAbandoned,
  lowestFreeSlot,
  acknowledgeLimits,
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

const enqueue = (transition: Transition, calls: readonly PendingCall[], atFront: boolean): void => {
  const { queue } = transition.state;
  let { queueDeadlineAt } = transition.state;
  for (const call of calls) queueDeadlineAt = Math.min(queueDeadlineAt, call.deadlineAt);
  transition.state.queue = atFront ? [...calls, ...queue] : [...queue, ...calls];
  transition.state.queueDeadlineAt = queueDeadlineAt;
};

const enqueueCall = (
  transition: Transition,
  event: Extract<RequesterEvent, { kind: 'call' }>,
): void => {
  if (transition.state.closed)
    return transition.settle(event, {
      kind: 'refused',
      status: 'CLOSED',
      text: 'the call was not sent because the caller has shut down',
    });
  const { id, steps, guarded, cacheThis, deadlineAt } = event;
  const call = { id, steps, guarded, cacheThis, deadlineAt };
  enqueue(transition, [{ ...call, results: [], notBefore: 0, mayHaveRun: false }], false);
};

/** Settles a call that was cancelled or has reached its deadline. */
const giveUp = (transition: Transition, id: number, status: string, text: string): void => {
  const { queue, delayed } = transition.state;
  const hasId = (call: PendingCall | null): boolean => call?.id === id;
  const out = outstandingIn(transition.state).find(({ call }) => hasId(call));
  if (out) return abandon(transition, out, text);
  const unsent = queue.find(hasId) ?? delayed.find(hasId);
  // The call is already settled.
  if (unsent === undefined) return;
  transition.set({
    queue: queue.filter((call) => !hasId(call)),
    delayed: delayed.filter((call) => !hasId(call)),
  });
  settleUnexecuted(transition, unsent, status, text);
};

const expireDeadlines = (transition: Transition): void => {
  const { queue, delayed, queueDeadlineAt } = transition.state;
  const sent = outstandingIn(transition.state).map((out) => (out.abandoned ? null : out.call));
  for (const call of [...sent, ...delayed, ...(queueDeadlineAt <= transition.now ? queue : [])])
    if (call !== null && call.deadlineAt <= transition.now)
      giveUp(transition, call.id, 'DEADLINE', 'the deadline passed before a reply arrived');
  if (queueDeadlineAt <= transition.now)
    transition.set({
      queueDeadlineAt: Math.min(Infinity, ...transition.state.queue.map((call) => call.deadlineAt)),
    });
};

/** Handles a timer event: expires deadlines, retries requests and requeues postponed calls. */
const handleTimer = (transition: Transition): void => {
  expireDeadlines(transition);
  const { opening } = transition.state;
  if (opening !== null && opening.retryAt <= transition.now) retryOpening(transition, opening);
  for (const out of outstandingIn(transition.state))
    if (out.retryAt <= transition.now) sendAgain(transition, out);
  const due = transition.state.delayed.filter((call) => call.notBefore <= transition.now);
  if (due.length === 0) return;
  transition.set({
    delayed: transition.state.delayed.filter((call) => call.notBefore > transition.now),
  });
  enqueue(transition, due, true);
};

/** Handles a request that could not be posted, because its name already holds other content. */
const handleConflict = (transition: Transition, name: string): void => {
  if (transition.state.opening?.name === name) {
    // Different content already exists under this request's name. Handshake requests have random
    // names, so this is no accident: another process is sending messages under this caller's
    // identity.
    endOpening(transition);
    return recordFailedAttempt(
      transition,
      'CONFLICT',
      "another process seems to be using this caller's identity (it wrote the call " +
        `file '${name}'); stop the duplicate process`,
    );
  }
  if (outstandingNamed(transition.state, name) === null) return;
  transition.count('flagged');
  drain(
    transition,
    "another process seems to be using this caller's identity (it wrote the call " +
      `file '${name}'); stop the duplicate process`,
  );
};

const close = (transition: Transition): void => {
  transition.set({ closed: true });
  failWaiters(transition, 'CLOSED', 'the caller shut down before a reply arrived');
  for (const out of outstandingIn(transition.state)) {
    abandon(transition, out, 'the caller shut down before a reply arrived');
    // If calls are journaled in an outbox, leave this one posted for the next process to resume.
    if (!transition.config.durable) transition.withdraw(out.name);
  }
  endOpening(transition);
};

const hasRecentReply = (transition: Transition, session: RequesterSession): boolean =>
  transition.now - session.lastReplyAt <= transition.config.timing.trustMs;

/** Assigns free slots to the queued calls, in order. */
const sendQueuedCalls = (transition: Transition): void => {
  for (;;) {
    const { session, queue } = transition.state;
    const call = queue[0];
    if (session === null || call === undefined) return;
    const freeSlot = lowestFreeSlot(session);
    if (freeSlot < 0) return;
    if (!hasRecentReply(transition, session)) {
      // The session has been idle for so long that the peer may have dropped it. Test it with an
      // empty request first, unless one is already outstanding, because a real call sent in a
      // dropped session would get the outcome `unknown`.
      if (session.slots.every(({ out }) => out?.call !== null)) sendNew(transition, freeSlot, null);
      return;
    }
    transition.state.queue = queue.slice(1);
    const sizeError = sendNew(transition, freeSlot, call);
    if (sizeError !== null)
      settleUnexecuted(
        transition,
        call,
        sizeError,
        `the call was not sent, because it is larger than the called process accepts (${sizeError})`,
      );
  }
};

/** Sends queued calls, and opens or ends the session as needed. Runs after every event. */
const proceed = (transition: Transition): void => {
  if (transition.state.closed) return;
  const { session } = transition.state;
  if (session !== null && session.draining === null) {
    if (areHalfOfSlotsAbandoned(session))
      drain(
        transition,
        'the called process seems stuck (too many cancelled or timed-out calls are still ' +
          'unanswered)',
      );
    else {
      sendQueuedCalls(transition);
      return acknowledgeLimits(transition);
    }
  }
  endDrained(transition);
  const { opening, queue, openAt } = transition.state;
  if (transition.state.session !== null || opening !== null || queue.length === 0) return;
  if (openAt <= transition.now) openSession(transition);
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

const handleEvent = (transition: Transition, event: RequesterEvent): void => {
  switch (event.kind) {
    case 'call':
      return enqueueCall(transition, event);
    case 'cancel':
      return giveUp(transition, event.id, 'CANCELLED', event.text);
    case 'mail':
      return handleAnswer(transition, event.name, event);
    case 'conflict':
      return handleConflict(transition, event.name);
    case 'timer':
      return handleTimer(transition);
    case 'peer-gone':
      endOpening(transition);
      if (transition.state.session !== null) dropSession(transition, event.text);
      return failWaiters(transition, 'PEER_GONE', event.text);
    case 'close':
      return close(transition);
  }
};

export const stepRequester = (
  config: RequesterConfig,
  state: RequesterState,
  event: RequesterEvent,
  now: number,
): RequesterStep => {
  const transition = new Transition(config, state, now);
  if (!state.closed || event.kind === 'call') handleEvent(transition, event);
  proceed(transition);
  return {
    state: transition.state,
    effects: transition.effects,
    wakeAt: wakeAtOf(transition.state),
  };
};

/** Whether the requester is waiting for an answer with this name. */
export const isExpected = (state: RequesterState, name: string): boolean =>
  !state.closed && (state.opening?.name === name || outstandingNamed(state, name) !== null);
