/**
 * Builds an attempt's entries for a wildcard or a prefix, from its matches before and after the
 * command. The pattern is recorded like a directory, followed by entries for some of its files:
 *
 * - A file that changed while the command ran always has an entry.
 * - A few unchanged files have entries too, and so are compared by content. More than that are
 *   covered by the pattern's digest.
 */
import type { BigIntStats } from 'node:fs';
import { resolve } from 'node:path';
import type { ComparedPath } from '../../../base/records/items/item.ts';
import { baseName, isAtOrBelow } from '../../../base/strings/paths.ts';
import type { NamedPath, NamedPattern } from '../../../runner/template/file-words.ts';
import { changeBetween } from '../../fs/file-stamp.ts';
import type { Matches } from './matches.ts';
import { CHANGED_FILES_MAX, digestsOf, INDIVIDUAL_FILES_MAX } from './path-states.ts';

/** Lower than for one item's own files, because every attempt repeats these entries. */
const COMMON_FILES_MAX = 16;

type FileEntry = (
  entry: ComparedPath,
  before: BigIntStats | undefined,
  after: BigIntStats,
) => Promise<ComparedPath>;

export const matchEntries = async (
  { name, place, pattern }: NamedPath & { readonly pattern: NamedPattern },
  [before, after]: readonly [Matches, Matches],
  { fileEntry, hasFailed }: { readonly fileEntry: FileEntry; readonly hasFailed: boolean },
): Promise<ComparedPath[]> => {
  const entry = { name: pattern.text, ...(place !== undefined && { place }) };
  // Any missing path with a slash is tried as a prefix, and most are none.
  const isPrefix = pattern.text !== name;
  const unlisted = isPrefix ? [] : [{ ...entry, directory: { unlisted: true } } as const];
  if (before === null || after === null) return unlisted;
  if (after.size === 0) return isPrefix && !hasFailed ? [] : [{ ...entry, directory: {} }];
  // The command's own output is recorded as created, even if an earlier attempt left it there.
  const earlierStatusOf = (path: string): BigIntStats | undefined =>
    pattern.outputs.some((output) => isAtOrBelow(resolve(path), output))
      ? undefined
      : before.get(path);
  const unchanged: [string, BigIntStats][] = [];
  const written: [string, BigIntStats][] = [];
  for (const [path, status] of after) {
    const earlier = earlierStatusOf(path);
    const isSame = earlier !== undefined && changeBetween(earlier, status) !== 'written';
    (isSame ? unchanged : written).push([path, status]);
  }
  const entriesFor = (files: readonly [string, BigIntStats][]): Promise<ComparedPath[]> =>
    Promise.all(
      files.map(([path, status]) => {
        const file = { name: path, ...(place && { place: `${place}/${baseName(path)}` }) };
        return fileEntry(file, earlierStatusOf(path), status);
      }),
    );
  if (unchanged.length === 0) {
    const files = await entriesFor(written.slice(0, CHANGED_FILES_MAX));
    // A common pattern that matches only new files names the output of all items.
    const isOutput = place === undefined && files.every(({ during }) => during === 'created');
    return isOutput ? [{ ...entry, during: 'created' }, ...files] : files;
  }
  if (written.length > CHANGED_FILES_MAX) return unlisted;
  if (unchanged.length <= (place === undefined ? COMMON_FILES_MAX : INDIVIDUAL_FILES_MAX))
    return [{ ...entry, directory: {} }, ...(await entriesFor([...unchanged, ...written]))];
  const during = written.length > 0 && { during: 'changed' as const };
  return [{ ...entry, ...during, directory: digestsOf(unchanged) }, ...(await entriesFor(written))];
};

/**
 * Builds the entries for the files named `FILE.*` beside a shared file, such as its index. A command
 * that writes any of them is an indexer, and gets none: two indexers would outdate each other for
 * ever. For the same reason, a file that appears later is no change.
 */
export const companionEntries = async (
  [before, after]: readonly [Matches, Matches],
  fileEntry: FileEntry,
): Promise<ComparedPath[]> => {
  const files = [...(after ?? [])];
  const isWritten = ([path, status]: readonly [string, BigIntStats]): boolean => {
    const earlier = before?.get(path);
    return earlier === undefined || changeBetween(earlier, status) === 'written';
  };
  if (files.length > COMMON_FILES_MAX || files.some(isWritten)) return [];
  return Promise.all(files.map(([name, status]) => fileEntry({ name }, status, status)));
};
