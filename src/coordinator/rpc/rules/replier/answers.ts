/**
 * Builds the answers to RPC calls: replies and refusals. An answer has a header, which identifies
 * the session and slot and states how many slots the caller may use, and a body with the results.
 * The header is always built afresh, so its limits are current even when the body comes from the
 * reply cache.
 */
import {
  PROGRAM_VERSION,
  RPC_VERSION,
  type CallStep,
  type ReplyBody,
  type ReplyHeader,
  type StepResult,
  type SlotAddress,
} from '../envelope.ts';
import type { ReplierAnswer, GoneSession, ReplierState, ReplyFields, Addressee } from './state.ts';
import {
  ACCEPT,
  REJECT,
  STATUS,
  type AcceptStatus,
  type AuthStatus,
  type RpcStatus,
} from '../status.ts';
import type { CallTableChange } from './table.ts';

type ReplyContent = Partial<Pick<ReplyFields, 'denied' | 'accepted' | 'header' | 'body'>>;

/**
 * Builds an answer to `call`. `changes` must be committed before the answer is published, and
 * `gone` lists the sessions that they end.
 */
const buildAnswer = (
  state: ReplierState,
  as: ReplierAnswer['as'],
  call: Addressee,
  { denied: refusal = null, accepted = null, header = null, body = null }: ReplyContent,
  changes: readonly CallTableChange[] = [],
  gone: readonly GoneSession[] = [],
): ReplierAnswer => {
  const reply: ReplyFields = {
    schema: 'flockstep-reply-v1',
    epoch: state.rules.epoch,
    from: state.rules.endpoint,
    to: call.from,
    xid: call.xid,
    life: state.table.life,
    denied: refusal,
    accepted,
    header,
    body,
    workDigest: call.workDigest,
  };
  return { as, to: call.from, name: call.name, reply, changes, gone, mayGrow: false };
};

/**
 * Builds a reply header. Its limits are zero if the session does not exist or is not the caller's.
 */
const headerOf = (state: ReplierState, address: SlotAddress, status: RpcStatus): ReplyHeader => {
  const isKnown = status !== STATUS.BADSESSION && status !== STATUS.CONN_NOT_BOUND;
  const record = isKnown ? state.table.sessions.get(address.session)?.record : undefined;
  return {
    status,
    session: address.session,
    slot: address.slot,
    sequence: address.sequence,
    highest: record?.enforcedHighest ?? 0,
    target: record?.targetHighest ?? 0,
    resizeGeneration: record?.resizeGeneration ?? 0,
    dead: record?.dead ?? false,
  };
};

/** In ONC RPC, `low` and `high` give the supported versions, and are 0 unless they mismatch. */
const SUCCESS = { status: ACCEPT.SUCCESS, low: 0, high: 0 } as const;

/**
 * Refuses a call because its authentication failed with the given status or, if `authentication` is
 * null, because its RPC version is not supported.
 */
export const denyCall = (
  state: ReplierState,
  call: Addressee,
  authentication: AuthStatus | null,
): ReplierAnswer => {
  const version = authentication === null ? RPC_VERSION : 0;
  return buildAnswer(state, 'refusal', call, {
    denied: {
      status: authentication === null ? REJECT.RPC_MISMATCH : REJECT.AUTH_ERROR,
      low: version,
      high: version,
      authentication: authentication ?? 0,
    },
  });
};

/**
 * Refuses a call with an ONC RPC error such as PROG_UNAVAIL or GARBAGE_ARGS. RFC 5531 classes these
 * answers as "accepted", although the call does not run.
 */
export const refuseWithAcceptStatus = (
  state: ReplierState,
  call: Addressee,
  status: AcceptStatus,
): ReplierAnswer => {
  const version = status === ACCEPT.PROG_MISMATCH ? PROGRAM_VERSION : 0;
  return buildAnswer(state, 'refusal', call, { accepted: { status, low: version, high: version } });
};

/** Refuses a request because of its header. The slot's sequence id does not advance. */
export const refuseInHeader = (
  state: ReplierState,
  call: Addressee,
  address: SlotAddress,
  status: RpcStatus,
  changes: readonly CallTableChange[] = [],
): ReplierAnswer => {
  const header = headerOf(state, address, status);
  return buildAnswer(state, 'refusal', call, { accepted: SUCCESS, header }, changes);
};

/** Builds the result of a step that has a status but returns no value. */
export const statusResult = (step: string, status: RpcStatus, text = ''): StepResult => ({
  step,
  status,
  result: null,
  text,
});

/** Builds a reply body in which the call's first step (operation) has the given `status`. */
export const bodyWith = (steps: readonly CallStep[], status: RpcStatus, text = ''): ReplyBody => ({
  status,
  results: steps[0] === undefined ? [] : [statusResult(steps[0].step, status, text)],
});

/** Refuses a request that has no valid header. */
export const refuseInBody = (
  state: ReplierState,
  call: Addressee,
  body: ReplyBody,
): ReplierAnswer => buildAnswer(state, 'refusal', call, { accepted: SUCCESS, body });

/**
 * Refuses a request that may or may not have been executed. The status is BADSESSION, which the
 * caller reports as the outcome `unknown`. DEADSESSION would be wrong here, because it tells the
 * caller that the request was not executed.
 */
export const refuseAsInDoubt = (
  state: ReplierState,
  call: Addressee,
  address: SlotAddress,
  changes: readonly CallTableChange[] = [],
): ReplierAnswer => refuseInHeader(state, call, address, STATUS.BADSESSION, changes);

/** Builds the reply to a request that was executed, either just now or on an earlier attempt. */
export const buildReply = (
  state: ReplierState,
  call: Addressee,
  address: SlotAddress | null,
  body: ReplyBody | null,
  changes: readonly CallTableChange[] = [],
  gone: readonly GoneSession[] = [],
): ReplierAnswer => {
  const header = address === null ? null : headerOf(state, address, STATUS.OK);
  return buildAnswer(state, 'reply', call, { accepted: SUCCESS, header, body }, changes, gone);
};

export const successResult = ({ step }: CallStep, value: object): StepResult => ({
  ...statusResult(step, STATUS.OK),
  result: value,
});
