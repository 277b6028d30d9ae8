/** The deadline for a file system call, and the error message for a call that exceeds it. */
import { printable } from '../../../base/strings/words.ts';
import { CALL_DEADLINE_MARGIN_MS, CALL_DEADLINE_MS_MIN } from '../../../base/records/timing.ts';

/**
 * Hang detection measures time by counting ticks of this length, so that time in which the process
 * is suspended is not counted.
 */
export const HANG_TICK_MS = 500;

/**
 * The deadline if no outage timeout is set. It exceeds the member TTL, so by then the other masters
 * have evicted this one anyway.
 */
export const callDeadlineMs = (memberTtlMs: number): number =>
  Math.max(memberTtlMs + CALL_DEADLINE_MARGIN_MS, CALL_DEADLINE_MS_MIN);

export const hangText = (name: string, path: string, waitedMs: number): string =>
  `the file system call ${name} on ${printable(path)} ` +
  `has not returned for ${Math.floor(waitedMs / 1000)} s`;
