/**
 * Implements the ledger's `keep` operation. Each run starts a new, numbered selection, and must add
 * its items to it. Instead of one `select` operation per item, a `keep` reselects all finished
 * items of an earlier selection at once, and lists only the exceptions. A run's writes are thus
 * proportional to what changed. If the input list is unchanged, `keep` also reselects the pending
 * items (selection/whole-list.ts).
 *
 * Guarantee: it selects only items that the run has "named", meaning found among its inputs. If
 * another master changes the shard before the `keep` is written, the exceptions are recomputed, so
 * it cannot select additional items by accident.
 */
import type { OperationOf } from '../../../base/records/items/item.ts';
import type { DoneTable } from './done-table.ts';
import type { ItemTable } from './item-table.ts';
import { FLAG } from './pack.ts';
import type { RowTest } from './packed-table.ts';

type Keep = OperationOf<'keep'>;

/**
 * One master's share of the inputs: those whose identity (path or name) has a hash equal to `rank`
 * modulo `size`.
 */
export type KeptShare = NonNullable<Keep['share']>;

/** Per-transaction limits. Items beyond them are selected individually. */
export const KEEPS_MAX = 64;
export const EXCEPTIONS_MAX = 50_000;

/** Row numbers of done items (in done-table.ts) and of failed items (in packed-table.ts). */
interface Rows {
  readonly done: readonly number[];
  readonly failed: readonly number[];
}

const sizeOf = ({ done, failed }: Rows): number => done.length + failed.length;

const coversRow =
  ({ from, share }: Pick<Keep, 'from' | 'share'>): RowTest =>
  (pack, row) =>
    pack.selection(row) === from &&
    (share === undefined || (pack.identityHash(row) >>> 0) % share.size === share.rank);

/** The done items last selected in `from`, optionally restricted to one master's `share`. */
const doneRows = (items: ItemTable, { from, share }: Pick<Keep, 'from' | 'share'>): number[] => {
  const { done } = items;
  const rows: number[] = [];
  for (let entry = 0, count = done.count; entry < count; entry++) {
    if (done.selection(entry) !== from) continue;
    const isInShare = share === undefined || done.identityHash(entry) % share.size === share.rank;
    if (isInShare && items.isCurrentRow(entry)) rows.push(entry);
  }
  return rows;
};

const finishedRows = (items: ItemTable, keep: Pick<Keep, 'from' | 'share'>): Rows => ({
  done: doneRows(items, keep),
  failed: [...items.packed.where(FLAG.failed, coversRow(keep))],
});

const keysOf = (items: ItemTable, { done, failed }: Rows): string[] => [
  ...done.map((entry) => items.done.key(entry)),
  ...failed.map((entry) => items.packed.key(entry)),
];

/** The keys of the finished items that this operation would cover without exceptions. */
export const coveredKeys = (items: ItemTable, keep: Pick<Keep, 'from' | 'share'>): string[] =>
  keysOf(items, finishedRows(items, keep));

/**
 * Moves the items that `keep` covers into `selection`, except those whose keys are in `skipped`.
 * Returns how many done and failed items were moved.
 */
export const applyKeep = (
  items: ItemTable,
  keep: Keep,
  selection: number,
  skipped: Iterable<string>,
): { readonly done: number; readonly failed: number } => {
  const except = [...keep.except, ...skipped];
  const covered = doneRows(items, keep);
  const [exceptDone, exceptPacked] = [items.done, items.packed].map(
    (table) => new Set(except.map((item) => table.find(item))),
  ) as [Set<number>, Set<number>];
  const done = except.length === 0 ? covered : covered.filter((entry) => !exceptDone.has(entry));
  for (const entry of done) items.done.select(entry, selection);
  const failed = items.packed.select('failed', coversRow(keep), exceptPacked);
  if (keep.pending === true) items.packed.select('pending', coversRow(keep), exceptPacked);
  return { done: done.length, failed };
};

/**
 * The finished items of one shard that a run has named. To save memory, a done item is stored as a
 * one-byte flag for its table row rather than by its key.
 */
export class NamedItems {
  private table: DoneTable | null = null;
  /** 1 for each named row of `table`. */
  private rows = new Uint8Array(0);
  /** The keys of the named items that are not done, and so have no flag in `rows`. */
  private readonly keys = new Set<string>();

  add(items: ItemTable, item: string): void {
    const entry = items.doneRow(item);
    if (entry < 0) this.keys.add(item);
    else this.flagsFor(items)[entry] = 1;
  }

  /** The keys of the named items that are outside this selection. */
  *unselected(items: ItemTable, selection: number): Generator<string> {
    const rows = this.flagsFor(items);
    for (let entry = 0; entry < rows.length; entry++)
      if (rows[entry] === 1 && items.done.selection(entry) < selection) yield items.done.key(entry);
    yield* [...this.keys].filter((item) => items.selectionOf(item) < selection);
  }

  /**
   * Builds the `keep` operations that bring the named items into `selection`, at most one for each
   * earlier selection. A `keep` is built only if it lists fewer keys than selecting the items one
   * by one would. For example, if the run has named 990 of a selection's 1000 finished items, the
   * `keep` lists just the other 10, as exceptions.
   *
   * A master that scanned only its `share` of the inputs has not named the items of the other
   * shares, so they would all be exceptions. The `keep` is therefore restricted to `share` if that
   * saves more keys.
   */
  keeps(items: ItemTable, selection: number, share?: KeptShare): Keep[] {
    const keeps: Keep[] = [];
    let exceptionsLeft = EXCEPTIONS_MAX;
    for (const from of this.selections(items)) {
      if (from >= selection || keeps.length === KEEPS_MAX) continue;
      const [best] = [{ from }, ...(share === undefined ? [] : [{ from, share }])]
        .map((covered) => ({ covered, ...this.evaluateKeep(items, finishedRows(items, covered)) }))
        .filter(({ saved, others }) => saved > 0 && sizeOf(others) <= exceptionsLeft)
        .toSorted((a, b) => b.saved - a.saved);
      if (best === undefined) continue;
      keeps.push({ kind: 'keep', ...best.covered, except: keysOf(items, best.others) });
      exceptionsLeft -= sizeOf(best.others);
    }
    return keeps;
  }

  /** The selections in which the named items were last selected. */
  private selections(items: ItemTable): Set<number> {
    const selections = new Set([...this.keys].map((item) => items.selectionOf(item)));
    const rows = this.flagsFor(items);
    for (let entry = 0; entry < rows.length; entry++)
      if (rows[entry] === 1) selections.add(items.done.selection(entry));
    return selections;
  }

  /**
   * Evaluates a possible `keep` of the `covered` rows. `others` are the rows that the run has not
   * named, which must be listed as exceptions. `saved` is the number of keys saved compared with
   * `select`: the named rows, minus the exceptions, minus one for the operation itself.
   */
  private evaluateKeep(items: ItemTable, covered: Rows): { others: Rows; saved: number } {
    const rows = this.flagsFor(items);
    const others = {
      done: covered.done.filter((entry) => rows[entry] !== 1),
      failed: covered.failed.filter((entry) => !this.keys.has(items.packed.key(entry))),
    };
    return { others, saved: sizeOf(covered) - 2 * sizeOf(others) - 1 };
  }

  /**
   * Returns the per-row flags, remapping them if the table was replaced. Loading a snapshot creates
   * a new table with a different row order.
   */
  private flagsFor({ done }: ItemTable): Uint8Array {
    const { table, rows } = this;
    if (table === done && rows.length >= done.count) return rows;
    this.table = done;
    this.rows = new Uint8Array(2 * done.count);
    if (table === done) this.rows.set(rows);
    else
      for (let entry = 0; table !== null && entry < rows.length; entry++)
        if (rows[entry] === 1) this.rows[done.find(table.key(entry))] = 1;
    return this.rows;
  }
}
