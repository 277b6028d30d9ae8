/** Sorts rows by the positions that their inputs had in the last run (host/inputs/stored-order.ts). */
import { ITEM_NUMBER } from '../../../base/records/items/values.ts';
import type { ItemResult } from './item-result.ts';
import { mergeRuns, RowSorter } from './sorted-rows.ts';

/**
 * Yields the rows in the order of `positions`. A row that is not current or not in `positions`
 * stays where it is, and the others are sorted into the remaining places. Iterates `rows` twice.
 *
 * `RowSorter` orders rows by their first item number, {#}, so the position is put in front of a row's
 * `parameters` under that name. It stays there if `renumbers` is set.
 */
export function* inPresentOrder(
  rows: Iterable<ItemResult>,
  positions: ReadonlyMap<string | null, number>,
  { renumbers }: { readonly renumbers: boolean },
): Generator<ItemResult> {
  if (positions.size === 0) return yield* rows;
  const positionOf = ({ current, origin, name }: ItemResult): number | undefined =>
    current ? positions.get(origin ?? name) : undefined;
  const sorter = new RowSorter();
  let hasFields = false;
  // The sorter does not encode these fields.
  const states = new Map<string, Pick<ItemResult, 'state' | 'stateReason'>>();
  for (const row of rows) {
    const position = positionOf(row);
    if (position === undefined) continue;
    const parameters = [{ name: ITEM_NUMBER, value: `${position}` }, ...row.parameters];
    const { state, stateReason } = row;
    if (state !== undefined) states.set(row.item, { state, ...(stateReason && { stateReason }) });
    hasFields ||= row.fields !== undefined;
    sorter.add({ row: { ...row, parameters }, rank: 0, selection: null, watchedNs: null });
  }
  const sorted = mergeRuns(sorter.runs(), hasFields);
  for (const row of rows) {
    const next = positionOf(row) === undefined ? null : sorted.next();
    if (next?.done !== false) yield row;
    else {
      const { item, parameters } = next.value.row;
      yield {
        ...next.value.row,
        ...states.get(item),
        parameters: parameters.slice(renumbers ? 0 : 1),
      };
    }
  }
}
