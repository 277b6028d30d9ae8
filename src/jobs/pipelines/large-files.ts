/**
 * Gives a command a large file of an earlier job without copying it, and so that writing to it cannot
 * change that job. The first of these ways that works here is taken:
 *
 *   a clone   on a file system that shares blocks between files
 *   a link    after the stored file has lost its write permission
 *
 * A command can undo the second with chmod; damage.ts notices what it then writes. Permissions do not
 * stop root, so root gets no link, and the caller copies the file.
 */
import { constants } from 'node:fs';
import { access, chmod, copyFile, link, symlink } from 'node:fs/promises';
import { onFailure } from '../../base/errors/expected-failures.ts';

const succeeds = (call: Promise<void>): Promise<boolean> => call.then(() => true, onFailure(false));

export const clone = (source: string, target: Buffer): Promise<boolean> =>
  succeeds(copyFile(source, target, constants.COPYFILE_FICLONE_FORCE | constants.COPYFILE_EXCL));

/** Resolves to false if the file cannot be protected or linked, and must be copied. */
export const linkReadOnly = async (
  source: string,
  target: Buffer,
  mode: number,
): Promise<boolean> => {
  if (process.geteuid?.() === 0) return false;
  if ((mode & 0o222) !== 0) await succeeds(chmod(source, mode & 0o7555));
  if (await succeeds(access(source, constants.W_OK))) return false;
  return (await succeeds(link(source, target))) || succeeds(symlink(source, target));
};
