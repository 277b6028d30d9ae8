/**
 * Types for input values (lines, table rows and combinations) that have been read but not yet
 * turned into items.
 */
import type { Parameters } from '../../../base/records/items/item.ts';

/** One value of a list, with its line number, counting from 1. */
export interface ValueLine {
  readonly line: number;
  readonly text: string;
}

/** The values of one item, or the reason why a line is refused. */
export type ValueEntry =
  | {
      readonly values: readonly string[];
      readonly line?: number;
      /** Extra values that only this row has, to the right of the table's columns. */
      readonly beside?: Parameters;
    }
  | { readonly line: number; readonly why: string };

export interface LoadedValues {
  readonly columns: readonly string[];
  /**
   * The columns that `:::` adds to another input, such as a table or files. Absent if `:::` is the
   * only input.
   */
  readonly added?: readonly string[];
  readonly entries: () => Iterable<ValueEntry>;
  /**
   * True if no two entries are the same when their values are joined with spaces. That text can
   * then serve as the item's name without a check for duplicates.
   */
  readonly isDistinct: boolean;
  /**
   * Informational messages about how the values were read, such as the column names found. They are
   * usually not printed again when a run has no new items.
   */
  readonly description: readonly string[];
  /** Notices about likely mistakes. */
  readonly remarks: readonly string[];
}
