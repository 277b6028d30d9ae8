/**
 * Limits how many file operations this process runs at once, across all loops that process files
 * concurrently. A lane is the capacity for one operation in flight. Each such loop has one lane of
 * its own, and borrows more from a shared supply.
 *
 * That supply is less than half of libuv's thread pool, which leaves threads for heartbeats, lock
 * proofs and ledger transactions, and bounds the number of open descriptors.
 */
import type { Concurrency, SharedLanes } from '../../base/ports/concurrency.ts';
import { poolThreads } from '../process/thread-pool.ts';
import type { FileCalls } from './file-calls.ts';

const LANES_MAX = 32;

export const fileLanes: SharedLanes = {
  spare: Math.min(LANES_MAX, Math.ceil(poolThreads / 2)) - 1,
};

/**
 * Returns the concurrency to use with these calls. Calls on a local disk are synchronous, so they
 * run one at a time.
 */
export const lanesFor = ({ isQuick }: FileCalls): Concurrency => (isQuick ? 1 : fileLanes);
