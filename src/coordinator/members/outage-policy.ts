/** How long a master waits for a file server that does not respond [P-330]. */
import { OUTAGE_TIMEOUT_MS } from '../../base/records/limits.ts';
import { isUnanswered, type ProofFailure } from '../../base/records/proof-failure.ts';
import { MEMBERSHIP_DEFAULTS } from './options.ts';

export interface OutageOptions {
  readonly memberTtlMs: number;
  readonly clusterTimeoutMs: number;
  readonly failFast?: boolean | undefined;
  readonly outageTimeoutMs?: number | undefined;
}

/**
 * How much later than one client another may reach a server that has returned. Clients retransmit with
 * exponential backoff, which Linux limits to 120 s (TCP_RTO_MAX).
 */
export const RECONNECT_MS_MAX = 120_000;

/** Enough to evict a dead member, even if the proposer dies too, and to prove the lock. */
const viewChangeMs = ({ memberTtlMs, clusterTimeoutMs }: OutageOptions): number =>
  2 * memberTtlMs + clusterTimeoutMs;

/** Null if the options ask for quick failure. Each wait then has its own short deadline. */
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

/** The extra time that a master which has just recovered gives its silent peers [P-333]. */
export const reconnectMsOf = (options: OutageOptions): number =>
  Math.min(RECONNECT_MS_MAX, outageTimeoutOf(options) ?? 0);

/** How long a suspended master waits for the next view. */
export const suspensionTimeoutOf = (options: OutageOptions): number =>
  Math.max(outageTimeoutOf(options) ?? 0, viewChangeMs(options) + reconnectMsOf(options));

/**
 * Whether a failed proof says nothing about the lock, so that the next view repeats it [P-331].
 * `wasStalled` means that an outage interrupted the proof. The server may then have dropped its locks and
 * handles, so only a double grant counts. Any other real fault recurs in the next proof.
 */
export const isInconclusive = (
  failure: ProofFailure,
  options: OutageOptions,
  wasStalled: boolean,
): boolean => {
  if (!ridesOutOutages(options)) return failure.kind === 'timeout';
  return isUnanswered(failure) || (wasStalled && failure.kind !== 'granted-twice');
};
