/**
 * Decides what a master does after a failed file operation:
 *
 *   again     the error may be transient: the whole step is retried, with a new file
 *   give-up   the error is permanent or has lasted too long: this master exits, and the others continue
 *
 * A master stops retrying before the others would presume it dead and take over its leases, so that
 * it can report the file error as the cause of its exit.
 *
 * These rules concern the errors of single files. The failure of a whole directory is an outage
 * (host/fs/hangs/error-waits.ts), and base/async/full-disk.ts handles a lack of space.
 */
import { mayBeTransient } from '../errors/file-failure.ts';
import { RETRY_FRACTION } from '../records/timing.ts';

export type RetryDecision = 'again' | 'give-up';

/**
 * The minimum number of attempts. Elapsed time alone is not enough, because the process may have
 * been suspended between two attempts.
 */
const FAILURES_MIN = 5;

export interface FailureStreak {
  /** Consecutive failures. */
  readonly failures: number;
  /** The time since the first failed attempt began. */
  readonly lastedMs: number;
  readonly memberTtlMs: number;
}

export const lastsTooLong = ({ failures, lastedMs, memberTtlMs }: FailureStreak): boolean =>
  failures >= FAILURES_MIN && lastedMs >= memberTtlMs * RETRY_FRACTION;

export const decideRetry = (
  streak: FailureStreak & { readonly errno: string | null },
): RetryDecision => (mayBeTransient(streak.errno) && !lastsTooLong(streak) ? 'again' : 'give-up');
