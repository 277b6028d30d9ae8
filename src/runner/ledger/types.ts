/**
 * The options, counters and ports (interfaces to files, locks, the clock and so on) shared by the
 * ledger, its shards and its readers.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { ResultPort } from '../../base/ports/results.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { LockPort } from '../../base/ports/locks.ts';
import type { Log } from '../../base/ports/log.ts';
import type { Random } from '../../base/ports/random.ts';
import type { ItemPhase, LeaseRefusal } from '../../base/records/items/item.ts';
import type { ShardState } from './rules/ledger.ts';
import type { HeldCancel, LedgerOutcome, LedgerRequest } from './rules/requests.ts';
import type { Transaction, Job } from '../../base/records/record-kinds.ts';
import type { ItemScope } from './rules/scope.ts';
import type { RerunRule } from './rules/selection.ts';
import type { NewItem } from './rules/requests.ts';

export interface LedgerPorts {
  /**
   * The shard states that this process has already read. A new reader starts from a copy, and reads
   * only later transactions.
   */
  readonly knownStates?: (() => readonly ShardState[]) | undefined;
  readonly directory: SharedDirectory;
  readonly locks: LockPort;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
}

export interface LedgerView {
  readonly view: number;
  /** The masters' IDs, in rank order. */
  readonly members: readonly string[];
  /** The number of the current run's selection. See `Writer.selection`. */
  readonly selection?: number;
}

/**
 * Opens the ledger of a job whose shards are created only when its first item is added. Masters may
 * write to such a ledger only from the view in which it was opened [P-321].
 */
export interface LedgerOpener {
  isOpenIn(view: number): boolean;
  /** Opens the ledger for `view`, unless a later view has already started. */
  open(job: Job, view: number): Promise<void>;
}

export interface SelectorOptions extends RerunRule, Pick<LedgerView, 'selection'> {
  /** Present if the commands use `{#}` (selection/item-numbers.ts). */
  readonly numbers?: { assign(item: string, found: NewItem): NewItem } | undefined;
  /** Whether an input is identified by name and content. The default is content alone. */
  readonly isNamed?: boolean;
  /** The inputs that `--only` names. No other item is claimed or rerun. */
  readonly scope?: ItemScope | undefined;
  /**
   * Returns the `cancel` requests that were made before their items were in the ledger, by item
   * name. Null if the job never had any.
   */
  readonly heldCancels?: () => Promise<ReadonlyMap<string, HeldCancel>> | null;
  /**
   * Called when one of `heldCancels` fails an item, so that any earlier result of the item can be
   * removed.
   */
  readonly onHeldCancel?: (item: string, token: number) => Promise<void>;
  /**
   * With `--feedback`, reads a result's output files so that they are selected together with its
   * item.
   */
  readonly filesOf?: ResultPort['resultFiles'];
  /** The minimum job size, in items, at which finished items are reselected in bulk. */
  readonly keptItemsMin?: number;
}

interface WriterOptions {
  /**
   * How many bytes of transactions each delta (incremental snapshot) covers. See shard/deltas.ts.
   */
  readonly stretchBytes?: number;
  /** Once the job has this many items that are not done, snapshots store them compressed. */
  readonly packedItemsMin?: number;
  /**
   * Whether the master may publish results, which requires a valid lock proof. While this returns
   * false, requests that record the outcome of an attempt stay queued, but other requests are still
   * written [P-194].
   */
  readonly mayPublish?: () => boolean;
}

/** The settings of one master's ledger. `incarnation` is that master's ID. */
export interface LedgerOptions extends LedgerView, SelectorOptions, WriterOptions {
  readonly epoch: string;
  readonly shards: number;
  readonly incarnation: string;
  readonly maxAttempts: number;
  /** This run's retry delays, which cap the delays stored with failed items. */
  readonly retryDelaysMs?: readonly number[];
  /**
   * This host's name, used to determine whether a failure's timestamp came from the local clock.
   */
  readonly host?: string;
  /** The ID of the master that created the job. If given, the job record is not read. */
  readonly origin?: string;
  /**
   * True in the first view of a run. If a member of that view created the job, there is no log to
   * read yet.
   */
  readonly isFirstView?: boolean;
  /** Required for a job that was created without shards. */
  readonly opener?: LedgerOpener;
  /** The number of the current version of the job's command. */
  readonly revision?: number;
  /** The minimum number of transactions between two snapshots of a shard. */
  readonly snapshotEvery?: number;
  /** How long a result may currently wait so that it can share a transaction with others. */
  readonly batchDelayMs?: () => number;
  /** Whether failures are batched like results. By default they are written at once. */
  readonly batchesFailures?: boolean;
  /** How long a writer waits for a shard's lock before it writes without it. */
  readonly lockTimeoutMs?: number;
  /** How long a file that is known to exist may stay invisible. */
  readonly visibilityTimeoutMs?: number;
}

/** The context for reading a shard. */
export interface ReaderContext {
  readonly ports: LedgerPorts;
  readonly epoch: string;
  readonly shards: number;
  readonly visibilityTimeoutMs: number;
  readonly counters: LedgerCounters;
  /**
   * When a shard is first loaded, it may use deltas (incremental snapshots) instead of replaying
   * the transactions up to this number. `beforeApply` is not called for the skipped transactions.
   */
  readonly deltasUntil?: number | undefined;
  /** The error that has permanently stopped the ledger (see `Ledger.abandon`), or null. */
  ended(): Error | null;
  /** Called before each transaction is applied, with the state that precedes it. */
  beforeApply?(transaction: Transaction, state: ShardState): void;
  /** Called when a shard skips transactions by loading a snapshot. */
  onSnapshotLoaded?(before: ShardState, after: ShardState): void;
}

/** The context for reading and writing a shard. */
export interface LedgerContext extends ReaderContext, WriterOptions {
  readonly incarnation: string;
  readonly lockTimeoutMs: number;
  readonly snapshotEvery: number;
  /** True while no transaction may start, because the ledger is suspended, stopped or failed. */
  halted(): boolean;
  /** Resolves when the batching delay of these requests ends. Returns null if they cannot wait. */
  batchDelay?(queued: readonly Submission[]): Promise<void> | null;
  /** Stops the ledger with this error. */
  fail(error: unknown): void;
  /** Whether this writer reads the shard's whole log as it grows. */
  isFollowed?(shard: number): boolean;
}

/** Counts for this master since it started. */
export interface LedgerCounters {
  /** The number of attempts to append a transaction, including those that another writer won. */
  transactions: number;
  /** How often a shard's lock could not be taken, because of a timeout or a transient error. */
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

/** The answer to a request that changes an item's phase: the new phase, or why it was refused. */
export type Moved =
  | { readonly ok: true; readonly phase: Exclude<ItemPhase, 'leased'> }
  | { readonly ok: false; readonly refusal: LeaseRefusal };

/** A queued request. */
export interface Submission {
  readonly request: LedgerRequest;
  readonly resolve: (outcome: LedgerOutcome) => void;
  readonly reject: (error: unknown) => void;
}
