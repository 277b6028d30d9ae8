/**
 * The invariants of a shard state. A check returns the first violation, or null. Only the offline
 * audit runs them, because they take time linear in the number of items.
 */
import type { ItemIndex } from './item-table.ts';
import { phaseIndexOf, shardOf, type ShardState } from './ledger.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import { isEarlierResult } from './selection.ts';

const checkItem = (state: ShardState, id: string, item: ItemState): string | null => {
  if (shardOf(id, state.shards) !== state.shard)
    return `the ledger is corrupt: item ${id} is in the wrong shard`;
  if (item.attempts > item.grants)
    return `the ledger is corrupt: item ${id} was attempted more often than it was claimed`;
  const owned = item.phase !== 'pending';
  // A done item does not keep its owner.
  if (item.phase !== 'done' && owned !== (item.owner !== ''))
    return (
      `the ledger is corrupt: item ${id} is in state '${item.phase}', ` +
      `so its owner cannot be '${item.owner}'`
    );
  if (owned && item.grants === 0)
    return `the ledger is corrupt: item ${id} is in state '${item.phase}' but was never claimed`;
  if (item.phase === 'committing' && item.record === '')
    return `the ledger is corrupt: item ${id} is in state 'committing' but has no result`;
  if (item.record !== '' && item.phase !== 'committing' && item.phase !== 'done')
    return `the ledger is corrupt: item ${id} is in state '${item.phase}' but already has a result`;
  if (item.retains === true && state.items.lastResult(id) === undefined)
    return (
      `the ledger is corrupt: item ${id} is marked as having an earlier result, ` +
      `but never produced one`
    );
  if (item.phase === 'leased' && !state.members.has(item.owner))
    return (
      `the ledger is corrupt: item ${id} is claimed by master ${item.owner}, ` +
      `which is not a member of view ${state.view}`
    );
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
      return (
        `internal error (please report this bug): while reading the ledger, flockstep left ` +
        `item ${id} out of its in-memory list of '${item.phase}' items`
      );
    if (isEarlierResult(item, state.selection)) resultsOutsideSelection++;
  }
  for (const name of INDEXES) {
    const count = counted.get(state[name]) ?? 0;
    if (state[name].size !== count)
      return (
        `internal error (please report this bug): while reading the ledger, flockstep counted ` +
        `${state[name].size} '${name}' items instead of ${count}`
      );
  }
  if (resultsOutsideSelection !== state.earlier)
    return (
      `the ledger is corrupt: it gives the number of results outside the selection ` +
      `as ${state.earlier}, but the actual number is ${resultsOutsideSelection}`
    );
  if ((state.number === 0) !== (state.last === ''))
    return state.number === 0
      ? 'the ledger is corrupt: this shard records a checksum but has no transactions'
      : 'the ledger is corrupt: the checksum of the last transaction in this shard is missing';
  if ((state.number === 0) !== (state.view === 0))
    return state.number === 0
      ? 'the ledger is corrupt: this shard records a list of members but has no transactions'
      : 'the ledger is corrupt: this shard has transactions but no list of members';
  return null;
};
