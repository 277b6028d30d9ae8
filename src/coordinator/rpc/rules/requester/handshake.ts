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
import { settleUnexecuted, headerText, rpcRefusal, type Transition } from './transition.ts';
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
const FINAL: ReadonlySet<number> = new Set([
  STATUS.INVAL,
  STATUS.TOOSMALL,
  STATUS.PERM,
  STATUS.BADXDR,
  STATUS.OP_ILLEGAL,
]);

/** Sends a handshake request, and makes it the outstanding opening. */
const open = (work: Transition, step: Opening['step'], args: object): void => {
  const number = work.state.openings;
  const name = mailNameText({ kind: 'opening', tag: work.state.tag, number });
  const sealed = work.seal([{ step, arguments: args }]);
  work.set({
    openings: number + 1,
    opening: { step, name, ...sealed, isBackingOff: false, retryAt: work.backOff(0), retries: 0 },
  });
  work.post(name, sealed.text);
};

/**
 * Sends the next request of the handshake. Call this only when no opening is outstanding and the
 * backoff after a failed attempt, which ends at `openAt`, is over.
 */
export const openSession = (work: Transition): void => {
  const { client, verifier } = work.state;
  if (client === null) {
    open(work, 'exchange-id', { owner: work.config.endpoint, verifier, flags: 0 });
    return;
  }
  const { asked, persistent } = work.config;
  open(work, 'create-session', {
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

export const destroySession = (work: Transition, session: string): void =>
  open(work, 'destroy-session', { session, force: true });

/** Withdraws the outstanding opening, whether or not it was answered. */
export const endOpening = (work: Transition): void => {
  if (work.state.opening !== null) work.withdraw(work.state.opening.name);
  work.set({ opening: null });
};

/** Ends all queued and delayed calls with the reason why there is no session. */
export const failWaiters = (work: Transition, status: string, text: string): void => {
  const { queue, delayed } = work.state;
  work.set({ queue: [], delayed: [], queueDeadlineAt: Infinity, attempts: 0 });
  for (const call of [...delayed, ...queue]) settleUnexecuted(work, call, status, text);
};

const failHandshake = (work: Transition, status: string, text: string): void => {
  failWaiters(work, status, text);
  work.set({ openAt: work.backOff(0) });
};

/** Counts a failed attempt and schedules the next. */
export const noteAttempt = (work: Transition, status: string, text: string): void => {
  const attempts = work.state.attempts + 1;
  if (attempts > work.config.timing.attemptsMax)
    return failHandshake(
      work,
      status,
      `could not open a call session after ${attempts - 1} attempts: ${text}`,
    );
  // The first two failures need no backoff, because they are normal after the peer has lost its
  // state: it first fails to recognize the session, and then the client id.
  work.set({ attempts, openAt: attempts <= 2 ? work.now : work.backOff(attempts - 3) });
};

const backOffOpening = (work: Transition, opening: Opening): void => {
  // A retry is already scheduled. An answer stays visible until the peer removes it, so the same
  // one can be read more than once.
  if (opening.isBackingOff) return;
  work.withdraw(opening.name);
  const retryAt = work.backOff(opening.retries);
  work.set({ opening: { ...opening, isBackingOff: true, retryAt, retries: opening.retries + 1 } });
};

const takeExchanged = (work: Transition, status: number, result: unknown): void => {
  if (status !== STATUS.OK || !isResultExchangeId(result)) return fail(work, status);
  const { clientId, sequence, confirmed } = result;
  if (!confirmed) return work.set({ client: { clientId, sequence } });
  // The peer has already created a session for this client id, but the next CREATE_SESSION sequence
  // id is unknown here. Register as a new client instead.
  work.freshVerifier();
  noteAttempt(work, 'CLID_INUSE', 'this caller is already registered with the called process');
};

/** Handles an error status: gives up if a retry cannot fix it, and otherwise tries again. */
const fail = (work: Transition, status: number): void => {
  const name = statusName(status);
  if (FINAL.has(status)) failHandshake(work, name, headerText(status));
  else noteAttempt(work, name, headerText(status));
};

const startSession = (work: Transition, result: ResultCreateSession): void => {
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
    lastReplyAt: work.now,
    draining: null,
    drainUntil: Infinity,
  };
  work.set({ session });
  work.record(() => sessionLine(work.config, work.state, false));
};

const takeCreated = (work: Transition, status: number, result: unknown): void => {
  const { client } = work.state;
  check(client !== null, 'a caller must be registered before it requests a session');
  if (status === STATUS.STALE_CLIENTID) {
    work.set({ client: null });
    return noteAttempt(work, statusName(status), headerText(status));
  }
  work.set({ client: { ...client, sequence: successor(client.sequence) } });
  if (status === STATUS.OK && isResultCreateSession(result) && result.sequence === client.sequence)
    return startSession(work, result);
  // The session was not created, and it is unknown which CREATE_SESSION sequence id the peer now
  // expects. Pick a new verifier, to register again as a new client.
  work.freshVerifier();
  fail(work, status === STATUS.OK ? STATUS.SEQ_MISORDERED : status);
};

const takeRefused = (work: Transition, opening: Opening, name: string): void => {
  if (name === 'SYSTEM_ERR') return backOffOpening(work, opening);
  endOpening(work);
  if (opening.step === 'destroy-session') return;
  const text = `the called process returned error ${name}`;
  // The peer's program may still be starting. Other RPC errors are permanent.
  if (name.startsWith('PROG_')) return noteAttempt(work, name, text);
  failHandshake(work, name, text);
};

/** Handles an answer that has the name of the outstanding opening. */
export const takeOpening = (work: Transition, opening: Opening, reply: UnsealedReply): void => {
  if (matchAnswer(reply, null, opening.sent) !== 'fits') return work.count('ignored');
  const refusal = rpcRefusal(reply);
  if (refusal !== null) return takeRefused(work, opening, refusal);
  const body = bodyFor(reply, [{ step: opening.step, arguments: {} }]);
  const result = body?.results[0];
  if (body === null || result === undefined) return work.count('ignored');
  if (result.status === STATUS.DELAY) return backOffOpening(work, opening);
  endOpening(work);
  // The status of destroy-session is ignored, because the session is never used again.
  if (opening.step === 'exchange-id') takeExchanged(work, result.status, result.result);
  else if (opening.step === 'create-session') takeCreated(work, result.status, result.result);
};

/** Retries the outstanding opening. */
export const retryOpening = (work: Transition, opening: Opening): void => {
  if (opening.step === 'destroy-session' && opening.retries >= DESTROY_RETRIES_MAX) {
    return endOpening(work);
  }
  const retries = opening.retries + 1;
  work.count('repeats');
  work.set({
    opening: { ...opening, isBackingOff: false, retries, retryAt: work.backOff(retries) },
  });
  work.post(opening.name, opening.text);
};
