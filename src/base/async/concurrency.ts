/** Loops whose iterations overlap, with the results and the error that a plain loop would have. */
import type { Concurrency } from '../ports/concurrency.ts';

/**
 * Starts the calls in order. After a failure no new call starts, the running ones finish, and the error
 * of the earliest value is thrown.
 */
export const forEachConcurrently = async <T>(
  values: Iterable<T>,
  concurrency: Concurrency,
  work: (value: T, index: number) => Promise<void> | void,
): Promise<void> => {
  const lanes = typeof concurrency === 'number' ? { spare: concurrency - 1 } : concurrency;
  const iterator = values[Symbol.iterator]();
  const borrowed: Promise<void>[] = [];
  let failure = null as { readonly index: number; readonly error: unknown } | null;
  let started = 0;
  let isExhausted = false;

  const runLane = async (isBorrowed: boolean): Promise<void> => {
    if (isBorrowed) lanes.spare -= 1;
    while (failure === null && !isExhausted) {
      const index = started++;
      try {
        const next = iterator.next();
        isExhausted = next.done === true;
        if (next.done === true) break;
        const working = work(next.value, index);
        if (lanes.spare > 0) borrowed.push(runLane(true));
        await working;
      } catch (error) {
        noteFailure(index, error);
      }
    }
    if (isBorrowed) lanes.spare += 1;
  };
  const noteFailure = (index: number, error: unknown): void => {
    if (failure === null || index < failure.index) failure = { index, error };
  };

  await runLane(false);
  for (const lane of borrowed) await lane;
  if (failure === null) return;
  iterator.return?.();
  throw failure.error;
};

/** Like `forEachConcurrently`. The results are in the order of the values. */
export const mapConcurrently = async <T, Result>(
  values: Iterable<T>,
  concurrency: Concurrency,
  work: (value: T) => Promise<Result> | Result,
): Promise<Result[]> => {
  const results: Result[] = [];
  await forEachConcurrently(values, concurrency, async (value, index) => {
    results[index] = await work(value);
  });
  return results;
};
