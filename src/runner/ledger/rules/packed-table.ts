/**
 * Holds a shard's pending, failed and withdrawn items in compressed blocks called packs (pack.ts).
 *
 * When an item changes, its row is cleared and a new one is appended. Row numbers therefore reflect
 * arrival order, and the rows from a given number onwards contain all changes since that point,
 * except those made by `select`. A pack is freed when its last item is removed.
 *
 * In this file, `entry` is a row number in the whole table, and `row` one within a pack.
 */
import type { ItemState } from '../../../base/records/items/item.ts';
import type { DigestSet } from './digest-set.ts';
import { HashIndex, hashOfKey, isSameKey, keyView, type KeyVisitor } from './hash-index.ts';
import { PendingQueue, positionOf } from './order.ts';
import {
  ANY_PHASE,
  FLAG,
  IDENTITY_AT,
  Pack,
  PACK_ROWS,
  ROW_BYTES,
  type PackedState,
} from './pack.ts';

/** The number of decoded packs cached per job, which take about 10 MB. */
const DECODED_PACKS = 128;
const DECODED_PACKS_OF_SHARD_MIN = 4;

/**
 * The row flags that an item in each category may have. A pending or failed item outside the
 * current selection counts as `setAside` instead.
 */
const CATEGORY_FLAGS = {
  pending: FLAG.pending,
  failed: FLAG.failed,
  withdrawn: FLAG.withdrawn,
  setAside: FLAG.pending | FLAG.failed,
} as const;

export type PackedCategory = keyof typeof CATEGORY_FLAGS;

export type RowTest = (pack: Pack, row: number) => boolean;

/** A scratch array in which `restore` computes the key hashes of a pack's rows. */
const hashes = new Int32Array(PACK_ROWS);

export class PackedTable {
  readonly counts: Record<PackedCategory, number> = {
    pending: 0,
    failed: 0,
    withdrawn: 0,
    setAside: 0,
  };
  /** The selected pending items that have a retry delay. */
  readonly delayed = new Set<string>();
  private selection = 0;
  /** Row n of the table is row n % PACK_ROWS of pack n / PACK_ROWS. */
  private readonly packs: (Pack | undefined)[] = [];
  /** The last pack, as long as rows can be appended to it. */
  private growing: Pack | null = null;
  /** The other packs that hold decoded states, oldest first. */
  private readonly decoded = new Set<Pack>();
  /** Packs that are exempt from cache eviction. */
  private readonly pinned = new WeakSet<Pack>();
  private readonly decodedMax: number;
  private readonly byKey = new HashIndex();
  /**
   * The index by input path or name, and the queue of pending items. Both are built on first use,
   * because most readers need neither.
   */
  private byIdentity: HashIndex | null = null;
  private queue: PendingQueue | null = null;

  constructor(shards: number) {
    this.decodedMax = Math.max(DECODED_PACKS_OF_SHARD_MIN, DECODED_PACKS / shards);
  }

  get size(): number {
    const { pending, failed, withdrawn, setAside } = this.counts;
    return pending + failed + withdrawn + setAside;
  }

  /** A lower bound for future row numbers. All existing rows are below it. */
  get end(): number {
    return (this.packs.length - 1) * PACK_ROWS + (this.growing?.count ?? PACK_ROWS);
  }

  /** The number of an item's row, or -1. */
  find(item: string): number {
    return this.findKey(keyView(item), 0);
  }

  findKey(key: DataView, at: number): number {
    return this.byKey.find(hashOfKey(key, at), (entry) =>
      isSameKey(key, at, this.packOf(entry).view, (entry % PACK_ROWS) * ROW_BYTES),
    );
  }

  key(entry: number): string {
    return this.packOf(entry).key(entry % PACK_ROWS);
  }

  state(entry: number): ItemState {
    const pack = this.packOf(entry);
    if (pack !== this.growing) this.noteDecoded(pack);
    return pack.state(entry % PACK_ROWS);
  }

  selectionAt(entry: number): number {
    return this.packOf(entry).selection(entry % PACK_ROWS);
  }

  /**
   * Moves the items of this phase that pass the test into the current selection, skipping the row
   * numbers in `except`, and returns their count. They must currently be set aside. Their rows are
   * updated in place.
   */
  select(phase: 'pending' | 'failed', test: RowTest, except: ReadonlySet<number>): number {
    let count = 0;
    this.forEachRow(FLAG[phase], (pack, row, entry) => {
      if (!test(pack, row) || except.has(entry)) return;
      pack.select(row, this.selection);
      count += 1;
      if (phase === 'pending' && (pack.flags(row) & FLAG.delayed) !== 0)
        this.delayed.add(pack.key(row));
    });
    this.counts.setAside -= count;
    this.counts[phase] += count;
    if (phase === 'pending') this.queue = null;
    return count;
  }

  /** Visits the pending and failed items whose last selection is this one. */
  visitSelection(selection: number, visit: KeyVisitor): void {
    this.forEachRow(FLAG.pending | FLAG.failed, (pack, row) => {
      if (pack.selection(row) === selection) visit(pack.view, row * ROW_BYTES);
    });
  }

  /** Pins the item's pack in decoded form. The item must be in the table. */
  keepDecoded(item: string): void {
    this.pinned.add(this.packOf(this.find(item)));
  }

  isIn(category: PackedCategory, item: string): boolean {
    const entry = this.find(item);
    return entry >= 0 && this.categoryOf(this.packOf(entry), entry % PACK_ROWS) === category;
  }

  /** Pending items come in start order, and the others in the order of arrival. */
  *keysIn(category: PackedCategory): Generator<string> {
    if (this.counts[category] === 0) return;
    const entries = category === 'pending' ? this.pendingQueue() : this.entriesIn(category);
    for (const entry of entries) yield this.key(entry);
  }

  /** The rows that have one of these flags and pass the test, in the order of arrival. */
  *where(flags: number, test?: RowTest): Generator<number> {
    for (const [index, pack] of this.packs.entries()) {
      if (pack === undefined || (pack.allFlags & flags) === 0) continue;
      for (let row = 0; row < pack.count; row++)
        if ((pack.flags(row) & flags) !== 0 && test?.(pack, row) !== false)
          yield index * PACK_ROWS + row;
    }
  }

  /**
   * The rows of the inputs whose identity (path or name) has a digest with the same prefix as
   * `digest`.
   */
  withIdentity(digest: Buffer): number[] {
    if (this.byIdentity === null) {
      const index = (this.byIdentity = new HashIndex());
      index.reserve(this.size);
      this.forEachRow(FLAG.input, (pack, row, entry) => index.add(pack.identityHash(row), entry));
    }
    const entries: number[] = [];
    this.byIdentity.find(digest.readInt32BE(0), (entry) => {
      entries.push(entry);
      return false;
    });
    return entries.toSorted((a, b) => a - b);
  }

  /** Adds to `into` the identity digests of the items last selected in `selection` or later. */
  collectIdentities(into: DigestSet, selection: number): void {
    this.forEachRow(ANY_PHASE, (pack, row) => {
      if (pack.selection(row) >= selection) into.add(pack.view, row * ROW_BYTES + IDENTITY_AT);
    });
  }

  /** The lowest input position of the selection's pending items, or Infinity. */
  firstPendingPosition(): number {
    let first = Infinity;
    this.forEachRow(FLAG.pending, (pack, row, entry) => {
      if (pack.selection(row) >= this.selection)
        first = Math.min(first, pack.position(row) ?? positionOf(this.state(entry)));
    });
    return first;
  }

  /** Sets all pending and failed items aside. No item may be in the new selection yet. */
  beginSelection(selection: number): void {
    const { counts } = this;
    counts.setAside += counts.pending + counts.failed;
    counts.pending = 0;
    counts.failed = 0;
    this.selection = selection;
    this.delayed.clear();
    this.queue = null;
  }

  /** Reserves capacity for `count` items in total. */
  reserve(count: number): void {
    this.byKey.reserve(count);
  }

  /** The item must not already be in the table. */
  add(item: string, state: PackedState): void {
    if (this.growing === null) this.packs.push((this.growing = new Pack()));
    const pack = this.growing;
    const row = pack.add(item, state);
    this.byKey.add(hashOfKey(pack.view, row * ROW_BYTES), this.end - 1);
    this.indexRow(pack, this.end - 1);
    if (pack.isFull) this.endGrowing();
  }

  /**
   * Appends a pack loaded from a file. Its items may already have an older state, in this table or
   * as leased or done items elsewhere, which `removePrevious` must remove.
   *
   * For speed, that call is skipped if there can be no older state: the key's hash is not in this
   * table, and no item in the pack has ever been leased or cancelled.
   */
  restore(pack: Pack, removePrevious: (key: DataView, at: number) => void): void {
    const { byKey } = this;
    const { view, count } = pack;
    this.endGrowing();
    const first = this.end;
    for (let row = 0; row < count; row++) hashes[row] = hashOfKey(view, row * ROW_BYTES);
    // Mark the pack as growing while it is loaded, because `delete` never frees that pack. If the
    // pack lists an item twice, removing the first copy could otherwise leave it empty and free it
    // midway.
    this.packs.push((this.growing = pack));
    const hasStarted = (pack.allFlags & FLAG.started) !== 0;
    for (let row = 0; row < count; row++) {
      const firstRowToCheck = hasStarted ? row : byKey.addWhileNew(hashes, first, row, count);
      for (; row < firstRowToCheck; row++) this.indexRow(pack, first + row);
      if (row === count) break;
      removePrevious(view, row * ROW_BYTES);
      byKey.add(hashes[row] as number, first + row);
      this.indexRow(pack, first + row);
    }
    this.growing = null;
  }

  delete(entry: number): void {
    const pack = this.packOf(entry);
    const row = entry % PACK_ROWS;
    const flags = pack.flags(row);
    const category = this.categoryOf(pack, row);
    this.counts[category] -= 1;
    this.byKey.delete(hashOfKey(pack.view, row * ROW_BYTES), entry);
    if ((flags & FLAG.input) !== 0) this.byIdentity?.delete(pack.identityHash(row), entry);
    if (category === 'pending') this.queue?.delete(entry);
    if ((flags & FLAG.delayed) !== 0) this.delayed.delete(pack.key(row));
    pack.clear(row);
    pack.used -= 1;
    if (pack.used > 0 || pack === this.growing) return;
    this.packs[Math.floor(entry / PACK_ROWS)] = undefined;
    this.decoded.delete(pack);
  }

  /**
   * Takes a snapshot of the rows from `first` onwards, and returns one encoding function per pack.
   */
  capture(first: number): (() => Buffer)[] {
    return this.packs
      .slice(Math.floor(first / PACK_ROWS))
      .flatMap((pack, index) => pack?.capture(index === 0 ? first % PACK_ROWS : 0) ?? []);
  }

  /** Counts a new row, and adds it to the indexes other than `byKey`. */
  private indexRow(pack: Pack, entry: number): void {
    const row = entry % PACK_ROWS;
    const flags = pack.flags(row);
    const category = this.categoryOf(pack, row);
    pack.used += 1;
    // Special-case 'pending', which applies to nearly all rows, because `counts.pending` is faster
    // than `counts[category]`.
    if (category === 'pending') this.counts.pending += 1;
    else this.counts[category] += 1;
    if ((flags & FLAG.input) !== 0) this.byIdentity?.add(pack.identityHash(row), entry);
    if (category !== 'pending') return;
    this.queue?.add(entry);
    if ((flags & FLAG.delayed) !== 0) this.delayed.add(pack.key(row));
  }

  private endGrowing(): void {
    if (this.growing !== null) this.noteDecoded(this.growing);
    this.growing = null;
  }

  private noteDecoded(pack: Pack): void {
    const { decoded } = this;
    if (decoded.add(pack).size <= this.decodedMax) return;
    const [oldest = pack] = decoded;
    decoded.delete(oldest);
    if (!this.pinned.has(oldest)) oldest.shrink();
  }

  private pendingQueue(): PendingQueue {
    const priorityOf = (entry: number): number => this.packOf(entry).priority(entry % PACK_ROWS);
    return (this.queue ??= new PendingQueue(priorityOf, this.entriesIn('pending')));
  }

  private entriesIn(category: PackedCategory): Generator<number> {
    return this.where(
      CATEGORY_FLAGS[category],
      (pack, row) => this.categoryOf(pack, row) === category,
    );
  }

  private forEachRow(flags: number, visit: (pack: Pack, row: number, entry: number) => void): void {
    this.packs.forEach((pack, index) => {
      if (pack === undefined || (pack.allFlags & flags) === 0) return;
      for (let row = 0; row < pack.count; row++)
        if ((pack.flags(row) & flags) !== 0) visit(pack, row, index * PACK_ROWS + row);
    });
  }

  private categoryOf(pack: Pack, row: number): PackedCategory {
    const flags = pack.flags(row);
    if ((flags & FLAG.withdrawn) !== 0) return 'withdrawn';
    if (pack.selection(row) < this.selection) return 'setAside';
    return (flags & FLAG.pending) === 0 ? 'failed' : 'pending';
  }

  private packOf(entry: number): Pack {
    return this.packs[Math.floor(entry / PACK_ROWS)] as Pack;
  }
}
