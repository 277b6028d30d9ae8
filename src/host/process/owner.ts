/** Lets root change the job of another user without leaving files that its owner cannot use. */
import { statSync } from 'node:fs';
import { withStoreError } from '../../base/errors/errors.ts';

/** Does nothing unless this process is root and `path` belongs to another user. It cannot be undone. */
export const becomeOwnerOf = (path: string): void => {
  if (process.geteuid?.() !== 0) return;
  withStoreError('become the owner of', path, () => {
    const { uid, gid } = statSync(path);
    if (uid === 0) return;
    process.setgroups?.([gid]);
    process.setgid?.(gid);
    process.setuid?.(uid);
  });
};
