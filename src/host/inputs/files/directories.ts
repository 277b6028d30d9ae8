/**
 * Lists input directories for a single scan, and counts the entries that are skipped.
 *
 * A subdirectory that cannot be listed is reported and does not stop the scan. A file that
 * disappears during the scan is not an input, but a file that is still listed is never skipped
 * silently.
 */
import type { BigIntStats } from 'node:fs';
import { basename, dirname } from 'node:path';
import { cachedStatus, cachedStatusAsync, identityKey } from '../../fs/file-stamp.ts';
import { statAsync } from '../../fs/input-calls.ts';
import { FlockstepError, storeError } from '../../../base/errors/errors.ts';
import { outputLayout } from '../../../base/records/output-layout.ts';
import type { InputRoots } from './roots.ts';
import type { InputSelection } from './filters.ts';
import type { InputSource } from './source.ts';
import { isJobDirectory } from './job-directories.ts';
import { listEntries } from '../../fs/listing.ts';
import { walkTree, type WalkEntry } from '../../fs/walk.ts';
import { unlessUnreachable } from '../../fs/presence.ts';

export type DirectorySource = Extract<InputSource, { kind: 'directory' }>;

export interface ListedInput {
  readonly name: string;
  /**
   * The path on this host. It is a Buffer if `name` had to be escaped, usually because the file
   * name is not valid UTF-8.
   */
  readonly path: string | Buffer;
  readonly kind: WalkEntry['kind'];
  /** The reason why a directory could not be listed, for an entry of kind 'closed'. */
  readonly errno?: string;
  /**
   * Identifies the file independently of mount points and of how its path was typed (see
   * origins.ts).
   */
  readonly origin: string;
}

export interface DirectoryListing {
  readonly entries: ListedInput[];
  /** The number of hidden names that were skipped, not counting flockstep's own. */
  readonly hidden: number;
  /** The directories that were skipped because they belong to other jobs. */
  readonly jobDirectories: string[];
}

const FLOCKSTEP_NAME = /^\.flockstep/;
const RESULT_DIRECTORIES: ReadonlySet<string> = new Set([outputLayout.results, outputLayout.files]);

/** Device and inode, which identify a directory under any path. */
const identityOf = (status: BigIntStats | null): string | null => status && identityKey(status);

/** The caller supplies the stat result, so that it can avoid a call that blocks the heartbeat. */
type DirectoryFilter = (path: string, status: BigIntStats | null) => boolean;

/**
 * Returns a filter that rejects the directories in which this job keeps its records and results.
 */
export const outsideOwnDirectories = (directory: string, output: string): DirectoryFilter => {
  const outputIdentity = identityOf(cachedStatus(output));
  const own = new Set([identityOf(cachedStatus(directory)), outputIdentity]);
  own.delete(null);
  // Recognize the result subdirectories by name rather than by inode. They may not exist yet when
  // the filter is created, and a stat at that point would make an NFS client cache them as missing.
  const isResultDirectory = (path: string): boolean =>
    RESULT_DIRECTORIES.has(basename(path)) &&
    identityOf(cachedStatus(dirname(path))) === outputIdentity;
  return (path, status) => !own.has(identityOf(status)) && !isResultDirectory(path);
};

export const checkInputDirectory = async (path: string): Promise<void> => {
  const status = await statAsync(path).catch((error: unknown) => {
    throw storeError('stat', path, error);
  });
  if (status === null)
    throw new FlockstepError('E_DIRECTORY', `input directory ${path} does not exist`);
  if (!status.isDirectory())
    throw new FlockstepError('E_DIRECTORY', `input ${path} is not a directory`);
};

export const listedInput = (
  { path: root, prefix = '' }: DirectorySource,
  { name, path, kind, errno }: WalkEntry,
  roots: InputRoots,
): ListedInput => ({
  name: prefix + name,
  path: path ?? `${root}/${name}`,
  kind,
  origin: roots.originBelow(root, name),
  ...(errno === undefined ? {} : { errno }),
});

export interface ListingOptions {
  /** Decides whether a directory is scanned. */
  readonly mayEnter: DirectoryFilter;
  readonly selection: InputSelection;
  readonly roots: InputRoots;
}

export const listInputs = async (
  source: DirectorySource,
  { mayEnter, selection, roots }: ListingOptions,
): Promise<DirectoryListing> => {
  const { path: root, prefix = '' } = source;
  await checkInputDirectory(root);
  let hidden = 0;
  const jobDirectories: string[] = [];
  const entries = await walkTree(root, {
    admit: (name, leaf, isDirectory) => {
      if (leaf.startsWith('.')) {
        if (!FLOCKSTEP_NAME.test(leaf)) hidden += 1;
        return false;
      }
      return selection.admits(name, isDirectory);
    },
    mayList: async (path) => mayEnter(String(path), await cachedStatusAsync(path)),
    enter: (path, listed, name) => {
      const belongsToJob = isJobDirectory(path, listed);
      if (belongsToJob) jobDirectories.push(prefix + name);
      return !belongsToJob;
    },
  });
  return {
    entries: (entries ?? []).map((entry) => listedInput(source, entry, roots)),
    hidden,
    jobDirectories,
  };
};

/**
 * Given inputs that could not be found, lists their directories again and returns the inputs that
 * are still there. The others have been removed. The failure to open a file does not by itself
 * prove that it was removed, because the client may have cached its name as missing.
 */
export const stillListed = async (inputs: readonly ListedInput[]): Promise<ListedInput[]> => {
  const listings = new Map<string, Promise<ReadonlySet<string>>>();
  const namesIn = async (path: string): Promise<ReadonlySet<string>> => {
    const entries = (await unlessUnreachable(path, () => listEntries(path))) ?? [];
    return new Set(entries.map(({ bytes }) => bytes.toString('utf8')));
  };
  const still: ListedInput[] = [];
  for (const input of inputs) {
    const path = String(input.path);
    const parent = dirname(path);
    const listing = listings.get(parent) ?? namesIn(parent);
    listings.set(parent, listing);
    // A name that had to be escaped, usually because it is not valid UTF-8, cannot be compared with
    // the listing. Treat it as still present, so that the caller tries to read it again.
    if (typeof input.path !== 'string' || (await listing).has(basename(path))) still.push(input);
  }
  return still;
};
