/** The membership of a master that runs a job, as opposed to one that only proves the lock. */
import type { MasterOptions } from './options.ts';
import type { InputPort, ScanEntry } from '../../base/ports/inputs.ts';
import type { CommitPath } from '../commit/commit.ts';
import type { Selector } from '../ledger/selection/selector.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import type { MasterPorts } from '../../base/ports/master.ts';
import type { RequestFollower } from '../steering/follower.ts';
import type { MemberContext, LifecycleControl } from '../../coordinator/lifecycle/context.ts';
import type { LateWrites } from './late-writes.ts';

export interface Membership extends MemberContext {
  readonly options: MasterOptions;
  readonly ports: MasterPorts;
  readonly control: MasterControl;
  readonly requests: RequestFollower;
  /** Shared by all incarnations of the master. */
  readonly lateWrites: LateWrites;
}

/** A job whose inputs are all in the ledger. */
export interface ListedJob {
  readonly epoch: string;
  readonly selector: Selector;
  readonly corpus: InputPort;
  readonly accept: CommitPath['accept'];
}

export interface MasterControl extends LifecycleControl {
  /** @internal For `--touch`, whose only master stops after `apply`. */
  readonly touch?: {
    readonly note: (entry: ScanEntry) => void;
    readonly apply: (job: ListedJob) => Promise<void>;
  };
  /**
   * @hidden For a program in this process that stores the job's items as requests. It gets the function
   * that applies them without a call to root. Its new job has the shards of a single master.
   */
  readonly feeder?: (applyUntil: (position: number) => Promise<void>) => void;
  /**
   * @internal For the same program. Called when the master begins to read the ledger, with a promise of
   * its live states, which is empty after a failure.
   */
  readonly onLedger?: (states: Promise<readonly ShardState[]>) => void;
}
