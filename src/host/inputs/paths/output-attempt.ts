/**
 * Handles what is at a declared path before and after a command. No other code of a run removes or replaces
 * a path of the user's. ownership.ts decides whose each file is.
 *
 *                            the job's files   the user's files
 *   before, with --clean     deleted           moved aside
 *   before, without it       left in place     copied aside
 *   after                    listed            dropped if the content exists twice, or else kept
 */
import { dirname } from 'node:path';
import type { AttemptControl } from '../../../base/ports/inputs.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { fewNames } from '../../../base/strings/words.ts';
import { renameWithRetry, unlinkQuietly } from '../../fs/durable.ts';
import { makeAccessible } from '../../fs/remove-gradually.ts';
import { chooseFiles, SKIP_REASON, type OldOutput } from './old-output.ts';
import type { OutputRecords } from './output-records.ts';
import {
  FILES_AT_ONCE,
  isDeletable,
  isUnwritten,
  listAfterAttempt,
  ownFilesIn,
} from './ownership.ts';
import { copyAside, moveAside, openSavedTree, savedTreesOf, settleSaved } from './saved-files.ts';
import { beside, cachedLstat, freshLstat, pathIn, readTree, realOf } from './trees.ts';
import { forEachConcurrently } from '../../../base/async/concurrency.ts';

interface Clearing extends AttemptControl {
  readonly records: OutputRecords;
  readonly cleans: boolean;
}

/** One attempt at one declared path. Call its functions in this order. */
export interface OutputAttempt {
  /** False if the command is not going to start. Throws the errors of the file system. */
  readonly clear: () => Promise<boolean>;
  /** Call this when the directory that holds the path exists. */
  readonly start: () => Promise<void>;
  /** Call this when the command has ended in any way, or is not going to start. */
  readonly end: () => Promise<void>;
}

/**
 * A master may be suspended between any two calls, and wake when another has finished the item. So the path
 * is renamed in one step, and its files are only judged and deleted under the new name.
 */
const clean = async (
  { path, tree, own, record }: OldOutput,
  { isWanted }: Clearing,
): Promise<boolean> => {
  const top = tree.directories.get('.') ?? tree.files.get('.');
  if (top?.isDirectory() === true) await makeAccessible(bytesOfText(path), top);
  const root = top && (await moveAside(path, path));
  if (root !== undefined && !(await isWanted()) && (await freshLstat(path)) === null) {
    await renameWithRetry(bytesOfText(root), bytesOfText(path));
    return false;
  }
  for (const each of (await savedTreesOf(path)) ?? []) {
    const saved = await openSavedTree(each);
    // A kill may have interrupted the deletion of an earlier tree.
    const listed = each === root ? own : await ownFilesIn(saved, record ?? null, Infinity);
    await forEachConcurrently(saved.files.entries(), FILES_AT_ONCE, async ([name, status]) => {
      const isSame = each !== root || isUnwritten(tree.files.get(name), status);
      if (isSame && isDeletable(listed, name)) await unlinkQuietly(bytesOfText(pathIn(each, name)));
    });
  }
  return true;
};

/** Changes only the record. Null if the command is not going to start. */
export const beginAttempt = async (
  old: OldOutput,
  clearing: Clearing,
): Promise<OutputAttempt | null> => {
  const { path, tree: before, own } = old;
  const { records, cleans, item = '', isWanted, warn } = clearing;
  const directory = dirname(before.root);
  const { toSave, skipped } = await chooseFiles(old, cleans, () => records.startOfJobMs(directory));
  // A master that has lost the lease must not replace the record of the next holder.
  if (!(await isWanted())) return null;
  const origin = cleans ? 'created' : old.origin;
  const record = await records.begin(path, { item, origin, files: [...own.values()] });
  const start = { before, own, saved: new Set(toSave), startMs: Infinity };
  return {
    clear: async () => {
      if (toSave.length > 0) await records.saved.add(path);
      // Version 0.3.0 held the edits of a directory under this name.
      const edits = beside(path, `.flockstep-edits-${records.keyOf(path)}`);
      if (old.record?.found !== undefined && (await freshLstat(edits)) !== null)
        await moveAside(path, edits);
      if (cleans) return clean(old, clearing);
      await copyAside(path, before, toSave);
      const names = skipped.map((name) => pathIn(path, name));
      if (names.length > 0) warn(`not saved: ${fewNames(names)}: ${SKIP_REASON}`);
      return true;
    },
    start: async () => void (start.startMs = (await record.timeIn(directory)) ?? Infinity),
    end: () =>
      record.end(async () => {
        const intact = await settleSaved(path, warn);
        if (toSave.length > 0) await records.saved.remove(path);
        const after = await readTree(path, cachedLstat);
        // If the command has written through a link, the list is of the files behind it.
        const real = !cleans && after.files.get('.')?.isSymbolicLink() && (await realOf(path));
        const behind = real ? await listAfterAttempt(start, await readTree(real, cachedLstat)) : [];
        const listed = behind.length > 0 ? behind : await listAfterAttempt(start, after);
        // A command that was given the user's file may only have touched it, and so cannot recreate it.
        return { item, origin, files: listed.filter(({ name }) => cleans || !intact.has(name)) };
      }),
  };
};
