/** Values that have been read, before they become items. */

export interface Line {
  readonly line: number;
  readonly text: string;
}

/** The values of one item, or the reason why a line is refused. */
export type Entry =
  | { readonly values: readonly string[]; readonly line?: number }
  | { readonly line: number; readonly why: string };

export interface Loaded {
  readonly columns: readonly string[];
  /** The columns of `:::`, unless it is the only source of the values and no files go with them. */
  readonly added?: readonly string[];
  readonly entries: () => Iterable<Entry>;
  /** No two entries have the same text. */
  readonly isDistinct: boolean;
  readonly remarks: readonly string[];
}
