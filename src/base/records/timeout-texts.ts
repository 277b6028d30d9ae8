/**
 * The error texts of missed deadlines. proof-failure.ts recognises a stored timeout by these texts,
 * so they must not change.
 */
import { LOCK_TEXTS } from './lock-texts.ts';

export const TIMED_OUT = 'timed out waiting for';

/** What the root master reports if the masters with the `missing` ranks do not answer. */
export const timeoutTextOfRoot = (missing: readonly number[]): string =>
  `${TIMED_OUT} masters [${missing.join(', ')}]`;

/** What any other master reports if the root master does not answer. */
export const TIMEOUT_TEXT_OF_PEER = `${TIMED_OUT} master 0`;

/** For an operation that started too late because earlier ones used up the time. */
export const BEGAN_LATE = 'began too late to end before the deadline';

/** For an operation that was still running at its deadline. */
export const NOT_RETURNED = `${LOCK_TEXTS.notReturned} before the deadline`;
