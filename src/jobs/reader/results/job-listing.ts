/**
 * Builds a job's listing (its sorted result rows) from the ledger, or loads one that an earlier
 * reader has cached. A "retained" result is the previous result of an item that is waiting to be
 * rerun. An "open" item is an unfinished one.
 */
import { basename } from 'node:path';
import { LedgerFollower } from '../../../runner/ledger/follower.ts';
import { replayLedger } from '../../../runner/ledger/reader.ts';
import { maybeMentioning, maybeWithBasename } from '../../../runner/ledger/rules/item-search.ts';
import type { ItemTable } from '../../../runner/ledger/rules/item-table.ts';
import type { ShardState } from '../../../runner/ledger/rules/ledger.ts';
import {
  ledgerDigests,
  shardDigests,
  type ShardDigests,
} from '../../../runner/ledger/rules/state-digest.ts';
import { readJob } from '../../../runner/ledger/selection/job-record.ts';
import { readRepublished } from '../../../runner/ledger/selection/published-names.ts';
import { readSources } from '../../../runner/ledger/selection/source-catalog.ts';
import {
  isFinishedState,
  type EndedItem,
  type ItemChange,
} from '../../../runner/ledger/shard/follower.ts';
import { noteItem } from '../../../base/async/reading-progress.ts';
import type { StoredListing } from '../../../base/records/generated/stored-listing.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import type { Transaction } from '../../../base/records/record-kinds.ts';
import { readCorrectedValues, type CorrectedValues } from '../corrected-values.ts';
import type { ResultsDirs } from '../locate.ts';
import type { JobReader } from '../open.ts';
import type { ItemResult, ResultsOptions } from './item-result.ts';
import { ResultListing, ListingBuilder } from './listing.ts';
import { mayShareName } from './duplicate-names.ts';
import { endedResult, buildResultRow, ResultRows } from './rows.ts';
import { outlineOf, readStoredListing, storeListing } from './stored-listing.ts';
import { MENTIONS_MAX } from '../../../runner/ledger/finished-items.ts';
import { hasRetained } from '../../../runner/ledger/rules/retained.ts';
import { AWAITS_RERUN, RERUN_FAILED, readRetainedItems, type RetainedState } from './retained.ts';
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';
import { batchesOf } from '../../../base/records/collections.ts';
import { pacer } from '../../../base/async/pacer.ts';
import { prefetchTransactions, trimCache } from '../../../runner/ledger/shard/prefetch.ts';

/** Picks items from one shard's item table. */
type ItemChooser = (items: ItemTable) => Iterable<readonly [string, ItemState]>;

/**
 * The options of `readResults`, for a job whose directories are already resolved. A listing may
 * contain more rows than they ask for.
 */
export interface ListOptions extends ResultsDirs, Omit<ResultsOptions, keyof ResultsDirs> {
  /** The caller needs no done items. */
  readonly failedOnly?: boolean;
  /** Lists a retained result in place of its waiting or failed item. Default: `listsRetained`. */
  readonly retained?: boolean;
  /** Items whose retained results are listed even if `retained` is false. */
  readonly alsoRetained?: ReadonlySet<string>;
  /**
   * The caller needs only items whose name, values or key contain one of these strings, and does
   * not need their `path`.
   */
  readonly mentioning?: readonly string[];
  /** Given the finished rows, selects open items to include even though `unfinished` is not set. */
  readonly alsoOpen?: (ended: Iterable<ItemResult>) => ItemChooser;
  /** Called for each transaction after the newest snapshots. */
  readonly onTransaction?: (transaction: Transaction) => void;
  /**
   * Bypasses the cached listing. With `lastLines: false`, a fresh listing leaves the `lastLine` of
   * long outputs empty, whereas a cached one always has it. Set this if the rows must be the same
   * with or without a cache.
   */
  readonly ignoresStored?: boolean;
  /** The caller will need the job's `ledger`, so the shards that are read stay in memory for it. */
  readonly keepsLedger?: boolean;
  /** A listing with fewer rows than this is not cached. */
  readonly storedRowsMin?: number;
}

/**
 * By default, retained results are not listed when the caller asks for unfinished or failed items,
 * because it then wants to see the remaining work.
 */
export const listsRetained = ({ retained, unfinished, failedOnly }: ListOptions): boolean =>
  retained ?? (unfinished !== true && failedOnly !== true);

/** Smaller listings are not worth caching, because their ledger can be read in a second or two. */
export const STORED_ROWS_MIN = 20_000;

const ROWS_PER_BATCH = 64;

/** The hosts of the live masters, by master ID. */
const liveHosts = async (job: JobReader): Promise<ReadonlyMap<string, string>> => {
  const { members } = await job.members();
  const live = job.view.members.filter((_, rank) => members[rank]?.alive === true);
  return new Map(live.map(({ incarnation, host }) => [incarnation, host]));
};

const mayHaveOpen = ({ pending, leased, setAside }: ShardState): boolean =>
  pending.size + leased.size + setAside.size > 0;

/**
 * Whether a command may have started. A lease that was released before its command started affects
 * none of these counters.
 */
const hasBegun = ({ attempts, interruptions, losses }: ItemState): boolean =>
  attempts > 0 || (interruptions ?? losses) !== undefined;

/**
 * Returns the base names of the rows' input files. They are used to search the ledger for other
 * versions of those files, and for other files with the same name.
 */
const fileNamesOf = (rows: Iterable<ItemResult>): Set<string> => {
  const names = new Set<string>();
  for (const row of rows)
    for (const text of mayShareName(row) ? [row.name, row.origin] : [])
      if (text !== null) names.add(basename(text));
  return names;
};

interface CollectorOptions extends ListOptions {
  /** The column values that a step has updated since their items ran (corrected-values.ts). */
  readonly corrected: CorrectedValues;
}

/** Collects the rows of a listing in one pass over the ledger. */
class RowCollector {
  readonly builder = new ListingBuilder();
  readonly rows: ResultRows;
  /** The shards that may have open items. */
  states: ShardState[] = [];
  /** How far each shard was read. */
  readonly shardPositions: StoredListing['shards'] = [];
  /**
   * A digest of each shard's state, for validating the cached listing. Empty unless every finished
   * item was read.
   */
  readonly digests: ShardDigests[] = [];
  /** Whether any result is committed but may not have been published yet. */
  isCommitting = false;
  hasRetained = false;
  #total: number | undefined;
  readonly #job: JobReader;
  readonly #options: CollectorOptions;

  constructor(job: JobReader, options: CollectorOptions) {
    this.#job = job;
    this.#options = options;
    this.rows = new ResultRows(options);
  }

  /**
   * Reads every shard, and adds its finished items and retained results. If `mentioning` is given,
   * done items that contain none of those strings may be skipped.
   */
  async addFinishedItems(mentioning: readonly string[] | undefined): Promise<this> {
    const { onTransaction: applied } = this.#options;
    const options = { mentioning, applied, replays: applied !== undefined };
    const read: ShardState[] = [];
    const keepsLedger = this.#options.keepsLedger === true && !this.#job.hasReadLedger;
    await new LedgerFollower(this.#job.ports, options).visitShards(async (shard, changes) => {
      await this.addChanges(shard, changes, mentioning === undefined);
      await this.#addRetained(shard);
      this.shardPositions.push({ segment: shard.segment, number: shard.number, last: shard.last });
      if (mentioning === undefined) this.digests.push(shardDigests(shard));
      this.isCommitting ||= shard.committing.size > 0;
      if (mayHaveOpen(shard)) this.states.push(shard);
      if (keepsLedger) read.push(shard);
    });
    if (read.length > 0) this.#job.adoptLedger(read);
    return this;
  }

  private async addChanges(
    shard: ShardState,
    changes: Iterable<ItemChange>,
    isFullScan: boolean,
  ): Promise<void> {
    const yieldPeriodically = pacer(this.#job.ports.clock);
    this.rows.records.expireTables();
    for (const batch of batchesOf(changes, ROWS_PER_BATCH)) {
      const ended = batch
        .filter((change) => change.kind === 'ended')
        .filter(({ item, state }) => !this.#isListedAsRetained(item, state));
      if (this.#options.mentioning === undefined) await this.rows.prefetch(ended);
      for (const each of ended) this.#addFinished(shard, each, isFullScan);
      await yieldPeriodically();
    }
  }

  #listsRetained(item: string): boolean {
    return listsRetained(this.#options) || this.#options.alsoRetained?.has(item) === true;
  }

  #isListedAsRetained(item: string, { retains: hasRetainedRows, phase }: ItemState): boolean {
    return hasRetainedRows === true && phase !== 'leased' && this.#listsRetained(item);
  }

  async #addRetained(shard: ShardState): Promise<void> {
    if (!hasRetained(shard)) return;
    this.hasRetained = true;
    if (!listsRetained(this.#options) && this.#options.alsoRetained === undefined) return;
    await prefetchTransactions(this.#job.directory, shard);
    for (const batch of batchesOf(readRetainedItems(this.#job.directory, shard), ROWS_PER_BATCH)) {
      const listed = batch.filter(({ item }) => this.#listsRetained(item));
      if (this.#options.mentioning === undefined) await this.rows.prefetch(listed);
      for (const ended of listed)
        this.#addFinished(
          shard,
          ended,
          false,
          shard.failed.has(ended.item) ? RERUN_FAILED : AWAITS_RERUN,
        );
    }
    trimCache(shard);
  }

  #addFinished(
    shard: ShardState,
    ended: EndedItem,
    isPartOfFullScan: boolean,
    state?: RetainedState,
  ): void {
    const usesLedgerOnly = this.#options.mentioning !== undefined;
    const recorded = usesLedgerOnly ? endedResult(ended) : this.rows.ofIndexed(ended);
    const parameters = this.#options.corrected.get(ended.item);
    const row = parameters === undefined ? recorded : { ...recorded, parameters };
    this.#add(shard, Object.assign(row, state), ended.state, ended.ending?.result.watchedNs);
    // Estimate the total for the progress display from one shard. Items are assigned to shards by
    // hash, so all shards are about the same size.
    if (isPartOfFullScan)
      this.#total ??= shard.shards * (shard.items.done.items + shard.failed.size);
    noteItem('reading the job', this.builder.count, this.#total);
  }

  /** Adds the requested open items, and any that may supersede or share a name with another row. */
  async addOpen(): Promise<void> {
    const { builder, states } = this;
    const { unfinished = false, mentioning, alsoOpen } = this.#options;
    if (states.length === 0) return;
    const mayListRunning = unfinished && states.some(({ leased }) => leased.size > 0);
    const hosts = mayListRunning ? await liveHosts(this.#job) : null;
    const added = new Set<string>();
    const add = (choose: ItemChooser): void => {
      for (const shard of states)
        for (const [item, state] of choose(shard.items)) {
          if (isFinishedState(state) || state.phase === 'withdrawn' || added.has(item)) continue;
          if (this.#isListedAsRetained(item, state)) continue;
          if (!unfinished) added.add(item);
          if (hasBegun(state) || shard.items.lastResult(item) !== undefined)
            builder.noteBegun(item);
          // An item whose master is dead waits for another master.
          const host = state.phase === 'leased' ? hosts?.get(state.owner) : undefined;
          const status = host === undefined ? 'waiting' : 'running';
          const { selection } = shard;
          this.#add(
            shard,
            buildResultRow(item, { status, host, path: null, state, selection }),
            state,
          );
          noteItem('reading the job', builder.count);
        }
    };
    if (unfinished)
      return add((items) => (mentioning ? maybeMentioning(items, mentioning) : items));
    if (alsoOpen !== undefined) add(alsoOpen(builder.rows()));
    if (!builder.mayShareName) return;
    const names = fileNamesOf(builder.rows());
    add((items) => maybeWithBasename(items, names));
  }

  #add({ shard, items }: ShardState, row: ItemResult, state: ItemState, watchedNs?: string): void {
    // `rank` orders rows that have the same input position and name. It follows the ledger's order:
    // by shard, and within a shard with the done items last.
    const rankInShard =
      state.phase === 'done' ? 2 ** 32 + items.done.find(row.item) : this.builder.count;
    this.builder.add({
      row,
      rank: shard * 2 ** 33 + rankInShard,
      selection: state.selection ?? 0,
      watchedNs: state.watchedNs ?? watchedNs ?? null,
    });
  }
}

/**
 * Reads the failed items. Also reads any done items that may share a name with them, because a
 * newer version of the same input supersedes a failure.
 */
const readFailed = async (job: JobReader, options: CollectorOptions): Promise<RowCollector> => {
  const failed = await new RowCollector(job, options).addFinishedItems([]);
  if (!failed.builder.mayShareName) return failed;
  // Release the shard states before the ledger is read a second time.
  failed.states = [];
  const names = [...fileNamesOf(failed.builder.rows())];
  return new RowCollector(job, options).addFinishedItems(
    names.length > MENTIONS_MAX ? undefined : names,
  );
};

export const listingOfJob = async (
  job: JobReader,
  options: ListOptions,
): Promise<ResultListing> => {
  const { output, fields = false, unfinished = false, mentioning } = options;
  const { roots } = await readSources(job.ports, job.view.epoch);
  const outline = outlineOf(output);
  const needsOpen = unfinished || options.alsoOpen !== undefined;
  const needed = { roots, outline, output, fields, unfinished: needsOpen };
  const corrected = await readCorrectedValues({ directory: job.directory, epoch: job.view.epoch });
  const republished = await readRepublished(job.directory, job.view.epoch);
  // Bypass the cache if a step has updated column values (corrected-values.ts) or a program has
  // published an item name again. Both can change rows without a ledger transaction.
  const isStorable = corrected.size + republished.size === 0;
  const usesStored = isStorable && options.ignoresStored !== true;
  // The stored listing is a cache, so failing to read or write it is not an error.
  const stored = usesStored ? await readStoredListing(job, needed).catch(onFailure(null)) : null;
  if (stored !== null) {
    const { onTransaction: applied } = options;
    if (applied !== undefined)
      await replayLedger({ ...(await readJob(job.ports, job.view.epoch)), applied }, job.ports);
    return stored;
  }
  // With `fields`, done items cannot be skipped, because every item contributes to the set of
  // columns.
  const skipsDone = options.failedOnly === true && !fields && !needsOpen;
  const collector = skipsDone
    ? await readFailed(job, { ...options, corrected })
    : await new RowCollector(job, { ...options, corrected }).addFinishedItems(mentioning);
  await collector.addOpen();
  const { builder, rows, states } = collector;
  const digests = collector.digests.length === 0 ? null : ledgerDigests(collector.digests);
  const { parts } = builder.finish(fields, roots, republished, listsRetained(options));
  const listing = new ResultListing({
    ...parts,
    ...(digests && { digests }),
    lacksOpen: !unfinished && states.length > 0,
  });
  const hasAllRows = !skipsDone && digests !== null && !rows.omitted.has('lastLines');
  // Do not cache rows that can change without a new transaction: a record may still be published,
  // or a running item's master may die.
  const isFinal =
    !rows.omitted.has('record') &&
    !collector.isCommitting &&
    !(unfinished && states.some(({ leased }) => leased.size > 0));
  const isLarge = builder.count >= (options.storedRowsMin ?? STORED_ROWS_MIN);
  // Do not cache a listing with retained results, because their rows depend on the options.
  const hasRetainedRows = collector.hasRetained || builder.hasAwaiting;
  if (
    isStorable &&
    hasAllRows &&
    isFinal &&
    isLarge &&
    !hasRetainedRows &&
    outline === outlineOf(output)
  )
    await storeListing(job, listing, {
      ...needed,
      shards: collector.shardPositions,
      digests,
      fields: !rows.omitted.has('fields'),
      unfinished: unfinished || states.length === 0,
    }).catch(ignoreFailure);
  return listing;
};
