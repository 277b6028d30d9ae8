/**
 * Backs off a master whose commands all fail quickly, as when the program is missing on its host.
 * The master tries single items at growing intervals, and leaves the rest to healthier masters.
 *
 * Guarantee: it backs off only while a healthier master exists and is claiming items. If all
 * masters fail alike, or the others claim nothing, the items use up their attempts and the job
 * ends. A master in backoff never uses an item's last attempt.
 */
import type { Trouble } from '../ledger/claims.ts';
import { doublingPauses } from '../../base/async/waiting.ts';

const PAUSE_MS_MIN = 1_000;
const PAUSE_MS_MAX = 60_000;
/** The backoff ends if items are pending and no other master has held one for this long. */
const NEGLECT_MS_MAX = 60_000;

export class FailureBackoff {
  /** Generates the growing intervals between trials. Null while this master is not backing off. */
  private nextPauseMs: (() => number) | null = null;
  private nextTrialAtMs = 0;
  /** The start of the current period in which items are pending but no other master holds any. */
  private neglectedSinceMs: number | null = null;

  /**
   * Call this before each claim. `trouble` is null unless this master's commands all fail quickly
   * while another master is healthy. `isPending` means that the job has unclaimed items.
   *
   * Returns 'works' if there is no backoff, 'begins' when it starts, 'rests' while waiting, and
   * 'tries' when one trial item is allowed.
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
      this.nextPauseMs = null;
      return 'works';
    }
    if (this.nextPauseMs !== null) return nowMs < this.nextTrialAtMs ? 'rests' : 'tries';
    this.pause(nowMs);
    return 'begins';
  }

  /** Doubles the interval. Call this after each trial. */
  pause(nowMs: number): void {
    this.nextPauseMs ??= doublingPauses(PAUSE_MS_MIN, PAUSE_MS_MAX);
    this.nextTrialAtMs = nowMs + this.nextPauseMs();
  }
}
