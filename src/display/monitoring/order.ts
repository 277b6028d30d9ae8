/**
 * Implements `--keep-order`: buffers finished items and emits them in input order.
 *
 * Some positions never arrive, because the item finished in an earlier run or its input was
 * rejected. To avoid waiting for them forever, each master periodically reports the position of the
 * first item that it knows to be unfinished, and missing positions before that one are skipped.
 */
export class InOrder<T> {
  /** The items that are waiting for their turn, by position. */
  private readonly held = new Map<number, T>();
  /** The position to emit next. Positions start at 1. */
  private next = 1;
  /**
   * The last two "first unfinished" positions that each master reported. The lower one is used,
   * which delays skipping by one report. Otherwise, an item could be skipped because master A
   * already sees it as finished, while its output is still on the way from master B.
   */
  private readonly firstUnfinished: { latest: number; before: number }[];
  private readonly emit: (value: T) => void;

  constructor(masters: number, emit: (value: T) => void) {
    this.firstUnfinished = Array.from({ length: masters }, () => ({ latest: 0, before: 0 }));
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

  /**
   * Records that the master will send no more items, by overwriting both of its last two reports.
   */
  onMasterEnd(master: number): void {
    this.setFirstUnfinished(master, Infinity);
    this.setFirstUnfinished(master, Infinity);
  }

  /**
   * Records that the master has no unfinished item before `position`. Infinity means that it has
   * none at all.
   */
  setFirstUnfinished(master: number, position: number): void {
    const reported = this.firstUnfinished[master];
    if (reported === undefined) return;
    reported.before = reported.latest;
    reported.latest = position;
    const skipTo = Math.min(
      ...this.firstUnfinished.map(({ latest, before }) => Math.min(latest, before)),
    );
    if (skipTo <= this.next) return;
    for (const each of [...this.held.keys()].toSorted((a, b) => a - b))
      if (each < skipTo) this.release(each);
    this.next = skipTo;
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
