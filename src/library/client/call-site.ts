/**
 * Attaches the caller's stack trace to the error of an asynchronous operation. The error is created
 * when the agent's reply arrives, so its own stack contains none of the program's frames.
 */
import { FlockstepError, isFlockstepError } from '../../base/errors/errors.ts';

export class CallSite {
  /**
   * Records the caller's stack. This is cheap, because V8 formats the captured frames only if
   * `stack` is read.
   */
  private readonly origin = new Error('the call');

  /**
   * Returns a copy of the error with the caller's stack. It is copied because many operations may
   * fail with the same error.
   */
  locate(error: unknown): unknown {
    if (!isFlockstepError(error)) return error;
    const { code, message, details, cause } = error;
    const copy = new FlockstepError(code, message, { details, cause });
    const frames = this.origin.stack?.split('\n').slice(2) ?? [];
    copy.stack = [`${copy.name}: ${message}`, ...frames].join('\n');
    return copy;
  }
}
