/** Sorts rows by the positions that their inputs had in the last run (host/inputs/stored-order.ts). */
import { ITEM_NUMBER } from '../../../base/records/items/values.ts';
import type { ItemResult } from './item-result.ts';
import { mergeRuns, RowSorter } from './sorted-rows.ts';

/**
 * Yields the rows in the order of `positions`. A row that is not current or not in `positions`
 * stays where it is, and the others are sorted into the remaining places. Iterates `rows` twice.
 *
 * The sorted rows lose their column values. `RowSorter` orders rows by their item number, {#}, so
 * their `parameters` are replaced with just an item number that holds the wanted position.
 */
export function* inPresentOrder(
  rows: Iterable<ItemResult>,
  positions: ReadonlyMap<string | null, number>,
): Generator<ItemResult> {
  if (positions.size === 0) return yield* rows;
  const positionOf = ({ current, origin, name }: ItemResult): number | undefined =>
    current ? positions.get(origin ?? name) : undefined;
  const sorter = new RowSorter();
  for (const row of rows) {
    const position = positionOf(row);
    if (position === undefined) continue;
    const parameters = [{ name: ITEM_NUMBER, value: `${position}` }];
    sorter.add({ row: { ...row, parameters }, rank: 0, selection: null, watchedNs: null });
  }
  const sorted = mergeRuns(sorter.runs());
  for (const row of rows) {
    const next = positionOf(row) === undefined ? null : sorted.next();
    yield next?.done === false ? next.value.row : row;
  }
}
