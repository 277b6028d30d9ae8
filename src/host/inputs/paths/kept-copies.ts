/**
 * Finalizes the backups of the user's files after a command has run (saved-files.ts creates them).
 * A backup is discarded if it equals the file now in its place or an earlier backup, and is
 * otherwise made permanent.
 *
 * If the `--makes` path NAME is a file, its permanent backup is `NAME.yours`, or `.NAME.yours` if it
 * is inherited (old-output.ts). If it is a directory, the backups go into `.NAME.yours/`. Existing
 * files are never replaced. Copies have only the owner's permission bits, because the original may
 * have been restricted by an ACL, which Node cannot read. An inherited NFSv4 ACL may still grant
 * access.
 */
import type { BigIntStats } from 'node:fs';
import { access, chmod, constants, lchown, mkdir, symlink, utimes } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { ignoreFailure, onFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { backupNameOf } from '../../../base/strings/yours.ts';
import { renameWithRetry } from '../../fs/durable.ts';
import { modifiedUsOf } from '../../fs/file-stamp.ts';
import {
  copyInput,
  isChmodRejected,
  makeInputDirectory,
  pooledInputCalls,
} from '../../fs/input-calls.ts';
import { syncFile, toUtimesSeconds } from '../../fs/user-files.ts';
import { cachedStat } from './statuses.ts';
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
  if ((await cachedLstat(path)) === null) await mkdir(bytesOfText(path), 0o700);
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
  const mirror = async (name: string): Promise<void> => {
    if (mirrored.has(name)) return;
    if (name !== '.') await mirror(dirname(name));
    await mirrorDirectory(
      await findBackupDirectory(path, name),
      saved.directories.get(name) as BigIntStats,
    );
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
    const inPlace = status.isFile() ? cachedStat(bytesOfText(original)) : cachedLstat(original);
    if (await isEqual(original, await inPlace)) {
      settled.intact.add(name);
      continue;
    }
    const place = await findBackupPath(owner, name, isEqual);
    if ((await cachedLstat(place)) === null) {
      // The command may have removed the directory that contained the path.
      await makeInputDirectory(bytesOfText(dirname(path)));
      if (name !== '.') await mirror(dirname(name));
      await renameWithRetry(bytesOfText(source), bytesOfText(place));
    }
    settled.kept.push(place);
  }
};
