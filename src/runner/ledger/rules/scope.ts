/** `--only`: a run selects all its inputs, but reopens and claims only those in its scope [P-324]. */
import { identityOf } from '../../../base/records/items/item-input.ts';
import { countsOf } from './counts.ts';
import type { ShardState } from './ledger.ts';

export interface ItemScope {
  /** The identities (item-input.ts) of the named inputs, which cover every version of them. */
  readonly identities: ReadonlySet<string>;
  /** A digest of the names as they were typed. */
  readonly digest: string;
  /** Some of the named items still wait for a result of an earlier step. */
  readonly awaitsEarlierStep: boolean;
}

export const isInScope = (
  scope: ItemScope | undefined,
  input: Parameters<typeof identityOf>[0] | undefined,
): boolean => {
  if (scope === undefined) return true;
  const identity = input === undefined ? null : identityOf(input);
  return identity !== null && scope.identities.has(identity);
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
