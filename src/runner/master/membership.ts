/** The membership of a master that runs a job, as opposed to one that only proves the lock. */
import type { MasterOptions } from './options.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import type { MasterPorts } from '../../base/ports/master.ts';
import type { RequestFollower } from '../steering/follower.ts';
import type { MemberContext, LifecycleControl } from '../../coordinator/lifecycle/context.ts';

export interface Membership extends MemberContext {
  readonly options: MasterOptions;
  readonly ports: MasterPorts;
  readonly control: MasterControl;
  readonly requests: RequestFollower;
}

export interface MasterControl extends LifecycleControl {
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
