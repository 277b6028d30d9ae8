/**
 * Keeps the edited files of a declared directory from being lost when its command runs again.
 *
 * Only the command shows whether such a file is its input or its output. So the files are saved in a hidden
 * folder beside the directory, and those that the command replaces or removes become `NAME.yours`. The
 * folder stays until an attempt has succeeded, because a retry may overwrite what a failed one has not.
 */
import type { BigIntStats } from 'node:fs';
import { dirname, join } from 'node:path';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText, textOfBytes } from '../../../base/strings/bytes.ts';
import { isYours } from '../../../base/strings/yours.ts';
import { fsyncDirectory } from '../../fs/durable.ts';
import { modifiedUsOf, timesOf } from '../../fs/file-stamp.ts';
import { makeInputDirectory } from '../../fs/input-calls.ts';
import { listEntries } from '../../fs/listing.ts';
import { isTemporaryName, replaceBy } from '../../fs/user-files.ts';
import { baseName } from '../../../base/strings/paths.ts';
import { copyWithTime, renameIfFree, renameToYours } from './kept-copies.ts';
import { freshLstat, readTree, type Tree } from './trees.ts';

/** More than this is the output of a program, whose copy could exceed a quota. */
const FILE_BYTES_MAX = 64n * 1024n * 1024n;
const FILES_MAX = 1000;
const FOLDER_PREFIX = '.flockstep-edits-';

/** Returns a text that is unique to the job and the path. */
export type KeyOf = (path: string) => string;

export const editsFolderOf = (directory: string, keyOf: KeyOf): string =>
  join(dirname(directory), FOLDER_PREFIX + keyOf(directory));

/** The folders of saved files in `parent` that belong to none of its directories, so that no attempt returns them. */
export const orphanedEditsIn = async (parent: string, keyOf: KeyOf): Promise<string[]> => {
  const entries = await listEntries(bytesOfText(parent)).catch(onFailure([]));
  const paths = entries.map(({ bytes }) => join(parent, textOfBytes(bytes)));
  const folders = paths.filter((path) => baseName(path).startsWith(FOLDER_PREFIX));
  if (folders.length === 0) return [];
  const owned = new Set(paths.map((path) => editsFolderOf(path, keyOf)));
  return folders.filter((folder) => !owned.has(folder));
};

/**
 * Saves the files of the directory that were written after `sinceMs`, and the copies that were kept earlier.
 * Resolves to false if some are too large or too many.
 */
export const saveEdits = async (
  directory: string,
  tree: Tree,
  sinceMs: number,
  folder: string,
): Promise<boolean> => {
  const edited = [...tree].filter(
    ([name, status]) => status.isFile() && (timesOf(status).modifiedMs > sinceMs || isYours(name)),
  );
  const saved = edited.filter(([, { size }]) => size <= FILE_BYTES_MAX).slice(0, FILES_MAX);
  for (const [name] of saved) {
    const parent = bytesOfText(dirname(`${folder}/${name}`));
    await makeInputDirectory(parent);
    await replaceBy(bytesOfText(`${folder}/${name}`), (copy) =>
      copyWithTime(`${directory}/${name}`, copy),
    );
    await fsyncDirectory(parent);
  }
  return saved.length === edited.length;
};

const isCopyOf = (copy: BigIntStats, file: BigIntStats | null): boolean =>
  file !== null && copy.size === file.size && modifiedUsOf(copy) === modifiedUsOf(file);

/** Gives the user the saved files that the directory no longer has, and reports each new `NAME.yours`. */
export const keepReplaced = async (
  directory: string,
  folder: string,
  onKept: (path: string, keptAs: string) => void,
): Promise<void> => {
  for (const [name, status] of (await readTree(folder)) ?? []) {
    const [path, copy] = [`${directory}/${name}`, `${folder}/${name}`];
    if (!status.isFile() || isTemporaryName(baseName(name))) continue;
    if (isCopyOf(status, await freshLstat(path))) continue;
    await makeInputDirectory(bytesOfText(dirname(path)));
    if (!isYours(name) || !(await renameIfFree(copy, path)))
      onKept(path, await renameToYours(copy, path));
  }
};
