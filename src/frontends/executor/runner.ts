/** What runs the calls of an executor: a master in this process, or the nodes of a submission. */
import type { ShardState } from '../../runner/ledger/rules/ledger.ts';
import type { StoredRequest } from '../../base/records/record-kinds.ts';
import type { AddOptions } from '../../runner/steering/store.ts';

export interface RunnerEvents {
  /** The ledger may have changed. */
  readonly onNews: () => void;
  /** The runner has failed, so the open calls will never end. */
  readonly onFailure: (error: unknown) => void;
}

export interface Runner {
  /** The calls go on when the program has left. */
  readonly isDetached: boolean;
  /** How many calls a master runs at once; Infinity if that is not known. */
  readonly workers: number;
  begin(events: RunnerEvents): Promise<void>;
  /** The ledger as a master in this process has read it. Empty if that master is held up or has ended. */
  readLedger?(): Promise<readonly ShardState[]>;
  /** Resolves once requests can be stored. Null if nothing runs, and `hasWork` is false. */
  open(hasWork: boolean): Promise<({ epoch: string } & Pick<AddOptions, 'nextSelection'>) | null>;
  /** Makes the masters take up the requests up to this one. */
  announce(record: StoredRequest, hasWork: boolean): Promise<void>;
  /** Says whether the program waits for calls. */
  expect?(isWaiting: boolean): void;
  /** `now` also ends the calls that run on this host. */
  end(now: boolean): Promise<void>;
}
