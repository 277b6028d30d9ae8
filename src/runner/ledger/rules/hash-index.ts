/**
 * A hash index from 32-bit hashes to row numbers, which allocates no object per row, and helpers
 * for hashing and comparing item keys in binary form.
 */

/** The size of an item's key, which is a SHA-256 digest. */
export const KEY_BYTES = 32;

const SLOTS_MIN = 16;

export const dataViewOf = ({ buffer, byteOffset, byteLength }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, byteLength);

/**
 * Receives an item's key as the bytes of `key` at offset `at`. They are valid only during the call.
 */
export type KeyVisitor = (key: DataView, at: number) => void;

export const keyText = (key: DataView, at: number): string =>
  Buffer.from(key.buffer, key.byteOffset + at, KEY_BYTES).toString('hex');

/** The key that `keyView` converted last, cached because the same item is often looked up again. */
const lastKey = Buffer.alloc(KEY_BYTES);
const lastKeyView = dataViewOf(lastKey);
let lastItem = '';

/** The bytes of an item's key. The next call overwrites them. */
export const keyView = (item: string): DataView => {
  if (item === lastItem) return lastKeyView;
  const written = lastKey.write(item, 'hex');
  if (written < KEY_BYTES) lastKey.fill(0, written);
  lastItem = item;
  return lastKeyView;
};

/**
 * Hashes all 32 bytes, because the first four select the shard and so are not uniform within it.
 */
export const hashOfKey = (view: DataView, at: number): number => {
  let hash = 0;
  for (let offset = 0; offset < KEY_BYTES; offset += 4) {
    hash = Math.imul(hash ^ view.getInt32(at + offset), 0x9e37_79b1);
    hash ^= hash >>> 15;
  }
  return hash;
};

export const isSameKey = (one: DataView, at: number, other: DataView, otherAt: number): boolean => {
  for (let offset = 0; offset < KEY_BYTES; offset += 4)
    if (one.getInt32(at + offset) !== other.getInt32(otherAt + offset)) return false;
  return true;
};

/** Open addressing with linear probing, at most 3/4 full. Several rows may have the same hash. */
export class HashIndex {
  /**
   * Each slot is a pair: the row number plus 1 (0 if empty), then the row's hash. They are adjacent
   * so that one memory access reads both.
   */
  private slots = new Int32Array(2 * SLOTS_MIN);
  private count = 0;

  /** The first row with this hash that passes the test, or -1. */
  find(hash: number, test?: (row: number) => boolean): number {
    const { slots } = this;
    const mask = slots.length - 1;
    for (let at = (hash << 1) & mask; ; at = (at + 2) & mask) {
      const row = (slots[at] as number) - 1;
      if (row < 0 || (slots[at + 1] === hash && test?.(row) !== false)) return row;
    }
  }

  add(hash: number, row: number): void {
    this.reserve(this.count + 1);
    this.put(hash, row);
    this.count += 1;
  }

  /**
   * Bulk insert: adds row `first + n` with hash `hashes[n]` for each n in [`from`, `to`). Stops at
   * the first hash that is already present and returns its n, or else returns `to`. The tight loop
   * lets the CPU overlap cache misses.
   */
  addWhileNew(hashes: Int32Array, first: number, from: number, to: number): number {
    this.reserve(this.count + to - from);
    const { slots } = this;
    const mask = slots.length - 1;
    for (let index = from; index < to; index++) {
      const hash = hashes[index] as number;
      let at = (hash << 1) & mask;
      for (; slots[at] !== 0; at = (at + 2) & mask) if (slots[at + 1] === hash) return index;
      slots[at] = first + index + 1;
      slots[at + 1] = hash;
      this.count += 1;
    }
    return to;
  }

  /** The row must have been added with this hash. */
  delete(hash: number, row: number): void {
    const { slots } = this;
    const mask = slots.length - 1;
    let free = (hash << 1) & mask;
    while (slots[free] !== row + 1 || slots[free + 1] !== hash) free = (free + 2) & mask;
    // Lookups stop at an empty slot, so shift back each following entry whose probe sequence passes
    // through the freed slot.
    for (let at = (free + 2) & mask; slots[at] !== 0; at = (at + 2) & mask) {
      if (((at - ((slots[at + 1] as number) << 1)) & mask) < ((at - free) & mask)) continue;
      slots[free] = slots[at] as number;
      slots[free + 1] = slots[at + 1] as number;
      free = at;
    }
    slots[free] = 0;
    this.count -= 1;
  }

  /** Reserves capacity for `count` rows in total. */
  reserve(count: number): void {
    if (8 * count > 3 * this.slots.length) this.grow(2 ** Math.ceil(Math.log2((8 * count) / 3)));
  }

  private grow(length: number): void {
    const { slots } = this;
    this.slots = new Int32Array(length);
    for (let at = 0; at < slots.length; at += 2)
      if (slots[at] !== 0) this.put(slots[at + 1] as number, (slots[at] as number) - 1);
  }

  private put(hash: number, row: number): void {
    const { slots } = this;
    const mask = slots.length - 1;
    let at = (hash << 1) & mask;
    while (slots[at] !== 0) at = (at + 2) & mask;
    slots[at] = row + 1;
    slots[at + 1] = hash;
  }
}
