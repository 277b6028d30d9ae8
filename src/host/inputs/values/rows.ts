/**
 * The raw rows of a table, read from delimited text or a workbook, before its header has been
 * identified.
 */
import { refuseUsage } from '../../../base/errors/errors.ts';
import { abbreviateName } from '../files/entry.ts';

export const COLUMNS_MAX = 255;

export interface RawRow {
  /** The line of the file on which the row starts, counting from 1. */
  readonly line: number;
  readonly cells: readonly string[];
  /**
   * The indexes of the cells that had blanks before their opening quote, as in `a, "b"`. Such
   * blanks suggest a hand-typed table, whose other cells are trimmed.
   */
  readonly typedQuotes?: readonly number[];
  /** True if the row comes from an .xlsx file rather than from delimited text. */
  readonly isOfWorkbook?: true;
  /** True if the row is hidden in the spreadsheet. */
  readonly isHidden?: boolean;
  /**
   * If a non-empty merged cell extends down into this row, the line on which the topmost such cell
   * starts.
   */
  readonly mergedFrom?: number;
}

export const refuseLine = (line: number, why: string): never => refuseUsage(`line ${line}: ${why}`);

export const quoteCell = (text: string): string => JSON.stringify(abbreviateName(text));

export const isEmpty = (cell: string): boolean => cell.trim() === '';

/** The number of cells that have a value. */
export const countValues = ({ cells }: RawRow): number =>
  cells.filter((cell) => !isEmpty(cell)).length;

/** The number of cells up to the last one that has a value. */
export const rowWidthOf = ({ cells }: RawRow): number =>
  cells.findLastIndex((cell) => !isEmpty(cell)) + 1;
