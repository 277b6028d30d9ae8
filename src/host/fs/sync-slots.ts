/**
 * Limits how many files one process syncs or reads concurrently.
 *
 * An fsync occupies a thread of libuv's pool until the disk responds. Syncs never take all the
 * threads, so that ledger writes, lock proofs and heartbeats do not queue behind them.
 */
import { limitTo } from '../../base/async/queues.ts';
import { poolThreads } from '../process/thread-pool.ts';

const SYNCS_MAX = 16;
/** The maximum number of concurrent reads. A process may have as few as 1024 descriptors. */
const READS_MAX = 64;

export const syncSlotsFor = (threads: number): number =>
  Math.max(1, Math.min(SYNCS_MAX, threads - 1));

export const withSyncSlot = limitTo(syncSlotsFor(poolThreads));

/** Limits concurrent reads of items' records and output to half of the thread pool. */
export const withResultSlot = limitTo(Math.min(READS_MAX, Math.ceil(poolThreads / 2)));

/**
 * Limits concurrent reads of the user's files. They have a separate limit, because opening one may
 * take minutes on tiered storage.
 */
export const withInputSlot = limitTo(READS_MAX);
