/** Gives the copy of a file or directory the mode and time that its command left. */
import { storeError } from '../../base/errors/errors.ts';
import type { Attributes } from '../../base/ports/output-files.ts';
import type { FileCalls } from '../../host/fs/file-calls.ts';
import { isChmodRejected } from '../../host/fs/input-calls.ts';
import { toUtimesSeconds } from '../../host/fs/user-files.ts';

/** A file system may have no modes, or give all files to one user, who alone may change them. */
const ignoreRefusal = (error: unknown): void => {
  if (!isChmodRejected(error)) throw error;
};

export const setAttributes = async (
  calls: FileCalls,
  path: string | Buffer,
  { mode, modifiedUs }: Attributes,
): Promise<void> => {
  await calls.utimes(path, new Date(), toUtimesSeconds(modifiedUs)).catch(ignoreRefusal);
  // The reply to that change has put the attributes into the client's cache.
  const status = await calls.lstat(path);
  if (status !== null && (Number(status.mode) & 0o7777) === mode) return;
  await calls.chmod(path, mode).catch(ignoreRefusal);
};

/** The owner keeps all rights, so that the directory can be updated and removed. */
export const setDirectoryAttributes = async (
  calls: FileCalls,
  path: Buffer,
  { mode, modifiedUs }: Attributes,
): Promise<void> => {
  try {
    // The bit comes from the parent, and gives later files the group and quota of a project.
    const setgid = Number((await calls.lstat(path))?.mode ?? 0) & 0o2000;
    await setAttributes(calls, path, { mode: mode | 0o700 | setgid, modifiedUs });
  } catch (error) {
    throw storeError('write', String(path), error);
  }
};
