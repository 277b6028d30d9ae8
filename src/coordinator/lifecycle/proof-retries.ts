/**
 * Limits the total time that a master spends retrying a timed-out lock proof in successive views
 * [P-331]. Time spent waiting for an unresponsive member does not count, because that wait ends
 * when the member is evicted.
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import { boundedWithSuffix, formatCompactDuration } from '../../base/strings/error-text.ts';

/**
 * If the master is configured not to wait out outages, the retries may take this many times the
 * proof timeout.
 */
const QUICK_RETRIES = 3;

export class ProofRetries {
  /** The time spent in repeated proofs so far. */
  spentMs = 0;
  /** True if a member was silent when the last proof timed out. */
  awaitsMember = true;
  private readonly limitMs: number;
  private readonly failure: FlockstepError;

  private constructor(limitMs: number, failure: FlockstepError) {
    this.limitMs = limitMs;
    this.failure = failure;
  }

  /** Allows retries for `timeoutMs`, the value of `--outage-timeout`. */
  static untilOutageTimeout(timeoutMs: number, cause: FlockstepError): ProofRetries {
    // The retries may have started because this master suspected that it had been evicted
    // (E_EVICTED). If it reaches the limit, however, it has taken part in later views, and so was
    // not evicted after all. The error for that case therefore has the code E_CONTROL instead.
    const code = cause.code === 'E_EVICTED' ? 'E_CONTROL' : cause.code;
    const suffix =
      '. This master gave up because no lock test succeeded within ' +
      `--outage-timeout (${formatCompactDuration(timeoutMs)})`;
    const failure = new FlockstepError(code, boundedWithSuffix(cause.message, suffix), { cause });
    return new ProofRetries(timeoutMs, failure);
  }

  /**
   * Allows only a few retries, for a master that does not wait out outages. `proofMs` is the time
   * spent on the proof that timed out.
   */
  static forQuickFailure(proofMs: number, cause: FlockstepError): ProofRetries {
    return new ProofRetries(QUICK_RETRIES * proofMs, cause);
  }

  /**
   * Adds to the time spent. Once the limit is reached, throws the error that started the retries.
   */
  spend(elapsedMs: number): void {
    this.spentMs += elapsedMs;
    if (this.spentMs >= this.limitMs) throw this.failure;
  }
}
