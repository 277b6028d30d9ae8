/**
 * Decides which row of a table has the names of its columns.
 *
 * That is the first row, unless it may be a title or a comment. Rows are skipped only if the command
 * or the shape of the table shows where the header is. Every other case is refused, because a wrong
 * choice would drop rows.
 */
import { countOf, isEmpty, quoted, refuseLine, widthOf, type Row } from './rows.ts';

export const NUMBER = /^[-+]?(?:\d[\d.,' ]*|[.,]\d+)(?:e[-+]?\d+)?%?$/i;
const YEAR = /^(?:19|20)\d\d$/;
/** The parts that values of one kind share: a date, the start of a path or address, an extension. */
const KINDS = [/^\d+([-/])\d+\1\d+/, /^(\.{0,2}\/|[a-z]+:\/\/)/, /(\.[a-z][a-z\d]{0,4})$/i];
/** This many rows are compared with a possible header. */
const ROWS_COMPARED = 100;

const PLACEHOLDER = /(?<!\$)\{([^{}]+?)(?:\/\/|\/\.|\/|\.)?\}/g;
const VARIABLE = /\$\{?([A-Za-z_]\w*)/g;
/** These placeholders have a meaning without a header. */
export const BUILT_IN = /^(?:\d{1,3}|#|id|out|scratch)$/;

const wordsOf = (command: readonly string[], pattern: RegExp): string[] =>
  command
    .flatMap((argument) => [...argument.matchAll(pattern)].map(([, word = '']) => word))
    .filter((word) => !BUILT_IN.test(word));

/** The words of the command that may name columns. */
export const columnWords = (command: readonly string[]): string[] => [
  ...wordsOf(command, PLACEHOLDER),
  ...wordsOf(command, VARIABLE),
];

const wordIn = ({ cells }: Row, words: readonly string[]): string | undefined =>
  cells.map((cell) => cell.trim()).find((cell) => words.includes(cell));

export const isComment = ({ cells: [first = ''] }: Row): boolean =>
  first.trimStart().startsWith('#');

const columnOf = (rows: readonly Row[], at: number): string[] =>
  rows.map(({ cells }) => (cells[at] ?? '').trim()).filter((cell) => cell !== '');

/** Whether the numbers in a row are years in sequence, above values that are not years. */
const hasYears = (names: readonly string[], below: readonly Row[]): boolean => {
  const years = names.filter((name) => NUMBER.test(name));
  const isNext = (year: string, at: number): boolean =>
    YEAR.test(year) && (at === 0 || Math.abs(Number(year) - Number(years[at - 1])) === 1);
  const isAboveYears = (year: string): boolean =>
    columnOf(below, names.indexOf(year)).some((cell) => YEAR.test(cell));
  return years.length > 1 && years.every(isNext) && !years.some(isAboveYears);
};

/** A cell that suggests that this row has values and not names. */
const valueIn = (row: Row, below: readonly Row[]): string | undefined => {
  const names = row.cells.map((cell) => cell.trim());
  const areYears = hasYears(names, below);
  // Files that were joined repeat their header.
  const others = below.filter(({ cells }) => cells.join() !== row.cells.join());
  return names.find((name, at) => {
    if (NUMBER.test(name)) return !areYears;
    const column = columnOf(others, at);
    const isAlike = (kind: RegExp): boolean => {
      const part = kind.exec(name)?.[1];
      return part !== undefined && column.some((cell) => kind.exec(cell)?.[1] === part);
    };
    return column.includes(name) || KINDS.some(isAlike);
  });
};

/** Whether the row has a word above a column of numbers. */
const isAboveNumbers = ({ cells }: Row, below: readonly Row[]): boolean =>
  cells.some((cell, at) => {
    const column = columnOf(below, at);
    const isWord = !isEmpty(cell) && !NUMBER.test(cell.trim());
    return isWord && column.length > 0 && column.every((value) => NUMBER.test(value));
  });

/** The rows around the first one that is neither a comment nor a possible title. */
interface Split {
  readonly above: readonly Row[];
  readonly row: Row;
  readonly below: readonly Row[];
}

/** Some programs write their header as a comment, such as `#CHROM POS`. Returns its index. */
const commentedHeader = (comment: Row, { above, row, below }: Split): number => {
  const isOnly = above.every((each) => each === comment || countOf(each) !== countOf(comment));
  const hasNames = /^#[^\s#]+$/.test(comment.cells[0] ?? '') && !isAboveNumbers(row, below);
  if (isOnly && comment === above.at(-1) && (hasNames || valueIn(row, below) !== undefined))
    return above.length - 1;
  return refuseLine(
    comment.line,
    'it may be a comment or the names of the columns: ' +
      `pass --header-line ${row.line} or --header-line ${comment.line}`,
  );
};

/** Refuses lines of one value that may be the first rows of a list with notes beside it. */
const checkTitles = ({ above, row, below }: Split): void => {
  const titles = above.filter((each) => !isComment(each));
  const [first] = titles;
  const last = above.at(-1);
  if (first === undefined || last === undefined) return;
  const isTable = 2 * below.filter((each) => countOf(each) > 1).length > below.length;
  const isSetOff = last.line + 1 < row.line && (titles.length === 1 || countOf(row) > 2);
  // A spreadsheet pads a title to the width of the table.
  const isPadded = last.cells.length > 1 && isAboveNumbers(row, below);
  if (isTable && (isSetOff || isPadded) && valueIn(row, below) === undefined) return;
  const unnamed = row.cells.findIndex(
    (cell, at) => !isEmpty(cell) && isEmpty(first.cells[at] ?? ''),
  );
  refuseLine(
    first.line,
    `it has one value, and line ${row.line} has ${countOf(row)}: name column ${unnamed + 1}, ` +
      `put values that contain the separator in quotes, or pass --header-line ${row.line} ` +
      'if that line has the names',
  );
};

/** One name beside an unnamed column of row numbers is no title. */
const isBesideRowNumbers = (rows: readonly Row[]): boolean =>
  rows[0]?.cells.length === 2 &&
  rows.every(({ cells: [first = ''] }, at) => (at === 0 ? first === '' : /^\d+$/.test(first)));

/** One name beside an unnamed column of row names is no title either, if the row below has values. */
const isBesideRowNames = ({ above: [top, other], row, below }: Split): boolean =>
  other === undefined &&
  top?.cells.length === 2 &&
  top.cells[0] === '' &&
  [row, ...below].every(({ cells }) => cells.length === 2 && cells[0] !== '') &&
  valueIn(row, below) !== undefined;

const indexOfHeader = (rows: readonly Row[], isNamed: (row: Row) => boolean): number => {
  if (isBesideRowNumbers(rows)) return 0;
  const wide = rows.findIndex((row) => !isComment(row) && countOf(row) > 1);
  const at = wide >= 0 ? wide : rows.findIndex((row) => !isComment(row));
  const row = rows[at];
  if (row === undefined || at === 0) return 0;
  if (isNamed(row)) return at;
  const above = rows.slice(0, at);
  const named = above.findIndex(isNamed);
  if (named >= 0) return named;
  const split = { above, row, below: rows.slice(at + 1, at + 1 + ROWS_COMPARED) };
  const comment = above.findLast((each) => isComment(each) && widthOf(each) >= widthOf(row));
  if (comment !== undefined) return commentedHeader(comment, split);
  if (isBesideRowNames(split)) return 0;
  checkTitles(split);
  return at;
};

/** A line with empty or repeated cells may be a title, or name groups of the columns below it. */
const checkPartialHeader = (
  header: Row,
  [next, ...below]: readonly Row[],
  isNamed: (row: Row) => boolean,
): void => {
  if (next === undefined || !(isNamed(next) || isAboveNumbers(next, below))) return;
  const hasGap = next.cells.some(
    (cell, at) => at > 0 && !isEmpty(cell) && isEmpty(header.cells[at] ?? ''),
  );
  const names = header.cells.filter((cell) => !isEmpty(cell));
  if (hasGap || new Set(names).size < names.length)
    refuseLine(
      header.line,
      `it may be a title or the names of the columns: pass --header-line ${next.line} or --header-line ${header.line}`,
    );
};

/** The index of the header in `rows`, which has at least one row and no empty ones. */
export const findHeader = (rows: readonly Row[], command: readonly string[]): number => {
  const placeholders = wordsOf(command, PLACEHOLDER);
  const words = columnWords(command);
  const isNamed = (row: Row): boolean => wordIn(row, words) !== undefined;
  const at = indexOfHeader(rows, isNamed);
  const header = rows[at] as Row;
  if (isNamed(header)) return at;
  const below = rows.slice(at + 1, at + 1 + ROWS_COMPARED);
  for (const row of below) {
    const word = wordIn(row, placeholders);
    if (word !== undefined)
      refuseLine(
        header.line,
        `the command uses {${word}}, which is on line ${row.line} and not on this one: ` +
          `pass --header-line ${row.line} if that line has the names`,
      );
  }
  const value = valueIn(header, below);
  if (value !== undefined)
    refuseLine(
      header.line,
      `${quoted(value)} looks like a value, not like the name of a column: ` +
        `pass --no-header, or the line that has the names, such as --header-line ${header.line}`,
    );
  checkPartialHeader(header, below, isNamed);
  return at;
};
