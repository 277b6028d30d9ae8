/**
 * Adds files whose coverage has been measured to an exploration's corpus: first to the coverage log
 * (the shared record of kept inputs, see log.ts), then to the ledger. A feature is one bit of the
 * coverage map.
 *
 * 1. Evaluate the files against this master's copy of the map. Most are discarded here.
 * 2. Read the newest log entries, and evaluate again. Nothing has been written so far.
 * 3. Durably store the kept files and crash reports. If the master dies now, they stay
 *    unreferenced.
 * 4. Append a log entry with the files and their features. If the master dies now, the entry's
 *    files are not items yet.
 * 5. Add the items, and publish the files in directories such as `corpus/`. If the master dies now,
 *    the parent input is still leased, so it runs again.
 *
 * If another master takes the entry number first in step 4, steps 2 to 4 are repeated. A master
 * finishes step 5 before writing its next entry, so only its last entry can be incomplete. Once it
 * has left the view, the others repeat step 5 for that entry. adoption.ts explains which master
 * adds each item to the ledger.
 *
 * Guarantee: every feature in the map belongs to a stored file that is or will become an item, and
 * no two entries claim the same feature or finding as new.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { CorpusPort } from '../../base/ports/corpus.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import type { ExposedFile } from '../../base/ports/results.ts';
import { Batcher, SerialQueue } from '../../base/async/queues.ts';
import {
  keptInputDigests,
  ENTRY_INPUTS_MAX,
  keptInputDirectory,
  reportLocationOf,
} from '../findings/entry.ts';
import type { KeptInput } from '../../base/ports/exploration.ts';
import type { ExploreOptions } from '../findings/options.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { Adoption, type AdoptionContext } from './adoption.ts';
import { CoverageLog, readEntry, type NewEntry, type OnEntry } from './log.ts';
import type { CoverageMap } from './rules/coverage-map.ts';
import {
  Discards,
  evaluateCandidates,
  type CorpusCandidate,
  type Policy,
} from './rules/evaluate.ts';

/**
 * The reserve is the number of pending items needed to keep the workers busy. Below that number, a
 * child is kept even if it merely combines known features in a new way. The reserve defaults to two
 * items per worker, but at least this many.
 */
const RESERVE_MIN = 64;

export interface CorpusWriterContext extends AdoptionContext {
  readonly explore: ExploreOptions;
  readonly epoch: string;
  /** This master's ID. */
  readonly incarnation: string;
  readonly workers: number;
  readonly directory: SharedDirectory;
  readonly clock: Clock;
  readonly corpus: CorpusPort;
  /** Resolves once this master has a valid lock proof, and so may write shared state. */
  readonly awaitValidProof: () => Promise<void>;
  readonly onEntry?: OnEntry;
}

/** A measured file that may be added to the corpus, with its path on this host. */
export type LocalCandidate = CorpusCandidate & { readonly path: string };

/**
 * The fields of a log entry that record an event rather than files: the exploration was stopped
 * (`end`), the corpus has been measured with a new build (`remeasured`), or the root master is
 * using this coverage build (`build`).
 */
type Marks = Pick<NewEntry, 'end' | 'remeasured' | 'build'>;

/** The local paths of the candidates and their crash reports, keyed by content digest. */
const pathsOf = (candidates: readonly LocalCandidate[]): Map<string, string> => {
  const paths = new Map<string, string>();
  for (const candidate of candidates) {
    const { examination } = candidate.sanitizerCrash ?? candidate;
    paths.set(candidate.content, candidate.path);
    if (typeof examination === 'object' && examination.report !== undefined)
      paths.set(examination.report.content, examination.report.path);
  }
  return paths;
};

export class CorpusWriter {
  /** The discarded files that no log entry has counted yet. */
  readonly discards = new Discards();
  /** When this master last appended a log entry or, until it does, when the writer was created. */
  writtenAtMs: number;
  /** Adds the kept files to the ledger as items. */
  readonly adoption: Adoption;
  readonly #context: CorpusWriterContext;
  readonly #log: CoverageLog;
  /** The digest of this run's coverage build. */
  readonly #buildDigest: string;
  readonly #queue = new SerialQueue();
  /**
   * Collects the candidates that arrive while a log entry is being written, so that they all go
   * into the next entry.
   */
  readonly #batcher = new Batcher<readonly LocalCandidate[]>((_, batches) =>
    this.#queue.run(() => this.#commitAll(batches.flat())),
  );
  /** The entries of other masters for which this master has done step 5. */
  readonly #finishedEntries = new Set<number>();
  /**
   * Set once a commit fails. No more entries may be written, because recovery repeats step 5 only
   * for the last one.
   */
  #failure: { readonly error: unknown } | null = null;

  constructor(context: CorpusWriterContext) {
    this.#context = context;
    this.adoption = new Adoption(context);
    this.#log = new CoverageLog(context, context.epoch);
    this.#buildDigest = context.explore.coverage?.digest ?? '';
    this.writtenAtMs = context.clock.now();
  }

  get map(): CoverageMap {
    return this.#log.map;
  }

  /** Whether the log has been read at least once. The map is empty until then. */
  get isOpen(): boolean {
    return this.#log.isOpen;
  }

  refresh(): Promise<void> {
    return this.#queue.run(() => this.#log.refresh());
  }

  /**
   * Predicts which candidates `keep` would add to the corpus, without storing them. The result also
   * includes corpus files that are being remeasured with a new build. Coverage only grows, so a
   * candidate rejected here would also be rejected later, unless it is then needed to fill the
   * reserve.
   */
  async chosenForCorpus(candidates: readonly LocalCandidate[]): Promise<LocalCandidate[]> {
    const choose = (): LocalCandidate[] => {
      const { inputs } = evaluateCandidates(this.map, candidates, this.#policy()).entry;
      const kept = new Set(inputs.flatMap(({ content, finding }) => (finding ? [] : content)));
      return candidates.filter(({ content, source, finding }) =>
        source === 'again' ? !finding && !this.map.bugOf(content) : kept.has(content),
      );
    };
    if (this.map.program === this.#buildDigest && choose().length === 0) return [];
    await this.#context.awaitValidProof();
    await this.#queue.run(async () => {
      if (this.#failure !== null) throw this.#failure.error;
      await this.#refreshForBuild();
    });
    return choose();
  }

  /**
   * Performs all five steps. When this resolves, the kept files are durable and will become items.
   */
  async keep(candidates: readonly LocalCandidate[]): Promise<void> {
    const { entry, discards } = evaluateCandidates(this.map, candidates, this.#policy());
    if (entry.inputs.length + entry.features.length > 0 || this.map.program !== this.#buildDigest)
      return this.#batcher.add('', candidates);
    this.discards.add(discards);
  }

  /**
   * Appends an entry that has no files, only `marks` and the counts of discarded files. An append
   * succeeds only at the end of the log, so this master has read all earlier entries afterwards.
   */
  mark(marks: Marks = {}): Promise<void> {
    return this.#queue.run(async () => {
      if (this.#failure !== null) throw this.#failure.error;
      await this.#refreshForBuild();
      while (
        !(await this.#append({ inputs: [], features: [], totals: this.map.totals, ...marks }))
      );
    });
  }

  /**
   * Repeats step 5 for the last entry of each master that is not among `members`, in case that
   * master died before completing it.
   */
  async finishEntriesOfDeparted(members: ReadonlySet<string>): Promise<void> {
    for (const [incarnation, number] of Array.from(this.map.lastEntries)) {
      if (members.has(incarnation) || this.#finishedEntries.has(number)) continue;
      const { inputs } = await readEntry(this.#context, this.#context.epoch, number);
      await Promise.all([this.adoption.addAll(inputs), this.#publishFiles(inputs)]);
      this.#finishedEntries.add(number);
    }
  }

  #policy(): Policy {
    const { explore, ledger, workers } = this.#context;
    const reserve = explore.reserve ?? Math.max(RESERVE_MIN, 2 * workers * ledger.owners.masters);
    // Counts from other masters may be stale, so also refill the reserve when nothing can be
    // claimed. Otherwise the campaign could end prematurely.
    const isReserveLow = ledger.counts().pending < reserve || !ledger.claims.has('any');
    // Allow a whole reserve's worth of extra children rather than just the shortfall, so that
    // refills, each of which costs a log entry, are infrequent.
    return { keep: explore.keep, reserveRoom: isReserveLow ? reserve : 0 };
  }

  async #commitAll(candidates: readonly LocalCandidate[]): Promise<void> {
    if (this.#failure !== null) throw this.#failure.error;
    // Halve the batch if there are sanitizer crashes, because an entry lists such a file twice: as
    // a corpus input and as a finding.
    const size = ENTRY_INPUTS_MAX / (candidates.some((each) => each.sanitizerCrash) ? 2 : 1);
    try {
      for (let at = 0; at < candidates.length; at += size)
        await this.#commit(candidates.slice(at, at + size));
    } catch (error) {
      this.#failure = { error };
      throw error;
    }
  }

  async #commit(candidates: readonly LocalCandidate[]): Promise<void> {
    const { awaitValidProof, explore, ledger } = this.#context;
    const unstored = pathsOf(candidates);
    await awaitValidProof();
    await this.#refreshForBuild();
    for (;;) {
      const { entry, discards, hasNewFinding } = evaluateCandidates(
        this.map,
        candidates,
        this.#policy(),
      );
      const { inputs, features } = entry;
      if (inputs.length + features.length === 0) {
        this.discards.add(discards);
        return;
      }
      const contents = inputs.flatMap(keptInputDigests);
      const hasUnstored = contents.some((content) => unstored.has(content));
      await Promise.all(contents.map((content) => this.#store(content, unstored)));
      // Other masters may have appended entries while the files were being synced. Refreshing is
      // much cheaper than a failed append.
      if (hasUnstored && ledger.owners.masters > 1) {
        await this.#refreshForBuild();
        continue;
      }
      const isEnd = explore.stopsOnFinding && hasNewFinding;
      const marks: Marks = isEnd ? { end: { cause: 'finding', view: ledger.view } } : {};
      await awaitValidProof();
      if (!(await this.#append({ ...entry, ...marks }, discards))) continue;
      await Promise.all([this.adoption.addOrDefer(inputs), this.#publishFiles(inputs)]);
      return;
    }
  }

  /**
   * Reads the newest entries. If the map belongs to a different coverage build, appends an entry
   * for this build, which resets the map.
   */
  async #refreshForBuild(): Promise<void> {
    await this.#log.refresh();
    while (this.map.program !== this.#buildDigest) {
      const totals = { ...this.map.totals, edges: 0, features: 0 };
      await this.#append({ inputs: [], features: [], totals });
    }
  }

  /**
   * Appends an entry whose counts include the discards in `batchDiscards` and all previously
   * unreported ones. Returns false if another master took the entry number first.
   */
  async #append(
    entry: Omit<NewEntry, 'incarnation' | 'at' | 'program'>,
    batchDiscards = new Discards(),
  ): Promise<boolean> {
    const { incarnation, clock } = this.#context;
    const earlier = new Discards().add(this.discards);
    const counts = new Discards().add(earlier).add(batchDiscards).addTo(entry, this.map.bugs);
    const at = Math.round(clock.wall());
    const { edges, newEdgeAt } = entry.totals;
    const totals = { ...counts.totals, newEdgeAt: edges > this.map.totals.edges ? at : newEdgeAt };
    const buildDigest = this.#buildDigest;
    const fullEntry = { incarnation, at, program: buildDigest, ...entry, ...counts, totals };
    if (!(await this.#log.append(fullEntry))) return false;
    this.discards.add(earlier, -1);
    this.writtenAtMs = clock.now();
    return true;
  }

  /**
   * Durably stores the file with the digest `content`, and removes it from `unstored`, which maps
   * digests to local paths. Does nothing if it is not in that map.
   */
  async #store(content: string, unstored: Map<string, string>): Promise<void> {
    const path = unstored.get(content);
    if (path === undefined) return;
    unstored.delete(content);
    const kept = await this.#context.corpus.keep({ path });
    if ('id' in kept && kept.id === content) return;
    const why = 'refused' in kept ? kept.refused : 'has changed since its coverage was measured';
    throw new FlockstepError(
      'E_STORE',
      `cannot add the input ${path} to the corpus, because the file ${why}. ` +
        'The coverage build or a leftover executor process may be modifying it',
    );
  }

  /** Publishes the kept files and their crash reports in directories such as `corpus/`. */
  async #publishFiles(inputs: readonly KeptInput[]): Promise<void> {
    const shown = inputs.flatMap((input): ExposedFile[] => {
      const [directoryName, report] = [keptInputDirectory(input), reportLocationOf(input)];
      if (directoryName === null) return [];
      return [
        { folder: directoryName, sha256: input.content, bytes: input.bytes },
        ...(report ? [report] : []),
      ];
    });
    await this.#context.corpus.expose?.(shown);
  }
}
