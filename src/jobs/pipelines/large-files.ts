/**
 * Gives a command a large upstream file without copying it, while protecting the original from
 * writes. The first method that works is used:
 *
 * - A clone (reflink), on file systems that can share blocks between files.
 * - A link, after removing the stored file's write permission.
 *
 * If the file cannot be protected (store/read-only.ts), the caller copies it.
 */
import { constants } from 'node:fs';
import { copyFile, link, symlink } from 'node:fs/promises';
import { onFailure } from '../../base/errors/expected-failures.ts';
import { makeReadOnly } from '../store/read-only.ts';

const succeeds = (call: Promise<void>): Promise<boolean> => call.then(() => true, onFailure(false));

export const clone = (source: string, target: Buffer): Promise<boolean> =>
  succeeds(copyFile(source, target, constants.COPYFILE_FICLONE_FORCE | constants.COPYFILE_EXCL));

/** Resolves to false if the file cannot be protected or linked, and must be copied. */
export const linkReadOnly = async (
  source: string,
  target: Buffer,
  mode: number,
): Promise<boolean> => {
  if (!(await makeReadOnly(source, mode))) return false;
  return (await succeeds(link(source, target))) || succeeds(symlink(source, target));
};
