/** Assertions. A failed one is a bug in flockstep and ends the process with E_INVARIANT. */
import { FlockstepError } from './errors.ts';

export function invariant(condition: unknown, statement: string): asserts condition {
  if (!condition) throw new FlockstepError('E_INVARIANT', `assertion failed: ${statement}`);
}

class ProtocolInvariantError extends Error {
  readonly code = 'E_INVARIANT';
}

/**
 * The variant of `invariant` for the pure logic in `rules/` directories. Its error is not a
 * FlockstepError, because callers catch those as ordinary I/O failures and would hide the bug.
 */
export function check(condition: unknown, statement: string): asserts condition {
  if (!condition) throw new ProtocolInvariantError(`assertion failed: ${statement}`);
}

/** For exhaustive switches: a new variant without a branch is a compile error. */
export function assertNever(value: never, what: string): never {
  throw new FlockstepError('E_INVARIANT', `unexpected ${what}: ${JSON.stringify(value)}`);
}
