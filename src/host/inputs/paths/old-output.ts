/**
 * Handles what is at a declared path before a command writes there. No other code of a run removes or
 * replaces a path of the user's.
 *
 * The rule: flockstep deletes only what it can show that an attempt of this job has made, and that nobody
 * has changed since (ownership.ts). With `--clean`, anything else moves to `NAME.yours`. Without it, the
 * command may read the old content, so an edited file is copied there, and an edited directory is named.
 */
import { mkdir, utimes, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { errnoOf } from '../../../base/errors/errors.ts';
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { yoursName } from '../../../base/strings/yours.ts';
import { fsyncDirectory, renameWithRetry, unlinkQuietly } from '../../fs/durable.ts';
import { cachedStatusAsync, modifiedUsOf } from '../../fs/file-stamp.ts';
import { copyInput, pooledInputCalls } from '../../fs/input-calls.ts';
import { removeGradually } from '../../fs/remove-gradually.ts';
import { secondsOf, syncFile, temporaryName } from '../../fs/user-files.ts';
import { isOwn, type Ownership } from './ownership.ts';
import { digestsOfAll, fitsDigests } from './path-states.ts';
import { cachedLstat, freshLstat, readTree, type Tree } from './trees.ts';

/** With `overwrite`, the command may write into an edited directory, of which no copy is kept. */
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
export const whyKept = ({ isCreated, isChanged }: Ownership, action: Action): string =>
  isChanged && (isCreated || action !== 'move')
    ? 'it has changed since this job wrote it'
    : 'nothing shows that this job has made all of it';

/** The name that the next move or copy of the path would get. */
export const nextYoursName = async (path: string): Promise<string> => {
  for (let count = 1; ; count += 1)
    if ((await freshLstat(yoursName(path, count))) === null) return yoursName(path, count);
};

/**
 * Returns false if the target exists. rename(2) would replace it, and not every file system has hard
 * links, so an empty file or directory reserves the name first.
 */
const renameIfFree = async (source: string, name: string): Promise<boolean> => {
  const isDirectory = (await cachedLstat(source))?.isDirectory() === true;
  const target = bytesOfText(name);
  try {
    await (isDirectory ? mkdir(target) : writeFile(target, '', { flag: 'wx' }));
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return false;
    throw error;
  }
  try {
    await renameWithRetry(bytesOfText(source), target);
    return true;
  } catch (error) {
    // The server may have renamed the source in spite of the error, so only an empty target is removed.
    if (isDirectory) await pooledInputCalls.rmdir(target).catch(ignoreFailure);
    else if ((await freshLstat(name))?.size === 0n) await unlinkQuietly(target);
    throw error;
  }
};

const renameToYours = async (source: string, path: string): Promise<string> => {
  for (let count = 1; ; count += 1)
    if (await renameIfFree(source, yoursName(path, count))) return yoursName(path, count);
};

/** The copy is durable before the command overwrites the original. */
const copyToYours = async (path: string): Promise<string> => {
  const temporary = join(dirname(path), temporaryName());
  const [original, copy] = [bytesOfText(path), bytesOfText(temporary)];
  try {
    await copyInput(original, copy);
    await syncFile(copy);
    const status = await cachedStatusAsync(original);
    if (status !== null)
      await utimes(copy, new Date(), secondsOf(modifiedUsOf(status))).catch(ignoreFailure);
    const kept = await renameToYours(temporary, path);
    await fsyncDirectory(bytesOfText(dirname(path)));
    return kept;
  } finally {
    await unlinkQuietly(copy);
  }
};

export interface Clearing {
  readonly cleans: boolean;
  /** Is unique to the job and the path. */
  readonly key: string;
  /** False once the command is not going to start, for example because another master has its item. */
  readonly isWanted: () => Promise<boolean>;
}

export interface Cleared {
  readonly action: Action;
  /** The name to which the path was moved or copied. */
  readonly keptAs?: string;
  /** Why the job's own output was moved instead of deleted. */
  readonly reason?: string;
}

/**
 * A master may be suspended between any two calls, and wake when another has finished the item. So the
 * output is renamed, compared once more, and only then deleted.
 */
const deleteOwn = async ({ path, tree }: OldOutput, hidden: string): Promise<Cleared> => {
  await renameWithRetry(bytesOfText(path), bytesOfText(hidden));
  const renamed = await readTree(hidden);
  const isSame = renamed !== null && fitsDigests([...renamed], digestsOfAll([...(tree ?? [])]));
  if (isSame && (await removeGradually(bytesOfText(hidden)).then(() => true, onFailure(false))))
    return { action: 'delete' };
  const reason = isSame ? 'a part of it cannot be deleted' : 'it has changed just now';
  return { action: 'move', keptAs: await renameToYours(hidden, path), reason };
};

/** Applies the rule to one path. Null if the command is not going to start. Throws the errors of the file system. */
export const clearOldOutput = async (
  old: OldOutput,
  { cleans, key, isWanted }: Clearing,
): Promise<Cleared | null> => {
  const { path } = old;
  const hidden = join(dirname(path), `.flockstep-old-${key}`);
  // A master that was killed while it deleted this output has left the rest.
  if (cleans && (await cachedLstat(hidden)) !== null) await removeGradually(bytesOfText(hidden));
  const action = await actionOn(old, cleans);
  if (action === 'none') return { action };
  if (!(await isWanted())) return null;
  if (action === 'overwrite') return { action };
  if (action === 'copy') return { action, keptAs: await copyToYours(path) };
  const cleared =
    action === 'move'
      ? { action, keptAs: await renameToYours(path, path) }
      : await deleteOwn(old, hidden);
  // What has moved may be the result of the master that has taken the item over.
  const isPutBack =
    cleared.keptAs !== undefined &&
    !(await isWanted()) &&
    (await renameIfFree(cleared.keptAs, path));
  return isPutBack ? null : cleared;
};
