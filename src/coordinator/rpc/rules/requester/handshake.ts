/**
 * The caller's side of the NFSv4.1-style session handshake. EXCHANGE_ID registers the caller as a
 * client of the peer and returns a client id. CREATE_SESSION opens a session for that client, and
 * DESTROY_SESSION closes it. These requests, called openings, are sent outside any session. Only
 * one is outstanding at a time, and it is retransmitted unchanged until it is answered.
 *
 * After losing a session, the caller sends CREATE_SESSION with its known client id. If the peer has
 * forgotten that id (STALE_CLIENTID), the caller sends EXCHANGE_ID, then CREATE_SESSION again.
 *
 * CREATE_SESSION has its own sequence id, which advances on every answer except DELAY ("try again
 * later") and STALE_CLIENTID. If the two sides may disagree on that sequence id, the caller picks a
 * new verifier (a random instance id), so that the peer registers it as a new client.
 *
 * Failed attempts are retried with backoff. After `attemptsMax` of them, the queued calls that were
 * never sent get the outcome `refused`.
 */
import { check } from '../../../../base/errors/assert.ts';
import { mailNameText, type UnsealedReply } from '../envelope.ts';
import { bodyFor, matchAnswer } from './match.ts';
import {
  isResultCreateSession,
  type ResultCreateSession,
} from '../../../../base/records/generated/result-create-session.ts';
import { isResultExchangeId } from '../../../../base/records/generated/result-exchange-id.ts';
import { sessionLine } from './outbox.ts';
import {
  settleUnexecuted,
  describePeerError,
  describePeerStatus,
  rpcRefusal,
  type Transition,
} from './transition.ts';
import type { Opening, RequesterSession } from './state.ts';
import { SEQUENCE_BEFORE_FIRST, successor } from '../sequence.ts';
import { STATUS, statusName } from '../status.ts';

const FLAG_PERSIST = 1;
/**
 * After this many unanswered retries of destroy-session, the requester gives up and creates the new
 * session.
 */
const DESTROY_RETRIES_MAX = 3;

/** Statuses that a retry cannot fix. */
const PERMANENT_ERRORS: ReadonlySet<number> = new Set([
  STATUS.INVAL,
  STATUS.TOOSMALL,
  STATUS.PERM,
  STATUS.BADXDR,
  STATUS.OP_ILLEGAL,
]);

/** Sends a handshake request, and makes it the outstanding opening. */
const sendOpening = (transition: Transition, step: Opening['step'], args: object): void => {
  const number = transition.state.openings;
  const name = mailNameText({ kind: 'opening', tag: transition.state.tag, number });
  const sealed = transition.seal([{ step, arguments: args }]);
  transition.set({
    openings: number + 1,
    opening: {
      step,
      name,
      ...sealed,
      isBackingOff: false,
      retryAt: transition.nextRetryAt(0),
      retries: 0,
    },
  });
  transition.post(name, sealed.text);
};

/**
 * Sends the next request of the handshake. Call this only when no opening is outstanding and the
 * backoff after a failed attempt, which ends at `openAt`, is over.
 */
export const openSession = (transition: Transition): void => {
  const { client, verifier } = transition.state;
  if (client === null) {
    sendOpening(transition, 'exchange-id', {
      owner: transition.config.endpoint,
      verifier,
      flags: 0,
    });
    return;
  }
  const { asked, persistent } = transition.config;
  sendOpening(transition, 'create-session', {
    clientId: client.clientId,
    sequence: client.sequence,
    flags: persistent ? FLAG_PERSIST : 0,
    slots: asked.slots,
    operations: asked.operationsMax,
    requestBytes: asked.requestBytesMax,
    replyBytes: asked.replyBytesMax,
    cachedReplyBytes: asked.cachedReplyBytesMax,
  });
};

export const destroySession = (transition: Transition, session: string): void =>
  sendOpening(transition, 'destroy-session', { session, force: true });

/** Withdraws the outstanding opening, whether or not it was answered. */
export const endOpening = (transition: Transition): void => {
  if (transition.state.opening !== null) transition.withdraw(transition.state.opening.name);
  transition.set({ opening: null });
};

/** Ends all queued and delayed calls with the reason why there is no session. */
export const failWaiters = (transition: Transition, status: string, text: string): void => {
  const { queue, delayed } = transition.state;
  transition.set({ queue: [], delayed: [], queueDeadlineAt: Infinity, attempts: 0 });
  for (const call of [...delayed, ...queue]) settleUnexecuted(transition, call, status, text);
};

const failHandshake = (transition: Transition, status: string, text: string): void => {
  failWaiters(transition, status, text);
  transition.set({ openAt: transition.nextRetryAt(0) });
};

/** Counts a failed attempt and schedules the next. */
export const recordFailedAttempt = (transition: Transition, status: string, text: string): void => {
  const attempts = transition.state.attempts + 1;
  if (attempts > transition.config.timing.attemptsMax)
    return failHandshake(
      transition,
      status,
      `could not connect after ${attempts - 1} attempts: ${text}`,
    );
  // The first two failures need no backoff, because they are normal after the peer has lost its
  // state: it first fails to recognize the session, and then the client id.
  transition.set({
    attempts,
    openAt: attempts <= 2 ? transition.now : transition.nextRetryAt(attempts - 3),
  });
};

const backOffOpening = (transition: Transition, opening: Opening): void => {
  // A retry is already scheduled. An answer stays visible until the peer removes it, so the same
  // one can be read more than once.
  if (opening.isBackingOff) return;
  transition.withdraw(opening.name);
  const retryAt = transition.nextRetryAt(opening.retries);
  transition.set({
    opening: { ...opening, isBackingOff: true, retryAt, retries: opening.retries + 1 },
  });
};

const handleExchangeIdResult = (transition: Transition, status: number, result: unknown): void => {
  if (status !== STATUS.OK || !isResultExchangeId(result))
    return handleErrorStatus(transition, status);
  const { clientId, sequence, confirmed } = result;
  if (!confirmed) return transition.set({ client: { clientId, sequence } });
  // The peer has already created a session for this client id, but the next CREATE_SESSION sequence
  // id is unknown here. Register as a new client instead.
  transition.renewVerifier();
  recordFailedAttempt(
    transition,
    'CLID_INUSE',
    'the called process still has an earlier connection from this caller; try again later',
  );
};

/** Handles an error status: gives up if a retry cannot fix it, and otherwise tries again. */
const handleErrorStatus = (transition: Transition, status: number): void => {
  const name = statusName(status);
  if (PERMANENT_ERRORS.has(status)) failHandshake(transition, name, describePeerStatus(status));
  else recordFailedAttempt(transition, name, describePeerStatus(status));
};

const startSession = (transition: Transition, result: ResultCreateSession): void => {
  const session: RequesterSession = {
    id: result.session,
    limits: {
      slots: result.slots,
      operationsMax: result.operations,
      requestBytesMax: result.requestBytes,
      replyBytesMax: result.replyBytes,
      cachedReplyBytesMax: result.cachedReplyBytes,
    },
    persistent: (result.flags & FLAG_PERSIST) !== 0,
    slots: Array.from({ length: result.slots }, () => ({
      sequence: SEQUENCE_BEFORE_FIRST,
      out: null,
    })),
    enforcedHighest: result.highest,
    targetHighest: result.highest,
    resizeGeneration: 0,
    reportedGeneration: 0,
    lastReplyAt: transition.now,
    draining: null,
    drainUntil: Infinity,
  };
  transition.set({ session });
  transition.record(() => sessionLine(transition.config, transition.state, false));
};

const handleCreateSessionResult = (
  transition: Transition,
  status: number,
  result: unknown,
): void => {
  const { client } = transition.state;
  check(client !== null, 'a caller must be registered before it requests a session');
  if (status === STATUS.STALE_CLIENTID) {
    transition.set({ client: null });
    return recordFailedAttempt(transition, statusName(status), describePeerStatus(status));
  }
  transition.set({ client: { ...client, sequence: successor(client.sequence) } });
  if (status === STATUS.OK && isResultCreateSession(result) && result.sequence === client.sequence)
    return startSession(transition, result);
  // The session was not created, and it is unknown which CREATE_SESSION sequence id the peer now
  // expects. Pick a new verifier, to register again as a new client.
  transition.renewVerifier();
  handleErrorStatus(transition, status === STATUS.OK ? STATUS.SEQ_MISORDERED : status);
};

const handleRpcRefusal = (transition: Transition, opening: Opening, name: string): void => {
  if (name === 'SYSTEM_ERR') return backOffOpening(transition, opening);
  endOpening(transition);
  if (opening.step === 'destroy-session') return;
  const text = describePeerError(name);
  // The peer's program may still be starting. Other RPC errors are permanent.
  if (name.startsWith('PROG_')) return recordFailedAttempt(transition, name, text);
  failHandshake(transition, name, text);
};

/** Handles an answer that has the name of the outstanding opening. */
export const handleOpeningAnswer = (
  transition: Transition,
  opening: Opening,
  reply: UnsealedReply,
): void => {
  if (matchAnswer(reply, null, opening.sent) !== 'fits') return transition.count('ignored');
  const refusal = rpcRefusal(reply);
  if (refusal !== null) return handleRpcRefusal(transition, opening, refusal);
  const body = bodyFor(reply, [{ step: opening.step, arguments: {} }]);
  const result = body?.results[0];
  if (body === null || result === undefined) return transition.count('ignored');
  if (result.status === STATUS.DELAY) return backOffOpening(transition, opening);
  endOpening(transition);
  // The status of destroy-session is ignored, because the session is never used again.
  if (opening.step === 'exchange-id')
    handleExchangeIdResult(transition, result.status, result.result);
  else if (opening.step === 'create-session')
    handleCreateSessionResult(transition, result.status, result.result);
};

/** Retries the outstanding opening. */
export const retryOpening = (transition: Transition, opening: Opening): void => {
  if (opening.step === 'destroy-session' && opening.retries >= DESTROY_RETRIES_MAX) {
    return endOpening(transition);
  }
  const retries = opening.retries + 1;
  transition.count('repeats');
  transition.set({
    opening: { ...opening, isBackingOff: false, retries, retryAt: transition.nextRetryAt(retries) },
  });
  transition.post(opening.name, opening.text);
};
