/** `results`: prints the outcome of each input as a table or as data, or exports the outputs. */
import { FlockstepError } from '../../records/errors.ts';
import { wantsColour } from '../../text/format.ts';
import { openResults, type QueuedJob } from '../../allocations/queued-job.ts';
import type { ItemResult } from '../../job/results/item-result.ts';
import { plural } from '../../words/words.ts';
import { NOT_BEGUN } from '../../api/steering/queued.ts';
import { exportResults } from './export.ts';
import { findingsTable } from './results-findings.ts';
import type { FlagValues } from '../flags/flags.ts';
import { placeOfResults } from '../../job/locate.ts';
import { printData, printMessage, printWarning, terminalColumns } from '../output.ts';
import { namedPlace, type Parsed } from '../flags/parse.ts';
import { fieldNamesOf, hasUnreadFields } from '../../job/results/fields.ts';
import { columnsOf, mayNameField, type Column } from './results-columns.ts';
import { ResultRecords } from '../../job/results/records.ts';
import { csvText, jsonLines, linesText, tableText, type TableRow } from './results-text.ts';

const COLUMNS_UNKNOWN = 80;
const CHARACTERS_AT_ONCE = 64 * 1024;

const hasEnded = ({ status }: ItemResult): boolean => status === 'done' || status === 'failed';

const isWanted =
  ({ failed = false, done = false, all = false, current = false }: FlagValues) =>
  (result: ItemResult): boolean => {
    if (current && !result.current) return false;
    if (!hasEnded(result)) return all;
    const { status } = result;
    return failed === done || (status === 'failed' ? failed : done);
  };

/** Drops superseded contents, and replaces a name that several files share by the file's origin. */
export const latestOfEach = (results: readonly ItemResult[]): ItemResult[] => {
  const latest = results.filter(({ superseded }) => !superseded);
  const origins = new Map<string | null, string>();
  const shared = new Set<string | null>();
  for (const { name, origin } of latest) {
    if (origin === null) continue;
    if ((origins.get(name) ?? origin) !== origin) shared.add(name);
    origins.set(name, origin);
  }
  return latest.map((result) =>
    result.origin !== null && shared.has(result.name) ? { ...result, name: result.origin } : result,
  );
};

const noteOutside = async (results: readonly ItemResult[]): Promise<void> => {
  const count = results.filter(({ current }) => !current).length;
  if (count > 0)
    await printMessage(
      `flockstep: ${count} of these ${count === 1 ? 'is' : 'are'} not among the inputs of the last run ` +
        `(column current); --current leaves them out\n`,
    );
};

/** `shown` is null unless the waiting items were asked for. */
const noteQueued = async (
  queued: QueuedJob,
  shown: readonly ItemResult[] | null,
): Promise<void> => {
  const { pending } = await queued.counts();
  const listed = shown?.filter(({ status, current }) => status === 'waiting' && current).length;
  const rest =
    listed === undefined
      ? '; --all lists them'
      : listed < pending
        ? `, ${listed} of them listed`
        : '';
  await printMessage(`flockstep: ${NOT_BEGUN}: ${plural(pending, 'item')} waiting${rest}\n`);
};

const print = async (texts: Iterable<string>): Promise<void> => {
  let pending = '';
  for (const text of texts) {
    pending += text;
    if (pending.length < CHARACTERS_AT_ONCE) continue;
    await printData(pending);
    pending = '';
  }
  if (pending !== '') await printData(pending);
};

const printRows = async <Row extends TableRow>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  { csv = false, jsonl = false, raw = false }: FlagValues,
): Promise<void> => {
  const isTerminal = process.stdout.isTTY;
  if (csv) await print(await csvText(rows, columns, isTerminal, raw));
  else if (jsonl) await print(jsonLines(rows, columns));
  else if (!isTerminal) await print(linesText(rows, columns));
  else {
    const width = terminalColumns('stdout') ?? COLUMNS_UNKNOWN;
    const colour = wantsColour(process.env, isTerminal);
    await print(tableText(rows, columns, { width, colour }));
  }
};

const warnOfUnreadFields = (
  found: readonly ItemResult[],
  { fields = false, columns }: Parsed['values'],
): void => {
  const unread = found.filter(hasUnreadFields);
  const [first] = unread;
  if (first === undefined) return;
  const isField = (column: string): boolean =>
    mayNameField(column) &&
    !first.parameters.some(({ name }) => column === name || column === `{${name}}`);
  if (!fields && columns?.split(',').some(isField) !== true) return;
  printWarning(
    `no fields for ${plural(unread.length, 'item')}, such as ${first.name ?? first.item}: ` +
      'the last line is not valid JSON, or too long',
  );
};

export const results = async (parsed: Parsed): Promise<number> => {
  const { values } = parsed;
  const { csv = false, jsonl = false, raw = false, fields = false, columns: wanted } = values;
  if (csv && jsonl) throw new FlockstepError('E_USAGE', '--csv and --jsonl exclude each other');
  if (raw && !csv) throw new FlockstepError('E_USAGE', '--raw needs --csv');
  const { output, dir } = placeOfResults(parsed.operands[0], namedPlace(parsed));
  if (values.findings === true) {
    const { rows, columns } = await findingsTable({ output, dir }, parsed);
    await printRows(rows, columns, values);
    return 0;
  }
  const needRecords = (['current', 'all'] as const).filter((name) => parsed.typed.has(name));
  const place = { output, dir };
  const { job, queued, list } = await openResults(place);
  for (const name of job === null && queued === null ? needRecords : [])
    printWarning(`--${name} has no effect without the records of the job`);
  const readsFields = fields || mayNameField(wanted);
  const all = latestOfEach(
    await list({
      ...place,
      unfinished: true,
      lastLines: readsFields || wanted === undefined || wanted.split(',').includes('last'),
      fields: readsFields,
    }),
  );
  const found = all.filter(isWanted(values));
  const isTerminal = process.stdout.isTTY;
  const isData = csv || jsonl;
  const records = new ResultRecords(output);
  if (values.export !== undefined) {
    await noteOutside(found.filter(hasEnded));
    // Of two items with one name, the current one gets the plain directory.
    const ranked = all.toSorted((a, b) => Number(b.current) - Number(a.current));
    return exportResults(values.export, found.filter(hasEnded), {
      output,
      dir,
      records,
      all: ranked,
      epoch: job?.view.epoch ?? null,
      prunes: values.current === true,
    });
  }
  warnOfUnreadFields(found, values);
  const columns = columnsOf(found, {
    wanted,
    isForPeople: !isData,
    isTerminal,
    recordOf: (result) => records.of(result),
    fieldNames: fieldNamesOf(all),
    hasAllFields: fields,
  });
  await printRows(found, columns, values);
  await noteOutside(found);
  if (queued !== null) await noteQueued(queued, values.all === true ? found : null);
  return 0;
};
