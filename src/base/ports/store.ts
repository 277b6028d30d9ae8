/** The interface through which a master finds lost results of earlier runs. */
import type { ItemState } from '../records/items/item.ts';

/**
 * Describes a result that is no longer intact: its record or files are missing, or its `--makes`
 * output has changed. The state is `freed` if `gc --files` removed the files, and otherwise `lost`.
 */
export interface Loss {
  readonly state: 'lost' | 'freed';
  readonly reason: string;
  /**
   * Set if only declared output is affected, and the user may accept its state: it was edited,
   * deleted, or produced from another version of the input.
   */
  readonly change?: 'edited' | 'deleted' | 'other-version';
}

/** The lost result of each affected item. `name` is set if the result's record was read. */
export type LostAttempts = ReadonlyMap<
  string,
  { readonly token: number; readonly loss: Loss; readonly name?: string | null | undefined }
>;

export type ItemEntries = Iterable<readonly [string, ItemState]>;

export interface FinishedItems {
  readonly failed: () => ItemEntries;
  readonly done: () => ItemEntries;
  /**
   * A digest of the done items' successful attempts. It changes whenever an item becomes done or
   * stops being done.
   */
  readonly digest: () => string;
}

export interface StorePort {
  findLosses(epoch: string, items: FinishedItems): Promise<LostAttempts>;
  /**
   * Stops a concurrent `gc` from removing results while the masters publish new ones. The root
   * master calls this before any master in its view publishes. `removal` is the ID of the `gc` run,
   * if any, that has announced a removal in the job's requests. After this call, that run cannot
   * remove any more results.
   */
  beginView(removal: string | undefined): Promise<void>;
}
