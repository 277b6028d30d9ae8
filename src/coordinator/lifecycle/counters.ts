/** Counters for a master's lock proof renewals and RPCs. */
import type { CallCounters } from '../rpc/index.ts';
import type { RenewalTotals } from '../proof/prover.ts';

/** Counters for lock proof renewals, summed over all views in which the master took part. */
export interface RenewalCounters {
  /** The sequence number of the last completed proof. It restarts at 0 in each view. */
  readonly generation: number;
  /** How many renewals were started. */
  readonly attempts: number;
  /** How many renewals succeeded. */
  readonly successes: number;
  /** How many renewals failed. */
  readonly failures: number;
  /** The duration of the last renewal. */
  readonly lastSeconds: number;
  /** The duration of all renewals together. */
  readonly totalSeconds: number;
  /** The cause of the last failure, or ''. */
  readonly lastFailure: string;
}

/** The counters available through `onCounters`. */
export interface MasterCounters {
  /**
   * Null if no proof has needed renewal, for example because all masters share one file system
   * client.
   */
  readonly renewals: RenewalCounters | null;
  /** The counters of this master's calls. */
  readonly calls: CallCounters;
}

export const renewalCountersOf = ({ metrics, lastFailure }: RenewalTotals): RenewalCounters => ({
  generation: Number(metrics.generation),
  attempts: metrics.attempts + metrics.earlier.attempts,
  successes: metrics.successes + metrics.earlier.successes,
  failures: metrics.failures + metrics.earlier.failures,
  lastSeconds: metrics.lastElapsedSeconds,
  totalSeconds: metrics.totalElapsedSeconds + metrics.earlier.totalElapsedSeconds,
  lastFailure,
});
