/** What runner/changes tells the ledger about a finished item. */
import type { ItemState } from '../../../base/records/items/item.ts';

/** What a result does not vouch for. None of these causes a rerun. */
export interface Doubts {
  /** The paths that have changed while a command ran. */
  readonly doubted: readonly string[];
  /** The directories that are too large to compare. */
  readonly unlisted: readonly string[];
  /** The paths that a command has read, and that no longer exist. */
  readonly gone: readonly string[];
}

/** Whether the attempt with this token is outdated. Without a verdict, the attempt's round decides that. */
export interface Verdict extends Partial<Doubts> {
  readonly token: number;
  /** The programs and files that differ now. Empty if the result is up to date. */
  readonly edited: readonly string[];
}

/** The verdict on each item. */
export type Verdicts = ReadonlyMap<string, Verdict>;

/** What has changed since the item's last attempt. Undefined if that attempt has no verdict. */
export const editedFor = (
  verdicts: Verdicts | undefined,
  item: string,
  { grants }: Pick<ItemState, 'grants'>,
): readonly string[] | undefined => {
  const verdict = verdicts?.get(item);
  return verdict?.token === grants ? verdict.edited : undefined;
};
