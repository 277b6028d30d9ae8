/**
 * Implements `--only`. The scope is the set of inputs that `--only` names, and of those that
 * depend on named items of earlier steps. The run's selection still
 * contains all its inputs, but only items in the scope are claimed or rerun [P-324].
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
  /** The identities that were named without a wildcard. */
  readonly exact?: ReadonlySet<string>;
  /** Whether one of the names is `*`. */
  readonly isEverything?: boolean;
  /**
   * For each upstream job, by its coordination directory, the names of the items that are named or
   * depend on named ones.
   */
  readonly upstream?: ReadonlyMap<string, ReadonlySet<string>>;
  /** A digest of the names as they were typed, used to recognize a run with the same `--only`. */
  readonly digest: string;
  /**
   * True if some of the named inputs were rejected, which makes the run exit with a failure status.
   */
  readonly hasRefused: boolean;
  /** Some of the requested items are still waiting for a result from an upstream step. */
  readonly awaitsEarlierStep: boolean;
}

/** Whether `--only` names this input. Always true if there is no scope. */
export const isInScope = (
  scope: ItemScope | undefined,
  input: Parameters<typeof inputIdentityOf>[0] | undefined,
): boolean => {
  if (scope === undefined) return true;
  const identity = input === undefined ? null : inputIdentityOf(input);
  return identity !== null && scope.identities.has(identity);
};

export const isNamedExactly = (
  scope: ItemScope | undefined,
  input: Parameters<typeof inputIdentityOf>[0],
): boolean => scope?.exact?.has(inputIdentityOf(input) ?? '') === true;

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
