/** Converts the `namedFiles` field written by version 0.1.0 to the current `paths` field. */
import type { AttemptResult, ComparedPath } from '../items/item.ts';
import { valuesOf } from '../items/values.ts';

/**
 * Returns the paths that a result recorded for change detection, converting `namedFiles` if the
 * result has no `paths`. The conversion preserves the old comparison rules. A file appears in
 * `namedFiles` once or twice, and each entry may have a `written` flag:
 *
 * - One entry without the flag: the command only read the file.
 * - Two entries, the second flagged: the command rewrote the file.
 * - One flagged entry, and the file's name is one of the item's values: the file is compared with
 *   its state after the command.
 * - One flagged entry for any other file: the file is output.
 *
 * For a failed item, a value with no entry is treated as a path that did not exist.
 */
export const comparedPathsOf = (
  result: AttemptResult,
  hasFailed: boolean,
): readonly ComparedPath[] => {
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
