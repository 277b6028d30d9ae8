/**
 * Handles what is at a declared path before a command writes there. No other code of a run removes or
 * replaces a path of the user's.
 *
 * The rule: flockstep deletes only what it can show that an attempt of this job has made, and that nobody
 * has changed since (ownership.ts). With `--clean`, anything else moves to `NAME.yours`. Without it, the
 * command may read the old content, so an edited file is copied there, also in a directory (saved-edits.ts).
 */
import { dirname, join } from 'node:path';
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';
import type { AttemptControl } from '../../../base/ports/inputs.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { renameWithRetry } from '../../fs/durable.ts';
import { cachedStatusAsync } from '../../fs/file-stamp.ts';
import { removeGradually } from '../../fs/remove-gradually.ts';
import { copyToYours, renameIfFree, renameToYours } from './kept-copies.ts';
import { isOwn, type Ownership } from './ownership.ts';
import { digestsOfAll, fitsDigests } from './path-states.ts';
import {
  editsFolderOf,
  keepReplaced,
  orphanedEditsIn,
  saveEdits,
  type KeyOf,
} from './saved-edits.ts';
import { cachedLstat, holdsNothing, readTree, type Tree } from './trees.ts';

/** With `overwrite`, the command writes into a directory that has changed. */
export type Action = 'none' | 'delete' | 'move' | 'copy' | 'overwrite';

export interface OldOutput extends Ownership {
  readonly path: string;
  /** What was at the path when its ownership was decided. */
  readonly tree: Tree | null;
}

export const actionOn = async (old: OldOutput, cleans: boolean): Promise<Action> => {
  if (old.tree?.size === 0) return 'none';
  if (cleans) return isOwn(old) ? 'delete' : 'move';
  const status = old.isChanged ? await cachedStatusAsync(bytesOfText(old.path)) : null;
  if (status?.isFile() === true) return 'copy';
  return status?.isDirectory() === true ? 'overwrite' : 'none';
};

/** Why a path that is not the job's own is kept. */
export const whyKept = (
  { isCreated, isChanged, isNewToJob = false }: Ownership,
  action: Action,
): string =>
  isChanged && !isNewToJob && (isCreated || action !== 'move')
    ? 'it has changed since this job wrote it'
    : 'nothing shows that this job has made all of it';

export interface Clearing extends AttemptControl {
  readonly cleans: boolean;
  readonly keyOf: KeyOf;
  /** The directories that this run has searched for orphaned edits. */
  readonly searched: Set<string>;
}

export interface Cleared {
  readonly action: Action;
  /** Call this when the command has ended in any way, and then once more if it has succeeded. */
  readonly afterCommand?: (hasSucceeded: boolean) => Promise<void>;
}

interface Moved {
  readonly keptAs: string;
  readonly reason: string;
}

/** Names the edits that an unfinished attempt has saved before its directory was renamed. */
const reportOrphanedEdits = async (path: string, clearing: Clearing): Promise<void> => {
  const { searched, keyOf, warn } = clearing;
  // The line may declare the renamed directory, or by now a file in it.
  for (const parent of [dirname(path), dirname(dirname(path))]) {
    if (searched.has(parent)) continue;
    searched.add(parent);
    for (const folder of await orphanedEditsIn(parent, keyOf))
      warn(
        `${folder} has files of yours that an unfinished attempt has saved, from a directory ` +
          'that was renamed or belongs to another job; take from it what you need',
      );
  }
};

/** Gives the user the saved files of a directory that have been replaced since. */
const returnSaved = (directory: string, clearing: Clearing): Promise<void> =>
  keepReplaced(directory, editsFolderOf(directory, clearing.keyOf), (file, keptAs) =>
    clearing.warn(
      `${file} has been replaced, and the version from before its command is kept as ${keptAs}`,
    ),
  );

/**
 * A master may be suspended between any two calls, and wake when another has finished the item. So the
 * output is renamed, compared once more, and only then deleted. Null if all of it was deleted.
 */
const deleteOwn = async ({ path, tree }: OldOutput, hidden: string): Promise<Moved | null> => {
  await renameWithRetry(bytesOfText(path), bytesOfText(hidden));
  const renamed = await readTree(hidden);
  const isSame = renamed !== null && fitsDigests([...renamed], digestsOfAll([...(tree ?? [])]));
  if (isSame && (await removeGradually(bytesOfText(hidden)).then(() => true, onFailure(false))))
    return null;
  const reason = isSame ? 'a part of it cannot be deleted' : 'it has changed just now';
  return { keptAs: await renameToYours(hidden, path), reason };
};

const moveForeign = async (old: OldOutput): Promise<Moved> => {
  const mayHaveInput = !old.isCreated && old.tree?.get('.')?.isDirectory() === true;
  const advice =
    '; if the command needs files from there, move them back, and declare only those that it writes';
  const reason = whyKept(old, 'move') + (mayHaveInput ? advice : '');
  return { keptAs: await renameToYours(old.path, old.path), reason };
};

/** For a directory that has files of the user's. With `--clean`, it only returns what an earlier attempt has saved. */
const guardEdits = async (old: OldOutput, action: Action, clearing: Clearing): Promise<Cleared> => {
  const { cleans, warn } = clearing;
  const { path, isChanged, leftMs = -Infinity } = old;
  const folder = editsFolderOf(path, clearing.keyOf);
  // After a kill, the folder may have the only copy of an edit, which a newer one must not replace.
  await returnSaved(path, clearing);
  const tree = cleans ? null : await readTree(path);
  const isWrittenInto = !cleans && tree?.get('.')?.isDirectory() === true;
  const areSaved =
    isWrittenInto && (await saveEdits(path, tree, isChanged ? leftMs : Infinity, folder));
  if (action === 'overwrite' && old.isNewToJob !== true)
    warn(
      `the directory ${path} (--makes) has changed since this job wrote it; ` +
        (areSaved
          ? `its edited files are saved in ${folder} until its command succeeds, ` +
            'and one that it replaces becomes NAME.yours'
          : 'its command may now overwrite those changes'),
    );
  const settle = async (isLast: boolean): Promise<void> => {
    await returnSaved(path, clearing);
    if (isLast) await removeGradually(bytesOfText(folder));
  };
  if (cleans) await settle(true);
  // After a failure, the saved files stay in their folder for the next attempt.
  return { action, afterCommand: (hasSucceeded) => settle(hasSucceeded).catch(ignoreFailure) };
};

/** Applies the rule to one path. Null if the command is not going to start. Throws the errors of the file system. */
export const clearOldOutput = async (
  old: OldOutput,
  clearing: Clearing,
): Promise<Cleared | null> => {
  const { path, tree } = old;
  const { cleans, keyOf, isWanted, warn } = clearing;
  const hidden = join(dirname(path), `.flockstep-old-${keyOf(path)}`);
  // A master that was killed while it deleted this output has left the rest.
  if (cleans && (await cachedLstat(hidden)) !== null) await removeGradually(bytesOfText(hidden));
  const action = await actionOn(old, cleans);
  if (!(await isWanted())) return null;
  // An attempt that was killed may have declared a directory above this path.
  if (old.isNewToJob === true || old.isUnrecorded === true)
    for (let above = dirname(path); above !== dirname(above); above = dirname(above))
      await returnSaved(above, clearing);
  if (old.isNewToJob === true) await reportOrphanedEdits(path, clearing);
  const mayHaveEdits =
    action === 'overwrite' || (!isOwn(old) && tree?.get('.')?.isDirectory() === true);
  // A command that was killed may have removed the directory whose files were saved.
  const hasSaved =
    !cleans && holdsNothing(tree) && (await cachedLstat(editsFolderOf(path, keyOf))) !== null;
  const guarded = mayHaveEdits || hasSaved ? await guardEdits(old, action, clearing) : { action };
  if (action === 'copy')
    warn(`${path} (--makes) is made again, and your version is kept as ${await copyToYours(path)}`);
  if (action !== 'delete' && action !== 'move') return guarded;
  const moved = await (action === 'move' ? moveForeign(old) : deleteOwn(old, hidden));
  if (moved === null) return { action };
  // What has moved may be the result of the master that has taken the item over.
  if (!(await isWanted()) && (await renameIfFree(moved.keptAs, path))) return null;
  warn(`--clean has moved ${path} to ${moved.keptAs}, because ${moved.reason}`);
  return { action: 'move' };
};
