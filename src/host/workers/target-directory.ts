/**
 * Builds a private working directory for an exploration's target. It mirrors the user's working
 * directory and each of its ancestors, with one symbolic link per entry. Relative paths therefore
 * resolve as usual, but files that the target creates do not clutter the user's directories.
 */
import { randomBytes } from 'node:crypto';
import { cpSync, existsSync, lstatSync, opendirSync, readdirSync } from 'node:fs';
import {
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { workingDirectory } from '../process/raw-bytes.ts';
import { removeGradually } from '../fs/remove-gradually.ts';
import { errnoOf, storeErrorWithAdvice, withStoreError } from '../../base/errors/errors.ts';
import { bytesOfText, textOfBytes } from '../../base/strings/bytes.ts';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import { makeDirectoriesSync } from '../process/make-directories.ts';

/**
 * The largest directory that is mirrored. Every worker creates its own links, at about 20 µs each.
 */
const ENTRIES_MAX = 10_000;
/**
 * The name of every mirror directory. Mirrors are nested like the directories that they stand for:
 * the mirror of `/` is `SCRATCH/.flockstep-target`, that of `/home` is
 * `SCRATCH/.flockstep-target/.flockstep-target`, and so on.
 */
const MIRROR_NAME = '.flockstep-target';

/**
 * Lists the names as Latin-1, which preserves their bytes. Null if there are too many or the
 * directory cannot be read.
 */
const namesIn = (directory: string): string[] | null => {
  const names: string[] = [];
  try {
    const listing = opendirSync(bytesOfText(directory), { encoding: 'latin1', bufferSize: 256 });
    try {
      for (let entry = listing.readSync(); entry !== null; entry = listing.readSync())
        if (names.push(entry.name) > ENTRIES_MAX) return null;
    } finally {
      listing.closeSync();
    }
  } catch (error) {
    ignoreFailure(error);
    return null;
  }
  return names;
};

/** Joins a directory and a Latin-1 name from `namesIn` into a path of raw bytes. */
const joinRawPath = (parent: string | Buffer, name: string): Buffer =>
  Buffer.concat([
    typeof parent === 'string' ? bytesOfText(parent === '/' ? '' : parent) : parent,
    Buffer.from(`/${name}`, 'latin1'),
  ]);

const linkEntries = (source: string, names: readonly string[], directory: string): void => {
  withStoreError('make', directory, () => makeDirectoriesSync(directory, 0o700));
  for (const name of names.filter((each) => each !== MIRROR_NAME))
    try {
      symlinkSync(joinRawPath(source, name), joinRawPath(directory, name));
    } catch (error) {
      if (errnoOf(error) === 'EEXIST') continue;
      throw storeErrorWithAdvice(
        'create a link in',
        directory,
        error,
        'flockstep needs a writable TMPDIR with free space to set up a working directory for ' +
          'the program under test',
      );
    }
  // Zero the mtime, so that a nonzero mtime later shows that the target has changed the entries.
  utimesSync(directory, 0, 0);
};

const withParents = (path: string): string[] =>
  path === '/' ? [path] : [...withParents(dirname(path)), path];

const mirrorOf = (path: string, scratch: string): string =>
  scratch + `/${MIRROR_NAME}`.repeat(withParents(path).length);

/**
 * The path of the stamp file, which is written once the mirror is complete. It contains the path of
 * the user's working directory. Its mtime separates files that the target has created (newer) from
 * user files that the target has moved into the mirror (older).
 */
const stampOf = (scratch: string): string => `${scratch}/${MIRROR_NAME}-made`;

/**
 * Directories that could not be mirrored. Cached so that later calls do not list a huge directory
 * again.
 */
const unlinkable = new Set<string>();

/**
 * Returns the mirror of `source` under `scratch`, creating it if necessary. If `source` or an
 * ancestor cannot be mirrored, the target runs in the user's directory itself. Call
 * `returnMovedFiles` before removing `scratch`.
 */
export const targetDirectory = (scratch: string, source = workingDirectory()): string => {
  const directory = mirrorOf(source, scratch);
  if (existsSync(directory)) return directory;
  const paths = withParents(source).toReversed();
  const listings = unlinkable.has(source) ? [null] : paths.map(namesIn);
  if (listings.includes(null)) {
    unlinkable.add(source);
    return source !== workingDirectory() && existsSync(source) ? source : '.';
  }
  for (const [at, path] of paths.entries())
    linkEntries(path, listings[at] ?? [], mirrorOf(path, scratch));
  writeFileSync(stampOf(scratch), bytesOfText(source));
  return directory;
};

/** The user's directories in whose mirrors the target has added, removed or renamed an entry. */
const changedDirectories = (scratch: string, source: string): string[] =>
  withParents(source).filter(
    (path) => (statSync(mirrorOf(path, scratch), { throwIfNoEntry: false })?.mtimeMs ?? 0) !== 0,
  );

const entriesOf = (directory: string | Buffer): string[] =>
  readdirSync(directory, 'latin1').filter((name) => name !== MIRROR_NAME);

/**
 * Whether the tree at `top` contains anything older than `cutoffMs`, which means that it was moved
 * there. A move preserves the birth time or, across file systems, the modification time.
 */
const containsOlderFile = (top: Buffer, cutoffMs: number): boolean => {
  // Iterate, because the target may have created a tree that is too deep for recursion.
  const paths = [top];
  for (let path = paths.pop(); path !== undefined; path = paths.pop()) {
    const found = lstatSync(path);
    if (found.isSymbolicLink()) continue;
    if (Math.min(found.birthtimeMs || Infinity, found.mtimeMs) < cutoffMs) return true;
    if (found.isDirectory())
      for (const name of entriesOf(path).toReversed()) paths.push(joinRawPath(path, name));
  }
  return false;
};

/**
 * Moves a file or directory to `wanted`, adding a random suffix if that name is taken. Returns the
 * new path.
 */
const moveWithoutReplacing = (from: Buffer, wanted: Buffer): Buffer => {
  const isFree = lstatSync(wanted, { throwIfNoEntry: false }) === undefined;
  const suffix = isFree ? '' : `.moved-${randomBytes(4).toString('hex')}`;
  const to = Buffer.concat([wanted, Buffer.from(suffix)]);
  try {
    renameSync(from, to);
  } catch (error) {
    ignoreFailure(error);
    const options = { recursive: true, preserveTimestamps: true, verbatimSymlinks: true };
    cpSync(from.toString(), to.toString(), options);
    rmSync(from, { recursive: true });
  }
  return to;
};

/**
 * The fallback location for a file that cannot be moved to the user's directory. It is next to the
 * scratch directory, so it survives the cleanup.
 */
const fallbackPathOf = (scratch: string, name: string): Buffer =>
  joinRawPath(
    dirname(scratch.replace(/(?<=\/flockstep-scratch-\w+)\/.*/s, '')),
    `flockstep-moved-${name}`,
  );

const rescueEntry = (scratch: string, userDirectory: string, name: string): void => {
  const entry = joinRawPath(mirrorOf(userDirectory, scratch), name);
  let to: Buffer;
  try {
    to = moveWithoutReplacing(entry, joinRawPath(userDirectory, name));
  } catch (error) {
    ignoreFailure(error);
    to = moveWithoutReplacing(entry, fallbackPathOf(scratch, name));
  }
  // Leave a link behind, because a later run of the target may expect the file here.
  symlinkSync(to, entry);
};

/**
 * Rescues user files that the target has moved into the mirror, where they would be deleted along
 * with the scratch directory. For example, `data` in the mirror is a link to the user's real
 * directory, so `mv data/a b` moves the real file `a` into the mirror.
 *
 * Each such file is moved to where it would have ended up without the mirror: in this case, to `b`
 * in the user's working directory. Entries that are unreadable or have since been removed are
 * skipped.
 */
export const returnMovedFiles = (scratch: string, source = workingDirectory()): void => {
  unlessFailing(() => {
    for (const path of changedDirectories(scratch, source)) {
      const { mtimeMs } = statSync(stampOf(scratch));
      for (const name of entriesOf(mirrorOf(path, scratch)))
        unlessFailing(() => {
          if (containsOlderFile(joinRawPath(mirrorOf(path, scratch), name), mtimeMs))
            rescueEntry(scratch, path, name);
        });
    }
  });
};

/**
 * How many levels `returnAllMovedFiles` descends to find mirrors. The deepest are in
 * workspace-N/crashes/target-N.
 */
const SCRATCH_DEPTH_MAX = 3;

/**
 * Calls `returnMovedFiles` for every mirror under `root`, the scratch directory of a killed
 * process.
 */
export const returnAllMovedFiles = (root: string, depth = 0): void => {
  const source = unlessFailing(() => textOfBytes(readFileSync(stampOf(root))));
  // The stamp file is empty if the process was killed while writing it, in which case no target has
  // run.
  if (source?.startsWith('/') === true) returnMovedFiles(root, source);
  if (depth === SCRATCH_DEPTH_MAX) return;
  unlessFailing(() => {
    for (const entry of readdirSync(root, { withFileTypes: true }))
      if (entry.isDirectory() && entry.name !== MIRROR_NAME)
        returnAllMovedFiles(`${root}/${entry.name}`, depth + 1);
  });
};

/** Removes the files that the target has made below `scratch`, and restores the links. */
export const clearTargetDirectory = async (
  scratch: string,
  source = workingDirectory(),
): Promise<void> => {
  returnMovedFiles(scratch, source);
  for (const path of changedDirectories(scratch, source)) {
    const directory = mirrorOf(path, scratch);
    for (const name of entriesOf(directory)) await removeGradually(joinRawPath(directory, name));
    linkEntries(path, namesIn(path) ?? [], directory);
  }
};
