/**
 * Concurrent loops that return the same results, and throw the same error, as a sequential loop
 * would. The work is spread over lanes, each of which runs one iteration at a time.
 */
import type { Concurrency } from '../ports/concurrency.ts';

type Work<T> = (value: T, index: number) => Promise<void> | void;

/**
 * Whether more than one iteration can run at once. If not, a plain loop avoids the overhead of
 * managing lanes. That is the common case: most loops cover a single file, or run on a local disk,
 * where the concurrency is 1.
 */
const canOverlap = (values: Iterable<unknown>, concurrency: Concurrency): boolean =>
  concurrency !== 1 && !(Array.isArray(values) && values.length <= 1);

const runInSequence = async <T>(values: Iterable<T>, work: Work<T>): Promise<void> => {
  let index = 0;
  for (const value of values) await work(value, index++);
};

/**
 * Runs the loop in one lane of its own. Whenever an iteration starts and the limit has a lane to
 * spare, that lane is borrowed and takes values from the same iterator until none are left.
 */
const runInLanes = async <T>(
  values: Iterable<T>,
  concurrency: Concurrency,
  work: Work<T>,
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

/**
 * Calls `work` for each value, starting the calls in order. After a failure, no new call starts,
 * the running ones finish, and the error of the earliest value is thrown.
 */
export const forEachConcurrently = <T>(
  values: Iterable<T>,
  concurrency: Concurrency,
  work: Work<T>,
): Promise<void> =>
  canOverlap(values, concurrency)
    ? runInLanes(values, concurrency, work)
    : runInSequence(values, work);

/** Like `forEachConcurrently`. The results are in the order of the values. */
export const mapConcurrently = async <T, Result>(
  values: Iterable<T>,
  concurrency: Concurrency,
  work: (value: T) => Promise<Result> | Result,
): Promise<Result[]> => {
  const results: Result[] = [];
  if (!canOverlap(values, concurrency)) {
    for (const value of values) results.push(await work(value));
    return results;
  }
  await runInLanes(values, concurrency, async (value, index) => {
    results[index] = await work(value);
  });
  return results;
};
