/**
 * Finalizes the backups of the user's files after a command has run (saved-files.ts creates them).
 * A backup is discarded if it equals the file now in its place or an earlier backup, and is
 * otherwise made permanent.
 *
 * If the `--makes` path NAME is a file, its permanent backup is `NAME.yours`. If it is a directory
 * or is inherited (old-output.ts), the backup is hidden. Existing files are never replaced. Copies
 * have only the owner's permission bits, because the original may have been restricted by an ACL,
 * which Node cannot read. An inherited NFSv4 ACL may still grant access.
 */
import type { BigIntStats } from 'node:fs';
import { access, chmod, constants, lchown, symlink, utimes } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { backupNameOf } from '../../../base/strings/yours.ts';
import { renameWithRetry } from '../../fs/durable.ts';
import { modifiedUsOf, cachedStatusAsync } from '../../fs/file-stamp.ts';
import {
  copyInput,
  isChmodRejected,
  makeInputDirectory,
  pooledInputCalls,
} from '../../fs/input-calls.ts';
import { syncFile, toUtimesSeconds } from '../../fs/user-files.ts';
import { makeDirectories } from '../../process/make-directories.ts';
import { siblingPath, cachedLstat, hashTreeEntry, freshLstat, pathIn, type Tree } from './trees.ts';

/** The path whose files are backed up. See `OldOutput`. */
export interface BackupSource {
  readonly path: string;
  readonly isInherited?: boolean;
}

export interface BackupOutcome {
  /** The names of the backed-up files that are identical to the file now in their place. */
  readonly intact: Set<string>;
  /** The paths of the permanent backups. */
  readonly kept: string[];
}

/**
 * Gives a copy the group of its original, and also its owner if this process runs as the root user.
 */
const copyOwner = async (path: Buffer, { uid, gid }: BigIntStats): Promise<void> => {
  const owner = process.geteuid?.() === 0 ? Number(uid) : -1;
  await lchown(path, owner, Number(gid)).catch(ignoreFailure);
};

/**
 * Restricts a file to the owner's bits of `mode`. If the file system rejects chmod, access is left
 * to the server.
 */
const makePrivate = (path: Buffer, mode: number): Promise<void> =>
  chmod(path, (mode & 0o700) | 0o400).catch((error: unknown) => {
    if (!isChmodRejected(error)) throw error;
  });

/** Makes a durable copy of a file or link, accessible only to its owner. */
export const copyPrivately = async (
  source: Buffer,
  copy: Buffer,
  status: BigIntStats,
): Promise<void> => {
  if (status.isSymbolicLink()) return symlink(await pooledInputCalls.readlink(source), copy);
  await copyInput(source, copy, 0o700);
  await makePrivate(copy, Number(status.mode));
  await utimes(copy, new Date(), toUtimesSeconds(modifiedUsOf(status))).catch(ignoreFailure);
  await syncFile(copy);
  await copyOwner(copy, status);
};

/**
 * Creates a private directory for the backups from the directory `original`, or makes an existing
 * one private.
 */
export const mirrorDirectory = async (path: string, original: BigIntStats): Promise<void> => {
  // Items share the directories of hidden backups, so another may be creating this one.
  if ((await cachedLstat(path)) === null) await makeDirectories(bytesOfText(path), 0o700);
  else await makePrivate(bytesOfText(path), 0o700);
  await copyOwner(bytesOfText(path), original);
};

/** Whether a file or directory that already exists at a candidate backup path can be reused. */
type IsReusable = (candidate: string, status: BigIntStats) => Promise<boolean> | boolean;

/**
 * Tries the backup names for `base` in order, starting at number `count`, and returns the first
 * that is free or reusable. Number 0 is `base` itself, and number 1 is `base.yours`.
 */
const firstUsableName = async (
  base: string,
  count: number,
  isReusable: IsReusable,
): Promise<string> => {
  const candidate = count === 0 ? base : backupNameOf(base, count);
  const status = await freshLstat(candidate);
  const isGood = status === null || (await isReusable(candidate, status));
  return isGood ? candidate : firstUsableName(base, count + 1, isReusable);
};

const hiddenSiblingOf = (path: string): string => siblingPath(path, `.${basename(path)}`);

/**
 * Says where the backup of the file `name` under a declared path belongs. A script that lists the
 * output's directory would find even a hidden sibling, so hidden backups go beside the outermost
 * directory in the project: that of `out/ann` is `.out.yours/ann`. `holder` is the highest directory
 * into which the backup can be renamed.
 */
export const backupSourceOf = (
  owner: BackupSource,
  name: string,
  holder = '.',
): [source: BackupSource, name: string] => {
  const [top = '', ...below] = relative('.', owner.path).split('/');
  const isHidden = name !== '.' || owner.isInherited === true;
  const isInProject = top !== '..' && below.length > 0 && resolve(holder) === process.cwd();
  return isHidden && isInProject ? [{ path: top }, join(...below, name)] : [owner, name];
};

/**
 * Returns the directory for the backups from the subdirectory `name` of `path` ('.' for `path`
 * itself).
 */
const findBackupDirectory = async (path: string, name: string): Promise<string> => {
  const isReusable: IsReusable = (candidate, status) =>
    status.isDirectory() &&
    access(bytesOfText(candidate), constants.W_OK | constants.X_OK).then(
      () => true,
      onFailure(false),
    );
  if (name === '.') return firstUsableName(hiddenSiblingOf(path), 1, isReusable);
  return findBackupPath({ path }, name, isReusable);
};

/**
 * Returns the backup path for the file `name` under `path` ('.' for `path` itself): the first
 * candidate that either does not exist yet, or holds a file for which `isReusable` returns true.
 */
export const findBackupPath = async (
  { path, isInherited = false }: BackupSource,
  name: string,
  isReusable: IsReusable = () => false,
): Promise<string> => {
  if (name === '.')
    return firstUsableName(isInherited ? hiddenSiblingOf(path) : path, 1, isReusable);
  return firstUsableName(
    `${await findBackupDirectory(path, dirname(name))}/${basename(name)}`,
    0,
    isReusable,
  );
};

/**
 * Moves the backups that are still needed out of `saved`, which can then be deleted. Updates
 * `settled` incrementally, so that it is accurate even after an error.
 */
export const preserveChangedFiles = async (
  owner: BackupSource,
  saved: Tree,
  settled: BackupOutcome,
): Promise<void> => {
  const { path } = owner;
  const mirrored = new Set<string>();
  const mirror = async (top: string, name: string, status: BigIntStats): Promise<void> => {
    if (mirrored.has(name)) return;
    if (name !== '.') await mirror(top, dirname(name), status);
    await mirrorDirectory(await findBackupDirectory(top, name), status);
    mirrored.add(name);
  };
  for (const [name, status] of saved.files) {
    const [source, original] = [pathIn(saved.root, name), pathIn(path, name)];
    let content: Promise<string | undefined> | undefined;
    const isEqual = async (other: string, otherStatus: BigIntStats | null): Promise<boolean> => {
      const savedDigest =
        otherStatus?.size === status.size && (await (content ??= hashTreeEntry(source, status)));
      return (
        typeof savedDigest === 'string' &&
        savedDigest === (await hashTreeEntry(other, otherStatus as BigIntStats))
      );
    };
    const inPlace = status.isFile()
      ? cachedStatusAsync(bytesOfText(original))
      : cachedLstat(original);
    if (await isEqual(original, await inPlace)) {
      settled.intact.add(name);
      continue;
    }
    const [top, below] = backupSourceOf(owner, name, dirname(dirname(saved.root)));
    const place = await findBackupPath(top, below, isEqual);
    if ((await cachedLstat(place)) === null) {
      // The command may have removed the directory that contained the path.
      await makeInputDirectory(bytesOfText(dirname(top.path)));
      const parent = saved.directories.get(dirname(name)) ?? status;
      if (below !== '.') await mirror(top.path, dirname(below), parent);
      await renameWithRetry(bytesOfText(source), bytesOfText(place));
    }
    settled.kept.push(place);
  }
};
