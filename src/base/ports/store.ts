/** What a master needs to know about the results of earlier runs. */
import type { ItemState } from '../records/items/item.ts';

/** A result lacks its record or a file. It is `freed` if `gc --files` has removed the file. */
export interface Loss {
  readonly state: 'lost' | 'freed';
  readonly reason: string;
  /** Its declared output is complete, but was edited, or is the result of another version of the input. */
  readonly change?: 'edited' | 'other-version';
}

/** The verdict on each item. `name` is known if the record was read. */
export type LostAttempts = ReadonlyMap<
  string,
  { readonly token: number; readonly loss: Loss; readonly name?: string | null | undefined }
>;

export type ItemEntries = Iterable<readonly [string, ItemState]>;

export interface FinishedItems {
  readonly failed: () => ItemEntries;
  readonly done: () => ItemEntries;
  /** Changes whenever an item becomes done or ceases to be. */
  readonly digest: () => string;
}

export interface StorePort {
  findLosses(epoch: string, items: FinishedItems): Promise<LostAttempts>;
  /**
   * Root calls this before any master of its view publishes. Afterwards, the `gc` that has announced
   * `removal` in the log of requests can remove no further result.
   */
  beginView(removal: string | undefined): Promise<void>;
}

/**
 * Begins the reason of an item that has failed because a file of an earlier step was not available.
 * The ledger stores only the reason, so this text and the next two are part of the stored format.
 */
export const NOT_RUN = 'not run: ';
/** Begins the reason of an attempt whose program could not be executed. */
export const NOT_STARTED = 'could not be started: ';
/** Begins the reason of an item whose command has read a cut file, or one that changed meanwhile. */
export const NOT_COUNTED = 'not counted: ';
/** Stands in such a reason before the advice, which a report must not shorten. */
export const TO_REMAKE = '; to remake it, ';
