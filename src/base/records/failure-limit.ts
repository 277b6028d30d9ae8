/** Decides when enough items have failed permanently that the job must stop. */
import type { LedgerCounts } from './items/item.ts';

/** A number of items, or a percentage of the finished items. */
export type MaxFailures = { readonly count: number } | { readonly percent: number };

/** A percentage applies only after this many items have finished. */
const ENDED_MIN = 20;

type Ended = Pick<LedgerCounts, 'done' | 'failed' | 'failedBefore'>;

export class FailureLimit {
  private readonly limit: MaxFailures;
  /**
   * The baseline that is subtracted from the job's counts, so that only this run's items count: the
   * numbers of items that were already done or failed. It is lowered when such items become pending
   * again for a rerun.
   */
  private before: Ended | null = null;

  constructor(limit: MaxFailures) {
    this.limit = limit;
  }

  get isPercentage(): boolean {
    return 'percent' in this.limit;
  }

  /**
   * Whether the job would stop if `more` further items failed. Call `check` first, because the
   * baseline would otherwise be taken from these hypothetical counts.
   */
  wouldStop(counts: Ended, more: number): boolean {
    return this.check({ ...counts, failed: counts.failed + more }) !== null;
  }

  /** Returns why the job must stop, or null. */
  check({ done, failedBefore = 0, ...counts }: Ended): string | null {
    const { limit } = this;
    // `counts.failed` also grows when this run's input scan finds an item that failed in an earlier
    // run. Those are not new failures, so subtract them.
    const failed = counts.failed - failedBefore;
    this.before = {
      done: Math.min(done, this.before?.done ?? done),
      failed: Math.min(failed, this.before?.failed ?? failed),
    };
    const failures = failed - this.before.failed;
    const ended = failures + done - this.before.done;
    const isReached =
      'count' in limit
        ? failures >= limit.count
        : ended >= ENDED_MIN && failures * 100 >= limit.percent * ended;
    if (!isReached || failures === 0) return null;
    return `${failures} of ${ended} items that finished in this run failed permanently`;
  }
}
