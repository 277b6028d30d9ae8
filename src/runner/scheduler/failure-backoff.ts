/**
 * The backoff of a master whose commands all fail at once, as when the program is missing on its
 * host. The master tries one item at growing intervals, and leaves the rest to healthier masters.
 *
 * Guarantee: it backs off only while a healthier master exists and takes pending items. If all
 * masters fail alike, or the others take nothing, the items use up their attempts and the job ends.
 * A master in backoff never takes the last attempt that `maxAttempts` allows an item.
 */
import type { Trouble } from '../ledger/claims.ts';

const PAUSE_MS_MIN = 1_000;
const PAUSE_MS_MAX = 60_000;
/** The backoff ends if items are pending and no other master has held one for this long. */
const NEGLECT_MS_MAX = 60_000;

export class FailureBackoff {
  private pauseMs = 0;
  private untilMs = 0;
  /** Since when items have been pending while no other master held any. */
  private neglectedSinceMs: number | null = null;

  /**
   * Call this before each claim. `begins` reports the start of the backoff, and `tries` allows one
   * item.
   */
  update(
    trouble: Trouble | null,
    { nowMs, isPending }: { readonly nowMs: number; readonly isPending: boolean },
  ): 'works' | 'begins' | 'rests' | 'tries' {
    if (trouble === null || trouble.othersWork || !isPending) this.neglectedSinceMs = null;
    else this.neglectedSinceMs ??= nowMs;
    const isNeglected =
      this.neglectedSinceMs !== null && nowMs - this.neglectedSinceMs >= NEGLECT_MS_MAX;
    if (trouble === null || isNeglected) {
      this.pauseMs = 0;
      return 'works';
    }
    if (this.pauseMs > 0) return nowMs < this.untilMs ? 'rests' : 'tries';
    this.pause(nowMs);
    return 'begins';
  }

  /** Doubles the interval. Call this after each trial. */
  pause(nowMs: number): void {
    this.pauseMs = Math.min(PAUSE_MS_MAX, Math.max(PAUSE_MS_MIN, 2 * this.pauseMs));
    this.untilMs = nowMs + this.pauseMs;
  }
}
