/** Measures, in virtual time, how long a reader of a real job waits for stalled masters. */
import { checkLiveness } from '../../src/jobs/reader/liveness.ts';
import { openJob } from '../../src/jobs/reader/open.ts';
import type { Clock } from '../../src/base/ports/clock.ts';

/** A clock that starts at 0 and advances only through `sleep`, which returns immediately. */
export const skippingClock = (): Clock => {
  let nowMs = 0;
  return {
    now: () => nowMs,
    wall: () => Date.now(),
    sleep: async (ms) => {
      nowMs += ms;
    },
  };
};

/** How long `status` watches for heartbeats in a coordination directory. */
export const statusWaitMs = async (dir: string): Promise<number> => {
  const { ports, view } = await openJob(dir, 'status');
  return (await checkLiveness({ ...ports, clock: skippingClock() }, view)).watchedMs;
};
