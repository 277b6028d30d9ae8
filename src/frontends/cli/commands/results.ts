/**
 * `results`: lists the outcome of each input as a table or as data, or prints or exports the
 * outputs.
 */
import { FlockstepError, refuseUsage } from '../../../base/errors/errors.ts';
import { listFirstNames, plural } from '../../../base/strings/words.ts';
import { hasCutValue, type StoredData } from '../../../display/text/result-columns.ts';
import { openResults } from '../../../jobs/batch/queued-job.ts';
import { unfinishedItemsOfExport } from '../../../jobs/export/rivals.ts';
import { locateResults, type ResultsDirs } from '../../../jobs/reader/locate.ts';
import { LastLines } from '../../../jobs/reader/logs/last-lines.ts';
import { fieldNamesOf, hasUnreadFields } from '../../../jobs/reader/results/fields.ts';
import type { ItemResult } from '../../../jobs/reader/results/item-result.ts';
import type { ListOptions } from '../../../jobs/reader/results/job-listing.ts';
import type { ResultListing } from '../../../jobs/reader/results/listing.ts';
import { ResultRecords } from '../../../jobs/store/records.ts';
import { withProgress } from '../../../base/async/reading-progress.ts';
import { inPresentOrder } from '../../../jobs/reader/results/present-order.ts';
import { readOrder } from '../../../host/inputs/stored-order.ts';
import { readPlannedListing } from '../../../library/api/planned-listing.ts';
import { NO_MASTER_STARTED } from '../../../library/api/steering/queued.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { otherItemsOf } from '../../../library/options/settings.ts';
import { exportResults, REPEATED_EXPORTS_ADVICE } from '../../run/export.ts';
import { errorText, printMessage, printNotice, printWarning } from '../../terminal/output.ts';
import { streams } from '../../terminal/streams.ts';
import { namedDirs } from '../job-dirs.ts';
import {
  builtInNamed,
  selectColumns,
  duplicateNameNotices,
  dataNeededFor,
} from './results-columns.ts';
import { findingsTable } from './results-findings.ts';
import { printOutputs, wantsPrint } from './results-print.ts';
import { printRows } from './results-rows.ts';
import {
  countOf,
  otherResults,
  selectRows,
  wantsOnlyFailed,
  type SelectedRows,
} from './results-selection.ts';
import { commandWith, verdictOfData, warnAboutRows, type Shown } from './results-verdict.ts';

/** If the job's ledger was removed, only the result files can be listed. Warns of what that means. */
const warnOfMissingLedger = (
  { parts: { unrecorded, marks } }: ResultListing,
  { typed }: Parsed,
): void => {
  if (unrecorded === undefined || unrecorded.knowsCurrent) return;
  for (const name of ['current', 'all'] as const)
    if (typed.has(name))
      printWarning(
        `--${name} has no effect because the job's ledger is missing (retired or deleted), so ` +
          (name === 'all' ? 'unfinished items cannot be listed' : 'old results may be listed too'),
      );
  if (marks.superseded.length > 0)
    printWarning(
      "the job's ledger is missing, so it is not known which results are current; " +
        'for inputs with several results, only the most recent is shown',
    );
};

const readJob = async (parsed: Parsed, options: ListOptions): Promise<Omit<Shown, 'chosen'>> => {
  const { job, queued, list } = await openResults(options);
  const planned = await readPlannedListing(job, list, options);
  warnOfMissingLedger(planned.listing, parsed);
  return { ...planned, job, queued, parsed };
};

const reportOtherResults = async ({ listing, parsed }: Shown): Promise<void> => {
  let count = 0;
  for (const _ of otherResults(listing, parsed.values)) count += 1;
  if (count > 0)
    await printNotice(
      count === 1
        ? '1 other result is for an input that was not in the last run; use --all to include it'
        : `${plural(count, 'other result')} are for inputs that were not in the last run; ` +
            'use --all to include them',
    );
};

/** With --all, reports how many items of a queued job are waiting, and whether all were listed. */
const reportQueued = async ({ queued, chosen, parsed }: Shown): Promise<void> => {
  if (queued === null || parsed.values.all !== true) return;
  const { pending } = await queued.counts();
  const listed = countOf(chosen, ({ status, current }) => status === 'waiting' && current);
  const rest =
    listed < pending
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

/** Prints the errors, and resolves to the exit status. */
const conclude = async (...found: (FlockstepError | null)[]): Promise<number> => {
  const errors = found.filter((error) => error !== null);
  for (const error of errors) await printMessage(errorText(error));
  return errors[0]?.exitCode ?? 0;
};

const printStoredOutput = async (parsed: Parsed, dirs: ResultsDirs): Promise<number> => {
  const { values } = parsed;
  const retained = !wantsOnlyFailed(values);
  const read = await readJob(parsed, { ...dirs, lastLines: false, unfinished: true, retained });
  const shown = { ...read, chosen: selectRows(read.listing, values, { keepsNames: true }) };
  const isComplete = await printOutputs(shown.chosen.rows, { ...dirs, job: read.job }, values);
  await reportOtherResults(shown);
  return Math.max(await conclude(await verdictOfData(shown, 'output')), isComplete ? 0 : 1);
};

/**
 * Users delete a job once its export has succeeded, so the export may omit stored results only if
 * --current says so.
 */
const omittedResultsError = ({ listing, parsed }: Shown): FlockstepError | null => {
  const replaced = new Set(listing.parts.marks.rewritten);
  const names: string[] = [];
  for (const { item, name, status, state } of otherResults(listing, parsed.values))
    if (status === 'done' && state !== 'freed' && state !== 'lost' && !replaced.has(item))
      names.push(name ?? item);
  if (names.length === 0) return null;
  const them = names.length === 1 ? 'it' : 'them';
  const remedies = [
    `to leave ${them} out: ${commandWith(parsed, '--current')}`,
    `to export ${them} too: ${commandWith(parsed, '--all')}`,
    REPEATED_EXPORTS_ADVICE,
  ];
  const text = `the export omits ${plural(names.length, 'result')} from outside the last run`;
  return new FlockstepError('E_EXPORT', `${text}: ${listFirstNames(names)}`, {
    details: { remedies },
  });
};

const exportSelected = async (
  parsed: Parsed,
  dirs: ResultsDirs,
  destinationAsTyped: string,
): Promise<number> => {
  const { values } = parsed;
  const wantsDone = !wantsOnlyFailed(values);
  const read = await readJob(parsed, {
    ...dirs,
    alsoOpen: unfinishedItemsOfExport,
    retained: wantsDone,
    lastLines: false,
  });
  const shown = { ...read, chosen: selectRows(read.listing, values) };
  const exportError = await exportResults(shown.chosen.rows, {
    ...dirs,
    destinationAsTyped,
    job: read.job,
    records: new ResultRecords(dirs.output),
    listing: read.listing,
    otherItems: otherItemsOf(values),
    isQuiet: false,
    rejectsOlder: wantsDone,
    commandWith: (...options) => commandWith(parsed, ...options),
  });
  return conclude(exportError ?? omittedResultsError(shown), await verdictOfData(shown, 'output'));
};

const storedDataOf = (records: ResultRecords, output: string): StoredData => {
  const lastLines = new LastLines(output);
  return {
    recordOf: (row) => records.of(row),
    wholeLineOf: (row) => {
      const record = records.of(row);
      return record === null ? null : lastLines.fullLastLineOf(record);
    },
  };
};

const printListing = async (
  { listing, chosen: found, parsed }: Shown,
  output: string,
): Promise<void> => {
  const { values } = parsed;
  const { csv = false, jsonl = false, fields = false, columns: wanted } = values;
  const records = new ResultRecords(output);
  const fieldNames = fieldNamesOf(listing.samples());
  warnOfUnreadFields(found, records, fieldNames, values);
  const request = {
    wanted,
    isForPeople: !csv && !jsonl,
    ...(streams.stdout.isTTY && { terminalRows: withProgress('sorting', found.rows) }),
    stored: storedDataOf(records, output),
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
  const readsLastLines = columns.some(({ reads }) => reads === 'last-line');
  const prefetch = (rows: readonly ItemResult[]): Promise<void> =>
    records.prefetchRows(
      rows.filter((row) => readsRecords || (readsLastLines && hasCutValue(row))),
    );
  await printRows({ ...(readsRecords ? { rows: found.rows } : found), prefetch }, columns, values);
};

const inOrderOfLastRun = async ({ chosen, job }: Shown): Promise<SelectedRows> => {
  if (job?.hasLedger() !== true) return chosen;
  const positions = await readOrder({ directory: job.directory, epoch: job.view.epoch });
  const rows = () => inPresentOrder(chosen.rows, positions, { renumbers: false });
  return { ...chosen, rows: { [Symbol.iterator]: rows } };
};

const listResults = async (parsed: Parsed, dirs: ResultsDirs): Promise<number> => {
  const { values } = parsed;
  const { all: unfinished = false, fields = false } = values;
  const reading = dataNeededFor(values.columns);
  const read = await readJob(parsed, {
    ...dirs,
    unfinished,
    keepsLedger: !wantsOnlyFailed(values),
    failedOnly: wantsOnlyFailed(values),
    lastLines: fields || reading.lastLines,
    fields: fields || reading.fields,
  });
  const shown = { ...read, chosen: selectRows(read.listing, values, { unfinished }) };
  await printListing({ ...shown, chosen: await inOrderOfLastRun(shown) }, dirs.output);
  await reportOtherResults(shown);
  if (values.csv === true || values.jsonl === true)
    return conclude(await verdictOfData(shown, 'rows'));
  await warnAboutRows(shown);
  await reportQueued(shown);
  return 0;
};

export const results = async (parsed: Parsed): Promise<number> => {
  const { values } = parsed;
  const isPrint = wantsPrint(parsed);
  const { csv = false, jsonl = false, raw = false } = isPrint ? {} : values;
  if (csv && jsonl) refuseUsage('--csv and --jsonl are mutually exclusive');
  if (raw && jsonl) refuseUsage('--raw does not apply to --jsonl');
  const dirs = locateResults(parsed.operands[0], namedDirs(parsed));
  if (isPrint) return printStoredOutput(parsed, dirs);
  if (values.findings === true) {
    const { rows, columns } = await findingsTable(dirs, parsed);
    await printRows({ rows }, columns, values);
    return 0;
  }
  return values.export === undefined
    ? listResults(parsed, dirs)
    : exportSelected(parsed, dirs, values.export);
};
