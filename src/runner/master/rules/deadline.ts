/**
 * Decides when a master with a time limit stops starting items, and when it kills running ones.
 *
 * Item durations are only estimated. An item that is still running at the deadline is killed, and
 * runs again later.
 */

/**
 * The end of the time limit is reserved for killing commands, syncing results and leaving. The
 * reserve is a twentieth of the limit, clamped between `RESERVE_MS_MIN` and `RESERVE_MS_MAX`, and
 * never more than half of the limit.
 */
const RESERVE_DIVISOR = 20;
const RESERVE_MS_MIN = 5_000;
const RESERVE_MS_MAX = 60_000;

export const reserveMs = (totalMs: number): number =>
  Math.min(totalMs / 2, RESERVE_MS_MAX, Math.max(RESERVE_MS_MIN, totalMs / RESERVE_DIVISOR));

/** The kill grace period must leave at least this fraction of the time for work. */
const WORK_SHARE_MIN = 0.2;

/**
 * The delay between TERM and KILL under a time limit: `graceMs` if it fits, and otherwise half of
 * the usable time.
 */
export const graceWithin = (totalMs: number, graceMs: number): number => {
  const usableMs = totalMs - reserveMs(totalMs);
  return graceMs <= (1 - WORK_SHARE_MIN) * usableMs ? graceMs : Math.floor(usableMs / 2);
};

/** Even an immediate stop gives an exploration this long to finish measuring coverage. */
const MEASURING_MS = 5_000;
/**
 * This fraction of the reserved time is set aside for storing the measured children and exiting.
 */
const LEAVING_SHARE = 0.25;

/**
 * How long an exploration may keep measuring children after it starts killing its commands. `limit`
 * holds the master's total and remaining time.
 */
export const measuringMs = (
  graceMs: number,
  limit: { readonly totalMs: number; readonly leftMs: number } | null,
): number => {
  const usualMs = graceMs + MEASURING_MS;
  if (limit === null) return usualMs;
  const reserve = reserveMs(limit.totalMs);
  // Near the time limit, measuring may use the remaining time, except for the part needed to exit.
  // The test for being near the limit is generous, because another master that started slightly
  // earlier may reach its own limit first and stop this one.
  const isNearLimit = limit.leftMs <= reserve + usualMs;
  return isNearLimit ? Math.max(0, limit.leftMs - LEAVING_SHARE * reserve) : usualMs;
};

/** Number of recent durations on which the estimate is based. */
const RECENT_MAX = 64;
/** The estimate is 1.5 times the 90th percentile. */
const SLOWEST_FRACTION = 0.1;
const SAFETY_FACTOR = 1.5;

/** Estimates how long the next item may take, in milliseconds. */
export class DurationEstimate {
  readonly #limitMs: number;
  readonly #recent: number[] = [];

  /**
   * The command timeout serves as the initial estimate and as its upper bound. It is ignored unless
   * it is shorter than the available time, `workMs`, because otherwise no item would ever start.
   */
  constructor({ timeoutMs, workMs }: { readonly timeoutMs: number; readonly workMs: number }) {
    this.#limitMs = timeoutMs < workMs ? timeoutMs : 0;
  }

  note(durationMs: number): void {
    this.#recent.push(durationMs);
    if (this.#recent.length > RECENT_MAX) this.#recent.shift();
  }

  get ms(): number {
    if (this.#recent.length === 0) return this.#limitMs;
    const slowestFirst = this.#recent.toSorted((a, b) => b - a);
    const ms =
      SAFETY_FACTOR * (slowestFirst[Math.floor(SLOWEST_FRACTION * slowestFirst.length)] ?? 0);
    return this.#limitMs > 0 ? Math.min(ms, this.#limitMs) : ms;
  }
}
