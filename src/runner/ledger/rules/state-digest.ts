/**
 * Digests for checking whether data derived from a ledger is still valid. They do not change when a
 * run merely reselects the same items. They guard against accidents, not forgery.
 *
 * Each digest is a sum of per-item hashes, which makes it independent of order. That matters
 * because done items are rows in a table (done-table.ts), whose order depends on which ledger files
 * a reader loaded.
 */
import { hash } from 'node:crypto';
import { RECORD_BYTES, STORED_ROW_BYTES } from './done-table.ts';
import type { ShardState } from './ledger.ts';
import { MARK_BYTES } from './row-mark.ts';
import { isSelected } from './selection.ts';

export interface LedgerDigests {
  /** A digest that covers the successful attempts of all done items. */
  readonly attempts: string;
  /** The digest of every item's state, and of whether the item is in the selection. */
  readonly items: string;
}

export interface ShardDigests extends LedgerDigests, Pick<ShardState, 'selection'> {}

/**
 * The offset of a row's mark: the selection number and file metadata that later runs update
 * (row-mark.ts).
 */
const MARK_OFFSET = STORED_ROW_BYTES - MARK_BYTES;
/**
 * Hashed in place of an item's selection number if the item is in the current selection. The real
 * number increases with each run, and would change the digest every time.
 */
const CURRENT_SELECTION = -1;

/** Mixes a 32-bit word into one half of a 64-bit hash. Each half has its own `factor`. */
const mix = (state: number, word: number, factor: number): number => {
  const product = Math.imul(state ^ word, factor);
  return product ^ (product >>> 15);
};
const [LOW_FACTOR, HIGH_FACTOR] = [0x9e37_79b1, 0x85eb_ca6b];

/** A sum of 64-bit hashes, as two halves. */
class Sum {
  low = 0;
  high = 0;

  add(low: number, high: number): void {
    this.low = (this.low + low) | 0;
    this.high = (this.high + high) | 0;
  }
}

const sumsOfDone = ({ items, selection }: ShardState): Record<keyof LedgerDigests, Sum> => {
  const { done } = items;
  const rows = done.capture();
  const row = new DataView(new ArrayBuffer(STORED_ROW_BYTES + RECORD_BYTES));
  const sums = { attempts: new Sum(), items: new Sum() };
  for (let entry = 0; entry < done.count; entry++) {
    // Skip rows that a later result of the same item has superseded, because a reader that loaded
    // an incremental snapshot may not have them.
    if (!done.isNewest(entry)) continue;
    rows.store(entry, row, 0);
    const end = rows.hasRecord(entry) ? row.byteLength : MARK_OFFSET;
    let low = 0;
    let high = 0;
    // Hash the row four bytes at a time, skipping the mark, which changes on reselection.
    for (let at = 0; at < end; at += at + 4 === MARK_OFFSET ? 4 + MARK_BYTES : 4) {
      low = mix(low, row.getInt32(at), LOW_FACTOR);
      high = mix(high, row.getInt32(at), HIGH_FACTOR);
    }
    sums.attempts.add(low, high);
    const rowSelection = done.selection(entry);
    const word = rowSelection >= selection ? CURRENT_SELECTION : rowSelection;
    sums.items.add(mix(low, word, LOW_FACTOR), mix(high, word, HIGH_FACTOR));
  }
  return sums;
};

/** Sums the items that are not done. The shard must have no pending, leased or committing items. */
const sumOfNotDone = ({ items, failed, withdrawn, setAside, selection }: ShardState): Sum => {
  const sum = new Sum();
  for (const index of [failed, withdrawn, setAside])
    for (const item of index) {
      const { selection: lastSelection = 0, ...state } = items.get(item) ?? {};
      const word = isSelected({ selection: lastSelection }, selection)
        ? CURRENT_SELECTION
        : lastSelection;
      const digest = hash('sha256', JSON.stringify([item, word, state]), 'buffer');
      sum.add(digest.readInt32BE(0), digest.readInt32BE(4));
    }
  return sum;
};

/**
 * Combines the sum with the number of done items. An item that is reopened for a rerun keeps its
 * row in the table, so only that number reveals the change.
 */
const attemptsText = ({ items }: ShardState, sum: Sum): string =>
  JSON.stringify([items.size - items.notDone, sum]);

/**
 * Computes a shard's digests. If the shard has unfinished items, the next run will change it
 * anyway, so `items` is simply the digest of its last transaction.
 */
export const shardDigests = (state: ShardState): ShardDigests => {
  const { pending, leased, committing, selection, last } = state;
  const sums = sumsOfDone(state);
  const hasUnfinishedItems = pending.size + leased.size + committing.size > 0;
  return {
    selection,
    attempts: attemptsText(state, sums.attempts),
    items: hasUnfinishedItems ? last : JSON.stringify([sums.items, sumOfNotDone(state)]),
  };
};

const digestOf = (parts: readonly unknown[]): string => hash('sha256', JSON.stringify(parts));

/**
 * Combines the digests of all shards. A new run raises the selection number of each shard
 * separately, so the `items` digest also covers how far each shard's number lags behind the
 * highest.
 */
export const ledgerDigests = (shards: readonly ShardDigests[]): LedgerDigests => {
  const newest = Math.max(...shards.map(({ selection }) => selection));
  return {
    attempts: digestOf(shards.map(({ attempts }) => attempts)),
    items: digestOf(shards.map(({ items, selection }) => [items, newest - selection])),
  };
};

/**
 * Computes only the `attempts` digest of `ledgerDigests`, which is cheaper because no item has to
 * be decoded.
 */
export const attemptsDigest = (states: readonly ShardState[]): string =>
  digestOf(states.map((state) => attemptsText(state, sumsOfDone(state).attempts)));
