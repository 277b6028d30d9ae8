/** The deadline for a file system call, and the error message for a call that exceeds it. */
import { printable } from '../../../base/strings/words.ts';

/**
 * The minimum deadline. A busy machine can delay a call for seconds, however short the member TTL
 * is.
 */
export const DEADLINE_MS_MIN = 20_000;
/** The amount by which the default deadline exceeds the member TTL. */
export const MARGIN_MS = 2_000;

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
  Math.max(memberTtlMs + MARGIN_MS, DEADLINE_MS_MIN);

export const hangText = (name: string, path: string, waitedMs: number): string =>
  `the file system call ${name} on ${printable(path)} ` +
  `has not returned for ${Math.floor(waitedMs / 1000)} s`;
