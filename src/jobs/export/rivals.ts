/**
 * Finds the items that compete for directory names in an export. Each item is exported to a
 * directory named after its input, and colliding names get a suffix, so even an item that is not
 * exported can affect another item's path.
 */
import type { ItemResult } from '../reader/results/item-result.ts';
import type { ListOptions } from '../reader/results/job-listing.ts';
import type { ResultListing } from '../reader/results/listing.ts';
import { withProgress } from '../../base/async/reading-progress.ts';
import { createDirectoryOverlapTest } from './names.ts';

/**
 * Selects the unfinished items that matter to an export: those whose paths may collide, and those
 * that have run before and so may be in an earlier export.
 */
export const unfinishedItemsOfExport: NonNullable<ListOptions['alsoOpen']> = (finishedResults) => {
  const mayCollide = createDirectoryOverlapTest(finishedResults);
  return function* (items) {
    for (const [item, state] of items)
      if (state.grants > 0 || mayCollide({ item, name: state.name, origin: state.origin ?? null }))
        yield [item, state];
  };
};

/**
 * Yields the items that affect the paths of `chosen`, the results to export. Current items come
 * first, so they get the unsuffixed path when names collide. `plainNames` maps item keys to names
 * that replace those in the listing (see `plainNamesIn` in names.ts).
 */
export function* competingItemsOf(
  chosen: Iterable<ItemResult>,
  listing: ResultListing,
  plainNames: ReadonlyMap<string, string>,
): Generator<ItemResult> {
  function* renamed(rows: Iterable<ItemResult>): Generator<ItemResult> {
    for (const row of rows) {
      const name = plainNames.get(row.item);
      yield name === undefined ? row : { ...row, name };
    }
  }
  const mayCollide = createDirectoryOverlapTest(renamed(chosen));
  for (const current of [true, false])
    if (listing.samples().some((sample) => sample.current === current))
      for (const row of renamed(withProgress('choosing export paths', listing.latest())))
        if (row.current === current && mayCollide(row)) yield row;
}
