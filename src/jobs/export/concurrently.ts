/** Writes several files of an export at once. */

/** Each file is synced, and a file system batches concurrent syncs. */
const CONCURRENCY = 16;

/** After a failure no new call starts, and the running calls finish before it is thrown. */
export const forEachConcurrently = async <T>(
  values: IterableIterator<T>,
  work: (value: T) => Promise<void>,
): Promise<void> => {
  const failures: unknown[] = [];
  const lane = async (): Promise<void> => {
    try {
      for (const value of values) if (failures.length === 0) await work(value);
    } catch (error) {
      failures.push(error);
    }
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, lane));
  if (failures.length > 0) throw failures[0];
};
