/**
 * Annotates the rows that `results` lists with each item's state: up to date, outdated, lost or
 * freed. The states come from the job's plan, which compares the stored results with the current
 * command and files.
 */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { ITEM_NUMBER, differingColumns } from '../../base/records/items/values.ts';
import { PlanReader, itemPlanIn, type JobPlan } from '../../jobs/pipelines/job-plan.ts';
import { JobReader } from '../../jobs/reader/open.ts';
import type { ItemResult } from '../../jobs/reader/results/item-result.ts';
import { listsRetained, type ListOptions } from '../../jobs/reader/results/job-listing.ts';
import { ResultListing } from '../../jobs/reader/results/listing.ts';
import { AWAITS_NEW_CONTENT } from '../../jobs/reader/results/retained.ts';
import { mayBeOutdated } from '../../jobs/reader/states/current-command.ts';
import { hasCalls } from '../../jobs/reader/states/python-files.ts';
import { mayBeStep, readStep } from '../../jobs/reader/step-record.ts';
import { ContentIndex, isMarkedIntact } from '../../jobs/store/content-index.ts';
import { REMOVED_AS_REPLACED } from '../../jobs/store/lost-results.ts';
import { listStore } from '../../jobs/store/store-names.ts';
import { countsOf } from '../../runner/ledger/rules/counts.ts';
import { mayHaveChanges } from '../../runner/plan/plan.ts';
import { reasonsText } from '../../runner/plan/reasons.ts';

/**
 * The content index lists the stored output files, which speeds up the search for lost results. A
 * reader updates it only if the job has at least this many done items and belongs to the current
 * user. For smaller jobs, the index is not worth the extra files.
 */
const INDEXED_ITEMS_MIN = 20_000;

/**
 * Tries to establish that all done items are up to date without loading the ledger, which is the
 * step of a listing that uses the most memory. This succeeds if an earlier search for lost results
 * marked the stored results as intact, and they have not changed since. Returns false if results
 * may depend on files or on other jobs, because each result must then be checked.
 */
const isKnownUpToDate = async (
  job: JobReader,
  output: string,
  { parts }: ResultListing,
): Promise<boolean> => {
  // The mark left by that search is valid only for one set of successful attempts, which `attempts`
  // identifies by a digest. Give up if the listing shows the old results of items that are waiting
  // for a rerun (`retained`), because only the plan can determine their state.
  const attempts = parts.retained === undefined ? parts.digests?.attempts : undefined;
  if (attempts === undefined || (await readsOtherJobs(job))) return false;
  const files = new ContentIndex(job.directory, job.view.epoch).list();
  if (files.marks.length === 0 || hasCalls(output) || (await mayBeOutdated(job))) return false;
  const store = await listStore(resolve(output));
  return store !== null && isMarkedIntact(files, { attempts, store });
};

const readsOtherJobs = async ({ directory }: JobReader): Promise<boolean> => {
  const record = mayBeStep(directory) ? await readStep(directory) : null;
  return record !== null && (record.from.length > 0 || record.with !== undefined);
};

const withoutState = ({ state: _state, stateReason: _reason, ...row }: ItemResult): ItemResult =>
  row;

const withState = (row: ItemResult, plan: JobPlan): ItemResult => {
  const { state, reasons = [] } = (row.status === 'done' ? itemPlanIn(plan, row.item) : null) ?? {};
  // `plan.undone` holds the items whose pending rerun may no longer be needed, for example because
  // the edit that caused it was reverted. If such an item is up to date, clear the state that the
  // pending rerun gave its row.
  if (state === 'up-to-date') return plan.undone.has(row.item) ? withoutState(row) : row;
  if (state === undefined || state === 'waiting' || state === 'failed') return row;
  const stateReason = reasonsText(reasons);
  if (!row.current && plan.facts.losses.get(row.item)?.loss === REMOVED_AS_REPLACED)
    return { ...row, state: 'freed', stateReason: REMOVED_AS_REPLACED.reason };
  return { ...row, state: state === 'edited' ? 'lost' : state, stateReason };
};

/**
 * Applies the plan to a listing. An input that was reverted to an earlier version is listed with
 * that version's result.
 */
export const listingWithPlan = (listing: ResultListing, plan: JobPlan): ResultListing => {
  const { facts, undone, values } = plan;
  if (!mayHaveChanges(facts) && undone.size + values.size === 0) return listing;
  const [restoredItems, supersededItems] = [new Set(plan.returning), new Set<string>()];
  for (const [item, { returnsTo }] of facts.inputs) {
    if (returnsTo === undefined || itemPlanIn(plan, item)?.state !== 'up-to-date') continue;
    supersededItems.add(item).add(facts.predecessors.get(item)?.item ?? item);
    restoredItems.add(returnsTo);
  }
  // While an edited input waits to run again, its old result is normally still listed. The
  // exception is an input that was edited twice: the run on version 2 may have overwritten the
  // output of version 1. If so, mark the result of version 1 as superseded.
  const predecessors = new Set(Array.from(facts.predecessors.values(), ({ item }) => item));
  for (const [item, state] of listing.parts.retained ?? [])
    if (state === AWAITS_NEW_CONTENT && !predecessors.has(item) && facts.losses.has(item))
      supersededItems.add(item);
  const revise = (stored: ItemResult): ItemResult => {
    const { item, parameters } = stored;
    const currentValues = values.get(item);
    const row =
      currentValues === undefined || differingColumns(parameters, currentValues).length === 0
        ? stored
        : {
            ...stored,
            parameters: [
              ...parameters.filter(({ name }) => name === ITEM_NUMBER),
              ...currentValues,
            ],
          };
    if (restoredItems.has(item)) return { ...withoutState(row), current: true, superseded: false };
    return supersededItems.has(item)
      ? { ...row, current: false, superseded: true }
      : withState(row, plan);
  };
  return new ResultListing({ ...listing.parts, samples: undefined, revise });
};

export interface PlannedListing {
  readonly listing: ResultListing;
  /** Null if the job has no records, or no listed result can be outdated. */
  readonly plan: JobPlan | null;
}

/**
 * Calls `list` and applies the job's plan to the listing, unless a cheaper check shows that no plan
 * is needed.
 */
export const readPlannedListing = async (
  job: JobReader | null,
  list: (options: ListOptions) => Promise<ResultListing>,
  options: ListOptions,
): Promise<PlannedListing> => {
  const { output, failedOnly } = options;
  let listing = await list(options);
  if (job?.hasLedger() !== true || (await isKnownUpToDate(job, output, listing)))
    return { listing, plan: null };
  if (failedOnly === true && !(await readsOtherJobs(job))) return { listing, plan: null };
  const isLarge = countsOf((await job.ledger()).states).done >= INDEXED_ITEMS_MIN;
  const extendsIndex = isLarge && statSync(job.directory.root).uid === process.geteuid?.();
  const plan = await new PlanReader({ extendsIndex }).read(job, output);
  // An item whose pending rerun is no longer needed still has its old result. If the listing left
  // such results out, list again to include them.
  const upToDate = [...plan.undone].filter(
    (item) => itemPlanIn(plan, item)?.state === 'up-to-date',
  );
  if (upToDate.length > 0 && !listsRetained(options))
    listing = await list({ ...options, alsoRetained: new Set(upToDate) });
  return { listing: listingWithPlan(listing, plan), plan };
};
