/**
 * Defines the built-in columns of `results`. Each format's default columns, the names that
 * `--columns` accepts, and the list in the help are all derived from this table. See
 * docs/CONTRIBUTING.md for how to add a column.
 */
import { pythonCallOf, valueTextIn } from '../../base/records/items/python-call.ts';
import type { Result } from '../../base/records/result.ts';
import { formatCompactDuration, mayBeCut } from '../../base/strings/error-text.ts';
import { durationText, sizeText } from '../../base/strings/words.ts';
import type { ItemResult, ResultField } from '../../jobs/reader/results/item-result.ts';
import { momentText } from './time.ts';

export type Cell = string | number | ResultField | null;

/**
 * Determines whether a column is shown when `--columns` is not given. The value is either 'always'
 * or a factory that returns a predicate. The predicate is called on each row in turn, and the
 * column is shown if it returns true for any of them. The factory lets a predicate remember earlier
 * rows, as in `ifLimitMatters`.
 */
export type ColumnVisibility = 'always' | (() => (row: ItemResult) => boolean);

/** Reads what a row does not hold. Each function returns null if that is unavailable. */
export interface StoredData {
  readonly recordOf: (row: ItemResult) => Result | null;
  readonly wholeLineOf: (row: ItemResult) => string | null;
}

export interface BuiltInColumn {
  readonly name: string;
  /** The description in the help, shown in parentheses after the name. */
  readonly help?: string;
  readonly value: (row: ItemResult, stored: StoredData) => Cell;
  /** The text in the terminal table, if it differs from `value`. */
  readonly shown?: (row: ItemResult) => string;
  /**
   * Decides which column is renamed if the user's data has one with the same name. The user's
   * columns are the items' parameters, and the fields of a JSON object in a command's last line of
   * output.
   *
   * Normally, the built-in column is renamed, for example from `timeout` to `(timeout)`. With this
   * flag it keeps its name, because existing scripts depend on it. Do not set this on new columns.
   */
  readonly keepsName?: true;
  /**
   * When the column appears in the terminal table. Tab-separated output includes only the columns
   * set to 'always', because it has no header and scripts select its fields by position.
   */
  readonly inTable?: ColumnVisibility;
  /**
   * When the column appears in CSV and JSON Lines output. The predicate is called only on a sample
   * of the rows (jobs/reader/results/samples.ts).
   */
  readonly inData?: ColumnVisibility;
  /**
   * The name of the column that this one follows in the terminal table, overriding the order of
   * this list.
   */
  readonly follows?: string;
  /** Extra data that must be read to fill this column, and is otherwise skipped. */
  readonly reads?: 'last-line' | 'record';
}

export const parameterOf = ({ parameters }: ItemResult, name: string): string | null =>
  parameters.find((each) => each.name === name)?.value ?? null;

/** The keys of `ItemResult` whose values are numbers, or null if unknown. */
type NumericKey = {
  [Key in keyof ItemResult]-?: ItemResult[Key] extends number | null ? Key : never;
}[keyof ItemResult];
type Cells = Pick<BuiltInColumn, 'value' | 'shown'>;

/**
 * Defines the cells of a numeric column whose value may be unknown. For `value`, the number is
 * divided by `unit`, for example by 1000 to convert milliseconds to seconds. For the terminal
 * table, `text` formats the undivided number.
 */
const numericCells = (
  key: NumericKey,
  text: (figure: number) => string = String,
  unit = 1,
): Cells => ({
  value: ({ [key]: number }) => (number === null ? null : number / unit),
  shown: ({ [key]: number }) => (number === null ? '' : text(number)),
});

const secondsCells = (key: NumericKey): Cells => numericCells(key, durationText, 1000);

/** The minimum CPU time worth showing. Anything less would appear as 0.0 s. */
const CPU_MS_SHOWN_MIN = 50;

const ifUsedCpu: ColumnVisibility = () => (row) => (row.cpuMs ?? 0) >= CPU_MS_SHOWN_MIN;
const ifNotUpToDate: ColumnVisibility = () => (row) => row.state !== undefined;

/**
 * Shows a limit's column if an item exceeded the limit, or if any item was retried and the limit
 * differs between items. `key` is the field that holds the limit, and `cause` is the failure cause
 * of an item that exceeded it.
 */
const ifLimitMatters =
  (key: NumericKey, cause: string): ColumnVisibility =>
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

/** In CSV and JSON Lines output, the parameter columns follow this column. */
export const LAST_BEFORE_PARAMETERS = 'input';
/**
 * The columns that `--fields` adds are inserted after the built-in column with this name. If that
 * column is hidden, they are inserted where it would have been.
 */
export const LAST_BEFORE_FIELDS = 'origin';

/**
 * The value of the `last` column. For a Python call, only the return value is shown, because the
 * full last line also holds the pickled value and metadata about the files that the call used.
 */
const lastColumnValue = (row: ItemResult): string =>
  row.status === 'done' && pythonCallOf(row) !== null ? valueTextIn(row.lastLine) : row.lastLine;

/** Whether the row may hold only the beginning of the item's result. */
export const hasCutValue = (row: ItemResult): boolean =>
  row.status === 'done' &&
  mayBeCut(row.lastLine) &&
  (pythonCallOf(row) === null || lastColumnValue(row).endsWith('…'));

/** A value that cannot be read in full ends with an ellipsis. */
const wholeLastColumnValue = (row: ItemResult, { wholeLineOf }: StoredData): string => {
  if (!hasCutValue(row)) return lastColumnValue(row);
  const lastLine = wholeLineOf(row);
  return lastLine === null
    ? lastColumnValue(row).replace(/\u2026?$/, '…')
    : lastColumnValue({ ...row, lastLine });
};

/**
 * Listed in output order. Add new columns at the end, so that existing columns keep their
 * positions.
 */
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
    ...secondsCells('durationMs'),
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
    help: 'last line of stdout, or of stderr if the item failed; for a Python call, its return value',
    value: wholeLastColumnValue,
    shown: (row) => lastColumnValue(row) || row.reason,
    keepsName: true,
    inTable: 'always',
    inData: 'always',
    reads: 'last-line',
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
    value: (row, { recordOf }) => (recordOf(row)?.files ?? []).map(({ name }) => name).join(' '),
    keepsName: true,
    reads: 'record',
  },
  { name: 'item', help: 'the item id', value: ({ item }) => item, keepsName: true },
  { name: 'path', value: ({ path }) => path, keepsName: true },
  {
    name: 'current',
    help: 'whether the item was an input of the latest run',
    value: ({ current }) => (current ? 'yes' : 'no'),
    inTable: () => (row) => !row.current,
    inData: 'always',
    follows: 'status',
  },
  {
    name: 'origin',
    help: "the input file's path, starting with the name of its input directory",
    value: ({ origin }) => origin,
  },
  {
    name: 'cpu-time',
    help: 'seconds',
    ...secondsCells('cpuMs'),
    inTable: ifUsedCpu,
    inData: 'always',
  },
  {
    name: 'peak-memory',
    help: 'bytes',
    ...numericCells('peakMemoryBytes', (bytes) => sizeText(bytes)),
    inTable: ifUsedCpu,
    inData: 'always',
  },
  {
    name: 'cause',
    help:
      'exit, signal, timeout or memory if the last attempt failed; ' +
      'adopted if --touch marked the item as done',
    value: ({ cause }) => cause,
    inTable: () => (row) => row.cause === 'memory' || row.cause === 'timeout',
    inData: 'always',
  },
  {
    name: 'memory-per-item',
    help: 'memory limit of the last attempt, in bytes',
    ...numericCells('memoryPerItemBytes', (bytes) => sizeText(bytes)),
    inTable: ifLimitMatters('memoryPerItemBytes', 'memory'),
    inData: 'always',
  },
  {
    name: 'timeout',
    help: 'time limit of the last attempt, in seconds',
    ...numericCells('timeoutMs', formatCompactDuration, 1000),
    inTable: ifLimitMatters('timeoutMs', 'timeout'),
    inData: 'always',
  },
  {
    name: 'state',
    help: 'whether a done item is up-to-date, outdated, lost or freed; edited output counts as lost',
    value: ({ status, state }) => state ?? (status === 'done' ? 'up-to-date' : null),
    inTable: ifNotUpToDate,
    inData: ifNotUpToDate,
  },
  {
    name: 'state-reason',
    help: 'why the item is not up to date',
    value: ({ stateReason }) => stateReason ?? null,
    inTable: ifNotUpToDate,
    inData: ifNotUpToDate,
  },
];

/** The list of columns in the help of `results`. */
export const COLUMNS_HELP = BUILT_IN_COLUMNS.map(({ name, help }) =>
  help === undefined ? name : `${name} (${help})`,
).join(', ');
