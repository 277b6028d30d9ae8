/**
 * Reports how the items of one shard have changed since a saved position in its log. A completion
 * record (`ending`) describes the attempt that finished an item.
 *
 * Each item's state at the position is compared with its current state, so an item that finished
 * twice in between is reported once. Normally only the items mentioned in new transactions are
 * compared. All started items are compared if a new selection has started, or if unread
 * transactions were skipped by loading a snapshot.
 */
import { FlockstepError } from '../../../base/errors/errors.ts';
import { layout } from '../../../base/records/layout.ts';
import type { ItemState, Operation } from '../../../base/records/items/item.ts';
import type { Transaction } from '../../../base/records/record-kinds.ts';
import {
  readCompletions,
  completionsOf,
  mentionsAny,
  type CompletionRecord,
  type CompletionsQuery,
} from '../completions.ts';
import type { DoneTable } from '../rules/done-table.ts';
import { coveredKeys } from '../rules/kept.ts';
import { emptyShard, type ShardState } from '../rules/ledger.ts';
import { hasResult, isSelected } from '../rules/selection.ts';
import type { ReaderContext } from '../types.ts';
import { ShardReader } from './reader.ts';
import { prefetchTransactions, trimCache, type TransactionFiles } from './prefetch.ts';

export interface EndedItem {
  readonly kind: 'ended';
  readonly epoch: string;
  readonly item: string;
  readonly token: number;
  /** An item counts as done as soon as it is committed. A cancelled item counts as failed. */
  readonly status: 'done' | 'failed';
  /** Whether the item is in the current selection. */
  readonly isCurrent: boolean;
  readonly state: ItemState;
  /**
   * Undefined if no command finished, as for a cancelled item, or if the ledger no longer has the
   * record.
   */
  readonly ending: CompletionRecord | undefined;
}

export type ItemChange =
  | EndedItem
  /** The item will run again, so its previous outcome no longer applies. */
  | { readonly kind: 'open'; readonly item: string }
  /** The item's input has changed, so the item will never finish. */
  | { readonly kind: 'withdrawn'; readonly item: string }
  /** A finished item has left or re-entered the selection. */
  | { readonly kind: 'selection'; readonly item: string; readonly isCurrent: boolean };

export interface ShardPosition {
  /** The last transaction whose changes were reported. */
  readonly number: number;
  /** The digest of that transaction. */
  readonly last: string;
  readonly selection: number;
  /** Whether every finished item was in `selection`. */
  readonly isAllCurrent: boolean;
  /**
   * True if an item was waiting for a rerun at this position. If a later run abandons that rerun,
   * the item's previous result is restored, and that change must be reported.
   */
  readonly hasReopened?: true;
}

/**
 * `position` is where to resume; the default is the start of the log. `mentioning` restricts the
 * first report to failures and to completion records that contain one of its strings.
 */
interface Options extends Pick<CompletionsQuery, 'mentioning'> {
  readonly position?: ShardPosition | undefined;
}

export const START_POSITION: ShardPosition = {
  number: 0,
  last: '',
  selection: 0,
  isAllCurrent: true,
};

const LISTING_PAUSE_MS = 100;

/**
 * Operations that neither finish an item nor change a finished one. `finish` is among them because
 * it only marks a committed result as published.
 */
const UNREPORTED: ReadonlySet<Operation['kind']> = new Set([
  'add',
  'claim',
  'release',
  'revoke',
  'finish',
] as const);

export const isFinishedState = (state: ItemState | undefined): boolean =>
  state !== undefined && (hasResult(state) || state.phase === 'failed');

/**
 * The items already reported with a new completion record. Done items are stored by row number,
 * which takes less memory than a key.
 */
class ReportedItems {
  readonly #done: DoneTable;
  readonly #rows = new Set<number>();
  readonly #keys = new Set<string>();

  constructor(done: DoneTable) {
    this.#done = done;
  }

  get hasAllDone(): boolean {
    return this.#rows.size === this.#done.items;
  }

  has(item: string, { phase }: ItemState): boolean {
    return phase === 'done' ? this.#rows.has(this.#done.find(item)) : this.#keys.has(item);
  }

  /** Returns false if the item was already in the set. */
  add(item: string, { phase }: ItemState): boolean {
    const before = this.#rows.size + this.#keys.size;
    if (phase === 'done') this.#rows.add(this.#done.find(item));
    else this.#keys.add(item);
    return this.#rows.size + this.#keys.size > before;
  }
}

export class ShardFollower {
  readonly #context: ReaderContext;
  readonly #reader: ShardReader;
  /** True once the log has been read for the first time. */
  #isRecovered = false;
  #position: ShardPosition;
  /** The state, at the saved position, of each item mentioned by a later transaction. */
  readonly #priors = new Map<string, ItemState | undefined>();
  /** Each item's last completion record in the transactions read since the position. */
  readonly #endings = new Map<string, CompletionRecord>();
  /** The numbers of the transactions that were applied individually since the saved position. */
  readonly #applied = new Set<number>();
  /**
   * Set if loading a snapshot may have skipped transactions after the saved position. `before` is
   * the shard's state before the jump, or null if the reader had not reached the saved position by
   * then.
   */
  #skipped: { readonly before: ShardState | null } | null = null;
  /** See `Options`. Cleared after the first call to `changes` or `skip`. */
  #mentioning: CompletionsQuery['mentioning'];

  constructor(
    context: ReaderContext,
    shard: number,
    { position = START_POSITION, mentioning }: Options = {},
  ) {
    this.#context = context;
    this.#position = position;
    this.#mentioning = mentioning;
    if (position.number === 0)
      this.#skipped = { before: emptyShard(context.epoch, shard, context.shards) };
    // Use deltas (incremental snapshots) only up to the saved position, because they skip the
    // intermediate states that are needed after it.
    const deltasUntil = Math.min(context.deltasUntil ?? 0, position.number || Infinity);
    const listeners: Partial<ReaderContext> = {
      beforeApply: (transaction, state) => {
        context.beforeApply?.(transaction, state);
        this.#checkPosition(transaction.number - 1, transaction.previous);
        if (transaction.number > this.#position.number) this.#noteTransaction(transaction, state);
      },
      onSnapshotLoaded: (before, after) => {
        const { number } = this.#position;
        if (after.number > number)
          this.#skipped ??= { before: before.number >= number ? before : null };
      },
    };
    this.#reader = new ShardReader({ ...context, ...listeners, deltasUntil }, shard);
  }

  get state(): ShardState {
    return this.#reader.state;
  }

  get position(): ShardPosition {
    return this.#position;
  }

  /**
   * Reads all visible transactions. `origin` is the ID of the job's creator, and `shortLog` holds
   * the whole log if the caller has prefetched it. Throws E_RECORD if the saved position is missing
   * from the log for longer than a stale listing could explain.
   */
  async read(origin: string, shortLog: TransactionFiles | null = null): Promise<void> {
    await (this.#isRecovered
      ? this.#reader.readListed()
      : this.#reader.recover(origin, false, shortLog));
    this.#isRecovered = true;
    const { ports, visibilityTimeoutMs } = this.#context;
    const deadline = ports.clock.now() + visibilityTimeoutMs;
    while (this.#reader.listedUntil < this.#position.number) {
      if (ports.clock.now() >= deadline) throw this.#lostPositionError();
      await ports.clock.sleep(LISTING_PAUSE_MS);
      await this.#reader.readListed();
    }
    this.#checkPosition(this.state.number, this.state.last);
  }

  /**
   * Prefetches the transactions that `read` skipped, because `changes` will search them for
   * completion records.
   */
  async prefetch(): Promise<void> {
    const after = this.#position.number;
    if (this.state.number - after > this.#applied.size)
      await prefetchTransactions(this.#context.ports.directory, this.state, { after });
  }

  /**
   * Throws if transaction `number` is the one at the saved position but has a different digest,
   * which means that the log was replaced.
   */
  #checkPosition(number: number, digest: string): void {
    const position = this.#position;
    if (number > 0 && number === position.number && digest !== position.last)
      throw this.#lostPositionError();
  }

  #lostPositionError(): FlockstepError {
    const path = layout.shard(this.state.epoch, this.state.shard);
    return new FlockstepError(
      'E_RECORD',
      `ledger records have disappeared from ${this.#context.ports.directory.hostPath(path)}. ` +
        'If the job was restored from a backup, run this command again; ' +
        'otherwise, check the job with `flockstep verify`',
      { details: { path } },
    );
  }

  /**
   * Yields at most one change per item, then advances the position to the last transaction read.
   */
  *changes(): Generator<ItemChange, void> {
    if (this.state.number <= this.#position.number) return this.skip();
    const reported = new ReportedItems(this.state.items.done);
    for (const ending of this.#newEndings()) {
      const state = this.#stateIfEndedBy(ending);
      if (state === undefined || !reported.add(ending.item, state)) continue;
      yield this.#endedItem(ending.item, state, ending);
    }
    const others =
      this.#skipped?.before === null
        ? this.#changesWithoutPriors(reported)
        : this.#changesByComparison(reported);
    let hasVerifiedDigests = false;
    for (const change of this.#mayHaveRestored ? this.#withEarlierEndings(others) : others) {
      const lacksEnding =
        change.kind === 'ended' && change.ending === undefined && change.state.cancelled !== true;
      // Skipped transactions are searched as raw bytes, so corruption could hide a completion
      // record. Reread them with digest checks, which throw if one is corrupt.
      if (lacksEnding && !hasVerifiedDigests)
        for (const _ of this.#skippedEndings({ checks: 'digest' }));
      hasVerifiedDigests ||= lacksEnding;
      yield change;
    }
    this.skip();
  }

  /** Whether a new selection may have abandoned a rerun, and so restored an item's old result. */
  get #mayHaveRestored(): boolean {
    return this.#position.hasReopened === true && this.state.selection > this.#position.selection;
  }

  /**
   * Attaches completion records to restored results. An item's old result is restored when a new
   * selection abandons its pending rerun. The record of that result predates the saved position, so
   * the earlier part of the log must be searched.
   */
  *#withEarlierEndings(changes: Iterable<ItemChange>): Generator<ItemChange> {
    const restored = new Map<string, EndedItem>();
    for (const change of changes)
      if (change.kind === 'ended' && change.status === 'done') restored.set(change.item, change);
      else yield change;
    if (restored.size === 0) return;
    for (const ending of this.#readStoredEndings({ after: 0, until: this.#position.number })) {
      const change = restored.get(ending.item);
      if (change?.token !== ending.token) continue;
      restored.delete(ending.item);
      yield { ...change, ending };
    }
    yield* restored.values();
  }

  /** Advances the position to the last transaction read, without reporting changes. */
  skip(): void {
    this.#mentioning = undefined;
    const { number, last, selection, earlier, setAside, items } = this.state;
    if (number <= this.#position.number) return;
    this.#position = {
      number,
      last,
      selection,
      isAllCurrent: earlier + setAside.size === 0,
      ...(items.hasReopened && { hasReopened: true }),
    };
    trimCache(this.state);
    this.#priors.clear();
    this.#endings.clear();
    this.#applied.clear();
    this.#skipped = null;
  }

  /**
   * Saves a transaction's completion records, and the prior states of the items that it may change.
   * It must be called before the transaction is applied.
   */
  #noteTransaction(transaction: Transaction, { items, selection }: ShardState): void {
    const isWanted = this.#mentioning && mentionsAny(this.#mentioning);
    for (const ending of completionsOf(transaction))
      if (isWanted?.(JSON.stringify(ending)) !== false) this.#endings.set(ending.item, ending);
    this.#applied.add(transaction.number);
    if (this.#skipped !== null) return;
    for (const operation of transaction.operations) {
      // A new selection restores the old results of the items that are waiting for a rerun.
      if (operation.kind === 'view' && (operation.selection ?? 0) > selection)
        for (const [item] of items.retained())
          if (!this.#priors.has(item)) this.#priors.set(item, items.get(item));
      // A `keep` operation moves many items from the selection `operation.from` into the current
      // one. Save their prior states only if they were unselected at the saved position, because
      // otherwise there is no change to report.
      if (operation.kind === 'keep' && operation.from < this.#position.selection)
        for (const item of coveredKeys(items, operation))
          if (!this.#priors.has(item)) this.#priors.set(item, items.get(item));
      if (!('item' in operation) || UNREPORTED.has(operation.kind)) continue;
      if (this.#priors.has(operation.item)) continue;
      const prior = items.get(operation.item);
      if (operation.kind !== 'select' || isFinishedState(prior))
        this.#priors.set(operation.item, prior);
    }
  }

  *#newEndings(): Generator<CompletionRecord> {
    yield* this.#endings.values();
    yield* this.#skippedEndings();
  }

  /**
   * Reads the completion records after the saved position from the transactions that were not
   * applied individually.
   */
  #skippedEndings(query: Pick<CompletionsQuery, 'checks'> = {}): Iterable<CompletionRecord> {
    const isKnown = (number: number): boolean => this.#applied.has(number);
    const after = this.#position.number;
    let until = this.state.number;
    while (isKnown(until)) until -= 1;
    if (until === after) return [];
    return this.#readStoredEndings({
      ...query,
      after,
      until,
      isKnown,
      mentioning: this.#mentioning,
    });
  }

  #readStoredEndings(query: CompletionsQuery): Iterable<CompletionRecord> {
    return readCompletions(this.#context.ports.directory, this.state, query);
  }

  /** The item's state, or undefined if this completion record has been superseded. */
  #stateIfEndedBy({ item, token }: CompletionRecord): ItemState | undefined {
    const state = this.state.items.get(item);
    return state?.grants === token && isFinishedState(state) ? state : undefined;
  }

  #endedItem(item: string, state: ItemState, ending?: CompletionRecord): EndedItem {
    const { epoch, selection } = this.state;
    const status = state.phase === 'failed' ? 'failed' : 'done';
    const isCurrent = isSelected(state, selection);
    return { kind: 'ended', epoch, item, token: state.grants, status, isCurrent, state, ending };
  }

  /**
   * The items that may have changed without a new completion record: all those that have ever
   * started, or only the failed ones if `#mentioning` is set.
   */
  *#startedItems(reported: ReportedItems): Generator<readonly [string, ItemState]> {
    const { items } = this.state;
    if (this.#mentioning !== undefined) return yield* items.failures();
    for (const entry of items.started()) {
      // Stop early if every done item has been reported. Done items come last, and decoding them
      // all takes seconds.
      if (entry[1].phase === 'done' && reported.hasAllDone) return;
      yield entry;
    }
  }

  /** Yields the changes found by comparing items with their states at the saved position. */
  *#changesByComparison(reported: ReportedItems): Generator<ItemChange> {
    const { items, selection } = this.state;
    const earlier = (this.#skipped?.before ?? this.state).items;
    const candidates =
      this.#skipped !== null || selection !== this.#position.selection
        ? this.#startedItems(reported)
        : [...this.#priors.keys()].map((item) => [item, items.get(item)] as const);
    for (const [item, state] of candidates) {
      if (state === undefined || reported.has(item, state)) continue;
      const prior = this.#priors.has(item) ? this.#priors.get(item) : earlier.get(item);
      const change = this.#changeOf(item, prior, state);
      if (change !== null) yield change;
    }
  }

  #changeOf(item: string, prior: ItemState | undefined, state: ItemState): ItemChange | null {
    const wasWithdrawn = prior?.phase === 'withdrawn';
    if (state.phase === 'withdrawn') return wasWithdrawn ? null : { kind: 'withdrawn', item };
    if (!isFinishedState(state))
      return isFinishedState(prior) || wasWithdrawn ? { kind: 'open', item } : null;
    // Report a new outcome if the lease token or the status has changed. Comparing tokens alone is
    // not enough, because a token can be granted twice:
    // 1. An item is done under token 1. Its rerun fails under token 2, before the command starts.
    // 2. The next selection restores the old result, and with it token 1.
    // 3. Another rerun gets token 2 again, and succeeds.
    if (
      prior?.grants !== state.grants ||
      !isFinishedState(prior) ||
      hasResult(prior) !== hasResult(state)
    )
      return this.#endedItem(item, state);
    const isCurrent = isSelected(state, this.state.selection);
    const wasCurrent = isSelected(prior, this.#position.selection);
    return isCurrent === wasCurrent ? null : { kind: 'selection', item, isCurrent };
  }

  /**
   * The fallback when the states at the saved position are unknown: reports every item that may
   * have changed without a new completion record.
   */
  *#changesWithoutPriors(reported: ReportedItems): Generator<ItemChange> {
    const failed = new Map<string, ItemState>();
    for (const [item, state] of this.#startedItems(reported)) {
      if (reported.has(item, state)) continue;
      const isCurrent = isSelected(state, this.state.selection);
      if (state.phase === 'withdrawn') yield { kind: 'withdrawn', item };
      else if (!isFinishedState(state)) yield { kind: 'open', item };
      else if (state.cancelled === true) yield this.#endedItem(item, state);
      else if (state.phase === 'done' && this.#mayHaveRestored) yield this.#endedItem(item, state);
      else {
        if (state.phase === 'failed') failed.set(item, state);
        if (!isCurrent || !this.#position.isAllCurrent)
          yield { kind: 'selection', item, isCurrent };
      }
    }
    if (failed.size === 0) return;
    // The items in `failed` have no new completion record. Each either failed before the saved
    // position, or has failed since without leaving a record. Search the earlier part of the log to
    // rule out the old failures, and report the rest as new.
    for (const ending of this.#readStoredEndings({
      after: 0,
      until: this.#position.number,
      mentioning: [],
    })) {
      if (failed.get(ending.item)?.grants === ending.token) failed.delete(ending.item);
      if (failed.size === 0) return;
    }
    for (const [item, state] of failed) yield this.#endedItem(item, state);
  }
}
