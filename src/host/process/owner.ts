/**
 * Lets the root user change another user's job without leaving files that the job's owner cannot
 * use.
 */
import { statSync } from 'node:fs';
import { storeErrorWithAdvice } from '../../base/errors/errors.ts';

/**
 * Irreversibly switches to the uid and gid of `path`. Does nothing unless this process runs as root
 * and `path` belongs to another user.
 */
export const becomeOwnerOf = (path: string): void => {
  if (process.geteuid?.() !== 0) return;
  try {
    const { uid, gid } = statSync(path);
    if (uid === 0) return;
    process.setgroups?.([gid]);
    process.setgid?.(gid);
    process.setuid?.(uid);
  } catch (error) {
    throw storeErrorWithAdvice(
      'switch to the user who owns',
      path,
      error,
      'run flockstep as that user instead of root',
    );
  }
};
