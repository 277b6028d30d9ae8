/**
 * Handles the answers to a session's requests.
 *
 * A call ends `refused` only if no copy of its bytes, however delayed, was or will be admitted
 * [P-223]. That holds for size and count limits (which never grow), a sequence id used by other
 * work, DEADSESSION (which is permanent and decided from the slot's record), and an RPC refusal by
 * the replier life that was known when the call was sent.
 *
 * DELAY is retried, SEQ_MISORDERED is probed with a lone header, and BADSLOT is retried for a
 * bounded time. BADSESSION gives `unknown`, because the work may have been executed before the
 * table was lost.
 */
import type { EnvelopeText } from '../../../../base/ports/mail.ts';
import { bodyFor, matchAnswer, openAnswer, type Match } from './match.ts';
import {
  probeSequence,
  isSessionLoss,
  knownOf,
  adoptLimits,
  release,
  backOff,
  backOffWithNewHeader,
  returnToCall,
} from './slots.ts';
import {
  settleUnexecuted,
  headerText,
  rpcRefusal,
  unknownCall,
  type Transition,
} from './transition.ts';
import type { OpenedReply, ReplyBody, ReplyHeader } from '../envelope.ts';
import type { Outstanding, Session, PendingCall } from './state.ts';
import { takeOpening } from './handshake.ts';
import { drain, loseSession } from './end.ts';
import { STATUS, statusName } from '../status.ts';

/** Settles the call as `unknown`, unless it is a lone header or was already settled. */
const settleUnknown = (work: Transition, index: number, out: Outstanding, text: string): void => {
  const { session } = work.state;
  if (session === null || out.call === null || out.abandoned) return;
  work.settle(out.call, unknownCall(text, knownOf(session, index, out)));
};

const refuse = (work: Transition, out: Outstanding, status: string): void => {
  if (out.call === null || out.abandoned) return;
  settleUnexecuted(work, out.call, status, `the peer answered ${status}`);
};

/**
 * Handles DELAY on a step: keeps the earlier results, and sends the remaining steps later under a
 * new sequence id.
 */
const delayRemainingSteps = (work: Transition, call: PendingCall, body: ReplyBody): void => {
  const done = body.results.slice(0, -1);
  const delayed: PendingCall = {
    ...call,
    steps: call.steps.slice(done.length),
    results: [...call.results, ...done],
    notBefore: work.backOff(0),
  };
  work.set({ delayed: [...work.state.delayed, delayed] });
};

const takeBody = (
  work: Transition,
  session: Session,
  index: number,
  out: Outstanding,
  body: ReplyBody,
): void => {
  release(work, index, out, true);
  const { call } = out;
  if (call === null || out.abandoned) return;
  const last = body.results.at(-1);
  if (last?.status === STATUS.DELAY) return delayRemainingSteps(work, call, body);
  if (last?.status === STATUS.RETRY_UNCACHED_REP) {
    const known = { ...knownOf(session, index, out), executed: true };
    return work.settle(call, unknownCall('executed, but its reply was not kept', known));
  }
  work.settle(call, {
    kind: 'replied',
    body:
      call.results.length === 0
        ? body
        : { status: body.status, results: [...call.results, ...body.results] },
  });
};

/** Handles an accepted header: the sequence id is used up, and the body has the outcome. */
const takeOk = (work: Transition, index: number, out: Outstanding, reply: OpenedReply): void => {
  const { session } = work.state;
  if (session === null) return;
  const isOfHeader = out.original !== null && reply.xid === out.sent.xid;
  const steps = isOfHeader ? [] : (out.call?.steps ?? []);
  const body = bodyFor(reply, steps);
  if (body === null) return work.count('ignored');
  work.state.session = { ...session, lastReplyAt: work.now };
  work.state.attempts = 0;
  if (isOfHeader) {
    // The lone header has used up the sequence id, so the original call can never be admitted.
    release(work, index, out, true);
    refuse(work, out, 'SEQ_MISORDERED');
  } else takeBody(work, session, index, out, body);
  if (reply.header?.dead === true) drain(work, 'the peer answers retries only');
};

/**
 * Handles SEQ_MISORDERED. It probes once with a lone header, and never guesses another sequence id
 * [P-225].
 */
const takeMisordered = (work: Transition, index: number, out: Outstanding): void => {
  if (out.call !== null && !out.wasProbed) return probeSequence(work, index, out);
  settleUnknown(work, index, out, 'the peer expects another sequence id for this call');
  release(work, index, out, true);
  drain(work, 'the peer expects other sequence ids');
};

const takeFalseRetry = (work: Transition, index: number, out: Outstanding): void => {
  // The lone header found other work under the sequence id, most likely the original call.
  if (out.original !== null) return returnToCall(work, index, out);
  release(work, index, out, true);
  work.count('flagged');
  refuse(work, out, 'SEQ_FALSE_RETRY');
  drain(work, 'the peer has other work under this sequence id');
};

/**
 * Retries a refused call while the session drains. A stray copy of its bytes could still be
 * admitted, so the call keeps its sequence id until it is answered, or ends `unknown` with the
 * session.
 */
const retryWhileDraining = (
  work: Transition,
  index: number,
  out: Outstanding,
  status: number,
): void => {
  backOff(work, index, out);
  drain(work, headerText(status));
};

const takeHeaderRefusal = (
  work: Transition,
  index: number,
  out: Outstanding,
  header: ReplyHeader,
): void => {
  if (isSessionLoss(header.status))
    return loseSession(work, header.status, headerText(header.status));
  switch (header.status) {
    case STATUS.DELAY:
      return backOff(work, index, out);
    case STATUS.DEADSESSION:
      release(work, index, out, false);
      refuse(work, out, 'DEADSESSION');
      return drain(work, 'the session is dead');
    case STATUS.SEQ_MISORDERED:
      return takeMisordered(work, index, out);
    case STATUS.SEQ_FALSE_RETRY:
      return takeFalseRetry(work, index, out);
    case STATUS.BAD_HIGH_SLOT:
      adoptLimits(work, header);
      return out.original === null
        ? backOffWithNewHeader(work, index, out)
        : retryWhileDraining(work, index, out, header.status);
    case STATUS.REQ_TOO_BIG:
    case STATUS.TOO_MANY_OPS:
    case STATUS.REP_TOO_BIG:
    case STATUS.REP_TOO_BIG_TO_CACHE:
      release(work, index, out, false);
      return refuse(work, out, statusName(header.status));
    default:
      if (header.status === STATUS.BADSLOT) adoptLimits(work, header);
      return retryWhileDraining(work, index, out, header.status);
  }
};

/** Handles a refusal by the RPC layer, which came before any check of the session. */
const takeRpcRefusal = (
  work: Transition,
  index: number,
  out: Outstanding,
  life: number,
  name: string,
): void => {
  if (name.startsWith('PROG_')) return loseSession(work, null, `the peer answered ${name}`);
  if (name === 'SYSTEM_ERR') return backOff(work, index, out);
  // One life always judges the same bytes alike, but an earlier life may have admitted them.
  if (life === out.life) refuse(work, out, name);
  else settleUnknown(work, index, out, `the peer answered ${name}`);
  release(work, index, out, false);
  // Do not reuse the sequence id, because a later life might still admit the old bytes.
  drain(work, `the peer answered ${name}`);
};

const matchSlot = (
  session: Session,
  index: number,
  out: Outstanding,
  reply: OpenedReply,
): Match => {
  const address = { session: session.id, slot: index, sequence: out.sequence };
  const match = matchAnswer(reply, address, out.sent);
  if (match === 'fits' || out.original === null) return match;
  // During a probe, the answer to the original call may still arrive.
  const former = matchAnswer(reply, address, out.original.sent);
  if (former !== 'fits') return match;
  // Anything but success is the refusal that is being probed.
  return reply.header?.status === STATUS.OK ? former : 'ignored';
};

const takeSlot = (work: Transition, index: number, out: Outstanding, reply: OpenedReply): void => {
  const { session } = work.state;
  if (session === null) return;
  const match = matchSlot(session, index, out, reply);
  if (match === 'ignored') return work.count('ignored');
  if (match === 'other-call') {
    work.count('ignored');
    work.count('flagged');
    return drain(work, 'an answer to another call has this sequence id');
  }
  if (reply.life > work.state.life) work.set({ life: reply.life });
  const refusal = rpcRefusal(reply);
  const { header } = reply;
  if (refusal !== '') return takeRpcRefusal(work, index, out, reply.life, refusal);
  if (header === null) return work.count('ignored');
  if (header.status !== STATUS.OK) return takeHeaderRefusal(work, index, out, header);
  adoptLimits(work, header);
  takeOk(work, index, out, reply);
};

/**
 * Handles a reply or refusal with the name of one of this requester's calls. It is ignored unless
 * it matches.
 */
export const takeMail = (work: Transition, name: string, envelope: EnvelopeText): void => {
  const { opening, session } = work.state;
  const index = session?.slots.findIndex(({ out }) => out?.name === name) ?? -1;
  const out = session?.slots[index]?.out ?? null;
  if (out === null && opening?.name !== name) return work.count('ignored');
  const reply = openAnswer(work.config, envelope);
  if (reply === null) return work.count('ignored');
  if (out !== null) return takeSlot(work, index, out, reply);
  if (opening === null) return;
  if (reply.life > work.state.life) work.set({ life: reply.life });
  takeOpening(work, opening, reply);
};
