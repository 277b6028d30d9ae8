/**
 * Opens the coordination directory and the output directory.
 *
 * A directory is rejected, with a one-line error that gives the path and the remedy, if it is
 * missing, not a directory, a symbolic link, owned by another user, world-writable or not writable.
 * A coordination directory is identified by a marker file. It is also rejected if it contains
 * unrelated files or another version's marker, or requires a format feature that this release
 * lacks.
 *
 * Many masters may open the same empty directory at once. The checks are made only on opening;
 * every user who may write to the directory is trusted.
 */
import {
  accessSync,
  constants,
  lstatSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmdirSync,
  type Stats,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import {
  errnoOf,
  FlockstepError,
  storeError,
  storeErrorWithAdvice,
  withStoreError,
} from '../../base/errors/errors.ts';
import { isDirectory } from '../../base/records/generated/directory.ts';
import { layout } from '../../base/records/layout.ts';
import { JOB_LINKS } from './job-links.ts';
import { RealDirectory, type RealDirectoryOptions } from './directory.ts';
import { makeDirectoryDurable } from './durable.ts';
import { watchDirectory } from './hangs/watched-calls.ts';
import { renewDirectoryAsync } from './name-cache.ts';
import { createOnceAt } from './publish.ts';
import { readRegularFile } from './read.ts';
import { parseJson } from '../../base/strings/json.ts';
import { checkCapabilities } from './capabilities.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

export interface OpenOptions {
  /**
   * If true, a missing directory is created, provided that its parent exists. Otherwise a missing
   * directory is an error. With an explicit `false`, the error message suggests passing `create`,
   * so leave the option undefined if the user cannot set it.
   */
  readonly create?: boolean;
  /** With `create`, also creates missing parents. */
  readonly parents?: boolean;
}

const MARKER_SCHEMA = 'flockstep-directory-v1';
const MARKER_TEXT = `${JSON.stringify({ schema: MARKER_SCHEMA })}\n`;
const MARKER_BYTES_MAX = 4096;

/** These exist in every coordination directory that has been opened. */
const FIXED_DIRECTORIES: readonly string[] = [
  layout.rosters,
  layout.registers,
  layout.views,
  layout.aborts,
  layout.payloads,
  layout.temporary,
  layout.epochs,
];

const directoryError = (path: string, why: string): FlockstepError =>
  new FlockstepError('E_DIRECTORY', `${path} ${why}`, { details: { path } });

const statusOf = (path: string): Stats | null => {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) ?? null;
  } catch (error) {
    const errno = errnoOf(error);
    if (errno === 'ENOTDIR')
      throw directoryError(
        path,
        'cannot be reached: one of its parents is not a directory; choose another path',
      );
    if (errno === 'EACCES')
      throw directoryError(path, 'cannot be reached: permission denied on a parent directory');
    if (errno === 'ELOOP')
      throw directoryError(path, 'cannot be reached: symbolic links in its path form a loop');
    throw storeError('stat', path, error);
  }
};

const createMissing = async (path: string, parents: boolean): Promise<void> => {
  const parent = dirname(path);
  if (statusOf(parent) === null) {
    if (!parents)
      throw directoryError(path, `does not exist, nor does ${parent}; create ${parent} first`);
    await createMissing(parent, parents);
  }
  try {
    await makeDirectoryDurable(path);
  } catch (error) {
    if (errnoOf((error as Error).cause) === 'EACCES')
      throw directoryError(path, `cannot be created: ${parent} is not writable by this user`);
    throw error;
  }
};

const accessProblem = (path: string): string | null => {
  try {
    accessSync(path, constants.R_OK | constants.W_OK | constants.X_OK);
    return null;
  } catch (error) {
    const errno = errnoOf(error);
    if (errno === 'EROFS') return 'is on a file system mounted read-only; mount it read-write';
    if (errno === 'EACCES')
      return 'is not fully accessible: you need read, write and execute permission (chmod u+rwx)';
    throw storeErrorWithAdvice(
      'check access to',
      path,
      error,
      'its file system may be unavailable',
    );
  }
};

/**
 * Tests whether the mount ignores file modes, by checking whether a new directory created with mode
 * 700 ends up world-writable.
 */
const ignoresModes = (path: string): boolean => {
  try {
    const probe = mkdtempSync(`${path}/.flockstep-probe-`);
    const { mode } = lstatSync(probe);
    rmdirSync(probe);
    return (mode & 0o002) !== 0;
  } catch (error) {
    if (errnoOf(error) === undefined) throw error;
    return false;
  }
};

const MODES_IGNORED =
  'is writable by everybody, because its mount ignores file modes (as exFAT and Windows drives ' +
  'in WSL do); choose a directory on a Linux file system, such as your home file system';

/** The most relevant reason why a directory is unusable, or null. */
export const findDirectoryProblem = (path: string, status: Stats): string | null => {
  if (status.isSymbolicLink()) return 'is a symbolic link; specify the directory itself';
  if (!status.isDirectory()) return 'is not a directory; choose another path';
  const user = process.geteuid?.() ?? 0;
  if (user !== 0 && status.uid !== user)
    return (
      `belongs to another user (uid ${status.uid}; yours is ${user}); ` +
      'to take over a stopped job, resume it in a copy (cp -a). Locks in a copy do not exclude ' +
      'those in the original; to share a lock between users, use `flockstep lock`'
    );
  if ((status.mode & 0o002) !== 0)
    return ignoresModes(path)
      ? MODES_IGNORED
      : 'is writable by everybody; run chmod o-w on it, or create a directory inside it';
  return accessProblem(path);
};

/** Resolves symbolic links in the parents, but never in the last component. */
const canonicalParent = (path: string): string => {
  if (path === '/')
    throw directoryError(path, 'is the root directory; choose a directory below it');
  // If this fails, statusOf reports the error.
  return unlessFailing(() => join(realpathSync(dirname(path)), basename(path))) ?? path;
};

/** Returns the absolute path of a directory that this process may work in. Throws E_DIRECTORY. */
const validateDirectory = async (given: string, options: OpenOptions): Promise<string> => {
  // Refresh the name cache, because another host may have renamed the directory and created a new
  // one.
  await renewDirectoryAsync(dirname(resolve(given)));
  const path = canonicalParent(resolve(given));
  watchDirectory(path);
  let status = statusOf(path);
  if (status === null) {
    if (options.create !== true) {
      const remedy =
        options.create === false ? 'create it, set the `create` option,' : 'create it,';
      throw directoryError(path, `does not exist; ${remedy} or check the path`);
    }
    await createMissing(path, options.parents ?? false);
    status = statusOf(path);
    if (status === null)
      throw directoryError(
        path,
        'was created but cannot be found; check that its file system is still mounted',
      );
  }
  const problem = findDirectoryProblem(path, status);
  if (problem !== null) throw directoryError(path, problem);
  return path;
};

/**
 * True for the entries that a coordination directory may contain before its marker exists or is
 * visible to this client.
 */
const isFlockstepEntry = (name: string): boolean =>
  [...FIXED_DIRECTORIES, layout.requests, layout.submissions, layout.retired].includes(name) ||
  name.startsWith(layout.requiresPrefix) ||
  name.startsWith(JOB_LINKS.coordination) ||
  /^\.flockstep-(marker|doctor)-[0-9a-f]{32}$/.test(name) ||
  // NFS and FUSE clients give these names to files that are removed while open.
  /^\.(nfs[0-9a-f]+|fuse_hidden[0-9a-f]+)$/.test(name);

/**
 * Returns 'ours' if the marker at `path` is the one that this version writes. Throws E_RECORD if it
 * is damaged or belongs to another version.
 */
const readMarker = (path: string): 'ours' | 'absent' => {
  const bytes = readRegularFile(path, MARKER_BYTES_MAX);
  if (bytes === null) return 'absent';
  const text = Buffer.from(bytes).toString('utf8');
  if (text === MARKER_TEXT) return 'ours';
  const parsed = parseJson(text);
  if (parsed === undefined)
    throw new FlockstepError(
      'E_RECORD',
      `${path} is damaged: invalid JSON. Move it out of the directory and try again`,
    );
  const { schema } = (parsed ?? {}) as { schema?: unknown };
  const why =
    typeof schema === 'string' && schema !== MARKER_SCHEMA
      ? `was written by another version of flockstep (its schema is ${JSON.stringify(schema)}, ` +
        `but this version reads ${MARKER_SCHEMA}). ` +
        'Use the version that created this directory, or choose another directory'
      : `${isDirectory(parsed) ? 'was reformatted by another program' : 'is malformed'}. ` +
        'Move it out of the directory and try again';
  throw new FlockstepError('E_RECORD', `${path} ${why}`, { details: { path, remedy: null } });
};

/**
 * Creates the marker in an empty directory, or accepts the marker that another master has created.
 */
const markDirectory = async (path: string): Promise<void> => {
  const marker = `${path}/${layout.marker}`;
  if (readMarker(marker) === 'ours') return;
  const names = withStoreError('list', path, () => readdirSync(path));
  // The listing may show the marker even though `readMarker` just missed it, because an NFS client
  // caches a failed lookup for up to a minute. Listing has cleared that cache, so `createOnceAt`
  // below will find the existing marker.
  const isMarked = names.includes(layout.marker);
  const unrelatedNames = names.filter((name) => !isFlockstepEntry(name)).sort();
  if (!isMarked && unrelatedNames.length > 0)
    throw directoryError(
      path,
      `is not empty (it contains ${JSON.stringify(unrelatedNames[0])}) and is not a flockstep ` +
        'directory; choose an empty or new directory',
    );
  // The temporary file goes beside the marker, so that no subdirectory needs to exist yet.
  const outcome = await createOnceAt({
    temporaryDirectory: path,
    temporaryPrefix: '.flockstep-marker-',
    target: marker,
    bytes: Buffer.from(MARKER_TEXT),
    maxBytes: MARKER_BYTES_MAX,
  });
  // Another master created the marker first. Reading it throws if it is not compatible.
  if (outcome.outcome === 'exists') readMarker(marker);
};

/** Opens a coordination directory, and creates its marker file if it is new. */
export const openCoordinationDirectory = async (
  path: string,
  options: OpenOptions & RealDirectoryOptions = {},
): Promise<RealDirectory> => {
  const root = await validateDirectory(path, options);
  await markDirectory(root);
  checkCapabilities(root);
  const directory = new RealDirectory(root, options);
  directory.calibrate(layout.marker, MARKER_BYTES_MAX);
  await directory.makeContainers(FIXED_DIRECTORIES);
  return directory;
};

/** Opens an existing directory without creating or changing anything. */
export const openForReading = (path: string): RealDirectory => {
  const root = canonicalParent(resolve(path));
  const status = statusOf(root);
  if (status === null) throw directoryError(root, 'does not exist; check the path');
  if (!status.isDirectory()) throw directoryError(root, 'is not a directory; choose another path');
  return new RealDirectory(root);
};

/** Like `openForReading`, but requires the marker of a coordination directory. */
export const openCoordinationForReading = (path: string): RealDirectory => {
  const directory = openForReading(path);
  if (readMarker(`${directory.root}/${layout.marker}`) === 'absent')
    throw directoryError(
      directory.root,
      `is not a flockstep directory: it has no ${layout.marker}`,
    );
  checkCapabilities(directory.root);
  return directory;
};

/**
 * Checks an output directory, creates it if asked, and returns its absolute path. It may hold any
 * files.
 */
export const openOutputDirectory = (path: string, options: OpenOptions = {}): Promise<string> =>
  validateDirectory(path, { parents: true, ...options });
