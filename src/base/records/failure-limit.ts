/** Decides when so many items have failed for good that the job stops. */
import type { LedgerCounts } from './items/item.ts';

/** A number of items, or a percentage of those that have ended. */
export type MaxFailures = { readonly count: number } | { readonly percent: number };

/** A percentage applies only after this many items have ended. */
const ENDED_MIN = 20;

type Ended = Pick<LedgerCounts, 'done' | 'failed' | 'failedBefore'>;

export class FailureLimit {
  private readonly limit: MaxFailures;
  /** The counts from before this run. They shrink when such items run again. */
  private before: Ended | null = null;

  constructor(limit: MaxFailures) {
    this.limit = limit;
  }

  get isPercentage(): boolean {
    return 'percent' in this.limit;
  }

  /** Whether the job would stop if `more` further items failed. Call `check` first. */
  wouldStop(counts: Ended, more: number): boolean {
    return this.check({ ...counts, failed: counts.failed + more }) !== '';
  }

  /** Returns why the job must stop, or ''. */
  check({ done, failedBefore = 0, ...counts }: Ended): string {
    const { limit } = this;
    // Failures of earlier runs return to the counts while the inputs are listed, so subtract them.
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
    if (!isReached || failures === 0) return '';
    return `${failures} of ${ended} items that finished in this run failed permanently`;
  }
}
