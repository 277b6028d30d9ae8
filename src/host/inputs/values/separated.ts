/**
 * Parses delimited text into rows. Values may be separated by commas, semicolons, tabs or bars, or
 * by spaces if the names are quoted, as R's `write.table` writes them.
 *
 * Quoting follows RFC 4180, except that blanks may surround the quotes. Each row may end with LF,
 * CR LF or CR, and a line break inside quotes is preserved. Neither csv-parse nor Papa Parse
 * can drop the blanks around quotes and keep those of unquoted values, so either would change the
 * keys of stored items.
 */
import { isComment } from './header.ts';
import { countValues, isEmpty, refuseLine, type RawRow } from './rows.ts';

/**
 * The candidate separators, in order of preference. The comma comes after the semicolon, because it
 * may be a decimal comma.
 */
const SEPARATORS = ['\t', ';', ',', '|'] as const;
/**
 * The separator for a one-column table: a character that does not occur in tables, so that each
 * line is one value.
 */
const NO_SEPARATOR = '\u001f';
/** The separator is detected from this much of the text. */
const HEAD_CHARACTERS = 64 * 1024;
const HEAD_ROWS = 100;
const LINE_END = /\r\n?|\n/g;
/** Excel's `sep=` line. */
const GIVEN_SEPARATOR = /^"?sep=(.)"?[;,\t|]*(?=[\r\n])/i;
const LEADING_COMMENTS = /^(?:\s*#[ #].*)+/;
/** The first part of a quoted value that was split at the wrong separator. */
const CUT_QUOTE = /[\t;,|] *"[^"]*$/;
/**
 * Matches R's default space-separated format: a header of quoted names, or a single quoted name
 * followed by a line with a quoted row name and a value.
 */
const R_DEFAULT = /^"[^"\r\n]*"(?:(?: "[^"\r\n]*")+(?:[\r\n]|$)|\r?\n"[^"\r\n]*" [^\s,;|])/;

/** Matches text whose header and first row both start with a quote, as R writes them. */
const R_QUOTES = /^".*\r?\n"/;

interface QuotedCell {
  readonly text: string;
  /** The offset of the separator or line end that follows. */
  readonly end: number;
  /** True if blanks precede the opening quote, which suggests that the table was typed by hand. */
  readonly isTyped: boolean;
}

class Splitter {
  private readonly text: string;
  private readonly separator: string;
  /** Matches everything up to the next separator or line end. */
  private readonly plain: RegExp;
  private readonly blanks: RegExp;
  private at = 0;
  private line: number;

  constructor(text: string, separator: string, firstLine: number) {
    this.text = text;
    this.separator = separator;
    this.line = firstLine;
    const escaped = `\\u${separator.charCodeAt(0).toString(16).padStart(4, '0')}`;
    this.plain = new RegExp(`[^\\r\\n${escaped}]*`, 'y');
    this.blanks = new RegExp(`[^\\S\\r\\n${escaped}]*`, 'y');
  }

  /** Yields the rows that have a value. `wrong` describes the first quoting error of a row. */
  *rows(): Generator<{ row: RawRow; wrong: string | null }> {
    while (this.at < this.text.length) {
      const next = this.nextRow();
      if (countValues(next.row) > 0) yield next;
    }
  }

  private nextRow(): { row: RawRow; wrong: string | null } {
    const { text, line } = this;
    const cells: string[] = [];
    const typedQuotes: number[] = [];
    let wrong: string | null = null;
    let end: number;
    do {
      const cell = this.parseQuotedCell();
      if (cell === null || typeof cell === 'string') {
        wrong ??= cell;
        end = this.skipPast(this.plain, this.at);
        cells.push(text.slice(this.at, end));
      } else {
        end = cell.end;
        if (cell.isTyped) typedQuotes.push(cells.length);
        cells.push(cell.text);
        this.line += cell.text.match(LINE_END)?.length ?? 0;
      }
      this.at = end + (text.startsWith('\r\n', end) ? 2 : 1);
    } while (text[end] === this.separator);
    this.line += 1;
    // Copy the array to save memory: after growing by `push` it has spare capacity for 16 more
    // cells.
    const row = { line, cells: cells.slice() };
    return { row: typedQuotes.length > 0 ? { ...row, typedQuotes } : row, wrong };
  }

  /**
   * Parses the next cell if it is quoted. Returns null if it is unquoted, or an error message if
   * its quotes are malformed.
   */
  private parseQuotedCell(): QuotedCell | string | null {
    const { text } = this;
    const open = this.skipPast(this.blanks, this.at);
    if (text[open] !== '"') return null;
    const isTyped = open > this.at;
    let close = text.indexOf('"', open + 1);
    while (close >= 0 && text[close + 1] === '"') close = text.indexOf('"', close + 2);
    if (close < 0) return isTyped ? null : 'a quote that opens here is never closed';
    const end = this.skipPast(this.blanks, close + 1);
    if (this.skipPast(this.plain, end) > end)
      return isTyped ? null : 'a quoted value continues after its closing quote';
    const inside = text.slice(open + 1, close);
    // A quote that follows whitespace and is closed on a later line is ambiguous. It may start a
    // multi-line value, or the two quotes may be stray ones in different rows, such as ditto marks.
    if (isTyped && /[\r\n]/.test(inside))
      return (
        'a quoted value that spans several lines must start directly after the separator. ' +
        'Remove the space before the opening quote, or remove the quote if it is a mistake'
      );
    return { text: inside.replaceAll('""', '"'), end, isTyped };
  }

  /** Returns the offset just after the match of `pattern` that starts at `at`. */
  private skipPast(pattern: RegExp, at: number): number {
    pattern.lastIndex = at;
    return pattern.test(this.text) ? pattern.lastIndex : at;
  }
}

/**
 * Returns the number of cells in each of the first rows when split at `separator`. A row with
 * malformed quotes counts as one cell.
 */
const countCellsPerRow = (head: string, separator: string): number[] => {
  const lengths: number[] = [];
  for (const { row, wrong } of new Splitter(head, separator, 1).rows()) {
    const splitsQuotedValue =
      !head.includes(`${separator}"`) && row.cells.some((cell) => CUT_QUOTE.test(cell));
    lengths.push(wrong !== null || splitsQuotedValue ? 1 : row.cells.length);
    if (lengths.length === HEAD_ROWS) break;
  }
  return lengths;
};

/** The most common length, the larger one in a tie, and the fraction of rows that have it. */
const mostCommonLength = (lengths: readonly number[]): { length: number; share: number } => {
  const counts = new Map<number, number>();
  for (const length of lengths) counts.set(length, (counts.get(length) ?? 0) + 1);
  const [length, count] = [...counts].toSorted((a, b) => b[1] - a[1] || b[0] - a[0])[0] ?? [0, 0];
  return { length, share: count / Math.max(1, lengths.length) };
};

/**
 * Chooses the separator that splits the largest fraction of the first rows into the same number of
 * cells, two or more. Returns NO_SEPARATOR for a one-column table.
 */
const detectSeparator = (text: string): string => {
  const prefix = text.slice(0, HEAD_CHARACTERS).replaceAll(LINE_END, '\n');
  const cut = text.length > HEAD_CHARACTERS ? prefix.lastIndexOf('\n') : -1;
  const head = cut < 0 ? prefix : prefix.slice(0, cut);
  const body = head.replace(LEADING_COMMENTS, '');
  let best = { separator: NO_SEPARATOR, share: 0 };
  for (const separator of SEPARATORS) {
    const { length, share } = mostCommonLength(
      countCellsPerRow(isEmpty(body) ? head : body, separator),
    );
    if (length > 1 && share > best.share) best = { separator, share };
  }
  if (best.separator !== ',') return best.separator;
  // The commas may be decimal commas. If a heading without a comma is followed only by numbers such
  // as 3,14, read the table as a single column.
  const lines = head.split('\n').filter((line) => !isEmpty(line));
  const lastNonNumberIndex = lines.findLastIndex((line) => !/^\s*[-+]?\d+,\d+\s*$/.test(line));
  const headingLines = lines.slice(0, lastNonNumberIndex + 1);
  const isOneColumn =
    lines[lastNonNumberIndex]?.includes(',') === false &&
    headingLines.slice(0, -1).every((line) => line.startsWith('#'));
  return isOneColumn ? NO_SEPARATOR : best.separator;
};

/** Returns the offset at which a line starts. */
const offsetOfLine = (text: string, line: number): number => {
  if (line === 1) return 0;
  let next = 1;
  for (const { index, 0: end } of line === Infinity ? [] : text.matchAll(LINE_END))
    if (++next === line) return index + end.length;
  return text.length;
};

/**
 * R's `write.table` writes no heading above its row names, so each row has one more value than the
 * header. If the table looks like that, this adds the empty heading that `write.csv` would have
 * written. It does so only for quoted or tab-separated tables, because in others the extra value
 * may come from a decimal comma.
 */
const withRowNameHeading = (rows: RawRow[], separator: string, isQuoted: boolean): RawRow[] => {
  const at = rows.findIndex((row) => !isComment(row));
  const header = rows[at];
  const isLikeR = isQuoted || separator === '\t';
  if (!isLikeR || header === undefined || header.cells.some(isEmpty)) return rows;
  const width = header.cells.length + 1;
  if (!rows.every(({ cells }, index) => index <= at || cells.length === width)) return rows;
  const below = rows.slice(at + 1).map(({ cells }) => cells);
  const names = new Set(below.map(([name]) => name));
  // Rule out two other reasons why rows may have one more cell than the header. Unquoted rows may
  // just end with a separator, which leaves their last cell empty. Or the supposed header may be a
  // one-cell title above a two-column table.
  const isLastColumnFilled =
    2 * below.filter((cells) => !isEmpty(cells.at(-1) ?? '')).length > below.length;
  const isTitle =
    separator !== ' ' && width === 2 && below.some(([name = '']) => !/^\d+$/.test(name));
  if (!(isLastColumnFilled || isQuoted) || isTitle || names.size < below.length || names.has(''))
    return rows;
  return rows.with(at, { line: header.line, cells: ['', ...header.cells] });
};

/** The lines to parse. Lines outside this range are ignored, whatever they contain. */
export interface LineRange {
  readonly firstLine: number;
  readonly endLine: number;
}

/** Parses the text, and returns its non-empty rows. */
export const splitRows = (
  text: string,
  { firstLine, endLine }: LineRange,
  hasHeader: boolean,
): RawRow[] => {
  const given = GIVEN_SEPARATOR.exec(text);
  // Remove the `sep=` directive but not its line break, so that the line numbers stay correct.
  const whole = text.slice(given?.[0].length ?? 0);
  const body = whole.slice(offsetOfLine(whole, firstLine), offsetOfLine(whole, endLine));
  const separator = given?.[1] ?? (R_DEFAULT.test(body) ? ' ' : detectSeparator(body));
  // `write.table` escapes a quote with a backslash.
  const isSpaced = given === null && separator === ' ';
  const splitter = new Splitter(
    isSpaced ? body.replaceAll('\\"', '""') : body,
    separator,
    firstLine,
  );
  const rows = Array.from(splitter.rows(), ({ row, wrong }) =>
    wrong === null ? row : refuseLine(row.line, wrong),
  );
  return hasHeader ? withRowNameHeading(rows, separator, R_QUOTES.test(body)) : rows;
};
