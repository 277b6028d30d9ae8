/** Deadlines, cancellation and errors for group operations. */
import { setMaxListeners } from 'node:events';
import type { Clock } from '../../base/ports/clock.ts';
import { FlockstepError, boundedText, isFlockstepError } from '../../base/errors/errors.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

/** Limits how long an operation between members waits. */
export interface WaitOptions {
  /** Aborting cancels the operation, which rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /**
   * After this time, the operation rejects with `E_EXCHANGE` and the reason `deadline`. The time
   * counts from when the agent reads the operation, so it excludes writing a large value. Default:
   * no limit.
   */
  readonly deadlineMs?: number | undefined;
}

/**
 * Why an operation failed with E_EXCHANGE, as reported in `error.details.reason`.
 *
 * - `view`: a member has joined or is gone, or nobody is left who could send.
 * - `deadline`, `cancelled`: this member abandoned the operation.
 * - `mismatch`: the members started different operations, or specified different roots.
 * - `broken`: an earlier collective failed on some member. All members must call `recover`.
 * - `unknown`: a message may or may not have arrived.
 */
export type FailureReason = 'deadline' | 'view' | 'cancelled' | 'mismatch' | 'broken' | 'unknown';

export const groupFailure = (reason: FailureReason, text: string): FlockstepError =>
  new FlockstepError('E_EXCHANGE', boundedText(text), { details: { reason } });

/** The error message for a rank that does not exist in a group of `size` members. */
export const noSuchRankText = (rank: number | string, size: number): string =>
  `there is no rank ${rank}; ${size === 1 ? 'the only rank is 0' : `the ranks are 0 to ${size - 1}`}`;

/**
 * Ignores the error of a request whose answer nobody awaits. Unlike `ignoreFailure`, it also
 * ignores an E_INVARIANT that terminated the member. That error is reported when the member exits,
 * and rethrowing it here would crash the user's program.
 */
export const ignoreRequestFailure = (error: unknown): void => {
  if (!isFlockstepError(error)) ignoreFailure(error);
};

/**
 * The deadline and cancellation of one operation. `operationName` names the operation in error
 * messages.
 */
export class OperationWait {
  /** Aborted at the deadline or on cancellation. Its reason is the E_EXCHANGE error. */
  readonly signal: AbortSignal;
  private readonly abandonment = new AbortController();
  private readonly timer = new AbortController();
  private readonly operationName: string;

  constructor(operationName: string, clock: Clock, deadlineMs: number | undefined) {
    this.operationName = operationName;
    this.signal = this.abandonment.signal;
    setMaxListeners(0, this.signal);
    if (deadlineMs === undefined) return;
    void clock.sleep(deadlineMs, this.timer.signal).then(() => {
      if (!this.timer.signal.aborted)
        this.abandonment.abort(
          groupFailure('deadline', `${operationName} did not complete in time`),
        );
    });
  }

  cancel(): void {
    this.abandonment.abort(groupFailure('cancelled', `${this.operationName} was cancelled`));
  }

  /** Stops the timer, once the operation has its answer. */
  end(): void {
    this.timer.abort('ended');
  }
}
