/** The options by which masters meet, watch each other and prove the lock, with their defaults. */
import type { CarrierOption } from './rules/carrier.ts';
import type { LockOption } from '../../base/records/lock-kinds.ts';

/** Options of every master that enters a view, whether it runs a job or only proves the lock. */
export interface MembershipOptions {
  /** Run id from the launcher, `--run-id`, or 'default'. */
  readonly run: string;
  /** Number of masters. */
  readonly size: number;
  /** Rank from the launcher or `--rank`, or null to have one assigned in the rendezvous [P-25]. */
  readonly rank: number | null;
  /** The required epoch as 64 hex digits, or null for the directory's epoch or a new one. */
  readonly epoch: string | null;
  /**
   * If present, the master joins the live view in the directory, or founds a view alone if there is
   * none. With `anyRun` it joins whichever run is live, and `run` only names a view that it founds.
   */
  readonly join?: { readonly anyRun: boolean };
  /** A lost master ends the run on all masters (75), instead of being evicted [P-183]. */
  readonly failFast?: boolean;
  /** How registers are written. The default, 'auto', measures which carrier suits the clients. */
  readonly carrier?: CarrierOption;
  /** The kind of lock. 'auto' tries flock, then fcntl; it is the default except for `qualify`. */
  readonly lock?: LockOption;
  readonly joinTimeoutMs: number;
  /** A master is lost if its register has not changed for this long on the observer's clock. */
  readonly memberTtlMs: number;
  /** The deadline for a whole proof. */
  readonly clusterTimeoutMs: number;
  /** Interval between proofs of the lock; 0 turns renewal off. */
  readonly renewIntervalMs: number;
  /** Delays each renewal by up to this fraction of the interval, from 0 to 0.5. */
  readonly renewJitter: number;
  /**
   * Makes every client hold a lock in each renewal. By default, more than 64 clients take turns
   * [P-87].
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
  // The TTL must exceed several heartbeats plus the slowest measured visibility (5 s on CephFS). A
  // third of it bounds a renewal, which took 3 s between two busy NFSv4 clients.
  memberTtlMs: 30_000,
  clusterTimeoutMs: 30_000,
  renewIntervalMs: 60_000,
  renewJitter: 0.1,
} as const satisfies MembershipOptions;
