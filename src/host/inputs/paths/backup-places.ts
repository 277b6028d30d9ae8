/**
 * Chooses the hidden directory that holds the backups of a path while a command runs.
 *
 * Many scripts begin by removing their output directory, so backups must not stay next to the path.
 * They are assembled there, and then renamed into the highest directory that accepts them, up to
 * the one that also contains the working directory. A rename never leaves the file system, so it
 * needs no space, and can be reversed after the command.
 *
 * The names depend only on the path. If a master is killed, the next attempt on that path therefore
 * finds its backups, even in another job.
 */
import { hash } from 'node:crypto';
import { mkdir, rmdir } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { errnoOf } from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { isAtOrBelow, pathsUpFrom } from '../../../base/strings/paths.ts';
import { fsyncDirectory, renameWithRetry } from '../../fs/durable.ts';
import { cachedLstat, siblingPath, type Lstat } from './trees.ts';
import { cachedStatusAsync } from '../../fs/file-stamp.ts';

const STICKY = 0o1000n;
/** With these errors, a directory refuses the backups, and the next lower one is tried. */
const REFUSAL_ERRNOS: ReadonlySet<string> = new Set([
  'EXDEV',
  'EACCES',
  'EPERM',
  'EROFS',
  'EDQUOT',
  'ENOSPC',
]);

/** `below` leads from the parent of the backup directory to the path. */
const backupDirectoryName = (below: string): string => {
  const digest = hash('sha256', bytesOfText(below)).slice(0, 16);
  return `.flockstep-saved-${basename(below).slice(0, 40)}-${digest}`;
};

/** The backup directory next to the path. */
export const nearbyDirectoryOf = (path: string): string =>
  siblingPath(path, backupDirectoryName(basename(path)));

/** The backup directories above the nearby one, highest first. */
const distantDirectoriesOf = (path: string, reach: 'project' | 'all'): string[] => {
  const [absolute, here] = [resolve(path), process.cwd()];
  const upwards = pathsUpFrom(dirname(absolute));
  const top = reach === 'all' ? -1 : upwards.findIndex((each) => isAtOrBelow(here, each));
  const all = here === '/' || reach === 'all' ? [...upwards, '/'] : upwards;
  return all
    .slice(1, top < 0 ? undefined : top + 1)
    .map((parent) => join(parent, backupDirectoryName(relative(parent, absolute))))
    .map((directory) => (isAtOrBelow(directory, here) ? relative(here, directory) : directory))
    .toReversed();
};

/** Whether the directory exists, and is not one that another user has put in a place like /tmp. */
const isUsable = async (directory: string, lstat: Lstat): Promise<boolean> => {
  const status = await lstat(directory);
  if (status?.isDirectory() !== true) return false;
  if (Number(status.uid) === process.geteuid?.()) return true;
  return (((await cachedStatusAsync(bytesOfText(dirname(directory))))?.mode ?? 0n) & STICKY) === 0n;
};

export interface BackupSearch {
  readonly lstat: Lstat;
  /** 'all' also finds the backups of a run that had another working directory. */
  readonly reach: 'project' | 'all';
}

/** The backup directories of the path that exist. */
export const findBackupDirectories = async (
  path: string,
  { lstat, reach }: BackupSearch,
): Promise<string[]> => {
  const nearby = nearbyDirectoryOf(path);
  const found: string[] = [];
  for (const directory of distantDirectoriesOf(path, reach))
    if (await isUsable(directory, lstat)) found.push(directory);
  return (await lstat(nearby)) === null ? found : [...found, nearby];
};

/** Resolves to false if `directory` refuses the entries. */
const moveInto = async (directory: string, entries: readonly string[]): Promise<boolean> => {
  try {
    // The directory is private, because the entries lose the protection of their ancestors.
    await mkdir(bytesOfText(directory), 0o700).catch((error: unknown) => {
      if (errnoOf(error) !== 'EEXIST') throw error;
    });
    if (!(await isUsable(directory, cachedLstat))) return false;
    for (const entry of entries)
      await renameWithRetry(bytesOfText(entry), bytesOfText(join(directory, basename(entry))));
  } catch (error) {
    if (!REFUSAL_ERRNOS.has(errnoOf(error) ?? '')) throw error;
    await rmdir(bytesOfText(directory)).catch(ignoreFailure);
    return false;
  }
  for (const each of [directory, dirname(directory)]) await fsyncDirectory(bytesOfText(each));
  return true;
};

/**
 * Moves entries of the nearby backup directory out of the command's reach. They stay where they are
 * if no higher directory accepts them.
 */
export const moveOutOfReach = async (path: string, entries: readonly string[]): Promise<void> => {
  if (entries.length === 0) return;
  for (const directory of distantDirectoriesOf(path, 'project'))
    if (await moveInto(directory, entries)) break;
  await rmdir(bytesOfText(nearbyDirectoryOf(path))).catch(ignoreFailure);
};
