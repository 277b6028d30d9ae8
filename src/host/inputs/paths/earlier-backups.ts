/**
 * Protects the permanent backups of a path (kept-copies.ts) from its next command. They lie next to
 * the path, where `rm -rf DIRECTORY` or `rm NAME.*` would remove them. Each gets a hard link in the
 * backup directory, from which it is restored if necessary.
 */
import { link } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { BoundedMap } from '../../../base/async/bounded-map.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { groupBy } from '../../../base/records/collections.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { backupNameOf, isBackupPath } from '../../../base/strings/yours.ts';
import { renameWithRetry } from '../../fs/durable.ts';
import { makeInputDirectory } from '../../fs/input-calls.ts';
import { listEntryNames } from '../../fs/listing.ts';
import { copyPrivately, mirrorDirectory } from './kept-copies.ts';
import { cachedLstat, pathIn, readTree, siblingPath, type Tree } from './trees.ts';
import { unlessUnreachable } from '../../fs/presence.ts';

const DIRECTORIES_REMEMBERED = 512;

/** The names of the permanent backups in a directory, by the name to which `.yours` was added. */
const listBackups = async (directory: string): Promise<ReadonlyMap<string, string[]>> => {
  const names = (await unlessUnreachable(directory, () => listEntryNames(directory))) ?? [];
  return groupBy(names.filter(isBackupPath), (name) => name.replace(/\.yours\d*$/, ''));
};

/** Finds permanent backups. It lists each directory only once, because all items may share it. */
export class EarlierBackups {
  private readonly listings = new BoundedMap<ReturnType<typeof listBackups>>(
    DIRECTORIES_REMEMBERED,
  );

  /** Returns the names of the backups next to `path`, as of the directory's listing. */
  async listed(path: string): Promise<string[]> {
    const directory = resolve(dirname(path));
    const backups = await this.listings
      .getOrCompute(directory, () => listBackups(directory))
      .catch((error: unknown) => {
        this.listings.delete(directory);
        throw error;
      });
    return [basename(path), `.${basename(path)}`].flatMap((base) => backups.get(base) ?? []);
  }

  /** Like `listed`, but also finds the backups that attempts have made since. */
  async current(path: string): Promise<string[]> {
    const names = new Set(await this.listed(path));
    for (const base of [basename(path), `.${basename(path)}`])
      for (let count = 1; ; count++) {
        const name = backupNameOf(base, count);
        const sibling = siblingPath(path, name);
        if (!names.has(name) && !(await unlessUnreachable(sibling, () => cachedLstat(sibling))))
          break;
        names.add(name);
      }
    return [...names];
  }
}

/** Links the backups `names`, which lie next to `path`, into the existing directory `root`. */
export const linkBackups = async (
  path: string,
  names: readonly string[],
  root: string,
): Promise<void> => {
  for (const name of names) {
    const { files, directories, root: source } = await readTree(siblingPath(path, name));
    const placeOf = (below: string): string => pathIn(`${root}/${name}`, below);
    for (const [below, status] of directories) await mirrorDirectory(placeOf(below), status);
    for (const [below, status] of files) {
      if (!status.isFile() && !status.isSymbolicLink()) continue;
      const [from, to] = [bytesOfText(pathIn(source, below)), bytesOfText(placeOf(below))];
      // A file system without hard links needs a copy. Another user's private backup gets neither.
      await link(from, to).catch((error: unknown) => {
        ignoreFailure(error);
        return unlessUnreachable(from, () => copyPrivately(from, to, status));
      });
    }
  }
};

/** Puts back the backups next to `path` that are missing. `linked` is what `linkBackups` built. */
export const restoreBackups = async (path: string, linked: Tree): Promise<void> => {
  const restored: string[] = [];
  for (const name of [...linked.directories.keys(), ...linked.files.keys()]) {
    if (name === '.' || restored.some((above) => name.startsWith(`${above}/`))) continue;
    const place = siblingPath(path, name);
    if ((await cachedLstat(place)) !== null) continue;
    await makeInputDirectory(bytesOfText(dirname(place)));
    await renameWithRetry(bytesOfText(pathIn(linked.root, name)), bytesOfText(place));
    restored.push(name);
  }
};
