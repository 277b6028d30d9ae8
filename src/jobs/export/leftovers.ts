/**
 * Handles leftovers: entries of an export's manifest that do not hold a current result of the job.
 * Classifies them, and decides which may be removed.
 */
import { dirname } from 'node:path';
import { lastSelection, readRefusal } from '../../runner/ledger/selection/selections.ts';
import type { JobReader } from '../reader/open.ts';
import type { ItemResult } from '../reader/results/item-result.ts';
import type { ResultListing } from '../reader/results/listing.ts';
import { readStep } from '../reader/step-record.ts';
import { attemptOf, type ManifestEntry } from './manifest.ts';
import { exportDirectoryName } from './names.ts';

/** What the user has said about the job's items outside the selection, with --all or --current. */
export type OtherItems = 'included' | 'excluded' | 'undecided';

/**
 * Returns why the last run may have omitted items that the user still wants, for example because it
 * rejected an input. Such items are not current, but an export must keep their results. Null if
 * there is no such reason.
 */
export const whyItemsAreMissing = async ({
  directory,
  view,
}: JobReader): Promise<string | null> => {
  if ((await lastSelection(directory, view.epoch)).isIncomplete)
    return 'has not finished listing its inputs';
  if ((await readRefusal(directory, view.epoch)) !== null)
    return 'skipped some inputs that it could not use';
  const problems = (await readStep(directory))?.end?.problems ?? [];
  return problems.length === 0 ? null : 'skipped items that an earlier step had not completed';
};

/**
 * Whether a resumed run has not finished listing its inputs. Items become current only as they are
 * listed, so a listing of the current ones would omit the rest.
 */
export const hasUnlistedInputs = async ({ directory, view }: JobReader): Promise<boolean> => {
  const { selection, isIncomplete } = await lastSelection(directory, view.epoch);
  return isIncomplete && selection > 1;
};

/**
 * What a leftover holds:
 *
 * - `older`: an earlier result of a current item, which is unfinished or was not exported.
 * - `unselected`: a result of an item that is no longer current.
 * - `only-copy`: the same, but the job's own copy was freed or is lost.
 * - `foreign`: a result of another job.
 */
export type LeftoverKind = 'older' | 'unselected' | 'only-copy' | 'foreign';

export const directoryOfEntry = ({ paths }: ManifestEntry): string => dirname(paths[0] ?? '');

/** Whether a job other than `epoch` wrote the entry. False if either job is unknown. */
export const isForeign = ({ job }: ManifestEntry, epoch: string | null | undefined): boolean =>
  job !== undefined && typeof epoch === 'string' && job !== epoch;

export class Leftovers {
  private readonly epoch: string | null;
  /** The attempt of each current item in the manifest. */
  private readonly currentAttempts = new Map<string, string>();
  /** The rows of the other items in the manifest. */
  private readonly otherRows = new Map<string, ItemResult>();
  /** The items that a newer version of their input has replaced. */
  private readonly replaced: ReadonlySet<string>;
  /** The directories that current items will fill once they are done. */
  private readonly awaitedDirectories = new Set<string>();
  private readonly onlyCopies = new Set<string>();

  /** `epoch` is null if the job has no ledger. */
  constructor(entries: Iterable<ManifestEntry>, listing: ResultListing, epoch: string | null) {
    const { superseded, rewritten } = listing.parts.marks;
    const items = new Set(Array.from(entries, ({ item }) => item));
    this.epoch = epoch;
    this.replaced = new Set([...superseded, ...rewritten]);
    for (const row of items.size === 0 ? [] : listing.rows()) {
      const { item, name, current, status } = row;
      if (current && status !== 'done')
        this.awaitedDirectories.add(exportDirectoryName(name ?? item));
      if (!items.has(item)) continue;
      if (current) this.currentAttempts.set(item, attemptOf(row));
      else this.otherRows.set(item, row);
    }
  }

  /** Finds the exported items outside the selection whose results the job no longer stores. */
  async findOnlyCopies(isStored: (row: ItemResult) => Promise<boolean>): Promise<void> {
    for (const [item, row] of this.otherRows) if (!(await isStored(row))) this.onlyCopies.add(item);
  }

  isOnlyCopy(item: string): boolean {
    return this.onlyCopies.has(item);
  }

  isReplaced(item: string): boolean {
    return this.replaced.has(item);
  }

  /** Null if the entry holds a current result, or nothing is known about it. */
  kindOf(entry: ManifestEntry): LeftoverKind | null {
    const { item, of } = entry;
    if (isForeign(entry, this.epoch)) return 'foreign';
    const current = this.currentAttempts.get(item);
    if (current !== undefined) return current === of ? null : 'older';
    if (!this.isOwn(entry)) return null;
    if (this.awaitedDirectories.has(directoryOfEntry(entry))) return 'older';
    return this.isOnlyCopy(item) ? 'only-copy' : 'unselected';
  }

  /**
   * Entries written before storage format 5 do not identify their job, and a job without a ledger
   * has no epoch. An entry then counts as this job's only if it matches the item's latest attempt.
   */
  private isOwn({ item, job, of }: ManifestEntry): boolean {
    if (job !== undefined && this.epoch !== null) return job === this.epoch;
    const row = this.otherRows.get(item);
    return row !== undefined && attemptOf(row) === of;
  }
}
