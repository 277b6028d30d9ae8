/** Finds the paths that changed while a command ran, so that it may have read either version. */
import { compareNames } from '../../../base/strings/name-order.ts';
import { shardOf, type ShardState } from '../../ledger/rules/ledger.ts';
import type { RerunDecisions } from './rerun-decision.ts';
import { hasResult, isSelected } from '../../ledger/rules/selection.ts';

/** Collects such paths for the results in the current selection. */
export const collectDoubts = (
  states: readonly ShardState[],
  decisions: RerunDecisions,
): string[] => {
  const current = [...decisions].filter(([item, { token }]) => {
    const { items, selection = 0 } = states[shardOf(item, states.length)] ?? {};
    const state = items?.get(item);
    return state?.grants === token && hasResult(state) && isSelected(state, selection);
  });
  return [...new Set(current.flatMap(([, { doubted = [] }]) => doubted))].toSorted(compareNames);
};
