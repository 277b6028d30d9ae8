/**
 * Decides whether messages should suggest `logs --failed`. That command is useful only if an item
 * failed after its command had started, because otherwise there is no output to show.
 */
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { isSelected } from '../../runner/ledger/rules/selection.ts';
import {
  decodeAttemptFailure,
  type StoredFailure,
} from '../../base/records/items/failure-reasons.ts';

const WITHOUT_COMMAND = new Set<StoredFailure>(['not-run', 'not-started', 'no-input', 'cancelled']);

/** False if the item failed before its command started, or was cancelled. */
export const isFailureOfCommand = ({ reason }: { readonly reason: string }): boolean =>
  !WITHOUT_COMMAND.has(decodeAttemptFailure(reason));

export const hasFailedCommand = (states: readonly ShardState[]): boolean =>
  states.some(({ items, selection }) => {
    for (const [, state] of items.failures())
      if (isSelected(state, selection) && isFailureOfCommand(state)) return true;
    return false;
  });
