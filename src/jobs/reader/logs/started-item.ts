/**
 * Resolves the item argument of `logs`, where possible, from the log indexes, which list the items
 * that each master has started. This avoids reading the ledger, which is authoritative but can be
 * as large as the logs.
 */
import { isExpectedFailure } from '../../../base/errors/expected-failures.ts';
import { layout } from '../../../base/records/layout.ts';
import { VIEW } from '../../../base/records/record-kinds.ts';
import { readRecordOnce } from '../../../base/async/record-reader.ts';
import type { RealDirectory } from '../../../host/fs/directory.ts';
import { latestViewNumber } from '../../../coordinator/members/rules/view.ts';
import { isSelected } from '../../../runner/ledger/rules/selection.ts';
import { lastSelection } from '../../../runner/ledger/selection/selections.ts';
import { findAmong } from '../results/item-query.ts';
import { readItemState } from '../open.ts';

export interface StartedItem {
  readonly name: string | null;
  /** The masters that ran it. */
  readonly incarnations: readonly string[];
}

/** Whether the item is in the job's latest selection. */
const isCurrent = async (
  directory: RealDirectory,
  epoch: string,
  [item, { incarnations }]: readonly [string, StartedItem],
): Promise<boolean> => {
  const { selection } = await lastSelection(directory, epoch);
  if (selection === 0) return true;
  // A selection's number is that of the view in which it started, and masters run only selected
  // items. The item is therefore current if a member of that view or a later one ran it.
  const latest = latestViewNumber(directory.listFresh(layout.views) ?? []);
  for (let view = selection; view <= latest; view++) {
    const opened = readRecordOnce(directory, layout.view(view), VIEW);
    const members = opened.ok ? opened.value.members : [];
    if (members.some(({ incarnation }) => incarnations.includes(incarnation))) return true;
  }
  const state = await readItemState(directory, epoch, item);
  return state !== undefined && isSelected(state, selection);
};

/**
 * Returns the single started item that the query refers to, or null if the ledger is needed to
 * decide.
 */
export const findStarted = async (
  { directory, epoch }: { readonly directory: RealDirectory; readonly epoch: string },
  started: ReadonlyMap<string, StartedItem>,
  query: string,
): Promise<string | null> => {
  const [found, ...more] = findAmong([...started], query);
  if (found === undefined || more.length > 0) return null;
  const { item, state } = found;
  // A query with `/`, `#` or `=` could match another item's input path, number or values. Such
  // matches take precedence over a partial name, and only the ledger has that data.
  if (state.name !== query && /[/#=]/.test(query)) return null;
  if (state.name !== query && item.startsWith(query)) return /^\d+$/.test(query) ? null : item;
  try {
    // Accept the item only if it is current. Otherwise the query may mean a current item of the
    // same name, which is missing from the log indexes because it has not started.
    return (await isCurrent(directory, epoch, [item, state])) ? item : null;
  } catch (error) {
    if (isExpectedFailure(error)) return null;
    throw error;
  }
};
