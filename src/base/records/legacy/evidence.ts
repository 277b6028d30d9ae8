/**
 * Supports version 1 of the stored evidence of a lock proof. That proof had different phases: the
 * clients took turns holding a single lock.
 */
import type { Evidence } from '../generated/evidence.ts';

const STEPS_OF_TURN = ['open', 'held', 'excluded', 'released', 'reacquired'];

/**
 * The lock holders and phases of a complete proof of version 1, or null for a later version.
 * `representatives` has the rank of one master per client.
 */
export const legacyProofPlan = (
  { schema }: Evidence,
  representatives: readonly number[],
): { readonly holders: readonly number[]; readonly phases: readonly string[] } | null => {
  if (schema !== 'flockstep-evidence-v1') return null;
  const turns = representatives.flatMap((_, turn) =>
    STEPS_OF_TURN.map((step) => `round-${turn}-${step}`),
  );
  return {
    holders: representatives,
    phases: [
      'membership',
      'root-anchor-open',
      'prepare',
      'lock-anchor-open',
      ...turns,
      'namespace-identity-closed',
      'qualification-transcript-commit',
    ],
  };
};
