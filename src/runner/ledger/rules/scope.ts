/**
 * Implements `--only`. The run still selects all its inputs, but reruns and claims only those in
 * its scope [P-324].
 */
import { inputIdentityOf } from '../../../base/records/items/item-input.ts';
import { countsOf } from './counts.ts';
import type { ShardState } from './ledger.ts';

export interface ItemScope {
  /**
   * The paths or names (item-input.ts) of the requested inputs. Each matches every version of its
   * input.
   */
  readonly identities: ReadonlySet<string>;
  /** A digest of the names as they were typed. */
  readonly digest: string;
  /** Some of the named inputs were refused, which counts as a failure. */
  readonly hasRefused: boolean;
  /** Some of the requested items are still waiting for a result from an upstream step. */
  readonly awaitsEarlierStep: boolean;
}

export const isInScope = (
  scope: ItemScope | undefined,
  input: Parameters<typeof inputIdentityOf>[0] | undefined,
): boolean => {
  if (scope === undefined) return true;
  const identity = input === undefined ? null : inputIdentityOf(input);
  return identity !== null && scope.identities.has(identity);
};

export const hasPendingInScope = (scope: ItemScope, { pending, items }: ShardState): boolean => {
  for (const item of pending) if (isInScope(scope, items.get(item))) return true;
  return false;
};

/** The number of pending or failed items in the scope. */
export const countInScope = (
  scope: ItemScope | undefined,
  states: readonly ShardState[],
  phase: 'pending' | 'failed',
): number => {
  if (scope === undefined) return countsOf(states)[phase];
  let count = 0;
  for (const shard of states)
    for (const item of shard[phase]) if (isInScope(scope, shard.items.get(item))) count += 1;
  return count;
};
