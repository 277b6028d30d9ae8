/**
 * Selects the columns that `results` prints. There are three kinds: built-in columns
 * (display/text/result-columns.ts), the items' parameters, and the fields of a JSON object in a
 * command's last line of output.
 *
 * Guarantee: all columns have different headings, and `--columns` finds each by its heading. It
 * also accepts `(name)` for a built-in column, `{name}` for a parameter and `.name` for a field.
 */
import { refuseUsage } from '../../../base/errors/errors.ts';
import { printable } from '../../../base/strings/words.ts';
import { headingsOf } from '../../../display/text/headings.ts';
import {
  BUILT_IN_COLUMNS,
  LAST_BEFORE_FIELDS,
  LAST_BEFORE_PARAMETERS,
  parameterOf,
  type BuiltInColumn,
  type Cell,
  type StoredData,
  type ColumnVisibility,
} from '../../../display/text/result-columns.ts';
import type { ItemResult, ResultField } from '../../../jobs/reader/results/item-result.ts';

export interface ResultColumn<Row = ItemResult> extends Pick<BuiltInColumn, 'reads'> {
  /** The heading. */
  readonly name: string;
  readonly value: (result: Row) => Cell;
  /** The text in the terminal table, if it differs from `value`. */
  readonly shown?: (result: Row) => string;
  /** The name of the JSON field, if `--fields` added this column. */
  readonly addedField?: string;
}

/** The maximum number of fields listed in the error message for an unknown column. */
const FIELDS_NAMED_MAX = 50;

/**
 * The built-in column that a name in `--columns` refers to. This does not check whether a parameter
 * or field takes precedence.
 */
export const builtInNamed = (word: string): BuiltInColumn | undefined =>
  BUILT_IN_COLUMNS.find(({ name }) => word === name || word === `(${name})`);

/**
 * Determines which optional data must be read to fill the columns in `wanted`, the value of
 * `--columns`. Any name may refer to a JSON field, unless a built-in column always keeps that name.
 * The fields are parsed from the last lines, so they need those too.
 */
export const dataNeededFor = (
  wanted: string | undefined,
): { fields: boolean; lastLines: boolean } => {
  const named = wanted?.split(',').map(builtInNamed);
  const fields = named?.some((column) => column?.keepsName !== true) ?? false;
  const lastLines = named?.some((column) => column?.reads === 'last-line') ?? true;
  return { fields, lastLines: fields || lastLines };
};

interface ColumnRequest {
  /** The value of `--columns`. */
  readonly wanted: string | undefined;
  /** True for the terminal table and tab-separated lines, and false for CSV and JSON Lines. */
  readonly isForPeople: boolean;
  /** All rows, if they are shown in a terminal. */
  readonly terminalRows?: Iterable<ItemResult>;
  readonly stored: StoredData;
  /** The names of the JSON fields found in the items' last lines. */
  readonly fieldNames?: readonly string[];
  /** Whether to append all fields that are not already selected. */
  readonly hasAllFields?: boolean;
}

/**
 * The columns of a job, grouped by kind and keyed by name. If names collide, a column's heading may
 * differ from its name, as in `(timeout)`.
 */
type AvailableColumns = Readonly<
  Record<'builtIn' | 'parameters' | 'fields', ReadonlyMap<string, ResultColumn>>
>;

const parameterColumn = (name: string, heading = name): ResultColumn => ({
  name: heading,
  value: (result) => parameterOf(result, name),
});

const fieldColumns = (headings: ReadonlyMap<string, string>): Map<string, ResultColumn> => {
  // Cache the current row's fields in a map, because cells are read row by row, and a row may have
  // thousands of fields.
  let row: { result: ItemResult; fields: Map<string, ResultField> } | undefined;
  const fieldOf = (result: ItemResult, name: string): Cell => {
    if (row?.result !== result)
      row = { result, fields: new Map(result.fields?.map((field) => [field.name, field])) };
    return row.fields.get(name) ?? null;
  };
  return new Map(
    [...headings].map(([name, heading]) => [
      name,
      { name: heading, value: (result) => fieldOf(result, name) },
    ]),
  );
};

const availableColumnsOf = (
  samples: readonly ItemResult[],
  { stored, fieldNames = [] }: ColumnRequest,
): AvailableColumns => {
  const parameters = new Set(samples.flatMap((row) => row.parameters.map(({ name }) => name)));
  parameters.delete('#');
  const builtIn = new Map(
    BUILT_IN_COLUMNS.map((column): [string, ResultColumn] => {
      const { name, keepsName = false } = column;
      const isRenamed = !keepsName && (parameters.has(name) || fieldNames.includes(name));
      const value = (row: ItemResult): Cell => column.value(row, stored);
      return [name, { ...column, name: isRenamed ? `(${name})` : name, value }];
    }),
  );
  const taken = [...builtIn.values()].map(({ name }) => name);
  const headings = headingsOf(taken, parameters, fieldNames);
  return {
    builtIn,
    parameters: new Map(
      [...headings.parameters].map(([name, heading]) => [name, parameterColumn(name, heading)]),
    ),
    fields: fieldColumns(headings.fields),
  };
};

const columnNamed = (word: string, available: AvailableColumns): ResultColumn | undefined => {
  const { builtIn, parameters, fields } = available;
  const lookUpByPattern = (
    form: RegExp,
    columns: ReadonlyMap<string, ResultColumn>,
  ): ResultColumn | undefined => {
    const name = form.exec(word)?.[1];
    return name === undefined ? undefined : columns.get(name);
  };
  const all = [...builtIn.values(), ...parameters.values(), ...fields.values()];
  return (
    all.find(({ name }) => name === word) ??
    lookUpByPattern(/^\((.+)\)$/s, builtIn) ??
    lookUpByPattern(/^\{(.+)\}$/s, parameters) ??
    lookUpByPattern(/^\.(.*)$/s, fields) ??
    fields.get(word)
  );
};

const refuseUnknown = (word: string, { builtIn, parameters, fields }: AvailableColumns): never => {
  const known = [
    ...builtIn.values(),
    ...parameters.values(),
    ...[...fields.values()].slice(0, FIELDS_NAMED_MAX),
  ].map(({ name }) => printable(name));
  refuseUsage(
    `--columns: unknown column ${JSON.stringify(word)}; available columns: ${known.join(', ')}`,
  );
};

/** The built-in columns to show for these rows. Iterates over the rows once. */
const visibleBuiltInColumns = (
  rows: Iterable<ItemResult>,
  form: 'inTable' | 'inData',
): BuiltInColumn[] => {
  const undecided = new Map<BuiltInColumn, ReturnType<Exclude<ColumnVisibility, 'always'>>>();
  for (const column of BUILT_IN_COLUMNS) {
    const when = column[form];
    if (typeof when === 'function') undecided.set(column, when());
  }
  for (const row of rows)
    for (const [column, holdsFor] of undecided) if (holdsFor(row)) undecided.delete(column);
  return BUILT_IN_COLUMNS.filter((column) => column[form] !== undefined && !undecided.has(column));
};

const positionOf = (name: string): number => BUILT_IN_COLUMNS.findIndex((it) => it.name === name);

const addedFields = (
  fields: AvailableColumns['fields'],
  named: readonly ResultColumn[] = [],
): ResultColumn[] =>
  [...fields].flatMap(([addedField, column]) =>
    named.includes(column) ? [] : { ...column, addedField },
  );

const defaultColumns = (
  samples: readonly ItemResult[],
  { isForPeople, terminalRows = [], hasAllFields = false }: ColumnRequest,
  { builtIn, parameters, fields }: AvailableColumns,
): ResultColumn[] => {
  const shown = isForPeople
    ? visibleBuiltInColumns(terminalRows, 'inTable')
    : visibleBuiltInColumns(samples, 'inData');
  const placed = shown.map(({ name, follows }) => ({
    place: positionOf(isForPeople ? (follows ?? name) : name),
    columns: [builtIn.get(name) as ResultColumn],
  }));
  if (!isForPeople)
    placed.push({ place: positionOf(LAST_BEFORE_PARAMETERS), columns: [...parameters.values()] });
  if (hasAllFields)
    placed.push({ place: positionOf(LAST_BEFORE_FIELDS), columns: addedFields(fields) });
  // Some entries share the `place` of the column that they should follow. They come later in
  // `placed`, and the sort is stable, so they end up right after that column.
  return placed.sort((a, b) => a.place - b.place).flatMap(({ columns }) => columns);
};

/**
 * Warns when a name in `--columns` selects a built-in column, but the job also has a parameter or
 * field with that name.
 */
export const duplicateNameNotices = (
  samples: readonly ItemResult[],
  request: ColumnRequest,
): string[] => {
  const { parameters, fields } = availableColumnsOf(samples, request);
  const words = request.wanted?.split(',') ?? [];
  const reserved = BUILT_IN_COLUMNS.filter(
    ({ name, keepsName }) => keepsName && words.includes(name),
  );
  return reserved.flatMap(({ name }) => {
    const others = [
      ...(parameters.has(name) ? [`{${name}}`] : []),
      ...(fields.has(name) && !request.hasAllFields ? [`.${name}`] : []),
    ];
    if (others.length === 0 || others.some((other) => words.includes(other))) return [];
    return `--columns: ${name} is a built-in column; for your own column with that name, use ${others.join(' or ')}`;
  });
};

/**
 * Selects the columns to print. `samples` may be all rows or a representative subset. Throws
 * E_USAGE for an unknown name.
 */
export const selectColumns = (
  samples: readonly ItemResult[],
  request: ColumnRequest,
): ResultColumn[] => {
  const available = availableColumnsOf(samples, request);
  if (request.wanted === undefined) return defaultColumns(samples, request, available);
  const named = request.wanted.split(',').map(
    (word) =>
      columnNamed(word, available) ??
      // If there are no rows yet, accept any name, because it may be a parameter or field of future
      // results.
      (samples.length === 0 ? parameterColumn(word) : refuseUnknown(word, available)),
  );
  return request.hasAllFields === true
    ? [...named, ...addedFields(available.fields, named)]
    : named;
};
