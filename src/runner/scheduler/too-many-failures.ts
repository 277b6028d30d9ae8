/**
 * Decides whether so many items have failed that the job must stop early (`--max-failures`).
 *
 * An item counts only after its last attempt, so with a limit the work loop claims retries first. A
 * retry may have to wait, and a broken command would meanwhile run on all other items. `holdsNewItems`
 * prevents that.
 */
import { FlockstepError, boundedText } from '../../base/errors/errors.ts';
import type { Clock } from '../../base/ports/clock.ts';
import { FailureLimit, type MaxFailures } from '../../base/records/failure-limit.ts';
import type { Lease, Ledger } from '../ledger/ledger.ts';

/** Fewer failures in a row may be chance, for which no worker should be idle. */
const SUSPECTS_MIN = 10;
/** If all commands fail for no longer than this, early retries do not use up their attempts. */
const OUTAGE_MS = 3_000;

export class TooManyFailures {
  /** The last error of `check`. Later successes may lower a percentage below the limit again. */
  reached: FlockstepError | null = null;
  private readonly ledger: Ledger;
  private readonly clock: Clock;
  private readonly limit: FailureLimit | null;
  /** The items that have failed here since the last success, and get another attempt. */
  private readonly suspects = new Set<string>();
  /** The number of retries that have succeeded here. */
  private mended = 0;
  private hasSucceeded = false;
  /** A success has followed a failure. Failures of new items must not postpone that retry. */
  private isRetryDue = false;
  /** When the attempt of the first suspect started. */
  private failingSinceMs: number | null = null;

  constructor(ledger: Ledger, clock: Clock, limit: MaxFailures | undefined) {
    this.ledger = ledger;
    this.clock = clock;
    this.limit = limit === undefined ? null : new FailureLimit(limit);
  }

  /** Whether the work loop is to claim retries before new items now. */
  get retriesFirst(): boolean {
    return this.needsRetries && (this.isRetryDue || !this.mayBeOutage);
  }

  /**
   * Early retries would make a few bad items at the start a large percentage of the ended ones. So once
   * a command has succeeded, the retries must be enough to reach the percentage of all items.
   */
  private get needsRetries(): boolean {
    const { ledger, limit } = this;
    if (limit?.isPercentage !== true) return limit !== null;
    const counts = ledger.counts();
    const open = counts.items - counts.done - counts.failed;
    const retries = Math.min(open, ledger.claims.retries.size);
    const done = counts.done + (this.hasSucceeded ? open - retries : 0);
    return limit.wouldStop({ ...counts, done }, retries);
  }

  private get mayBeOutage(): boolean {
    return this.failingSinceMs !== null && this.clock.now() - this.failingSinceMs < OUTAGE_MS;
  }

  noteSuccess({ attempts }: Lease): void {
    this.isRetryDue ||= this.suspects.size > 0;
    if (this.suspects.size > 0) this.suspects.clear();
    if (attempts > 1) this.mended += 1;
    this.hasSucceeded = true;
    this.failingSinceMs = null;
  }

  noteFailure({ item, attempts }: Lease, durationMs: number, isLast: boolean): void {
    if (attempts > 1) this.isRetryDue = false;
    if (this.limit === null || isLast) return;
    this.suspects.add(item);
    this.failingSinceMs ??= this.clock.now() - durationMs;
  }

  /**
   * True while only retries may start, because the job stops unless one of them succeeds. Each retry
   * that has succeeded allows one more suspect, so that a command which usually needs a second attempt
   * is held only a few times.
   */
  get holdsNewItems(): boolean {
    const { ledger, limit, suspects } = this;
    const wouldStop = (count: number): boolean =>
      count >= SUSPECTS_MIN + this.mended && limit?.wouldStop(ledger.counts(), count) === true;
    if (!wouldStop(suspects.size) || !this.needsRetries) return false;
    if (this.mayBeOutage) return true;
    let open = 0;
    for (const item of suspects) {
      const state = ledger.item(item);
      if (state?.phase !== 'pending' && state?.phase !== 'leased') suspects.delete(item);
      // Other items do not count, because this master may never learn of their ends.
      else if (ledger.claims.isHeldOrDeferred(item, state)) open += 1;
    }
    return wouldStop(open);
  }

  /** True if all commands fail here, so that the counts of the other masters are needed at once. */
  get isNear(): boolean {
    return this.limit !== null && this.ledger.claims.isFailing;
  }

  /** Returns why the job must stop, or null. */
  check(): FlockstepError | null {
    const { ledger } = this;
    const why = this.limit?.check(ledger.counts()) ?? '';
    if (why === '') return null;
    const examples = ledger.claims.health.examples.map(
      ({ name, reason, said }) => `${name}: ${reason}${said === '' ? '' : `: ${said}`}`,
    );
    this.reached = new FlockstepError('E_FAILURES', boundedText([why, ...examples].join('; ')));
    return this.reached;
  }

  /**
   * Like `check`, for a job that has stopped. Reads the failed items first, so that the error can
   * quote them.
   */
  async afterStop(): Promise<FlockstepError | null> {
    if (this.limit === null) return null;
    await this.ledger.readFailed(Infinity);
    return this.check();
  }
}
