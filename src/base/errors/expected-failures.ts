/**
 * For code that goes on after a failure, such as a file that cannot be read. It must not also go on
 * after a programming error, which would turn a bug into a wrong result. test/tidy/catches.test.ts
 * refuses a `catch` that does not look at its error.
 */
import { isFlockstepError, isProgrammingError, type FlockstepError } from './errors.ts';

export { isProgrammingError };

/** Whether flockstep has thrown the error for a cause outside its own code, such as a damaged record. */
export const isExpectedFailure = (error: unknown): error is FlockstepError =>
  isFlockstepError(error) && !isProgrammingError(error);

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

/** Like `unlessFailing`, but throws every error that `isExpectedFailure` does not accept. */
export const unlessExpectedFailure = <T>(call: () => T): T | null => {
  try {
    return call();
  } catch (error) {
    if (isExpectedFailure(error)) return null;
    throw error;
  }
};

/** The rejection handler for a promise whose error, of any kind, other code awaits and reports. */
export const handledElsewhere = (): void => undefined;

/**
 * For a call that may throw anything through no fault of ours, such as `JSON.stringify` of a value that
 * a user's program has given. Keep all other code out of `call`.
 */
export const callForeign = <T>(
  call: () => T,
): { readonly value?: T; readonly thrown?: unknown } => {
  try {
    return { value: call() };
  } catch (thrown) {
    return { thrown };
  }
};
