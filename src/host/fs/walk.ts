/**
 * Lists a directory tree in sorted order, without following symbolic links to directories.
 *
 * Names are compared by code units, so that all hosts get the same order whatever their locale. A
 * name that is not UTF-8 is escaped. An unreadable subdirectory is returned as an entry of kind
 * 'closed'.
 */
import { errnoOf, storeError } from '../../base/errors/errors.ts';
import { decodeFileName, pathBelow } from './file-names.ts';
import { listEntries, type ListedEntry } from './listing.ts';
import type { TreeEntry } from '../../base/ports/output-files.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { traverse } from './traverse.ts';
import { isAbsent } from './presence.ts';

export interface WalkEntry extends TreeEntry {
  /** The real path, if the name was escaped. */
  readonly path?: Buffer;
}

export interface WalkOptions {
  /**
   * Called for every entry, with its path relative to the root (`name`) and the last component of
   * that path (`leaf`). Returning false omits the entry and everything below it.
   */
  readonly admit?: (name: string, leaf: string, isDirectory: boolean) => boolean;
  /** With more entries than this, including directories, the walk stops and returns null. */
  readonly entriesMax?: number;
  /** Called before a directory below the root is listed. Resolving to false omits it. */
  readonly mayList?: (path: string | Buffer) => Promise<boolean>;
  /**
   * Called with the entries of every directory below the root. Returning false omits the directory.
   */
  readonly enter?: (path: string | Buffer, listed: readonly ListedEntry[], name: string) => boolean;
}

export interface WalkDirectory {
  /** The path relative to the root of the walk, or '' for the root itself. */
  readonly name: string;
  /** The path to pass to system calls. It is a Buffer if it is not valid UTF-8. */
  readonly path: string | Buffer;
}

/** Returns the name and path of the entry in `directory` whose raw name is `bytes`. */
export const childOf = (
  directory: WalkDirectory,
  bytes: Buffer,
): WalkDirectory & { readonly leaf: string } => {
  const { text: leaf, isExact } = decodeFileName(bytes);
  const name = directory.name === '' ? leaf : `${directory.name}/${leaf}`;
  return { name, leaf, path: pathBelow(directory.path, isExact ? leaf : bytes) };
};

export const kindOf = (
  type: Pick<ListedEntry['entry'], 'isFile' | 'isSymbolicLink'>,
): TreeEntry['kind'] => (type.isFile() ? 'file' : type.isSymbolicLink() ? 'link' : 'other');

export const walkEntry = ({ name, path }: WalkDirectory, kind: TreeEntry['kind']): WalkEntry =>
  typeof path === 'string' ? { name, kind } : { name, kind, path };

export const byName = (a: TreeEntry, b: TreeEntry): number =>
  a.name < b.name ? -1 : a.name > b.name ? 1 : 0;

export const walkTree = async (
  root: string,
  options: WalkOptions = {},
): Promise<WalkEntry[] | null> => {
  const entries: WalkEntry[] = [];
  const { entriesMax = Infinity } = options;
  let visited = 0;
  const visit = (
    directory: WalkDirectory,
    listed: ListedEntry[] | WalkEntry,
  ): WalkDirectory[] | null => {
    if (!Array.isArray(listed)) {
      entries.push(listed);
      return [];
    }
    if (directory.name !== '' && options.enter?.(directory.path, listed, directory.name) === false)
      return [];
    const pendingDirectories: WalkDirectory[] = [];
    for (const { bytes, entry } of listed) {
      const { name, leaf, path } = childOf(directory, bytes);
      const isDirectory = entry.isDirectory();
      if (options.admit?.(name, leaf, isDirectory) === false) continue;
      if (++visited > entriesMax) return null;
      if (isDirectory) pendingDirectories.push({ name, path });
      else entries.push(walkEntry({ name, path }, kindOf(entry)));
    }
    return pendingDirectories;
  };
  const { mayList } = options;
  const read = async (directory: WalkDirectory): Promise<ListedEntry[] | WalkEntry> =>
    directory.name === '' || mayList === undefined || (await mayList(directory.path))
      ? listDirectory(directory)
      : [];
  const isWhole = await traverse({ name: '', path: root }, { read, visit });
  return isWhole ? entries.sort(byName) : null;
};

/**
 * Lists a directory. If a subdirectory cannot be listed, returns a single entry that represents it
 * in the result. Throws if the root cannot be listed.
 */
const listDirectory = async ({ name, path }: WalkDirectory): Promise<ListedEntry[] | WalkEntry> => {
  try {
    return await listEntries(path);
  } catch (error) {
    ignoreFailure(error);
    if (name === '') throw storeError('list', String(path), error);
    // A directory that has been removed or replaced since its parent was listed is reported as a
    // file. The caller learns its actual state when it opens the entry.
    const kind = isAbsent(error) ? 'file' : 'closed';
    return { ...walkEntry({ name, path }, kind), errno: errnoOf(error) ?? 'unknown' };
  }
};
