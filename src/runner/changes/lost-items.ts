/**
 * Helpers for detecting lost results: one lists the finished items whose output must be checked,
 * and the other tests whether an attempt is an item's current result.
 */
import type { FinishedItems, ItemEntries } from '../../base/ports/store.ts';
import { shardOf, type ShardState } from '../ledger/rules/ledger.ts';
import { isSelected } from '../ledger/rules/selection.ts';
import { attemptsDigest } from '../ledger/rules/state-digest.ts';
import type { TakenLease } from '../ledger/rules/lease.ts';

/**
 * Omits items that finish during the iteration, so that it terminates even while a fast job keeps
 * finishing more.
 */
function* doneItems(states: readonly ShardState[]): ItemEntries {
  const counts = states.map(({ items }) => items.done.count);
  for (const [shard, { items }] of states.entries())
    yield* items.doneWhere((entry) => entry < (counts[shard] ?? 0));
}

export const finishedItems = (states: readonly ShardState[]): FinishedItems => ({
  failed: () => states.flatMap(({ items }) => [...items.failures()]),
  done: () => doneItems(states),
  digest: () => attemptsDigest(states),
});

/** Whether this attempt is the result of a done item in the selection. */
export const isCurrentResult = (
  states: readonly ShardState[],
  { item, token }: TakenLease,
): boolean => {
  const { items, selection = 0 } = states[shardOf(item, states.length)] ?? {};
  const state = items?.get(item);
  return state?.phase === 'done' && state.grants === token && isSelected(state, selection);
};
