/** Reads the rows of one .xlsx worksheet. Empty rows use no memory. */
import { refuseUsage } from '../../../base/errors/errors.ts';
import { COLUMNS_MAX, countValues, isEmpty, quoteCell, refuseLine, type RawRow } from './rows.ts';
import {
  isTrue,
  refuseDamaged,
  type Archive,
  type Attribute,
  type Visitor,
} from './workbook-archive.ts';
import { RichText, type CellReader, type StoredCell } from './workbook-cells.ts';
import { partitionPoint } from '../../../base/records/binary-search.ts';

/** The maximum total number of cells, counting each row up to its last value. */
const CELLS_MAX = 50_000_000;
/**
 * The same for the cells beyond the widest possible table. A value in the last column takes a few
 * bytes in the file, but 16 384 cells in memory.
 */
const FAR_CELLS_MAX = 1_000_000;

interface CellPosition {
  readonly line: number;
  /** The zero-based column index. */
  readonly column: number;
}

interface SheetRow extends RawRow {
  readonly cells: string[];
  mergedFrom?: number;
}

interface Layout {
  /** The line numbers of the hidden rows. */
  readonly hidden: ReadonlySet<number>;
  /** The ranges of merged cells, such as B2:C3. */
  readonly merged: readonly string[];
}

const parseAddress = (address: string): CellPosition => {
  const [, letters = '', digits] =
    /^\$?([A-Z]{1,3})\$?(\d{1,9})$/.exec(address.toUpperCase()) ?? [];
  if (digits === undefined) refuseDamaged(`${quoteCell(address)} is not a valid cell address`);
  let column = 0;
  for (let at = 0; at < letters.length; at += 1) column = 26 * column + letters.charCodeAt(at) - 64;
  return { line: Number(digits), column: column - 1 };
};

const describePosition = ({ line, column }: CellPosition): string =>
  `column ${column + 1} of line ${line}`;

/**
 * Returns an XML visitor that calls `onCell` for each non-empty cell, and collects the sheet's
 * `Layout` as it goes. A row or cell without an address is placed directly after the previous one.
 */
const createCellVisitor = (
  textOf: CellReader,
  onCell: (position: CellPosition, text: string) => void,
): Visitor & Layout => {
  const [hidden, merged, rich] = [new Set<number>(), [] as string[], new RichText()];
  let position: CellPosition = { line: 0, column: -1 };
  let cell: StoredCell | null = null;
  let [isInData, isInValue, isRowHidden] = [false, false, false];
  const beginRow = (attribute: Attribute): void => {
    position = { line: parseAddress(`A${attribute('r') ?? position.line + 1}`).line, column: -1 };
    isRowHidden = isTrue(attribute('hidden')) || Number(attribute('ht') || 1) === 0;
  };
  const beginCell = (attribute: Attribute): void => {
    const address = attribute('r');
    position =
      address === undefined ? { ...position, column: position.column + 1 } : parseAddress(address);
    cell = { type: attribute('t') || 'n', style: Number(attribute('s') ?? 0), hasFormula: false };
  };
  const endCell = (stored: StoredCell): void => {
    const text =
      textOf(stored) ?? refuseDamaged(`the text in ${describePosition(position)} is missing`);
    cell = null;
    if (text === '') return;
    if (isRowHidden) hidden.add(position.line);
    onCell(position, text);
  };
  return {
    hidden,
    merged,
    open: (name, attribute) => {
      if (cell !== null) {
        isInValue = name === 'v';
        if (isInValue) cell.value = '';
        else if (name === 'f') cell.hasFormula = true;
        else rich.enter(name, true);
      } else if (name === 'sheetData') isInData = true;
      else if (name === 'mergeCell') merged.push(attribute('ref') ?? '');
      else if (isInData && name === 'row') beginRow(attribute);
      else if (isInData && name === 'c') beginCell(attribute);
    },
    text: (text) => {
      if (cell === null) return;
      if (isInValue) cell.value += text;
      else rich.add(text);
    },
    close: (name) => {
      isInValue = false;
      if (name === 'sheetData') isInData = false;
      if (cell === null) return;
      if (name === 'c') endCell(cell);
      else if (name === 'is') cell.inline = rich.take();
      else rich.enter(name, false);
    },
  };
};

/** Whether the sheet at the archive path `part` has any value. Parsing stops at the first one. */
export const hasValue = (archive: Archive, part: string, textOf: CellReader): boolean => {
  let isFound = false;
  const visitor = createCellVisitor(textOf, (_, text) => (isFound ||= !isEmpty(text)));
  archive.read(part, { ...visitor, isDone: () => isFound });
  return isFound;
};

/** The index of the first row at or below `line`. */
const indexFrom = (rows: readonly RawRow[], line: number): number =>
  partitionPoint(rows.length, (at) => (rows[at] as RawRow).line < line);

class Grid {
  private readonly byLine = new Map<number, SheetRow>();
  private cellCount = 0;
  private farCellCount = 0;

  add(position: CellPosition, text: string): void {
    const { line, column } = position;
    // Every row gets at least two cells. A title above the table then has a trailing empty cell, as
    // it would in a CSV export, so that header detection (`findHeader`) treats both formats alike.
    const row = this.byLine.get(line) ?? { line, cells: ['', ''], isOfWorkbook: true };
    this.byLine.set(line, row);
    if ((row.cells[column] ?? '') !== '')
      refuseDamaged(`${describePosition(position)} has two values`);
    this.set(row, column, text);
  }

  /**
   * Returns the rows, after applying the ranges of merged cells in `merged`. For the range B2:C3,
   * whose value is stored in B2:
   * - The value is copied down to B3, so that each row has it.
   * - It is not copied to the right, so that a title across several columns stays one value.
   * - However, the file may still store values for C2 and C3, which the spreadsheet does not show.
   *   Any such value is replaced by that of B2.
   * - If row 3 has no value of its own in any column, it is omitted.
   */
  rows(merged: readonly string[]): SheetRow[] {
    const rows = [...this.byLine.values()]
      .filter((row) => countValues(row) > 0)
      .sort((a, b) => a.line - b.line);
    let coveredCells = 0;
    for (const range of merged) {
      const [first, last = first] = range.split(':').map(parseAddress) as [
        CellPosition,
        CellPosition?,
      ];
      const text = this.byLine.get(first.line)?.cells[first.column] ?? '';
      for (const row of rows.slice(indexFrom(rows, first.line), indexFrom(rows, last.line + 1))) {
        this.set(row, first.column, text);
        if (row.line > first.line && !isEmpty(text))
          row.mergedFrom = Math.min(row.mergedFrom ?? first.line, first.line);
        const end = Math.min(last.column + 1, row.cells.length);
        for (let at = first.column + 1; at < end; at += 1)
          if (row.cells[at] !== '') row.cells[at] = text;
        coveredCells += Math.max(1, end - first.column);
        if (coveredCells > CELLS_MAX) refuseDamaged('its merged cells overlap');
      }
    }
    return rows.filter((row) => countValues(row) > 0);
  }

  private set({ line, cells }: SheetRow, column: number, text: string): void {
    this.cellCount += Math.max(0, column + 1 - cells.length);
    if (this.cellCount > CELLS_MAX)
      refuseUsage(
        `the sheet exceeds the limit of ${CELLS_MAX} cells (including empty ones) at line ${line}`,
      );
    this.farCellCount += Math.max(0, column + 1 - Math.max(cells.length, COLUMNS_MAX));
    if (this.farCellCount > FAR_CELLS_MAX)
      refuseLine(
        line,
        `too many rows have values beyond column ${COLUMNS_MAX}, such as this one in column ` +
          `${column + 1}; delete those values, or move the table to the left`,
      );
    while (cells.length < column) cells.push('');
    cells[column] = text;
  }
}

/** Returns the non-empty rows, in order. */
export const readRows = (archive: Archive, part: string, textOf: CellReader): RawRow[] => {
  const grid = new Grid();
  const visitor = createCellVisitor(textOf, (position, text) => grid.add(position, text));
  archive.read(part, visitor);
  return grid
    .rows(visitor.merged)
    .map((row) => (visitor.hidden.has(row.line) ? { ...row, isHidden: true } : row));
};
