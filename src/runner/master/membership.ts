/** The membership of a master that runs a job, as opposed to one that only proves the lock. */
import type { MasterOptions } from './options.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import type { MasterPorts } from '../../base/ports/master.ts';
import type { MemberControl, ViewMembership } from '../../coordinator/members/membership.ts';
import type { MasterCounters } from '../../coordinator/lifecycle/counters.ts';
import type { Exploring } from './exploring.ts';
import type { CallsControl } from '../../coordinator/rpc/index.ts';
import type { MemberHooks } from '../../coordinator/group/member-link.ts';
import type { RequestFollower } from '../steering/follower.ts';

export interface Membership extends ViewMembership {
  readonly options: MasterOptions;
  readonly ports: MasterPorts;
  readonly control: MasterControl;
  readonly requests: RequestFollower;
  /** An earlier incarnation of this master had the job open, so its run has begun [P-198]. */
  readonly isReturning?: boolean;
}

export interface MasterControl extends MemberControl {
  /**
   * The embedding program's procedures and call options. The built-in procedures are always served.
   */
  readonly calls?: CallsControl;
  /**
   * Gets a function that reads the master's counters at any time, also after its end. A master that
   * was dropped and joins again calls this again, and its counters restart at 0.
   */
  readonly onCounters?: (read: () => MasterCounters) => void;
  /** @internal Connects an agent, whose calls outlive views. */
  readonly member?: MemberHooks;
  /** @internal Needed only by a job that explores. */
  readonly exploring?: Exploring;
  /**
   * Asked just before this master would found a view. If false, it ends as if asked to stop, so a
   * master that arrives at the end of a run does not begin another. If it throws, the master ends
   * with that error.
   */
  readonly mayFound?: () => boolean;
  /**
   * For a program in this process that stores the job's items as requests. It gets the function that
   * applies them without a call to root. Its new job has the shards of a single master.
   */
  readonly feeder?: (applyUntil: (position: number) => Promise<void>) => void;
  /**
   * @internal For the same program. Called when the master begins to read the ledger, with a promise of
   * its live states, which is empty after a failure.
   */
  readonly onLedger?: (states: Promise<readonly ShardState[]>) => void;
}
