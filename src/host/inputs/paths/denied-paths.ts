/**
 * Handles a recorded path that this user may no longer read. Its state is unknown, so a run fails.
 * A reading command, which a colleague may use, only names it as not checked.
 */
import { access, constants } from 'node:fs/promises';
import { deniedError, errnoOf } from '../../../base/errors/errors.ts';
import type { OnDenied } from '../../../base/ports/inputs.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';

export const isDenied = (path: string): Promise<boolean> =>
  access(bytesOfText(path), constants.R_OK).then(
    () => false,
    (error: unknown) => errnoOf(error) === 'EACCES',
  );

export const throwDenied: OnDenied = (path) => {
  throw deniedError(path);
};

export const throwIfDenied = async (path: string): Promise<void> => {
  if (await isDenied(path)) throwDenied(path);
};
