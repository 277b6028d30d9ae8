/**
 * Implements `--keep-order`: buffers finished items and emits them in input order. Each master
 * reports the position of its first unfinished item. This avoids waiting for an item that will
 * never arrive, because it finished in an earlier run or was rejected.
 */
export class InOrder<T> {
  private readonly held = new Map<number, T>();
  private next = 1;
  /**
   * The last two positions that each master reported. The lower one is used, because the latest
   * report may already count an item that another master has finished but not yet delivered to this
   * process.
   */
  private readonly open: { latest: number; before: number }[];
  private readonly emit: (value: T) => void;

  constructor(masters: number, emit: (value: T) => void) {
    this.open = Array.from({ length: masters }, () => ({ latest: 0, before: 0 }));
    this.emit = emit;
  }

  /** An item without a position is emitted immediately. */
  add(position: number | null, value: T): void {
    if (position === null || position < this.next || this.held.has(position)) {
      this.emit(value);
      return;
    }
    this.held.set(position, value);
    this.emitConsecutive();
  }

  /** Records that the master will send no more items. */
  onMasterEnd(master: number): void {
    this.setFirstOpen(master, Infinity);
    this.setFirstOpen(master, Infinity);
  }

  /**
   * Records that the master has no unfinished item before `position`. Infinity means that it has
   * none at all.
   */
  setFirstOpen(master: number, position: number): void {
    const reported = this.open[master];
    if (reported === undefined) return;
    reported.before = reported.latest;
    reported.latest = position;
    const settled = Math.min(...this.open.map(({ latest, before }) => Math.min(latest, before)));
    if (settled <= this.next) return;
    for (const each of [...this.held.keys()].toSorted((a, b) => a - b))
      if (each < settled) this.release(each);
    this.next = settled;
    this.emitConsecutive();
  }

  /** Emits all items that are still buffered. */
  end(): void {
    for (const position of [...this.held.keys()].toSorted((a, b) => a - b)) this.release(position);
  }

  private emitConsecutive(): void {
    while (this.held.has(this.next)) this.release(this.next++);
  }

  private release(position: number): void {
    const value = this.held.get(position);
    this.held.delete(position);
    if (value !== undefined) this.emit(value);
  }
}
