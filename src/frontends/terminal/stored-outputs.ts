/** Reads the stored output of finished items, for `results --print` and `run --print`. */
import { join } from 'node:path';
import { mapConcurrently } from '../../base/async/concurrency.ts';
import { batchesOf } from '../../base/records/collections.ts';
import { tailOf } from '../../base/records/output-cut.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { inlineBytesOf, type Result } from '../../base/records/result.ts';
import { plural, printable } from '../../base/strings/words.ts';
import { callsFor } from '../../host/fs/file-calls.ts';
import { lanesFor } from '../../host/fs/lanes.ts';
import { readOrder } from '../../host/inputs/stored-order.ts';
import { readLoggedErrors } from '../../jobs/export/logged-errors.ts';
import { ExportLosses } from '../../jobs/export/losses.ts';
import type { ResultsDirs } from '../../jobs/reader/locate.ts';
import type { JobReader } from '../../jobs/reader/open.ts';
import type { ItemResult } from '../../jobs/reader/results/item-result.ts';
import { inPresentOrder } from '../../jobs/reader/results/present-order.ts';
import { readListing } from '../../jobs/reader/results/results.ts';
import { ResultRecords } from '../../jobs/store/records.ts';
import type { ItemOutput } from './item-output.ts';
import { printNotice, printWarning } from './output.ts';

/**
 * The approximate memory budget for one batch of rows. For items without a result file, stderr must
 * be fetched from the job's logs. Batching lets one pass over the logs serve many items.
 */
const BATCH_BYTES = 64 * 1024 * 1024;
const ROW_OVERHEAD_BYTES = 1024;
/** The maximum number of rows that are read ahead of printing. */
const ROWS_AHEAD = 256;
/** This much output counts as one more row towards `ROWS_AHEAD`. */
const LONG_OUTPUT_BYTES = 64 * 1024;

const hasStderrOnlyInLog = ({ path, stderrBytes }: ItemResult): boolean =>
  path === null && (stderrBytes ?? 0) > 0;

function* withOutput(rows: Iterable<ItemResult>): Generator<ItemResult> {
  for (const row of rows) if (row.stdoutBytes !== 0 || row.stderrBytes !== 0) yield row;
}

const memoryBytesOf = (row: ItemResult): number =>
  ROW_OVERHEAD_BYTES + (hasStderrOnlyInLog(row) ? (row.stderrBytes ?? 0) : 0);

/**
 * How much a row counts towards ROWS_AHEAD, the limit on rows that are read concurrently. All their
 * output is verified before any is printed, so a row with long output counts as several, to limit
 * that delay.
 */
const weightOf = ({ stdoutBytes, stderrBytes }: ItemResult): number =>
  1 + ((stdoutBytes ?? 0) + (stderrBytes ?? 0)) / LONG_OUTPUT_BYTES;

/**
 * Wraps a stream that is held in memory. `bytes` is its original size, which exceeds that of
 * `stored` if it was truncated.
 */
const inMemory = (stored: Buffer, bytes = stored.length): ItemOutput['stdout'] => ({
  bytes,
  base64: stored.toString('base64'),
  file: null,
});

const streamOf = (output: string, stream: Result['stdout' | 'stderr']): ItemOutput['stdout'] => {
  const { bytes, file } = stream;
  if (file === undefined) return inMemory(inlineBytesOf(stream), bytes);
  return { bytes, base64: '', file: { path: join(output, outputLayout.file(file.sha256)) } };
};

export interface OutputSource extends ResultsDirs {
  readonly job: JobReader | null;
}

export interface StoredOutput {
  readonly row: ItemResult;
  readonly output: ItemOutput;
}

/** The latest attempt of each done or failed item. The result can be iterated repeatedly. */
export const readFinishedRows = async ({
  job,
  ...dirs
}: OutputSource): Promise<Iterable<ItemResult>> => {
  const listing = await readListing({ ...dirs, lastLines: false, retained: false }, job);
  return { [Symbol.iterator]: () => listing.rows(['done', 'failed']) };
};

/** Sorts rows by their position in the last run, which then is their item number too. */
export const inInputOrder = async (
  rows: Iterable<ItemResult>,
  job: JobReader | null,
): Promise<Iterable<ItemResult>> =>
  job === null
    ? rows
    : inPresentOrder(rows, await readOrder({ directory: job.directory, epoch: job.view.epoch }), {
        renumbers: true,
      });

export class StoredOutputs {
  private readonly source: OutputSource;
  private readonly losses: ExportLosses;
  private readonly records: ResultRecords;
  private unreadableCount = 0;
  private incompleteStderrCount = 0;

  constructor(source: OutputSource) {
    this.source = source;
    this.losses = new ExportLosses({ ...source, epoch: source.job?.view.epoch ?? null }, null);
    this.records = new ResultRecords(source.output);
  }

  /**
   * Yields the stored stdout and stderr of each row, in order. Skips items whose output is empty,
   * missing or damaged.
   */
  async *of(rows: Iterable<ItemResult>): AsyncIterable<StoredOutput> {
    const fileCalls = callsFor(this.source.output);
    for (const batch of batchesOf(withOutput(rows), BATCH_BYTES, memoryBytesOf)) {
      const items = new Set(batch.filter(hasStderrOnlyInLog).map(({ item }) => item));
      const logged = readLoggedErrors(this.source.job, items);
      for (const ahead of batchesOf(batch, fileCalls.isQuick ? 1 : ROWS_AHEAD, weightOf)) {
        const read = await mapConcurrently(ahead, lanesFor(fileCalls), async (row) => ({
          row,
          output:
            row.path === null
              ? this.fromLog(row, logged.get(row.item))
              : await this.fromRecord(row),
        }));
        for (const { row, output } of read) if (output !== null) yield { row, output };
      }
    }
  }

  private fromLog(row: ItemResult, errors: Buffer = Buffer.of()): ItemOutput {
    const { item, name, stderrBytes } = row;
    const wasCut = tailOf(errors) !== null;
    const bytes = stderrBytes ?? 0;
    if (!wasCut && errors.length < bytes) this.incompleteStderrCount += 1;
    const stderr = inMemory(errors, wasCut ? bytes : errors.length);
    return { item, name, stdout: inMemory(Buffer.of()), stderr };
  }

  private async fromRecord(row: ItemResult): Promise<ItemOutput | null> {
    const { losses } = this;
    const record = await losses.recordOf(row, this.records);
    if (record === 'unread') this.unreadableCount += 1;
    if (record === 'unread' || record === 'lost') return null;
    // Do not check the {out} files, because stdout and stderr can be printed without them.
    const loss = await losses.check({ ...record, files: [] });
    if (loss !== null) {
      losses.note(row, loss);
      return null;
    }
    const { output } = this.source;
    const [stdout, stderr] = [streamOf(output, record.stdout), streamOf(output, record.stderr)];
    return { item: row.item, name: row.name, stdout, stderr };
  }

  /**
   * Reports any output that was skipped. Resolves to false if a result was lost or unreadable.
   * Standard error that is missing from the logs only causes a warning.
   */
  async conclude(): Promise<boolean> {
    const { losses, unreadableCount, incompleteStderrCount } = this;
    if (incompleteStderrCount > 0)
      printWarning(
        `the logs are missing some or all of the stderr of ${plural(incompleteStderrCount, 'item')}`,
      );
    const lines = await losses.conclude('printed');
    if (unreadableCount > 0)
      lines.push(
        `${plural(unreadableCount, 'result')} could not be read${await losses.adviceForUnread('print')}`,
      );
    for (const line of lines) await printNotice(printable(line));
    return lines.length === 0;
  }
}
