/** Decides whether `logs --failed` is worth suggesting. */
import { NOT_RUN, NOT_STARTED } from '../../base/ports/store.ts';
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import { isSelected } from '../../runner/ledger/rules/selection.ts';
import { CANCELLED } from '../../runner/steering/cancel.ts';

/** Begins the reason of an item whose file no host could open (host/inputs/files/file-inputs.ts). */
const NO_INPUT = 'input ';

/** False if the item has failed without a command, or because the user cancelled it. */
export const isFailureOfCommand = ({ reason }: { readonly reason: string }): boolean =>
  ![NOT_RUN, NOT_STARTED, NO_INPUT, CANCELLED].some((mark) => reason.startsWith(mark));

export const hasFailedCommand = (states: readonly ShardState[]): boolean =>
  states.some(({ items, selection }) => {
    for (const [, state] of items.failures())
      if (isSelected(state, selection) && isFailureOfCommand(state)) return true;
    return false;
  });
