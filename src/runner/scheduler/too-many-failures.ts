/**
 * Decides whether so many items have failed that the job must stop early (`--max-failures`).
 *
 * An item counts as failed only after its last attempt, so with a limit the scheduler claims
 * retries before new items. While those retries wait out `--retry-delay`, a broken command could
 * still run on all other items. `holdsNewItems` prevents that.
 */
import { FlockstepError, boundedText } from '../../base/errors/errors.ts';
import type { Clock } from '../../base/ports/clock.ts';
import { FailureLimit, type MaxFailures } from '../../base/records/failure-limit.ts';
import type { Lease, Ledger } from '../ledger/ledger.ts';

/**
 * The minimum number of consecutive failures before new items are held back. Fewer may be
 * coincidence, and do not justify idle workers.
 */
const SUSPECTS_MIN = 10;
/**
 * Retries are not given priority until commands have been failing for this long, so that a brief
 * outage does not use up the items' attempts.
 */
const OUTAGE_MS = 3_000;

export class TooManyFailures {
  /**
   * The last error that `check` returned. It is saved because later successes may bring the failure
   * percentage back below the limit.
   */
  reached: FlockstepError | null = null;
  private readonly ledger: Ledger;
  private readonly clock: Clock;
  private readonly limit: FailureLimit | null;
  /**
   * The suspects: items that have failed on this master since its last success, and will be
   * retried.
   */
  private readonly suspects = new Set<string>();
  /** The number of retries that have succeeded on this master. */
  private successfulRetries = 0;
  private hasSucceeded = false;
  /**
   * True if another command has succeeded since an item failed, which shows that any outage is
   * over. The item's retry then gets priority without waiting for `OUTAGE_MS`, even if new items
   * fail meanwhile.
   */
  private isRetryDue = false;
  /** When the attempt of the first suspect started. */
  private failingSinceMs: number | null = null;

  constructor(ledger: Ledger, clock: Clock, limit: MaxFailures | undefined) {
    this.ledger = ledger;
    this.clock = clock;
    this.limit = limit === undefined ? null : new FailureLimit(limit);
  }

  /** Whether the scheduler should currently claim retries before new items. */
  get retriesFirst(): boolean {
    return this.needsRetries && (this.isRetryDue || !this.mayBeOutage);
  }

  /**
   * Whether retries must run before new items in order to enforce the limit.
   *
   * With a percentage limit, early retries could stop a healthy job. Suppose that the limit is 10%,
   * and that 50 of 10,000 items are bad, all near the start of the list. Retried at once, they
   * would make up far more than 10% of the items finished so far. So once any command has
   * succeeded, retries get priority only if there are enough of them to reach the percentage of all
   * items, here about 1000.
   */
  private get needsRetries(): boolean {
    const { ledger, limit } = this;
    if (limit?.isPercentage !== true) return limit !== null;
    const counts = ledger.counts();
    const unfinished = counts.items - counts.done - counts.failed;
    const retries = Math.min(unfinished, ledger.claims.retries.size);
    const done = counts.done + (this.hasSucceeded ? unfinished - retries : 0);
    return limit.wouldStop({ ...counts, done }, retries);
  }

  private get mayBeOutage(): boolean {
    return this.failingSinceMs !== null && this.clock.now() - this.failingSinceMs < OUTAGE_MS;
  }

  noteSuccess({ attempts }: Lease): void {
    this.isRetryDue ||= this.suspects.size > 0;
    if (this.suspects.size > 0) this.suspects.clear();
    if (attempts > 1) this.successfulRetries += 1;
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
   * True if new items must wait, because the job would reach `--max-failures` if all suspects
   * failed their retries. Any success clears the suspects and lifts the hold.
   *
   * Each successful retry raises the number of suspects that is needed for a hold by one. A command
   * that usually needs a second attempt therefore causes only a few holds.
   */
  get holdsNewItems(): boolean {
    const { ledger, limit, suspects } = this;
    const wouldStop = (count: number): boolean =>
      count >= SUSPECTS_MIN + this.successfulRetries &&
      limit?.wouldStop(ledger.counts(), count) === true;
    if (!wouldStop(suspects.size) || !this.needsRetries) return false;
    if (this.mayBeOutage) return true;
    let ownSuspects = 0;
    for (const item of suspects) {
      const state = ledger.item(item);
      if (state?.phase !== 'pending' && state?.phase !== 'leased') suspects.delete(item);
      // Count only suspects that this master holds or is waiting to retry. It may never see the
      // outcome of those that other masters retry, so they could keep the hold in place forever.
      else if (ledger.claims.isHeldOrDeferred(item, state)) ownSuspects += 1;
    }
    return wouldStop(ownSuspects);
  }

  /**
   * True if every command on this master is failing. The limit may then be close, so the other
   * masters' counts are needed promptly.
   */
  get mayBeNearLimit(): boolean {
    return this.limit !== null && this.ledger.claims.isFailing;
  }

  /** Returns why the job must stop, or null. */
  check(): FlockstepError | null {
    const { ledger } = this;
    const message = this.limit?.check(ledger.counts()) ?? null;
    if (message === null) return null;
    const examples = ledger.claims.health.recentFailures.map(
      ({ name, reason, said }) => `${name}: ${reason}${said === '' ? '' : `: ${said}`}`,
    );
    this.reached = new FlockstepError('E_FAILURES', boundedText([message, ...examples].join('; ')));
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
