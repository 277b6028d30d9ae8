/**
 * Decides what the replier (the callee side of RPC) does with an incoming call. A call is a list of
 * steps, and normally starts with a header step that names its session, slot and sequence id.
 *
 * The checks run in a fixed order: file size, JSON syntax, schema and integer format, ONC RPC
 * fields, credential and signature, the sender's right to the name it sends under, position of the
 * header, session, and finally the slot (slot-decision.ts).
 *
 * A refused call does not postpone the expiry of the caller's sessions, and leaves its session
 * unchanged. The exception is a call in a slot that is being removed because the session is
 * shrinking: that refusal is recorded in the slot [P-205]. A message that is not a call to this
 * replier in this job is never answered.
 */
import type { EnvelopeText } from '../../../../base/ports/mail.ts';
import {
  parseReplyBody,
  parseSealedCall,
  parseMailName,
  PROCEDURE_NULL,
  PROCEDURE_STEPS,
  PROGRAM,
  PROGRAM_VERSION,
  RPC_VERSION,
  workDigestOf,
  isSameAddress,
  type Call,
  type MailName,
  type Principal,
  type SlotAddress,
} from '../envelope.ts';
import { check } from '../../../../base/errors/assert.ts';
import {
  refuseWithAcceptStatus,
  refuseInBody,
  bodyWith,
  denyCall,
  refuseInHeader,
  refuseAsInDoubt,
  buildReply,
} from './answers.ts';
import { CONTROL_STEPS } from './control-steps.ts';
import { beginRun, finish, nextStep } from './execution.ts';
import {
  isStepSequence,
  type StepSequence,
} from '../../../../base/records/generated/step-sequence.ts';
import { evaluateSlotRequest, type SlotDecision, type SlotRecord } from './slot-decision.ts';
import {
  applyAndCollect,
  isApplyingFor,
  type AdmissionDecision,
  type ReplierAnswer,
  type Arrival,
  type ReplierState,
  type Addressee,
} from './state.ts';
import { ACCEPT, STATUS, type RpcStatus } from '../status.ts';
import type { SessionEntry } from './table.ts';
import { whyUnparsable } from '../../../../base/strings/wire-text.ts';
import { parseJson } from '../../../../base/strings/json.ts';
import { renewLease } from './leases.ts';

/**
 * The maximum number of stray refusals that may be published for one sender. A refusal is stray if
 * its call does not name an existing slot in one of the sender's sessions. Other refusals need no
 * limit, because each slot has at most one.
 */
export const STRAY_REFUSALS_MAX = 8;

/** A call that has passed the RPC and authentication checks. `bytes` is its encoded size. */
interface AuthenticatedCall {
  readonly call: Call;
  readonly addressee: Addressee;
  readonly bytes: number;
  readonly principal: Principal;
}

const answerWith = (answer: ReplierAnswer): AdmissionDecision => ({ kind: 'answer', answer });

/** Decides not to answer a message that is not a call to this replier, and counts it. */
const discardAsNoise = (state: ReplierState, reason: string): AdmissionDecision => {
  state.counters.noise += 1;
  return { kind: 'noise', reason };
};

/**
 * Whether this refusal may be published. A stray refusal is allowed only while its sender is below
 * STRAY_REFUSALS_MAX, and is then counted towards that limit.
 */
const allowRefusal = (
  state: ReplierState,
  mailName: MailName,
  { to, name }: ReplierAnswer,
): boolean => {
  if (mailName.kind === 'slot') {
    const entry = state.table.sessions.get(mailName.session);
    if (entry?.record.requester === to && mailName.slot < entry.slots.length) return true;
  }
  const names = state.strayRefusals.get(to) ?? new Set();
  if (!names.has(name) && names.size >= STRAY_REFUSALS_MAX) return false;
  state.strayRefusals.set(to, names.add(name));
  return true;
};

/** Records that the refusal of the call `name` has been withdrawn. */
export const refusalWithdrawn = (state: ReplierState, to: string, name: string): void => {
  const names = state.strayRefusals.get(to);
  if (names?.delete(name) === true && names.size === 0) state.strayRefusals.delete(to);
};

/** Refuses a call that is too large to read, using only its name. */
const refuseUnread = (state: ReplierState, arrival: Arrival, mailName: MailName): ReplierAnswer => {
  const addressee = { from: arrival.from, name: arrival.name, xid: 0, workDigest: '' };
  if (mailName.kind === 'opening')
    return refuseInBody(state, addressee, bodyWith([], STATUS.REQ_TOO_BIG));
  const record = state.table.sessions.get(mailName.session)?.record;
  const status = record?.requester === arrival.from ? STATUS.REQ_TOO_BIG : STATUS.BADSESSION;
  return refuseInHeader(state, addressee, mailName, status);
};

/**
 * Extracts the fields for a refusal from text that is not a valid call. Returns null if it must not
 * be answered.
 */
const salvageCallIds = (text: string): { xid: number; workDigest: string } | null => {
  const unknownIds = { xid: 0, workDigest: '' };
  if (whyUnparsable(text) !== null) return unknownIds;
  const value = parseJson(text);
  if (typeof value !== 'object' || value === null) return unknownIds;
  const { schema, xid, workDigest } = value as Record<string, unknown>;
  // Never answer a misplaced record of another kind, such as a reply: two repliers could answer
  // each other forever.
  if (typeof schema === 'string' && !schema.startsWith('flockstep-call-')) return null;
  return {
    xid: typeof xid === 'number' && Number.isInteger(xid) && xid >= 0 ? xid >>> 0 : 0,
    workDigest:
      typeof workDigest === 'string' && /^[0-9a-f]{64}$/.test(workDigest) ? workDigest : '',
  };
};

/** The checks that RFC 5531 requires before a procedure runs. Returns null if all pass. */
const rpcRefusal = (
  state: ReplierState,
  call: Call,
  addressee: Addressee,
): ReplierAnswer | null => {
  if (call.rpcVersion !== RPC_VERSION) return denyCall(state, addressee, null);
  if (call.program !== PROGRAM)
    return refuseWithAcceptStatus(state, addressee, ACCEPT.PROG_UNAVAIL);
  if (call.version !== PROGRAM_VERSION)
    return refuseWithAcceptStatus(state, addressee, ACCEPT.PROG_MISMATCH);
  if (call.procedure !== PROCEDURE_NULL && call.procedure !== PROCEDURE_STEPS)
    return refuseWithAcceptStatus(state, addressee, ACCEPT.PROC_UNAVAIL);
  return null;
};

/**
 * The error for a call that does not begin with a header, or null if it may run outside a session.
 */
const headerPositionError = (call: Call): RpcStatus | null => {
  const first = call.steps[0]?.step ?? '';
  if (CONTROL_STEPS.has(first)) return call.steps.length === 1 ? null : STATUS.NOT_ONLY_OP;
  return call.steps.some(({ step }) => step === 'sequence')
    ? STATUS.SEQUENCE_POS
    : STATUS.OP_NOT_IN_SESSION;
};

/**
 * Answers a call that has no session header. Only a ping, an empty call or a single step that
 * manages clients and sessions is valid without one. Any other call is refused.
 */
const answerOpening = (
  state: ReplierState,
  authenticated: AuthenticatedCall,
  nowMs: number,
): ReplierAnswer => {
  const { call, addressee } = authenticated;
  if (call.procedure === PROCEDURE_NULL) return buildReply(state, addressee, null, null);
  if (call.steps.length === 0) return buildReply(state, addressee, null, bodyWith([], STATUS.OK));
  const problem = call.from === addressee.from ? headerPositionError(call) : STATUS.CONN_NOT_BOUND;
  if (problem !== null) return refuseInBody(state, addressee, bodyWith(call.steps, problem));
  const run = beginRun(state, addressee, authenticated.principal, call.steps, null);
  const step = nextStep(state, run, nowMs);
  check(step === null, 'a request to open or close a call session must complete synchronously');
  const answer = finish(state, run, nowMs);
  check(answer !== null, 'a call outside a session must always produce a reply');
  return answer;
};

/** Evaluates a call against its slot: is it new, a retry or invalid? */
const evaluateAgainstSlot = (
  state: ReplierState,
  authenticated: AuthenticatedCall,
  header: StepSequence,
  entry: SessionEntry,
): SlotDecision => {
  const { call, addressee, bytes } = authenticated;
  const { limits, enforcedHighest } = entry.record;
  const run = state.live.get(header.session)?.runs.get(header.slot);
  // While a request executes, its slot in the session table usually still describes the previous
  // request. So if a request is executing in this slot, build the slot's record from that request.
  const record: SlotRecord | null = run?.address
    ? { sequence: run.address.sequence, state: 'running', workDigest: run.workDigest, body: '' }
    : (entry.slots[header.slot] ?? null);
  let replyBytesMin = 0;
  for (const step of call.steps) {
    const shape = state.rules.shape(step.step);
    if (shape?.resultBytesMin !== undefined && shape.checkArguments(step.arguments) === '')
      replyBytesMin += shape.resultBytesMin(step.arguments);
  }
  return evaluateSlotRequest(
    record,
    { ...limits, slots: entry.slots.length, enforcedHighest },
    {
      slot: header.slot,
      sequence: header.sequence,
      highest: Math.max(header.highest, header.slot),
      cacheThis: header.cacheThis,
      workDigest: addressee.workDigest,
      operations: call.steps.length - 1,
      bytes,
      replyBytesMin,
    },
  );
};

/** Handles a retry of a request that has already been executed, without running it again. */
const replay = (
  state: ReplierState,
  authenticated: AuthenticatedCall,
  address: SlotAddress,
  decision: Extract<SlotDecision, { kind: 'replay' | 'uncached' }>,
): AdmissionDecision => {
  if (isApplyingFor(state, authenticated.addressee.name))
    return { kind: 'silent', reason: 'the effect of the call is still being applied' };
  state.counters.replayed += 1;
  const steps = authenticated.call.steps.slice(1);
  const body =
    decision.kind === 'replay'
      ? parseReplyBody(decision.body)
      : bodyWith(
          steps,
          STATUS.RETRY_UNCACHED_REP,
          'the call has already run, but its reply was not saved',
        );
  check(body !== null, 'a cached reply must have a valid body');
  const answer = buildReply(state, authenticated.addressee, address, body);
  return { kind: 'answer', answer, isCached: decision.kind === 'replay' };
};

const admitInSession = (
  state: ReplierState,
  authenticated: AuthenticatedCall,
  header: StepSequence,
  nowMs: number,
): AdmissionDecision => {
  const { call, addressee } = authenticated;
  const { session, slot } = header;
  const refused = (status: RpcStatus): AdmissionDecision =>
    answerWith(refuseInHeader(state, addressee, header, status));
  if (call.from !== addressee.from) return refused(STATUS.CONN_NOT_BOUND);
  const entry = state.table.sessions.get(session);
  // Do not reveal that another requester's session exists.
  if (entry?.record.requester !== addressee.from) return refused(STATUS.BADSESSION);
  const decision = evaluateAgainstSlot(state, authenticated, header, entry);
  switch (decision.kind) {
    case 'refused':
      return refused(decision.status);
    case 'running':
      return { kind: 'silent', reason: 'the call is still running' };
    case 'in-doubt':
      return answerWith(refuseAsInDoubt(state, addressee, header));
    case 'replay':
    case 'uncached':
      renewLease(state, entry.record, nowMs);
      return replay(state, authenticated, header, decision);
    case 'retired': {
      const changes = applyAndCollect(state, [
        { kind: 'slot', session, slot, record: decision.next },
      ]);
      return answerWith(refuseInHeader(state, addressee, header, STATUS.BADSLOT, changes));
    }
    case 'new': {
      if (entry.record.dead) return refused(STATUS.DEADSESSION);
      check(entry.slots[slot]?.sequence !== decision.next.sequence, 'a call is admitted only once');
      renewLease(state, entry.record, nowMs);
      const run = beginRun(state, addressee, authenticated.principal, call.steps.slice(1), header);
      // A procedure of effect class `outside` has external effects and must never run twice. Mark
      // the slot as running before it starts, so that crash recovery can detect that it may have
      // run.
      const isOutside = run.steps.some(({ step }) => state.rules.shape(step)?.effect === 'outside');
      if (isOutside) run.before = entry.slots[slot] ?? null;
      const intent = isOutside
        ? applyAndCollect(state, [{ kind: 'slot', session, slot, record: decision.next }])
        : [];
      return { kind: 'execute', run, intent };
    }
  }
};

/** Admits a well-formed call, starting with the RPC checks. */
const admitCall = (
  state: ReplierState,
  arrival: Arrival,
  mailName: MailName,
  call: Call,
  nowMs: number,
): AdmissionDecision => {
  const { from, name, mail } = arrival;
  const addressee = { from, name, xid: call.xid, workDigest: call.workDigest };
  const refusal = rpcRefusal(state, call, addressee);
  if (refusal !== null) return answerWith(refusal);
  const authentication = state.rules.authenticate(call, from);
  if (!authentication.ok) {
    return answerWith(denyCall(state, addressee, authentication.status));
  }
  const { principal } = authentication;
  const refuseAsGarbage = (): AdmissionDecision =>
    answerWith(refuseWithAcceptStatus(state, addressee, ACCEPT.GARBAGE_ARGS));
  if (workDigestOf(call, principal) !== call.workDigest) return refuseAsGarbage();
  const authenticated = { call, addressee, bytes: mail.bytes, principal };
  const first = call.steps[0];
  if (call.procedure === PROCEDURE_NULL || first?.step !== 'sequence')
    return answerWith(answerOpening(state, authenticated, nowMs));
  const header: unknown = first.arguments;
  if (!isStepSequence(header)) return refuseAsGarbage();
  if (mailName.kind !== 'slot' || !isSameAddress(mailName, header)) return refuseAsGarbage();
  return admitInSession(state, authenticated, header, nowMs);
};

/** Parses a call, or returns null if the text is not one. */
const parseIncomingCall = ({ text, source }: EnvelopeText): Call | null => {
  const read = whyUnparsable(text) === null ? parseSealedCall(text, source) : null;
  return read?.ok === true ? read.value : null;
};

const admitMail = (
  state: ReplierState,
  arrival: Arrival,
  mailName: MailName,
  nowMs: number,
): AdmissionDecision => {
  if (arrival.mail.kind === 'too-large' || arrival.mail.bytes > state.rules.requestBytesMax)
    return answerWith(refuseUnread(state, arrival, mailName));
  const call = parseIncomingCall(arrival.mail);
  if (call === null) {
    const callIds = salvageCallIds(arrival.mail.text);
    if (callIds === null) return discardAsNoise(state, 'the file does not contain a call');
    const addressee = { from: arrival.from, name: arrival.name, ...callIds };
    // The file may still be being written, so `mayGrow` asks the replier to wait before it refuses.
    return answerWith({
      ...refuseWithAcceptStatus(state, addressee, ACCEPT.GARBAGE_ARGS),
      mayGrow: true,
    });
  }
  if (call.epoch !== state.rules.epoch)
    return discardAsNoise(state, 'the call belongs to a different job');
  if (call.to !== state.rules.endpoint)
    return discardAsNoise(state, 'the call is addressed to a different process');
  return admitCall(state, arrival, mailName, call, nowMs);
};

/** Decides what to do with one incoming message that claims to be a call to this replier. */
export const admit = (state: ReplierState, arrival: Arrival, nowMs: number): AdmissionDecision => {
  const mailName = parseMailName(arrival.name);
  if (mailName === null) return discardAsNoise(state, 'the name is not a valid call file name');
  const admission = admitMail(state, arrival, mailName, nowMs);
  if (admission.kind !== 'answer' || admission.answer.as === 'reply') return admission;
  if (allowRefusal(state, mailName, admission.answer)) return admission;
  state.counters.unanswered += 1;
  return { kind: 'noise', reason: 'too many calls were refused, so this one gets no reply' };
};
