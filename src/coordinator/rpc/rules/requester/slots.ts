/**
 * The caller's side of the RPC slot table: assigns slots, builds request headers (session, slot and
 * sequence id) and follows the limits that the peer announces. One of these limits is the target,
 * the highest slot that the peer wants this caller to use.
 *
 * A call takes the lowest free slot, and a slot carries one call at a time. A slot's next sequence
 * id is used only after the previous one has been answered. Older limits never replace newer ones.
 * If the caller has an outbox (a journal of outstanding calls), each request is recorded there
 * before it is sent.
 */
import { check } from '../../../../base/errors/assert.ts';
import { mailNameText, type CallStep, type ReplyHeader, type SlotAddress } from '../envelope.ts';
import { postedLine, settledLine } from './outbox.ts';
import { sealSteps, type Transition } from './transition.ts';
import type { Outstanding, RequesterSession, PendingCall } from './state.ts';
import { successor } from '../sequence.ts';

/**
 * Frees a slot or replaces its request. If `used` is given, it becomes the slot's last used
 * sequence id.
 */
const putSlot = (
  transition: Transition,
  index: number,
  out: Outstanding | null,
  used?: number,
): void => {
  const { session } = transition;
  const sequence = used ?? session.slots[index]?.sequence ?? 0;
  transition.state.session = { ...session, slots: session.slots.with(index, { sequence, out }) };
};

export const highestBusySlot = (session: RequesterSession): number =>
  session.slots.findLastIndex(({ out }) => out !== null);

/**
 * Whether the session was resumed from an outbox and has had no answer yet, so that its current
 * limits are unknown.
 */
const isUnconfirmed = (session: RequesterSession): boolean => session.lastReplyAt === -Infinity;

/** The highest slot that a new call may use. Slot 0 is always usable. */
export const highestUsableSlot = (session: RequesterSession): number =>
  isUnconfirmed(session)
    ? 0
    : Math.max(
        0,
        Math.min(session.enforcedHighest, session.targetHighest, session.limits.slots - 1),
      );

/** The lowest usable slot that is free, or -1. */
export const lowestFreeSlot = (session: RequesterSession): number => {
  const usable = highestUsableSlot(session);
  for (let index = 0; index <= usable; index++)
    if (session.slots[index]?.out === null) return index;
  return -1;
};

/**
 * Whether at least half of the usable slots are held by abandoned calls: calls that were cancelled
 * or timed out, but are still unanswered.
 */
export const areHalfOfSlotsAbandoned = (session: RequesterSession): boolean => {
  let abandoned = 0;
  for (const { out } of session.slots) if (out?.abandoned === true) abandoned += 1;
  return abandoned > 0 && abandoned * 2 >= highestUsableSlot(session) + 1;
};

/** Adopts the limits in a reply header, unless they are older than the known ones. */
export const adoptLimits = (transition: Transition, header: ReplyHeader): void => {
  const { session } = transition;
  // `resizeGeneration` wraps at 32 bits, so a difference of 2 ** 31 or more means "older".
  const ahead = (header.resizeGeneration - session.resizeGeneration) >>> 0;
  if (!isUnconfirmed(session) && (ahead === 0 || ahead >= 2 ** 31)) return;
  const { highest: enforcedHighest, target: targetHighest, resizeGeneration } = header;
  transition.set({ session: { ...session, enforcedHighest, targetHighest, resizeGeneration } });
};

const headerStep = (
  session: RequesterSession,
  address: SlotAddress,
  cacheThis = true,
): CallStep => ({
  step: 'sequence',
  arguments: {
    session: address.session,
    slot: address.slot,
    sequence: address.sequence,
    highest: Math.max(address.slot, highestBusySlot(session)),
    cacheThis,
    acknowledgedGeneration: session.resizeGeneration,
  },
});

/**
 * Whether the peer has announced new limits that the next request can acknowledge. They can be
 * acknowledged only once no slot above the target is in use.
 */
const canAcknowledgeLimits = (session: RequesterSession): boolean =>
  session.reportedGeneration !== session.resizeGeneration &&
  highestBusySlot(session) <= session.targetHighest;

/** Puts a request into its slot and posts it. With an outbox, it is made durable first. */
const send = (transition: Transition, out: Outstanding): void => {
  putSlot(transition, out.slot, out);
  transition.record(() => postedLine(out.session, out.slot, out.sequence, out.text));
  transition.post(out.name, out.text);
};

/**
 * Sends a call in the free slot `index`, or a header-only request if `call` is null. Returns null,
 * or the error status if the call is too large.
 */
export const sendNew = (
  transition: Transition,
  index: number,
  call: PendingCall | null,
): string | null => {
  const { session } = transition;
  const slot = session.slots[index];
  check(slot?.out === null, 'a new call must use a free slot');
  const address = { session: session.id, slot: index, sequence: successor(slot.sequence) };
  const steps = call?.steps ?? [];
  const sealed = transition.seal([headerStep(session, address, call?.cacheThis), ...steps]);
  if (steps.length > session.limits.operationsMax) return 'TOO_MANY_OPS';
  if (Buffer.byteLength(sealed.text) > session.limits.requestBytesMax) return 'REQ_TOO_BIG';
  send(transition, {
    name: mailNameText({ kind: 'slot', ...address }),
    ...sealed,
    ...address,
    call,
    abandoned: false,
    isBackingOff: false,
    retryAt: transition.nextRetryAt(0),
    retries: 0,
    life: transition.state.life,
    original: null,
    wasProbed: false,
  });
  if (canAcknowledgeLimits(transition.session))
    transition.set({
      session: { ...transition.session, reportedGeneration: session.resizeGeneration },
    });
  return null;
};

/** Withdraws a request, to post the same bytes again after a backoff. */
export const backOff = (transition: Transition, out: Outstanding): void => {
  // A retry is already scheduled. A refusal stays visible until the peer removes it, so the same
  // one can be read more than once.
  if (out.isBackingOff) return;
  transition.withdraw(out.name);
  const retryAt = transition.nextRetryAt(out.retries);
  putSlot(transition, out.slot, { ...out, isBackingOff: true, retryAt, retries: out.retries + 1 });
};

/**
 * Like `backOff`, but rebuilds the header first, so that it reports the highest slot now in use.
 * The call and its sequence id are unchanged.
 */
export const backOffWithNewHeader = (transition: Transition, out: Outstanding): void => {
  const step = headerStep(transition.session, out, out.call?.cacheThis);
  const sealed = sealSteps(transition.config, out.sent.xid, [step, ...(out.call?.steps ?? [])]);
  backOff(transition, { ...out, ...sealed });
};

/**
 * Replaces the call with a header-only probe that has the same sequence id, to find out whether the
 * peer expects that id.
 */
export const probeSequence = (transition: Transition, out: Outstanding): void => {
  transition.withdraw(out.name);
  send(transition, {
    ...out,
    ...transition.seal([headerStep(transition.session, out)]),
    original: { text: out.text, sent: out.sent },
    wasProbed: true,
    retryAt: transition.nextRetryAt(0),
    retries: 0,
  });
};

/** Resends the original call after a probe has found its sequence id already used. */
export const resendOriginalCall = (transition: Transition, out: Outstanding): void => {
  check(
    out.original !== null,
    'the original call must be retained while its sequence number is checked',
  );
  transition.withdraw(out.name);
  send(transition, { ...out, ...out.original, original: null, retryAt: transition.nextRetryAt(0) });
};

/** Retries with the same bytes and name, in case the request or its answer was lost. */
export const sendAgain = (transition: Transition, out: Outstanding): void => {
  transition.count('repeats');
  const next: Outstanding = {
    ...out,
    isBackingOff: false,
    retryAt: transition.nextRetryAt(out.retries + 1),
    retries: out.retries + 1,
  };
  if (out.isBackingOff) return send(transition, next);
  putSlot(transition, out.slot, next);
  transition.post(out.name, out.text);
};

/** Frees a slot. `used` is true if the request has used up its sequence id. */
export const release = (transition: Transition, out: Outstanding, used: boolean): void => {
  transition.withdraw(out.name);
  putSlot(transition, out.slot, null, used ? out.sequence : undefined);
  transition.record(() => settledLine(out.session, out.slot, out.sequence, used));
};

/**
 * Settles the call as `unknown`, unless it is a header-only request or was already settled. Pass
 * `executed` if the call certainly ran, and only its results are unknown.
 */
export const settleUnknown = (
  transition: Transition,
  out: Outstanding,
  text: string,
  executed = false,
): void => {
  const { session, slot, sequence, call } = out;
  if (call === null || out.abandoned) return;
  const known = { session, slot, sequence, executed, results: call.results };
  transition.settle(call, { kind: 'unknown', text, known });
};

/** Settles the call as `unknown`. Its slot stays in use until an answer arrives. */
export const abandon = (transition: Transition, out: Outstanding, text: string): void => {
  settleUnknown(transition, out, text);
  if (out.call !== null) putSlot(transition, out.slot, { ...out, abandoned: true });
};

/**
 * Acknowledges new limits with a header-only request, once no slot above the target is in use. This
 * is needed only if no call has carried the acknowledgement.
 */
export const acknowledgeLimits = (transition: Transition): void => {
  if (!canAcknowledgeLimits(transition.session)) return;
  const free = lowestFreeSlot(transition.session);
  if (free >= 0) sendNew(transition, free, null);
};
