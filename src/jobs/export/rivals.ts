/** Finds the items that may claim the same path as an exported one, and so can change its path. */
import type { ItemResult } from '../reader/results/item-result.ts';
import type { ListOptions } from '../reader/results/job-listing.ts';
import type { Listing } from '../reader/results/listing.ts';
import { withProgress } from '../../base/async/reading-progress.ts';
import { nearnessTo } from './names.ts';

/** The open items that can change a path, and those that an earlier export may hold. */
export const openItemsOfExport: NonNullable<ListOptions['alsoOpen']> = (ended) => {
  const isNear = nearnessTo(ended);
  return function* (items) {
    for (const [item, state] of items)
      if (state.grants > 0 || isNear({ item, name: state.name, origin: state.origin ?? null }))
        yield [item, state];
  };
};

/**
 * The items that decide the paths of `chosen`. Of two with one name, the current one gets the plain
 * one.
 */
export function* rivalsOf(
  chosen: Iterable<ItemResult>,
  listing: Listing,
  plainNames: ReadonlyMap<string, string>,
): Generator<ItemResult> {
  function* renamed(rows: Iterable<ItemResult>): Generator<ItemResult> {
    for (const row of rows) {
      const name = plainNames.get(row.item);
      yield name === undefined ? row : { ...row, name };
    }
  }
  const isNear = nearnessTo(renamed(chosen));
  for (const current of [true, false])
    if (listing.samples().some((sample) => sample.current === current))
      for (const row of renamed(withProgress('choosing paths', listing.latest())))
        if (row.current === current && isNear(row)) yield row;
}
