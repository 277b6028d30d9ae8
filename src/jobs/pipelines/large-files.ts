/**
 * Gives a command a large upstream file without copying it, while protecting the original from
 * writes. The first method that works is used:
 *
 * - A clone (reflink), on file systems that can share blocks between files.
 * - A link, after removing the stored file's write permission.
 *
 * A command can restore the permission with chmod; damage.ts detects any writes that follow.
 * Permissions do not restrict the root user, so for root no link is made and the caller copies the
 * file.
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
