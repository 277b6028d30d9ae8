/** Reads the `namedFiles` of earlier releases as the `paths` that replace them. */
import type { AttemptResult, ComparedPath } from '../items/item.ts';
import { valuesOf } from '../items/values.ts';

/**
 * A rewritten file has two entries, of which the second is `written`. A single such entry stands for
 * output, but the file of a value was compared afterwards. A failed item was compared with the
 * values that had no entry.
 */
export const pathsOf = (result: AttemptResult, hasFailed: boolean): readonly ComparedPath[] => {
  const { paths, namedFiles = [], parameters } = result;
  if (paths !== undefined) return paths;
  const values = valuesOf(parameters).map(({ value }) => value);
  const found = new Map<string, ComparedPath>();
  if (hasFailed) for (const name of values) found.set(name, { name, isOfEarlierRelease: true });
  for (const [at, { name, written, ...file }] of namedFiles.entries()) {
    const changed = { name, file, during: 'changed' } as const;
    if (written !== true) found.set(name, { name, file });
    else if (namedFiles[at - 1]?.name === name) found.set(name, changed);
    else if (values.includes(name)) found.set(name, { ...changed, isOfEarlierRelease: true });
    else found.set(name, { name, during: 'created' });
  }
  return [...found.values()];
};
