/** Decides whether `logs --failed` is worth suggesting. */
import { NOT_RUN, NOT_STARTED } from '../../base/ports/store.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { isSelected } from '../../runner/ledger/rules/selection.ts';
import { CANCELLED } from '../../runner/steering/cancel.ts';

/**
 * The prefix of the failure reason for an item whose input no host could open
 * (host/inputs/files/file-inputs.ts).
 */
const NO_INPUT = 'input ';

/** False if the item failed before its command started, or was cancelled. */
export const isFailureOfCommand = ({ reason }: { readonly reason: string }): boolean =>
  ![NOT_RUN, NOT_STARTED, NO_INPUT, CANCELLED].some((mark) => reason.startsWith(mark));

export const hasFailedCommand = (states: readonly ShardState[]): boolean =>
  states.some(({ items, selection }) => {
    for (const [, state] of items.failures())
      if (isSelected(state, selection) && isFailureOfCommand(state)) return true;
    return false;
  });
