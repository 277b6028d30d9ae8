/**
 * Handles a recorded path that this user may no longer read. Its state is unknown, so a run fails.
 * A reading command, which a colleague may use, only names it as not checked.
 */
import { access, constants } from 'node:fs/promises';
import { errnoOf, storeError } from '../../../base/errors/errors.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';

export type OnDenied = (path: string) => void;

export const isDenied = (path: string): Promise<boolean> =>
  access(bytesOfText(path), constants.R_OK).then(
    () => false,
    (error: unknown) => errnoOf(error) === 'EACCES',
  );

export const throwDenied: OnDenied = (path) => {
  const error = Object.assign(new Error('permission denied'), { code: 'EACCES' });
  throw storeError('cannot examine', path, error);
};

export const throwIfDenied = async (path: string): Promise<void> => {
  if (await isDenied(path)) throwDenied(path);
};
