/**
 * Defines a master's context within one view, and the controls available to the program that embeds
 * the master.
 */
import type { ViewMembership, MemberControl } from '../members/membership.ts';
import type { MembershipOptions } from '../members/options.ts';
import type { MasterCounters } from './counters.ts';
import type { CallsControl } from '../rpc/index.ts';
import type { MemberHooks } from '../group/member-link.ts';
import type { MemberPorts } from '../../base/ports/master.ts';

export interface MemberContext extends ViewMembership {
  readonly options: MembershipOptions & { readonly shutdownGraceMs: number };
  readonly ports: MemberPorts;
  readonly control: LifecycleControl;
  /**
   * True if this master had the job open, was dropped, and is now rejoining. It continues its
   * existing run instead of starting a new one [P-198].
   */
  readonly isReturning?: boolean;
}

export interface LifecycleControl extends MemberControl {
  /**
   * The embedding program's procedures and call options. The built-in procedures are always served.
   */
  readonly calls?: CallsControl;
  /**
   * Receives a function that reads the master's counters at any time, even after it exits. If the
   * master is dropped and rejoins, this callback is invoked again and the counters restart at 0.
   */
  readonly onCounters?: (read: () => MasterCounters) => void;
  /** @internal Hooks for an agent, which needs RPCs that survive view changes. */
  readonly member?: MemberHooks;
  /**
   * Called before this master starts a run on its own. If it returns false, the master exits as if
   * asked to stop, so a master that arrives at the end of a run does not start another. If it
   * throws, the master exits with that error.
   */
  readonly mayFound?: () => boolean;
}
