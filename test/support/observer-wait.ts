/** Measures in virtual time how long an observer of a real job waits for masters that stand still. */
import { checkLiveness } from '../../src/jobs/reader/liveness.ts';
import { openJob } from '../../src/jobs/reader/open.ts';
import type { Clock } from '../../src/base/ports/clock.ts';

/** Starts at 0 and advances only by its sleeps, which return at once. */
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

/** How long `status` watches the registers of a coordination directory. */
export const statusWaitMs = async (dir: string): Promise<number> => {
  const { ports, view } = await openJob(dir, 'status');
  return (await checkLiveness({ ...ports, clock: skippingClock() }, view)).watchedMs;
};
