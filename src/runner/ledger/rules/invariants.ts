/**
 * The invariants of a shard state. A check returns the first violation, or null. Only the offline
 * audit runs them, because they take time linear in the number of items.
 */
import type { ItemIndex } from './item-table.ts';
import { phaseIndexOf, shardOf, type ShardState } from './ledger.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import { isEarlierResult } from './selection.ts';

const corrupt = (detail: string): string =>
  `the ledger is corrupt (${detail}), so the job may skip, repeat or miscount items`;

const internalError = (detail: string): string =>
  `internal error while checking the ledger (${detail}). ` +
  'This is a bug in flockstep, not a sign of damage to this file; please report it';

const checkItem = (state: ShardState, id: string, item: ItemState): string | null => {
  const corruptItem = (detail: string): string => corrupt(`item ${item.name ?? id} ${detail}`);
  if (shardOf(id, state.shards) !== state.shard) return corruptItem('is in the wrong shard');
  if (item.attempts > item.grants)
    return corruptItem('was attempted more often than it was claimed');
  const owned = item.phase !== 'pending';
  // A done item does not keep its owner.
  if (item.phase !== 'done' && owned !== (item.owner !== ''))
    return corruptItem(
      owned
        ? `is marked '${item.phase}', but no master is recorded for it`
        : `is both waiting to run and claimed by master ${item.owner}`,
    );
  if (owned && item.grants === 0)
    return corruptItem(`is marked '${item.phase}' but was never claimed`);
  if (item.phase === 'committing' && item.record === '')
    return corruptItem('is marked as storing its result, but has no result');
  if (item.record !== '' && item.phase !== 'committing' && item.phase !== 'done')
    return corruptItem(`is marked '${item.phase}' but already has a result`);
  if (item.retains === true && state.items.lastResult(id) === undefined)
    return corruptItem('refers to an earlier result that does not exist');
  if (item.phase === 'leased' && !state.members.has(item.owner))
    return corruptItem(`is claimed by master ${item.owner}, which is not a member of the run`);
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
      return internalError(`item ${id} was left out of the '${item.phase}' items`);
    if (isEarlierResult(item, state.selection)) resultsOutsideSelection++;
  }
  for (const name of INDEXES) {
    const count = counted.get(state[name]) ?? 0;
    if (state[name].size !== count)
      return internalError(`counted ${state[name].size} '${name}' items instead of ${count}`);
  }
  if (resultsOutsideSelection !== state.earlier)
    return corrupt(
      `it counts ${state.earlier} results outside the selection ` +
        `instead of ${resultsOutsideSelection}`,
    );
  if ((state.number === 0) !== (state.last === ''))
    return state.number === 0
      ? corrupt(`shard ${state.shard} has a checksum but no transactions`)
      : corrupt(`the last transaction of shard ${state.shard} has no checksum`);
  if ((state.number === 0) !== (state.view === 0))
    return state.number === 0
      ? corrupt(`shard ${state.shard} has a list of members but no transactions`)
      : corrupt(`shard ${state.shard} has transactions but no list of members`);
  return null;
};
