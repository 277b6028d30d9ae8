/**
 * Describes RPC calls and replies for `flockstep inspect`, and checks their consistency. A
 * description shows the caller, the callee, the call's steps (the operations that it consists of)
 * and the outcome.
 *
 * Whether a call was executed is not shown, because only the callee's journal records that.
 */
import {
  PROCEDURE_NULL,
  PROCEDURE_STEPS,
  PROGRAM,
  PROGRAM_VERSION,
  parseSealedCall,
  parseSealedReply,
  parseMailName,
  workDigestOf,
  isSameAddress,
  type Call,
  type CallStep,
  type Reply,
  type SlotAddress,
} from '../rules/envelope.ts';
import { isVerified, parseCredential, VERIFIER } from '../rules/authentication.ts';
import { envelopeText, type MailAnnouncement } from '../rules/announcements.ts';
import { announcedBulletin } from '../rules/bulletin.ts';
import { announcedPairs } from '../rules/callers.ts';
import { acceptName, authName, REJECT, rejectName, STATUS, statusName } from '../rules/status.ts';
import { isMailAnnouncement } from '../../../base/records/generated/mail-announcement.ts';
import type { Frame } from '../../../base/records/record-kinds.ts';
import { isReplyBody, type ReplyBody } from '../../../base/records/generated/reply-body.ts';
import {
  isStepSequence,
  type StepSequence,
} from '../../../base/records/generated/step-sequence.ts';
import { unpackBatch } from '../../../base/records/legacy/call-batches.ts';
import {
  fact,
  jsonLine,
  short,
  describeOpened,
  moreFact,
  type Fact,
  type InspectContext,
  type Description,
  type OptionalFact,
} from '../../../base/records/inspection.ts';
import { plural } from '../../../base/strings/words.ts';

/** The call's session, slot and sequence number, or null for a call outside a session. */
const headerOf = (call: Call): StepSequence | null => {
  const first = call.steps[0];
  if (first?.step !== 'sequence') return null;
  return isStepSequence(first.arguments) ? first.arguments : null;
};

/**
 * Descriptions of the built-in steps that manage sessions. Other steps are shown without a
 * description.
 */
const STEP_DESCRIPTIONS: Readonly<Record<string, string>> = {
  sequence: 'identifies the call, so that a retry does not run it twice',
  'exchange-id': 'registers a caller',
  'create-session': 'creates a session',
  'destroy-session': 'destroys a session',
  'destroy-client': 'removes a caller',
};

const stepFact = (step: CallStep, index: number): Fact => {
  const what = STEP_DESCRIPTIONS[step.step];
  const isHeader = index === 0 && step.step === 'sequence' && isStepSequence(step.arguments);
  return fact(
    `step ${index}`,
    isHeader
      ? `header, which ${what}`
      : `${step.step}${what === undefined ? '' : ` (${what})`} ${jsonLine(step.arguments)}`,
  );
};

/**
 * Checks that the message's file name matches the session, slot and sequence number in its content.
 */
const nameFindings = (context: InspectContext, address: SlotAddress | null): string[] => {
  const name = parseMailName(context.name.replace(/\.json$/, ''));
  if (name?.kind !== 'slot' || address === null) return [];
  return isSameAddress(name, address)
    ? []
    : ['session, slot and sequence number do not match the file name'];
};

/** Checks the work digest, a checksum of what the call asks for and on whose behalf. */
const workDigestFindings = (call: Call): string[] => {
  const parsedCredential = parseCredential(call.credential);
  if (!parsedCredential.ok) return [];
  return workDigestOf(call, parsedCredential.principal) === call.workDigest
    ? []
    : [
        'the call checksum does not match the contents of the call, ' +
          'so it would be rejected (GARBAGE_ARGS)',
      ];
};

const verifierFact = ({ verifier }: Call | Reply, { clusterKey }: InspectContext): Fact => {
  if (verifier.flavor === VERIFIER.NONE) return fact('verifier', 'none');
  const name =
    verifier.flavor === VERIFIER.HMAC ? 'HMAC-SHA256' : `unsupported type ${verifier.flavor}`;
  return fact(
    'verifier',
    clusterKey === null ? `${name}, not checked: requires --cluster-key` : `${name}, checked`,
  );
};

/** The verifier (the message's HMAC) can be checked only with the cluster key. */
const verifierFindings = (envelope: Call | Reply, { clusterKey }: InspectContext): string[] =>
  clusterKey === null || isVerified(envelope, clusterKey)
    ? []
    : ['its verifier (signature) does not match the given cluster key'];

const requestText = (call: Call): string => {
  const names = call.steps.map(({ step }) => step).filter((step) => step !== 'sequence');
  if (call.procedure === PROCEDURE_NULL) return 'to answer a ping';
  return names.length === 0
    ? 'to confirm that their session is still open'
    : `for ${names.join(', ')}`;
};

const programFact = ({ rpcVersion, program, version, procedure }: Call): Fact => {
  const isOurs = program === PROGRAM && version === PROGRAM_VERSION;
  const what = procedure === PROCEDURE_STEPS ? 'call' : procedure === PROCEDURE_NULL ? 'ping' : '';
  return fact(
    'program',
    `${isOurs ? 'flockstep remote calls' : `unknown program 0x${program.toString(16)}`} ` +
      `version ${version}, over ONC RPC version ${rpcVersion}; request type ` +
      `${procedure}${what === '' ? '' : ` (${what})`}`,
  );
};

const addressText = (address: SlotAddress): string =>
  `${address.session}, slot ${address.slot}, sequence ${address.sequence}`;

const shortAddress = ({ session, slot, sequence }: SlotAddress): string =>
  `slot ${slot}, sequence ${sequence} of session ${short(session)}`;

export const describeCall = (call: Call, context: InspectContext): Description => {
  const header = headerOf(call);
  const parsedCredential = parseCredential(call.credential);
  const where = header === null ? 'outside a session' : shortAddress(header);
  return {
    headline: `${call.from} asks ${call.to} ${requestText(call)} (${where})`,
    facts: [
      fact('job', call.epoch),
      header && fact('session', addressText(header)),
      header &&
        fact(
          'slots in use',
          `the caller has at most ${plural(header.highest + 1, 'call')} in flight, and ` +
            (header.cacheThis
              ? 'asks the callee to save this reply for retries'
              : 'does not require the callee to save this reply'),
        ),
      fact('xid', String(call.xid)),
      programFact(call),
      fact(
        'principal',
        parsedCredential.ok
          ? `${parsedCredential.principal.id}, groups ${parsedCredential.principal.groups.join(', ') || '(none)'}`
          : `none: the call would be rejected with AUTH_ERROR ${authName(parsedCredential.status)}`,
      ),
      verifierFact(call, context),
      ...call.steps.map(stepFact),
      fact('work digest', call.workDigest),
    ],
    findings: [
      ...workDigestFindings(call),
      ...verifierFindings(call, context),
      ...nameFindings(context, header),
    ],
  };
};

const validBodyOf = ({ body }: Reply): ReplyBody | null => (isReplyBody(body) ? body : null);

const versionsText = (low: number, high: number): string =>
  low === high ? `version ${low}` : `versions ${low} to ${high}`;

/** The outcome of the call, starting with "refused" or "answered". */
const describeOutcome = (reply: Reply): string => {
  const { denied, accepted, header } = reply;
  if (denied !== null)
    return denied.status === REJECT.AUTH_ERROR
      ? `refused: ${rejectName(denied.status)}, ${authName(denied.authentication)}`
      : `refused because the caller's release is incompatible (${rejectName(denied.status)}; ` +
          `${reply.from} supports RPC ${versionsText(denied.low, denied.high)})`;
  if (accepted !== null && accepted.status !== 0) {
    const { status, low, high } = accepted;
    return low === 0 && high === 0
      ? `refused: ${acceptName(status)}`
      : `refused because the caller's release is incompatible (${acceptName(status)}; ` +
          `${reply.from} supports protocol ${versionsText(low, high)})`;
  }
  if (header !== null && header.status !== STATUS.OK)
    return `refused: ${statusName(header.status)}`;
  const body = validBodyOf(reply);
  if (body === null) return "answered without a valid result, so the call's outcome is unknown";
  return body.status === STATUS.OK ? 'answered: OK' : `answered: ${statusName(body.status)}`;
};

const resultFact = (result: ReplyBody['results'][number], index: number): Fact =>
  fact(
    `result ${index}`,
    (result.status === STATUS.OK
      ? `${result.step}: OK`
      : `'${result.step}' failed` +
        (result.status === STATUS.BADXDR ? ' because its arguments are invalid' : '') +
        ` (${statusName(result.status)})`) +
      `${result.text === '' ? '' : `: ${result.text}`}` +
      `${result.result === null ? '' : ` ${jsonLine(result.result)}`}`,
  );

export const describeReply = (reply: Reply, context: InspectContext): Description => {
  const { header } = reply;
  const body = validBodyOf(reply);
  const where = header === null ? '' : ` (${shortAddress(header)})`;
  return {
    headline: `${reply.from} to ${reply.to}, ${describeOutcome(reply)}${where}`,
    facts: [
      fact('job', reply.epoch),
      header &&
        fact('session', `${addressText(header)}${header.dead ? '; closed to new calls' : ''}`),
      header && fact('header', statusName(header.status)),
      header &&
        fact(
          'slots',
          `the caller may use slots 0 to ${header.highest}, ` +
            `and should prefer 0 to ${header.target} ` +
            `(revision ${header.resizeGeneration} of these limits)`,
        ),
      fact('xid', String(reply.xid)),
      fact('life', `${reply.life} (changes when the replying process restarts)`),
      verifierFact(reply, context),
      ...(body?.results ?? []).map(resultFact),
      fact(
        'work digest',
        reply.workDigest === '' ? 'none (the receiver could not read the call)' : reply.workDigest,
      ),
    ],
    findings: [
      ...(reply.body !== null && body === null ? ['the body of the reply is malformed'] : []),
      ...((reply.denied === null) === (reply.accepted === null)
        ? ['the reply must be marked as either accepted or denied, but not both']
        : []),
      ...verifierFindings(reply, context),
      ...nameFindings(context, header),
    ],
  };
};

const ENTRIES_SHOWN = 16;

interface Announcement extends Omit<MailAnnouncement, 'envelope'> {
  /** The message's JSON, or null if the message is in a separate file. */
  readonly text: string | null;
}

/**
 * Decodes one entry of `Frame.calls`, the list of RPC messages in a master's state file. A
 * malformed entry yields `[null]`.
 */
const decodeAnnouncements = (
  each: unknown,
  frame: Pick<Frame, 'epoch' | 'rank'>,
): readonly (Announcement | null)[] => {
  if (isMailAnnouncement(each)) {
    const { peer, kind, name, envelope } = each;
    return [{ peer, kind, name, text: envelope === null ? null : envelopeText(envelope) }];
  }
  return unpackBatch(each, frame) ?? [null];
};

/** Describes one RPC message that a master's state file contains or refers to. */
const announcementFact = (announced: Announcement | null, context: InspectContext): Fact => {
  if (announced === null) return fact('rings', 'unknown recipient (this entry is malformed)');
  const { peer, kind, name, text } = announced;
  const head = `${peer}: ${kind} ${name}`;
  if (text === null) return fact('rings', `${head}, stored in a separate file`);
  const messageContext = { ...context, name };
  const description =
    kind === 'call'
      ? describeOpened(parseSealedCall(text), describeCall, messageContext)
      : describeOpened(parseSealedReply(text), describeReply, messageContext);
  if (typeof description === 'string')
    return fact('rings', `${head}, stored inline but damaged: ${description}`);
  const problems = (description.findings ?? []).map((finding) => `; INVALID: ${finding}`).join('');
  return fact('rings', `${head}: ${description.headline}${problems}`);
};

/**
 * Describes the RPC entries in one write (frame) of a master's state file: root's list of who is
 * calling whom, and the calls and answers that the master has sent.
 */
export const announcementFacts = (
  frame: Pick<Frame, 'epoch' | 'rank' | 'calls'>,
  context: InspectContext,
): OptionalFact[] => {
  if (!Array.isArray(frame.calls)) return [];
  const entries = frame.calls as readonly unknown[];
  const pairs = entries.flatMap((each) => announcedPairs(each) ?? []);
  const bulletin = announcedBulletin(entries);
  const mail = entries.filter((each) => each !== bulletin && announcedPairs(each) === null);
  const announced = mail.flatMap((each) => decodeAnnouncements(each, frame));
  return [
    ...pairs
      .slice(0, ENTRIES_SHOWN)
      .map(([from, to]) => fact('names', `rank ${from} is calling rank ${to}`)),
    moreFact(pairs.length, ENTRIES_SHOWN, 'callers'),
    ...announced.slice(0, ENTRIES_SHOWN).map((each) => announcementFact(each, context)),
    moreFact(announced.length, ENTRIES_SHOWN, 'messages'),
  ];
};
