/** Loads and validates the lines, table rows or combinations that become items. */
import { refuseUsage } from '../../../base/errors/errors.ts';
import { Combinations, type ValueSource } from '../../../base/records/items/combinations.ts';
import { suspectPlaceholders } from '../../../runner/template/expansion.ts';
import { positionBeyond } from '../../../runner/template/foreign-placeholders.ts';
import { FILE_COLUMN, VALUES_BYTES_MAX } from '../../../base/records/items/values.ts';
import {
  columnsFromHeader,
  assignColumnNames,
  productOf,
  type ValueColumn,
  type ValueGroup,
} from './groups.ts';
import type { ItemNeeds } from '../../../base/records/items/needs.ts';
import type { ValueEntry, ValueLine, LoadedValues } from './loaded.ts';
import { COLUMNS_MAX } from './rows.ts';
import { BINARY_TABLE_MESSAGE, readTable, type TableOptions, type InputTableRow } from './table.ts';
import {
  ITEMS_MAX,
  decode,
  readBytes,
  displayNameOf,
  normalizeNewlines,
  type SourceAccess,
} from './text.ts';
import { isWorkbook } from './workbook.ts';
import { isDefiniteFailure } from '../../../base/errors/expected-failures.ts';

type TableSpec = { readonly kind: 'table'; readonly file: string } & TableOptions;

/** Where the values come from, as given by the input options. */
export type ValuesSpec =
  /** One item per line. With `endsWithNul`, lines end with a NUL character. */
  | { readonly kind: 'lines'; readonly file: string; readonly endsWithNul: boolean }
  | TableSpec
  | {
      readonly kind: 'combinations';
      readonly sources: readonly ValueSource[];
      readonly endsWithNul: boolean;
      /**
       * If set, the first value of each source is its column name. A source is one list of values,
       * such as the words that follow one `:::`.
       */
      readonly hasHeader?: true;
      /** A table whose rows are each combined with the sources. */
      readonly table?: TableSpec;
      /**
       * 'files' if the sources are combined with the files of `--input`; 'lines' if the first
       * source comes from `--each-line`.
       */
      readonly multiplies?: 'files' | 'lines';
    };

type CombinationsSpec = Extract<ValuesSpec, { kind: 'combinations' }>;

/** The files that a spec names. '-' is standard input. */
export const filesOf = (spec: ValuesSpec): string[] =>
  spec.kind === 'combinations'
    ? [
        ...(spec.table ? [spec.table.file] : []),
        ...spec.sources.flatMap(({ from }) => ('file' in from ? [from.file] : [])),
      ]
    : [spec.file];

/** Returns a copy of the spec with `replace` applied to each file path. */
export const withFiles = (values: ValuesSpec, replace: (path: string) => string): ValuesSpec => {
  if (values.kind !== 'combinations') return { ...values, file: replace(values.file) };
  const sources = values.sources.map((source) =>
    'file' in source.from ? { ...source, from: { file: replace(source.from.file) } } : source,
  );
  const { table } = values;
  return { ...values, sources, ...(table && { table: { ...table, file: replace(table.file) } }) };
};

/** The command whose placeholders are checked against the columns. */
export interface Placeholders {
  readonly command: readonly string[];
  /** The placeholder names that `--with` defines. */
  readonly shared?: readonly string[];
  /**
   * True if the items get additional columns from an upstream job, or from the calls of a Python
   * executor.
   */
  readonly hasOtherColumns?: boolean;
}

export const NO_LOADED_VALUES: LoadedValues = {
  columns: [],
  entries: () => [],
  isDistinct: true,
  description: [],
  remarks: [],
};

const BINARY_LINES_MESSAGE =
  'the file is binary, or UTF-16 without a byte order mark; convert it to UTF-8, ' +
  'or pass --null if its values are separated by NUL characters';

/**
 * The non-empty lines with their numbers. Trailing whitespace is dropped unless lines end with NUL.
 */
function* linesOf(whole: string, endsWithNul: boolean): Generator<ValueLine> {
  for (let start = 0, line = 1; start < whole.length; line++) {
    const found = whole.indexOf(endsWithNul ? '\0' : '\n', start);
    const end = found < 0 ? whole.length : found;
    const text = endsWithNul ? whole.slice(start, end) : whole.slice(start, end).trimEnd();
    if (text !== '') yield { line, text };
    start = end + 1;
  }
}

/**
 * Reads a file and splits it into lines lazily, because an object per line would take many times
 * the memory of the text.
 */
const readLines = async (
  file: string,
  endsWithNul: boolean,
  access: SourceAccess,
): Promise<{ lines: () => Iterable<ValueLine>; isGuessed: boolean }> => {
  const bytes = await readBytes(file, { endsWithNul, whyNoNul: BINARY_LINES_MESSAGE, ...access });
  const { text, isGuessed } = await decode(bytes, displayNameOf(file));
  if (!endsWithNul && text.includes('\0'))
    refuseUsage(`${displayNameOf(file)}: ${BINARY_LINES_MESSAGE}`);
  const whole = endsWithNul ? text : normalizeNewlines(text);
  return { lines: () => linesOf(whole, endsWithNul), isGuessed };
};

/** Returns why the values are too large for one item, or null if they fit. */
const describeInvalidItem = (values: readonly string[]): string | null => {
  const bytes = values.reduce((sum, value) => sum + Buffer.byteLength(value) + 1, -1);
  return bytes > VALUES_BYTES_MAX
    ? `is too long (${bytes} bytes; the limit is ${VALUES_BYTES_MAX}). Pass large values in files`
    : null;
};

const describeInvalidRow = (
  columns: readonly string[],
  cells: readonly string[],
): string | null => {
  const at = cells.findIndex((cell) => cell.includes('\0'));
  return at < 0 ? describeInvalidItem(cells) : `has a NUL character in the column "${columns[at]}"`;
};

const encodingNotice = (file: string): string =>
  `${displayNameOf(file)} is not UTF-8: it was read as Windows-1252`;

/**
 * Whether all lines are distinct. If so, each line can serve as its item's name, and the code that
 * adds the items need not remember every name to detect duplicates. That lowers the peak memory
 * use, because the ledger is also growing while the items are added.
 */
const areDistinct = (lines: Iterable<ValueLine>): boolean => {
  const seen = new Set<string>();
  for (const { text } of lines) if (seen.size === seen.add(text).size) return false;
  return true;
};

const loadLines = async (
  { file, endsWithNul }: Extract<ValuesSpec, { kind: 'lines' }>,
  placeholders: Placeholders,
  access: SourceAccess,
): Promise<LoadedValues> => {
  const { lines, isGuessed } = await readLines(file, endsWithNul, access);
  return {
    columns: ['1'],
    *entries() {
      for (const { line, text } of lines()) {
        const why = describeInvalidItem([text]);
        yield why === null ? { values: [text], line } : { line, why };
      }
    },
    isDistinct: areDistinct(lines()),
    description: isGuessed ? [encodingNotice(file)] : [],
    remarks: checkNumberedPlaceholders(placeholders, ['1']),
  };
};

/** Normalizes a column name so that spellings such as `Sample ID` and `sample_id` are equal. */
const normalizeName = (name: string): string =>
  name
    .normalize()
    .toLowerCase()
    .replaceAll(/[\s_-]/g, '');

/**
 * The placeholders of the command that name no column. Throws E_USAGE if a placeholder is
 * ambiguous, or is a misspelled column name.
 */
const findUnknownPlaceholders = (
  { command, shared = [], hasOtherColumns }: Placeholders,
  columns: readonly string[],
): string[] => {
  const { unknown, hidden } = suspectPlaceholders(command, [...columns, ...shared]);
  for (const placeholder of hidden)
    refuseUsage(
      `{${placeholder}} is both a built-in placeholder and a column name: rename the column`,
    );
  if (hasOtherColumns === true) return [];
  for (const placeholder of unknown) {
    const meant = columns.find((name) => normalizeName(name) === normalizeName(placeholder));
    if (meant === undefined) continue;
    const looksEqual = meant.normalize() === placeholder.normalize();
    refuseUsage(
      `the command uses {${placeholder}}, but the column's placeholder is {${meant}}` +
        (looksEqual ? ', whose accents are encoded differently; copy it from this message' : ''),
    );
  }
  return unknown;
};

const unknownColumnNotice = (word: string): string =>
  `no column is called "${word}", so {${word}} is not replaced`;

/** Returns a notice for each placeholder of the command that names no column. */
const checkPlaceholders = (placeholders: Placeholders, columns: readonly string[]): string[] => {
  return findUnknownPlaceholders(placeholders, columns).map((placeholder) => {
    const notice = unknownColumnNotice(placeholder);
    // For a positional placeholder such as {2}, suggest the column's name. Positions are not
    // supported in a table with a header. A row remains the same item when its columns are
    // reordered, so {2} could get a different value without the row running again.
    const name = columns[Number.parseInt(placeholder, 10) - 1];
    return name === undefined
      ? notice
      : `${notice}. The column in that position is "${name}"; write {${name}}, ` +
          'or pass --no-header if the first line is data';
  });
};

/**
 * Like `checkPlaceholders`, for numbered columns. Numeric placeholders are skipped, because they
 * are checked when the command line is parsed.
 */
const checkNumberedPlaceholders = (
  placeholders: Placeholders,
  columns: readonly string[],
): string[] =>
  findUnknownPlaceholders(placeholders, columns)
    .filter((word) => !/^\d/.test(word))
    .map(
      (word) =>
        `${unknownColumnNotice(word)}; pass "--header :" to use the first value as the column name`,
    );

const ROWS_PER_BUFFER = 1024;

/**
 * Validates a table's rows, and returns a function that iterates over the resulting entries. They
 * are stored as JSON in buffers, because as objects on the JavaScript heap they would take several
 * times the memory.
 */
const entriesOf = (
  columns: readonly string[],
  rows: readonly InputTableRow[],
): LoadedValues['entries'] => {
  const buffers: Buffer[] = [];
  for (let first = 0; first < rows.length; first += ROWS_PER_BUFFER) {
    const entries = rows
      .slice(first, first + ROWS_PER_BUFFER)
      .map(({ line, cells, beside }): ValueEntry => {
        if (typeof cells === 'string') return { line, why: cells };
        const why =
          beside === undefined
            ? describeInvalidRow(columns, cells)
            : describeInvalidRow(
                [...columns, ...beside.map(({ name }) => name)],
                [...cells, ...beside.map(({ value }) => value)],
              );
        return why === null ? { values: cells, line, ...(beside && { beside }) } : { line, why };
      });
    buffers.push(Buffer.from(JSON.stringify(entries)));
  }
  return function* () {
    for (const text of buffers) yield* JSON.parse(text.toString()) as ValueEntry[];
  };
};

/**
 * `isMultiplied` means that the rows will be combined with `:::` values. The command's placeholders
 * are then not checked here, because they may refer to those values.
 */
const loadTable = async (
  { file, ...options }: TableSpec,
  placeholders: Placeholders,
  access: SourceAccess,
  isMultiplied = false,
): Promise<LoadedValues> => {
  const reading = {
    endsWithNul: false,
    whyNoNul: BINARY_TABLE_MESSAGE,
    isBinaryFormat: isWorkbook,
  };
  const bytes = await readBytes(file, { ...reading, ...access });
  if (access.signal?.aborted === true) return NO_LOADED_VALUES;
  const decoded = isWorkbook(bytes) ? null : await decode(bytes, displayNameOf(file));
  try {
    const { columns, rows, description, remarks } = await readTable(
      decoded?.text ?? bytes,
      { ...options, isMultiplied },
      placeholders.command,
    );
    return {
      columns,
      entries: entriesOf(columns, rows),
      isDistinct: false,
      description: [
        ...(decoded?.isGuessed === true ? [encodingNotice(file)] : []),
        `columns of ${displayNameOf(file)}: ${columns.join(', ')}`,
        ...description.map((text) => `${displayNameOf(file)}: ${text}`),
      ],
      remarks: [
        ...remarks.map((text) => `${displayNameOf(file)}: ${text}`),
        ...(isMultiplied ? [] : checkPlaceholders(placeholders, columns)),
      ],
    };
  } catch (error) {
    if (!isDefiniteFailure(error)) throw error;
    return refuseUsage(`${displayNameOf(file)}: ${error.message}`);
  }
};

/**
 * Checks two linked sources, whose values are paired in order. Empty lines are skipped, so an empty
 * line in only one source would shift all later pairs; that throws E_USAGE. Returns a notice if the
 * sources differ in length. `headerLineCount` is the number of header lines in each: 0 or 1.
 */
const checkLinked = (one: ValueGroup, other: ValueGroup, headerLineCount: number): string[] => {
  for (const [at, { line }] of one.lines.entries()) {
    const otherLine = other.lines[at]?.line ?? line;
    if (otherLine === line) continue;
    const [empty, full] = line > otherLine ? [one, other] : [other, one];
    refuseUsage(
      `${empty.name}: line ${Math.min(line, otherLine)} is empty, but ${full.name}, which is ` +
        'paired with it, has a value on that line; fill in the empty line or remove it',
    );
  }
  if (one.lines.length === other.lines.length) return [];
  return [
    `${one.name} has ${one.lines.length - headerLineCount} values, but ${other.name}, ` +
      `which is paired with it, has ${other.lines.length - headerLineCount}; ` +
      'the unpaired values are skipped',
  ];
};

/**
 * If `isLinked`, the values are paired in order with those of the previous column, instead of being
 * combined with each of them.
 */
type LinkedColumn = ValueColumn & { readonly isLinked: boolean };

/** Reads the sources. Each yields one group of columns: several if its header names several. */
const readGroups = async (
  { sources, endsWithNul, hasHeader }: CombinationsSpec,
  access: SourceAccess,
): Promise<{ groups: LinkedColumn[][]; description: string[]; remarks: string[] }> => {
  const description: string[] = [];
  const remarks: string[] = [];
  const groups: LinkedColumn[][] = [];
  let previous: ValueGroup | null = null;
  for (const { isLinked, from } of sources) {
    let group: ValueGroup;
    if ('file' in from) {
      const { lines, isGuessed } = await readLines(from.file, endsWithNul, access);
      if (isGuessed) description.push(encodingNotice(from.file));
      group = { name: displayNameOf(from.file), lines: [...lines()] };
    } else {
      const lines = from.words.map((text, at) => ({ line: at + 1, text }));
      const ordinal = ['first', 'second', 'third', 'fourth'][groups.length];
      group = { name: ordinal ? `the ${ordinal} list` : `list ${groups.length + 1}`, lines };
    }
    if (access.signal?.aborted === true && group.lines.length === 0)
      return { groups: [], description, remarks };
    if (isLinked && previous !== null)
      remarks.push(...checkLinked(previous, group, hasHeader ? 1 : 0));
    previous = group;
    const columns = hasHeader
      ? columnsFromHeader(group, 'file' in from)
      : [{ name: null, values: group.lines.map(({ text }) => text) }];
    groups.push(columns.map((column, at) => ({ ...column, isLinked: isLinked || at > 0 })));
  }
  return { groups, description, remarks };
};

/**
 * Builds all combinations of the columns' values. `tableRowCount` is the number of table rows by
 * which they will later be multiplied, and is used only to check the item limit.
 */
const combine = (
  loaded: readonly LinkedColumn[],
  tableRowCount: number,
): Pick<LoadedValues, 'entries' | 'isDistinct'> => {
  const longest = loaded.map(({ values }) =>
    values.reduce(
      (most, value) => (Buffer.byteLength(value) > Buffer.byteLength(most) ? value : most),
      '',
    ),
  );
  const why = describeInvalidItem(longest);
  if (why !== null) refuseUsage(`the longest combination of values ${why}`);
  const combinations = new Combinations(loaded);
  const { size } = combinations;
  if (size * tableRowCount > ITEMS_MAX)
    refuseUsage(
      `the inputs form ${size * tableRowCount} combinations, but the limit is ${ITEMS_MAX}`,
    );
  return {
    *entries() {
      for (let at = 0; at < size; at += 1) yield { values: combinations.at(at) };
    },
    // If no value is repeated, empty or contains a space, joining the values gives each combination
    // a distinct name.
    isDistinct: loaded.every(
      ({ values }) =>
        new Set(values).size === values.length && !values.some((value) => /^$| /.test(value)),
    ),
  };
};

/**
 * Checks the command's placeholders against all columns of the combinations. Returns notices, or
 * throws E_USAGE.
 */
const checkCombinedColumns = (
  { hasHeader, table }: CombinationsSpec,
  placeholders: Placeholders,
  columns: readonly string[],
): string[] => {
  if (columns.length > COLUMNS_MAX)
    refuseUsage(`the inputs have ${columns.length} columns, but the limit is ${COLUMNS_MAX}`);
  if ((hasHeader ?? table) === undefined) return checkNumberedPlaceholders(placeholders, columns);
  const numbered = columns.filter((name, at) => name === `${at + 1}`).length;
  const position = hasHeader && positionBeyond(placeholders.command, numbered);
  if (position !== undefined && placeholders.hasOtherColumns !== true)
    refuseUsage(`the command uses ${position}, but the columns are called ${columns.join(', ')}`);
  return findUnknownPlaceholders(placeholders, columns).map(unknownColumnNotice);
};

/**
 * Throws E_USAGE for a command such as `{seed} ::: seed 1 2`, where the user forgot `--header :`
 * and the placeholder would never be replaced.
 */
const rejectMissingHeaderOption = (
  unknown: readonly string[],
  loaded: readonly ValueColumn[],
): void => {
  const name = unknown.find((word) => loaded.some(({ values }) => values[0] === word));
  if (name !== undefined && !/^\d/.test(name))
    refuseUsage(
      `the command uses {${name}}, but no column has that name; ` +
        `pass "--header :" to use the first value, "${name}", as the column name`,
    );
};

const loadCombinations = async (
  spec: CombinationsSpec,
  placeholders: Placeholders,
  access: SourceAccess,
): Promise<LoadedValues> => {
  const { groups, description, remarks } = await readGroups(spec, access);
  const loaded = groups.flat();
  const table = spec.table && (await loadTable(spec.table, placeholders, access, true));
  if (groups.length === 0 || table === NO_LOADED_VALUES) return NO_LOADED_VALUES;
  const before = table?.columns ?? (spec.multiplies === 'files' ? [FILE_COLUMN] : []);
  const names = assignColumnNames(before, loaded);
  const rows = table === undefined ? 1 : Array.from(table.entries(), () => null).length;
  const combined = { ...combine(loaded, rows), columns: names, description, remarks };
  // With input files, `{rel}` is a valid placeholder too.
  const shared = [...(placeholders.shared ?? []), ...(spec.multiplies === 'files' ? ['rel'] : [])];
  const columns = [...before, ...names];
  const notices = checkCombinedColumns(spec, { ...placeholders, shared }, columns);
  // If `:::` is the only input, a forgotten `--header :` causes a notice instead of an error, so
  // that existing scripts keep their exit status.
  if (spec.hasHeader === undefined && (table ?? spec.multiplies) !== undefined)
    rejectMissingHeaderOption(
      findUnknownPlaceholders({ ...placeholders, shared }, columns),
      loaded,
    );
  const added = spec.multiplies === 'lines' ? names.slice(groups[0]?.length) : names;
  const isOnlyInput =
    (table ?? spec.multiplies) === undefined && placeholders.hasOtherColumns !== true;
  return {
    ...combined,
    ...(!isOnlyInput && { added }),
    ...(table && {
      columns,
      entries: () => productOf(table, combined, describeInvalidItem),
      isDistinct: false,
    }),
    description: [...(table?.description ?? []), ...description],
    remarks: [...(table?.remarks ?? []), ...remarks, ...notices],
  };
};

export const loadValues = (
  spec: ValuesSpec,
  placeholders: Placeholders,
  access: SourceAccess,
): Promise<LoadedValues> => {
  if (spec.kind === 'lines') return loadLines(spec, placeholders, access);
  return spec.kind === 'table'
    ? loadTable(spec, placeholders, access)
    : loadCombinations(spec, placeholders, access);
};

/**
 * Validates the per-item resource requirements, which are read from the items' values. Throws
 * E_USAGE for the first invalid item, and otherwise returns at most one notice.
 */
export const checkNeeds = (
  spec: ValuesSpec,
  { columns, entries }: LoadedValues,
  needs: ItemNeeds,
): string[] => {
  const path = spec.kind === 'combinations' ? spec.table?.file : spec.file;
  const file = path === undefined ? '' : `${displayNameOf(path)}: `;
  const cellsOf = (values: readonly string[]): Parameters<ItemNeeds['of']>[0] =>
    columns.map((name, at) => ({ name, value: values[at] ?? '' }));
  const blank = needs.of(cellsOf([]));
  if ('refusal' in blank && columns.length > 0)
    refuseUsage(`${file}${blank.refusal} among ${columns.join(', ')}`);
  const notices: string[] = [];
  for (const entry of entries()) {
    if (!('values' in entry)) continue;
    const cells = cellsOf(entry.values);
    const found = needs.of(cells);
    const line = entry.line === undefined ? '' : `line ${entry.line}: `;
    if ('refusal' in found) refuseUsage(`${file}${line}${found.refusal}`);
    const notice = notices.length === 0 ? needs.noticeOf?.(cells) : null;
    if (typeof notice === 'string') notices.push(`${file}${line}${notice}`);
  }
  return notices;
};
