/**
 * Lets a reader that polls a job wait out an outage in which the file system answers with errors.
 * It waits between polls, not inside a file call as a master does, so it can still be cancelled.
 */
import { pausingClock } from '../../../base/async/pausing-clock.ts';
import { isFlockstepError, outageOf } from '../../../base/errors/errors.ts';
import { OUTAGE_TIMEOUT_MS } from '../../../base/records/timing.ts';
import { waitThroughErrors } from '../../../host/fs/hangs/error-waits.ts';
import { outages } from '../../../host/fs/hangs/outages.ts';
import { RealClock } from '../../../host/process/clock.ts';

const RETRY_MS = 1_000;

/**
 * Runs `follow`, and starts it again after an outage. `follow` must call `onPolled` after each
 * successful poll. An error before the first one is thrown at once.
 */
export const followThroughOutages = async <T>(
  follow: (onPolled: () => void) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> => {
  const clock = pausingClock(new RealClock());
  let stopExamining: (() => void) | undefined;
  let polledAtMs = 0;
  const onPolled = (): void => {
    stopExamining ??= waitThroughErrors({ timeoutMs: 0, roots: [] });
    polledAtMs = clock.now();
    outages.report(clock, null);
  };
  try {
    for (;;)
      try {
        return await follow(onPolled);
      } catch (error) {
        const waitedMs = clock.now() - polledAtMs;
        const isOutage = stopExamining !== undefined && outageOf(error) === 'ongoing';
        if (!isOutage || waitedMs >= OUTAGE_TIMEOUT_MS.fallback) throw error;
        const { path = '', errno = '' } = isFlockstepError(error) ? error.details : {};
        outages.report(clock, { call: 'read', path, errno, waitedMs });
        await clock.sleep(RETRY_MS, signal);
      }
  } finally {
    stopExamining?.();
    outages.abandon(clock);
  }
};
