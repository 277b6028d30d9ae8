/** The events that a master reports while it runs, and the outcome with which it ends. */
import type { PayloadStatistics } from '../../base/records/generated/payload-statistics.ts';
import type { RenewalMetrics } from '../../base/records/generated/renewal-metrics.ts';
import type { Campaign, NewBugs } from '../../base/ports/exploration.ts';
import { FlockstepError, type DeclaredDetails, type ErrorCode } from '../../base/errors/errors.ts';
import type { LockKind } from '../../base/records/lock-kinds.ts';
import type { Suggestion } from '../../base/ports/advice.ts';
import type { OutageEvent } from '../../base/ports/outages.ts';

/** What a running master reports to `onEvent`. `kind` distinguishes the events. */
export type MasterEvent =
  /** Some masters have not arrived yet, or a master of an earlier run may still be alive. */
  | { readonly kind: 'waiting'; readonly why: string }
  /** This master has become a member of a view of `size` masters. */
  | {
      readonly kind: 'joined';
      readonly rank: number;
      readonly size: number;
      readonly view: number;
      readonly epoch: string;
      readonly resumed: boolean;
    }
  /** The view changed during the job. */
  | {
      readonly kind: 'view';
      readonly view: number;
      readonly rank: number;
      readonly size: number;
      /** Number of distinct hosts after and before the change. */
      readonly hosts: number;
      readonly hostsBefore: number;
      /** Human-readable names of masters. */
      readonly joined: readonly string[];
      readonly left: readonly string[];
      readonly evicted: readonly string[];
    }
  /**
   * The first lock proof in a view has passed. `verified`, `clients`, `generation` and `transcript`
   * have the same meanings as in `RunSummary`.
   */
  | {
      readonly kind: 'qualified';
      /** The kind of lock in use. */
      readonly lock?: LockKind;
      readonly verified: boolean;
      readonly clients: number;
      readonly generation: string;
      readonly transcript: string;
      readonly elapsedMs: number;
    }
  /** A periodic repeat of the lock proof has passed. */
  | {
      readonly kind: 'renewed';
      readonly generation: string;
      readonly verified: boolean;
      readonly transcript: string;
      readonly elapsedMs: number;
    }
  /** Emitted once per master, with the totals of the proof's renewals. */
  | {
      readonly kind: 'renewals';
      readonly metrics: RenewalMetrics;
      /** The number of invalid renewal requests that were ignored. */
      readonly quarantined: number;
      /**
       * True if the master's last proof failed. `metrics.generation` then identifies the failed
       * proof.
       */
      readonly hasFailed: boolean;
      /** The cause of the last failure in any view, or ''. */
      readonly lastFailure: string;
    }
  | OutageEvent
  /**
   * A member has sent no heartbeat for `silentMs`, and this master will wait `leftMs` more for it,
   * which is beyond the member TTL. Results and messages may be held back meanwhile.
   */
  | {
      readonly kind: 'member-silent';
      readonly member: {
        readonly rank: number;
        readonly host: string;
        readonly pid: number;
        readonly incarnation: string;
      };
      readonly silentMs: number;
      readonly leftMs: number;
      /** It may be reconnecting after an outage, or no other member could take over its work. */
      readonly reason: 'reconnecting' | 'irreplaceable';
    }
  /** A member that was reported as silent has sent a heartbeat. */
  | {
      readonly kind: 'member-back';
      readonly member: {
        readonly rank: number;
        readonly host: string;
        readonly pid: number;
        readonly incarnation: string;
      };
      readonly silentMs: number;
    }
  /** An input was not added to the job. `text` gives the reason. */
  | { readonly kind: 'refused-input'; readonly name: string; readonly text: string }
  /**
   * How many inputs the masters found in total, and how many they added to the ledger. Emitted once
   * all have scanned their inputs.
   */
  | { readonly kind: 'imported'; readonly found: number; readonly added: number }
  /** Some finished items were run with a different command. */
  | {
      readonly kind: 'command-changed';
      /** The number of such items. */
      readonly finished: number;
      /** The command that they ran with. */
      readonly before: string;
      /** The programs and named files that were edited, if the command line itself is unchanged. */
      readonly edited?: readonly string[];
      /** Number of different commands that these items ran with; `before` is the latest. */
      readonly commands?: number;
      /**
       * If the limits or accepted exit statuses have changed, describes the first few items whose
       * stored results conflict with the new settings.
       */
      readonly misfits?: readonly string[];
      /** Set if all of these items failed. */
      readonly allFailed?: true;
    }
  | {
      readonly kind: 'progress';
      readonly items: number;
      readonly done: number;
      readonly failed: number;
      /** Items among `done` that this run does not select. Omitted if there are none. */
      readonly earlier?: number;
      /**
       * The unfinished or failed items found so far that this run does not select. Omitted if there
       * are none.
       */
      readonly setAside?: number;
      /** The job's records are still being read, so the figures may be too low. */
      readonly isOpening?: true;
      readonly isPaused?: true;
      readonly pending: number;
      readonly leased: number;
      /** Commands running on this master. */
      readonly active: number;
      /** Commands running on all masters, as last reported to root. Omitted if unknown. */
      readonly running?: number;
      /** Present if the job is an exploration. */
      readonly campaign?: Campaign;
      /**
       * Computes the position of the first unfinished input in the shards that this master owns.
       * Returns Infinity if there is none, and 0 while inputs are still being listed.
       */
      readonly firstOpen?: () => number;
      /**
       * Computes whether every pending item needs more resources than any host has. Present only if
       * resource requirements are set per item.
       */
      readonly areAllTooLarge?: () => boolean;
      /** Computes whether every other member is leaving or gone. */
      readonly isLastToStay?: () => boolean;
    }
  | {
      readonly kind: 'attempt-failed';
      readonly item: string;
      readonly name: string | null;
      /** The sequence number of the attempt's lease. */
      readonly token: number;
      readonly reason: string;
      /** True if the item has now failed, and will not be retried. */
      readonly final: boolean;
    }
  /**
   * Commands are failing on this master but not on others, so it backs off before claiming more
   * items [P-138].
   */
  | {
      readonly kind: 'resting';
      readonly host: string;
      readonly failures: number;
      readonly reason: string;
      /** Last line of standard error, or ''. */
      readonly said: string;
    }
  /**
   * The exploration found new bugs. Every master emits this when it sees them. `isOwn` is true only
   * on the master that recorded them.
   */
  | {
      readonly kind: 'new-bugs';
      readonly bugs: NewBugs;
      readonly isOwn: boolean;
      readonly campaign: Campaign;
    }
  /**
   * Emitted when a stop is requested, and again whenever the request escalates. With `isImmediate`,
   * the running commands are terminated.
   */
  | { readonly kind: 'draining'; readonly why: string; readonly isImmediate?: true }
  /** All masters have agreed that no work is left. */
  | { readonly kind: 'quiescent'; readonly elapsedMs: number };

/**
 * The masters' agreement that no work was left.
 *
 * @internal Produced by the termination protocol. Programs should use the counts in `RunSummary`.
 */
export interface QuiescenceProof {
  readonly token: string;
  /**
   * A digest of `positions`, the last transaction number in each shard of the ledger. All masters
   * agreed on it.
   */
  readonly ledger: string;
  readonly positions: readonly number[];
  readonly votes: number;
}

/** The state of the job and the statistics of the run when a master ended. */
export interface RunSummary {
  /** The id of the job. */
  readonly epoch: string;
  /** The name of the run, which the masters use to find each other. */
  readonly run: string;
  /** The number of the last view, which increases with each change of masters. */
  readonly view: number;
  /** Whether the job existed before this run. */
  readonly resumed: boolean;
  /** The number of masters. */
  readonly masters: number;
  /** The number of distinct clients of the file system, usually one for each host. */
  readonly clients: number;
  /** Whether any master used a synthetic client identity, as tests do. */
  readonly syntheticTopology: boolean;
  /** Whether the lock was proved to provide mutual exclusion between two or more clients. */
  readonly verified: boolean;
  /** The lock type of the last proof. Omitted if no proof started. */
  readonly lock?: LockKind;
  /**
   * The generation number of the last proof, as a decimal string, because it can have up to 63
   * bits.
   */
  readonly generation: string;
  /** The digest of that proof. */
  readonly transcript: string;
  /** What that proof covers: 'cross-client-files-v1', 'same-client-v1' or 'none'. */
  readonly scope: string;
  /** The number of items of the job. */
  readonly items: number;
  /** How many items are done, in this run or an earlier one. */
  readonly done: number;
  /** How many items have failed permanently. */
  readonly failed: number;
  /**
   * Unfinished or failed items that this run does not select; `items` excludes them. Omitted if
   * there are none.
   */
  readonly setAside?: number;
  /** Items among `done` that this run does not select. Omitted if there are none. */
  readonly earlier?: number;
  /** The run ended before all its inputs were listed. */
  readonly incomplete?: true;
  /** Present if the job is an exploration. */
  readonly campaign?: Campaign;
  /** Up to 100 of the failed items. */
  readonly failedItems: readonly {
    readonly item: string;
    readonly name: string | null;
    readonly reason: string;
  }[];
  /** The statistics of each master, by rank. Masters that could no longer be reached are missing. */
  readonly statistics: readonly PayloadStatistics[];
  /** The masters' agreement that no work was left, or null if the run ended before it. */
  readonly quiescence: QuiescenceProof | null;
  /** This master's renewals; null if there was nothing to renew. */
  readonly renewals: RenewalMetrics | null;
  /** How long the run took. */
  readonly elapsedMs: number;
}

/**
 * The error for a master that is asked to stop before it has created a job that could be resumed.
 */
export const stoppedEarly = (stoppedBefore = 'work began'): FlockstepError =>
  new FlockstepError('E_INTERRUPTED', `stopped on request before ${stoppedBefore}`, {
    details: { stoppedBefore } satisfies DeclaredDetails,
  });

/** How a master exited. `runMaster` resolves to it. */
export interface MasterOutcome {
  /** The status with which the command would exit. */
  readonly exitCode: number;
  /** Null if the exit code is 0, or if it is 1 only because items have failed. */
  readonly error: { readonly code: ErrorCode; readonly message: string } | null;
  /**
   * With E_OUTDATED, the ways to settle it.
   *
   * @internal The command line completes them to commands.
   */
  readonly suggestions?: readonly Suggestion[];
  /** Rank in the view, or null if the master never joined one. */
  readonly rank: number | null;
  /**
   * The master left on request or was evicted. One of the remaining masters reports how the job
   * ends.
   */
  readonly othersGoOn?: true;
  /**
   * The job's final state as this master knows it. Only root is sure to have all masters'
   * statistics.
   */
  readonly summary: RunSummary | null;
}
