/**
 * Estimates a job's remaining time from its recent throughput and its concurrency.
 *
 * The estimate is wrong if the last items take much longer than the earlier ones. Once they are
 * overdue, there is no estimate.
 */
import { durationText } from '../../../base/strings/words.ts';
import type { LedgerCounts } from '../../../base/records/items/item.ts';

/** `done` includes items whose results are committed but not yet published. */
type Counters = Pick<LedgerCounts, 'done' | 'failed' | 'pending' | 'leased' | 'setAside'>;

/**
 * Throughput is measured over at least this many items and this much time, or else over the whole
 * run.
 */
const RECENT_ITEMS = 50;
const RECENT_MS = 60_000;
/** There is no estimate until this many items have finished and this much time has passed. */
const ITEMS_MIN = 3;
const ELAPSED_MS_MIN = 5_000;

interface Sample {
  readonly atMs: number;
  /** The total number of items that had finished by then, counted from the first sample. */
  readonly ended: number;
}

/**
 * The number of items that finished between two samples of the counters. Starting a run also
 * changes the counters, by reopening items and reselecting failed ones. Those changes are not
 * counted.
 */
export const endedBetween = (before: Counters, after: Counters): number => {
  const reselected = Math.max(0, (before.setAside ?? 0) - (after.setAside ?? 0));
  const failed = after.failed - before.failed - reselected;
  return Math.max(0, after.done - before.done) + Math.max(0, failed);
};

export class TimeLeft {
  /** One sample at the start, and one for each change in the number of finished items. */
  readonly #samples: Sample[] = [];
  #latest: Counters | null = null;
  /**
   * How many items run at once, measured as the number of leased items. It is not updated once no
   * items are pending, because workers then become idle.
   */
  #concurrency = 1;
  /** When the last pending item was claimed; null while items are pending. */
  #emptyAtMs: number | null = null;

  note(counters: Counters, nowMs: number): void {
    const ended =
      (this.#samples.at(-1)?.ended ?? 0) + endedBetween(this.#latest ?? counters, counters);
    if (this.#samples.at(-1)?.ended !== ended) this.#samples.push({ atMs: nowMs, ended });
    const [, next] = this.#samples;
    const mayDropOldest =
      next !== undefined && ended - next.ended >= RECENT_ITEMS && nowMs - next.atMs >= RECENT_MS;
    if (mayDropOldest) this.#samples.shift();
    if (counters.pending > 0 || this.#latest === null)
      this.#concurrency = Math.max(1, counters.leased);
    this.#emptyAtMs = counters.pending > 0 ? null : (this.#emptyAtMs ?? nowMs);
    this.#latest = counters;
  }

  /** The recent throughput: `ended` items in the last `ms` milliseconds. */
  recent(nowMs: number): { readonly ended: number; readonly ms: number } {
    const [first] = this.#samples;
    const last = this.#samples.at(-1);
    if (first === undefined || last === undefined) return { ended: 0, ms: 0 };
    return { ended: Math.max(0, last.ended - first.ended), ms: Math.round(nowMs - first.atMs) };
  }

  /** Returns null if there is no estimate. */
  leftMs(nowMs: number): number | null {
    const [first] = this.#samples;
    const last = this.#samples.at(-1);
    if (first === undefined || last === undefined || this.#latest === null) return null;
    const ended = last.ended - first.ended;
    // Until each worker has finished an item, the samples are biased towards quick items.
    if (ended < Math.max(ITEMS_MIN, this.#concurrency) || nowMs - first.atMs < ELAPSED_MS_MIN)
      return null;
    const msPerItem = (last.atMs - first.atMs) / ended;
    const lastClaimAtMs = this.#emptyAtMs ?? last.atMs + this.#latest.pending * msPerItem;
    const leftMs = lastClaimAtMs + this.#concurrency * msPerItem - nowMs;
    return leftMs > 0 ? leftMs : null;
  }
}

/** Longer estimates are rounded more coarsely, to avoid false precision. */
const STEPS = [
  { belowMinutes: 20, minutes: 1 },
  { belowMinutes: 90, minutes: 5 },
  { belowMinutes: 10 * 60, minutes: 30 },
  { belowMinutes: 48 * 60, minutes: 60 },
];

export const formatTimeLeft = (ms: number): string => {
  const minutes = ms / 60_000;
  if (minutes < 1) return 'less than 1 min left';
  const step = STEPS.find(({ belowMinutes }) => minutes < belowMinutes)?.minutes ?? 24 * 60;
  return `about ${durationText(60_000 * step * Math.round(minutes / step))} left`;
};
