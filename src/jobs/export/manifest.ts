/**
 * The manifest of an export directory: one JSON line per item, listing the paths that were written
 * for it. Before writing an item's files, an export appends a line marked "begun", in case it is
 * interrupted. When it finishes, it rewrites the whole manifest.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { errnoOf, refuseUsage, storeError, withStoreError } from '../../base/errors/errors.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { appendLines } from '../../host/fs/user-files.ts';
import { parseJsonLines } from '../../base/strings/json.ts';
import type { ItemResult } from '../reader/results/item-result.ts';

export const MANIFEST = '.flockstep-export';

/**
 * One line of the manifest. The optional keys are absent in manifests from before storage format 5.
 */
export interface ManifestEntry {
  readonly item: string;
  /**
   * Identifies the attempt that produced the result (`attemptOf`). Prefixed with
   * "begun " while the export of the item is incomplete.
   */
  readonly of: string;
  /** The epoch of the job. */
  readonly job?: string;
  /** Files and links, beginning with `stdout`. */
  readonly paths: readonly string[];
  /** The size of each file; 0 for a symbolic link. */
  readonly sizes?: readonly number[];
  /** The digest of each path; '' if it is not known. */
  readonly digests?: readonly string[];
  /**
   * True for a Python call that was exported by a release that also exports pickled return values.
   * A call whose entry lacks this flag is exported again.
   */
  readonly withPickles?: boolean;
  /** The directories of {out}. */
  readonly directories?: readonly string[];
  /**
   * Files from older results that were left in this item's directory because the user had edited
   * them.
   */
  readonly left?: readonly string[];
  /**
   * Files modified after this time must be checked for user edits. Defaults to the manifest's
   * modification time.
   */
  readonly uncheckedSinceMs?: number;
}

/**
 * Identifies the attempt that produced a result. The manifest stores this text as `of`, so its
 * format must not change.
 */
export const attemptOf = ({ startedAt, attempts, status }: ItemResult): string =>
  `${status} ${startedAt} ${attempts}`;

const BEGUN = 'begun ';

/**
 * Whether the entry's export was started but not completed. Its files may be missing, or may still
 * hold an older result.
 */
export const isBegun = ({ of }: ManifestEntry): boolean => of.startsWith(BEGUN);

/**
 * A "begun" entry gets its own key, so that it does not replace the item's other entries, whose
 * files still exist.
 */
export const manifestKeyOf = (entry: ManifestEntry): string =>
  isBegun(entry) ? `${entry.item} ${entry.of} ${entry.paths[0]}` : entry.item;

const areSafeRelativePaths = (paths: unknown): boolean =>
  Array.isArray(paths) &&
  paths.every(
    (path) => typeof path === 'string' && !path.startsWith('/') && !path.split('/').includes('..'),
  );

const isManifestEntry = (value: unknown): value is ManifestEntry => {
  const {
    item,
    of,
    job = '',
    paths,
    sizes = [],
    digests = [],
    directories = [],
    left = [],
    uncheckedSinceMs = 0,
  } = (value ?? {}) as Record<string, unknown>;
  return (
    [item, of, job].every((text) => typeof text === 'string') &&
    typeof uncheckedSinceMs === 'number' &&
    areSafeRelativePaths(paths) &&
    areSafeRelativePaths(directories) &&
    areSafeRelativePaths(left) &&
    Array.isArray(digests) &&
    digests.every((digest) => typeof digest === 'string') &&
    Array.isArray(sizes) &&
    sizes.every(Number.isInteger)
  );
};

/**
 * Whether the tree contains any file. Empty directories are ignored, because a site's purge of old
 * files leaves them behind. An unreadable directory is assumed to contain files.
 */
const holdsFiles = (path: string): boolean =>
  unlessFailing(() =>
    readdirSync(path, { withFileTypes: true }).some(
      (entry) => !entry.isDirectory() || holdsFiles(join(path, entry.name)),
    ),
  ) ?? true;

/**
 * Returns the entries, keyed by `manifestKeyOf`. Throws E_USAGE for a directory that is neither
 * empty nor an export.
 */
export const readManifest = (root: string): Map<string, ManifestEntry> => {
  let names: string[];
  try {
    names = readdirSync(root);
  } catch (error) {
    if (errnoOf(error) === 'ENOENT') return new Map();
    throw storeError('list', root, error);
  }
  if (!names.includes(MANIFEST) && holdsFiles(root))
    refuseUsage(
      `--export: ${root} is not empty and does not hold an earlier export; ` +
        `choose an empty directory or a new one`,
    );
  const written = new Map<string, ManifestEntry>();
  if (!names.includes(MANIFEST)) return written;
  const path = join(root, MANIFEST);
  // An interrupted export may have left a line incomplete.
  for (const value of parseJsonLines(withStoreError('read', path, () => readFileSync(path))))
    if (isManifestEntry(value)) written.set(manifestKeyOf(value), value);
  return written;
};

export const manifestBytes = (entries: Iterable<ManifestEntry>): Buffer =>
  Buffer.concat(Array.from(entries, (each) => Buffer.from(`${JSON.stringify(each)}\n`)));

/**
 * Returns a function that appends a "begun" line for an entry. Concurrent calls share one write.
 */
export const createManifestAppender = (root: string): ((entry: ManifestEntry) => Promise<void>) => {
  const path = join(root, MANIFEST);
  const waiting: ManifestEntry[] = [];
  let last = Promise.resolve();
  const flush = (): Promise<void> =>
    // The leading newline terminates any incomplete line left by an interrupted export.
    appendLines(path, '', `\n${manifestBytes(waiting.splice(0)).toString()}`).catch((error) => {
      throw storeError('write', path, error);
    });
  return (entry) => {
    if (waiting.push({ ...entry, of: BEGUN + entry.of }) === 1) last = last.then(flush);
    return last;
  };
};
