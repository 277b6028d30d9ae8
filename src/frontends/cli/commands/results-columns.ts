/** The columns of `results`. docs/internals/hacking.md says how to add one. */
import { FlockstepError } from '../../../base/records/errors.ts';
import { timeText } from '../../../base/strings/error-text.ts';
import { duration, printable, sizeText } from '../../../base/strings/words.ts';
import type { Result } from '../../../base/records/result.ts';
import type { ItemResult, ResultField } from '../../../jobs/reader/results/item-result.ts';
import { MEASURE_KEYS, MEASURES, type Measure } from '../../../jobs/reader/results/measures.ts';
import { momentText } from '../../../display/html/time.ts';

export type Cell = string | number | ResultField | null;

export const plainOf = (cell: Cell): string | number | null =>
  typeof cell === 'object' && cell !== null ? cell.text : cell;

export interface Column<Row = ItemResult> {
  readonly name: string;
  readonly value: (result: Row) => Cell;
  /** The text in the terminal table, if it differs from `value`. */
  readonly shown?: (result: Row) => string;
}

const parameter = (name: string, title = name): Column => ({
  name: title,
  value: ({ parameters }) => parameters.find((each) => each.name === name)?.value ?? null,
});

type Records = (result: ItemResult) => Result | null;

const fixedColumns = (recordOf: Records): Column[] => [
  { name: 'input', value: ({ name, item }) => name ?? item },
  {
    name: '#',
    value: (result) => {
      const place = parameter('#').value(result);
      return place === null ? null : Number(place);
    },
  },
  { name: 'status', value: ({ status }) => status },
  {
    name: 'exit',
    value: ({ exitStatus }) => exitStatus,
    shown: ({ exitStatus, signal }) => String(exitStatus ?? signal ?? ''),
  },
  { name: 'signal', value: ({ signal }) => signal },
  {
    name: 'duration',
    value: ({ durationMs }) => (durationMs === null ? null : durationMs / 1000),
    shown: ({ durationMs }) => (durationMs === null ? '' : duration(durationMs / 1000)),
  },
  { name: 'attempts', value: ({ attempts }) => attempts },
  { name: 'host', value: ({ host }) => host },
  { name: 'worker', value: ({ worker }) => worker },
  { name: 'start', value: ({ startedAt }) => (startedAt === null ? null : momentText(startedAt)) },
  {
    name: 'last',
    value: ({ lastLine }) => lastLine,
    shown: ({ lastLine, reason }) => (lastLine === '' ? reason : lastLine),
  },
  { name: 'reason', value: ({ reason }) => reason },
  {
    name: 'out',
    value: (result) =>
      recordOf(result)
        ?.files.map(({ name }) => name)
        .join(' ') ?? '',
  },
  { name: 'item', value: ({ item }) => item },
  { name: 'path', value: ({ path }) => path },
];

/** A parameter of the same name keeps the name, because scripts rely on it; ours is then in parentheses. */
const YIELDING_COLUMNS: readonly Column[] = [
  { name: 'current', value: ({ current }) => (current ? 'yes' : 'no') },
  { name: 'origin', value: ({ origin }) => origin },
];

/** These also yield to fields, and by default they come last, so that no other column moves. */
const USAGE_COLUMNS: readonly Column[] = MEASURE_KEYS.map((key) => {
  const { column, value, shown }: Measure = MEASURES[key];
  return {
    name: column,
    value: ({ [key]: figure }) => (figure === null ? null : value(figure)),
    shown: ({ [key]: figure }) => (figure === null ? '' : shown(figure)),
  };
});
/** A terminal has room for the usage only if it says something: below this, it shows 0.0 s. */
const CPU_MS_SHOWN_MIN = 50;

interface AttemptColumn extends Column {
  /** Whether the column is worth its room in a terminal. */
  readonly isTelling: (results: readonly ItemResult[]) => boolean;
}

const hasRunOut = (results: readonly ItemResult[], of: string): boolean =>
  results.some(({ cause }) => cause === of);

/** Whether an item with several attempts has another value than the others. */
const wasRaised = (
  results: readonly ItemResult[],
  key: 'memoryPerItemBytes' | 'timeoutMs',
): boolean =>
  results.some(({ attempts }) => (attempts ?? 0) > 1) &&
  new Set(results.flatMap((result) => result[key] ?? [])).size > 1;

/** How the last attempt failed, and what it had. They yield like the usage, and follow it. */
const ATTEMPT_COLUMNS: readonly AttemptColumn[] = [
  {
    name: 'cause',
    value: ({ cause }) => cause,
    isTelling: (results) => hasRunOut(results, 'memory') || hasRunOut(results, 'timeout'),
  },
  {
    name: 'memory-per-item',
    value: ({ memoryPerItemBytes }) => memoryPerItemBytes,
    shown: ({ memoryPerItemBytes: bytes }) => (bytes === null ? '' : sizeText(bytes)),
    isTelling: (results) =>
      hasRunOut(results, 'memory') || wasRaised(results, 'memoryPerItemBytes'),
  },
  {
    name: 'timeout',
    value: ({ timeoutMs }) => (timeoutMs === null ? null : timeoutMs / 1000),
    shown: ({ timeoutMs }) => (timeoutMs === null ? '' : timeText(timeoutMs)),
    isTelling: (results) => hasRunOut(results, 'timeout') || wasRaised(results, 'timeoutMs'),
  },
];

/** They yield like the usage. By default they appear only if a row is not up to date. */
const STATE_COLUMNS: readonly Column[] = [
  {
    name: 'state',
    value: ({ status, state }) => state ?? (status === 'done' ? 'up-to-date' : null),
  },
  { name: 'state-reason', value: ({ stateReason }) => stateReason ?? null },
];

/** What decides the further columns of a terminal, for `samplesOf`. */
export const terminalTraitsOf = (result: ItemResult): string[] => [
  `cause ${result.cause}`,
  `memory ${result.memoryPerItemBytes}`,
  `timeout ${result.timeoutMs}`,
  `retried ${(result.attempts ?? 0) > 1}`,
  `busy ${(result.cpuMs ?? 0) >= CPU_MS_SHOWN_MIN}`,
];

/** Limits the message about an unknown column. */
const FIELDS_NAMED_MAX = 50;
const TABLE_COLUMNS = ['input', 'status', 'exit', 'duration', 'last'];
const DATA_COLUMNS = [
  'status',
  'exit',
  'signal',
  'duration',
  'attempts',
  'host',
  'worker',
  'start',
  'last',
  'reason',
];

/** Whether `--columns` names anything that may be a field. */
export const mayNameField = (wanted: string | undefined): boolean => {
  const ours = new Set([...fixedColumns(() => null), ...YIELDING_COLUMNS].map(({ name }) => name));
  return wanted?.split(',').some((name) => !ours.has(name)) === true;
};

/**
 * The columns of fields, by `.name`. That is also the heading if another column has the plain name,
 * or if the name looks like the second spelling of a column.
 */
const fieldColumns = (
  names: readonly string[],
  isTaken: (name: string) => boolean,
): Map<string, Column> => {
  // Cells are read row by row, and a row may have thousands of fields.
  let row: { result: ItemResult; fields: Map<string, ResultField> } | undefined;
  const fieldOf = (result: ItemResult, name: string): Cell => {
    if (row?.result !== result)
      row = { result, fields: new Map(result.fields?.map((field) => [field.name, field])) };
    return row.fields.get(name) ?? null;
  };
  return new Map(
    names.map((name) => [
      `.${name}`,
      {
        name: isTaken(name) || /^$|^[.{]/.test(name) ? `.${name}` : name,
        value: (result) => fieldOf(result, name),
      },
    ]),
  );
};

type Columns = ReadonlyMap<string, Column>;

const unknownColumn = (
  name: string,
  [fixed, parameters, fields]: [Columns, Columns, Columns],
): FlockstepError => {
  const known = [
    ...fixed.keys(),
    ...[...parameters.values(), ...[...fields.values()].slice(0, FIELDS_NAMED_MAX)].map((each) =>
      printable(each.name),
    ),
  ];
  return new FlockstepError(
    'E_USAGE',
    `--columns: there is no ${JSON.stringify(name)} among ${known.join(', ')}`,
  );
};

/**
 * `results` are the rows, or their samples. `wanted` is the value of `--columns`. Throws E_USAGE for an
 * unknown name.
 */
export const columnsOf = (
  results: readonly ItemResult[],
  about: {
    readonly wanted: string | undefined;
    readonly isForPeople: boolean;
    readonly isTerminal?: boolean;
    readonly recordOf: Records;
    readonly fieldNames?: readonly string[];
    /** Appends the fields that are not among the columns yet. */
    readonly hasAllFields?: boolean;
  },
): Column[] => {
  const fixed = new Map(fixedColumns(about.recordOf).map((column) => [column.name, column]));
  const parameters = new Map<string, Column>();
  for (const { name } of results.flatMap((result) => result.parameters))
    if (name !== '#' && !parameters.has(name))
      parameters.set(name, parameter(name, fixed.has(name) ? `{${name}}` : name));
  const nameOf = (name: string): string => (parameters.has(name) ? `(${name})` : name);
  for (const column of YIELDING_COLUMNS)
    fixed.set(nameOf(column.name), { ...column, name: nameOf(column.name) });
  const fields = fieldColumns(
    about.fieldNames ?? [],
    (name) => fixed.has(name) || parameters.has(name),
  );
  const yielding = <C extends Column>(column: C): C => {
    const isTaken = parameters.has(column.name) || fields.has(`.${column.name}`);
    return isTaken ? { ...column, name: `(${column.name})` } : column;
  };
  const [usage, attempt] = [USAGE_COLUMNS.map(yielding), ATTEMPT_COLUMNS.map(yielding)];
  const states = STATE_COLUMNS.map(yielding);
  const state = results.some((result) => result.state !== undefined) ? states : [];
  for (const column of [...usage, ...attempt, ...states]) fixed.set(column.name, column);
  const withFields = (columns: Column[]): Column[] =>
    about.hasAllFields === true
      ? [...columns, ...[...fields.values()].filter((field) => !columns.includes(field))]
      : columns;
  const columnOf = (name: string): Column => {
    const braced = /^\{(.+)\}$/.exec(name)?.[1] ?? '';
    const column =
      fixed.get(name) ??
      parameters.get(name) ??
      parameters.get(braced) ??
      fields.get(name) ??
      fields.get(`.${name}`);
    if (column !== undefined) return column;
    if (results.length === 0) return parameter(name);
    throw unknownColumn(name, [fixed, parameters, fields]);
  };
  if (about.wanted !== undefined) return withFields(about.wanted.split(',').map(columnOf));
  const current = columnOf(nameOf('current'));
  if (about.isForPeople) {
    // Lines without a heading keep their five columns, because scripts cut them by number.
    const isMarked = about.isTerminal === true && results.some((result) => !result.current);
    const columns = TABLE_COLUMNS.map(columnOf).toSpliced(2, 0, ...(isMarked ? [current] : []));
    const hasUsage =
      about.isTerminal === true && results.some(({ cpuMs }) => (cpuMs ?? 0) >= CPU_MS_SHOWN_MIN);
    const telling = attempt.filter((it) => about.isTerminal === true && it.isTelling(results));
    return [
      ...withFields(columns),
      ...(hasUsage ? usage : []),
      ...telling,
      ...(about.isTerminal === true ? state : []),
    ];
  }
  const data = [columnOf('input'), ...parameters.values(), ...DATA_COLUMNS.map(columnOf), current];
  return [...withFields(data), ...usage, ...attempt, ...state];
};
