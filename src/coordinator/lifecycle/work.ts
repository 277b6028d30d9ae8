/**
 * The interface through which the coordinator drives a master's work. The job runner implements it
 * with a ledger and workers. An implementation must check with `MasterLifecycle` before it starts a
 * command or publishes a result.
 */
import type { FlockstepError } from '../../base/errors/errors.ts';
import type { View, Frame } from '../../base/records/record-kinds.ts';
import type { ViewMembership } from '../members/membership.ts';
import type { MasterOutcome } from '../members/events.ts';
import type { PayloadStatistics } from '../../base/records/generated/payload-statistics.ts';
import type { ViewChange } from '../members/view-change.ts';
import type { Renewal } from '../proof/renewal.ts';
import type { MasterEffect } from './rules/lifecycle.ts';
import type { Procedure, ControlHooks } from '../rpc/index.ts';
import type { WorkSummary } from './outcome.ts';
import type { RootValues } from '../members/agreement.ts';
import type { BallotWork } from './quiescence.ts';

/**
 * The work of a master from joining to exiting. A master that rejoins gets a new instance. Related
 * methods are grouped together, and listed in the order in which they are called.
 */
export interface MemberWork {
  /** True if nothing is in progress, so that the master may leave. */
  readonly isSettled: boolean;
  /** Starts, pauses or stops the work when the master's state has changed. */
  apply(effect: MasterEffect): void;
  /**
   * Called after each heartbeat, to let the commands run for another `forMs`. They must be
   * suspended if that time passes without a further call.
   */
  permitRunning?(forMs: number): void;

  /** Called before the lock is proved in a view. */
  enterView(membership: ViewMembership): void;
  /** Called periodically until the view is open. */
  pollWhileOpening(): void;
  /** Called after the proof. `fromRoot` runs a step on root, and gives all members its result. */
  open(fromRoot: (step: () => Promise<RootValues>) => Promise<RootValues>): Promise<void>;
  /** Resolves when the paused work can resume in this view. */
  ready(): Promise<void>;
  /** Called once, when the first view is open. */
  begin(): void;
  /** Creates the part of the work that the main loop of the current view drives. */
  inView(parts: ViewParts): ViewWork;
  /**
   * Called when a view ends. Returns the `imported` flag that this master publishes in the next
   * view: true if it has no inputs left to add to the ledger.
   */
  leaveView(next: View): boolean;

  /** Root only: all members have agreed that no work is left. */
  complete(): Promise<void>;
  /** Ends the work without a failure, and decides the exit status. */
  finish(exit: OrderlyExit): Promise<Pick<MasterOutcome, 'exitCode' | 'error'>>;
  /** After a failure: rejects all further writes and kills the running commands. */
  abandon(error: FlockstepError): void;
  /** Resolves when every result in progress has been either published or abandoned. */
  stopped(): Promise<void>;
  /** After a failure: resolves when the worker processes have ended. */
  stopWorkers(): Promise<unknown>;
  summary(): WorkSummary;
  /** Called last, however the master ends. */
  close(): Promise<void>;
}

export interface OrderlyExit {
  /**
   * Why the master is exiting. 'quiescent': all members agreed that no work is left. 'drained': the
   * job was asked to stop, and no master has work in progress. 'left': this master asked to leave,
   * and the others continue without it.
   */
  readonly kind: 'quiescent' | 'drained' | 'left';
  /** Returns the statistics of all members in rank order, or null if a member was lost. */
  readonly exchange: (own: PayloadStatistics) => Promise<PayloadStatistics[] | null>;
}

/** The coordinator's components for one view, which the work can consult. */
export interface ViewParts {
  /** Repeats the lock proof periodically. Null if there is only one client, or renewal is off. */
  readonly renewal: Renewal | null;
  /** Admits and drops members by proposing the next view. Null if membership is fixed [P-183]. */
  readonly change: ViewChange | null;
  /**
   * True if a caller has sent RPC requests as separate files (a mailbox). Processes that are not
   * members of the view make their calls this way.
   */
  readonly hasMailboxes: () => boolean;
}

/** Hints that determine how often a master polls for peer updates and calls. */
export interface PollHints {
  /** The combined work status of all members, as published by root. */
  readonly all: NonNullable<Frame['work']>['all'] | null;
  /** True while the work waits for the peers. */
  readonly isWaiting: boolean;
  /** True while a free worker waits for the peers to add their inputs. */
  readonly awaitsItems: boolean;
  /** True if a CLI command is likely to make an RPC to this master soon. */
  readonly expectsCall: boolean;
  /**
   * Summarizes the state of the work. Whenever the value changes, the polling interval is reset to
   * its minimum.
   */
  readonly key: () => unknown;
}

/** The interface between the work and the main loop of one view. */
export interface ViewWork {
  /** The state and controls needed for the members' vote on whether any work is left. */
  readonly ballot: BallotWork;
  /** Hooks for the built-in procedures, and any procedures that the work adds. */
  readonly controls: Pick<ControlHooks, 'statistics' | 'queuedItems' | 'releaseQueued'> & {
    readonly activeItems: () => number;
    readonly procedures: readonly Procedure[];
  };
  /** True if no work remains that a stopping master would have to wait for. */
  readonly isDrained: boolean;
  /**
   * True if the job is stopping at its time limit, but may have no items left and so still count as
   * finished [P-179].
   */
  readonly mayEndInStop: boolean;
  readonly polling: PollHints;

  /** Called after the main loop has polled the peers' registers (their state files). */
  onRegistersRead(): void;
  /**
   * Reads the job's stored requests. Each iteration calls this before it acts on a stop request.
   */
  readRequests(): void;
  /** Advances the work, and publishes its status to the other masters. */
  step(): void;
  /**
   * Called last in each iteration, after the vote on finishing, the proof renewal and the calls.
   */
  afterStep(): void;
  /** Called after the last iteration, unless the view has changed or the master has failed. */
  endLoop(): Promise<void>;
  close(): Promise<void>;
  /** Resolves when all background tasks of this view have ended. */
  settled(): Promise<void>;
}
