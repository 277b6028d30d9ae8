/** Computes worker utilization from the start times of commands that all have the same duration. */

/** The longest time between two starts. */
export const longestPauseMs = (startsMs: readonly number[]): number => {
  const sorted = startsMs.toSorted((a, b) => a - b);
  return sorted.reduce(
    (most, atMs, index) => Math.max(most, atMs - (sorted[index - 1] ?? atMs)),
    0,
  );
};

/**
 * The fraction of the workers' time spent running commands, between the first start and the last
 * finish.
 */
export const busyShare = (startsMs: readonly number[], itemMs: number, workers: number): number => {
  const sorted = startsMs.toSorted((a, b) => a - b);
  const spanMs = (sorted.at(-1) ?? 0) + itemMs - (sorted[0] ?? 0);
  return (sorted.length * itemMs) / (spanMs * workers);
};
