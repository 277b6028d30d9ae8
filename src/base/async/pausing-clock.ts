/**
 * The clock for every deadline that must ignore a pause: a file server outage, a blocked event loop
 * or a suspended process.
 *
 * Deadlines that are checked in another thread or process cannot share it. Those belong to the
 * watchdog (host/fs/hangs/guard-main.ts, host/fs/hangs/pool-watch.ts and
 * python/flockstep/mpi/_master/guard.py) and to a command (host/workers/command/run-clock.ts).
 */
import type { Clock } from '../ports/clock.ts';
import type { OutagePort } from '../ports/outages.ts';
import { OUTAGE_MS_MIN } from '../records/timing.ts';

/** A sleep wakes up this often. A pause of any length costs it at most one such step. */
const SLEEP_STEP_MS = 1_000;

/**
 * Returns a clock that stands still during the outages that `outages` reports, and never runs
 * backwards. It counts at most `OUTAGE_MS_MIN` between two readings, so a caller that polls `now`
 * must do so more often than that.
 */
export const pausingClock = (clock: Clock, outages?: Pick<OutagePort, 'totalMs'>): Clock => {
  const readMs = (): number => clock.now() - (outages?.totalMs ?? 0);
  let lastReadingMs = readMs();
  // An outage is reported seconds after it began, so the count can fall. The clock then stands
  // still until the count has caught up.
  let countedMs = 0;
  let nowMs = 0;
  const advance = (stepMsMax: number): number => {
    const readingMs = readMs();
    countedMs += Math.min(readingMs - lastReadingMs, stepMsMax);
    lastReadingMs = readingMs;
    nowMs = Math.max(nowMs, countedMs);
    return nowMs;
  };
  return {
    now: () => advance(OUTAGE_MS_MIN),
    wall: () => clock.wall(),
    sleep: async (ms, signal) => {
      const untilMs = advance(OUTAGE_MS_MIN) + ms;
      while (signal?.aborted !== true && nowMs < untilMs) {
        // A shorter step could be lost to rounding, and the loop would never end.
        const stepMs = Math.min(Math.max(1, untilMs - countedMs), SLEEP_STEP_MS);
        await clock.sleep(stepMs, signal);
        advance(stepMs);
      }
    },
  };
};
