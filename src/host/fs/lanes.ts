/**
 * Limits the overlapping file operations of all loops in a process. Together they borrow less than half of
 * libuv's pool, which leaves threads for registers, proofs and transactions, and bounds open descriptors.
 */
import type { Concurrency, SharedLanes } from '../../base/ports/concurrency.ts';
import { poolThreads } from '../process/thread-pool.ts';
import type { FileCalls } from './file-calls.ts';

const LANES_MAX = 32;

export const fileLanes: SharedLanes = {
  spare: Math.min(LANES_MAX, Math.ceil(poolThreads / 2)) - 1,
};

/** Calls on a local disk block, so they cannot overlap. */
export const lanesFor = ({ isQuick }: FileCalls): Concurrency => (isQuick ? 1 : fileLanes);
