/**
 * The in-memory table of one shard's items. An item's representation depends on its phase:
 *
 * - Leased or committing ("held"): a plain object, because there are few.
 * - Pending, failed or withdrawn: a row in a compressed block, or pack (packed-table.ts).
 * - Done: a row in the done table (done-table.ts).
 *
 * An item that is rerun keeps its old done row, but its newer state takes precedence.
 *
 * An item's identity is the path or name of its input. An adopted item was added by a command or
 * program rather than listed as an input. `entry` is a row number in the packed or done table.
 */
import { inputIdentityOf } from '../../../base/records/items/item-input.ts';
import { nameDigest } from '../../../base/records/items/item-key.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import type { DoneRows } from '../../../base/records/legacy/snapshot-rows.ts';
import type { DigestSet } from './digest-set.ts';
import { DoneTable, RECORD_BYTES, STORED_ROW_BYTES } from './done-table.ts';
import {
  HashIndex,
  hashOfKey,
  keyText,
  keyView,
  dataViewOf,
  type KeyVisitor,
} from './hash-index.ts';
import { IdentityIndex } from './identity-index.ts';
import { ANY_PHASE, FLAG, type Pack, type PackedState } from './pack.ts';
import { PackedTable, type PackedCategory, type RowTest } from './packed-table.ts';
import { writeMark } from './row-mark.ts';
import { withSelection, isSelected } from './selection.ts';

/**
 * A sentinel identity digest for done items that a program added. No real input has this digest,
 * because input names cannot contain NUL.
 */
const ADDED_BY_PROGRAM = nameDigest('\0brought');
const NO_IDENTITY = nameDigest(null);
const HASHES_WITHOUT_IDENTITY = [0, ADDED_BY_PROGRAM.readUInt32BE(0)];

/**
 * The state of a done item, with defaults for the fields that a row does not store. `record` is the
 * digest of its result record, or ''. `revision` is the version of the command that it ran, which
 * the state calls `round`.
 */
export const doneState = (token: number, record: string, revision = 0): ItemState => ({
  phase: 'done',
  name: null,
  bytes: 0,
  parent: null,
  adopted: false,
  grants: token,
  attempts: 0,
  owner: '',
  record,
  reason: '',
  ...(revision === 0 ? {} : { round: revision }),
});

/** The keys of the items in one phase. */
export interface ItemIndex extends Iterable<string> {
  readonly size: number;
  has(item: string): boolean;
}

/** The changes to a table since `trackChanges` was called. */
export interface TableChanges {
  /** The first packed row that was added since then. */
  readonly firstRow: number;
  /** The held and done items that have changed, in the order of their last change. */
  readonly others: Set<string>;
}

type Entries = Generator<[string, ItemState]>;

/** All items of a shard, with an interface like that of a Map. */
export class ItemTable {
  readonly packed: PackedTable;
  readonly done = new DoneTable();
  readonly leased = new Set<string>();
  readonly committing = new Set<string>();
  private readonly held = new Map<string, ItemState>();
  /**
   * The hashes of the held items' keys. When a snapshot is loaded, keys arrive as bytes, and
   * checking this first avoids converting most of them to strings for a lookup in `held`. The index
   * serves only as a set, so all its row numbers are 0.
   */
  private readonly heldHashes = new HashIndex();
  /** The number of held and packed items that also have a done row, because they are run again. */
  private reopenedCount = 0;
  /** The index for `keysOf`. Built on first use, because only a scan of input files needs it. */
  private identities: IdentityIndex | null = null;
  private changes: TableChanges | null = null;

  /**
   * `shards` is the job's number of shards. Each shard's table gets an equal share of the cache of
   * decompressed packs.
   */
  constructor(shards = 1) {
    this.packed = new PackedTable(shards);
  }

  get size(): number {
    return this.notDone + this.done.items - this.reopenedCount;
  }

  get notDone(): number {
    return this.held.size + this.packed.size;
  }

  /** Whether any previously done item has been reopened for a rerun. */
  get hasReopened(): boolean {
    return this.reopenedCount > 0;
  }

  /** A live view of the keys of the packed items in one category. */
  index(category: PackedCategory): ItemIndex {
    const { packed } = this;
    return {
      get size() {
        return packed.counts[category];
      },
      has: (item) => packed.isIn(category, item),
      [Symbol.iterator]: () => packed.keysIn(category),
    };
  }

  has(item: string): boolean {
    return this.isNotDone(item) || this.done.find(item) >= 0;
  }

  get(item: string): ItemState | undefined {
    const state = this.getUnlessDone(item);
    if (state !== undefined) return state;
    const entry = this.done.find(item);
    return entry < 0 ? undefined : this.doneAt(entry);
  }

  /**
   * Whether the item may be adopted, as with `--feedback`, in which case the job may hold the only
   * copy of its input. A done row has no `adopted` flag, so this is true for every done item
   * without a named input.
   */
  mayBeAdopted(item: string): boolean {
    const state = this.getUnlessDone(item);
    if (state !== undefined) return state.adopted;
    const entry = this.done.find(item);
    const digests = [NO_IDENTITY, ADDED_BY_PROGRAM];
    return entry >= 0 && digests.some((digest) => this.done.hasIdentity(entry, digest));
  }

  /**
   * Whether the item with this key belongs to the input with this identity, as opposed to another
   * input with the same content. Items that have no identity to compare, such as adopted ones,
   * always match.
   */
  isNamed(item: string, identity: string | null): boolean {
    const state = this.getUnlessDone(item);
    if (state !== undefined) return state.adopted || inputIdentityOf(state) === identity;
    const entry = this.done.find(item);
    if (entry < 0) return false;
    const digests = [nameDigest(identity), NO_IDENTITY, ADDED_BY_PROGRAM];
    return digests.some((digest) => this.done.hasIdentity(entry, digest));
  }

  /**
   * The keys of all items whose input has this identity (path or name). `digest` is the digest of
   * `identity`.
   */
  keysOf(identity: string, digest: Buffer): string[] {
    this.identities ??= new IdentityIndex(this.done, this.held);
    const packed = this.packed
      .withIdentity(digest)
      .filter((entry) => inputIdentityOf(this.packed.state(entry)) === identity)
      .map((entry) => this.packed.key(entry));
    const done = this.identities.doneKeys(digest).filter((item) => !this.isNotDone(item));
    return [...packed, ...this.identities.heldKeys(identity), ...done];
  }

  /**
   * Whether the item is done and its row records exactly this identity, as opposed to merely the
   * same content.
   */
  isDoneAs(item: string, identity: string | null): boolean {
    const entry = this.doneRow(item);
    return entry >= 0 && this.done.hasIdentity(entry, nameDigest(identity));
  }

  /**
   * Whether a done item might have one of these identity digests. A row without an identity counts
   * as a possible match.
   */
  mayHaveDone(digests: readonly Buffer[]): boolean {
    const hashes = new Set([
      ...HASHES_WITHOUT_IDENTITY,
      ...digests.map((it) => it.readUInt32BE(0)),
    ]);
    for (let entry = 0; entry < this.done.count; entry++)
      if (hashes.has(this.done.identityHash(entry))) return true;
    return false;
  }

  /** Adds the identity digests of all items in this selection or a later one. */
  collectIdentities(into: DigestSet, selection: number): void {
    for (const state of this.held.values())
      if (isSelected(state, selection)) into.add(dataViewOf(nameDigest(inputIdentityOf(state))), 0);
    this.packed.collectIdentities(into, selection);
    this.done.collectIdentities(into, selection);
  }

  /**
   * The items that a program added. Done items from job format 1 are included too, because that
   * format did not store the identity digest that would distinguish them from listed inputs.
   */
  *addedByPrograms(): Entries {
    for (const [item, state] of this.held)
      if (state.adopted && state.parent === null) yield [item, state];
    yield* this.packedWhere(FLAG.fromProgram);
    const { done } = this;
    yield* this.doneWhere(
      (entry) =>
        done.hasIdentity(entry, ADDED_BY_PROGRAM) ||
        (done.hasIdentity(entry, NO_IDENTITY) && done.selection(entry) === 0),
    );
  }

  /**
   * Visits the items last selected in `selection`, except withdrawn ones, without decoding them.
   */
  visitSelection(selection: number, visit: KeyVisitor): void {
    const { done } = this;
    for (const [item, state] of this.held)
      if (state.selection === selection) visit(keyView(item), 0);
    this.packed.visitSelection(selection, visit);
    for (let entry = 0; entry < done.count; entry++)
      if (done.selection(entry) === selection && this.isCurrentRow(entry))
        done.visitKey(entry, visit);
  }

  keysInSelection(selection: number): string[] {
    const keys: string[] = [];
    this.visitSelection(selection, (key, at) => keys.push(keyText(key, at)));
    return keys;
  }

  /** The failed items, including those that are set aside. */
  failures(): Entries {
    return this.packedWhere(FLAG.failed);
  }

  /** The item's state when it was last done, but with its current selection number. */
  lastResult(item: string): ItemState | undefined {
    const entry = this.done.find(item);
    if (entry < 0) return undefined;
    const { token, record, revision } = this.done.completionAt(entry);
    return withSelection(doneState(token, record, revision), this.selectionOf(item));
  }

  /**
   * The previous result of an item that is waiting to be rerun, if that result is still intact
   * (retained.ts). Undefined for a leased item, whose new command may already be overwriting the
   * output.
   */
  retainedResult(item: string): ItemState | undefined {
    const entry = this.hasReopened ? this.packed.find(item) : -1;
    const result = entry < 0 ? undefined : this.lastResult(item);
    return result !== undefined && this.packed.state(entry).retains === true ? result : undefined;
  }

  /** Yields each item that has a `retainedResult`, together with that result. */
  *retained(): Entries {
    for (const entry of this.hasReopened ? this.packed.where(FLAG.started) : []) {
      const item = this.packed.key(entry);
      const result = this.retainedResult(item);
      if (result !== undefined) yield [item, result];
    }
  }

  /** The items that were leased or cancelled at least once. */
  *started(): Entries {
    yield* this.held;
    yield* this.packedWhere(FLAG.started);
    yield* this.doneWhere();
  }

  *[Symbol.iterator](): Entries {
    yield* this.held;
    yield* this.packedWhere(ANY_PHASE);
    yield* this.doneWhere();
  }

  /** Decodes only the rows that have one of these flags and pass the test. */
  *packedWhere(flags: number, test?: RowTest): Entries {
    const { packed } = this;
    for (const entry of packed.where(flags, test)) yield [packed.key(entry), packed.state(entry)];
  }

  /** The done items whose rows pass the test. */
  *doneWhere(test?: (entry: number) => boolean): Entries {
    for (let entry = 0; entry < this.done.count; entry++)
      if (test?.(entry) !== false && this.isCurrentRow(entry))
        yield [this.done.key(entry), this.doneAt(entry)];
  }

  /** Whether this done row represents its item's current state. */
  isCurrentRow(entry: number): boolean {
    const { done, reopenedCount } = this;
    return done.isNewest(entry) && (reopenedCount === 0 || !this.isNotDone(done.key(entry)));
  }

  /** The row of an item that is done, or -1. */
  doneRow(item: string): number {
    return this.reopenedCount > 0 && this.isNotDone(item) ? -1 : this.done.find(item);
  }

  /** Returns the item's selection number without decoding its pack. */
  selectionOf(item: string): number {
    const entry = this.packed.find(item);
    return entry < 0 ? (this.get(item)?.selection ?? 0) : this.packed.selectionAt(entry);
  }

  set(item: string, state: ItemState): void {
    const { phase } = state;
    this.removePrevious(keyView(item), 0, phase === 'done');
    if (phase !== 'done' && phase !== 'leased' && phase !== 'committing')
      return this.packed.add(item, state as PackedState);
    this.changes?.others.delete(item);
    this.changes?.others.add(item);
    if (phase === 'done') return this.setDone(item, state);
    this.held.set(item, state);
    this[phase].add(item);
    this.heldHashes.add(hashOfKey(keyView(item), 0), 0);
    this.identities?.replace(item, undefined, state);
  }

  /** Like `set` for each item of a pack from a file. */
  restorePack(pack: Pack): void {
    this.packed.restore(pack, (key, at) => this.removePrevious(key, at, false));
  }

  /** Like `set` for each of these stored rows, which must be complete. */
  restoreDone({ rows, hasRecords }: DoneRows & { readonly rows: Buffer }): void {
    const view = dataViewOf(rows);
    const rowBytes = STORED_ROW_BYTES + (hasRecords ? RECORD_BYTES : 0);
    for (let at = 0; at < rows.length; at += rowBytes) {
      if (this.notDone > 0) this.removePrevious(view, at, true);
      this.done.restore(view, at, hasRecords);
    }
  }

  /** Starts tracking changes. The returned object is updated until the next call. */
  trackChanges(): TableChanges {
    return (this.changes = { firstRow: this.packed.end, others: new Set() });
  }

  /**
   * Removes the held or packed state of an item that is about to get a new one, and updates
   * `reopenedCount`. The item's key is at offset `at` in `key`.
   */
  private removePrevious(key: DataView, at: number, becomesDone: boolean): void {
    const entry = this.packed.findKey(key, at);
    if (entry >= 0) this.packed.delete(entry);
    const wasNotDone = entry >= 0 || this.deleteHeld(key, at);
    if (wasNotDone === becomesDone && this.done.findKey(key, at) >= 0)
      this.reopenedCount += becomesDone ? -1 : 1;
  }

  private deleteHeld(key: DataView, at: number): boolean {
    const hash = hashOfKey(key, at);
    if (this.heldHashes.find(hash) < 0) return false;
    const item = keyText(key, at);
    const state = this.held.get(item);
    if (state === undefined) return false;
    for (const index of [this.held, this.leased, this.committing]) index.delete(item);
    this.heldHashes.delete(hash, 0);
    this.identities?.replace(item, state, undefined);
    return true;
  }

  private setDone(item: string, state: ItemState): void {
    const record = state.record === '' ? null : Buffer.from(state.record, 'hex');
    const { grants: token, round: revision = 0 } = state;
    const isFromProgram = state.adopted && state.parent === null;
    const name = isFromProgram
      ? ADDED_BY_PROGRAM
      : nameDigest(state.adopted ? null : inputIdentityOf(state));
    this.done.add({ id: Buffer.from(item, 'hex'), token, record, revision, name });
    writeMark(this.done.mark(this.done.find(item)), state);
  }

  private isNotDone(item: string): boolean {
    return this.held.has(item) || this.packed.find(item) >= 0;
  }

  private getUnlessDone(item: string): ItemState | undefined {
    const held = this.held.get(item);
    if (held !== undefined) return held;
    const entry = this.packed.find(item);
    return entry < 0 ? undefined : this.packed.state(entry);
  }

  private doneAt(entry: number): ItemState {
    const { token, record, revision } = this.done.completionAt(entry);
    const selection = this.done.selection(entry);
    const state = doneState(token, record, revision);
    return selection === 0 ? state : Object.assign(state, { selection });
  }
}
