/**
 * Extracts the messages of an exchange from frames, the states that masters publish [P-30]. An
 * exchange is a barrier: in each phase, every master contributes a message, and root publishes the
 * collected messages or a failure as its decision.
 *
 * Messages carry a token derived from the epoch, the proof's generation and the view's digest. The
 * view contains every member's unique id, so a message from an earlier process cannot be mistaken
 * for a current one [P-31]. A message with a different token or phase is treated as not yet
 * written.
 */
import type { FailureKind } from '../../../base/errors/failure-kinds.ts';
import type { Frame } from '../../../base/records/record-kinds.ts';

export interface PhaseKey {
  readonly token: string;
  readonly phase: string;
}

/** A master's message for this phase, or null if it has not written it yet. */
export const contributionOf = (frame: Frame | null, key: PhaseKey): object | null => {
  const contribution = frame?.contribution;
  if (contribution?.token !== key.token || contribution.phase !== key.phase) return null;
  return contribution.payload;
};

/**
 * Root's decision: the collected messages in rank order (`records`), the digest of a file that
 * holds them because they do not fit in a frame (`file`), or an error (`failed`).
 */
export type ExchangeDecision =
  | { readonly kind: 'records'; readonly records: readonly object[] }
  | { readonly kind: 'file'; readonly digest: string }
  | { readonly kind: 'failed'; readonly error: string; readonly failureKind: FailureKind };

/**
 * Root's decision for this phase, or null if it has not decided yet. `frame` is root's, and `size`
 * is the number of masters.
 */
export const decisionOf = (
  frame: Frame | null,
  key: PhaseKey,
  size: number,
): ExchangeDecision | null => {
  const decision = frame?.decision;
  if (decision?.token !== key.token) return null;
  if (decision.phase === key.phase) {
    if (decision.ok) return recordsOf(decision, size);
    const { error, failureKind = 'other' } = decision;
    return { kind: 'failed', error, failureKind };
  }
  // If a later phase has failed, its decision repeats the previous one for slow readers.
  const earlier = decision.earlier.find(({ phase }) => phase === key.phase);
  return earlier === undefined ? null : recordsOf(earlier, size);
};

export const INCOMPLETE_RESPONSE = 'incomplete cluster exchange response';

const recordsOf = (
  decided: { readonly records: readonly object[]; readonly recordsDigest: string },
  size: number,
): ExchangeDecision => {
  if (decided.recordsDigest !== '') return { kind: 'file', digest: decided.recordsDigest };
  if (decided.records.length !== size)
    return { kind: 'failed', error: INCOMPLETE_RESPONSE, failureKind: 'other' };
  return { kind: 'records', records: decided.records };
};
