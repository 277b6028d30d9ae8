/** The options, ports and counters that the ledger, its shards and its readers share. */
import type { Clock } from '../../base/ports/clock.ts';
import type { ResultPort } from '../../base/ports/results.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { LockPort } from '../../base/ports/locks.ts';
import type { Log } from '../../base/ports/log.ts';
import type { Random } from '../../base/ports/random.ts';
import type { Phase, LeaseRefusal } from '../../base/records/items/item.ts';
import type { ShardState } from './rules/ledger.ts';
import type { HeldCancel, Outcome, Request } from './rules/requests.ts';
import type { Transaction, Job } from '../../base/records/record-kinds.ts';
import type { ItemScope } from './rules/scope.ts';
import type { RerunRule } from './rules/selection.ts';

export interface LedgerPorts {
  /** What this process has read of the ledger. A reader begins with a copy, and reads only the rest. */
  readonly knownStates?: (() => readonly ShardState[]) | undefined;
  readonly directory: SharedDirectory;
  readonly locks: LockPort;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
}

export interface LedgerView {
  readonly view: number;
  /** Incarnations in rank order. */
  readonly members: readonly string[];
  /** See `Writer.selection`. */
  readonly selection?: number;
}

/** Decides from which view on the masters of a job that began without shards may write [P-321]. */
export interface LedgerOpener {
  isOpenIn(view: number): boolean;
  /** Leaves the ledger closed in `view` if a later view has begun. */
  open(job: Job, view: number): Promise<void>;
}

export interface SelectorOptions extends RerunRule, Pick<LedgerView, 'selection'> {
  /** Whether an input is identified by name and content. The default is content alone. */
  readonly isNamed?: boolean;
  /** Restricts the rerun rule and all claims to some inputs. */
  readonly scope?: ItemScope | undefined;
  /** The cancels that wait for their items, by name. Null if the job never had any. */
  readonly heldCancels?: () => Promise<ReadonlyMap<string, HeldCancel>> | null;
  /** Called for an item that a held cancel has failed, because it may have an earlier result. */
  readonly onHeldCancel?: (item: string, token: number) => Promise<void>;
  /** With feedback: reads the files of a result, so that they enter the selection with its item. */
  readonly filesOf?: ResultPort['resultFiles'];
  /** The least number of items in a job whose runs select finished items with `keep`. */
  readonly keptItemsMin?: number;
}

interface WriterOptions {
  /** The bytes of a shard's transactions that one delta covers (shard/deltas.ts). */
  readonly stretchBytes?: number;
  /** The least number of items that are not done, in all shards, for a snapshot with packs. */
  readonly packedItemsMin?: number;
  /** While this is false, requests that end an attempt wait, and the others pass them [P-194]. */
  readonly mayPublish?: () => boolean;
}

export interface LedgerOptions extends LedgerView, SelectorOptions, WriterOptions {
  readonly epoch: string;
  readonly shards: number;
  readonly incarnation: string;
  readonly maxAttempts: number;
  /** They limit the stored waits of failed items. */
  readonly retryDelaysMs?: readonly number[];
  /** The name of this host, which tells whose clock has timed a failure. */
  readonly host?: string;
  /**
   * The incarnation of the master that created the job. If it is given, the job record is not read.
   */
  readonly origin?: string;
  /**
   * True in the first view of a run. If a member of that view created the job, there is no log to
   * read yet.
   */
  readonly isFirstView?: boolean;
  /** Needed for a job that began without shards. */
  readonly opener?: LedgerOpener;
  /** The job's current revision. */
  readonly revision?: number;
  /** The least number of transactions of a shard between two snapshots. */
  readonly snapshotEvery?: number;
  /** The current batching delay for results. */
  readonly batchDelayMs?: () => number;
  /** Whether failures are batched like results. By default they are written at once. */
  readonly batchesFailures?: boolean;
  /** How long a writer waits for a shard's lock before it writes without it. */
  readonly lockTimeoutMs?: number;
  /** How long a file that is known to exist may stay invisible. */
  readonly visibilityTimeoutMs?: number;
}

/** What the reader of a shard needs. */
export interface ReaderContext {
  readonly ports: LedgerPorts;
  readonly epoch: string;
  readonly shards: number;
  readonly visibilityTimeoutMs: number;
  readonly counters: LedgerCounters;
  /**
   * Lets `recover` skip transactions up to this number by their deltas. No listener hears of
   * those.
   */
  readonly deltasUntil?: number | undefined;
  /** The error that ended the ledger, or null. */
  ended(): Error | null;
  /** Called before each transaction is applied, with the state that precedes it. */
  beforeApply?(transaction: Transaction, state: ShardState): void;
  /** Called when a shard skips transactions by loading a snapshot. */
  onSnapshotLoaded?(before: ShardState, after: ShardState): void;
}

/** What the writer of a shard needs in addition. */
export interface LedgerContext extends ReaderContext, WriterOptions {
  readonly incarnation: string;
  readonly lockTimeoutMs: number;
  readonly snapshotEvery: number;
  /** True while no transaction may begin, because the ledger is frozen, stopped or failed. */
  halted(): boolean;
  /** Resolves when the batching delay of these requests ends. Returns null if they cannot wait. */
  batchDelay?(queued: readonly Submission[]): Promise<void> | null;
  fail(error: unknown): void;
  /** Whether this writer reads the shard's whole log as it grows. */
  isFollowed?(shard: number): boolean;
}

/** Counts for this master since it started. */
export interface LedgerCounters {
  /** Attempts to link a transaction. */
  transactions: number;
  lockTimeouts: number;
  snapshots: number;
  transactionsRead: number;
}

export const freshCounters = (): LedgerCounters => ({
  transactions: 0,
  lockTimeouts: 0,
  snapshots: 0,
  transactionsRead: 0,
});

export type Moved =
  | { readonly ok: true; readonly phase: Exclude<Phase, 'leased'> }
  | { readonly ok: false; readonly refusal: LeaseRefusal };

/** A queued request. */
export interface Submission {
  readonly request: Request;
  readonly resolve: (outcome: Outcome) => void;
  readonly reject: (error: unknown) => void;
}
