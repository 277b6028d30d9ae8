import type { Clock } from '../ports/clock.ts';

const SLICE_MS = 20;

/** Returns a function for each step of a long loop. It lets timers, such as the heartbeat, run in time. */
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
