/** How long a file call may take, and the words for one that takes longer. */
import { printable } from '../../../base/strings/words.ts';

/** A busy machine can hold up a call for seconds, however short the member TTL is. */
const DEADLINE_MS_MIN = 20_000;
const MARGIN_MS = 2_000;

/** The watchers count ticks instead of reading a clock, so a suspension of the process does not count. */
export const TICK_MS = 500;

/** The deadline without an outage timeout: by then, the other masters have evicted the caller. */
export const callDeadlineMs = (memberTtlMs: number): number =>
  Math.max(memberTtlMs + MARGIN_MS, DEADLINE_MS_MIN);

export const hangText = (name: string, path: string, waitedMs: number): string =>
  `the file call ${name} on ${printable(path)} has not returned for ${Math.floor(waitedMs / 1000)} s`;
