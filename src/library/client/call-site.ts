/**
 * Gives the error of an operation the stack of the program's call. The error itself is made when the
 * agent's answer arrives, where the stack has no line of the program.
 */
import { FlockstepError, isFlockstepError } from '../../base/errors/errors.ts';

export class CallSite {
  /** V8 captures the frames at once, and formats them only when they are read. */
  private readonly origin = new Error('the call');

  /** Returns a copy, because one error may end many operations. */
  locate(error: unknown): unknown {
    if (!isFlockstepError(error)) return error;
    const { code, message, details, cause } = error;
    const copy = new FlockstepError(code, message, { details, cause });
    const frames = this.origin.stack?.split('\n').slice(2) ?? [];
    copy.stack = [`${copy.name}: ${message}`, ...frames].join('\n');
    return copy;
  }
}
