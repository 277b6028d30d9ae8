/**
 * The interface for running a Python executor's calls, either with a master in this process or in
 * batch jobs.
 */
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import type { StoredRequest } from '../../base/records/record-kinds.ts';
import type { AddOptions } from '../../runner/steering/store.ts';

export interface RunnerEvents {
  /** Called when the ledger may have changed. */
  readonly onNews: () => void;
  /** Called when the runner fails, after which unfinished calls will never complete. */
  readonly onFailure: (error: unknown) => void;
}

export interface Runner {
  /** Whether calls keep running after the program exits. */
  readonly isDetached: boolean;
  /** How many calls a master runs at once; Infinity if that is not known. */
  readonly workers: number;
  begin(events: RunnerEvents): Promise<void>;
  /**
   * Returns the local master's copy of the ledger. Empty if that master is delayed or has exited.
   */
  readLedger?(): Promise<readonly ShardState[]>;
  /**
   * Prepares the job to receive requests, submitting batch jobs if necessary, and resolves to the
   * job and selection that they should address. If `hasWork` is false, no batch jobs are submitted,
   * and the result is null if none have been yet.
   */
  open(hasWork: boolean): Promise<({ epoch: string } & Pick<AddOptions, 'nextSelection'>) | null>;
  /**
   * Prompts the masters to apply all requests up to and including this one. `hasWork` is true if
   * the requests add items to run, for which new batch jobs may be needed.
   */
  announce(record: StoredRequest, hasWork: boolean): Promise<void>;
  /** Sets whether the program is currently waiting for calls to finish. */
  expect?(isWaiting: boolean): void;
  /** Shuts the runner down. With `now`, also terminates the calls running on this host. */
  end(now: boolean): Promise<void>;
}
