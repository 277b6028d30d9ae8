/** Reads the `namedFiles` of version 0.1.0 as the `paths` that replace them. */
import type { AttemptResult, ComparedPath } from '../items/item.ts';
import { valuesOf } from '../items/values.ts';

/**
 * Converts the entries of `namedFiles` so that each path is compared as those releases compared it:
 *
 *   entries of the file                          meaning
 *   one, not `written`                           the command only read the file
 *   two, of which the second is `written`        the command rewrote the file
 *   one, `written`, and a value names the file   the file is compared with its state after the command
 *   one, `written`, of any other file            the file is output
 *
 * For a failed item, a value without an entry counts as a path that was absent.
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
