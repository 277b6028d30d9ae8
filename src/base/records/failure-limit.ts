/** Decides when enough items have failed permanently that the job must stop. */
import type { LedgerCounts } from './items/item.ts';

/** A number of items, or a percentage of the finished items. */
export type MaxFailures = { readonly count: number } | { readonly percent: number };

/** A percentage applies only after this many items have finished. */
const FINISHED_MIN = 20;

type FinishedCounts = Pick<LedgerCounts, 'done' | 'failed' | 'failedBefore'>;

export class FailureLimit {
  private readonly limit: MaxFailures;
  /**
   * The baseline that is subtracted from the job's counts, so that only this run's items count: the
   * numbers of items that were already done or failed. It is lowered when such items become pending
   * again for a rerun.
   */
  private baseline: FinishedCounts | null = null;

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
  wouldStop(counts: FinishedCounts, more: number): boolean {
    return this.check({ ...counts, failed: counts.failed + more }) !== null;
  }

  /** Returns why the job must stop, or null. */
  check({ done, failedBefore = 0, ...counts }: FinishedCounts): string | null {
    const { limit } = this;
    // `counts.failed` also grows when this run's input scan finds an item that failed in an earlier
    // run. Those are not new failures, so subtract them.
    const failed = counts.failed - failedBefore;
    this.baseline = {
      done: Math.min(done, this.baseline?.done ?? done),
      failed: Math.min(failed, this.baseline?.failed ?? failed),
    };
    const failures = failed - this.baseline.failed;
    const finished = failures + done - this.baseline.done;
    const isReached =
      'count' in limit
        ? failures >= limit.count
        : finished >= FINISHED_MIN && failures * 100 >= limit.percent * finished;
    if (!isReached || failures === 0) return null;
    return (
      `${failures} of ${finished} items failed permanently in this run, ` +
      'so --max-failures stopped the job'
    );
  }
}
