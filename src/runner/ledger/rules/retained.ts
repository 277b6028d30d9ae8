/**
 * When `--rerun` makes a done item pending again, the item retains its old result until the new
 * command starts [P-313]. An interrupted rerun therefore does not lose the results of the items
 * that it never reached.
 *
 * Such an item has the `retains` flag, and its old result stays in the table of done items. When
 * the next run starts its selection, every such item is restored to done, so each run decides
 * afresh what to rerun.
 */
import type { ItemOperation, ItemState } from '../../../base/records/items/item.ts';
import type { ItemTable } from './item-table.ts';
import { isEarlierResult } from './selection.ts';

export const withoutRetained = (item: ItemState): ItemState => {
  if (item.retains === undefined) return item;
  const { retains: _, ...others } = item;
  return others;
};

/**
 * Whether the old result survives an operation. A new command may overwrite the old files, and the
 * ledger does not record when it starts. So when a lease ends, the result survives only if the
 * holder reports that it never started the command: with an `unstarted` release, a `miss`, or a
 * failure without a result.
 */
const keepsResult = (before: ItemState, operation: ItemOperation, after: ItemState): boolean => {
  if (after.phase === 'withdrawn') return false;
  if (before.phase !== 'leased' || after.phase === 'leased') return true;
  if (operation.kind === 'release') return operation.unstarted === true;
  return operation.kind === 'miss' || (operation.kind === 'fail' && operation.result === undefined);
};

/**
 * Returns `after` with `retains` set or cleared, depending on whether the earlier result survives
 * the operation.
 */
export const withRetention = (
  before: ItemState,
  operation: ItemOperation,
  after: ItemState,
): ItemState => {
  if (operation.kind === 'again' && before.phase === 'done' && operation.retains === true)
    return { ...after, retains: true };
  if (before.retains === undefined) return after;
  return keepsResult(before, operation, after)
    ? { ...after, retains: true }
    : withoutRetained(after);
};

/** The part of a `ShardState` that holds and counts results. */
interface Shard {
  readonly items: ItemTable;
  readonly selection: number;
  /** The number of items with a result that are outside the selection. */
  earlier: number;
}

export const hasRetained = ({ items }: Shard): boolean => items.retained().next().done !== true;

/**
 * Restores every item with a retained result to done, and returns their keys. Use this only on a
 * private copy of the ledger.
 */
export const restoreRetained = (states: readonly Shard[]): Set<string> => {
  const restored = new Set<string>();
  for (const shard of states)
    for (const [item, state] of shard.items.retained()) {
      if (isEarlierResult(state, shard.selection)) shard.earlier += 1;
      shard.items.set(item, state);
      restored.add(item);
    }
  return restored;
};
