/**
 * The requester's side of the slot table: assigns slots, builds headers and follows the limits that
 * the peer announces.
 *
 * A call takes the lowest free slot, and a slot carries one call at a time. A slot's next sequence
 * id is used only after the previous one was answered. Older limits never replace newer ones.
 */
import { check } from '../../../../base/errors/assert.ts';
import { mailNameText, type CallStep, type ReplyHeader } from '../envelope.ts';
import { postedLine, settledLine } from './outbox.ts';
import { sealSteps, unknownCall, type Transition } from './transition.ts';
import type { Known, Outstanding, Session, PendingCall } from './state.ts';
import { successor } from '../sequence.ts';
import { STATUS } from '../status.ts';

/** Replaces a slot's request. The slot keeps its sequence id, unless `used` is the next one. */
const putSlot = (work: Transition, index: number, out: Outstanding | null, used?: number): void => {
  const { session } = work.state;
  check(session !== null, 'a session holds the slot');
  const sequence = used ?? session.slots[index]?.sequence ?? 0;
  work.state.session = { ...session, slots: session.slots.with(index, { sequence, out }) };
};

export const highestOut = (session: Session): number =>
  session.slots.findLastIndex(({ out }) => out !== null);

/**
 * Whether the session was resumed from an outbox and has had no answer yet, so that its current
 * limits are unknown.
 */
const isUnconfirmed = (session: Session): boolean => session.lastReplyAt === -Infinity;

/** The highest slot that a new call may use. Slot 0 is always usable. */
export const usableHighest = (session: Session): number =>
  isUnconfirmed(session)
    ? 0
    : Math.max(
        0,
        Math.min(session.enforcedHighest, session.targetHighest, session.limits.slots - 1),
      );

/** The lowest usable slot that is free, or -1. */
export const lowestFree = (session: Session): number => {
  const usable = usableHighest(session);
  for (let index = 0; index <= usable; index++)
    if (session.slots[index]?.out === null) return index;
  return -1;
};

/** Whether abandoned calls hold at least half of the usable slots. */
export const isAbandonedByHalf = (session: Session): boolean => {
  let abandoned = 0;
  for (const { out } of session.slots) if (out?.abandoned === true) abandoned += 1;
  return abandoned > 0 && abandoned * 2 >= usableHighest(session) + 1;
};

/** Adopts the limits in a reply header, unless they are older than the known ones. */
export const adoptLimits = (work: Transition, header: ReplyHeader): void => {
  const { session } = work.state;
  if (session === null) return;
  const ahead = (header.resizeGeneration - session.resizeGeneration) >>> 0;
  if (!isUnconfirmed(session) && (ahead === 0 || ahead >= 2 ** 31)) return;
  work.set({
    session: {
      ...session,
      enforcedHighest: header.highest,
      targetHighest: header.target,
      resizeGeneration: header.resizeGeneration,
    },
  });
};

const headerStep = (
  session: Session,
  index: number,
  sequence: number,
  cacheThis: boolean,
): { readonly step: CallStep; readonly highest: number } => {
  const highest = Math.max(index, highestOut(session));
  return {
    highest,
    step: {
      step: 'sequence',
      arguments: {
        session: session.id,
        slot: index,
        sequence,
        highest,
        cacheThis,
        acknowledgedGeneration: session.resizeGeneration,
      },
    },
  };
};

/**
 * Records that a header has acknowledged the newest limits, with a highest slot within the target.
 */
const noteReport = (work: Transition, highest: number): void => {
  const { session } = work.state;
  if (session === null || highest > session.targetHighest) return;
  if (session.reportedGeneration === session.resizeGeneration) return;
  work.set({ session: { ...session, reportedGeneration: session.resizeGeneration } });
};

/** Posts a slot's request. With an outbox, it is made durable first. */
const send = (work: Transition, index: number, out: Outstanding): void => {
  const { session } = work.state;
  check(session !== null, 'a session to send in');
  work.record(() => postedLine(session.id, index, out.sequence, out.text));
  work.post(out.name, out.text);
};

/** The name of the status if the request exceeds the session's limits, otherwise ''. */
const whyTooBig = (session: Session, steps: readonly CallStep[], bytes: number): string => {
  if (steps.length > session.limits.operationsMax) return 'TOO_MANY_OPS';
  if (bytes > session.limits.requestBytesMax) return 'REQ_TOO_BIG';
  return '';
};

/**
 * Sends a call, or a lone header if `call` is null, in a free slot. Returns '', or the status if it
 * is too large.
 */
export const sendNew = (work: Transition, index: number, call: PendingCall | null): string => {
  const { session } = work.state;
  const slot = session?.slots[index];
  check(session !== null && slot?.out === null, 'a free slot');
  const sequence = successor(slot.sequence);
  const { step, highest } = headerStep(session, index, sequence, call?.cacheThis ?? true);
  const steps = call?.steps ?? [];
  const sealed = work.seal([step, ...steps]);
  const tooBig = whyTooBig(session, steps, Buffer.byteLength(sealed.text));
  if (tooBig !== '') return tooBig;
  const out: Outstanding = {
    name: mailNameText({ kind: 'slot', session: session.id, slot: index, sequence }),
    ...sealed,
    sequence,
    call,
    abandoned: false,
    isBackingOff: false,
    retryAt: work.backOff(0),
    retries: 0,
    life: work.state.life,
    original: null,
    wasProbed: false,
  };
  putSlot(work, index, out);
  noteReport(work, highest);
  send(work, index, out);
  return '';
};

/** Withdraws a request, to post the same bytes again after a backoff. */
export const backOff = (work: Transition, index: number, out: Outstanding): void => {
  // This refusal was already handled; the peer has not withdrawn it yet.
  if (out.isBackingOff) return;
  work.withdraw(out.name);
  const retryAt = work.backOff(out.retries);
  putSlot(work, index, { ...out, isBackingOff: true, retryAt, retries: out.retries + 1 });
};

/**
 * Retries the same work and sequence id after a backoff, with the current highest slot in its
 * header.
 */
export const backOffWithNewHeader = (work: Transition, index: number, out: Outstanding): void => {
  const { session } = work.state;
  check(session !== null, 'a session to send in');
  const { step } = headerStep(session, index, out.sequence, out.call?.cacheThis ?? true);
  const sealed = sealSteps(work.config, out.sent.xid, [step, ...(out.call?.steps ?? [])]);
  backOff(work, index, { ...out, ...sealed });
};

/**
 * Replaces the call by a lone header with the same sequence id, to learn whether the peer expects
 * that id.
 */
export const probeSequence = (work: Transition, index: number, out: Outstanding): void => {
  const { session } = work.state;
  check(session !== null, 'a session to ask in');
  work.withdraw(out.name);
  const { step } = headerStep(session, index, out.sequence, true);
  const sealed = work.seal([step]);
  const next: Outstanding = {
    ...out,
    ...sealed,
    original: { text: out.text, sent: out.sent },
    wasProbed: true,
    retryAt: work.backOff(0),
    retries: 0,
  };
  putSlot(work, index, next);
  send(work, index, next);
};

/** Resends the original call, after the lone header has found its sequence id used. */
export const returnToCall = (work: Transition, index: number, out: Outstanding): void => {
  check(out.original !== null, 'the slot is being probed');
  work.withdraw(out.name);
  const next: Outstanding = { ...out, ...out.original, original: null, retryAt: work.backOff(0) };
  putSlot(work, index, next);
  send(work, index, next);
};

/** Retries with the same bytes and name, in case the request or its answer was lost. */
export const sendAgain = (work: Transition, index: number, out: Outstanding): void => {
  work.count('repeats');
  const next: Outstanding = {
    ...out,
    isBackingOff: false,
    retryAt: work.backOff(out.retries + 1),
    retries: out.retries + 1,
  };
  putSlot(work, index, next);
  if (out.isBackingOff) send(work, index, next);
  else work.post(out.name, out.text);
};

/** Frees a slot. `used` says whether the request has used up its sequence id. */
export const release = (work: Transition, index: number, out: Outstanding, used: boolean): void => {
  const { session } = work.state;
  check(session !== null, 'a session holds the slot');
  work.withdraw(out.name);
  putSlot(work, index, null, used ? out.sequence : undefined);
  work.record(() => settledLine(session.id, index, out.sequence, used));
};

export const knownOf = (session: Session, index: number, out: Outstanding): Known => ({
  session: session.id,
  slot: index,
  sequence: out.sequence,
  executed: false,
  results: out.call?.results ?? [],
});

/** Settles the call as `unknown`. Its slot stays in use until an answer arrives. */
export const abandon = (work: Transition, index: number, out: Outstanding, text: string): void => {
  const { session } = work.state;
  if (session === null || out.abandoned || out.call === null) return;
  work.settle(out.call, unknownCall(text, knownOf(session, index, out)));
  putSlot(work, index, { ...out, abandoned: true });
};

/**
 * Acknowledges new limits with a lone header, once no slot above the target is in use. This is
 * needed only if no call has carried the acknowledgement.
 */
export const reportLimits = (work: Transition): void => {
  const { session } = work.state;
  if (session === null || session.reportedGeneration === session.resizeGeneration) return;
  if (highestOut(session) > session.targetHighest) return;
  const free = lowestFree(session);
  if (free >= 0) sendNew(work, free, null);
};

export const isSessionLoss = (status: number): boolean =>
  status === STATUS.BADSESSION ||
  status === STATUS.STALE_CLIENTID ||
  status === STATUS.CONN_NOT_BOUND;
