/**
 * The invariants of a shard state. A check returns the first violation, or null. Only the offline
 * audit runs them, because they take time linear in the number of items.
 */
import type { ItemIndex } from './item-table.ts';
import { phaseIndexOf, shardOf, type ShardState } from './ledger.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import { isEarlierResult } from './selection.ts';

const checkItem = (state: ShardState, id: string, item: ItemState): string | null => {
  if (shardOf(id, state.shards) !== state.shard) return `item ${id} is in the wrong shard`;
  if (item.attempts > item.grants) return `item ${id} has more attempts than leases`;
  const owned = item.phase !== 'pending';
  // A done item does not keep its owner.
  if (item.phase !== 'done' && owned !== (item.owner !== ''))
    return `item ${id} cannot be in state '${item.phase}' with owner '${item.owner}'`;
  if (owned && item.grants === 0)
    return `item ${id} is in state '${item.phase}' but was never leased`;
  if (item.phase === 'committing' && item.record === '')
    return `item ${id} is being committed without a result record`;
  if (item.record !== '' && item.phase !== 'committing' && item.phase !== 'done')
    return `item ${id} is in state '${item.phase}' but has a result record`;
  if (item.retains === true && state.items.lastResult(id) === undefined)
    return `item ${id} is marked as having an earlier result, but never produced one`;
  if (item.phase === 'leased' && !state.members.has(item.owner))
    return `item ${id} is leased by ${item.owner}, which is not a member of view ${state.view}`;
  return null;
};

const INDEXES = ['pending', 'leased', 'committing', 'failed', 'withdrawn', 'setAside'] as const;

export const checkState = (state: ShardState): string | null => {
  const counted = new Map<ItemIndex | null, number>();
  let resultsOutsideSelection = 0;
  for (const [id, item] of state.items) {
    const violation = checkItem(state, id, item);
    if (violation !== null) return violation;
    const index = phaseIndexOf(state, item);
    counted.set(index, (counted.get(index) ?? 0) + 1);
    if (index?.has(id) === false)
      return `item ${id} is missing from the index of '${item.phase}' items`;
    if (isEarlierResult(item, state.selection)) resultsOutsideSelection++;
  }
  for (const name of INDEXES) {
    const count = counted.get(state[name]) ?? 0;
    if (state[name].size !== count)
      return `the index of '${name}' items has ${state[name].size} entries instead of ${count}`;
  }
  if (resultsOutsideSelection !== state.earlier)
    return `the count of results outside the selection is ${state.earlier} instead of ${resultsOutsideSelection}`;
  if ((state.number === 0) !== (state.last === ''))
    return 'the transaction count is inconsistent with the checksum of the last transaction';
  if ((state.number === 0) !== (state.view === 0))
    return 'the transaction count is inconsistent with the recorded view (member list)';
  return null;
};
