/** Finds row numbers by a hash of 32 bits, without an object for each row. */
export const KEY_BYTES = 32;

const SLOTS_MIN = 16;

export const viewOf = ({ buffer, byteOffset, byteLength }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, byteLength);

const wanted = Buffer.alloc(KEY_BYTES);
const wantedView = viewOf(wanted);
let wantedItem = '';

/** The bytes of an item's key. The next call overwrites them. */
export const keyView = (item: string): DataView => {
  if (item !== wantedItem) wanted.fill(0, wanted.write(item, 'hex'));
  wantedItem = item;
  return wantedView;
};

/** Hashes all 32 bytes, because the first four select the shard and so are not uniform within it. */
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
  /** For each slot, 1 + a row number, or 0. */
  private rows = new Int32Array(SLOTS_MIN);
  private hashes = new Int32Array(SLOTS_MIN);
  private count = 0;

  get bytes(): number {
    return this.rows.byteLength + this.hashes.byteLength;
  }

  /** The first row with this hash that passes the test, or -1. */
  find(hash: number, test: (row: number) => boolean): number {
    const { rows, hashes } = this;
    const mask = rows.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const row = (rows[slot] as number) - 1;
      if (row < 0 || (hashes[slot] === hash && test(row))) return row;
    }
  }

  add(hash: number, row: number): void {
    this.reserve(this.count + 1);
    this.put(hash, row);
    this.count += 1;
  }

  /** The row must have been added with this hash. */
  delete(hash: number, row: number): void {
    const { rows, hashes } = this;
    const mask = rows.length - 1;
    let free = hash & mask;
    while (rows[free] !== row + 1) free = (free + 1) & mask;
    // A search stops at a free slot, so each later row that had to pass this slot moves up.
    for (let slot = (free + 1) & mask; rows[slot] !== 0; slot = (slot + 1) & mask) {
      if (((slot - (hashes[slot] as number)) & mask) < ((slot - free) & mask)) continue;
      rows[free] = rows[slot] as number;
      hashes[free] = hashes[slot] as number;
      free = slot;
    }
    rows[free] = 0;
    this.count -= 1;
  }

  /** Makes room for `count` rows in all. */
  reserve(count: number): void {
    const { rows, hashes } = this;
    if (4 * count <= 3 * rows.length) return;
    const slots = 2 ** Math.ceil(Math.log2((4 * count) / 3));
    this.rows = new Int32Array(slots);
    this.hashes = new Int32Array(slots);
    for (let slot = 0; slot < rows.length; slot++)
      if (rows[slot] !== 0) this.put(hashes[slot] as number, (rows[slot] as number) - 1);
  }

  private put(hash: number, row: number): void {
    const { rows, hashes } = this;
    const mask = rows.length - 1;
    let slot = hash & mask;
    while (rows[slot] !== 0) slot = (slot + 1) & mask;
    rows[slot] = row + 1;
    hashes[slot] = hash;
  }
}
