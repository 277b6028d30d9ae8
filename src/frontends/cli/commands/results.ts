/**
 * `results`: lists the outcome of each input as a table or as data, or prints or exports the
 * outputs.
 */
import { refuseUsage } from '../../../base/errors/errors.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import { openResults, type OpenedResults, type QueuedJob } from '../../../jobs/batch/queued-job.ts';
import { itemPlanIn } from '../../../jobs/pipelines/job-plan.ts';
import { messageLines, messagesOfPlan } from '../../../jobs/pipelines/plan-messages.ts';
import { readUpstreamProblems } from '../../../jobs/pipelines/problems.ts';
import type { ItemResult } from '../../../jobs/reader/results/item-result.ts';
import { statusesOf, type ResultListing } from '../../../jobs/reader/results/listing.ts';
import { withProgress } from '../../../base/async/reading-progress.ts';
import { plural, listFirstNames } from '../../../base/strings/words.ts';
import { mayBeStep } from '../../../jobs/reader/step-record.ts';
import { readPlannedListing, type PlannedListing } from '../../../library/api/planned-listing.ts';
import { NO_MASTER_STARTED } from '../../../library/api/steering/queued.ts';
import { unfinishedItemsOfExport } from '../../../jobs/export/rivals.ts';
import { countedResults } from '../../../runner/plan/notices.ts';
import { exportResults } from '../../run/export.ts';
import { printOutputs, wantsPrint, warnOfItemsNotDone } from './results-print.ts';
import { findingsTable } from './results-findings.ts';
import type { FlagValues } from '../../../library/options/flags.ts';
import { locateResults, type ResultsDirs } from '../../../jobs/reader/locate.ts';
import { printNotice, printWarning } from '../../terminal/output.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { namedDirs } from '../job-dirs.ts';
import type { JobReader } from '../../../jobs/reader/open.ts';
import { hasUnlistedInputs, whyItemsAreMissing } from '../../../jobs/export/leftovers.ts';
import { fieldNamesOf, hasUnreadFields } from '../../../jobs/reader/results/fields.ts';
import {
  builtInNamed,
  selectColumns,
  duplicateNameNotices,
  dataNeededFor,
} from './results-columns.ts';
import { ResultRecords } from '../../../jobs/store/records.ts';
import { printRows } from './results-rows.ts';
import { streams } from '../../terminal/streams.ts';
import { countsOf } from '../../../runner/ledger/rules/counts.ts';
import { lastSelection } from '../../../runner/ledger/selection/selections.ts';

/**
 * The selected rows, which can be iterated repeatedly, and a small representative sample of them
 * (jobs/reader/results/samples.ts).
 */
interface SelectedRows {
  readonly rows: Iterable<ItemResult>;
  readonly samples: readonly ItemResult[];
}

/**
 * Filters the rows according to the flags. If several input files have the same name, their input
 * directories are added to the names to distinguish them, unless `keepsNames` is set.
 */
const selectRows = (
  listing: ResultListing,
  values: FlagValues,
  keepsNames = false,
): SelectedRows => {
  const { failed = false, done = false, all = false, current = false } = values;
  const excluded = failed === done ? null : failed ? 'done' : 'failed';
  const statuses = statusesOf({ unfinished: all }).filter((status) => status !== excluded);
  const isWanted = (row: ItemResult): boolean =>
    statuses.includes(row.status) && (row.current || !current);
  function* rows(): Generator<ItemResult> {
    for (const row of keepsNames ? listing.rows(statuses) : listing.latest(statuses))
      if (isWanted(row) && !row.superseded) yield row;
  }
  return { rows: { [Symbol.iterator]: rows }, samples: listing.samples().filter(isWanted) };
};

const wantsOnlyFailed = ({ failed, done }: FlagValues): boolean => failed === true && done !== true;

/**
 * Counts the rows that satisfy `matches`. To avoid scanning a large job needlessly, it checks the
 * samples first, and returns 0 if none of them matches. `matches` must therefore test only
 * properties that the samples represent, such as a row's status or whether it is current.
 */
const countOf = (
  { rows, samples }: SelectedRows,
  matches: (row: ItemResult) => boolean,
): number => {
  let count = 0;
  for (const row of samples.some(matches) ? withProgress('counting', rows) : [])
    if (matches(row)) count += 1;
  return count;
};

const reportNonCurrent = async (chosen: SelectedRows): Promise<void> => {
  const count = countOf(chosen, ({ current }) => !current);
  if (count > 0)
    await printNotice(
      `${count} of these results ${count === 1 ? 'is' : 'are'} ` +
        `for ${count === 1 ? 'an input' : 'inputs'} ` +
        `that ${count === 1 ? 'was' : 'were'} not in the last run ` +
        `(see the "current" column); use --current to hide ${count === 1 ? 'it' : 'them'}`,
    );
};

/**
 * Most outdated and lost results are reported from `plan`, the comparison of the stored results
 * with the current files. This function reports the two kinds that `plan` does not cover:
 * - old results that are still shown while their items wait to run again (`retained`);
 * - lost results of a job whose ledger was removed (`unrecorded`).
 */
const reportUnplanned = async (
  chosen: SelectedRows,
  { listing, plan }: PlannedListing,
): Promise<void> => {
  const { retained, unrecorded } = listing.parts;
  if ((retained ?? unrecorded?.lost ?? new Map()).size === 0) return;
  const state = retained === undefined ? 'lost' : 'outdated';
  const planned = new Set(Array.from(plan?.facts.predecessors.values() ?? [], ({ item }) => item));
  const names: string[] = [];
  for (const { item, name, current, stateReason, state: rowState } of chosen.rows) {
    if (rowState !== state || !current || planned.has(item)) continue;
    if (plan === null || itemPlanIn(plan, item)?.state === 'up-to-date')
      names.push(`${name ?? item} (${stateReason})`);
  }
  if (names.length === 0) return;
  const run =
    state === 'lost' ? 'repeat the original command' : 'repeat the last run with the same options';
  const caveat = state === 'lost' ? " (this reruns every item, as the job's ledger is gone)" : '';
  await printNotice(
    `${countedResults(names.length, state)}: ${listFirstNames(names)}; ` +
      `${run} to remake ${names.length === 1 ? 'it' : 'them'}${caveat}`,
  );
};

const reportOutdated = async (chosen: SelectedRows, planned: PlannedListing): Promise<void> => {
  const { plan } = planned;
  await reportUnplanned(chosen, planned);
  if (plan === null) return;
  const { job, hasAllResults, unreadable } = plan;
  const mayLackResults = mayBeStep(job.directory) && !hasAllResults && unreadable.length === 0;
  for (const { text } of mayLackResults
    ? await readUpstreamProblems(job.directory).catch(onFailure([]))
    : [])
    printWarning(`these results are outdated or incomplete because of an earlier step: ${text}`);
  for (const message of await messagesOfPlan(plan))
    await printNotice(`warning: ${messageLines(message)}`);
};

/**
 * If the job's ledger was removed, only the result files can be listed. Warns about the
 * consequences, for example that --all has no effect. Returns true if results are known to be
 * missing.
 */
const warnOfMissingLedger = (
  { parts: { unrecorded, marks } }: ResultListing,
  { typed }: Parsed,
): boolean => {
  if (unrecorded === undefined) return false;
  const { gap, knowsCurrent } = unrecorded;
  if (gap !== null)
    printWarning(
      `${gap}; showing the remaining results. To recreate the rest, rerun the job from scratch`,
    );
  for (const name of knowsCurrent ? (['all'] as const) : (['current', 'all'] as const))
    if (typed.has(name))
      printWarning(
        `--${name} has no effect because the job's ledger is missing (retired or deleted), so ` +
          (name === 'all' ? 'unfinished items cannot be listed' : 'old results may be listed too'),
      );
  if (!knowsCurrent && marks.superseded.length > 0)
    printWarning(
      "the job's ledger is missing, so it is not known which results are current; " +
        'for inputs with several results, only the most recent is shown',
    );
  return gap !== null;
};

/**
 * Prints a notice if the job is unfinished, because waiting and running items are listed only with
 * `--all`.
 */
const reportUnfinished = async (listing: ResultListing, job: JobReader | null): Promise<void> => {
  if (job === null) return;
  const isUnfinished = ({ status }: ItemResult): boolean =>
    status === 'waiting' || status === 'running';
  const mayHaveUnfinished =
    listing.parts.lacksOpen === true || listing.samples().some(isUnfinished);
  const { pending, leased } = countsOf(mayHaveUnfinished ? (await job.ledger()).states : []);
  const { isIncomplete } = await lastSelection(job.directory, job.view.epoch);
  const left = pending + leased;
  if (left === 0 && !isIncomplete) return;
  const why =
    left === 0
      ? 'its input scan is not complete, so more items may appear'
      : `${isIncomplete ? 'at least ' : ''}${plural(left, 'item')} left; ` +
        'use --all to list them too';
  await printNotice(`the job is unfinished: ${why}`);
};

/**
 * Whether an export may remove the previously exported files of items that are no longer current.
 * If the last run may have omitted items that the user still wants, warns and returns false.
 */
const mayPrune = async (job: JobReader | null): Promise<boolean> => {
  const why = job === null ? null : await whyItemsAreMissing(job);
  if (why !== null)
    printWarning(
      `the last run ${why}, so all previously exported files are kept in case you need them. ` +
        'Some may no longer be current',
    );
  return why === null;
};

/**
 * Reports how many items of a queued job are waiting. `shown` holds the listed rows if `--all` was
 * given, and is null otherwise.
 */
const reportQueued = async (queued: QueuedJob, shown: SelectedRows | null): Promise<void> => {
  const { pending } = await queued.counts();
  const listed = shown && countOf(shown, ({ status, current }) => status === 'waiting' && current);
  const rest =
    listed === null
      ? '; --all lists them'
      : listed < pending
        ? `; the list above includes only ${listed} of them. ` +
          'The full list is available once a master starts'
        : '';
  await printNotice(`${NO_MASTER_STARTED}: ${plural(pending, 'item')} waiting${rest}`);
};

/**
 * Warns if the user asked for JSON fields, with --fields or --columns, and those of some items
 * could not be read.
 */
const warnOfUnreadFields = (
  found: SelectedRows,
  records: ResultRecords,
  fieldNames: readonly string[],
  { fields = false, columns }: Parsed['values'],
): void => {
  const first = found.samples.find(hasUnreadFields);
  if (first === undefined) return;
  const isField = (word: string): boolean => {
    if (first.parameters.some(({ name }) => word === name || word === `{${name}}`)) return false;
    const builtIn = builtInNamed(word);
    return builtIn === undefined || (builtIn.keepsName !== true && fieldNames.includes(word));
  };
  if (!fields && columns?.split(',').some(isField) !== true) return;
  const isMissing = first.path !== null && records.of(first) === null;
  printWarning(
    'cannot read JSON fields for ' +
      `${plural(countOf(found, hasUnreadFields), 'item')}, such as ${first.name ?? first.item}: ` +
      (isMissing
        ? 'its result is missing from the output directory'
        : 'the last line of its output is too long or is not valid JSON'),
  );
};

const printStoredOutput = async (parsed: Parsed): Promise<number> => {
  const { values } = parsed;
  const { output, dir } = locateResults(parsed.operands[0], namedDirs(parsed));
  const { job, queued, list } = await openResults({ output, dir });
  const retained = !wantsOnlyFailed(values);
  const planned = await readPlannedListing(job, list, {
    output,
    dir,
    lastLines: false,
    unfinished: true,
    retained,
  });
  const { listing } = planned;
  const hasMissingResults = warnOfMissingLedger(listing, parsed);
  const chosen = selectRows(listing, { ...values, all: false }, true);
  const isComplete = await printOutputs(chosen.rows, { output, dir, job }, values);
  await reportNonCurrent(chosen);
  await reportOutdated(chosen, planned);
  await warnOfItemsNotDone(listing, job, values);
  if (queued !== null) printWarning(NO_MASTER_STARTED);
  return isComplete && !hasMissingResults ? 0 : 1;
};

interface ExportedJob extends Pick<OpenedResults, 'job' | 'list'> {
  readonly dirs: ResultsDirs;
  /** True if --current was given, but the last run has not listed all its inputs. */
  readonly isListingIncomplete: boolean;
}

/** Implements `results --export`. Resolves to the exit status. */
const exportSelected = async (
  destination: string,
  parsed: Parsed,
  { dirs, job, list, isListingIncomplete }: ExportedJob,
): Promise<number> => {
  const { values } = parsed;
  const records = new ResultRecords(dirs.output);
  const rowOptions = { alsoOpen: unfinishedItemsOfExport, retained: !wantsOnlyFailed(values) };
  const planned = await readPlannedListing(job, list, {
    ...dirs,
    ...rowOptions,
    lastLines: false,
  });
  const { listing } = planned;
  const hasMissingResults = warnOfMissingLedger(listing, parsed);
  const ended = selectRows(listing, { ...values, all: false });
  await reportOutdated(ended, planned);
  await reportNonCurrent(ended);
  if (!isListingIncomplete) await reportUnfinished(listing, job);
  const epoch = job?.view.epoch ?? null;
  const source = {
    ...dirs,
    records,
    listing,
    epoch,
    isCurrentOnly: values.current === true,
    prunes: values.current === true && !isListingIncomplete && (await mayPrune(job)),
  };
  return Math.max(await exportResults(destination, ended.rows, source), hasMissingResults ? 1 : 0);
};

export const results = async (parsed: Parsed): Promise<number> => {
  if (wantsPrint(parsed)) return printStoredOutput(parsed);
  const { values } = parsed;
  const { csv = false, jsonl = false, raw = false, fields = false, columns: wanted } = values;
  if (csv && jsonl) refuseUsage('--csv and --jsonl are mutually exclusive');
  if (raw && !csv) refuseUsage('--raw needs --csv');
  const dirs = locateResults(parsed.operands[0], namedDirs(parsed));
  if (values.findings === true) {
    const { rows, columns } = await findingsTable(dirs, parsed);
    await printRows({ rows }, columns, values);
    return 0;
  }
  const { job, queued, list } = await openResults(dirs);
  const isListingIncomplete =
    job !== null && values.current === true && (await hasUnlistedInputs(job));
  if (isListingIncomplete)
    printWarning('the last run has not listed all its inputs, so --current may omit results');
  if (values.export !== undefined)
    return exportSelected(values.export, parsed, { dirs, job, list, isListingIncomplete });
  const records = new ResultRecords(dirs.output);
  const reading = dataNeededFor(wanted);
  const planned = await readPlannedListing(job, list, {
    ...dirs,
    unfinished: values.all === true,
    keepsLedger: !wantsOnlyFailed(values),
    failedOnly: wantsOnlyFailed(values),
    lastLines: fields || reading.lastLines,
    fields: fields || reading.fields,
  });
  const { listing } = planned;
  warnOfMissingLedger(listing, parsed);
  const found = selectRows(listing, values);
  const fieldNames = fieldNamesOf(listing.samples());
  warnOfUnreadFields(found, records, fieldNames, values);
  const request = {
    wanted,
    isForPeople: !csv && !jsonl,
    ...(streams.stdout.isTTY && { terminalRows: withProgress('sorting', found.rows) }),
    recordOf: (result: ItemResult) => records.of(result),
    fieldNames,
    hasAllFields: fields,
  };
  const columns = selectColumns(found.samples, request);
  for (const notice of duplicateNameNotices(found.samples, request)) printWarning(notice);
  // CSV output needs a byte order mark if it has non-ASCII text. `printRows` normally looks for
  // such text only in the sample rows. The samples are not representative of columns that are read
  // from each item's result file, so if there is such a column, pass no samples, which makes
  // `printRows` check every row.
  const readsRecords = columns.some(({ reads }) => reads === 'record');
  const prefetch = (rows: readonly ItemResult[]): Promise<void> => records.prefetchRows(rows);
  await printRows(readsRecords ? { rows: found.rows, prefetch } : found, columns, values);
  await reportNonCurrent(found);
  await reportOutdated(found, planned);
  if (queued !== null) await reportQueued(queued, values.all === true ? found : null);
  else if (values.all !== true && !isListingIncomplete) await reportUnfinished(listing, job);
  return 0;
};
