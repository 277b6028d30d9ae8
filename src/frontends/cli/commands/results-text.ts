/** Formats results as a terminal table, as tab-separated lines, as CSV and as JSON Lines. */
import { fit, shrinkColumns, displayWidthOf } from '../../../base/strings/columns.ts';
import { escapeJsonForTerminal, jsonText, paint } from '../../../display/text/format.ts';
import { printable } from '../../../base/strings/words.ts';
import type { ItemResult } from '../../../jobs/reader/results/item-result.ts';
import { NOT_ASCII } from '../../../jobs/reader/results/samples.ts';
import type { Cell } from '../../../display/text/result-columns.ts';
import type { ResultColumn } from './results-columns.ts';

export type PrintableRow = Partial<Pick<ItemResult, 'status' | 'reason'>> & {
  readonly item: string;
};

export interface RowFormat<Row> {
  /**
   * Called for each row before any is printed, for example to measure column widths. Returning
   * false ends this first pass early.
   */
  readonly scan?: (row: Row) => boolean;
  readonly header?: () => string;
  readonly line: (row: Row) => string;
}

const GAP = '  ';

const plainOf = (cell: Cell): string | number | null =>
  typeof cell === 'object' && cell !== null ? cell.text : cell;

const tableCellText = <Row>({ shown, value }: ResultColumn<Row>, result: Row): string =>
  printable(shown?.(result) ?? String(plainOf(value(result)) ?? ''));

export const tableFormat = <Row extends PrintableRow>(
  columns: readonly ResultColumn<Row>[],
  terminal: { readonly width: number; readonly colour: boolean },
): RowFormat<Row> => {
  const cellsOf = (result: Row): string[] => columns.map((column) => tableCellText(column, result));
  const heads = columns.map(({ name }) => printable(name));
  const widths = heads.map((head) => displayWidthOf(head));
  const room = terminal.width - GAP.length * (columns.length - 1);
  let fittedWidths: readonly number[] | undefined;
  const lineOf = (cells: readonly string[]): string =>
    cells
      .map((cell, index) => fit(cell, (fittedWidths ??= shrinkColumns(widths, room))[index] ?? 0))
      .join(GAP)
      .trimEnd();
  return {
    scan: (result) => {
      for (const [index, cell] of cellsOf(result).entries())
        widths[index] = Math.max(widths[index] ?? 0, displayWidthOf(cell));
      return true;
    },
    header: () => `${paint(lineOf(heads), 'bold', terminal.colour)}\n`,
    line: (result) => {
      const line = lineOf(cellsOf(result));
      return `${result.status === 'failed' ? paint(line, 'red', terminal.colour) : line}\n`;
    },
  };
};

/**
 * Formats rows as tab-separated lines. Each item takes exactly one line, even if its values contain
 * newlines or tabs. An empty `last` cell shows why the item failed, and any cell that is still
 * empty shows "-".
 */
export const tabSeparatedFormat = <Row extends PrintableRow>(
  columns: readonly ResultColumn<Row>[],
): RowFormat<Row> => {
  const textOf = (cell: Cell): string => `${plainOf(cell) ?? ''}` || '-';
  return {
    line: (result) =>
      `${columns
        .map(({ name, value }) =>
          textOf(value(result) || (name === 'last' ? (result.reason ?? null) : value(result))),
        )
        .map(printable)
        .join('\t')}\n`,
  };
};

/** Matches cells that a spreadsheet would read as a formula. Negative numbers are exempt. */
const FORMULA = /^(?!-(?:(?:\d+(?:[.,]\d*)?|[.,]\d+)(?:e[-+]?\d+)?|inf|infinity|nan)$)[=+\-@\t\r]/i;
const BOM = '\ufeff';
/** Also quote cells with leading or trailing spaces, which some CSV parsers would trim. */
const NEEDS_QUOTES = /^ |[",\r\n\ufeff]| $/;

const quoted = (text: string): string => `"${text.replaceAll('"', '""')}"`;

/**
 * Formats rows as CSV. Prefixes formula-like cells with an apostrophe, unless `isRaw`. Adds a byte
 * order mark only if there is non-ASCII text, because programs other than spreadsheets may read the
 * mark as part of the first heading.
 */
export const csvFormat = <Row extends PrintableRow>(
  columns: readonly ResultColumn<Row>[],
  { isTerminal = false, isRaw = false } = {},
): RowFormat<Row> => {
  const textOf = (cell: Cell): string => {
    const plain = plainOf(cell);
    if (typeof plain !== 'string' || plain === '') return `${plain ?? ''}`;
    const text = isTerminal ? printable(plain) : plain;
    if (!isRaw && FORMULA.test(text)) return quoted(`'${text}`);
    return NEEDS_QUOTES.test(text) ? quoted(text) : text;
  };
  const head = `${columns.map(({ name }) => textOf(name)).join(',')}\r\n`;
  const lineOf = (result: Row): string => {
    let line: string | undefined;
    for (const { value } of columns) {
      const text = textOf(value(result));
      line = line === undefined ? text : `${line},${text}`;
    }
    return `${line ?? ''}\r\n`;
  };
  if (isTerminal) return { header: () => head, line: lineOf };
  let isAscii = !NOT_ASCII.test(head);
  return {
    scan: (result) => (isAscii &&= !NOT_ASCII.test(lineOf(result))),
    // Without the mark, a spreadsheet decodes UTF-8 with the legacy encoding of its locale.
    header: () => (isAscii ? head : BOM + head),
    line: lineOf,
  };
};

const jsonOf = (cell: Cell): string =>
  typeof cell === 'object' && cell !== null ? escapeJsonForTerminal(cell.json) : jsonText(cell);

export const jsonFormat = <Row extends PrintableRow>(
  columns: readonly ResultColumn<Row>[],
): RowFormat<Row> => {
  // Remove duplicates, so that a column that was requested twice produces one key.
  const members = Object.entries(
    Object.fromEntries(columns.map(({ name, value }) => [name, value])),
  );
  return {
    line: (result) =>
      `{${members.map(([name, value]) => `${jsonText(name)}:${jsonOf(value(result))}`).join(',')}}\n`,
  };
};
