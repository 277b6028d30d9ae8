/**
 * Looks up a shard's held (leased or committing) and done items by input identity, that is, by path
 * or name. Each done item is a row of the `DoneTable`. The rows are indexed by a chained hash
 * table, keyed by a prefix of the identity's digest, which takes at most 16 bytes per row.
 */
import { inputIdentityOf } from '../../../base/records/items/item-input.ts';
import type { ItemState } from '../../../base/records/items/item.ts';
import type { DoneTable } from './done-table.ts';

/**
 * The identity under which a held item is indexed. Null for an item that a command or program added
 * (`adopted`), because it is not a listed input.
 */
const heldIdentity = (state: ItemState | undefined): string | null =>
  state === undefined || state.phase === 'done' || state.adopted ? null : inputIdentityOf(state);

export class IdentityIndex {
  private readonly rows: DoneTable;
  private readonly held = new Map<string, readonly string[]>();
  /**
   * The hash chains: `last` holds each chain's newest row, and `previous` each row's predecessor.
   * Values are the row number plus 1, or 0 for none.
   */
  private last = new Uint32Array(2);
  private previous = new Uint32Array(1);
  private indexedRows = 0;

  constructor(rows: DoneTable, held: ReadonlyMap<string, ItemState>) {
    this.rows = rows;
    for (const [item, state] of held) this.replace(item, undefined, state);
  }

  /** Call this for every change of a held item. */
  replace(item: string, before: ItemState | undefined, after: ItemState | undefined): void {
    const [from, to] = [heldIdentity(before), heldIdentity(after)];
    if (from === to) return;
    if (to !== null) this.held.set(to, [...this.heldKeys(to), item]);
    if (from === null) return;
    const others = this.heldKeys(from).filter((key) => key !== item);
    if (others.length === 0) this.held.delete(from);
    else this.held.set(from, others);
  }

  /** The keys of the held items with this identity. */
  heldKeys(identity: string): readonly string[] {
    return this.held.get(identity) ?? [];
  }

  /** The items whose newest row has this identity digest. */
  doneKeys(digest: Buffer): string[] {
    this.indexNewRows();
    const keys: string[] = [];
    for (let link = this.last[this.chainOf(digest.readUInt32BE(0))] ?? 0; link > 0;) {
      const entry = link - 1;
      link = this.previous[entry] ?? 0;
      if (this.rows.hasIdentity(entry, digest) && this.rows.isNewest(entry))
        keys.push(this.rows.key(entry));
    }
    return keys;
  }

  private indexNewRows(): void {
    const { count } = this.rows;
    if (count > this.previous.length) {
      this.last = new Uint32Array(2 * count);
      this.previous = new Uint32Array(2 * count);
      this.indexedRows = 0;
    }
    for (; this.indexedRows < count; this.indexedRows++) {
      const chain = this.chainOf(this.rows.identityHash(this.indexedRows));
      this.previous[this.indexedRows] = this.last[chain] ?? 0;
      this.last[chain] = this.indexedRows + 1;
    }
  }

  /**
   * Chain 0 is reserved for the many rows without an identity, so that they do not slow down
   * lookups.
   */
  private chainOf(hash: number): number {
    return hash === 0 ? 0 : 1 + (hash % (this.last.length - 1));
  }
}
