/** The findings that the dry run of one step passes to the dry runs of later steps. */
import type { Parameters } from '../../base/records/items/item.ts';

export interface ComingItem {
  readonly name: string;
  readonly parameters: Parameters;
  readonly origin: string;
}

/** What the dry run of an upstream job has found. */
export interface EarlierPreview {
  /** Identifies the job's last real run at that time. */
  readonly run: string;
  /** The items that would run. */
  readonly items: readonly ComingItem[];
  readonly hasUnknownItems: boolean;
  /** Whether the job would lose items, or get earlier ones back. */
  readonly changesItems: boolean;
  /** The digest of its `--only`. */
  readonly only?: string;
  /** The number of items that `--only` would leave without a result. */
  readonly leftOut?: number;
  /** With `--only`, why the job's own earlier steps would remain unfinished. */
  readonly earlierUnfinished?: readonly string[];
}
