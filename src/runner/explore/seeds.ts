/**
 * Measures seeds with the coverage build before they are executed. Any item without a `rank` (its
 * scheduling priority, where 0 runs first) counts as a seed, however it was added. Each shard is
 * assigned to one master, its owner, which processes the shard's seeds in batches:
 *
 * 1. Measure each seed on this host. This writes no shared state.
 * 2. Keep it if it has new coverage or is a finding. If the master dies now, the shard's next owner
 *    measures the seed again.
 * 3. Store its rank in the ledger, so that no later batch picks it up.
 *
 * A seed that cannot be measured here, or that a worker claims before step 1, stays unranked. It
 * runs with top priority, and is measured together with its children.
 *
 * At the start of a run, no master claims items until the root master sees that all seeds are
 * ranked, so a crashing seed is reported before the first execution. If measuring is slow, each
 * master runs one batch per worker concurrently.
 */
import { hasReadOwnShards } from '../ledger/rules/shard-owners.ts';
import { positionOf } from '../ledger/rules/order.ts';
import { itemContentOf, openedItemOf, type NewItem } from '../ledger/rules/requests.ts';
import type {
  ChildrenPort,
  LocalFile,
  MeasuredFile,
  MeasurementFailure,
} from '../../base/ports/children.ts';
import { pacer } from '../../base/async/pacer.ts';
import { ENTRY_INPUTS_MAX } from '../findings/entry.ts';
import { inputOf } from '../../base/records/items/item-input.ts';
import type { CorpusWriterContext, LocalCandidate } from './corpus-writer.ts';
import { RANKS } from './rules/evaluate.ts';

/**
 * During this initial period, batches run one at a time, smallest seeds first. Among seeds with the
 * same coverage, the smallest is then the one that is kept.
 */
const IN_ORDER_MS = 10_000;
/**
 * Even when no seeds are being measured, a master delays its first claim until the input scan is
 * complete and its peers have reported their status. After this long, it starts claiming anyway.
 */
const IDLE_MS_MAX = 60_000;
/**
 * Limits on the size of a batch. The first batch has `first` seeds. Each later one is up to
 * `growth` times as large, until a batch takes `ms`, so that even a slow target yields early
 * results. A batch of several seeds holds at most `bytes`.
 */
const BATCH = { first: 16, growth: 4, ms: 2_000, bytes: 64 * 1024 * 1024 };
/**
 * The minimum interval between searches for unranked seeds once the workers are running. The ledger
 * then changes too often to search it after each transaction.
 */
const SEARCH_PAUSE_MS = 250;
/** One search takes at most this many seeds, so that it does not delay a heartbeat. */
const SEARCH_SEEDS_MAX = 32_768;
const OPENS_AT_ONCE = 16;

export interface SeedsContext extends Pick<
  CorpusWriterContext,
  'explore' | 'ledger' | 'clock' | 'corpus' | 'workers'
> {
  readonly children: ChildrenPort;
  /** Used by the root master: whether all of the run's initial inputs are in the ledger. */
  readonly isListed: () => boolean;
  readonly warn: (text: string) => void;
}

/**
 * Access to the corpus. `keep` stores the candidates that qualify, and resolves to null or a
 * failure. `isKept` tests whether a file with this content digest has been stored.
 */
interface SeedKeeping {
  readonly keep: (
    batch: string,
    candidates: readonly LocalCandidate[],
  ) => Promise<MeasurementFailure | null>;
  readonly isKept: (content: string) => boolean;
}

export class Seeds {
  /**
   * True while this master holds back its claims, waiting for seeds to be measured. Once false, it
   * stays false.
   */
  holdsClaims: boolean;
  readonly #context: SeedsContext;
  readonly #keeping: SeedKeeping;
  /** The seeds of the last search that no batch has taken yet. */
  #waiting: NewItem[] = [];
  readonly #unmeasurable = new Set<string>();
  /**
   * The digests of the seeds that were given top priority. If several seeds have the same content,
   * only the first gets that priority.
   */
  readonly #topPriorityDigests = new Set<string>();
  /**
   * Set if the last search found no seeds, so that it is not repeated until the ledger changes.
   * `state` identifies the view and the last transaction of each shard that was searched. Null if
   * there may be seeds to measure.
   */
  #emptySearch: { readonly state: string; readonly atMs: number } | null = null;
  /** When this master was first allowed to measure seeds. IN_ORDER_MS counts from then. */
  #waitingSinceMs: number | null = null;
  /** Since when no master is known to be measuring seeds. IDLE_MS_MAX counts from then. */
  #idleSinceMs: number | null = null;
  /** The running batches, by name. */
  readonly #running = new Map<string, readonly NewItem[]>();
  #batchSize = BATCH.first;
  #batchCount = 0;
  #isStopped = false;
  #hasWarned = false;

  constructor(context: SeedsContext, keeping: SeedKeeping) {
    this.#context = context;
    this.#keeping = keeping;
    this.holdsClaims = context.explore.coverage !== null;
  }

  get #isRoot(): boolean {
    return this.#context.ledger.owners.isOwn(0);
  }

  get #hasWork(): boolean {
    const mayHaveSeeds = this.#emptySearch === null || this.#running.size > 0;
    return this.#context.explore.coverage !== null && mayHaveSeeds && !this.#isStopped;
  }

  /**
   * The `measuring` flag in the status that this master publishes. On the root master, it tells the
   * others to hold back their claims. On any other master, it tells the root master that this one
   * may still have seeds to measure.
   */
  get reportsMeasuring(): boolean {
    return this.#isRoot ? this.holdsClaims : this.#hasWork;
  }

  /** Used by the root master: whether any master has seeds to measure. */
  get hasUnmeasured(): boolean {
    const { owners } = this.#context.ledger;
    return this.#hasWork || owners.reports.some((each, rank) => rank > 0 && each?.measuring);
  }

  /**
   * Call this often. Starts measuring if `mayStart` is true and seeds are waiting. Otherwise
   * returns null.
   */
  measureIfDue(mayStart: boolean): Promise<void> | null {
    if (this.#context.explore.coverage === null || this.#isStopped) return null;
    if (!mayStart) {
      if (this.holdsClaims) this.#emptySearch = this.#waitingSinceMs = this.#idleSinceMs = null;
      return null;
    }
    const { clock, workers, isListed } = this.#context;
    const waitedMs = clock.now() - (this.#waitingSinceMs ??= clock.now());
    const isInOrder = waitedMs < IN_ORDER_MS;
    // Wait for the input scan to finish, so that seeds can be measured smallest first. Until then,
    // the smallest may not be in the ledger yet.
    if (this.holdsClaims && isInOrder && this.#isRoot && !isListed()) return null;
    const batchesMax = this.holdsClaims && !isInOrder ? Math.max(1, workers) : 1;
    const started: Promise<void>[] = [];
    while (this.#running.size < batchesMax) {
      const seeds = this.#nextBatch();
      if (seeds.length === 0) break;
      const name = `seeds-${++this.#batchCount}`;
      this.#running.set(name, seeds);
      started.push(this.#processBatch(name, seeds).finally(() => this.#running.delete(name)));
    }
    if (this.holdsClaims) this.holdsClaims = this.#mustWait();
    return started.length === 0 ? null : Promise.all(started).then(() => undefined);
  }

  /** Whether this master must continue to hold back its claims. */
  #mustWait(): boolean {
    const { clock, ledger, isListed } = this.#context;
    const { reports, masters: size } = ledger.owners;
    if (this.#isRoot ? this.hasUnmeasured : reports[0]?.measuring === true) {
      this.#idleSinceMs = null;
      return true;
    }
    if (clock.now() - (this.#idleSinceMs ??= clock.now()) >= IDLE_MS_MAX) return false;
    if (!this.#isRoot) return (reports[0] ?? null) === null;
    if (!isListed()) return true;
    // Wait until each owner has caught up with its shards, which may contain seeds added by other
    // masters.
    const known = ledger.owners.knownPositions();
    return Array.from({ length: size }, (_, rank) => rank).some((rank) => {
      const positions = rank === 0 ? ledger.positions() : (reports[rank]?.positions ?? []);
      return !hasReadOwnShards(positions, known, { rank, size });
    });
  }

  #nextBatch(): NewItem[] {
    const { ledger } = this.#context;
    const isDue = ({ item }: NewItem): boolean =>
      ledger.owners.ownsItem(item) && ledger.item(item)?.phase !== 'done';
    if (this.#waiting.length === 0) this.#search();
    let bytes = 0;
    const fitting = this.#waiting
      .slice(0, this.#batchSize)
      .filter((seed, index) => (bytes += seed.bytes) <= BATCH.bytes || index === 0);
    return this.#waiting.splice(0, fitting.length).filter(isDue);
  }

  #search(): void {
    const { clock, ledger } = this.#context;
    const states = ledger.owners.own.map((log) => log.state);
    const thisSearch = {
      state: [ledger.view, ...states.map(({ number }) => number)].join(),
      atMs: clock.now(),
    };
    const last = this.#emptySearch;
    const pauseMs = this.holdsClaims ? 0 : SEARCH_PAUSE_MS;
    if (last !== null && (last.state === thisSearch.state || thisSearch.atMs - last.atMs < pauseMs))
      return;
    const found: NewItem[] = [];
    const taken = new Set([...this.#running.values()].flat().map(({ item }) => item));
    for (const { leased, pending, items } of states)
      for (const index of [leased, pending])
        for (const item of index) {
          const state = items.get(item);
          // Pending items are sorted by rank, with unranked ones sorted as rank 0. The search can
          // therefore stop at the first item with a higher rank.
          const isPastSeeds = index === pending && (state?.rank ?? 0) > 0;
          if (isPastSeeds || found.length >= SEARCH_SEEDS_MAX) break;
          const isLeftOut = this.#unmeasurable.has(item) || taken.has(item);
          if (state !== undefined && state.rank === undefined && !isLeftOut)
            found.push({ item, ...inputOf(state) });
        }
    // Only the first seed with a given coverage is kept, and fuzzers do best with small inputs.
    this.#waiting = found.sort((a, b) => a.bytes - b.bytes || positionOf(a) - positionOf(b) || 0);
    this.#emptySearch = found.length === 0 ? thisSearch : null;
  }

  /** Performs steps 1 to 3 for one batch, and adjusts the batch size to the time it took. */
  async #processBatch(name: string, seeds: readonly NewItem[]): Promise<void> {
    const { children, clock, ledger } = this.#context;
    const startedMs = clock.now();
    let files: readonly MeasuredFile[];
    try {
      files = await this.#measure(name, await this.#open(seeds));
      const tookMs = Math.max(1, clock.now() - startedMs);
      const size = Math.min(BATCH.growth * this.#batchSize, (seeds.length * BATCH.ms) / tookMs);
      this.#batchSize = Math.min(ENTRY_INPUTS_MAX, Math.max(BATCH.first, Math.floor(size)));
      const parents = new Map(seeds.map((seed) => [itemContentOf(seed), seed.parent]));
      const candidates = files.map((file): LocalCandidate => ({
        ...file,
        source: 'seed',
        parent: parents.get(file.content) ?? null,
      }));
      const failure = files.length === 0 ? null : await this.#keeping.keep(name, candidates);
      if (failure !== null) files = this.#giveUp(failure);
    } finally {
      await children.remove(name);
    }
    const byContent = new Map(files.map((file) => [file.content, file]));
    const ranked = seeds.flatMap((seed): NewItem[] => {
      const file = byContent.get(itemContentOf(seed));
      if (file === undefined) this.#unmeasurable.add(seed.item);
      return file === undefined ? [] : [{ ...seed, rank: this.#rankOf(file) }];
    });
    await ledger.selector.rank(ranked);
  }

  #rankOf({ content, finding }: MeasuredFile): number {
    if (finding !== undefined) return RANKS.failingSeed;
    if (!this.#keeping.isKept(content) || this.#topPriorityDigests.has(content))
      return RANKS.nothing;
    this.#topPriorityDigests.add(content);
    return RANKS.edge;
  }

  async #open(seeds: readonly NewItem[]): Promise<LocalFile[]> {
    const { clock, corpus } = this.#context;
    const open = async (seed: NewItem): Promise<LocalFile[]> => {
      const opened = await corpus.open(openedItemOf(seed));
      return 'path' in opened ? [{ name: seed.name ?? seed.item, path: opened.path }] : [];
    };
    const files: LocalFile[] = [];
    const yieldIfDue = pacer(clock);
    for (let at = 0; at < seeds.length && !this.#isStopped; at += OPENS_AT_ONCE) {
      files.push(...(await Promise.all(seeds.slice(at, at + OPENS_AT_ONCE).map(open))).flat());
      await yieldIfDue();
    }
    return files;
  }

  async #measure(name: string, files: readonly LocalFile[]): Promise<readonly MeasuredFile[]> {
    const { children } = this.#context;
    if (this.#isStopped) return [];
    const batch = await children.measure(name, files, () => false);
    return 'failed' in batch ? this.#giveUp(batch) : batch.files;
  }

  /** Warns about the first failure to measure seeds. Returns an empty list of measured files. */
  #giveUp({ failed }: MeasurementFailure): [] {
    if (!this.#isStopped && !this.#hasWarned) this.#context.warn(failed);
    this.#hasWarned = true;
    return [];
  }

  /**
   * Aborts the running batches rather than waiting for them, because many of their seeds may hang.
   * The next run measures them.
   */
  stop(): void {
    this.#isStopped = true;
    for (const name of this.#running.keys()) this.#context.children.abort(name);
  }
}
