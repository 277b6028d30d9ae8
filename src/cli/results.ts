/** `results`: what became of each input, as a table, as data, or as a tree of what the commands left. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { FlockstepError, isFlockstepError } from '../errors.ts';
import { wantsColour } from '../observe/progress.ts';
import { readResults, type ItemResult } from '../results.ts';
import { exportResults } from './export.ts';
import type { FlagValues } from './flags.ts';
import { placeOfJob } from './job-place.ts';
import { printData } from './output.ts';
import type { Parsed } from './parse.ts';
import { columnsOf } from './results-columns.ts';
import { ResultRecords } from './results-records.ts';
import { csvText, jsonLines, linesText, tableText } from './results-text.ts';

const COLUMNS_UNKNOWN = 80;
const CHARACTERS_AT_ONCE = 64 * 1024;

export interface ResultsPlace {
  readonly output: string;
  /** Null: it was removed. */
  readonly dir: string | null;
}

const OUTPUT_DEFAULT = 'flockstep-out';

const hasResults = (path: string): boolean =>
  ['results', 'failures'].some((folder) => existsSync(join(path, folder)));

/** Of a job whose coordination directory was removed its results may be left. */
export const placeOfResults = ({ operands: [typed], values, given }: Parsed): ResultsPlace => {
  const named = { dir: values.dir, output: given.has('output') ? values.output : undefined };
  try {
    const { dir, output } = placeOfJob(typed, named);
    if (output !== null) return { dir, output };
  } catch (error) {
    if (!isFlockstepError(error) || named.dir !== undefined) throw error;
    const asked = named.output ?? typed;
    const left = (asked === undefined ? ['.', OUTPUT_DEFAULT] : [asked]).find(hasResults);
    if (left === undefined) throw error;
    return { dir: null, output: resolve(left) };
  }
  throw new FlockstepError('E_USAGE', 'where are its results? Give --output with the directory');
};

const hasEnded = ({ status }: ItemResult): boolean => status === 'done' || status === 'failed';

const isWanted =
  ({ failed = false, done = false, all = false }: FlagValues) =>
  (result: ItemResult): boolean => {
    if (!hasEnded(result)) return all;
    const { status } = result;
    return failed === done || (status === 'failed' ? failed : done);
  };

/**
 * An input whose content has changed since it was run is another item: only the latest counts. What commands
 * have left for others to run on has no place among the inputs, and names that need not differ.
 */
export const latestOfEach = (results: readonly ItemResult[]): ItemResult[] => {
  const latest = new Map<string, ItemResult>();
  const isInput = ({ name, parameters }: ItemResult): boolean =>
    name !== null && parameters.some((parameter) => parameter.name === '#');
  const begun = ({ startedAt }: ItemResult): number => startedAt ?? Infinity;
  for (const result of results) {
    const before = latest.get(result.name ?? '');
    if (isInput(result) && (before === undefined || begun(before) <= begun(result)))
      latest.set(result.name ?? '', result);
  }
  return results.filter((result) => !isInput(result) || latest.get(result.name ?? '') === result);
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

export const results = async (parsed: Parsed): Promise<number> => {
  const { values } = parsed;
  const { csv = false, jsonl = false, columns: wanted } = values;
  if (csv && jsonl) throw new FlockstepError('E_USAGE', '--csv and --jsonl exclude each other');
  const { output, dir } = placeOfResults(parsed);
  const read: ItemResult[] = [];
  const options = {
    ...{ output, unfinished: true },
    ...(dir === null ? {} : { dir }),
    lastLines: wanted === undefined || wanted.split(',').includes('last'),
  };
  for await (const result of readResults(options)) read.push(result);
  const all = latestOfEach(read);
  const found = all.filter(isWanted(values));
  const isTerminal = process.stdout.isTTY;
  const isData = csv || jsonl;
  const records = new ResultRecords(output);
  if (values.export !== undefined)
    return exportResults(values.export, found.filter(hasEnded), { output, dir, records, all });
  const columns = columnsOf(found, {
    ...{ wanted, isForPeople: !isData },
    recordOf: (result) => records.of(result),
  });
  if (csv) await print(await csvText(found, columns, isTerminal));
  else if (jsonl) await print(jsonLines(found, columns));
  else if (!isTerminal) await print(linesText(found, columns));
  else {
    const width = process.stdout.columns ?? COLUMNS_UNKNOWN;
    const colour = wantsColour(process.env, isTerminal);
    await print(tableText(found, columns, { width, colour }));
  }
  return 0;
};
