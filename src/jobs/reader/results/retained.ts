/**
 * Retained results: previous results that are still listed while their items wait for a rerun
 * (runner/ledger/rules/retained.ts).
 */
import type { SharedDirectory } from '../../../base/ports/directory.ts';
import { readCompletions, type CompletionRecord } from '../../../runner/ledger/completions.ts';
import type { ShardState } from '../../../runner/ledger/rules/ledger.ts';
import { isSelected } from '../../../runner/ledger/rules/selection.ts';
import type { EndedItem } from '../../../runner/ledger/shard/follower.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import type { ItemResult } from './item-result.ts';

/** The default state of a retained result, used unless a more specific reason is found. */
export const AWAITS_RERUN = { state: 'outdated', stateReason: 'its rerun has not begun' } as const;
export const RERUN_FAILED = {
  state: 'outdated',
  stateReason: 'its rerun has failed before the command started',
} as const;
/**
 * The state of a result for an older version of an input, which is listed in place of the new
 * version's item (duplicate-names.ts).
 */
export const AWAITS_NEW_CONTENT = {
  state: 'outdated',
  stateReason: 'its input has changed',
  current: true,
} as const;

const RETAINED_STATES = [AWAITS_RERUN, RERUN_FAILED, AWAITS_NEW_CONTENT];
export type RetainedState = (typeof RETAINED_STATES)[number];

/**
 * Returns the state above that the row has, if any. It is recognized by the text of `stateReason`,
 * so these texts must be distinct.
 */
export const retainedStateOf = (row: ItemResult): RetainedState | undefined =>
  RETAINED_STATES.find(({ stateReason }) => stateReason === row.stateReason);

/**
 * Yields each of the shard's retained results as a done item, with its completion record if the
 * ledger still has one.
 */
export function* readRetainedItems(
  directory: SharedDirectory,
  shard: ShardState,
): Generator<EndedItem> {
  const remaining = new Map(shard.items.retained());
  if (remaining.size === 0) return;
  const ended = (item: string, state: ItemState, ending?: CompletionRecord): EndedItem => ({
    kind: 'ended',
    epoch: shard.epoch,
    item,
    token: state.grants,
    status: 'done',
    isCurrent: isSelected(state, shard.selection),
    state,
    ending,
  });
  for (const ending of readCompletions(directory, shard, { after: 0, until: shard.number })) {
    const state = remaining.get(ending.item);
    if (state?.grants !== ending.token) continue;
    remaining.delete(ending.item);
    yield ended(ending.item, state, ending);
  }
  for (const [item, state] of remaining) yield ended(item, state);
}
