/** The lines that each format of `results` produces for some rows. */
import type { ResultColumn } from '../../src/frontends/cli/commands/results-columns.ts';
import {
  csvFormat,
  jsonFormat,
  tabSeparatedFormat,
  tableFormat,
  type RowFormat,
} from '../../src/frontends/cli/commands/results-text.ts';
import type { ItemResult } from '../../src/jobs/reader/results/item-result.ts';

type Rows = Iterable<ItemResult>;
type Columns = readonly ResultColumn[];

const render = (
  { scan, header, line }: RowFormat<ItemResult>,
  rows: Rows,
  samples = rows,
): string[] => {
  for (const row of samples) if (scan?.(row) !== true) break;
  return [...(header ? [header()] : []), ...Array.from(rows, line)];
};

export const csvText = (
  rows: Rows,
  columns: Columns,
  { isRaw = false, samples = rows } = {},
): string[] => render(csvFormat(columns, { isRaw }), rows, samples);

export const jsonLines = (rows: Rows, columns: Columns): string[] =>
  render(jsonFormat(columns), rows);

export const linesText = (rows: Rows, columns: Columns, { isRaw = false } = {}): string[] =>
  render(tabSeparatedFormat(columns, { isRaw }), rows);

export const tableText = (
  rows: Rows,
  columns: Columns,
  terminal: Parameters<typeof tableFormat>[1],
): string[] => render(tableFormat(columns, terminal), rows);

export const NOTHING_STORED = { recordOf: () => null, wholeLineOf: () => null };
