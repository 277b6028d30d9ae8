/**
 * A job that starts without items defers creating its ledger. This module creates the shards later,
 * and detects whether they exist yet [P-320].
 */
import { STORED_REQUEST, type Job } from '../../base/records/record-kinds.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { layout } from '../../base/records/layout.ts';
import { highestNumber, segmentName } from '../../base/records/segment.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { readRecordOnce } from '../../base/async/record-reader.ts';
import { REQUEST_RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import type { LedgerPorts } from './types.ts';

export const isLedgerDeferred = (job: Job): boolean =>
  job.requires?.includes('deferred-ledger') === true;

export const listShards = (directory: SharedDirectory, { epoch, shards }: Job): number[] =>
  (directory.listFresh(layout.ledger(epoch)) ?? []).map(Number).filter((shard) => shard < shards);

const wasOpened = (directory: SharedDirectory, { incarnation }: Job): boolean => {
  const last = highestNumber(directory.listFresh(layout.requests) ?? [], /^\d+\.json$/);
  if (last === 0) return false;
  const path = layout.request(last);
  const read = readRecordOnce(directory, path, STORED_REQUEST, REQUEST_RECORD_BYTES_MAX);
  return read.ok && read.value.state.creator === incarnation && 'ledgerSince' in read.value.state;
};

/**
 * True if the shards have not all been created yet. They are created before the first transaction,
 * and before the request log entry that opens the ledger. Once either exists, a missing shard is
 * lost or not yet visible, and must not be treated as empty.
 */
export const lacksLedger = async (directory: SharedDirectory, job: Job): Promise<boolean> => {
  if (!isLedgerDeferred(job)) return false;
  const segment = segmentName(1, job.incarnation);
  const isEmpty = (shard: number): boolean =>
    directory.listFresh(layout.segment(job.epoch, shard, segment))?.length === 0;
  return withRetry(directory, () => {
    const shards = listShards(directory, job);
    return shards.length < job.shards && shards.every(isEmpty) && !wasOpened(directory, job);
  });
};

/**
 * Creates the missing shards. Each is renamed into place together with its first segment (a
 * directory of transactions), which fails if the shard exists. With mkdir, a stalled master could
 * recreate a segment that compaction had removed [P-132].
 */
export const createShards = async (
  { directory, random }: Pick<LedgerPorts, 'directory' | 'random'>,
  job: Job,
): Promise<void> => {
  // A purge or a copy may have dropped the empty directory.
  await directory.makeDirectory(layout.ledger(job.epoch));
  // Start at a random shard, so that concurrent members share the work.
  const first = Number.parseInt(random.hex(1), 16) % job.shards;
  for (let count = 0; count < job.shards; count++) {
    const shard = (first + count) % job.shards;
    if ((await withRetry(directory, () => listShards(directory, job))).includes(shard)) continue;
    const draft = `${layout.state(job.epoch)}/shard-${random.hex(16)}`;
    const segment = segmentName(1, job.incarnation);
    await directory.makeDirectory(`${draft}/${segment}`);
    if ((await directory.retire(draft, layout.shard(job.epoch, shard))) !== 'taken') continue;
    // The rename may actually have succeeded, with its reply lost. This client's cache may then
    // resolve the temporary name to the live shard, which must not be deleted. So rename the
    // directory again before deleting it, because the server resolves the names in a rename.
    await directory.move(draft, `${draft}-unused`);
    await directory.removeDirectory(`${draft}-unused/${segment}`);
    await directory.removeDirectory(`${draft}-unused`);
  }
  // This syncs the parent directory, making all shards durable, including any whose creator died
  // just after its rename.
  await directory.makeDirectory(layout.shard(job.epoch, first));
};
