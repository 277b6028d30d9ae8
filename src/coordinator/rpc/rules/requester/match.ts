/**
 * Matches answers to calls [P-207]. The xid (transaction id), work digest (the hash of the
 * request's content), session, slot, sequence id, endpoints and epoch must all match, and the
 * signature must be valid if a key is used. Matching on the 32-bit xid alone, or on the slot and
 * sequence id alone, could deliver one call's answer to another.
 */
import type { EnvelopeText } from '../../../../base/ports/mail.ts';
import { ACCEPT, STATUS } from '../status.ts';
import {
  parseSealedReply,
  isSameAddress,
  type CallStep,
  type UnsealedReply,
  type ReplyBody,
  type SlotAddress,
} from '../envelope.ts';
import { isReplyBody } from '../../../../base/records/generated/reply-body.ts';
import type { RequesterConfig, RequestIds } from './state.ts';

/**
 * How an answer relates to a call. `fits` means that it answers the call. `other-call` means that
 * it has this call's session, slot and sequence id, but belongs to a different call that also used
 * them. `ignored` covers every other answer.
 */
export type AnswerMatch = 'fits' | 'other-call' | 'ignored';

/**
 * Parses an answer. Returns null unless its epoch, endpoints and signature are the expected ones.
 */
export const parseAnswer = (
  config: RequesterConfig,
  { text, source }: EnvelopeText,
): UnsealedReply | null => {
  const opened = parseSealedReply(text, source);
  if (!opened.ok) return null;
  const { epoch, from, to } = opened.value;
  const isOurs = epoch === config.epoch && from === config.peer && to === config.endpoint;
  return isOurs && config.isAuthentic(opened.value) ? opened.value : null;
};

const hasSameCallIds = (reply: UnsealedReply, sent: RequestIds): boolean =>
  reply.xid === sent.xid && reply.workDigest === sent.workDigest;

/**
 * Whether the call was refused before any session check, for example because it was malformed. The
 * callee may then have been unable to read the work digest.
 */
const isRpcRefusal = (reply: UnsealedReply): boolean =>
  reply.header === null && reply.accepted?.status !== ACCEPT.SUCCESS;

/** Whether the call was refused for its file size, without being read. */
const isUnread = (reply: UnsealedReply): boolean =>
  reply.header?.status === STATUS.REQ_TOO_BIG && reply.workDigest === '';

/** Matches an answer to the request `sent`. `address` is null for a request outside a session. */
export const matchAnswer = (
  reply: UnsealedReply,
  address: SlotAddress | null,
  sent: RequestIds,
): AnswerMatch => {
  if (isRpcRefusal(reply)) {
    const fits = reply.xid === sent.xid && ['', sent.workDigest].includes(reply.workDigest);
    return fits ? 'fits' : 'ignored';
  }
  const { header } = reply;
  if (address === null) return header === null && hasSameCallIds(reply, sent) ? 'fits' : 'ignored';
  if (header === null || !isSameAddress(header, address)) return 'ignored';
  return hasSameCallIds(reply, sent) || isUnread(reply) ? 'fits' : 'other-call';
};

/** Returns the reply's body if it is a valid outcome of these steps, otherwise null. */
export const bodyFor = (reply: UnsealedReply, steps: readonly CallStep[]): ReplyBody | null => {
  if (reply.body === null) return steps.length === 0 ? { status: STATUS.OK, results: [] } : null;
  const body: unknown = reply.body;
  if (!isReplyBody(body) || body.results.length > steps.length) return null;
  if (body.results.some(({ step }, index) => step !== steps[index]?.step)) return null;
  // Only the last step that ran may have failed, and its status is that of the body.
  const last = body.results.at(-1);
  if (body.status !== (last?.status ?? STATUS.OK)) return null;
  if (body.results.slice(0, -1).some(({ status }) => status !== STATUS.OK)) return null;
  if (body.status === STATUS.OK && body.results.length !== steps.length) return null;
  return body;
};
