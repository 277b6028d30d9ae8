/** Decides whether so many items have failed that the job must stop early (`--max-failures`). */
import { FlockstepError, boundedText } from '../../base/errors/errors.ts';
import { FailureLimit, type MaxFailures } from '../../base/records/failure-limit.ts';
import type { Ledger } from '../ledger/ledger.ts';

export class TooManyFailures {
  private readonly ledger: Ledger;
  private readonly limit: FailureLimit | null;

  constructor(ledger: Ledger, limit: MaxFailures | undefined) {
    this.ledger = ledger;
    this.limit = limit === undefined ? null : new FailureLimit(limit);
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
