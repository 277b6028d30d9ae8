/**
 * The options that control how masters find each other, monitor each other and prove the lock, with
 * their defaults.
 */
import type { CarrierOption } from './rules/write-mode.ts';
import type { LockOption } from '../../base/records/lock-kinds.ts';
import {
  CLUSTER_TIMEOUT_MS,
  MEMBER_TTL_MS,
  RENEW_INTERVAL_MS,
  RENEW_JITTER,
} from '../../base/records/timing.ts';

/** Options of every master that enters a view, whether it runs a job or only proves the lock. */
export interface MembershipOptions {
  /** The name of the run, which the masters use to find each other. Default: 'default'. */
  readonly run: string;
  /** The number of masters. Default: 1. */
  readonly size: number;
  /** This master's rank. With null, the default, the masters number themselves [P-25]. */
  readonly rank: number | null;
  /**
   * The id of the job, as 64 hex digits. Any other job is refused. Null, the default, accepts any
   * job.
   */
  readonly epoch: string | null;
  /**
   * Makes the master join the masters already running in the directory, or start alone if there are
   * none. With `anyRun`, it joins them even if their `run` differs.
   */
  readonly join?: { readonly anyRun: boolean };
  /**
   * If true, losing a master ends the run on all masters with exit status 75. By default, the
   * others evict it and continue [P-183].
   */
  readonly failFast?: boolean;
  /**
   * How a master publishes its state to the others: by rewriting one file, by writing new files, or both.
   * The default, 'auto', measures which suits the file system.
   */
  readonly carrier?: CarrierOption;
  /** The kind of lock. 'auto' tries flock, then fcntl; it is the default except for `qualify`. */
  readonly lock?: LockOption;
  /** How long the masters wait for each other at the start. Default: 60 s. */
  readonly joinTimeoutMs: number;
  /** A master is lost if it writes no heartbeat for this long, on the observer's clock. Default: 30 s. */
  readonly memberTtlMs: number;
  /** How long one proof of the lock may take. Default: 30 s. */
  readonly clusterTimeoutMs: number;
  /**
   * How long to wait for an unresponsive file server. Default: 30 minutes. With `failFast`, or a
   * reduced `memberTtlMs` or `clusterTimeoutMs`, the default is about one `memberTtlMs`.
   */
  readonly outageTimeoutMs?: number;
  /** The time between two proofs of the lock. 0 turns these renewals off. Default: 60 s. */
  readonly renewIntervalMs: number;
  /** Delays each renewal by up to this fraction of the interval, from 0 to 0.5. Default: 0.1. */
  readonly renewJitter: number;
  /**
   * Makes every client hold a lock in each renewal. By default, if there are more than 64 clients,
   * they take turns across renewals [P-87].
   */
  readonly renewWhole?: boolean;
}

export const MEMBERSHIP_DEFAULTS = {
  run: 'default',
  size: 1,
  rank: null,
  epoch: null,
  carrier: 'auto',
  lock: 'auto',
  joinTimeoutMs: 60_000,
  memberTtlMs: MEMBER_TTL_MS.fallback,
  clusterTimeoutMs: CLUSTER_TIMEOUT_MS.fallback,
  renewIntervalMs: RENEW_INTERVAL_MS,
  renewJitter: RENEW_JITTER,
} as const satisfies MembershipOptions;
