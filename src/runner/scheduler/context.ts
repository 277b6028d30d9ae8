/** The dependencies of one master's work loop. */
import type { NoticeFields } from '../plan/advice.ts';
import type { ScanEntry } from '../../base/ports/inputs.ts';
import type { LogSwitches } from '../../base/ports/log.ts';
import type { Clock } from '../../base/ports/clock.ts';
import type { CorpusPort } from '../../base/ports/corpus.ts';
import type { AttemptListener, WorkerPool } from '../../base/ports/workers.ts';
import type { Ledger } from '../ledger/ledger.ts';
import type { TaskOptions } from './options.ts';
import type { MembershipOptions } from '../../coordinator/members/options.ts';
import type { MasterEvent } from '../../coordinator/members/events.ts';
import type { DependenciesContext } from '../changes/attempt-dependencies.ts';
import type { Workload } from './workload.ts';

export interface WorkContext {
  readonly options: TaskOptions & Pick<MembershipOptions, 'memberTtlMs'>;
  readonly epoch: string;
  /** The name of this host, for display. */
  readonly host?: string;
  readonly clock: Clock;
  /** True if file calls go to a file server. */
  readonly asksServer?: () => boolean;
  /** Access to the job's inputs and results. Unrelated to the corpus of an exploration. */
  readonly corpus: CorpusPort;
  readonly pool: WorkerPool;
  readonly ledger: Ledger;
  /** The behaviour that differs between kinds of jobs, such as explorations. */
  readonly workload: Workload;
  /** Notified when a command ends, and again when its outcome is settled. */
  readonly attempts?: AttemptListener | undefined;
  /**
   * Records the files and programs that each result depends on, so that changes can be detected.
   */
  readonly dependencies?: DependenciesContext | undefined;
  readonly emit: (event: MasterEvent) => void;
  /** Records that an input was rejected, and so is missing from the selection. */
  readonly markRefused?: (text: string) => Promise<void>;
  /** Creates the marker that must exist before a result with `suspendedMs` is stored. */
  readonly markSuspension?: () => Promise<void>;
  /**
   * Waits for a valid lock proof, which is required to publish a result. Rejects if there can never
   * be one, because coordination or the proof failed, or this master was evicted.
   */
  readonly awaitValidProof: () => Promise<void>;
  readonly hasValidProof: () => boolean;
  /**
   * Waits while work is paused, as when this master may have been evicted. Rejects in the same
   * cases as `awaitValidProof`.
   */
  readonly awaitMayStart: () => Promise<void>;
  /** True when this master has missed its heartbeats for so long that it may have been evicted. */
  readonly isSilent?: () => boolean;
  /** True if the master's time limit has made it kill its commands. */
  readonly isTimeUp?: () => boolean;
  readonly warn?: (text: string, fields?: LogSwitches & NoticeFields) => void;
  readonly inform?: (text: string) => void;
  /**
   * Starts the worker pool, if its start was deferred. It is called once, as soon as the job has an
   * unfinished item.
   */
  readonly startWorkers?: (() => void) | undefined;
  /** Asks all masters to finish their running commands and stop. */
  readonly stop: () => void;
  /** Wakes the master's main loop. */
  readonly nudge: () => void;
  /** Stops the master. Only the first error is reported. */
  readonly fatal: (error: unknown) => void;
  /** Called for each input that this master finds or rejects. */
  readonly onScanned?: ((entry: ScanEntry) => void) | undefined;
}
