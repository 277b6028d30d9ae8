/** The record of a job's input directories and tables. All masters of all runs share it. */
import type { Sources } from '../records/record-kinds.ts';

export type KnownSources = Readonly<Pick<Sources, 'roots' | 'tables'>>;

export interface SourceCatalog {
  /**
   * Calls `change` with the latest record and stores what it returns, unless that is the same
   * object. If another master has stored a record meanwhile, `change` is called again with that
   * one.
   */
  update(change: (known: KnownSources) => KnownSources): Promise<void>;
}

/** A catalog that is not persisted. Used for previews and for inputs outside any job. */
export const catalogInMemory = (
  initial: KnownSources = { roots: [], tables: [] },
): SourceCatalog => {
  let known = initial;
  return {
    update: (change) => {
      known = change(known);
      return Promise.resolve();
    },
  };
};
