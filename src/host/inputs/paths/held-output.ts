/**
 * Holds the finished files of a `--makes` directory aside while its item runs again, so that none of
 * them ends up in the new result. They may be the only copy, so only a success deletes them.
 *
 * The place depends only on the job and the path, and each attempt uses its own subdirectory. A
 * later attempt therefore finds what a killed or failed one held, and never overwrites it.
 */
import type { BigIntStats } from 'node:fs';
import { rmdir } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { renameWithRetry } from '../../fs/durable.ts';
import { makeInputDirectory } from '../../fs/input-calls.ts';
import { removeGradually } from '../../fs/remove-gradually.ts';
import { temporaryName } from '../../fs/user-files.ts';
import { mirrorDirectory } from './kept-copies.ts';
import type { OldOutput } from './old-output.ts';
import { isDeletable, isUnmodified } from './ownership.ts';
import { cachedLstat, freshLstat, pathIn, readTree, siblingPath, type Tree } from './trees.ts';

export const HELD_PREFIX = '.flockstep-old-';

/**
 * The files that an attempt of `item` starts without. What the item's own unfinished attempt wrote
 * may be a checkpoint, and so may a single file. A directory that the job did not create may hold
 * inputs that the command edits in place.
 */
export const filesToHold = ({ tree, own, creator, record }: OldOutput, item: string): string[] =>
  (creator === 'job' && tree.directories.has('.') ? [...own.values()] : [])
    .filter(({ name, finished }) => isDeletable(own, name) && (finished ?? record?.item !== item))
    .map(({ name }) => name);

const move = async (name: string, from: string, to: string): Promise<void> => {
  await makeInputDirectory(bytesOfText(dirname(pathIn(to, name))));
  await renameWithRetry(bytesOfText(pathIn(from, name)), bytesOfText(pathIn(to, name)));
};

/** Removes the directories between `root` and the files `names`, if they are empty. */
const removeParents = async (root: string, names: readonly string[]): Promise<void> => {
  for (const parent of new Set(names.map((name) => dirname(name))))
    for (let each = parent; each !== '.'; each = dirname(each))
      await rmdir(bytesOfText(pathIn(root, each))).catch(ignoreFailure);
};

export class HeldOutput {
  /** Whether the command has written nothing, so that the path has its old files again. */
  isPutBack = false;
  private readonly directory: string;
  private readonly tree: Tree;
  private readonly ownDirectory: string;
  private readonly moved = new Set<string>();

  /** `key` identifies the path within the job. */
  constructor(tree: Tree, key: string) {
    const name = `${HELD_PREFIX}${basename(tree.root).slice(0, 40)}-${key.slice(0, 16)}`;
    this.tree = tree;
    this.directory = siblingPath(tree.root, name);
    this.ownDirectory = `${this.directory}/${Date.now()}${temporaryName()}`;
  }

  /** The declared directory itself stays, because the command may not be the one to create it. */
  async hold(names: readonly string[]): Promise<void> {
    const { root, files, directories } = this.tree;
    // The files lose the protection of the declared directory.
    if (names.length > 0)
      await mirrorDirectory(this.directory, directories.get('.') as BigIntStats);
    for (const name of names) {
      // If this master was suspended, the file may be the next lease holder's by now.
      const status = await freshLstat(pathIn(root, name));
      if (status === null || !isUnmodified(files.get(name), status)) continue;
      await move(name, root, this.ownDirectory);
      this.moved.add(name);
    }
    await removeParents(root, names);
  }

  /** Undoes `hold` if the command has written nothing. */
  async putBackIfUnused(): Promise<void> {
    const { tree, moved, ownDirectory } = this;
    if (moved.size === 0) return;
    for (const [name, status] of (await readTree(tree.root, cachedLstat)).files)
      if (moved.has(name) || !isUnmodified(tree.files.get(name), status)) return;
    this.isPutBack = true;
    for (const name of moved) await move(name, ownDirectory, tree.root);
    await removeGradually(bytesOfText(ownDirectory));
    await rmdir(bytesOfText(this.directory)).catch(ignoreFailure);
  }

  /** Deletes what this and earlier attempts have held. */
  async discard(): Promise<void> {
    if ((await cachedLstat(this.directory)) !== null)
      await removeGradually(bytesOfText(this.directory));
  }
}
