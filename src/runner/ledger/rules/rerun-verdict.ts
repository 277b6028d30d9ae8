/** What runner/changes tells the ledger about a finished item. */
import type { ItemState } from '../../../base/records/items/item.ts';

/** The paths for which it is unknown whether a result is up to date. None of these causes a rerun. */
export interface Doubts {
  /** The paths that have changed while a command ran. */
  readonly doubted: readonly string[];
  /** The directories that are too large to compare. */
  readonly unlisted: readonly string[];
  /** The paths that a command has read, and that no longer exist. */
  readonly gone: readonly string[];
}

/** Whether the attempt with this token is outdated. An attempt without one is judged by its revision alone. */
export interface RerunVerdict extends Partial<Doubts> {
  readonly token: number;
  /** The programs and files that differ now. Empty if the result is up to date. */
  readonly edited: readonly string[];
}

/** The verdict on each item. */
export type RerunVerdicts = ReadonlyMap<string, RerunVerdict>;

/** The programs and files edited since the item's last attempt. Undefined if only its revision is compared. */
export const editedFor = (
  verdicts: RerunVerdicts | undefined,
  item: string,
  { grants }: Pick<ItemState, 'grants'>,
): readonly string[] | undefined => {
  const verdict = verdicts?.get(item);
  return verdict?.token === grants ? verdict.edited : undefined;
};
