/**
 * Speeds up resuming a job that has a long list of values. The digest of the latest list is
 * recorded, so that a run with the same list can mark all its items as current without scanning it
 * again [P-323]. The record is only a cache: it is checked against the ledger before use, may be
 * stale or missing, and is not synced.
 */
import { hash } from 'node:crypto';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import type { ScanEntry, ScanShare } from '../../base/ports/inputs.ts';
import { openRecord, sealRecord } from '../../base/records/envelope.ts';
import { LAST_LIST, type LastList } from '../../base/records/generated/last-list.ts';
import { layout } from '../../base/records/layout.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { reuseOrder, withStoredOrder, type SelectionOfJob } from './stored-order.ts';
import type { Values } from './values/value-inputs.ts';

interface List {
  readonly values: Values;
  /**
   * The settings that affect whether `scan` accepts the values. They are included in the list's
   * digest.
   */
  readonly checks?: unknown;
  readonly scan: (share: ScanShare) => AsyncIterable<ScanEntry>;
}

export const digestOfList = async (
  { values, checks }: Omit<List, 'scan'>,
  signal?: AbortSignal,
): Promise<string> => hash('sha256', JSON.stringify([await values.digest(signal), checks]));

const readLastList = ({ directory, epoch }: SelectionOfJob): LastList | null => {
  const bytes = unlessFailing(() => directory.readFresh(layout.lastList(epoch), RECORD_BYTES_MAX));
  const opened = bytes === null ? null : openRecord(bytes, LAST_LIST);
  return opened?.ok === true ? opened.value : null;
};

export const storeLastList = (
  { directory, epoch, selection }: SelectionOfJob,
  { list, count, checksum, orders }: Pick<LastList, 'list' | 'count' | 'checksum' | 'orders'>,
): Promise<void> => {
  const record = sealRecord({ schema: LAST_LIST.schema, list, selection, count, checksum, orders });
  return directory.replace(layout.lastList(epoch), record).catch(ignoreFailure);
};

/**
 * Scans a list of values. If the list is unchanged since the last run, `share.reselect` is asked to
 * select all its items in the ledger at once. If that succeeds, only a sample of the items is
 * yielded instead of the whole list.
 */
export async function* scanList(
  source: List,
  share: ScanShare,
  job: SelectionOfJob,
): AsyncIterable<ScanEntry> {
  const listDigest = await digestOfList(source, share.signal);
  if (share.signal?.aborted === true) return;
  const last = share.known?.count === 0 ? null : readLastList(job);
  const isUnchanged = last?.list === listDigest && (await reuseOrder(last.orders, share, job));
  if (isUnchanged && (await share.reselect?.(last)) === true) {
    await storeLastList(job, last);
    const known = { count: last.count, has: () => true };
    return yield* source.scan({ ...share, known, isSample: true });
  }
  // `withStoredOrder` fills this with the digests of the files that store the order of the items.
  const orders: string[] = [];
  yield* withStoredOrder(source.scan(share), share, job, orders);
  const selected = await share.finishList?.();
  if (selected?.selection === job.selection)
    await storeLastList(job, { list: listDigest, orders, ...selected });
}
