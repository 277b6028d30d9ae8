import { HashIndex } from './hash-index.ts';

/**
 * A `DigestSet` answers this many lookups by linear scan before it builds a hash index. Building
 * the index costs about as much as these scans, so it is not worthwhile for fewer lookups.
 */
const LINEAR_SCANS_MAX = 32;

/**
 * A set of digests of input identities (paths or names), compared by their first eight bytes. All
 * `add` calls must precede the first `has`.
 */
export class DigestSet {
  /** Bytes 0 to 3 of each digest. `rests` holds bytes 4 to 7 at the same index. */
  private readonly starts: Int32Array;
  private readonly rests: Int32Array;
  private count = 0;
  private lookups = 0;
  private index: HashIndex | null = null;

  constructor(capacity: number) {
    this.starts = new Int32Array(capacity);
    this.rests = new Int32Array(capacity);
  }

  /** Adds the digest that starts at offset `at` in `view`. */
  add(view: DataView, at: number): void {
    this.starts[this.count] = view.getInt32(at);
    this.rests[this.count++] = view.getInt32(at + 4);
  }

  has(digest: Buffer): boolean {
    const [start, rest] = [digest.readInt32BE(0), digest.readInt32BE(4)];
    if (++this.lookups > LINEAR_SCANS_MAX)
      return this.isIn((this.index ??= this.buildIndex()), start, rest);
    const starts = this.starts.subarray(0, this.count);
    for (let row = starts.indexOf(start); row >= 0; row = starts.indexOf(start, row + 1))
      if (this.rests[row] === rest) return true;
    return false;
  }

  private isIn(index: HashIndex, start: number, rest: number): boolean {
    return index.find(start, (row) => this.rests[row] === rest) >= 0;
  }

  /**
   * Builds the index. Duplicates are skipped, because all unnamed items share one digest and would
   * slow down every lookup.
   */
  private buildIndex(): HashIndex {
    const index = new HashIndex();
    index.reserve(this.count);
    for (let row = 0; row < this.count; row++) {
      const start = this.starts[row] as number;
      if (!this.isIn(index, start, this.rests[row] as number)) index.add(start, row);
    }
    return index;
  }
}
