/**
 * A done item that a rerun has reopened retains its result until its replacement begins [P-313].
 *
 * The result is the item's done row, which stays in the table. A new selection makes every such item
 * done again, so each run decides anew what to repeat.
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
 * The ledger does not record the start of a command, which may overwrite the files of the earlier one.
 * So a lease keeps the result only if its holder says that it has started nothing, or fails
 * the item without an attempt.
 */
const keepsResult = (before: ItemState, operation: ItemOperation, after: ItemState): boolean => {
  if (after.phase === 'withdrawn') return false;
  if (before.phase !== 'leased' || after.phase === 'leased') return true;
  if (operation.kind === 'release') return operation.unstarted === true;
  return operation.kind === 'miss' || (operation.kind === 'fail' && operation.result === undefined);
};

/** Returns `after` with `retains` set or cleared, depending on whether the earlier result survives the operation. */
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
  earlier: number;
}

export const hasRetained = ({ items }: Shard): boolean => items.retained().next().done !== true;

/** Makes the items that retain a result done, in a private copy of a ledger. Returns their keys. */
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
