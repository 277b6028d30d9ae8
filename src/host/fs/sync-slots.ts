/**
 * Limits how many files one process syncs or reads at once.
 *
 * An fsync occupies a thread of libuv's pool until the disk answers. The syncs never take all
 * threads, so that the ledger, the proof and the registers do not queue behind a backlog of them.
 */
import { limitTo } from '../../base/async/queues.ts';
import { poolThreads } from '../process/thread-pool.ts';

const SYNCS_MAX = 16;
/** A process may have as few as 1024 descriptors. */
const READS_MAX = 64;

export const syncSlotsFor = (threads: number): number =>
  Math.max(1, Math.min(SYNCS_MAX, threads - 1));

export const withSyncSlot = limitTo(syncSlotsFor(poolThreads));

/** For reading the records and outputs of many items together, in at most half of the pool. */
export const withResultSlot = limitTo(Math.min(READS_MAX, Math.ceil(poolThreads / 2)));

/** The same for a user's files. They have slots of their own, because one may take minutes to open. */
export const withInputSlot = limitTo(READS_MAX);
