/**
 * The wire format of calls and replies. Each is one JSON object, readable with jq, that is sealed
 * with its own digest (base/records/envelope.ts). Also defines message names and the work digest,
 * which distinguishes a retry from a different request.
 *
 * The seal only detects corruption. For authenticity, see authentication.ts.
 */
import { hash } from 'node:crypto';
import { parseSealedRecord, sealText, type Opened } from '../../../base/records/envelope.ts';
import { CALL, type Call } from '../../../base/records/generated/call.ts';
import { REPLY, type Reply } from '../../../base/records/generated/reply.ts';
import { isReplyBody, type ReplyBody } from '../../../base/records/generated/reply-body.ts';
import { parseJson, tryStringifyJson } from '../../../base/strings/json.ts';

export type { Call, Reply, ReplyBody };
/** Calls and replies without their `digest` field, which is added when they are serialized. */
export type UnsealedCall = Omit<Call, 'digest'>;
export type UnsealedReply = Omit<Reply, 'digest'>;
export type CallStep = Call['steps'][number];
export type StepResult = ReplyBody['results'][number];
export type ReplyHeader = NonNullable<Reply['header']>;

export const RPC_VERSION = 2;
/** The RPC program number: 0x20 followed by 'FLK', in RFC 5531's user-defined range. */
export const PROGRAM = 0x2046_4c4b;
export const PROGRAM_VERSION = 1;
/** The ONC RPC procedure that does nothing, and so serves as a ping. */
export const PROCEDURE_NULL = 0;
/** The ONC RPC procedure that runs a call's list of steps, like NFSv4's COMPOUND. */
export const PROCEDURE_STEPS = 1;

/** The identity of a caller. The credential's machine name is not part of it. */
export interface Principal {
  /** The kind of credential that named the caller: a `CREDENTIAL` value (authentication.ts). */
  readonly flavor: number;
  readonly id: string;
  readonly groups: readonly string[];
}

const isPrimitive = (value: unknown): boolean => typeof value !== 'object' || value === null;

/**
 * Serializes a JSON value with sorted keys. The function is recursive, so the caller must first
 * reject deeply nested values.
 */
export const sortedText = (value: unknown): string => {
  if (isPrimitive(value)) return JSON.stringify(value) ?? 'null';
  if (Array.isArray(value))
    return value.every(isPrimitive)
      ? JSON.stringify(value)
      : `[${value.map(sortedText).join(',')}]`;
  const fields = value as Readonly<Record<string, unknown>>;
  // The default order is by UTF-16 code units, independent of the locale.
  const texts = Object.keys(fields)
    .toSorted()
    .map((key) => `${JSON.stringify(key)}:${sortedText(fields[key])}`);
  return `{${texts.join(',')}}`;
};

/**
 * The work digest identifies what a call asks for, so that the callee can recognize a retry
 * [P-206]. It is a SHA-256 of the program, version, procedure, principal and the call's steps
 * (operations). The header step, `sequence`, which carries the session and slot, is left out.
 *
 * A retry may therefore differ in its transaction id (`xid`), its signature (`verifier`), the order
 * of its keys, and the header's `highest`, `acknowledgedGeneration` and `cacheThis`.
 */
export const workDigestOf = (
  { program, version, procedure, steps }: Pick<Call, 'program' | 'version' | 'procedure' | 'steps'>,
  principal: Principal,
): string => {
  const work = steps.filter(({ step }) => step !== 'sequence');
  const text = sortedText({ program, version, procedure, steps: work, principal });
  return hash('sha256', `flockstep-call-work-v1\0${text}`, 'hex');
};

export const sealCall = (body: Omit<Call, 'digest'>): string => sealText(body);
export const sealReply = (body: Omit<Reply, 'digest'>): string => sealText(body);

/** Parses and verifies a call. Pass the parsed `text` as `source`, if available, to save work. */
export const parseSealedCall = (text: string, source?: object): Opened<Call> =>
  parseSealedRecord(text, CALL, source);
export const parseSealedReply = (text: string, source?: object): Opened<Reply> =>
  parseSealedRecord(text, REPLY, source);

/** Serializes a reply's body for the reply cache. */
export const bodyText = (body: ReplyBody): string => JSON.stringify(body);

/**
 * Parses a cached body. Returns null if it is invalid, so that a damaged journal cannot produce a
 * reply.
 */
export const parseReplyBody = (text: string): ReplyBody | null => {
  const value = parseJson(text);
  return isReplyBody(value) && tryStringifyJson(value) === text ? value : null;
};

// --- Message names ---

/** A request's position in a session's slot table. */
export interface SlotAddress {
  readonly session: string;
  readonly slot: number;
  readonly sequence: number;
}

export const isSameAddress = (a: SlotAddress, b: SlotAddress): boolean =>
  a.session === b.session && a.slot === b.slot && a.sequence === b.sequence;

/**
 * The name of a call, which its answers share. No two calls have the same name.
 *
 * Most calls are named after their slot address. An `opening` is a request outside any session:
 * `tag` identifies the sending process, and `number` counts that process's openings. An opening has
 * no header and exactly one step: exchange-id, create-session, destroy-session or destroy-client.
 * Because it needs no slot, a session can be destroyed even when all its slots are in use.
 */
export type MailName =
  | ({ readonly kind: 'slot' } & SlotAddress)
  | { readonly kind: 'opening'; readonly tag: string; readonly number: number };

export const mailNameText = (name: MailName): string =>
  name.kind === 'slot'
    ? `${name.session}.${name.slot}.${name.sequence}`
    : `${name.tag}.o${name.number}`;

const NUMBER = '(0|[1-9][0-9]{0,9})';
const SLOT_NAME = new RegExp(`^([0-9a-f]{32})\\.${NUMBER}\\.${NUMBER}$`);
const OPENING_NAME = new RegExp(`^([0-9a-f]{32})\\.o${NUMBER}$`);

/**
 * Parses a message name. Returns null for any other name, such as that of a temporary file or a
 * copy.
 */
export const parseMailName = (text: string): MailName | null => {
  const slot = SLOT_NAME.exec(text);
  if (slot !== null) {
    const [, session = '', slotText = '', sequenceText = ''] = slot;
    const [number, sequence] = [Number(slotText), Number(sequenceText)];
    return number <= 0xffff_ffff && sequence <= 0xffff_ffff
      ? { kind: 'slot', session, slot: number, sequence }
      : null;
  }
  const opening = OPENING_NAME.exec(text);
  if (opening === null) return null;
  const [, tag = '', numberText = ''] = opening;
  return { kind: 'opening', tag, number: Number(numberText) };
};
