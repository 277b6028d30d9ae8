/**
 * The table of the built-in columns of `results`. The default columns of each format, the names that
 * `--columns` accepts and the list in the help all follow from it. docs/CONTRIBUTING.md says how
 * to add a column.
 */
import { callOf, valueTextIn } from '../../base/records/items/python-call.ts';
import type { Result } from '../../base/records/result.ts';
import { timeText } from '../../base/strings/error-text.ts';
import { duration, sizeText } from '../../base/strings/words.ts';
import type { ItemResult, ResultField } from '../../jobs/reader/results/item-result.ts';
import { momentText } from './time.ts';

export type Cell = string | number | ResultField | null;

/**
 * Whether a column is shown without `--columns`. The function makes a test that is given the rows one
 * by one, and may remember them. The column is shown if the test holds for any row.
 */
export type When = 'always' | (() => (row: ItemResult) => boolean);

export interface BuiltInColumn {
  readonly name: string;
  /** What the help says of it, in parentheses after its name. */
  readonly help?: string;
  readonly value: (row: ItemResult, recordOf: (row: ItemResult) => Result | null) => Cell;
  /** The text in the terminal table, if it differs from `value`. */
  readonly shown?: (row: ItemResult) => string;
  /**
   * A column yields its name to a parameter or field of that name, and is then called `(name)`. Only
   * the first columns keep theirs, because released scripts rely on it. No further column may.
   */
  readonly keepsName?: true;
  /**
   * When the terminal table has it. Tab-separated lines have no heading and scripts cut them by
   * number, so they have only the columns that say 'always' here.
   */
  readonly inTable?: When;
  /**
   * When CSV and JSON lines have it. A test is given only the samples
   * (jobs/reader/results/samples.ts).
   */
  readonly inData?: When;
  /** In the terminal table it stands after this column, instead of in the order of this list. */
  readonly follows?: string;
  /** What must be read for it, which a listing leaves out otherwise. */
  readonly reads?: 'last line' | 'record';
}

export const parameterOf = ({ parameters }: ItemResult, name: string): string | null =>
  parameters.find((each) => each.name === name)?.value ?? null;

type Figure = {
  [Key in keyof ItemResult]-?: ItemResult[Key] extends number | null ? Key : never;
}[keyof ItemResult];
type Cells = Pick<BuiltInColumn, 'value' | 'shown'>;

/** The cells of a number that may be unknown. `unit` is the unit of the column, in that of the figure. */
const figure = (key: Figure, text: (figure: number) => string = String, unit = 1): Cells => ({
  value: ({ [key]: number }) => (number === null ? null : number / unit),
  shown: ({ [key]: number }) => (number === null ? '' : text(number)),
});

const seconds = (key: Figure): Cells => figure(key, (ms) => duration(ms / 1000), 1000);

/** Below this, the table would show 0.0 s. */
const CPU_MS_SHOWN_MIN = 50;

const ifBusy: When = () => (row) => (row.cpuMs ?? 0) >= CPU_MS_SHOWN_MIN;
const ifNotUpToDate: When = () => (row) => row.state !== undefined;

/** A limit matters if an item has exceeded it, or if items were retried and had different limits. */
const ifLimitMatters =
  (key: Figure, cause: string): When =>
  () => {
    const limits = new Set<number>();
    let wasRetried = false;
    return (row) => {
      const limit = row[key];
      if (limit !== null && limits.size < 2) limits.add(limit);
      wasRetried ||= (row.attempts ?? 0) > 1;
      return row.cause === cause || (wasRetried && limits.size > 1);
    };
  };

/** CSV and JSON lines have the parameters after this column. */
export const LAST_BEFORE_PARAMETERS = 'input';
/** `--fields` puts the fields after this column and those before it. */
export const LAST_BEFORE_FIELDS = 'origin';

/** The last line of a Python call also has its pickle and the stamps of its files. */
const lastOf = (row: ItemResult): string =>
  row.status === 'done' && callOf(row) !== null ? valueTextIn(row.lastLine) : row.lastLine;

/** In the order of the output. A new column goes last, so that no other column moves. */
export const BUILT_IN_COLUMNS: readonly BuiltInColumn[] = [
  {
    name: 'input',
    value: ({ name, item }) => name ?? item,
    keepsName: true,
    inTable: 'always',
    inData: 'always',
  },
  {
    name: '#',
    help: 'position',
    value: (row) => {
      const number = parameterOf(row, '#');
      return number === null ? null : Number(number);
    },
    keepsName: true,
  },
  {
    name: 'status',
    value: ({ status }) => status,
    keepsName: true,
    inTable: 'always',
    inData: 'always',
  },
  {
    name: 'exit',
    value: ({ exitStatus }) => exitStatus,
    shown: ({ exitStatus, signal }) => String(exitStatus ?? signal ?? ''),
    keepsName: true,
    inTable: 'always',
    inData: 'always',
  },
  { name: 'signal', value: ({ signal }) => signal, keepsName: true, inData: 'always' },
  {
    name: 'duration',
    help: 'seconds',
    ...seconds('durationMs'),
    keepsName: true,
    inTable: 'always',
    inData: 'always',
  },
  { name: 'attempts', value: ({ attempts }) => attempts, keepsName: true, inData: 'always' },
  { name: 'host', value: ({ host }) => host, keepsName: true, inData: 'always' },
  { name: 'worker', value: ({ worker }) => worker, keepsName: true, inData: 'always' },
  {
    name: 'start',
    value: ({ startedAt }) => (startedAt === null ? null : momentText(startedAt)),
    keepsName: true,
    inData: 'always',
  },
  {
    name: 'last',
    help: 'last line of output; of standard error after a failure; the value of a Python call',
    value: lastOf,
    shown: (row) => lastOf(row) || row.reason,
    keepsName: true,
    inTable: 'always',
    inData: 'always',
    reads: 'last line',
  },
  {
    name: 'reason',
    help: 'why the item failed',
    value: ({ reason }) => reason,
    keepsName: true,
    inData: 'always',
  },
  {
    name: 'out',
    help: 'the files left in {out}',
    value: (row, recordOf) => (recordOf(row)?.files ?? []).map(({ name }) => name).join(' '),
    keepsName: true,
    reads: 'record',
  },
  { name: 'item', help: 'its id', value: ({ item }) => item, keepsName: true },
  { name: 'path', value: ({ path }) => path, keepsName: true },
  {
    name: 'current',
    help: 'whether the last run with input options named the item',
    value: ({ current }) => (current ? 'yes' : 'no'),
    inTable: () => (row) => !row.current,
    inData: 'always',
    follows: 'status',
  },
  { name: 'origin', help: 'input directory and path', value: ({ origin }) => origin },
  { name: 'cpu-time', help: 'seconds', ...seconds('cpuMs'), inTable: ifBusy, inData: 'always' },
  {
    name: 'peak-memory',
    help: 'bytes',
    ...figure('peakMemoryBytes', (bytes) => sizeText(bytes)),
    inTable: ifBusy,
    inData: 'always',
  },
  {
    name: 'cause',
    help: 'how the last attempt failed: exit, signal, timeout or memory; or adopted',
    value: ({ cause }) => cause,
    inTable: () => (row) => row.cause === 'memory' || row.cause === 'timeout',
    inData: 'always',
  },
  {
    name: 'memory-per-item',
    help: 'bytes that the last attempt had',
    ...figure('memoryPerItemBytes', (bytes) => sizeText(bytes)),
    inTable: ifLimitMatters('memoryPerItemBytes', 'memory'),
    inData: 'always',
  },
  {
    name: 'timeout',
    help: 'seconds that the last attempt had',
    ...figure('timeoutMs', timeText, 1000),
    inTable: ifLimitMatters('timeoutMs', 'timeout'),
    inData: 'always',
  },
  {
    name: 'state',
    help: 'whether a done item is up-to-date, outdated, lost (missing or edited) or freed',
    value: ({ status, state }) => state ?? (status === 'done' ? 'up-to-date' : null),
    inTable: ifNotUpToDate,
    inData: ifNotUpToDate,
  },
  {
    name: 'state-reason',
    help: 'why',
    value: ({ stateReason }) => stateReason ?? null,
    inTable: ifNotUpToDate,
    inData: ifNotUpToDate,
  },
];

/** The list of columns in the help of `results`. */
export const COLUMNS_HELP = BUILT_IN_COLUMNS.map(({ name, help }) =>
  help === undefined ? name : `${name} (${help})`,
).join(', ');
