/**
 * Opens the registry: a local directory in which one user's flockstep processes on this host find
 * each other and record the resources that they hold.
 */
import { accessSync, constants, lstatSync } from 'node:fs';
import { join } from 'node:path';
import { FlockstepError, messageOf } from '../../base/errors/errors.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { makeDirectoriesSync } from './make-directories.ts';

/**
 * The candidates for the registry's parent. TMPDIR comes last, because it may differ between
 * masters.
 */
const defaultParents = ({ TMPDIR = '' } = process.env): string[] =>
  ['/tmp', '/var/tmp', '/dev/shm', TMPDIR].filter((path) => path.startsWith('/'));

/**
 * The registry must be private. Masters delete the scratch directories that dead masters have
 * recorded in it, so another user with write access could make them delete arbitrary paths.
 */
const isPrivate = (path: string): boolean => {
  const { uid, mode } = lstatSync(path);
  return uid === process.getuid?.() && (mode & 0o170_077) === 0o040_000;
};

/**
 * Creates the registry in the first usable directory of `parents` if necessary, and returns its
 * path. Throws E_STORE if none is usable.
 */
export const openRegistry = (parents: readonly string[] = defaultParents()): string => {
  let cause = 'no temporary directory';
  for (const parent of parents) {
    const path = join(parent, `flockstep-${process.getuid?.()}`);
    try {
      makeDirectoriesSync(path, 0o700);
      accessSync(path, constants.W_OK);
      if (isPrivate(path)) return path;
      cause = `${path} exists, but is not a private directory that you own`;
    } catch (error) {
      ignoreFailure(error);
      cause = messageOf(error);
    }
  }
  throw new FlockstepError(
    'E_STORE',
    `cannot create the directory that tracks this host's masters: ${cause}. ` +
      'Set TMPDIR to another location that you can write to',
    { details: { remedy: null } },
  );
};
