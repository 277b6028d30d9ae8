/** Values that have been read, before they become items. */
import type { Parameters } from '../../../base/records/items/item.ts';

export interface Line {
  readonly line: number;
  readonly text: string;
}

/** The values of one item, or the reason why a line is refused. */
export type Entry =
  | {
      readonly values: readonly string[];
      readonly line?: number;
      /** The values of this row alone, to the right of the table's columns. */
      readonly beside?: Parameters;
    }
  | { readonly line: number; readonly why: string };

export interface Loaded {
  readonly columns: readonly string[];
  /** The columns of `:::`, unless it is the only source of the values and no files go with them. */
  readonly added?: readonly string[];
  readonly entries: () => Iterable<Entry>;
  /** No two entries have the same text. */
  readonly isDistinct: boolean;
  /** How the values were read. A run without anything new does not repeat it. */
  readonly description: readonly string[];
  /** Notices about likely mistakes. */
  readonly remarks: readonly string[];
}
