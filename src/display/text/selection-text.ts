/** How counts are displayed for a job that has items outside its current selection. */
import type { LedgerCounts } from '../../base/records/items/item.ts';
import { plural } from '../../base/strings/words.ts';
import { compact } from '../../base/records/collections.ts';

/**
 * Describes the items outside the current selection: `setAside` counts the unfinished and failed
 * ones, and `earlier` the done ones. `isIncomplete` means that the last run has not finished
 * listing its inputs, so it may still select these items.
 */
export const outsideSelectionLines = (
  { setAside = 0, earlier = 0 }: Pick<LedgerCounts, 'setAside' | 'earlier'>,
  isIncomplete = false,
): string[] => {
  const unlisted = isIncomplete
    ? 'from earlier runs, not yet known to match the current inputs'
    : null;
  const [items, results] = [
    plural(setAside, 'unfinished or failed item'),
    plural(earlier, 'result'),
  ];
  return compact([
    setAside !== 0 &&
      `set aside: ${items} that the ` +
        (isIncomplete ? 'input scan has not found so far' : 'inputs no longer include'),
    earlier !== 0 &&
      `kept: ${results} ${unlisted ?? 'for inputs that have changed or are no longer selected'}`,
  ]);
};

/** The counts shown to users, which exclude done items from earlier selections. */
export const withinSelection = <T extends Pick<LedgerCounts, 'items' | 'done' | 'earlier'>>(
  counts: T,
): T => {
  const { items, done, earlier = 0 } = counts;
  return { ...counts, items: items - earlier, done: done - earlier };
};
