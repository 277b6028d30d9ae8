/**
 * Determines whether any stored file of a result is missing, listing each directory at most once.
 *
 * This does not check that a listed file is intact. When a file turns out to be damaged, damage.ts
 * renames it, so that it counts as missing here.
 */
import { basename, dirname, resolve } from 'node:path';
import { RealDirectory } from '../../host/fs/directory.ts';
import type { Loss } from '../../base/ports/store.ts';
import type { OutcomeFields } from '../../base/records/items/python-call.ts';
import { DAMAGED_SUFFIX } from '../../base/records/output-layout.ts';
import type { Result } from '../../base/records/result.ts';
import { storedContentsOf } from './contents.ts';
import { attemptKey, ShortKeys, type AttemptIdentity } from './short-keys.ts';
import { readFreed, type Freed } from './freed.ts';
import { SerialQueue } from '../../base/async/queues.ts';
import { withResultSlot } from '../../host/fs/sync-slots.ts';

export const LOST_RECORD: Loss = { state: 'lost', reason: 'its record is missing or damaged' };
/**
 * A result that `gc --replaced` has removed. It is shown as freed while its item is not current,
 * and as lost once a run selects the item again.
 */
export const REMOVED_AS_REPLACED: Loss = { state: 'lost', reason: 'gc --replaced has removed it' };
export const FREED: Loss = { state: 'freed', reason: 'gc --files has removed its files' };
export const FREED_BUT_NEEDED: Loss = {
  state: 'lost',
  reason: `${FREED.reason}, which a later step needs`,
};

const STORED_NAME = /^(?:[0-9a-f]{32}){1,2}(?:\.json)?$/;

/** Keeps the names that belong to stored files and records, which are all named by a digest. */
export const storedNames = (names: readonly string[]): ShortKeys =>
  new ShortKeys(names.filter((name) => STORED_NAME.test(name)));

export class Losses {
  private readonly output: RealDirectory;
  private readonly listings: Map<string, ShortKeys>;
  private readonly listingQueue = new SerialQueue();
  private freedList: Freed | undefined;

  /**
   * The output directory need not exist. `listed` holds any directory listings that the caller
   * already has.
   */
  constructor(output: string, listed: ReadonlyMap<string, ShortKeys> = new Map()) {
    this.listings = new Map(listed);
    this.output = new RealDirectory(resolve(output));
  }

  /**
   * Returns the result's loss, or null if nothing is missing. `record` is null if it could not be
   * read. For a Python call, `fields` is the parsed last line of its output, if the caller already
   * has it.
   */
  checkRecord(record: Result | null, fields?: OutcomeFields | null): Loss | null {
    if (record === null) return LOST_RECORD;
    // Check an unlisted file directly, because it may have been stored after its directory was
    // listed.
    const missing = storedContentsOf(record, this.output.root, fields).find(
      ({ path }) => !this.isListed(path) && !this.exists(path),
    );
    if (missing === undefined) return null;
    const problem = this.exists(missing.path + DAMAGED_SUFFIX) ? 'damaged' : 'missing';
    return this.explain(record, `${missing.label} is ${problem}`);
  }

  /**
   * On a network file system, fetches the directory listings that `checkRecord` needs in advance,
   * so that it does not block on them.
   */
  async prefetch(record: Result | null, fields?: OutcomeFields | null): Promise<void> {
    const prefetcher = this.output.prefetcher();
    if (record === null || prefetcher === null) return;
    const directories = storedContentsOf(record, this.output.root, fields).map(({ path }) =>
      dirname(path),
    );
    for (const directory of new Set(directories))
      await this.listingQueue.run(async () => {
        const names = this.listings.has(directory)
          ? null
          : await withResultSlot(() => prefetcher.list(directory));
        if (names !== null) this.listings.set(directory, storedNames(names));
      }, directory);
  }

  /**
   * Classifies an attempt that is missing a file. `reason` is used unless `gc` removed the file.
   */
  explain(attempt: AttemptIdentity, reason: string): Loss {
    const key = attemptKey(attempt);
    if (this.freed.replaced.has(key)) return REMOVED_AS_REPLACED;
    return this.freed.files.has(key) ? FREED : { state: 'lost', reason };
  }

  get freed(): Freed {
    return (this.freedList ??= readFreed(this.output));
  }

  private exists(path: string): boolean {
    return this.output.examine(path, 0).kind !== 'absent';
  }

  /** Whether the path appears in the listing of its directory, which is read on first use. */
  isListed(path: string): boolean {
    const directory = dirname(path);
    if (!this.listings.has(directory))
      this.listings.set(directory, storedNames(this.output.listFresh(directory) ?? []));
    return this.listings.get(directory)?.has(basename(path)) === true;
  }
}
