/** Streams the rows of `results` to standard output, in the format that the flags select. */
import { withProgress } from '../../../base/async/reading-progress.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import { batchesOf } from '../../../base/records/collections.ts';
import { wantsColour } from '../../../display/text/format.ts';
import { FILES_PER_BATCH } from '../../../jobs/store/read-ahead.ts';
import type { FlagValues } from '../../../library/options/flags.ts';
import { DATA, printData, terminalColumns } from '../../terminal/output.ts';
import { streams } from '../../terminal/streams.ts';
import type { ResultColumn } from './results-columns.ts';
import {
  csvFormat,
  jsonFormat,
  tabSeparatedFormat,
  tableFormat,
  type RowFormat,
  type PrintableRow,
} from './results-text.ts';

const TERMINAL_WIDTH_DEFAULT = 80;
/** As many as a spreadsheet has. If items have fields of their own, a table grows quadratically. */
const COLUMNS_MAX = 16_384;
const CHARACTERS_PER_WRITE = 64 * 1024;

interface Table<Row> {
  readonly rows: Iterable<Row>;
  /**
   * A subset of the rows that is guaranteed to contain non-ASCII text if any row does. CSV output
   * scans it, instead of all rows, to decide whether a byte order mark is needed.
   */
  readonly samples?: Iterable<Row>;
  /** Prefetches the stored records that the columns need for these rows. */
  readonly prefetch?: (rows: readonly Row[]) => Promise<void>;
}

const formatFor = <Row extends PrintableRow>(
  columns: readonly ResultColumn<Row>[],
  { csv = false, jsonl = false, raw = false }: FlagValues,
): RowFormat<Row> => {
  const isTerminal = streams.stdout.isTTY;
  if (jsonl) return jsonFormat(columns);
  if (columns.length > COLUMNS_MAX)
    refuseUsage(
      `the table would have ${columns.length} columns, but the limit is ${COLUMNS_MAX}; ` +
        'use --jsonl, or select fields with --columns',
    );
  if (csv) return csvFormat(columns, { isTerminal, isRaw: raw });
  if (!isTerminal) return tabSeparatedFormat(columns, { isRaw: raw });
  const width = terminalColumns('stdout') ?? TERMINAL_WIDTH_DEFAULT;
  return tableFormat(columns, { width, colour: wantsColour(process.env, isTerminal) });
};

export const printRows = async <Row extends PrintableRow>(
  { rows, samples = rows, prefetch }: Table<Row>,
  columns: readonly ResultColumn<Row>[],
  values: FlagValues,
): Promise<void> => {
  async function* prefetched(all: Iterable<Row>): AsyncGenerator<Row[]> {
    for (const batch of batchesOf(withProgress('formatting', all), FILES_PER_BATCH)) {
      await prefetch?.(batch);
      yield batch;
    }
  }
  const { scan, header, line } = formatFor(columns, values);
  if (scan !== undefined)
    for await (const batch of prefetched(values.csv === true ? samples : rows))
      if (!batch.every(scan)) break;
  let pending = header?.() ?? '';
  for await (const batch of prefetched(rows))
    for (const row of batch) {
      pending += line(row);
      if (pending.length < CHARACTERS_PER_WRITE) continue;
      await printData(pending);
      if (DATA.stdout.isClosed) return;
      pending = '';
    }
  if (pending !== '') await printData(pending);
};
