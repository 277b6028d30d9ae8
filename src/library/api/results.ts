/** Implements `readResults`, the library's equivalent of `flockstep results`. */
import { dirname } from 'node:path';
import { openResults } from '../../jobs/batch/queued-job.ts';
import type { ItemResult, ResultsOptions } from '../../jobs/reader/results/item-result.ts';
import { hasResults, locateResults } from '../../jobs/reader/locate.ts';
import { statusesOf } from '../../jobs/reader/results/listing.ts';
import { readListing } from '../../jobs/reader/results/results.ts';
import { readPlannedListing } from './planned-listing.ts';

/**
 * Yields each finished item of the last run once, with its newest result, in the order of the
 * inputs. A result that is not up to date has a `state`. It also works while the job runs. If the
 * coordination directory was removed, it reads the files in `results/` and `failures/`.
 *
 * @throws `E_DIRECTORY` or `E_RECORD` if the job cannot be read.
 *
 * @example
 * ```ts
 * for await (const { name, status, lastLine } of readResults({ output: 'out' }))
 *   console.log(name, status, lastLine);
 * ```
 */
export async function* readResults(options: ResultsOptions): AsyncGenerator<ItemResult> {
  const dirs = locateResults(undefined, options);
  const listingOptions = { ...options, ...dirs, ignoresStored: options.lastLines === false };
  const { job, list } = await openResults(dirs);
  const { listing } = await readPlannedListing(job, list, listingOptions);
  const includesOthers = options.current === false;
  for (const row of listing.rows(statusesOf(options))) if (row.current || includesOthers) yield row;
  // Several jobs with different --dir values may share this output directory. It links only to the
  // latest job's coordination directory, so the other jobs' results are read directly from the
  // result files.
  const isDirFromLink =
    options.dir === undefined && dirs.dir !== null && dirname(dirs.dir) !== dirs.output;
  if (!includesOthers || !isDirFromLink || !hasResults(dirs.output)) return;
  const listed = new Set(Array.from(listing.rows(statusesOf(options)), ({ item }) => item));
  for (const result of (await readListing({ ...listingOptions, dir: null })).rows())
    if (!listed.has(result.item)) yield result;
}
