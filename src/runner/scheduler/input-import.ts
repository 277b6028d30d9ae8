/**
 * Imports a master's share of the inputs into the ledger: once, or continuously if the input
 * directory is watched.
 *
 * Hosts may list a directory differently, and files come and go during a scan, so the import has
 * two passes. First, each master adds its share: the names that hash to its rank. When all have
 * done so, each master lists the inputs again and compares the digest of that listing with the
 * digest that root publishes for the first pass. Usually they match. Otherwise the master reads
 * every shard of the ledger and adds the inputs that are missing from the selection. Thus every
 * input that any master sees becomes an item.
 *
 * A watched job ends by itself only if `watchIdleMs` is set. After that idle time its import counts
 * as closed, until a new input arrives. An input that arrives while the masters vote on ending the
 * job waits for the outcome of the vote.
 */
import { boundedText } from '../../base/errors/errors.ts';
import { MASTERS_INLINE_MAX, REFUSED_INPUTS_LISTED } from '../../base/records/limits.ts';
import { isFaultInjected } from '../../base/errors/fault-points.ts';
import {
  SAMPLED_INPUTS,
  type EnteredJob,
  type FoundInput,
  type ScanEntry,
  type ScanShare,
  type SelectedList,
  type ListedValues,
} from '../../base/ports/inputs.ts';
import {
  TextsDigest,
  rankOfRefusal,
  type ListingReport,
  type Share,
} from '../../base/records/items/input-share.ts';
import { shardOf } from '../ledger/rules/ledger.ts';
import type { NewItem } from '../ledger/rules/requests.ts';
import type { WorkCounters } from './attempt.ts';
import type { Ledger } from '../ledger/ledger.ts';
import type { Selector } from '../ledger/selection/selector.ts';
import { CorrectedInputs } from '../ledger/selection/corrected-inputs.ts';
import type { TakenLease } from '../ledger/rules/lease.ts';
import { RewrittenInputs } from './rewritten-inputs.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import {
  NEW_IMPORT,
  awaitsOthers,
  mayAddInputs,
  needsNames,
  stepImport,
  type ImportEvent,
  type ImportState,
} from './rules/import.ts';
import { countsOf } from '../ledger/rules/counts.ts';
import { KeyChecksum } from '../ledger/rules/key-checksum.ts';
import type { WorkContext } from './context.ts';

export interface ImportContext extends WorkContext {
  readonly counters: WorkCounters;
  /** True while the masters vote on the end of the job, which forbids new transactions. */
  readonly isFrozen: () => boolean;
}

type Counts = Pick<ListingReport, 'found' | 'added'>;

/**
 * The number of inputs that one request adds to the ledger, so that an import takes few
 * transactions.
 */
export const IMPORT_BATCH_SIZE = 1024;
/**
 * If a list has at least this many values, later runs can select all its items in one operation,
 * without scanning it. Shorter lists take at most about a second to scan.
 */
export const LONG_LIST_MIN = 10_000;
const FROZEN_POLL_MS = 50;
/** After its second scan, a master waits this long to count the inputs that other masters add. */
const COUNT_MS = 500;
/**
 * In a job with many masters, some have no share of the inputs. If such a master's listing differs
 * from root's, it waits before it reads every shard. Root may publish a matching listing meanwhile,
 * which makes the read unnecessary.
 *
 * The wait is counted in turns of `TURN_MS`. The first master without a share waits for
 * `TURNS_FOR_ROOT` turns, and each higher rank for one more.
 */
const TURN_MS = 500;
const TURNS_FOR_ROOT = 8;
/**
 * The time that it takes to find all the files initially present in a watched directory, including
 * the wait for them to stop changing.
 */
const INITIAL_WATCH_MS = 2_000;

export class InputImport {
  /**
   * A digest of where this master's inputs come from (`InputPort.sources`), with which masters
   * check whether they have the same sources.
   */
  readonly sources: string | undefined;
  /** The digest and counts of the listing that this master has imported. */
  private listing: ListingReport | undefined;
  private hasScanned = false;
  private added = 0;
  private state: ImportState = NEW_IMPORT;
  private readonly context: ImportContext;
  private readonly scanAbort = new AbortController();
  /** The share to scan next. */
  private nextShare: Share | null = null;
  private scanning: Promise<boolean> | null = null;
  /** The number of masters among which the current scan is divided. */
  private sharers = 1;
  private batch: FoundInput[] = [];
  /** The first few inputs found, as a sample for `firstValues`. */
  private readonly sampledInputs: FoundInput[] = [];
  private found = 0;
  /** The items that the current scan has selected. */
  private selected = new KeyChecksum();
  /**
   * Returns true for a name that another master added and that this master's second scan did not
   * count.
   */
  private isUncounted: (name: string) => boolean = () => false;
  private readonly refused = new Set<string>();
  private readonly corrected: CorrectedInputs;
  private readonly rewritten: RewrittenInputs;
  /** When the scan of a watched directory first caught up with its contents. */
  private firstPauseMs: number | null = null;
  /** True once the initial content of a watched directory is known. */
  hasInitialFiles = false;
  /**
   * True if `end` was called while a scan or a directory watch could still have found more inputs.
   */
  wasCutShort = false;
  /** True if `end` was called while inputs were still to be added. Excludes an idle `--watch`. */
  hasLeftInputs = false;
  /**
   * The number of items at the last poll, and when the job last gained an item or had an unfinished
   * one.
   */
  private lastActivity = { items: -1, sinceMs: 0 };

  /** Runs a file operation, and retries it after transient errors. */
  private readonly persist = async <T>(step: () => Promise<T>): Promise<T> =>
    withRetry(this.context.corpus, step);

  private readonly flushForScan: NonNullable<ScanShare['flush']> = (what) =>
    what === 'all' ? this.flushAll() : this.flush();

  constructor(context: ImportContext) {
    this.context = context;
    this.corrected = new CorrectedInputs(context.ledger.selector);
    this.rewritten = new RewrittenInputs(context);
    const sources = context.corpus.sources?.() ?? null;
    if (sources === null) return;
    const digest = new TextsDigest();
    digest.add(sources);
    this.sources = digest.end();
  }

  private step(event: ImportEvent): void {
    this.state = stepImport(this.state, event);
  }

  /** Call this after the ledger has been read, and before any input is scanned or opened. */
  enterJob(): void {
    const { corpus, ledger } = this.context;
    const refresh = async (): Promise<void> => {
      if (ledger.owners.masters > 1) await ledger.refresh();
    };
    corpus.enterJob?.(enteredJob(ledger.selector, refresh));
  }

  /**
   * The fields that this master publishes in its register, the state file that the other masters
   * poll.
   */
  get report(): { readonly sources?: string; readonly listing?: ListingReport } {
    const { sources, listing } = this;
    return { ...(sources && { sources }), ...(listing && { listing }) };
  }

  /** Returns the placeholder values of the first few inputs that this master found. */
  firstValues(): ListedValues[] {
    return this.sampledInputs.flatMap((input) => this.context.corpus.valuesOf?.(input) ?? []);
  }

  /** True while more inputs may be added. */
  get mayAddInputs(): boolean {
    return mayAddInputs(this.state);
  }

  /**
   * True if this master has scanned its share. `rescan` is due once the others have scanned theirs.
   */
  get awaitsOthers(): boolean {
    return awaitsOthers(this.state);
  }

  /**
   * True while this master must read the names that other masters add in order to count them. This
   * is needed only if the masters' listings differed.
   */
  get needsNames(): boolean {
    return needsNames(this.state);
  }

  /** Stops scanning, because the job has ended or is stopping. */
  end(): void {
    this.hasLeftInputs ||= this.mayAddInputs;
    this.wasCutShort ||= this.state.scans > 0 || this.awaitsOthers;
    this.step({ kind: 'end' });
    this.scanAbort.abort();
    this.reportCounts();
  }

  /** Scans all inputs again, to find names that were in no master's share. */
  async rescan(): Promise<void> {
    const share = this.state.scannedShare;
    if (share === null) return;
    this.step({ kind: 'second-scan-began' });
    try {
      const rootListing = await this.matchingListing(share);
      if (rootListing !== null) this.reportCounts(rootListing);
      else if (!this.scanAbort.signal.aborted) await this.addMissing(share);
    } finally {
      this.step({ kind: 'scan-ended' });
      this.context.nudge();
    }
  }

  /**
   * Returns root's listing if it equals this master's, which proves that the ledger already has all
   * the names. Otherwise returns null.
   */
  private async matchingListing({ rank, size }: Share): Promise<ListingReport | null> {
    const { ledger, clock, corpus } = this.context;
    const { signal } = this.scanAbort;
    const digest = new TextsDigest();
    // Select no input: this scan only lists the names, to compute their digest.
    const namesOnly = { rank: 1, size: 1, only: () => false, persist: this.persist };
    for await (const entry of corpus.scan({ ...namesOnly, signal, listed: digest.add }))
      await this.handleEntry(entry);
    const names = digest.end();
    for (let turns = rank < size ? 0 : TURNS_FOR_ROOT + rank - size; ; turns--) {
      const { listing } = ledger.owners;
      if (listing?.names === names) return ledger.isFounder ? listing : { ...listing, added: 0 };
      if (turns === 0 || signal.aborted) return null;
      await clock.sleep(TURN_MS, signal);
    }
  }

  /**
   * Reads the whole ledger, scans all inputs, and adds those that are not in the selection. `share`
   * is what this master scanned in the first pass.
   */
  private async addMissing(share: Share): Promise<void> {
    const { ledger, clock, corpus } = this.context;
    await ledger.recoverSkippedShards();
    await ledger.catchUp();
    const isKnown = ledger.selector.lookup('selection');
    const addedByOthers = ledger.addedInputs.takeIdentities();
    const missing = new Set<string>();
    this.found = 0;
    const only = (name: string, origin?: string): boolean => {
      const identity = ledger.selector.identityOf(name, origin);
      addedByOthers.delete(identity);
      if (isKnown(identity)) this.found += 1;
      else if (!this.refused.has(name)) missing.add(identity);
      return missing.has(identity);
    };
    const { signal } = this.scanAbort;
    const { persist } = this;
    const known = { count: ledger.selector.count, has: () => false };
    const digest = new TextsDigest();
    const all = { rank: 0, size: 1, signal, only, known, persist, listed: digest.add };
    for await (const entry of corpus.scan({ ...all, flush: this.flushForScan, overlaps: true })) {
      if (signal.aborted) return;
      // A rejected input in another master's share has already been reported by that master.
      const isReported =
        entry.kind === 'refused' && rankOfRefusal(entry, share.size) !== share.rank;
      if (!isReported) await this.handleEntry(entry);
    }
    await this.flushAll();
    this.found += addedByOthers.size;
    this.isUncounted = (name) => !isKnown(name) && !missing.has(name);
    this.step({ kind: 'counting-began' });
    void clock.sleep(COUNT_MS, signal).then(() => {
      const counts = this.takeCounts();
      if (!signal.aborted) this.listing = { names: digest.end(), shares: 1, ...counts };
      this.reportCounts(counts);
    });
  }

  /**
   * Scans a share. If a scan is in progress, the new share takes effect at once for a watched
   * input, and otherwise after that scan. Resolves to false if `end` interrupted the scan.
   */
  requestScan(share: Share): Promise<boolean> {
    this.nextShare = share;
    this.scanning ??= this.runScans().then(
      (isComplete) => {
        this.scanning = null;
        const { nextShare } = this;
        return nextShare === null || !isComplete ? isComplete : this.requestScan(nextShare);
      },
      (error: unknown) => {
        this.scanning = null;
        throw error;
      },
    );
    return this.scanning;
  }

  /** Scans the requested shares in turn. Resolves to false if `end` interrupted the scan. */
  private async runScans(): Promise<boolean> {
    const { signal } = this.scanAbort;
    this.step({ kind: 'scan-began' });
    const { ledger, corpus } = this.context;
    if (this.nextShare !== null && this.nextShare.rank < this.nextShare.size)
      await ledger.recoverSkippedShards();
    try {
      const beforeScan = this.context.dependencies?.beforeScan;
      if (beforeScan !== undefined) await beforeScan(signal);
      if (this.nextShare?.rank === 0 && corpus.namesInputs?.() === false && !signal.aborted)
        await ledger.selector.retryChanged();
      while (this.nextShare !== null && !signal.aborted) {
        const { rank, size } = this.nextShare;
        const digest = new TextsDigest();
        const scanOptions = {
          signal,
          known: knownInputsLookup(ledger.selector, ledger.addedInputs.before),
          persist: this.persist,
          listed: digest.add,
          flush: this.flushForScan,
          overlaps: size === 1 && ledger.owners.masters > 1,
        };
        await this.scanShare({ rank, size, ...scanOptions });
        this.noteShare({ rank, size }, digest.end());
        if (size > 1 && !isFaultInjected('no-second-scan'))
          this.step({ kind: 'share-scanned', share: { rank, size } });
      }
      if (this.state.scannedShare === null) this.reportCounts();
      return !signal.aborted;
    } finally {
      this.step({ kind: 'scan-ended' });
      this.context.nudge();
    }
  }

  /**
   * Records the listing of this master's first scan, for publication. `names` is the listing's
   * digest. A master whose rank is not below `size` has no share, and publishes no listing.
   */
  private noteShare({ rank, size }: Share, names: string): void {
    const { found, added, hasScanned } = this;
    this.hasScanned = true;
    if (hasScanned || rank >= size || this.scanAbort.signal.aborted) return;
    // An input that this master rejected may be readable on another host. So if the scan is divided
    // among masters and this one rejected inputs, it does not publish its listing. The others then
    // find no listing that matches theirs, and try to add the missing inputs in their second pass.
    if (size === 1 || this.refused.size === 0) this.listing = { names, shares: size, found, added };
  }

  /**
   * Adds the inputs in one share. Under `--watch` the scan never ends, so a new share is assigned
   * by mutating `scan.rank` and `scan.size`, which the running scan rereads.
   */
  private async scanShare(
    scan: Omit<ScanShare, 'rank' | 'size'> & {
      rank: number;
      size: number;
      readonly signal: AbortSignal;
    },
  ): Promise<void> {
    this.nextShare = null;
    this.sharers = scan.size;
    this.selected = new KeyChecksum();
    const { selection } = this.context.ledger.selector;
    let isSelected = false;
    const listHooks: Partial<ScanShare> = {
      reselect: async (list) => (isSelected = await this.reselect(list)),
      finishList: () => this.finishList(selection),
    };
    for await (const entry of this.context.corpus.scan(Object.assign(scan, listHooks))) {
      if (scan.signal.aborted) return;
      if (!isSelected) await this.handleEntry(entry);
      else if (entry.kind === 'input') this.sample(entry.input);
      if (entry.kind !== 'pause' || this.nextShare === null) continue;
      // The cast undoes the narrowing to null: `requestScan` may have assigned the field during the
      // await.
      const { rank, size } = this.nextShare as Share;
      this.nextShare = null;
      scan.rank = rank;
      scan.size = size;
    }
    if (!scan.signal.aborted)
      await this.flushAll(scan.size > 1 ? { rank: scan.rank, size: scan.size } : undefined);
  }

  /**
   * Tries to select all items of a list that an earlier run summarized (see `finishList`). Returns
   * false if they must be added one by one instead.
   */
  private async reselect(list: SelectedList): Promise<boolean> {
    const { ledger, onScanned, nudge } = this.context;
    await this.reopen();
    if (onScanned !== undefined || this.scanAbort.signal.aborted) return false;
    if (!(await ledger.selector.reselect(list))) return false;
    this.found += list.count;
    nudge();
    return true;
  }

  /**
   * Returns a summary with which a later run can reselect the whole list, or null if the list must
   * be scanned again. `selection` is the number of the selection in which the scan started.
   */
  private async finishList(selection: number): Promise<SelectedList | null> {
    // A list with rejected inputs must be rescanned, so that every run reports them.
    if (this.scanAbort.signal.aborted || this.refused.size > 0) return null;
    await this.flush();
    const { count, text: checksum } = this.selected;
    return count < LONG_LIST_MIN ? null : { selection, count, checksum };
  }

  private sample(input: FoundInput): void {
    if (this.sampledInputs.length < SAMPLED_INPUTS) this.sampledInputs.push(input);
  }

  /** Handles one entry of a scan: an input, a rejected input, or a pause in a watched directory. */
  private async handleEntry(entry: ScanEntry): Promise<void> {
    const { counters, emit } = this.context;
    if (entry.kind === 'pause') return this.handleWatchPause();
    this.context.onScanned?.(entry);
    await this.reopen();
    if (entry.kind === 'input') {
      if (entry.input.isRewritten === true) {
        const item = newItemOf(entry.input);
        if (!this.rewritten.admits(item)) return;
        const again = await this.rewritten.note(item);
        counters.imported += again;
      }
      this.found += 1;
      this.batch.push(entry.input);
      this.sample(entry.input);
      if (this.batch.length >= IMPORT_BATCH_SIZE) await this.flush();
      return;
    }
    if (this.refused.size === 0) await this.context.markRefused?.(`${entry.name}: ${entry.text}`);
    this.refused.add(entry.name);
    counters.refusedInputs += 1;
    if (counters.refused.length < REFUSED_INPUTS_LISTED)
      counters.refused.push({ name: boundedText(entry.name), reason: boundedText(entry.text) });
    emit({ kind: 'refused-input', name: entry.name, text: entry.text });
  }

  private async flush(): Promise<void> {
    const { ledger, counters, nudge } = this.context;
    const items = this.batch.map(newItemOf);
    this.batch = [];
    if (items.length === 0) return;
    for (const part of inWritingOrder(ledger.selector.noteKept(items), ledger, this.sharers)) {
      const { added, again } = await ledger.add(part, this.scanAbort.signal);
      counters.imported += added + again;
      this.added += added;
    }
    for (const item of items) this.selected.add(ledger.selector.keyOf(item));
    await this.removeFailures(await this.corrected.withdrawFailed(items));
    nudge();
  }

  /**
   * Like `flush`, but also adds the already finished items to the selection. That is cheapest as
   * one operation, after the whole share has been scanned.
   */
  private async flushAll(share?: Share): Promise<void> {
    await this.flush();
    await this.context.ledger.selector.kept.write(share);
    this.context.nudge();
  }

  /** Removes the failure records of withdrawn items from the output directory. */
  private async removeFailures(withdrawn: readonly TakenLease[]): Promise<void> {
    const { corpus } = this.context;
    await Promise.all(
      withdrawn.map(async ({ item, token }) => corpus.supersede?.(item, token + 1)),
    );
  }

  /**
   * Counts the inputs that all masters found and added. For a watched directory, counts only this
   * master's inputs since its last report.
   */
  private takeCounts(): Counts {
    const { addedInputs } = this.context.ledger;
    const late = [...addedInputs.takeIdentities()].filter(this.isUncounted);
    this.isUncounted = () => false;
    return { found: this.found + late.length, added: addedInputs.takeCount() };
  }

  /**
   * Emits the `imported` event, which tells the user how many inputs were found and added, unless
   * that has already been reported. `known` overrides this master's own counts.
   */
  private reportCounts(known?: Counts): void {
    const { report } = this.state;
    this.step({ kind: 'reported' });
    if (report === 'made') return;
    const counted = this.takeCounts();
    const { found, added } = known ?? counted;
    // A master that ends before its second scan knows the others' inputs only from the ledger.
    this.context.emit({ kind: 'imported', found: Math.max(found, added), added });
    this.found = 0;
  }

  /**
   * Called whenever the scan of a watched directory has found every input that currently exists.
   * Adds them to the ledger, and checks whether the job has been idle for `watchIdleMs`.
   */
  private async handleWatchPause(): Promise<void> {
    const { ledger, clock, options } = this.context;
    this.firstPauseMs ??= clock.now();
    if (this.batch.length > 0) await this.flush();
    await ledger.selector.kept.write();
    if (this.mayAddInputs) await this.rewritten.follow();
    // Withdrawing items writes to the ledger, so skip it once the import counts as closed: the vote
    // on ending the job, which forbids writes, may then start at any moment.
    if (this.mayAddInputs) await this.removeFailures(await this.rewritten.withdrawFailed());
    this.step({ kind: 'paused', hasFound: this.found > 0 });
    this.reportCounts();
    const { items, pending, leased, committing } = ledger.counts();
    const now = clock.now();
    this.hasInitialFiles =
      now - this.firstPauseMs >= INITIAL_WATCH_MS && !this.scanAbort.signal.aborted;
    if (items !== this.lastActivity.items || pending + leased + committing > 0)
      this.lastActivity = { items, sinceMs: now };
    const isIdle = now - this.lastActivity.sinceMs >= (options.watchIdleMs ?? Infinity);
    this.step({ kind: 'watch', watch: isIdle ? 'idle' : 'active' });
    if (isIdle) this.context.nudge();
  }

  /**
   * Waits out any vote on ending the job, then marks an idle watch as active so that it may add
   * inputs.
   */
  private async reopen(): Promise<void> {
    const { isFrozen, clock } = this.context;
    while (isFrozen() && !this.scanAbort.signal.aborted) await clock.sleep(FROZEN_POLL_MS);
    this.step({ kind: 'watch', watch: 'active' });
  }
}

/**
 * With many masters, splits a batch by shard, so that different masters write to different shards
 * at any moment. Writing to all shards at once would hold all their locks while their logs are
 * read, and no other master could claim an item meanwhile.
 */
const inWritingOrder = (
  items: readonly NewItem[],
  ledger: Ledger,
  sharers: number,
): (readonly NewItem[])[] => {
  const { rank, masters } = ledger.owners;
  if (masters <= MASTERS_INLINE_MAX) return [items];
  const shards = ledger.states().length;
  return Array.from({ length: sharers }, (_, turn) =>
    items.filter(({ item }) => shardOf(item, shards) % sharers === (rank + turn) % sharers),
  );
};

/**
 * Lets a scan test whether an input is among the `count` items that earlier runs added. Their
 * identities are loaded on first use.
 */
export const knownInputsLookup = (
  selector: Selector,
  count: number,
): NonNullable<ScanShare['known']> => {
  let isKnown: ((identity: string) => boolean) | undefined;
  const has = (name: string, origin?: string): boolean =>
    (isKnown ??= selector.lookup('job'))(selector.identityOf(name, origin));
  return { count, has };
};

/**
 * Builds the description of the job that the input source needs for scanning. `refresh` reads the
 * latest transactions of the other masters.
 */
export const enteredJob = (selector: Selector, refresh?: () => Promise<void>): EnteredJob => ({
  selection: selector.selection,
  ...selector.identity,
  isDone: (input) => selector.isDone(newItemOf(input)),
  countSelected: async () => {
    await refresh?.();
    const { items, earlier = 0 } = countsOf(selector.states);
    return items - earlier;
  },
  files: {
    versionsOf: (identity, now) => selector.versionsOf(identity, now),
    ...(refresh === undefined ? {} : { refresh }),
  },
});

export const newItemOf = (found: FoundInput): NewItem => ({
  item: found.key ?? found.id,
  name: found.name,
  bytes: found.bytes,
  parent: null,
  adopted: false,
  isNamed: found.name !== null && found.oncePerContent !== true,
  ...(found.key === undefined ? {} : { content: found.id }),
  ...(found.origin === undefined ? {} : { origin: found.origin }),
  ...(found.stored === undefined ? {} : { stored: found.stored }),
  ...(found.modifiedNs === undefined ? {} : { modifiedNs: found.modifiedNs }),
  ...(found.inode === undefined ? {} : { inode: found.inode }),
  ...(found.watchedNs === undefined ? {} : { watchedNs: found.watchedNs }),
  ...(found.unhashed === undefined ? {} : { unhashed: found.unhashed }),
  ...(found.isFinished === undefined ? {} : { isFinished: found.isFinished }),
  ...(found.parameters === undefined ? {} : { parameters: found.parameters }),
  ...(found.position === undefined ? {} : { position: found.position }),
  ...(found.from === undefined ? {} : { from: found.from }),
});
