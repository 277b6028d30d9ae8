/**
 * The summary that `gc --retire` writes to the output directory. It records which results were
 * current, which is otherwise known only from the ledger. The next run removes it.
 */
import type { SharedDirectory } from '../../../base/ports/directory.ts';
import { readRecordOnce } from '../../../base/async/record-reader.ts';
import { sealRecord } from '../../../base/records/envelope.ts';
import {
  RETIRED_RESULTS,
  type RetiredResults,
} from '../../../base/records/generated/retired-results.ts';
import { outputLayout } from '../../../base/records/output-layout.ts';
import { TABLE_BYTES_MAX } from '../../../base/records/result.ts';
import type { ItemResult } from '../results/item-result.ts';

/** Encodes the summary. Null if no item has a result record. */
export const retiredBytes = (epoch: string, rows: Iterable<ItemResult>): Uint8Array | null => {
  const [superseded, earlier]: [string[], string[]] = [[], []];
  let current = 0;
  for (const row of rows) {
    if (row.path === null) continue;
    if (!row.current) (row.superseded ? superseded : earlier).push(row.item);
    else if (row.status === 'done') current += 1;
  }
  if (current + superseded.length + earlier.length === 0) return null;
  return sealRecord({ schema: RETIRED_RESULTS.schema, epoch, current, superseded, earlier });
};

export const readRetired = (output: SharedDirectory): RetiredResults | null => {
  const opened = readRecordOnce(output, outputLayout.retired, RETIRED_RESULTS, TABLE_BYTES_MAX);
  return opened.ok ? opened.value : null;
};
