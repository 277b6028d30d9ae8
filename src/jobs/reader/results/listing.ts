/**
 * A listing: a job's result rows, in input order. They are stored compactly, and can be iterated
 * repeatedly. A row is "superseded" if the job also has an item for a newer version of the same
 * input file.
 */
import { withProgress } from '../../../base/async/reading-progress.ts';
import type { Sources } from '../../../base/records/record-kinds.ts';
import type { ItemResult } from './item-result.ts';
import { DuplicateNames, type RowMarks } from './duplicate-names.ts';
import { Sampler, samplesOf } from './samples.ts';
import {
  withSortKey,
  mergeRuns,
  RowSorter,
  type RowEntry,
  type SortedRun,
  type ItemRowStatus,
} from './sorted-rows.ts';
import type { LedgerDigests } from '../../../runner/ledger/rules/state-digest.ts';
import type { Publications } from '../../../runner/ledger/selection/published-names.ts';
import type { Loss } from '../../../base/ports/store.ts';
import { AWAITS_NEW_CONTENT, retainedStateOf, type RetainedState } from './retained.ts';

const FINISHED_STATUSES: readonly ItemRowStatus[] = ['done', 'failed'];
const EVERY_STATUS: readonly ItemRowStatus[] = [...FINISHED_STATUSES, 'running', 'waiting'];

export const statusesOf = ({
  unfinished,
}: {
  readonly unfinished?: boolean;
}): readonly ItemRowStatus[] => (unfinished === true ? EVERY_STATUS : FINISHED_STATUSES);

export interface ListingParts {
  /** The rows, in sorted batches that are merged on reading (sorted-rows.ts). */
  readonly runs: readonly SortedRun[];
  /** Which rows are superseded or share a name (duplicate-names.ts). */
  readonly marks: RowMarks;
  /** Whether each row gets `fields`, the values of the JSON object on its command's last line. */
  readonly hasFields: boolean;
  /**
   * Representative rows that determine a table's columns (samples.ts). If absent, they are computed
   * from the rows on demand.
   */
  readonly samples?: readonly ItemResult[] | undefined;
  /**
   * Digests of the ledger that the rows were read from. Absent unless the rows include every
   * finished item.
   */
  readonly digests?: LedgerDigests;
  /** The job may have waiting or running items that have no row. */
  readonly lacksOpen?: boolean;
  /** The items whose rows show a previous result while they wait for a rerun. */
  readonly retained?: ReadonlyMap<string, RetainedState>;
  /** A final transformation, applied to each row. */
  readonly revise?: (row: ItemResult) => ItemResult;
  /** Present if the rows were read without a ledger. */
  readonly unrecorded?: {
    /** The results whose output is no longer intact, by item. */
    readonly lost: ReadonlyMap<string, Loss>;
    /** Why results are missing from the rows, if that is known. */
    readonly gap: string | null;
    /** Whether the rows' `current` flags are reliable, because `gc --retire` left a summary. */
    readonly knowsCurrent: boolean;
  };
}

export class ResultListing {
  readonly parts: ListingParts;
  #samples: readonly ItemResult[] | undefined;

  constructor(parts: ListingParts) {
    this.parts = parts;
    this.#samples = parts.samples;
  }

  *rows(statuses = EVERY_STATUS): Generator<ItemResult> {
    const { runs, marks, hasFields, unrecorded, retained, revise = (row) => row } = this.parts;
    const [superseded, rewritten] = [new Set(marks.superseded), new Set(marks.rewritten)];
    const wanted = runs.filter(({ template }) => statuses.includes(template.status));
    for (const { row } of mergeRuns(wanted, hasFields)) {
      if (retained !== undefined) Object.assign(row, retained.get(row.item));
      const loss = unrecorded?.lost.get(row.item);
      if (loss !== undefined) Object.assign(row, { state: loss.state, stateReason: loss.reason });
      if (superseded.has(row.item)) yield revise({ ...row, current: false, superseded: true });
      else yield revise(rewritten.has(row.item) ? { ...row, current: false } : row);
    }
  }

  /**
   * Like `rows`, but omits superseded rows. If several files share a name, each is named by its
   * origin instead, which includes the name of its input directory.
   */
  *latest(statuses = EVERY_STATUS): Generator<ItemResult> {
    const shared = new Set<string | null>(this.parts.marks.sharedNames);
    for (const row of this.rows(statuses))
      if (!row.superseded)
        yield row.origin !== null && shared.has(row.name) ? { ...row, name: row.origin } : row;
  }

  /** The representative rows (samples.ts) among those that `latest` yields. */
  samples(): readonly ItemResult[] {
    return (this.#samples ??= samplesOf(withProgress('sorting', this.latest())));
  }
}

/** Collects rows in any order, and turns them into a listing. */
export class ListingBuilder {
  count = 0;
  /**
   * Whether some input has changed, and its old result can still be shown because the command has
   * not started on the new version. Set by `finish`.
   */
  hasAwaiting = false;
  readonly #sorter = new RowSorter();
  readonly #sampler = new Sampler();
  readonly #duplicateNames = new DuplicateNames();
  readonly #retained = new Map<string, RetainedState>();

  /** Whether an item that is added later could supersede or share a name with an existing row. */
  get mayShareName(): boolean {
    return !this.#duplicateNames.isEmpty;
  }

  add(entry: RowEntry): void {
    this.count += 1;
    this.#sorter.add(entry);
    if (!entry.row.superseded) this.#sampler.add(withSortKey(entry, entry.row));
    this.#duplicateNames.note(entry.row);
    const state = retainedStateOf(entry.row);
    if (state !== undefined) this.#retained.set(entry.row.item, state);
  }

  /** Notes that a command may have started on a waiting item. */
  noteBegun(item: string): void {
    this.#duplicateNames.begun.add(item);
  }

  /** The rows so far, before superseded ones have been marked. */
  *rows(): Generator<ItemResult> {
    for (const { row } of mergeRuns(this.#sorter.runs())) yield row;
  }

  /**
   * Marks the superseded rows, and returns the listing. `roots` are the job's input directories,
   * and `republished` holds the item names that a program has published again. With
   * `listsRetained`, a changed input keeps showing its old result until the command starts on the
   * new version.
   */
  finish(
    hasFields: boolean,
    roots: Sources['roots'] = [],
    republished: Publications = new Map(),
    listsRetained = false,
  ): ResultListing {
    const runs = this.#sorter.runs();
    const { awaiting, ...marks } = this.#duplicateNames.marks(mergeRuns(runs), roots, republished);
    this.hasAwaiting = awaiting.length > 0;
    const superseded = new Set(marks.superseded);
    // If an input has changed but the command has not started on the new version yet, show the old
    // version's result, as outdated, and hide the new version's row.
    for (const { item, successor } of listsRetained ? awaiting : []) {
      superseded.delete(item);
      superseded.add(successor);
      this.#retained.set(item, AWAITS_NEW_CONTENT);
    }
    return new ResultListing({
      runs,
      hasFields,
      // The samples were taken before any row was marked as superseded or as sharing a name, so
      // they are valid only if no row was marked.
      samples: Object.values(marks).flat().length === 0 ? this.#sampler.samples() : undefined,
      ...(this.#retained.size > 0 && { retained: this.#retained }),
      marks: { ...marks, superseded: [...superseded] },
    });
  }
}

/**
 * Builds a listing from existing rows. Set `areMarked` if their `superseded` flags are already
 * correct and must not be recomputed.
 */
export const listingOf = (
  rows: Iterable<ItemResult>,
  { fields = false, areMarked }: { readonly fields?: boolean; readonly areMarked: boolean },
): ResultListing => {
  const builder = new ListingBuilder();
  for (const row of rows)
    builder.add({ row, rank: builder.count, selection: areMarked ? null : 0, watchedNs: null });
  return builder.finish(fields);
};
