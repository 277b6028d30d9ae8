/** Selects the columns of a table, and derives their names from its header. */
import type { Parameters } from '../../../base/records/items/item.ts';
import { ITEM_NUMBER } from '../../../base/records/items/values.ts';
import { nameByPosition, withRepeatsNumbered } from '../../../runner/template/column-names.ts';
import { possiblePlaceholders } from '../../../runner/template/other-languages.ts';
import {
  COLUMNS_MAX,
  countValues,
  isEmpty,
  quoteCell,
  refuseLine as refuse,
  rowWidthOf,
  type RawRow,
} from './rows.ts';

const COLUMN_CHARACTERS_MAX = 256;

const ROW_NUMBERS_NOTICE =
  'the first column looks like row numbers, so renumbering will make finished rows run again. ' +
  'To omit it, write the table with row.names = FALSE (R) or index=False (pandas)';

interface Columns {
  /** The index and name of each column that is used. */
  readonly columns: readonly { readonly at: number; readonly name: string }[];
  /** Messages that tell the user how the columns were named. */
  readonly remarks: readonly string[];
  /** True if whitespace around the values should be removed. */
  readonly isTrimmed: boolean;
}

/**
 * Handles an unnamed first column, in which R and pandas write row numbers or row names.
 * `isMultiplied` means that the rows are combined with `:::` values, so the placeholder {1} is
 * already taken.
 */
const unnamedColumn = (
  rows: readonly RawRow[],
  isMultiplied: boolean,
): Omit<Columns, 'isTrimmed'> => {
  const areNumbers = rows.every(({ cells: [first = ''] }) => /^\s*\d+\s*$/.test(first));
  if (isMultiplied && areNumbers)
    return {
      columns: [],
      remarks: ['the unnamed first column is ignored, because it holds only row numbers'],
    };
  const name = isMultiplied ? 'row' : '1';
  const remark = `the first column has no name: refer to it as {${name}}`;
  return {
    columns: [{ at: 0, name }],
    remarks: [remark, ...(areNumbers ? [ROW_NUMBERS_NOTICE] : [])],
  };
};

/**
 * Whether column `at` can be trusted to line up with the header. In a text file, a value beyond the
 * header's last cell may mean that the row is shifted, for example by a row name or a decimal
 * comma. The cells of a workbook cannot shift.
 */
const isAlignedWithHeader = (header: RawRow, at: number): boolean =>
  header.isOfWorkbook === true || at < header.cells.length;

/**
 * Whether the rows may start with unquoted R row names, for which the header has no cell. Such a
 * table can be ambiguous. Under the header `a,b`, the row `1,x,` may be a row named 1 in which `a`
 * is x and `b` is empty. It may also hold the values 1 and x, followed by a trailing separator.
 */
const mayHaveRowNames = (header: RawRow, below: readonly RawRow[]): boolean => {
  const { length } = header.cells;
  if (isAlignedWithHeader(header, length) || header.cells.some(isEmpty)) return false;
  // With `append = TRUE`, R repeats the header and restarts the row numbers at 1. Skip the repeated
  // headers here; `areRowNumbers` allows for the restarts.
  const rows = below.filter(({ cells }) => cells[0] !== header.cells[0]);
  if (rows.length === 0 || rows.some(({ cells }) => cells.length !== length + 1)) return false;
  const names = rows.map(({ cells }) => cells[0]);
  const areRowNumbers = names.every(
    (name, at) => name === '1' || name === `${Number(names[at - 1]) + 1}`,
  );
  return areRowNumbers || new Set(names).size === names.length;
};

/** Throws E_USAGE if the rows have more cells than the header, so that values may be misaligned. */
const checkAlignment = (header: RawRow, rows: readonly RawRow[]): void => {
  const [first = header] = rows;
  const width = rowWidthOf(first);
  const remedy =
    width === header.cells.length + 1
      ? 'Add the missing name to the header (at the start, if the first column holds row names)'
      : 'Add the missing name to the header';
  if (width > rowWidthOf(header) && !isAlignedWithHeader(header, first.cells.length - 1))
    refuse(
      header.line,
      `column ${width} has no name, but has a value on line ${first.line}. ${remedy}. ` +
        'If another line is the header, pass --header-line N',
    );
  if (mayHaveRowNames(header, rows))
    refuse(
      header.line,
      'each row has one more separator than this header. If the rows start with row names ' +
        '(as R writes them), add a separator at the start of the header; otherwise add one at ' +
        'the end',
    );
};

const repeatedNameNotices = (headings: readonly string[], names: readonly string[]): string[] => {
  const repeated = new Set(headings.filter((heading, at) => heading !== names[at]));
  if (repeated.size === 0) return [];
  return [
    `some column names are repeated (${[...repeated].join(', ')}); ` +
      'refer to those columns as {NAME__1}, {NAME__2} and so on',
  ];
};

/** Throws E_USAGE if the command refers to an unnamed column by its bare position, such as {2}. */
const checkPositionalPlaceholders = (
  header: RawRow,
  unnamed: readonly number[],
  command: readonly string[],
): void => {
  const words = new Set(possiblePlaceholders(command).map((word) => word.replace(/[/.]+$/, '')));
  const position = unnamed.map((at) => at + 1).find((each) => words.has(`${each}`));
  if (position !== undefined && !header.cells.includes(`${position}`))
    refuse(
      header.line,
      `the command uses {${position}}, but column ${position} has no name in the header; ` +
        `refer to it as {${nameByPosition(position)}}`,
    );
};

/**
 * Returns the columns of a table with a header. Throws E_USAGE if the values may be misaligned with
 * their headings. `isMultiplied` means that the rows are combined with `:::` values.
 */
export const namedColumns = (
  header: RawRow,
  rows: readonly RawRow[],
  isMultiplied: boolean,
  command: readonly string[],
): Columns => {
  checkAlignment(header, rows);
  const width = Math.max(rowWidthOf(header), rowWidthOf(rows[0] ?? header));
  const headingAt = (at: number): string => (header.cells[at] ?? '').trim();
  const isUsed = Array.from({ length: width }, (_, at) => headingAt(at) !== '');
  for (const { cells } of rows)
    for (let at = 0; at < Math.min(width, cells.length); at += 1)
      isUsed[at] ||= !isEmpty(cells[at] ?? '');
  const used = [...isUsed.keys()].filter((at) => isUsed[at] === true);
  const hasRowNames = used[0] === 0 && headingAt(0) === '' && countValues(header) === width - 1;
  const first = hasRowNames ? unnamedColumn(rows, isMultiplied) : { columns: [], remarks: [] };
  const others = hasRowNames ? used.slice(1) : used;
  if (!isMultiplied)
    checkPositionalPlaceholders(
      header,
      others.filter((at) => headingAt(at) === ''),
      command,
    );
  const headings = others.map((at) => headingAt(at) || nameByPosition(at + 1));
  const names = withRepeatsNumbered(headings);
  const isPadded = others.some((at) => headingAt(at) !== '' && headingAt(at) !== header.cells[at]);
  return {
    columns: [
      ...first.columns,
      ...others.map((at, index) => ({ at, name: names[index] as string })),
    ],
    remarks: [...first.remarks, ...repeatedNameNotices(headings, names)],
    // Spaces around the column names indicate a hand-typed table, whose values are probably padded
    // too. Tables with row names are also trimmed, for compatibility: existing jobs have stored
    // their items with trimmed values.
    isTrimmed: isPadded || first.columns.length > 0,
  };
};

/**
 * Returns a row's extra values to the right of the table's `width` columns, such as a note in the
 * margin. They become columns of this row only. An item is identified by its columns and values, so
 * adding the column to the whole table would make every row run again.
 *
 * Returns null if the row must be rejected: it may be shifted, it is too wide, or the name of an
 * extra column is already among `names`.
 */
export const extraValuesOf = (
  row: RawRow,
  header: RawRow,
  width: number,
  names: readonly string[],
): Parameters | null => {
  if (!isAlignedWithHeader(header, row.cells.length - 1) || rowWidthOf(row) > COLUMNS_MAX)
    return null;
  const values = row.cells.flatMap((value, at) =>
    at < width || isEmpty(value) ? [] : [{ name: nameByPosition(at + 1), value }],
  );
  return values.some(({ name }) => names.includes(name)) ? null : values;
};

/**
 * Returns the columns of a table without a header, named 1, 2 and so on. `top` is its first row.
 */
export const numberedColumns = (top: RawRow, rows: readonly RawRow[]): Columns => {
  const length = rows.reduce((width, row) => Math.max(width, rowWidthOf(row)), 0);
  return {
    columns: Array.from({ length }, (_, at) => ({ at, name: `${at + 1}` })),
    remarks: [],
    isTrimmed: top.cells.some((cell) => cell !== cell.trim()),
  };
};

export const checkNames = (names: readonly string[], line: number): void => {
  if (names.length > COLUMNS_MAX)
    refuse(line, `the table has ${names.length} columns, but the limit is ${COLUMNS_MAX}`);
  for (const [at, name] of names.entries()) {
    if (names.indexOf(name) !== at) refuse(line, `two columns are called ${quoteCell(name)}`);
    if (name === ITEM_NUMBER)
      refuse(
        line,
        `a column cannot be named ${quoteCell(ITEM_NUMBER)}: {${ITEM_NUMBER}} is reserved for the row number`,
      );
    if (name.length > COLUMN_CHARACTERS_MAX || name.includes('\0'))
      refuse(
        line,
        `${quoteCell(name)} is not a valid column name: it is too long or contains a NUL character`,
      );
  }
};
