/** Chooses the rows that `results` shows, and counts those that it leaves out. */
import { withProgress } from '../../../base/async/reading-progress.ts';
import type { ItemResult } from '../../../jobs/reader/results/item-result.ts';
import { statusesOf, type ResultListing } from '../../../jobs/reader/results/listing.ts';
import type { FlagValues } from '../../../library/options/flags.ts';
import { otherItemsOf } from '../../../library/options/settings.ts';

/**
 * The selected rows, which can be iterated repeatedly, and a small representative sample of them
 * (jobs/reader/results/samples.ts).
 */
export interface SelectedRows {
  readonly rows: Iterable<ItemResult>;
  readonly samples: readonly ItemResult[];
}

interface RowChoice {
  /** Includes running and waiting items. */
  readonly unfinished?: boolean;
  /** Does not add the input directory to the names of files that have the same name. */
  readonly keepsNames?: boolean;
}

/** Filters the rows according to the flags. */
export const selectRows = (
  listing: ResultListing,
  values: FlagValues,
  { unfinished = false, keepsNames = false }: RowChoice = {},
): SelectedRows => {
  const { failed = false, done = false } = values;
  const excluded = failed === done ? null : failed ? 'done' : 'failed';
  const statuses = statusesOf({ unfinished }).filter((status) => status !== excluded);
  const includesOthers = otherItemsOf(values) === 'included';
  const isWanted = (row: ItemResult): boolean =>
    statuses.includes(row.status) && (row.current || includesOthers);
  function* rows(): Generator<ItemResult> {
    for (const row of keepsNames ? listing.rows(statuses) : listing.latest(statuses))
      if (isWanted(row) && !row.superseded) yield row;
  }
  return { rows: { [Symbol.iterator]: rows }, samples: listing.samples().filter(isWanted) };
};

export const wantsOnlyFailed = ({ failed, done }: FlagValues): boolean =>
  failed === true && done !== true;

/**
 * Counts the rows that satisfy `matches`. To avoid scanning a large job needlessly, it checks the
 * samples first, and returns 0 if none of them matches. `matches` must therefore test only
 * properties that the samples represent, such as a row's status or whether it is current.
 */
export const countOf = (
  { rows, samples }: SelectedRows,
  matches: (row: ItemResult) => boolean,
): number => {
  let count = 0;
  for (const row of samples.some(matches) ? withProgress('counting', rows) : [])
    if (matches(row)) count += 1;
  return count;
};

/** The finished rows that only --all would show. Empty if --current or --all was given. */
export function* otherResults(listing: ResultListing, values: FlagValues): Generator<ItemResult> {
  if (otherItemsOf(values) !== 'undecided') return;
  const { rows, samples } = selectRows(listing, { ...values, all: true });
  if (samples.every(({ current }) => current)) return;
  for (const row of withProgress('counting', rows)) if (!row.current) yield row;
}
