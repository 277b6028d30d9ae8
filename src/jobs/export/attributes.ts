/**
 * Sets the mode and modification time of an exported file or directory to those of the command's
 * original output.
 */
import { storeError } from '../../base/errors/errors.ts';
import type { Attributes } from '../../base/ports/output-files.ts';
import type { FileCalls } from '../../host/fs/file-calls.ts';
import { isChmodRejected } from '../../host/fs/input-calls.ts';
import { toUtimesSeconds } from '../../host/fs/user-files.ts';

/**
 * Ignores a rejected attribute change. Some file systems do not support modes, and others assign
 * all files to one user, so that nobody else may change their attributes.
 */
const ignoreRefusal = (error: unknown): void => {
  if (!isChmodRejected(error)) throw error;
};

export const setAttributes = async (
  calls: FileCalls,
  path: string | Buffer,
  { mode, modifiedUs }: Attributes,
): Promise<void> => {
  await calls.utimes(path, new Date(), toUtimesSeconds(modifiedUs)).catch(ignoreRefusal);
  // Skip chmod if the mode is already right. This lstat is cheap on a network file system, because
  // the reply to utimes has just filled the client's attribute cache.
  const status = await calls.lstat(path);
  if (status !== null && (Number(status.mode) & 0o7777) === mode) return;
  await calls.chmod(path, mode).catch(ignoreRefusal);
};

/**
 * Sets a directory's attributes, but always gives the owner full permissions, so that the directory
 * can be updated and removed.
 */
export const setDirectoryAttributes = async (
  calls: FileCalls,
  path: Buffer,
  { mode, modifiedUs }: Attributes,
): Promise<void> => {
  try {
    // Preserve the setgid bit inherited from the parent directory. Sites use it to assign new files
    // to a project's group and quota.
    const setgid = Number((await calls.lstat(path))?.mode ?? 0) & 0o2000;
    await setAttributes(calls, path, { mode: mode | 0o700 | setgid, modifiedUs });
  } catch (error) {
    throw storeError('write', String(path), error);
  }
};
