/** Makes the listing of a job from its ledger, or takes the one that an earlier reader has stored. */
import { basename } from 'node:path';
import { LedgerFollower } from '../../../runner/ledger/follower.ts';
import { replayLedger } from '../../../runner/ledger/reader.ts';
import { maybeMentioning, maybeWithLastPart } from '../../../runner/ledger/rules/item-search.ts';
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
  hasEnded,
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
import { Listing, ListingBuilder } from './listing.ts';
import { mayShareName } from './duplicate-names.ts';
import { endedResult, resultOf, ResultRows } from './rows.ts';
import { outlineOf, readStoredListing, storeListing } from './stored-listing.ts';
import { MENTIONS_MAX } from '../../../runner/ledger/ended-items.ts';
import { hasRetained } from '../../../runner/ledger/rules/retained.ts';
import { AWAITS_RERUN, RERUN_FAILED, retainedEndings, type RetainedState } from './retained.ts';
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';
import { batchesOf } from '../../../base/records/collections.ts';
import { pacer } from '../../../base/async/pacer.ts';
import { prefetchTransactions, trimCache } from '../../../runner/ledger/shard/prefetch.ts';

type Choice = (items: ItemTable) => Iterable<readonly [string, ItemState]>;

/**
 * The options of `readResults`, for a job that `placeOfResults` has found. A listing has at least the
 * rows that they ask for.
 */
export interface ListOptions extends ResultsDirs, Omit<ResultsOptions, keyof ResultsDirs> {
  /** The caller needs no done items. */
  readonly failedOnly?: boolean;
  /** Lists a retained result in place of its waiting or failed item. Default: `listsRetained`. */
  readonly retained?: boolean;
  /** These retained results are listed in any case. */
  readonly alsoRetained?: ReadonlySet<string>;
  /** Only items with one of these texts in a name, value or key are needed, without `path`. */
  readonly mentioning?: readonly string[];
  /** Without `unfinished`: given the ended rows, chooses open items that are needed all the same. */
  readonly alsoOpen?: (ended: Iterable<ItemResult>) => Choice;
  /** Called for each transaction after the newest snapshots. */
  readonly onTransaction?: (transaction: Transaction) => void;
  /**
   * Makes the listing anew. A stored one has every last line, and `lastLines: false` promises empty
   * ones.
   */
  readonly ignoresStored?: boolean;
  /** The caller will need the job's `ledger`, so the shards that are read stay in memory for it. */
  readonly keepsLedger?: boolean;
  /** A listing with fewer rows is not stored. */
  readonly storedRowsMin?: number;
}

/** A caller that asks for the unfinished or the failed items wants to know what is left to do. */
export const listsRetained = ({ retained, unfinished, failedOnly }: ListOptions): boolean =>
  retained ?? (unfinished !== true && failedOnly !== true);

/** The ledger of a smaller job is read in a second or two. */
export const STORED_ROWS_MIN = 20_000;

const ROWS_PER_BATCH = 64;

/** The hosts of the live masters, by incarnation. */
const liveHosts = async (job: JobReader): Promise<ReadonlyMap<string, string>> => {
  const { members } = await job.members();
  const live = job.view.members.filter((_, rank) => members[rank]?.alive === true);
  return new Map(live.map(({ incarnation, host }) => [incarnation, host]));
};

const mayHaveOpen = ({ pending, leased, setAside }: ShardState): boolean =>
  pending.size + leased.size + setAside.size > 0;

/** A lease that was released unstarted leaves none of these counts. */
const hasBegun = ({ attempts, interruptions, losses }: ItemState): boolean =>
  attempts > 0 || (interruptions ?? losses) !== undefined;

/** The last parts of the names and origins of files. Every file with a duplicate name has one too. */
const fileNamesOf = (rows: Iterable<ItemResult>): Set<string> => {
  const names = new Set<string>();
  for (const row of rows)
    for (const text of mayShareName(row) ? [row.name, row.origin] : [])
      if (text !== null) names.add(basename(text));
  return names;
};

interface ReadingOptions extends ListOptions {
  readonly corrected: CorrectedValues;
}

/** One pass over the ledger. */
class Reading {
  readonly builder = new ListingBuilder();
  readonly rows: ResultRows;
  /** The shards that may have open items. */
  states: ShardState[] = [];
  /** How far each shard was read. */
  readonly ends: StoredListing['shards'] = [];
  /** Empty unless every ended item was read. */
  readonly digests: ShardDigests[] = [];
  isCommitting = false;
  hasRetained = false;
  #total: number | undefined;
  readonly #job: JobReader;
  readonly #options: ReadingOptions;

  constructor(job: JobReader, options: ReadingOptions) {
    this.#job = job;
    this.#options = options;
    this.rows = new ResultRows(options);
  }

  async addEnded(mentioning: readonly string[] | undefined): Promise<this> {
    const { onTransaction: applied } = this.#options;
    const options = { mentioning, applied, replays: applied !== undefined };
    const read: ShardState[] = [];
    const keepsLedger = this.#options.keepsLedger === true && !this.#job.hasReadLedger;
    await new LedgerFollower(this.#job.ports, options).visitShards(async (shard, changes) => {
      await this.addChanges(shard, changes, mentioning === undefined);
      await this.#addRetained(shard);
      this.ends.push({ segment: shard.segment, number: shard.number, last: shard.last });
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
    areAll: boolean,
  ): Promise<void> {
    const pace = pacer(this.#job.ports.clock);
    this.rows.records.expireTables();
    for (const batch of batchesOf(changes, ROWS_PER_BATCH)) {
      const ended = batch
        .filter((change) => change.kind === 'ended')
        .filter(({ item, state }) => !this.#isListedAsRetained(item, state));
      if (this.#options.mentioning === undefined) await this.rows.prefetch(ended);
      for (const each of ended) this.#addEnding(shard, each, areAll);
      await pace();
    }
  }

  #listsRetained(item: string): boolean {
    return listsRetained(this.#options) || this.#options.alsoRetained?.has(item) === true;
  }

  #isListedAsRetained(item: string, { retains, phase }: ItemState): boolean {
    return retains === true && phase !== 'leased' && this.#listsRetained(item);
  }

  async #addRetained(shard: ShardState): Promise<void> {
    if (!hasRetained(shard)) return;
    this.hasRetained = true;
    if (!listsRetained(this.#options) && this.#options.alsoRetained === undefined) return;
    await prefetchTransactions(this.#job.directory, shard);
    for (const batch of batchesOf(retainedEndings(this.#job.directory, shard), ROWS_PER_BATCH)) {
      const listed = batch.filter(({ item }) => this.#listsRetained(item));
      if (this.#options.mentioning === undefined) await this.rows.prefetch(listed);
      for (const ended of listed)
        this.#addEnding(
          shard,
          ended,
          false,
          shard.failed.has(ended.item) ? RERUN_FAILED : AWAITS_RERUN,
        );
    }
    trimCache(shard);
  }

  #addEnding(
    shard: ShardState,
    ended: EndedItem,
    isOneOfAll: boolean,
    state?: RetainedState,
  ): void {
    const isBare = this.#options.mentioning !== undefined;
    const recorded = isBare ? endedResult(ended) : this.rows.ofIndexed(ended);
    const parameters = this.#options.corrected.get(ended.item);
    const row = parameters === undefined ? recorded : { ...recorded, parameters };
    this.#add(shard, Object.assign(row, state), ended.state, ended.ending?.result.watchedNs);
    // Keys are digests, so the shards are about equally full.
    if (isOneOfAll) this.#total ??= shard.shards * (shard.items.done.items + shard.failed.size);
    noteItem('reading the job', this.builder.count, this.#total);
  }

  /** Adds the open items that are asked for, and those that can change what another row says. */
  async addOpen(): Promise<void> {
    const { builder, states } = this;
    const { unfinished = false, mentioning, alsoOpen } = this.#options;
    if (states.length === 0) return;
    const isHeld = unfinished && states.some(({ leased }) => leased.size > 0);
    const hosts = isHeld ? await liveHosts(this.#job) : null;
    const added = new Set<string>();
    const add = (choose: Choice): void => {
      for (const shard of states)
        for (const [item, state] of choose(shard.items)) {
          if (hasEnded(state) || state.phase === 'withdrawn' || added.has(item)) continue;
          if (this.#isListedAsRetained(item, state)) continue;
          if (!unfinished) added.add(item);
          if (hasBegun(state) || shard.items.lastResult(item) !== undefined)
            builder.noteBegun(item);
          // An item whose master is dead waits for another master.
          const host = state.phase === 'leased' ? hosts?.get(state.owner) : undefined;
          const status = host === undefined ? 'waiting' : 'running';
          const { selection } = shard;
          this.#add(shard, resultOf(item, { status, host, path: null, state, selection }), state);
          noteItem('reading the job', builder.count);
        }
    };
    if (unfinished)
      return add((items) => (mentioning ? maybeMentioning(items, mentioning) : items));
    if (alsoOpen !== undefined) add(alsoOpen(builder.rows()));
    if (!builder.mayShareName) return;
    const names = fileNamesOf(builder.rows());
    add((items) => maybeWithLastPart(items, names));
  }

  #add({ shard, items }: ShardState, row: ItemResult, state: ItemState, watchedNs?: string): void {
    // Equal rows are in the order of the ledger: by shard, and there the done items last.
    const within =
      state.phase === 'done' ? 2 ** 32 + items.done.find(row.item) : this.builder.count;
    this.builder.add({
      row,
      rank: shard * 2 ** 33 + within,
      selection: state.selection ?? 0,
      watchedNs: state.watchedNs ?? watchedNs ?? null,
    });
  }
}

/** The failed items, and the done items that may have the same names. */
const readFailed = async (job: JobReader, options: ReadingOptions): Promise<Reading> => {
  const failed = await new Reading(job, options).addEnded([]);
  if (!failed.builder.mayShareName) return failed;
  failed.states = [];
  const names = [...fileNamesOf(failed.builder.rows())];
  return new Reading(job, options).addEnded(names.length > MENTIONS_MAX ? undefined : names);
};

export const listingOfJob = async (job: JobReader, options: ListOptions): Promise<Listing> => {
  const { output, fields = false, unfinished = false, mentioning } = options;
  const { roots } = await readSources(job.ports, job.view.epoch);
  const outline = outlineOf(output);
  const needsOpen = unfinished || options.alsoOpen !== undefined;
  const needed = { roots, outline, output, fields, unfinished: needsOpen };
  const corrected = await readCorrectedValues({ directory: job.directory, epoch: job.view.epoch });
  const republished = await readRepublished(job.directory, job.view.epoch);
  // A stored listing would not notice these, because they change without a transaction.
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
  // The columns of fields come from all items.
  const skipsDone = options.failedOnly === true && !fields && !needsOpen;
  const reading = skipsDone
    ? await readFailed(job, { ...options, corrected })
    : await new Reading(job, { ...options, corrected }).addEnded(mentioning);
  await reading.addOpen();
  const { builder, rows, states } = reading;
  const digests = reading.digests.length === 0 ? null : ledgerDigests(reading.digests);
  const { parts } = builder.finish(fields, roots, republished, listsRetained(options));
  const listing = new Listing({
    ...parts,
    ...(digests && { digests }),
    lacksOpen: !unfinished && states.length > 0,
  });
  const isWhole = !skipsDone && digests !== null && !rows.omitted.has('lastLines');
  // Without a new transaction, a record can still be published, and a running item can lose its master.
  const isFinal =
    !rows.omitted.has('record') &&
    !reading.isCommitting &&
    !(unfinished && states.some(({ leased }) => leased.size > 0));
  const isLarge = builder.count >= (options.storedRowsMin ?? STORED_ROWS_MIN);
  // The row of an item that retains a result depends on the options.
  const retains = reading.hasRetained || builder.hasAwaiting;
  if (isStorable && isWhole && isFinal && isLarge && !retains && outline === outlineOf(output))
    await storeListing(job, listing, {
      ...needed,
      shards: reading.ends,
      digests,
      fields: !rows.omitted.has('fields'),
      unfinished: unfinished || states.length === 0,
    }).catch(ignoreFailure);
  return listing;
};
