/**
 * Spreads a small number of items evenly over the masters [P-195]. While the job has fewer
 * unfinished items than workers, each master claims only its share: the number of items divided by
 * the number of masters.
 *
 * The other masters may never claim the rest, because they may have fewer workers, or be
 * unresponsive or leaving. The limit is therefore lifted after a short wait.
 */
import type { Clock } from '../../base/ports/clock.ts';

const WAIT_MS_MAX = 2_000;
/** The wait is at most this fraction of a command's usual duration. */
const WAIT_SHARE = 1 / 8;
/** Shorter waits are skipped, because no other master could claim an item in that time. */
const WAIT_MS_MIN = 250;

export interface FairShareContext {
  readonly clock: Pick<Clock, 'now'>;
  readonly workers: number;
  /** The number of masters in the view. */
  readonly masters: () => number;
  /** The number of pending and leased items that this master knows of. */
  readonly open: () => number;
  /** The usual duration of a command; null until one has ended. */
  readonly commandMs: () => number | null;
}

export class FairShare {
  private readonly context: FairShareContext;
  /** When this master started leaving items to the others, and its largest share since then. */
  private wait: { readonly sinceMs: number; readonly share: number } | null = null;
  /** True while a worker is idle because the items are left to other masters. */
  isWaiting = false;

  constructor(context: FairShareContext) {
    this.context = context;
  }

  /** How many of the `wanted` leases a master that holds `held` may claim now. */
  allow(wanted: number, held: number): number {
    const { clock, workers, masters, open, commandMs } = this.context;
    const waitMs = Math.min(WAIT_MS_MAX, (commandMs() ?? Infinity) * WAIT_SHARE);
    const applies = masters() > 1 && waitMs >= WAIT_MS_MIN;
    const share = applies ? Math.max(1, Math.ceil(open() / masters())) : Infinity;
    this.isWaiting = false;
    if (share >= workers) {
      this.wait = null;
      return wanted;
    }
    const now = clock.now();
    if (this.wait !== null && now - this.wait.sinceMs >= waitMs) return wanted;
    if (held < share) return Math.min(wanted, share - held);
    // Restart the wait if the share grows. That happens when this master learns of further items
    // from the other masters' reports.
    if (this.wait === null || share > this.wait.share) this.wait = { sinceMs: now, share };
    this.isWaiting = true;
    return 0;
  }

  /**
   * Call this when no item is left to claim. It restores the limit, so that items added later are
   * also spread evenly.
   */
  reset(): void {
    this.wait = null;
    this.isWaiting = false;
  }
}
