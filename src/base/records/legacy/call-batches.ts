/**
 * Decodes the calls and replies in format 1 registers (the masters' state files). That format
 * stored one list per session, and omitted fields already present in the enclosing record (the
 * frame). It is no longer written, but `inspect` can still display it.
 */
import { sealText } from '../envelope.ts';
import type { Frame } from '../record-kinds.ts';

// The values used by format 1. They must stay fixed even if the current RPC constants change.
const RPC_VERSION = 2;
const PROGRAM = 0x2046_4c4b;
const PROGRAM_VERSION = 1;
const PROCEDURE_STEPS = 1;
const NO_VERIFIER = { flavor: 0, body: '' };
const HMAC_FLAVOR = 0x2002_0001;

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export interface BatchedMail {
  readonly peer: string;
  readonly kind: 'call' | 'reply';
  readonly name: string;
  /** The serialized envelope, including its digest. It is validated later, when it is parsed. */
  readonly text: string;
}

/**
 * Expands one session's list into complete RPC messages (envelopes). The order of their keys must
 * match the original, because their signatures cover the serialized text. Returns null if `batch`
 * is not a list in the legacy format.
 */
export const unpackBatch = (
  batch: unknown,
  frame: Pick<Frame, 'epoch' | 'rank'>,
): readonly BatchedMail[] | null => {
  if (!isFields(batch)) return null;
  const {
    peer,
    session,
    calls,
    replies,
    credential,
    life,
    highest,
    target,
    resizeGeneration,
    dead,
  } = batch;
  const kind = Array.isArray(calls) ? 'call' : 'reply';
  const items: unknown = calls ?? replies;
  if (typeof peer !== 'string' || !Array.isArray(items)) return null;
  return items.filter(isFields).map((item) => {
    const { slot, sequence, xid, workDigest, steps, body } = item;
    const head = { epoch: frame.epoch, from: `rank-${frame.rank}`, to: peer, xid };
    const verifier =
      item['verifier'] === '' ? NO_VERIFIER : { flavor: HMAC_FLAVOR, body: item['verifier'] };
    const address = { session, slot, sequence };
    const { highest: highestUsedSlot, cacheThis, acknowledgedGeneration } = item;
    const header = { ...address, highest: highestUsedSlot, cacheThis, acknowledgedGeneration };
    const envelope =
      kind === 'call'
        ? {
            schema: 'flockstep-call-v1',
            ...head,
            rpcVersion: RPC_VERSION,
            program: PROGRAM,
            version: PROGRAM_VERSION,
            procedure: PROCEDURE_STEPS,
            credential,
            verifier,
            steps: [
              { step: 'sequence', arguments: header },
              ...(Array.isArray(steps) ? steps : []),
            ],
            workDigest,
          }
        : {
            schema: 'flockstep-reply-v1',
            ...head,
            life,
            denied: null,
            accepted: { status: 0, low: 0, high: 0 },
            header: { status: 0, ...address, highest, target, resizeGeneration, dead },
            workDigest,
            verifier,
            body,
          };
    return { peer, kind, name: [session, slot, sequence].join('.'), text: sealText(envelope) };
  });
};
