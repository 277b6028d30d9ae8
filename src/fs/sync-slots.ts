/**
 * Limits how many files of results one process syncs at once.
 *
 * An fsync occupies a thread of libuv's pool until the disk answers. One thread is always left for
 * the ledger, the proof and the registers, so that a slow disk cannot make a master look dead. The
 * pool is sized when Node starts (UV_THREADPOOL_SIZE, 4 by default) and cannot grow afterwards.
 */

const SYNCS_MAX = 16;
const POOL_THREADS_DEFAULT = 4;

export const syncSlotsFor = (poolSize: string | undefined): number => {
  // As in libuv, a value that is no number means one thread.
  const threads =
    poolSize === undefined ? POOL_THREADS_DEFAULT : Number.parseInt(poolSize, 10) || 1;
  return Math.max(1, Math.min(SYNCS_MAX, threads - 1));
};

type Limit = <T>(task: () => Promise<T>) => Promise<T>;

/** Runs at most `count` tasks at once, in the order of the calls. */
export const limitTo = (count: number): Limit => {
  let free = count;
  const waiting: (() => void)[] = [];
  return async (task) => {
    if (free > 0) free -= 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = waiting.shift();
      if (next === undefined) free += 1;
      else next();
    }
  };
};

export const withSyncSlot = limitTo(syncSlotsFor(process.env['UV_THREADPOOL_SIZE']));
