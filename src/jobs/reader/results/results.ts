/**
 * Reads the outcome of every item of a job, from the ledger and the output directory. Writes only
 * caches, takes no lock, and works while the job runs. If the coordination directory is gone, the
 * output directory alone is used.
 *
 * Limits:
 *
 * - In storage format 1, compacting the ledger discarded the details of finished attempts. For the
 *   affected items, only the key and the path of the result are known.
 * - Without the coordination directory, items that produced neither output nor files are missing.
 */
import { openForReading } from '../../../host/fs/open.ts';
import { attemptIn } from '../../../base/records/result.ts';
import { readAllResults, latestOf } from '../../store/published.ts';
import { LastLines } from '../logs/last-lines.ts';
import { coordinationOf, hasResults, type ResultsDirs } from '../locate.ts';
import { findJob, requireJob, type JobReader } from '../open.ts';
import { listingOfJob, type ListOptions } from './job-listing.ts';
import { ResultListing, ListingBuilder } from './listing.ts';
import { buildResultRow } from './rows.ts';
import { Losses, storedNames } from '../../store/lost-results.ts';
import { readRetired } from '../states/retired.ts';
import { findPurge, detectPurgeOnce } from '../../store/purge.ts';
import type { Loss } from '../../../base/ports/store.ts';
import { plural } from '../../../base/strings/words.ts';
import { listStore } from '../../store/store-names.ts';
import type { ShortKeys } from '../../store/short-keys.ts';

/**
 * Lists each item's latest attempt without a ledger, from `results/`, `failures/` and the summary
 * that `gc --retire` leaves.
 */
const readListingFromOutput = async (options: ListOptions): Promise<ResultListing> => {
  const output = openForReading(options.output);
  const lastLines = new LastLines(options.output, options.lastLines, options.fields);
  const listed = new Map<string, ShortKeys>();
  await listStore(
    output.root,
    (subdirectory, names) => listed.set(subdirectory, storedNames(names)),
    false,
  );
  const losses = new Losses(options.output, listed);
  const retired = readRetired(output);
  const [superseded, earlier] = [new Set(retired?.superseded), new Set(retired?.earlier)];
  const attempts = [];
  for await (const { result, path } of readAllResults(output)) {
    const { item, reason, epoch, token, startedAt = 0 } = result;
    const about = { ...(reason === undefined ? {} : { reason }), last: lastLines.of(result) };
    const status = reason === undefined ? 'done' : 'failed';
    const ending = { result: attemptIn(result), ...about };
    // The directory may also contain results from jobs that were retired earlier.
    const isOfLastJob = retired === null || epoch === retired.epoch;
    const row = {
      ...buildResultRow(item, { status, path, ending, fields: lastLines.fieldsOf(result) }),
      current: isOfLastJob && !superseded.has(item) && !earlier.has(item),
      superseded: superseded.has(item),
    };
    const loss = status === 'done' ? losses.checkRecord(result) : null;
    attempts.push({ row, epoch, loss, result: { item, epoch, token, startedAt } });
  }
  const latest = latestOf(attempts, (attempt) => attempt);
  const builder = new ListingBuilder();
  const lost = new Map<string, Loss>();
  let missingCount = retired?.current ?? 0;
  for (const { row, epoch, loss } of latest.values()) {
    const wasCurrent = epoch === retired?.epoch && row.current;
    if (wasCurrent && row.status === 'done') missingCount -= 1;
    if (loss !== null) lost.set(row.item, loss);
    builder.add({ row, rank: builder.count, selection: wasCurrent ? 1 : 0, watchedNs: null });
  }
  const { parts } = builder.finish(options.fields ?? false);
  // `builder.finish` guesses that a result is superseded (its input has a newer version) if a later
  // result has the same name, although the two may come from different sets of inputs. Discard
  // these guesses for the retired job, whose summary lists the superseded results exactly.
  const isOutsideRetiredJob = (item: string): boolean => latest.get(item)?.epoch !== retired?.epoch;
  const marks = { ...parts.marks, superseded: parts.marks.superseded.filter(isOutsideRetiredJob) };
  const missingReason =
    missingCount > 0
      ? `the output directory is missing ${plural(missingCount, 'result')} of this retired job`
      : detectPurgeOnce(options.dir ?? coordinationOf(options.output));
  return new ResultListing({
    ...parts,
    marks,
    samples: lost.size === 0 ? parts.samples : undefined,
    unrecorded: { lost, gap: missingReason, knowsCurrent: retired !== null },
  });
};

/**
 * Null if only the results are left: the records were removed or purged, or the job was retired.
 */
export const jobOfResults = async ({ output, dir }: ResultsDirs): Promise<JobReader | null> => {
  if (dir === null || ((await findPurge(dir)) !== null && hasResults(output))) return null;
  const job = await findJob(dir);
  return job === null && hasResults(output) ? null : requireJob(job, dir, 'results');
};

/** `opened` is the job, if the caller has opened it already. */
export const readListing = async (
  options: ListOptions,
  opened?: JobReader | null,
): Promise<ResultListing> => {
  const job = opened === undefined ? await jobOfResults(options) : opened;
  return job === null ? readListingFromOutput(options) : listingOfJob(job, options);
};
