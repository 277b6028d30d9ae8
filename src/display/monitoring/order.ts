/**
 * `--keep-order`: holds ended items back and passes them on in the order of the inputs. Each master
 * reports its first open position, so that an item that will never come (it ended in an earlier
 * run, or was refused) is not waited for.
 */
export class InOrder<T> {
  private readonly held = new Map<number, T>();
  private next = 1;
  /**
   * The last two positions that each master reported. The earlier one counts too, because another
   * master's item may still be in transit.
   */
  private readonly open: { latest: number; before: number }[];
  private readonly pass: (value: T) => void;

  constructor(masters: number, pass: (value: T) => void) {
    this.open = Array.from({ length: masters }, () => ({ latest: 0, before: 0 }));
    this.pass = pass;
  }

  /** An item without a position is passed on at once. */
  add(position: number | null, value: T): void {
    if (position === null || position < this.next || this.held.has(position)) {
      this.pass(value);
      return;
    }
    this.held.set(position, value);
    this.follow();
  }

  /** The master sends no more items. */
  onMasterEnd(master: number): void {
    this.setFirstOpen(master, Infinity);
    this.setFirstOpen(master, Infinity);
  }

  /** The master has no open item before `position`. Infinity means that it has none at all. */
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
    this.follow();
  }

  /** Passes on everything that is still held. */
  end(): void {
    for (const position of [...this.held.keys()].toSorted((a, b) => a - b)) this.release(position);
  }

  private follow(): void {
    while (this.held.has(this.next)) this.release(this.next++);
  }

  private release(position: number): void {
    const value = this.held.get(position);
    this.held.delete(position);
    if (value !== undefined) this.pass(value);
  }
}
