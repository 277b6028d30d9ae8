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
import { createMark, removeMark } from '../../base/async/marks.ts';

export const isLedgerDeferred = (job: Job): boolean =>
  job.requires?.includes('deferred-ledger') === true;

export const listShards = (directory: SharedDirectory, { epoch, shards }: Job): number[] =>
  (directory.listFresh(layout.ledger(epoch)) ?? []).map(Number).filter((shard) => shard < shards);

/** Whether the job's request log records that the ledger is in use. */
const wasOpened = (directory: SharedDirectory, { incarnation }: Job): boolean => {
  const last = highestNumber(directory.listFresh(layout.requests) ?? [], /^\d+\.json$/);
  if (last === 0) return false;
  const path = layout.request(last);
  const read = readRecordOnce(directory, path, STORED_REQUEST, REQUEST_RECORD_BYTES_MAX);
  return read.ok && read.value.state.creator === incarnation && 'ledgerSince' in read.value.state;
};

/**
 * Whether the job's deferred ledger has yet to be created, so that missing shards can be treated as
 * empty. All shards are created before the first transaction is written, and before the request log
 * records that the ledger is in use. If either has happened, this returns false: a missing shard is
 * then lost or not yet visible.
 */
export const lacksLedger = async (directory: SharedDirectory, job: Job): Promise<boolean> => {
  if (!isLedgerDeferred(job)) return false;
  const segment = segmentName(1, job.incarnation);
  const isEmpty = (shard: number): boolean =>
    directory
      .listFresh(layout.segment(job.epoch, shard, segment))
      ?.every((name) => name === layout.keepFile) === true;
  return withRetry(directory, () => {
    const shards = listShards(directory, job);
    return shards.length < job.shards && shards.every(isEmpty) && !wasOpened(directory, job);
  });
};

/**
 * Creates the missing shards. Each is built under a temporary name, together with its first segment
 * (a directory of transactions), and then renamed into place. The rename fails if the shard exists.
 * Creating the directories in place would be unsafe: a stalled master could recreate a first
 * segment that compaction had since removed [P-132].
 */
export const createShards = async (
  { directory, random }: Pick<LedgerPorts, 'directory' | 'random'>,
  job: Job,
): Promise<void> => {
  // The ledger directory is empty until now, so a scratch cleanup or a tool that copied the job may
  // have dropped it.
  await directory.makeDirectory(layout.ledger(job.epoch));
  // Start at a random shard, so that concurrent members share the work.
  const first = Number.parseInt(random.hex(1), 16) % job.shards;
  for (let count = 0; count < job.shards; count++) {
    const shard = (first + count) % job.shards;
    if ((await withRetry(directory, () => listShards(directory, job))).includes(shard)) continue;
    const draft = `${layout.state(job.epoch)}/shard-${random.hex(16)}`;
    const segment = segmentName(1, job.incarnation);
    await createMark(directory, `${draft}/${segment}`);
    if ((await directory.retire(draft, layout.shard(job.epoch, shard))) !== 'taken') continue;
    // The shard already exists, so delete the temporary directory. However, this master's rename
    // may actually have succeeded, with its reply lost. The client's cache could then still map the
    // temporary name to the live shard, and deleting through that name would destroy the shard's
    // first segment. Renaming again first prevents that, because the server resolves the source of
    // a rename itself.
    await directory.move(draft, `${draft}-unused`);
    await removeMark(directory, `${draft}-unused/${segment}`);
    await directory.removeDirectory(`${draft}-unused`);
  }
  // This syncs the parent directory, making all shards durable, including any whose creator died
  // just after its rename.
  await directory.makeDirectory(layout.shard(job.epoch, first));
};
