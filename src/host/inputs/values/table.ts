/**
 * Reads tables as spreadsheets and programs save them: separated values, JSON Lines or .xlsx files.
 * Text cells keep their exact text and are never converted to numbers.
 *
 * Ambiguous input is refused with a one-line message that names the line. Skipping lines above the
 * header causes a notice.
 */
import { randomUUID } from 'node:crypto';
import { refuseUsage } from '../../../base/errors/errors.ts';
import type { Parameters } from '../../../base/records/items/item.ts';
import { nameByPosition, namesUsedBy } from '../../../runner/template/column-names.ts';
import { findHeader, isComment } from './header.ts';
import { checkNames, namedColumns, numberedColumns, extraValuesOf } from './headings.ts';
import { isEmpty, refuseLine as refuse, rowWidthOf, type RawRow } from './rows.ts';
import { findSection, isTitle, splitRoughly } from './sections.ts';
import { splitRows, type LineRange } from './separated.ts';
import { wellFormed, normalizeNewlines } from './text.ts';
import { readSheet } from './workbook.ts';
import { parseJson } from '../../../base/strings/json.ts';
import { plural } from '../../../base/strings/words.ts';
import { checkSpaces } from './spaces.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';

export interface TableOptions {
  /** The line number of the header, or 'none'. By default the header is detected. */
  readonly header?: number | 'none';
  /** The name or number of the worksheet to read (`--sheet`). */
  readonly sheet?: string;
  readonly skipsHiddenRows?: boolean;
  /**
   * True if the rows are combined with `:::` values, in which case `{1}` refers to those values.
   */
  readonly isMultiplied?: boolean;
}

export interface InputTableRow {
  /** The line of the file on which the row starts, counting from 1. */
  readonly line: number;
  /** One cell per column, or the reason why the row is refused. */
  readonly cells: readonly string[] | string;
  /** The values to the right of the last column. */
  readonly beside?: Parameters;
}

export interface InputTable {
  readonly columns: readonly string[];
  readonly rows: readonly InputTableRow[];
  /** Informational messages about how the table was read. */
  readonly description: readonly string[];
  /** Notices about likely mistakes. */
  readonly remarks: readonly string[];
}

export const BINARY_TABLE_MESSAGE = 'the file is binary; save the table as CSV or .xlsx';

/** Limits nesting, because JSON.stringify recurses once per level and could overflow the stack. */
const JSON_DEPTH_MAX = 2048;

/**
 * Returns notices about rows that will run although they may not be data: comments, repeated
 * headers and section titles.
 */
const oddRowNotices = (header: RawRow | undefined, rows: readonly RawRow[]): string[] => {
  // If every row starts with #, these are probably values such as #ff0000, so only # followed by a
  // space suggests a comment.
  const comment = rows.every(isComment)
    ? rows.find(({ cells: [first = ''] }) => /^\s*#+\s/.test(first))
    : rows.find(isComment);
  const names = header?.cells.join();
  const repeated = rows.find(
    ({ cells }) => cells[0] === header?.cells[0] && cells.join() === names,
  );
  const title = (header?.cells.length ?? 0) > 1 ? rows.find(isTitle) : undefined;
  return [
    ...(comment
      ? [`line ${comment.line} begins with #, but is treated as data; remove it if it is a comment`]
      : []),
    ...(repeated
      ? [
          `line ${repeated.line} repeats the header, but is treated as data; ` +
            'remove it unless it should run as an item',
        ]
      : []),
    ...(title
      ? [
          `line ${title.line} looks like a section title, but is treated as data; ` +
            'remove it unless it should run as an item',
        ]
      : []),
  ];
};

const unusualValueNotices = (rows: readonly InputTableRow[]): string[] => {
  const multiLineRow = rows.find(
    ({ cells }) => typeof cells !== 'string' && cells.some((cell) => /[\r\n]/.test(cell)),
  );
  const wide = rows.find(({ beside }) => beside !== undefined);
  return [
    ...(multiLineRow
      ? [
          `line ${multiLineRow.line} has a value with a line break, which is kept; ` +
            'if that is unintended, check for a stray quote',
        ]
      : []),
    ...(wide
      ? [
          `line ${wide.line} has a value to the right of the last column, which is kept as ` +
            `${wide.beside?.[0]?.name}; to use it in the command, name that column in the header`,
        ]
      : []),
  ];
};

/**
 * Throws if the command uses a column that only some rows have. In the other rows, the placeholder
 * would not be replaced.
 */
const refusePartialColumn = (rows: readonly InputTableRow[], command: readonly string[]): void => {
  const used = namesUsedBy({ command });
  for (const { line, beside } of rows) {
    const value = beside?.find(({ name }) => used.includes(name));
    if (value !== undefined)
      refuse(
        line,
        `the command uses "${value.name}", an extra column that this line has but the header ` +
          'does not; add the column to the header, so that every row has it',
      );
  }
};

const hiddenRowNotices = (rows: readonly RawRow[], areSkipped: boolean): string[] => {
  const [first, ...more] = rows.filter(({ isHidden }) => isHidden === true);
  if (first === undefined) return [];
  const isOne = more.length === 0;
  const which = isOne
    ? `line ${first.line} is hidden`
    : `${more.length + 1} rows are hidden (the first is line ${first.line})`;
  if (areSkipped) return [`${which}, and ${isOne ? 'was' : 'were'} skipped`];
  return [`${which}, but will still run; pass --skip-hidden-rows to omit ${isOne ? 'it' : 'them'}`];
};

/**
 * Counts the rows below the header that are still part of it, because a header cell is merged down
 * into them. An example is a second line that gives units. Returns 0 if the merged cell reaches the
 * table's last row: it is then a label beside the table, not a heading.
 */
const countMergedHeaderRows = (header: RawRow, below: readonly RawRow[]): number =>
  Math.max(
    0,
    below.findIndex(({ mergedFrom = Infinity }) => mergedFrom > header.line),
  );

/**
 * Builds a table from raw rows. `all` has no empty rows, and starts at `--header-line` if that was
 * given.
 */
const buildTable = (
  all: readonly RawRow[],
  { header: given, skipsHiddenRows = false, isMultiplied = false }: TableOptions,
  command: readonly string[],
): InputTable => {
  const [first] = all;
  if (typeof given === 'number' && first?.line !== given)
    refuse(given, '--header-line points to an empty line');
  if (first === undefined) return refuse(1, 'the table is empty');
  const at = given === undefined ? findHeader(all, command) : 0;
  const header = given === 'none' ? undefined : all[at];
  const mergedRowCount =
    header === undefined ? 0 : countMergedHeaderRows(header, all.slice(at + 1));
  const below = header === undefined ? all : all.slice(at + 1 + mergedRowCount);
  const dataRows = skipsHiddenRows ? below.filter(({ isHidden }) => isHidden !== true) : below;
  const { columns, remarks, isTrimmed } = header
    ? namedColumns(header, dataRows, isMultiplied, command)
    : numberedColumns(first, dataRows);
  const names = columns.map(({ name }) => name);
  const top = header ?? first;
  checkNames(names, top.line);
  const isHandTyped = isTrimmed || top.typedQuotes !== undefined;
  const width = (columns.at(-1)?.at ?? 0) + 1;
  const rows = dataRows.map((row): InputTableRow => {
    const { line, cells, typedQuotes } = row;
    const rowWidth = rowWidthOf(row);
    const beside = rowWidth > width ? extraValuesOf(row, top, width, names) : undefined;
    if (beside === null)
      return {
        line,
        cells: `has ${rowWidth} values, but line ${top.line} has only ${plural(width, 'column')}`,
      };
    if (!isHandTyped && cells.length === width && columns.length === width) return { line, cells };
    const valueAt = (index: number): string => {
      const cell = cells[index] ?? '';
      return isHandTyped && typedQuotes?.includes(index) !== true ? cell.trim() : cell;
    };
    return { line, cells: columns.map((column) => valueAt(column.at)), ...(beside && { beside }) };
  });
  refusePartialColumn(rows, command);
  const skipped =
    at > 0 ? [`the column names are on line ${top.line}; the lines above were skipped`] : [];
  if (mergedRowCount > 0)
    skipped.push(
      `a merged header cell extends to line ${all[at + mergedRowCount]?.line}; the data starts below it`,
    );
  const hidden = hiddenRowNotices(below, skipsHiddenRows);
  return {
    columns: names,
    rows,
    description: [
      ...remarks,
      ...skipped,
      ...unusualValueNotices(rows),
      ...(skipsHiddenRows ? hidden : []),
    ],
    remarks: [...(skipsHiddenRows ? [] : hidden), ...oddRowNotices(header, dataRows)],
  };
};

/** Like `buildTable`, for delimited text. */
const buildSeparatedTable: typeof buildTable = (rows, options, command) => {
  try {
    return buildTable(rows, options, command);
  } catch (error) {
    ignoreFailure(error);
    // If the columns are separated by spaces, report that instead, since advice about the header
    // would not help.
    if (rows.every(({ cells }) => cells.length === 1))
      checkSpaces(rows[0]?.cells ?? [], rows.slice(1), command);
    throw error;
  }
};

/**
 * JSON.parse would lose the exact text of a number, turning 1.10 into 1.1, for example. Before
 * parsing, each number is therefore replaced by a string that holds this unique prefix followed by
 * the number's text.
 */
const NUMBER_PREFIX = randomUUID();
const STRING_OR_NUMBER =
  /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][-+]?\d+)?|-?Infinity|NaN/g;

/** Parses a line of JSON, with its numbers as marked strings. Null unless it is an object. */
const parseObjectLine = (line: string): Record<string, unknown> | null => {
  const marked = line.replaceAll(STRING_OR_NUMBER, (found) =>
    found.startsWith('"') ? found : `"${NUMBER_PREFIX}${found}"`,
  );
  const value = parseJson(marked);
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
  return isObject ? (value as Record<string, unknown>) : null;
};

const isTooDeep = (line: string): boolean => {
  if (line.length <= 2 * JSON_DEPTH_MAX) return false;
  let depth = 0;
  for (const [bracket] of line.replaceAll(STRING_OR_NUMBER, '').matchAll(/[[\]{}]/g))
    if ((depth += '[{'.includes(bracket) ? 1 : -1) > JSON_DEPTH_MAX) return true;
  return false;
};

/**
 * Converts a value from `parseObjectLine` to the text of a cell, restoring the text of its numbers.
 */
const cellOf = (value: unknown): string => {
  if (value === null || value === undefined) return '';
  if (typeof value === 'string')
    return wellFormed(value.startsWith(NUMBER_PREFIX) ? value.slice(NUMBER_PREFIX.length) : value);
  return JSON.stringify(value).replaceAll(new RegExp(`"${NUMBER_PREFIX}([^"]*)"`, 'g'), '$1');
};

const readJsonLines = (text: string): InputTable => {
  const lines = text
    .split('\n')
    .map((line, at) => ({ line: at + 1, text: line }))
    .filter((line) => !isEmpty(line.text))
    .map(({ line, text: own }) => ({ line, object: parseObjectLine(own), isDeep: isTooDeep(own) }));
  const [first] = lines;
  if (first === undefined || first.object === null)
    return refuse(first?.line ?? 1, 'expected one JSON object per line');
  const keys = [...new Set(lines.flatMap(({ object }) => Object.keys(object ?? {})))];
  const columns = keys.map((key, at) => key || nameByPosition(at + 1));
  checkNames(columns, first.line);
  const rows = lines.map(({ line, object, isDeep }): InputTableRow => {
    if (object === null) return { line, cells: 'is not a JSON object' };
    if (isDeep) return { line, cells: `is nested more than ${JSON_DEPTH_MAX} levels deep` };
    return {
      line,
      cells: keys.map((name) => (Object.hasOwn(object, name) ? cellOf(object[name]) : '')),
    };
  });
  return { columns, rows, description: [], remarks: [] };
};

/**
 * Returns a notice about rows that lack values that most rows have, such as a row of totals or
 * units. Only the columns named in `among` are checked.
 */
const missingValueNotices = ({ columns, rows }: InputTable, among: readonly string[]): string[] => {
  const validRows = rows.filter((row): row is RawRow => typeof row.cells !== 'string');
  const isUsuallyFilled = columns.map(
    (name, at) =>
      among.includes(name) &&
      2 * validRows.filter(({ cells }) => !isEmpty(cells[at] ?? '')).length > validRows.length,
  );
  const isGap = (cell: string, at: number): boolean =>
    isUsuallyFilled[at] === true && isEmpty(cell);
  const lacking = validRows.filter(({ cells }) => cells.some(isGap));
  const [first] = lacking;
  if (first === undefined) return [];
  const names = columns.filter((_, at) => isGap(first.cells[at] ?? '', at));
  const more = lacking.length > 1 ? `; ${lacking.length} lines in total have missing values` : '';
  return [`line ${first.line} has no value for ${names.join(' or ')}, but will still run${more}`];
};

const parseTable = async (
  content: string | Buffer,
  options: TableOptions,
  command: readonly string[],
): Promise<InputTable> => {
  const { header, sheet, skipsHiddenRows = false } = options;
  const firstLine = typeof header === 'number' ? header : 1;
  const inSection = (
    rows: readonly RawRow[],
    read: (range: LineRange) => InputTable,
  ): InputTable => {
    const section = header === 'none' ? null : findSection(rows, header, command);
    const table = read(section ?? { firstLine, endLine: Infinity });
    return { ...table, description: [...(section?.remarks ?? []), ...table.description] };
  };
  if (typeof content !== 'string') {
    const rows = await readSheet(content, { sheet, firstLine, skipsHiddenRows });
    return inSection(rows, (range) =>
      buildTable(
        rows.filter(({ line }) => line >= range.firstLine && line < range.endLine),
        options,
        command,
      ),
    );
  }
  if (sheet !== undefined) refuseUsage('--sheet applies only to .xlsx files');
  if (skipsHiddenRows) refuseUsage('--skip-hidden-rows applies only to .xlsx files');
  const trimmed = content.trimStart();
  if (trimmed.includes('\0')) refuse(1, BINARY_TABLE_MESSAGE);
  if (/^\[\s*[[{\]]/.test(trimmed))
    refuse(1, 'JSON arrays are not supported; write one object per line');
  // Also treat the file as JSON Lines if only its second line is an object. The malformed first
  // line is then reported, instead of being read as a CSV header.
  const isJson = trimmed.startsWith('{') || /^.*(?:\r\n?|\n)\{ *"/.test(trimmed);
  if (!isJson)
    return inSection(splitRoughly(content), (range) =>
      buildSeparatedTable(splitRows(content, range, header !== 'none'), options, command),
    );
  if (header !== undefined)
    refuseUsage('JSON Lines have no header, so --no-header and --header-line do not apply');
  return readJsonLines(normalizeNewlines(content));
};

/**
 * Reads a table from `content`, which is either text or the bytes of a workbook. The placeholders
 * of `command` help to identify the header. Throws E_USAGE with a one-line message.
 */
export const readTable = async (
  content: string | Buffer,
  options: TableOptions,
  command: readonly string[],
): Promise<InputTable> => {
  const table = await parseTable(content, options, command);
  const spaces = typeof content === 'string' ? checkSpaces(table.columns, table.rows, command) : [];
  const usedColumnNotices = missingValueNotices(table, namesUsedBy({ command }));
  const otherColumnNotices =
    usedColumnNotices.length > 0 ? [] : missingValueNotices(table, table.columns);
  return {
    ...table,
    description: [...table.description, ...otherColumnNotices],
    remarks: [...table.remarks, ...spaces, ...usedColumnNotices],
  };
};
