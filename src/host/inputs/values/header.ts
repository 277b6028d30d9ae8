/**
 * Detects the header row of a table.
 *
 * The first row is the header unless it looks like a title or a comment. Rows are skipped only if
 * the command's placeholders or the shape of the table show where the header is. Ambiguous cases
 * are rejected, because a wrong choice would drop rows.
 */
import { countValues, isEmpty, quoteCell, refuseLine, rowWidthOf, type RawRow } from './rows.ts';

export const NUMBER = /^[-+]?(?:\d[\d.,' ]*|[.,]\d+)(?:e[-+]?\d+)?%?$/i;
const YEAR = /^(?:19|20)\d\d$/;
/**
 * Patterns that capture what similar data values have in common: a date separator, a path or URL
 * prefix, or a file extension.
 */
const DATA_PATTERNS = [/^\d+([-/])\d+\1\d+/, /^(\.{0,2}\/|[a-z]+:\/\/)/, /(\.[a-z][a-z\d]{0,4})$/i];
const USUAL_NAME = /^sample[ _-]?(?:id|name)?$/i;
/** Words that stand in for a missing number. */
const NO_VALUE = /^(?:n\/?[ad]|nan|null|none|inf|unknown|missing|x)$/i;
/** The number of rows below a candidate header that are compared with it. */
const ROWS_COMPARED = 100;

const PLACEHOLDER = /(?<!\$)\{([^{}]+?)(?:\/\/|\/\.|\/|\.)?\}/g;
const VARIABLE = /\$\{?([A-Za-z_]\w*)/g;
/** Built-in placeholders, which do not refer to a column name. */
export const BUILT_IN_PLACEHOLDER = /^(?:\d{1,3}|#|id|out|scratch)$/;

const wordsOf = (command: readonly string[], pattern: RegExp): string[] =>
  command
    .flatMap((argument) => [...argument.matchAll(pattern)].map(([, word = '']) => word))
    .filter((word) => !BUILT_IN_PLACEHOLDER.test(word));

/** The words of the command that may name columns. */
export const columnWords = (command: readonly string[]): string[] => [
  ...wordsOf(command, PLACEHOLDER),
  ...wordsOf(command, VARIABLE),
];

/** Returns the first cell of the row that is one of `words`. */
const findWordInRow = ({ cells }: RawRow, words: readonly string[]): string | undefined =>
  cells.map((cell) => cell.trim()).find((cell) => words.includes(cell));

export const isComment = ({ cells: [first = ''] }: RawRow): boolean =>
  first.trimStart().startsWith('#');

/** Returns the non-empty values of column `at`, trimmed. */
const columnOf = (rows: readonly RawRow[], at: number): string[] =>
  rows.map(({ cells }) => (cells[at] ?? '').trim()).filter((cell) => cell !== '');

/**
 * Whether a row's numeric cells are column headings rather than data. They are if they are
 * consecutive years, such as 2020 and 2021, and the cells below them are not years.
 */
const hasYearHeadings = (names: readonly string[], below: readonly RawRow[]): boolean => {
  const years = names.filter((name) => NUMBER.test(name));
  const isConsecutiveYear = (year: string, at: number): boolean =>
    YEAR.test(year) && (at === 0 || Math.abs(Number(year) - Number(years[at - 1])) === 1);
  const isAboveYears = (year: string): boolean =>
    columnOf(below, names.indexOf(year)).some((cell) => YEAR.test(cell));
  return years.length > 1 && years.every(isConsecutiveYear) && !years.some(isAboveYears);
};

/**
 * Returns a cell that looks like data rather than a column name, if the row has one: a number, or a
 * value that equals or resembles another in its column.
 */
const findDataCell = (row: RawRow, below: readonly RawRow[]): string | undefined => {
  const names = row.cells.map((cell) => cell.trim());
  const areYears = hasYearHeadings(names, below);
  // Ignore repeats of the row, because concatenated files repeat their header.
  const others = below.filter(({ cells }) => cells.join() !== row.cells.join());
  // A name may happen to be a value too, such as Y above Y and N. That does not count if another
  // cell is clearly a name.
  const isClearName = (name: string, at: number): boolean => {
    const column = columnOf(others, at);
    if (column.includes(name) || !/^[a-z]/i.test(name) || NO_VALUE.test(name)) return false;
    return (
      USUAL_NAME.test(name) || (column.length > 1 && column.every((cell) => NUMBER.test(cell)))
    );
  };
  const mayRepeat = names.some(isClearName);
  return names.find((name, at) => {
    if (NUMBER.test(name)) return !areYears;
    const column = columnOf(others, at);
    const isAlike = (kind: RegExp): boolean => {
      const part = kind.exec(name)?.[1];
      return part !== undefined && column.some((cell) => kind.exec(cell)?.[1] === part);
    };
    return (!mayRepeat && column.includes(name)) || DATA_PATTERNS.some(isAlike);
  });
};

/** Whether the row has a word above a column of numbers. */
const isAboveNumbers = ({ cells }: RawRow, below: readonly RawRow[]): boolean =>
  cells.some((cell, at) => {
    const column = columnOf(below, at);
    const isWord = !isEmpty(cell) && !NUMBER.test(cell.trim());
    return isWord && column.length > 0 && column.every((value) => NUMBER.test(value));
  });

/** A table split at `row`, its first row that is neither a comment nor a possible title. */
interface SplitTable {
  readonly above: readonly RawRow[];
  readonly row: RawRow;
  readonly below: readonly RawRow[];
}

/**
 * Handles a header that is written as a comment, such as `#CHROM POS`. Returns its index, or throws
 * if it could be an ordinary comment.
 */
const indexOfCommentedHeader = (comment: RawRow, { above, row, below }: SplitTable): number => {
  const isOnlyCandidate = above.every(
    (each) => each === comment || countValues(each) !== countValues(comment),
  );
  const hasNames = /^#[^\s#]+$/.test(comment.cells[0] ?? '') && !isAboveNumbers(row, below);
  if (
    isOnlyCandidate &&
    comment === above.at(-1) &&
    (hasNames || findDataCell(row, below) !== undefined)
  )
    return above.length - 1;
  return refuseLine(
    comment.line,
    'cannot tell whether this is a comment or the header; ' +
      `pass --header-line ${row.line} if it is a comment, ` +
      `or --header-line ${comment.line} if it is the header`,
  );
};

/**
 * Throws unless the single-value lines above `row` are clearly titles. They could instead be the
 * start of a one-column list in which some rows have notes.
 */
const checkTitles = ({ above, row, below }: SplitTable): void => {
  const titles = above.filter((each) => !isComment(each));
  const [first] = titles;
  const last = above.at(-1);
  if (first === undefined || last === undefined) return;
  const isMostlyMultiColumn =
    2 * below.filter((each) => countValues(each) > 1).length > below.length;
  const followsBlankLine =
    last.line + 1 < row.line && (titles.length === 1 || countValues(row) > 2);
  // Empty cells beside a single value suggest a title, because a spreadsheet exports every row at
  // the full width of the table.
  const isPadded = last.cells.length > 1 && isAboveNumbers(row, below);
  if (
    isMostlyMultiColumn &&
    (followsBlankLine || isPadded) &&
    findDataCell(row, below) === undefined
  )
    return;
  const unnamed = row.cells.findIndex(
    (cell, at) => !isEmpty(cell) && isEmpty(first.cells[at] ?? ''),
  );
  refuseLine(
    first.line,
    `the header names one column, but line ${row.line} has ${countValues(row)} values. ` +
      `Add the missing names (column ${unnamed + 1} has none), or quote values that contain ` +
      `the separator. If line ${row.line} is the header, pass --header-line ${row.line}`,
  );
};

/**
 * Detects a two-column table whose first column is unnamed and holds row numbers. Its header has
 * only one value, but is not a title.
 */
const hasRowNumberColumn = (rows: readonly RawRow[]): boolean =>
  rows[0]?.cells.length === 2 &&
  rows.every(({ cells: [first = ''] }, at) => (at === 0 ? first === '' : /^\d+$/.test(first)));

/**
 * Like `hasRowNumberColumn`, but the unnamed first column holds row names. The second row must look
 * like data, since it could otherwise be a header below a title.
 */
const hasRowNameColumn = ({ above: [top, other], row, below }: SplitTable): boolean =>
  other === undefined &&
  top?.cells.length === 2 &&
  top.cells[0] === '' &&
  [row, ...below].every(({ cells }) => cells.length === 2 && cells[0] !== '') &&
  findDataCell(row, below) !== undefined;

/**
 * Returns the index of the likeliest header, after any comments and titles. `hasUsedName` tells
 * whether a row contains a column name that the command uses, which identifies it as the header.
 */
const indexOfHeader = (rows: readonly RawRow[], hasUsedName: (row: RawRow) => boolean): number => {
  if (hasRowNumberColumn(rows)) return 0;
  const firstWideIndex = rows.findIndex((row) => !isComment(row) && countValues(row) > 1);
  const at = firstWideIndex >= 0 ? firstWideIndex : rows.findIndex((row) => !isComment(row));
  const row = rows[at];
  if (row === undefined || at === 0) return 0;
  if (hasUsedName(row)) return at;
  const above = rows.slice(0, at);
  const named = above.findIndex(hasUsedName);
  if (named >= 0) return named;
  const split = { above, row, below: rows.slice(at + 1, at + 1 + ROWS_COMPARED) };
  const comment = above.findLast((each) => isComment(each) && rowWidthOf(each) >= rowWidthOf(row));
  if (comment !== undefined) return indexOfCommentedHeader(comment, split);
  if (hasRowNameColumn(split)) return 0;
  checkTitles(split);
  return at;
};

/**
 * Throws if the header has empty or repeated cells and the next row also looks like a header. The
 * first may then be a title, or label groups of columns.
 */
const checkPartialHeader = (
  header: RawRow,
  [next, ...below]: readonly RawRow[],
  hasUsedName: (row: RawRow) => boolean,
): void => {
  if (next === undefined || !(hasUsedName(next) || isAboveNumbers(next, below))) return;
  const hasGap = next.cells.some(
    (cell, at) => at > 0 && !isEmpty(cell) && isEmpty(header.cells[at] ?? ''),
  );
  const names = header.cells.filter((cell) => !isEmpty(cell));
  if (hasGap || new Set(names).size < names.length)
    refuseLine(
      header.line,
      `cannot tell whether this is a title or the header; ` +
        `pass --header-line ${next.line} if it is a title, ` +
        `or --header-line ${header.line} if it is the header`,
    );
};

/** The index of the header in `rows`, which has at least one row and no empty ones. */
export const findHeader = (rows: readonly RawRow[], command: readonly string[]): number => {
  const placeholders = wordsOf(command, PLACEHOLDER);
  const words = columnWords(command);
  const hasUsedName = (row: RawRow): boolean => findWordInRow(row, words) !== undefined;
  const at = indexOfHeader(rows, hasUsedName);
  const header = rows[at] as RawRow;
  if (hasUsedName(header)) return at;
  const below = rows.slice(at + 1, at + 1 + ROWS_COMPARED);
  for (const row of below) {
    const word = findWordInRow(row, placeholders);
    if (word !== undefined)
      refuseLine(
        header.line,
        `the command uses {${word}}, but that name appears on line ${row.line}, not in this header: ` +
          `pass --header-line ${row.line} if that line is the header`,
      );
  }
  const value = findDataCell(header, below);
  if (value !== undefined)
    refuseLine(
      header.line,
      `${quoteCell(value)} looks like a value, not a column name; ` +
        'pass --no-header if the table has no header, ' +
        `or --header-line ${header.line} if this line really is the header`,
    );
  checkPartialHeader(header, below, hasUsedName);
  return at;
};
