/** Formats results as a terminal table, as tab-separated lines, as CSV and as JSON Lines. */
import { fit, shrinkColumns, displayWidthOf } from '../../../base/strings/columns.ts';
import { escapeJsonForTerminal, jsonText, paint } from '../../../display/text/format.ts';
import { printable } from '../../../base/strings/words.ts';
import type { ItemResult } from '../../../jobs/reader/results/item-result.ts';
import { NOT_ASCII } from '../../../jobs/reader/results/samples.ts';
import type { Cell } from '../../../display/text/result-columns.ts';
import type { ResultColumn } from './results-columns.ts';

export type PrintableRow = Partial<Pick<ItemResult, 'status' | 'reason' | 'fields'>> & {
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
 * Matches text that a spreadsheet would read as a formula, also after it has removed quotes.
 * Negative numbers are exempt.
 */
const FORMULA =
  /^(?!-(?:(?:\d+(?:[.,]\d*)?|[.,]\d+)(?:e[-+]?\d+)?|inf|infinity|nan)$)"*[=+\-@\t\r]/i;

const escapeFormula = (text: string): string => (FORMULA.test(text) ? `'${text}` : text);

/**
 * Formats rows as tab-separated lines. Each item takes exactly one line, even if its values contain
 * newlines or tabs. An empty `last` cell shows why the item failed, and any cell that is still
 * empty shows "-". Formulas are escaped unless `isRaw`.
 */
export const tabSeparatedFormat = <Row extends PrintableRow>(
  columns: readonly ResultColumn<Row>[],
  { isRaw = false } = {},
): RowFormat<Row> => {
  const textOf = (cell: Cell): string => {
    const text = printable(`${plainOf(cell) ?? ''}`) || '-';
    return isRaw || text === '-' ? text : escapeFormula(text);
  };
  return {
    line: (result) =>
      `${columns
        .map(({ name, value }) =>
          textOf(value(result) || (name === 'last' ? (result.reason ?? null) : value(result))),
        )
        .join('\t')}\n`,
  };
};

const BOM = '\ufeff';
/** Includes the separators of other locales, and the outer spaces that some parsers would trim. */
const NEEDS_QUOTES = /^ |[",;\t\r\n\ufeff]| $/;
/**
 * A spreadsheet that splits at semicolons or tabs ignores a quote that follows a comma, so each of
 * these parts of a quoted value can become a cell.
 */
const LATER_PART = /(?<=[;\t\r\n])[^;\t\r\n]+/g;

const quoted = (text: string): string => `"${text.replaceAll('"', '""')}"`;

/**
 * Formats rows as CSV. Unless `isRaw`, prefixes formula-like cells with an apostrophe, and adds a
 * byte order mark if there is non-ASCII text. Programs other than spreadsheets may read the mark as
 * part of the first heading.
 */
export const csvFormat = <Row extends PrintableRow>(
  columns: readonly ResultColumn<Row>[],
  { isTerminal = false, isRaw = false } = {},
): RowFormat<Row> => {
  const textOf = (cell: Cell): string => {
    const plain = plainOf(cell);
    if (typeof plain !== 'string' || plain === '') return `${plain ?? ''}`;
    const text = isTerminal ? printable(plain) : plain;
    if (!NEEDS_QUOTES.test(text) && (isRaw || !FORMULA.test(text))) return text;
    return quoted(isRaw ? text : escapeFormula(text).replaceAll(LATER_PART, escapeFormula));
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
  if (isTerminal || isRaw) return { header: () => head, line: lineOf };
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

/** A row omits the columns of `--fields` that it lacks, because each item may have its own. */
export const jsonFormat = <Row extends PrintableRow>(
  columns: readonly ResultColumn<Row>[],
): RowFormat<Row> => {
  // Remove duplicates, so that a column that was requested twice produces one key.
  const distinct = [...new Map(columns.map((column) => [column.name, column])).values()];
  const fixed = distinct.filter(({ addedField }) => addedField === undefined);
  const byField = new Map(distinct.map((column) => [column.addedField, column]));
  const fieldsAt = distinct.findIndex(({ addedField }) => addedField !== undefined);
  return {
    line: (result) => {
      const own = result.fields?.flatMap(({ name }) => byField.get(name) ?? []) ?? [];
      const members = [...fixed.slice(0, fieldsAt), ...own, ...fixed.slice(fieldsAt)].map(
        ({ name, value }) => `${jsonText(name)}:${jsonOf(value(result))}`,
      );
      return `{${members.join(',')}}\n`;
    },
  };
};
