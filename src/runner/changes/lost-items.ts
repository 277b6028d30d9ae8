/** Lists the finished items whose output must be checked for losses. */
import type { FinishedItems, ItemEntries } from '../../base/ports/store.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import { attemptsDigest } from '../ledger/rules/state-digest.ts';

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
