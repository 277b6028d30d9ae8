/**
 * Handles the answers that an RPC caller receives within a session. A request consists of a header,
 * which names a slot and its sequence id, and the steps to run. Status names are those of NFSv4.1.
 *
 * A call gets the outcome `refused` only if no copy of it, however delayed, was or ever will be
 * executed [P-223]. That is certain in four cases:
 * - It exceeds one of the session's size or count limits, which never grow.
 * - Another request has used its sequence id.
 * - The answer is DEADSESSION: the slot shows that the call has not run, and the session will never
 *   accept new calls.
 * - It failed a check that precedes the session checks, such as authentication, and the callee has
 *   not restarted since the call was sent.
 *
 * Other errors are handled as follows:
 * - DELAY ("try again later") is retried, and BADSLOT is retried for a limited time.
 * - SEQ_MISORDERED (unexpected sequence id) triggers a probe: a request with the same sequence id
 *   but no steps, which tests whether the callee accepts that id.
 * - BADSESSION gives `unknown`, because the call may have been executed before the callee lost the
 *   session.
 */
import type { EnvelopeText } from '../../../../base/ports/mail.ts';
import { bodyFor, matchAnswer, parseAnswer, type AnswerMatch } from './match.ts';
import {
  probeSequence,
  adoptLimits,
  release,
  backOff,
  backOffWithNewHeader,
  resendOriginalCall,
  settleUnknown,
} from './slots.ts';
import {
  settleUnexecuted,
  describePeerError,
  describePeerStatus,
  rpcRefusal,
  type Transition,
} from './transition.ts';
import type { UnsealedReply, ReplyBody, ReplyHeader } from '../envelope.ts';
import { outstandingNamed, type Outstanding, type PendingCall } from './state.ts';
import { handleOpeningAnswer } from './handshake.ts';
import { drain, loseSession } from './end.ts';
import { STATUS, statusName } from '../status.ts';

/**
 * Settles the request's call as not executed. Does nothing if the request carries no call (it has
 * only a header), or if the call is already settled.
 */
const refuse = (transition: Transition, out: Outstanding, status: string): void => {
  if (out.call === null || out.abandoned) return;
  const { mayHaveRun, results } = out.call;
  const conclusion = mayHaveRun || results.length > 0 ? '' : 'the call was not run because ';
  settleUnexecuted(transition, out.call, status, conclusion + describePeerError(status));
};

/**
 * Handles DELAY on a step: keeps the earlier results, and sends the remaining steps later under a
 * new sequence id.
 */
const delayRemainingSteps = (transition: Transition, call: PendingCall, body: ReplyBody): void => {
  const done = body.results.slice(0, -1);
  const delayed: PendingCall = {
    ...call,
    steps: call.steps.slice(done.length),
    results: [...call.results, ...done],
    notBefore: transition.nextRetryAt(0),
  };
  transition.set({ delayed: [...transition.state.delayed, delayed] });
};

/** Settles the call with the results in a reply, or postpones the rest of it on DELAY. */
const handleBody = (transition: Transition, out: Outstanding, body: ReplyBody): void => {
  const { call } = out;
  if (call === null || out.abandoned) return;
  const last = body.results.at(-1);
  if (last?.status === STATUS.DELAY) return delayRemainingSteps(transition, call, body);
  if (last?.status === STATUS.RETRY_UNCACHED_REP)
    return settleUnknown(
      transition,
      out,
      'the call was executed, but its reply was not saved',
      true,
    );
  const results = [...call.results, ...body.results];
  transition.settle(call, { kind: 'replied', body: { status: body.status, results } });
};

/** Handles an accepted header: the sequence id is used up, and the body has the outcome. */
const handleAcceptedHeader = (
  transition: Transition,
  out: Outstanding,
  reply: UnsealedReply,
): void => {
  const answersProbe = out.original !== null && reply.xid === out.sent.xid;
  const steps = answersProbe ? [] : (out.call?.steps ?? []);
  const body = bodyFor(reply, steps);
  if (body === null) return transition.count('ignored');
  transition.state.session = { ...transition.session, lastReplyAt: transition.now };
  transition.state.attempts = 0;
  release(transition, out, true);
  // If this reply answers a probe, then the probe has used up the original call's sequence id, so
  // that call can never be executed.
  if (answersProbe) refuse(transition, out, 'SEQ_MISORDERED');
  else handleBody(transition, out, body);
  if (reply.header?.dead === true)
    drain(transition, 'the callee restarted or was interrupted in a call');
};

/** Handles SEQ_MISORDERED by sending one probe. Never guesses another sequence id [P-225]. */
const handleMisordered = (transition: Transition, out: Outstanding): void => {
  if (out.call !== null && !out.wasProbed) return probeSequence(transition, out);
  settleUnknown(
    transition,
    out,
    'the call may or may not have run, because the caller and the callee disagree ' +
      'about which calls were delivered. Check its effect before retrying',
  );
  release(transition, out, true);
  drain(transition, 'the caller and the callee disagree about which calls were delivered');
};

/** Handles SEQ_FALSE_RETRY: a request with different content has used this sequence id. */
const handleFalseRetry = (transition: Transition, out: Outstanding): void => {
  // The probe found that another request has used this sequence id, most likely the original call.
  if (out.original !== null) return resendOriginalCall(transition, out);
  release(transition, out, true);
  transition.count('flagged');
  refuse(transition, out, 'SEQ_FALSE_RETRY');
  drain(
    transition,
    'the callee received conflicting calls from this caller; check that the caller ' +
      'is not running twice',
  );
};

/**
 * Handles a refusal that does not rule out execution, because the callee might still accept a
 * delayed copy of the call. The call therefore keeps its sequence id and is retried. Meanwhile, the
 * session drains: it takes no new calls, and is replaced once the outstanding ones have finished or
 * its time is up. If this call is still unanswered then, its outcome is `unknown`.
 */
const retryWhileDraining = (transition: Transition, out: Outstanding, status: number): void => {
  backOff(transition, out);
  drain(transition, describePeerStatus(status));
};

const handleHeaderRefusal = (
  transition: Transition,
  out: Outstanding,
  header: ReplyHeader,
): void => {
  switch (header.status) {
    case STATUS.BADSESSION:
    case STATUS.STALE_CLIENTID:
    case STATUS.CONN_NOT_BOUND:
      return loseSession(transition, statusName(header.status), describePeerStatus(header.status));
    case STATUS.DELAY:
      return backOff(transition, out);
    case STATUS.DEADSESSION:
      release(transition, out, false);
      refuse(transition, out, 'DEADSESSION');
      return drain(transition, 'the callee restarted or was interrupted in a call');
    case STATUS.SEQ_MISORDERED:
      return handleMisordered(transition, out);
    case STATUS.SEQ_FALSE_RETRY:
      return handleFalseRetry(transition, out);
    case STATUS.BAD_HIGH_SLOT:
      adoptLimits(transition, header);
      return out.original === null
        ? backOffWithNewHeader(transition, out)
        : retryWhileDraining(transition, out, header.status);
    case STATUS.REQ_TOO_BIG:
    case STATUS.TOO_MANY_OPS:
    case STATUS.REP_TOO_BIG:
    case STATUS.REP_TOO_BIG_TO_CACHE:
      release(transition, out, false);
      return refuse(transition, out, statusName(header.status));
    default:
      if (header.status === STATUS.BADSLOT) adoptLimits(transition, header);
      return retryWhileDraining(transition, out, header.status);
  }
};

/**
 * Handles a refusal at the ONC RPC level, such as a version mismatch or failed authentication. The
 * callee makes these checks before it examines the session.
 */
const handleRpcRefusal = (
  transition: Transition,
  out: Outstanding,
  life: number,
  errorName: string,
): void => {
  if (errorName.startsWith('PROG_'))
    return loseSession(transition, 'PROG_UNAVAIL', describePeerError(errorName));
  if (errorName === 'SYSTEM_ERR') return backOff(transition, out);
  // `life` changes whenever the callee restarts. If it is unchanged, the callee has refused every
  // copy of this call in the same way, so the call has not run. Otherwise, an earlier copy may have
  // been executed before the restart.
  if (life === out.life) refuse(transition, out, errorName);
  else
    settleUnknown(
      transition,
      out,
      'the call may or may not have run before a restart, and resending it failed ' +
        `because ${describePeerError(errorName)}`,
    );
  release(transition, out, false);
  // Do not reuse the sequence id, because the callee might still execute the old request after a
  // restart.
  drain(transition, describePeerError(errorName));
};

/** Matches an answer to the slot's request or, during a probe, to the call that it replaced. */
const matchSlot = (out: Outstanding, reply: UnsealedReply): AnswerMatch => {
  const match = matchAnswer(reply, out, out.sent);
  if (match === 'fits' || out.original === null) return match;
  // During a probe, the answer to the original call may still arrive.
  const originalMatch = matchAnswer(reply, out, out.original.sent);
  if (originalMatch !== 'fits') return match;
  // Accept an answer to the original call only if it is a success. A refusal is just a repeat of
  // the one that triggered the probe.
  return reply.header?.status === STATUS.OK ? originalMatch : 'ignored';
};

/** Handles an answer that is named after the outstanding request `out`. */
const handleSlotAnswer = (transition: Transition, out: Outstanding, reply: UnsealedReply): void => {
  const match = matchSlot(out, reply);
  if (match === 'ignored') return transition.count('ignored');
  if (match === 'other-call') {
    transition.count('ignored');
    transition.count('flagged');
    return drain(transition, "the callee's reply did not match the call that was sent");
  }
  if (reply.life > transition.state.life) transition.set({ life: reply.life });
  const refusal = rpcRefusal(reply);
  const { header } = reply;
  if (refusal !== null) return handleRpcRefusal(transition, out, reply.life, refusal);
  if (header === null) return transition.count('ignored');
  if (header.status !== STATUS.OK) return handleHeaderRefusal(transition, out, header);
  adoptLimits(transition, header);
  handleAcceptedHeader(transition, out, reply);
};

/**
 * Handles a reply or refusal that is named after an outstanding call. It is ignored unless its
 * content also matches the call.
 */
export const handleAnswer = (
  transition: Transition,
  name: string,
  envelope: EnvelopeText,
): void => {
  const { opening } = transition.state;
  const out = outstandingNamed(transition.state, name);
  if (out === null && opening?.name !== name) return transition.count('ignored');
  const reply = parseAnswer(transition.config, envelope);
  if (reply === null) return transition.count('ignored');
  if (out !== null) return handleSlotAnswer(transition, out, reply);
  if (opening === null) return;
  if (reply.life > transition.state.life) transition.set({ life: reply.life });
  handleOpeningAnswer(transition, opening, reply);
};
