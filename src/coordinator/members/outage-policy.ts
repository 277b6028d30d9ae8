/** How long a master waits for a file server that does not respond [P-330]. */
import { OUTAGE_TIMEOUT_MS, RECONNECT_MS_MAX } from '../../base/records/timing.ts';
import { isUnanswered, type FailureCause } from '../../base/errors/failure-kinds.ts';
import { MEMBERSHIP_DEFAULTS } from './options.ts';

export interface OutageOptions {
  readonly memberTtlMs: number;
  readonly clusterTimeoutMs: number;
  readonly failFast?: boolean | undefined;
  readonly outageTimeoutMs?: number | undefined;
}

/**
 * Enough time to evict a dead member and prove the lock again, even if the master that proposes the
 * new view also dies.
 */
const viewChangeMs = ({ memberTtlMs, clusterTimeoutMs }: OutageOptions): number =>
  2 * memberTtlMs + clusterTimeoutMs;

/**
 * The outage timeout, or null if the options ask to fail quickly. In that case each wait has its
 * own short deadline.
 */
export const outageTimeoutOf = (options: OutageOptions): number | null => {
  if (options.outageTimeoutMs !== undefined) return options.outageTimeoutMs;
  const wantsQuickFailure =
    options.failFast === true ||
    options.memberTtlMs < MEMBERSHIP_DEFAULTS.memberTtlMs ||
    options.clusterTimeoutMs < MEMBERSHIP_DEFAULTS.clusterTimeoutMs;
  return wantsQuickFailure ? null : Math.max(OUTAGE_TIMEOUT_MS.fallback, viewChangeMs(options));
};

export const ridesOutOutages = (options: OutageOptions): boolean =>
  outageTimeoutOf(options) !== null;

/** The extra time that a master gives its silent peers after it recovers from an outage [P-333]. */
export const reconnectMsOf = (options: OutageOptions): number =>
  Math.min(RECONNECT_MS_MAX, outageTimeoutOf(options) ?? 0);

/** How long a suspended master waits for the next view. */
export const suspensionTimeoutOf = (options: OutageOptions): number =>
  Math.max(outageTimeoutOf(options) ?? 0, viewChangeMs(options) + reconnectMsOf(options));

/** Whether a proof that failed during the run should be repeated once the disk has space [P-337]. */
export const awaitsSpace = ({ kind }: FailureCause, options: OutageOptions): boolean =>
  kind === 'full-disk' && ridesOutOutages(options);

/**
 * Whether a failed proof is inconclusive, and should be repeated in the next view [P-331].
 * `wasStalled` means that an outage interrupted the proof. The server may then have dropped locks
 * and file handles, so only a lock granted to two holders is conclusive. Any other real problem
 * will recur in the next proof.
 */
export const isInconclusive = (
  failure: FailureCause,
  options: OutageOptions,
  wasStalled: boolean,
): boolean => {
  if (!ridesOutOutages(options)) return failure.kind === 'timeout';
  return isUnanswered(failure) || (wasStalled && failure.kind !== 'granted-twice');
};
