/** Finds the calls on the user's files that would keep a stopping master from exiting [P-338]. */
import { OUTAGE_MS_MIN } from '../../../base/records/timing.ts';
import type { StuckCall } from '../../../base/strings/outage-text.ts';
import { isAtOrBelow } from '../../../base/strings/paths.ts';
import { WHOLE_FILE_CALLS } from './pool-watch.ts';
import { pooledCallsInProgress, type PooledCall } from './watched-calls.ts';

const firstSeenMs = new WeakMap<PooledCall, number>();

/**
 * Returns a call outside `jobDirectories` that keeps failing, or that has not returned although this
 * function first saw it long ago. A sync or a copy may simply be slow, so only its errors count.
 */
export const findStuckCall = (jobDirectories: readonly string[]): StuckCall | null => {
  for (const record of pooledCallsInProgress) {
    const { name: call, errno } = record;
    const { path } = record.target;
    if (!path.startsWith('/') || jobDirectories.some((each) => isAtOrBelow(path, each))) continue;
    if (errno !== undefined) return { call, path, errno };
    const sinceMs = firstSeenMs.get(record) ?? performance.now();
    firstSeenMs.set(record, sinceMs);
    if (!WHOLE_FILE_CALLS.has(call) && performance.now() - sinceMs >= OUTAGE_MS_MIN)
      return { call, path };
  }
  return null;
};
