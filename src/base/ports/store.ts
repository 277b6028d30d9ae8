/** The interface through which a master finds lost results of earlier runs. */
import type { ItemState } from '../records/items/item.ts';

/**
 * Describes a result whose record or files are missing. It is `freed` if `gc --files` removed the
 * files.
 */
export interface Loss {
  readonly state: 'lost' | 'freed';
  readonly reason: string;
  /**
   * Set if the declared output is complete, but was edited or was produced from another version of
   * the input.
   */
  readonly change?: 'edited' | 'other-version';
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
   * The root master calls this before any master in its view publishes a result. `removal` is the
   * ID of a `gc` run that has announced in the request log that it is removing results. After this
   * call, that `gc` can remove no more.
   */
  beginView(removal: string | undefined): Promise<void>;
}
