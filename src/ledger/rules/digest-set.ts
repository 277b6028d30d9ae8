import { HashIndex } from './hash-index.ts';

/** A set of identity digests, of which the first eight bytes count. */
export class DigestSet {
  /** The first four bytes are the hash in the index, and the next four are in `rests`. */
  private readonly index = new HashIndex();
  private readonly rests: Int32Array;
  private count = 0;

  constructor(capacity: number) {
    this.rests = new Int32Array(capacity);
    this.index.reserve(capacity);
  }

  add(view: DataView, at: number): void {
    if (this.has(view, at)) return;
    this.rests[this.count] = view.getInt32(at + 4);
    this.index.add(view.getInt32(at), this.count++);
  }

  has(view: DataView, at: number): boolean {
    const rest = view.getInt32(at + 4);
    return this.index.find(view.getInt32(at), (row) => this.rests[row] === rest) >= 0;
  }
}
