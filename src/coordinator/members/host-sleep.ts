/**
 * Guesses whether this host has slept. The monotonic clock stops during a sleep, and the wall clock
 * usually does not.
 *
 * Use this only as a reason to check something early. In a paused virtual machine both clocks may
 * stop, and an administrator who sets the time looks like a sleep.
 */
import type { Clock } from '../../base/ports/clock.ts';

/** Smaller differences are ordinary clock adjustments. */
const SLEEP_MS_MIN = 2_000;

export const wallLeadMs = (clock: Clock): number => clock.wall() - clock.now();

/** `leadBeforeMs` is an earlier result of `wallLeadMs`. */
export const hasSleptSince = (clock: Clock, leadBeforeMs: number): boolean =>
  wallLeadMs(clock) - leadBeforeMs > SLEEP_MS_MIN;
