/**
 * Protects a stored file that is handed out as a link, because a write through the link would damage
 * the result. A user can restore the permission with chmod; damage.ts detects any writes that follow.
 */
import { constants } from 'node:fs';
import { access, chmod } from 'node:fs/promises';
import { ignoreFailure, onFailure } from '../../base/errors/expected-failures.ts';

export const WRITE_PERMISSIONS = 0o222;

/** Permissions do not restrict the root user, who must therefore get a copy. */
export const obeysPermissions = (): boolean => process.geteuid?.() !== 0;

/** Removes the file's write permissions. Resolves to false if this user can still write to it. */
export const makeReadOnly = async (path: string | Buffer, mode: number): Promise<boolean> => {
  if (!obeysPermissions()) return false;
  if ((mode & WRITE_PERMISSIONS) !== 0)
    await chmod(path, mode & 0o7777 & ~WRITE_PERMISSIONS).catch(ignoreFailure);
  return access(path, constants.W_OK).then(() => false, onFailure(true));
};
