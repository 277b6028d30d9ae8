/**
 * The error texts of missed deadlines. Masters recognise a peer's timeout by these texts, so they
 * must not change.
 */
import { LOCK_TEXTS } from './lock-texts.ts';

const TIMED_OUT = 'timed out waiting for';

export const timeoutTextOfRoot = (missing: readonly number[]): string =>
  `${TIMED_OUT} masters [${missing.join(', ')}]`;

export const TIMEOUT_TEXT_OF_PEER = `${TIMED_OUT} master 0`;

/** For an operation that started too late because earlier ones used up the time. */
export const BEGAN_LATE = 'began too late to end before the deadline';

/** Whether the error is only a lack of time, with no master reporting a fault. */
export const isTimeoutText = (error: string): boolean =>
  error.startsWith(TIMED_OUT) || error.endsWith(BEGAN_LATE);

/** For an operation that was still running at its deadline. */
export const NOT_RETURNED = `${LOCK_TEXTS.notReturned} before the deadline`;

/**
 * Whether more time could help. A lock call that does not return is excluded, because it may hang
 * forever.
 */
export const isSlowText = (error: string): boolean =>
  isTimeoutText(error) || (error.endsWith(NOT_RETURNED) && !error.includes(LOCK_TEXTS.lockFile));
