/**
 * Defines `MasterOptions` and its defaults, including the options that control how a run opens and
 * ends its job.
 */
import { MEMBERSHIP_DEFAULTS, type MembershipOptions } from '../../coordinator/members/options.ts';
import { SNAPSHOT_EVERY_DEFAULT } from '../../base/records/limits.ts';
import { SHUTDOWN_GRACE_MS } from '../../base/records/timing.ts';
import type { ItemScope } from '../ledger/rules/scope.ts';
import { TASK_DEFAULTS, type TaskOptions } from '../scheduler/options.ts';

interface RunOptions {
  /** The number of parts of the job's ledger. By default, flockstep chooses it in the job's first run. */
  readonly shards: number | null;
  /** The number of transactions between two snapshots of a shard. Default: 1024. */
  readonly snapshotEvery: number;
  /** For a new job: inputs with identical contents are one item, whatever their names. */
  readonly oncePerContent?: boolean;
  /** Runs failed items again, with a fresh count of attempts. */
  readonly retryFailed?: boolean;
  /** @internal The items that `--only` names. */
  readonly scope?: ItemScope;
  /**
   * Continues the previous selection instead of naming inputs. Refused unless that selection was
   * fully listed.
   */
  readonly continuesSelection?: boolean;
  /**
   * @hidden Selections that earlier masters started with this same command line. If the latest
   *   selection is one of them, the root master continues it instead of starting another.
   */
  readonly ownSelections?: readonly number[];
  /**
   * @hidden The digest of the submission whose batch job runs this master. Stopping that submission
   *   also stops the master.
   */
  readonly submission?: string;
  /** How long a stopping master waits for its workers to exit. Default: 30 s. */
  readonly shutdownGraceMs: number;
}

const RUN_DEFAULTS = {
  shards: null,
  snapshotEvery: SNAPSHOT_EVERY_DEFAULT,
  shutdownGraceMs: SHUTDOWN_GRACE_MS,
} as const satisfies RunOptions;

export type MasterOptions = MembershipOptions & TaskOptions & RunOptions;

/**
 * The library and the command line use the same defaults, so that masters started by either can
 * work on the same job.
 */
export const MASTER_DEFAULTS = { ...MEMBERSHIP_DEFAULTS, ...TASK_DEFAULTS, ...RUN_DEFAULTS };
