/**
 * Applies `cancel` requests to the ledger, which marks waiting or running items as failed [P-248].
 */
import type { ControlCancelled } from '../../base/records/generated/control-cancelled.ts';
import type { ItemState } from '../../base/records/items/item.ts';
import { hasResult } from '../ledger/rules/selection.ts';
import type { SteeringRequestOf } from './rules/state.ts';
import { fenceShardsOf, type SteeredLedger } from './target.ts';
import { CANCELLED } from '../../base/records/items/failure-reasons.ts';

export type CancelOutcome = ControlCancelled['outcomes'][number];

/**
 * Derives an item's outcome from its ledger state, after the cancel request at log position
 * `position` was applied.
 */
export const cancelOutcomeOf = (state: ItemState | undefined, position: number): CancelOutcome => {
  if (state === undefined || state.phase === 'withdrawn') return 'withdrawn';
  if (hasResult(state)) return 'done';
  // If the item is unfinished now, it was cancelled and then requeued.
  if (state.phase !== 'failed') return 'cancelled-waiting';
  if (state.cancelled !== true) return 'failed';
  if (state.request !== position) return 'cancelled-before';
  return state.wasLeased === true ? 'cancelled-running' : 'cancelled-waiting';
};

export const applyCancel = async (
  { selector, onCancelled }: SteeredLedger,
  { items }: SteeringRequestOf<'cancel'>,
  position: number,
): Promise<CancelOutcome[]> => {
  await fenceShardsOf(selector, position, items);
  const outcomes = await Promise.all(
    items.map(async (item) => {
      await selector.submit({ kind: 'cancel', item, reason: CANCELLED });
      return cancelOutcomeOf(selector.stateOf(item), position);
    }),
  );
  for (const item of items) {
    const state = selector.stateOf(item);
    if (state?.cancelled === true && state.request === position) await onCancelled(item);
  }
  return outcomes;
};
