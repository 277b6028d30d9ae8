/** Small operations on lists that the standard library of Node 20 lacks. */

/** Like `Map.groupBy`. */
export const groupBy = <T, Key>(values: Iterable<T>, keyOf: (value: T) => Key): Map<Key, T[]> => {
  const groups = new Map<Key, T[]>();
  for (const value of values) {
    const key = keyOf(value);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [value]);
    else group.push(value);
  }
  return groups;
};

/** Sums the property `key` over all rows. A missing value counts as 0. */
export const total = <Key extends string>(
  rows: readonly Partial<Record<NoInfer<Key>, number>>[],
  key: Key,
): number => rows.reduce((sum, row) => sum + (row[key] ?? 0), 0);

/** Removes `false` entries, so that a list can be built from `condition && value` expressions. */
export const compact = <T>(values: readonly (T | false)[]): T[] =>
  values.filter((value): value is T => value !== false);

/** Splits the values lazily. A batch ends with the value that brings its weight to `weightMax`. */
export function* batchesOf<T>(
  values: Iterable<T>,
  weightMax: number,
  weightOf: (value: T) => number = () => 1,
): Generator<T[]> {
  const batch: T[] = [];
  let weight = 0;
  for (const value of values) {
    batch.push(value);
    weight += weightOf(value);
    if (weight < weightMax) continue;
    yield batch.splice(0);
    weight = 0;
  }
  if (batch.length > 0) yield batch;
}
