import type { Clock } from '../ports/clock.ts';

const SLICE_MS = 20;

/**
 * Returns a function to await in each iteration of a long loop. It yields to the event loop every
 * `sliceMs`, so that timers such as the heartbeat run on time.
 */
export const pacer = (
  clock: Pick<Clock, 'now' | 'sleep'>,
  sliceMs = SLICE_MS,
): (() => Promise<void>) => {
  let sliceEnd = clock.now() + sliceMs;
  return async () => {
    if (clock.now() < sliceEnd) return;
    await clock.sleep(1);
    sliceEnd = clock.now() + sliceMs;
  };
};
