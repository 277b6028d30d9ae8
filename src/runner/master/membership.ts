/** The context of a master that runs a job, as opposed to one that only proves the lock. */
import type { MasterOptions } from './options.ts';
import type { InputPort, ScanEntry } from '../../base/ports/inputs.ts';
import type { CommitPath } from '../commit/commit.ts';
import type { Selector } from '../ledger/selection/selector.ts';
import type { ShardState } from '../ledger/rules/ledger.ts';
import type { MasterPorts } from '../../base/ports/master.ts';
import type { RequestFollower } from '../steering/follower.ts';
import type { MemberContext, LifecycleControl } from '../../coordinator/lifecycle/context.ts';
import type { CarriedWork } from './carried-work.ts';
import type { LateWrites } from './late-writes.ts';

export interface Membership extends MemberContext {
  readonly options: MasterOptions;
  readonly ports: MasterPorts;
  readonly control: MasterControl;
  readonly requests: RequestFollower;
  /**
   * The items whose commands were killed with a write still in flight, which may damage their
   * output later (late-writes.ts). This persists when the master is evicted and rejoins under a new
   * ID.
   */
  readonly lateWrites: LateWrites;
  /** The commands that were running when the master was evicted. This persists too. */
  readonly carried: CarriedWork;
}

/** A job whose inputs are all in the ledger. */
export interface ListedJob {
  readonly epoch: string;
  readonly selector: Selector;
  /** Gives access to the job's inputs. */
  readonly corpus: InputPort;
  /** Stores a result for an item without running its command. */
  readonly accept: CommitPath['accept'];
}

export interface MasterControl extends LifecycleControl {
  /** @internal Hooks for `--touch`, which runs a single master that stops after `apply`. */
  readonly touch?: {
    /** Called for each input that the scan finds or rejects. */
    readonly note: (entry: ScanEntry) => void;
    /** Called once all inputs are in the ledger, to accept the existing results. */
    readonly apply: (job: ListedJob) => Promise<void>;
  };
  /**
   * @hidden For an in-process program that supplies the job's items through `add` requests. The
   *   callback receives a function that applies stored requests directly, without an RPC to the
   *   root master. If this is set, a new job does not reserve extra shards for masters that might
   *   join.
   */
  readonly feeder?: (applyUntil: (position: number) => Promise<void>) => void;
  /**
   * @internal For use with `feeder`. Called when the master starts reading the ledger, with a
   *   promise for the live shard states. It resolves to an empty list on failure.
   */
  readonly onLedger?: (states: Promise<readonly ShardState[]>) => void;
}
