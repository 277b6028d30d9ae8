/**
 * The manifest of an export directory: one line for each item, with the paths that were written for
 * it. An export appends a "begun" line before it writes an item, and rewrites the manifest at its end.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { errnoOf, refuseUsage, storeError } from '../../base/errors/errors.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { appendLines } from '../../host/fs/user-files.ts';
import { parseJsonLines } from '../../base/strings/json.ts';

export const MANIFEST = '.flockstep-export';

/** Releases before format 5 wrote none of the optional keys. */
export interface ManifestEntry {
  readonly item: string;
  /** Identifies the attempt. */
  readonly of: string;
  /** The epoch of the job. */
  readonly job?: string;
  /** Files and links, beginning with `stdout`. */
  readonly paths: readonly string[];
  /** The size of each path; 0 for a link. */
  readonly sizes?: readonly number[];
  /** The digest of each path; '' if it is not known. */
  readonly digests?: readonly string[];
  /** Whether `paths` has the pickle of a Python call's result, if there is one. */
  readonly withPickles?: boolean;
  /** The directories of {out}. */
  readonly directories?: readonly string[];
  /** The files of earlier results that stay beside this one, because the user has changed them. */
  readonly left?: readonly string[];
  /** A file that was modified since this time may be the user's. Default: the time of the manifest. */
  readonly uncheckedSinceMs?: number;
}

const BEGUN = 'begun ';

/** Any of the paths of such an entry may be missing, or still hold an earlier result. */
export const isBegun = ({ of }: ManifestEntry): boolean => of.startsWith(BEGUN);

/** A begun entry stands beside the item's other entries, whose files are still there. */
export const keyOf = (entry: ManifestEntry): string =>
  isBegun(entry) ? `${entry.item} ${entry.of} ${entry.paths[0]}` : entry.item;

const arePaths = (paths: unknown): boolean =>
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
    arePaths(paths) &&
    arePaths(directories) &&
    arePaths(left) &&
    Array.isArray(digests) &&
    digests.every((digest) => typeof digest === 'string') &&
    Array.isArray(sizes) &&
    sizes.every(Number.isInteger)
  );
};

/**
 * Empty directories do not count, because a purge of old files leaves those of an export behind. A
 * directory that cannot be read may hold anything.
 */
const holdsFiles = (path: string): boolean =>
  unlessFailing(() =>
    readdirSync(path, { withFileTypes: true }).some(
      (entry) => !entry.isDirectory() || holdsFiles(join(path, entry.name)),
    ),
  ) ?? true;

/** The keys come from `keyOf`. Throws E_USAGE for a directory that is neither empty nor an export. */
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
      `--export: ${root} holds something else, or has lost its ${MANIFEST}; ` +
        `choose an empty directory or a new one`,
    );
  const written = new Map<string, ManifestEntry>();
  if (!names.includes(MANIFEST)) return written;
  // An interrupted export may have left a line incomplete.
  for (const value of parseJsonLines(readFileSync(join(root, MANIFEST))))
    if (isManifestEntry(value)) written.set(keyOf(value), value);
  return written;
};

export const manifestBytes = (entries: Iterable<ManifestEntry>): Buffer =>
  Buffer.concat(Array.from(entries, (each) => Buffer.from(`${JSON.stringify(each)}\n`)));

/** Returns a function that notes an entry as begun. Concurrent calls share one write. */
export const beginnerIn = (root: string): ((entry: ManifestEntry) => Promise<void>) => {
  const path = join(root, MANIFEST);
  const waiting: ManifestEntry[] = [];
  let last = Promise.resolve();
  const flush = (): Promise<void> =>
    // The first line break ends a line that was left incomplete.
    appendLines(path, '', `\n${manifestBytes(waiting.splice(0)).toString()}`).catch((error) => {
      throw storeError('write', path, error);
    });
  return (entry) => {
    if (waiting.push({ ...entry, of: BEGUN + entry.of }) === 1) last = last.then(flush);
    return last;
  };
};
