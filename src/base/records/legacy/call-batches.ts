/**
 * Calls and replies in the registers of format 1, which stored them in one list per session and
 * omitted the fields that the frame holds. No release writes this form now, but `inspect` still shows
 * such registers.
 */
import { sealText } from '../envelope.ts';
import type { Frame } from '../record-kinds.ts';

// The values that this release used. They must not follow later changes in calls/rules.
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
  /** The sealed envelope. It is not validated here, but when it is opened. */
  readonly text: string;
}

/**
 * Rebuilds the envelopes, in the key order that their verifiers cover. Returns null if `batch` is no
 * such list.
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
    const { highest: used, cacheThis, acknowledgedGeneration } = item;
    const header = { ...address, highest: used, cacheThis, acknowledgedGeneration };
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
