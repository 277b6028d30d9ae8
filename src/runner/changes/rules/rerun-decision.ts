/**
 * The result of change detection for a finished item, from which runner/plan derives its state.
 */
import type { ItemState } from '../../../base/records/items/item.ts';

/**
 * Whether the result of the attempt with this lease token is outdated. If an attempt has no
 * `RerunDecision`, the plan checks only whether it ran an outdated version of the command.
 */
export interface RerunDecision {
  readonly token: number;
  /** The programs and files that differ now. Empty if the result is up to date. */
  readonly edited: readonly string[];
  /** The paths that changed while the command ran. They cause no rerun. */
  readonly doubted?: readonly string[];
}

/** The decisions, by item key. */
export type RerunDecisions = ReadonlyMap<string, RerunDecision>;

/**
 * The programs and files edited since the item's last attempt, or undefined if there is no decision
 * for that attempt. `grants` counts the item's leases, and so equals that attempt's token.
 */
export const editedFor = (
  decisions: RerunDecisions | undefined,
  item: string,
  { grants }: Pick<ItemState, 'grants'>,
): readonly string[] | undefined => {
  const decision = decisions?.get(item);
  return decision?.token === grants ? decision.edited : undefined;
};
