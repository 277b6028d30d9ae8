/**
 * Temporarily backs up the user's files at a `--makes` path while a command may overwrite them.
 *
 * The backups are in a hidden directory next to the path. Each attempt that backs up files adds one
 * entry there, called a saved tree. A saved tree appears atomically, and stays until kept-copies.ts
 * has preserved or discarded all its files. The hidden directory's name depends only on the path,
 * so if a master is killed, the next attempt on that path finds the leftover backups, even in
 * another job.
 */
import { hash } from 'node:crypto';
import type { BigIntStats } from 'node:fs';
import { mkdir, symlink, utimes } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { messageOf, storeError } from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { pathsUpFrom } from '../../../base/strings/paths.ts';
import { listFirstNames } from '../../../base/strings/words.ts';
import { fsyncDirectory, renameWithRetry } from '../../fs/durable.ts';
import { modifiedUsOf } from '../../fs/file-stamp.ts';
import { makeInputDirectory, pooledInputCalls, copyInput } from '../../fs/input-calls.ts';
import { listEntryNames } from '../../fs/listing.ts';
import { makeAccessible, removeGradually } from '../../fs/remove-gradually.ts';
import { toUtimesSeconds, syncFile, temporaryName } from '../../fs/user-files.ts';
import {
  preserveChangedFiles,
  mirrorDirectory,
  copyOwner,
  makePrivate,
  type BackupOutcome,
} from './kept-copies.ts';
import { siblingPath, freshLstat, pathIn, readTree, type Tree } from './trees.ts';

/** The entry of the backup directory in which a saved tree is built before it is renamed. */
const INCOMPLETE = 'incomplete';

const backupDirectoryOf = (path: string): string => {
  const name = basename(path);
  const digest = hash('sha256', bytesOfText(name)).slice(0, 16);
  return siblingPath(path, `.flockstep-saved-${name.slice(0, 40)}-${digest}`);
};

/**
 * Reads a saved tree, and makes its directories accessible to the owner, so that files can be moved
 * out whatever modes a command has set.
 */
export const openSavedTree = async (root: string): Promise<Tree> => {
  const tree = await readTree(root);
  for (const [name, status] of tree.directories)
    await makeAccessible(bytesOfText(pathIn(root, name)), status);
  return tree;
};

/** The roots of the saved trees, oldest first. Null if nothing has been saved. */
export const savedTreesOf = async (path: string): Promise<string[] | null> => {
  const backupDirectory = backupDirectoryOf(path);
  if ((await freshLstat(backupDirectory)) === null) return null;
  const complete = (await listEntryNames(backupDirectory)).filter((name) => name !== INCOMPLETE);
  return complete.toSorted().map((name) => `${backupDirectory}/${name}`);
};

/**
 * Moves `source` into the backup directory of `path` as a new saved tree, and returns its new
 * location.
 */
export const moveAside = async (path: string, source: string): Promise<string> => {
  const root = `${backupDirectoryOf(path)}/${Date.now()}${temporaryName()}`;
  await makeInputDirectory(bytesOfText(dirname(root)));
  await renameWithRetry(bytesOfText(source), bytesOfText(root));
  return root;
};

const copyFile = async (source: Buffer, copy: Buffer, status: BigIntStats): Promise<void> => {
  if (status.isSymbolicLink()) return symlink(await pooledInputCalls.readlink(source), copy);
  await copyInput(source, copy, 0o700);
  await makePrivate(copy, Number(status.mode));
  await utimes(copy, new Date(), toUtimesSeconds(modifiedUsOf(status))).catch(ignoreFailure);
  await syncFile(copy);
  await copyOwner(copy, status);
};

/**
 * Copies the files `names` into a new saved tree. The copies are durable when this resolves. A
 * failure throws a storage error that names the file.
 */
export const copyAside = async (
  path: string,
  tree: Tree,
  names: readonly string[],
): Promise<void> => {
  if (names.length === 0) return;
  const backupDirectory = backupDirectoryOf(path);
  const [incomplete, root] = [
    `${backupDirectory}/${INCOMPLETE}`,
    `${backupDirectory}/${INCOMPLETE}/tree`,
  ];
  const ancestors = new Set(names.flatMap((name) => pathsUpFrom(`/${name}`).slice(1)));
  const directories = [...tree.directories].filter(
    ([name]) => name === '.' || ancestors.has(`/${name}`),
  );
  let current = path;
  try {
    await removeGradually(bytesOfText(incomplete));
    await makeInputDirectory(bytesOfText(backupDirectory));
    await mkdir(bytesOfText(incomplete), 0o700);
    for (const [name, status] of directories) await mirrorDirectory(pathIn(root, name), status);
    for (const name of names) {
      current = pathIn(path, name);
      const [source, copy] = [
        bytesOfText(pathIn(tree.root, name)),
        bytesOfText(pathIn(root, name)),
      ];
      await copyFile(source, copy, tree.files.get(name) as BigIntStats);
    }
    for (const [name] of directories) await fsyncDirectory(bytesOfText(pathIn(root, name)));
    await moveAside(path, root);
    for (const directory of [backupDirectory, dirname(path)])
      await fsyncDirectory(bytesOfText(directory));
  } catch (error) {
    throw storeError('cannot save a copy of', current, error);
  }
};

/**
 * Preserves or discards the backups of a path. Call this once no command is writing to it. Resolves
 * to the names of the backed-up files that are still unchanged in their original place. After an
 * error, the remaining backups stay where they are.
 */
export const finalizeBackups = async (
  path: string,
  warn: (text: string) => void,
): Promise<Set<string>> => {
  const backupDirectory = backupDirectoryOf(path);
  const { intact, kept }: BackupOutcome = { intact: new Set(), kept: [] };
  try {
    const roots = await savedTreesOf(path);
    if (roots === null) return intact;
    for (const root of roots)
      await preserveChangedFiles(path, await openSavedTree(root), { intact, kept });
    // Failures are ignored: on NFS, a directory cannot be removed while one of its files is open. A
    // later attempt removes it.
    for (const root of [...roots, `${backupDirectory}/${INCOMPLETE}`])
      await removeGradually(bytesOfText(root)).catch(ignoreFailure);
    await pooledInputCalls.rmdir(bytesOfText(backupDirectory)).catch(ignoreFailure);
  } catch (error) {
    ignoreFailure(error);
    warn(
      `could not move the backup of ${path} to its usual .yours location (${messageOf(error)}); ` +
        `look for your earlier files in ${backupDirectory}`,
    );
  }
  if (kept.length > 0)
    warn(
      `before the command ran, ${path} held data that may be yours; ` +
        `a backup is kept as ${listFirstNames([...new Set(kept)])}`,
    );
  return intact;
};
