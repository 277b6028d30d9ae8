/**
 * Decides whether so many items have failed that the job must stop early (`--max-failures`).
 *
 * An item counts only after its last attempt, so with a limit the work loop claims retries first. A
 * retry may have to wait, and a broken command would meanwhile run on all other items. `holdsNewItems`
 * prevents that.
 */
import { FlockstepError, boundedText } from '../../base/errors/errors.ts';
import { FailureLimit, type MaxFailures } from '../../base/records/failure-limit.ts';
import type { Lease, Ledger } from '../ledger/ledger.ts';

/** Fewer failures in a row may be chance, for which no worker should be idle. */
const SUSPECTS_MIN = 10;

export class TooManyFailures {
  private readonly ledger: Ledger;
  private readonly limit: FailureLimit | null;
  /** The items that have failed here since the last success, and get another attempt. */
  private readonly suspects = new Set<string>();
  /** The number of retries that have succeeded here. */
  private mended = 0;

  constructor(ledger: Ledger, limit: MaxFailures | undefined) {
    this.ledger = ledger;
    this.limit = limit === undefined ? null : new FailureLimit(limit);
  }

  get isLimited(): boolean {
    return this.limit !== null;
  }

  noteSuccess({ attempts }: Lease): void {
    if (this.suspects.size > 0) this.suspects.clear();
    if (attempts > 1) this.mended += 1;
  }

  noteFailure({ item }: Lease, isLast: boolean): void {
    if (this.isLimited && !isLast) this.suspects.add(item);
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
    if (!wouldStop(suspects.size)) return false;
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
    return new FlockstepError('E_FAILURES', boundedText([why, ...examples].join('; ')));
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
