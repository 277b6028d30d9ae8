/**
 * Finds lost results: those whose record or stored files are missing. To avoid reading every
 * record, the search uses the content index (content-index.ts), which lists the stored files of
 * each successful attempt. It lists each directory of records and stored files once, and reads a
 * record only if the index has no entry for it or indicates a loss.
 *
 * A search that finds nothing lost can save a marker in the index. Later searches then skip all
 * items, as long as neither the listings nor the set of successful attempts has changed.
 *
 * If a job is too small to have an index, all its records are read, and a directory of records is
 * listed only when a record is not found.
 */
import { basename, dirname, resolve } from 'node:path';
import { RealDirectory } from '../../host/fs/directory.ts';
import { yieldIfDue } from '../../host/fs/listing.ts';
import { withProgress } from '../../base/async/reading-progress.ts';
import type { FinishedItems, LostAttempts } from '../../base/ports/store.ts';
import { isFlockstepError, storeErrnoOf } from '../../base/errors/errors.ts';
import { isExpectedFailure, unlessExpectedFailure } from '../../base/errors/expected-failures.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import type { Result } from '../../base/records/result.ts';
import { ResultRecords } from './records.ts';
import {
  ENTRIES_PER_LINE,
  isMarkedIntact,
  type ContentIndex,
  type IndexFiles,
} from './content-index.ts';
import { storedContentsOf } from './contents.ts';
import { TRUNCATED_OUTPUT, cutLimitOf } from './cut-output.ts';
import {
  FREED,
  LOST_RECORD,
  Losses,
  FREED_BUT_NEEDED,
  REMOVED_AS_REPLACED,
  storedNames,
} from './lost-results.ts';
import { attemptKey, ShortKeys, type AttemptIdentity } from './short-keys.ts';
import { listStore } from './store-names.ts';
import { mapConcurrently } from '../../base/async/concurrency.ts';
import { lanesFor } from '../../host/fs/lanes.ts';
import { callsFor } from '../../host/fs/file-calls.ts';
import {
  decodeAttemptFailure,
  type StoredFailure,
} from '../../base/records/items/failure-reasons.ts';

/** The failures that mean that one of the item's input files was missing, truncated or modified. */
const INPUT_FAILURES = new Set<StoredFailure>(['not-run', 'not-counted']);

type LostAttempt = NonNullable<ReturnType<LostAttempts['get']>>;

interface SearchOptions {
  readonly output: string;
  readonly epoch: string;
  readonly index: ContentIndex;
  /**
   * Whether the search updates the index, by adding the records that it reads and writing a marker
   * if nothing is lost.
   */
  readonly extendsIndex: boolean;
  /** The run's `--max-output`. A result whose output was truncated at a lower limit is lost. */
  readonly streamBytesMax: number;
  /** Reads the keys of the freed attempts whose files a downstream step needs (needed.ts). */
  readonly needed: () => Promise<ShortKeys>;
}

interface Listings {
  /** The file names in each directory. */
  readonly directories: ReadonlyMap<string, ShortKeys>;
  /** Whether the listings include the subdirectories of `results/`. */
  readonly listsRecords: boolean;
}

/**
 * How often to consider yielding to the event loop. Reading the clock for every item would take as
 * long as checking the item.
 */
const ITEMS_PER_PAUSE = 256;

class Search {
  /**
   * Whether the directory listings and result tables alone were enough to show that every checked
   * result is intact. Only then may the marker be saved, because a later search that trusts it will
   * notice changes only in those listings and tables.
   */
  isConfirmed: boolean;
  readonly #job: SearchOptions;
  readonly #output: RealDirectory;
  readonly #listings: Listings;
  readonly #losses: Losses;
  readonly #records: ResultRecords;
  /**
   * The attempts in the content index, in two sets. `#lacking` has those with a file that is
   * missing from the listings, or with output truncated at less than this run's `--max-output`.
   * `#intact` has the rest.
   */
  readonly #intact = new ShortKeys();
  readonly #lacking = new ShortKeys();
  /**
   * The attempts with truncated output. A run with a higher `--max-output` counts them as lost, so
   * a job that has any is never marked as intact.
   */
  readonly #cut = new ShortKeys();

  constructor(job: SearchOptions, output: RealDirectory, listings: Listings) {
    this.isConfirmed = listings.listsRecords;
    this.#job = job;
    this.#output = output;
    this.#listings = listings;
    this.#losses = new Losses(output.root, listings.directories);
    this.#records = new ResultRecords(output);
  }

  /** Sorts the attempts in the content index into `#intact`, `#lacking` and `#cut`. */
  async classifyIndexed(files: IndexFiles): Promise<void> {
    let count = 0;
    try {
      for (const { key, paths, cutLimit } of this.#job.index.entries(files)) {
        if (++count % ITEMS_PER_PAUSE === 0) await yieldIfDue();
        if (cutLimit !== Infinity) this.#cut.add(key);
        const isIntact =
          this.#job.streamBytesMax <= cutLimit && paths.every((path) => this.#isListed(path));
        (isIntact ? this.#intact : this.#lacking).add(key);
      }
    } catch (error) {
      // If the index cannot be read to the end, the remaining attempts are checked by reading their
      // records. A persistent storage error is reported at that point.
      if (!isExpectedFailure(error)) throw error;
    }
  }

  /**
   * Checks every done item, and adds those that are lost or freed to `losses`. Call
   * `classifyIndexed` first. Attempts that the index does not show to be intact are checked in
   * concurrent batches.
   */
  async addLosses(items: FinishedItems, losses: Map<string, LostAttempt>): Promise<void> {
    await this.#records.indexTables();
    const concurrency = lanesFor(callsFor(this.#output.root));
    const doubtful: AttemptIdentity[] = [];
    const checkDoubtful = async (): Promise<void> => {
      const attempts = doubtful.splice(0);
      const all = await mapConcurrently(attempts, concurrency, (attempt) =>
        this.#checkAttempt(attempt),
      );
      for (const [at, found] of all.entries())
        if (found !== null) losses.set((attempts[at] as AttemptIdentity).item, found);
      await yieldIfDue();
    };
    let count = 0;
    for (const [item, { grants, record }] of withProgress('checking results', items.done())) {
      if (++count % ITEMS_PER_PAUSE === 0) await yieldIfDue();
      const attempt = { epoch: this.#job.epoch, item, token: grants };
      // An empty `record` means that the attempt stored no record, so it has nothing to lose.
      if (record === '' || this.#isKnownIntact(attempt)) continue;
      if (doubtful.push(attempt) === ITEMS_PER_PAUSE) await checkDoubtful();
    }
    await checkDoubtful();
  }

  #isKnownIntact(attempt: AttemptIdentity): boolean {
    const key = attemptKey(attempt);
    this.isConfirmed &&= !this.#cut.has(key);
    // Errors are ignored here, because the full check of this attempt will hit the same error and
    // handle it.
    return this.#intact.has(key) && unlessExpectedFailure(() => this.#hasRecord(attempt)) === true;
  }

  async #checkAttempt(attempt: AttemptIdentity): Promise<LostAttempt | null> {
    try {
      return await this.#lossOf(attempt);
    } catch (error) {
      this.isConfirmed = false;
      // A result is not lost merely because this user lacks permission to read it.
      if (storeErrnoOf(error) === 'EACCES') return null;
      if (isFlockstepError(error) && error.code === 'E_RECORD')
        return { token: attempt.token, loss: LOST_RECORD };
      throw error;
    }
  }

  async #lossOf(attempt: AttemptIdentity): Promise<LostAttempt | null> {
    const { index, extendsIndex } = this.#job;
    const { freed } = this.#losses;
    const { token } = attempt;
    const key = attemptKey(attempt);
    // If `gc` removed the record or its files on purpose, the loss can be reported without reading
    // the record.
    const isReplaced = freed.replaced.has(key);
    if (isReplaced && !this.#hasRecord(attempt)) return { token, loss: REMOVED_AS_REPLACED };
    if (this.#lacking.has(key) && freed.files.has(key) && !isReplaced && this.#hasRecord(attempt))
      return { token, loss: FREED };
    const record = await this.#read(attempt);
    const loss = this.#losses.checkRecord(record);
    if (record === null) return loss && { token, loss };
    const { root } = this.#output;
    this.isConfirmed &&= storedContentsOf(record, root).every(({ path }) => this.#isListed(path));
    const cutLimit = cutLimitOf(record);
    this.isConfirmed &&= cutLimit === Infinity;
    const isIndexed = this.#intact.has(key) || this.#lacking.has(key);
    // Do not index a lost result, because an index entry must list all of the result's files, and
    // they may no longer be known. For example, the file that holds a Python call's return value is
    // named only in the call's standard output, which may be the missing file.
    if (extendsIndex && !isIndexed && loss?.state !== 'lost') await index.note(record, root);
    const found = loss ?? (this.#job.streamBytesMax > cutLimit ? TRUNCATED_OUTPUT : null);
    return found && { token, loss: found, name: record.name };
  }

  async #read(attempt: AttemptIdentity): Promise<Result | null> {
    const [published = null] = await this.#records.readFinished([attempt]);
    // If the record is not in `results/`, it may be in a directory that the listings do not cover,
    // such as `history/`. Unchanged listings would then not prove that it still exists.
    this.isConfirmed &&= published !== null && this.#hasRecord(attempt);
    if (published !== null) return published;
    // Called only for its side effect. Listing the directory makes the NFS client drop its cached
    // lookup of this name, which may say that the file does not exist or point to an older record.
    if (!this.#listings.listsRecords) this.#losses.isListed(outputLayout.result(attempt.item));
    return this.#records.ofFinished(attempt);
  }

  #hasRecord(attempt: AttemptIdentity): boolean {
    if (this.#records.linesOf(attempt, 'done').length > 0) return true;
    const path = outputLayout.result(attempt.item);
    return this.#listings.listsRecords ? this.#isListed(path) : this.#losses.isListed(path);
  }

  #isListed(path: string): boolean {
    return this.#listings.directories.get(dirname(path))?.has(basename(path)) === true;
  }
}

const hasEnoughResultsToIndex = (items: FinishedItems): boolean => {
  let count = 0;
  for (const _ of items.done()) if (++count === ENTRIES_PER_LINE) return true;
  return false;
};

const markNeededAsLost = async (
  losses: Map<string, LostAttempt>,
  job: SearchOptions,
): Promise<void> => {
  let needed: ShortKeys | undefined;
  for (const [item, found] of losses) {
    if (found.loss !== FREED) continue;
    needed ??= await job.needed();
    if (needed.has(attemptKey({ epoch: job.epoch, item, token: found.token })))
      losses.set(item, { ...found, loss: FREED_BUT_NEEDED });
  }
};

/**
 * Finds the lost results of a job. An item that failed because one of its input files was missing,
 * truncated or modified also counts as lost, so that `--rerun changed` repairs a whole pipeline.
 * The output directory need not exist.
 */
export const findStoreLosses = async (
  items: FinishedItems,
  job: SearchOptions,
): Promise<LostAttempts> => {
  const losses = new Map<string, LostAttempt>();
  for (const [item, { phase, grants: token, reason }] of items.failed())
    if (phase === 'failed' && INPUT_FAILURES.has(decodeAttemptFailure(reason)))
      losses.set(item, { token, loss: { state: 'lost', reason } });
  const inputFailureCount = losses.size;
  const output = new RealDirectory(resolve(job.output));
  const attemptsDigest = items.digest();
  const files = job.index.list();
  const listsRecords = files.parts.length > 0 || hasEnoughResultsToIndex(items);
  const directories = new Map<string, ShortKeys>();
  const storeDigest = await listStore(
    output.root,
    (directory, names) => directories.set(directory, storedNames(names)),
    listsRecords,
  );
  if (
    storeDigest !== null &&
    isMarkedIntact(files, { attempts: attemptsDigest, store: storeDigest })
  )
    return losses;
  const search = new Search(job, output, { directories, listsRecords });
  await search.classifyIndexed(files);
  await search.addLosses(items, losses);
  await markNeededAsLost(losses, job);
  const isIntact = losses.size === inputFailureCount && search.isConfirmed;
  // Compare the digests, because the marker would be wrong if the set of successful attempts had
  // changed during the search.
  if (job.extendsIndex && isIntact && storeDigest !== null && attemptsDigest === items.digest())
    await job.index.markIntact(files, { attempts: attemptsDigest, store: storeDigest });
  return losses;
};
