/** The rows of a table before its header is known, from separated text or from a workbook. */
import { refuseUsage } from '../../../base/errors/errors.ts';
import { shortened } from '../files/entry.ts';

export interface Row {
  /** The line of the file on which the row begins, from 1. */
  readonly line: number;
  readonly cells: readonly string[];
  /** The indexes of the cells that had blanks before their opening quote, as in `a, "b"`. */
  readonly typedQuotes?: readonly number[];
  readonly isOfWorkbook?: true;
  /** A spreadsheet does not show the row. */
  readonly isHidden?: boolean;
  /** The first line from which a merged cell with a value reaches down into this row. */
  readonly mergedFrom?: number;
}

export const refuseLine = (line: number, why: string): never => refuseUsage(`line ${line}: ${why}`);

export const quoted = (text: string): string => JSON.stringify(shortened(text));

export const isEmpty = (cell: string): boolean => cell.trim() === '';

/** The number of cells that have a value. */
export const countOf = ({ cells }: Row): number => cells.filter((cell) => !isEmpty(cell)).length;

/** The number of cells up to the last one that has a value. */
export const widthOf = ({ cells }: Row): number =>
  cells.findLastIndex((cell) => !isEmpty(cell)) + 1;
