/**
 * For code that goes on after a failure, such as a file that cannot be read. It must not also go on
 * after a programming error, which would turn a bug into a wrong result. test/tidy/catches.test.ts
 * refuses a `catch` that does not look at its error.
 */
import { errnoOf, isFlockstepError } from './errors.ts';

const ENGINE_ERRORS = new Set(['TypeError', 'ReferenceError', 'RangeError']);

/**
 * Node gives its own errors a code. Most of those that are TypeErrors come from data, such as a NUL in
 * a path or bytes that are no UTF-8, so only a wrong type of argument counts among them.
 */
export const isProgrammingError = (error: unknown): boolean => {
  if (isFlockstepError(error)) return error.code === 'E_INVARIANT';
  const code = errnoOf(error);
  if (code !== undefined) return code === 'ERR_INVALID_ARG_TYPE';
  return error instanceof Error && ENGINE_ERRORS.has(error.name);
};

/** Throws a programming error again, and ignores any other: `await unlink(path).catch(ignoreFailure)`. */
export const ignoreFailure = (error: unknown): void => {
  if (isProgrammingError(error)) throw error;
};

/** Like `ignoreFailure`, with a value: `await readdir(path).catch(onFailure([]))`. */
export const onFailure =
  <T>(fallback: T) =>
  (error: unknown): T => {
    ignoreFailure(error);
    return fallback;
  };

/** Returns the result of a synchronous call, or null if it fails. */
export const unlessFailing = <T>(call: () => T): T | null => {
  try {
    return call();
  } catch (error) {
    ignoreFailure(error);
    return null;
  }
};

/** The rejection handler for a promise whose error, of any kind, other code awaits and reports. */
export const handledElsewhere = (): void => undefined;
