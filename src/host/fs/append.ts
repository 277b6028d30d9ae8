/**
 * Appends to a file that only this process writes, such as a log.
 *
 * The file is closed before the promise settles, so that other clients can see the bytes. Symbolic
 * links are not followed. The bytes are not synced, and a failed write may leave a part of them.
 */
import { constants } from 'node:fs';
import { storeError } from '../../base/errors/errors.ts';
import { FILE_MODE } from './durable.ts';
import { notRegular, openError } from './read.ts';
import { closeAfter, fstatAsync, openAsync, writeAllAsync } from './descriptors.ts';

const APPEND_FLAGS =
  constants.O_WRONLY |
  constants.O_APPEND |
  constants.O_CREAT |
  constants.O_NOFOLLOW |
  constants.O_NONBLOCK;

export const appendChunks = async (path: string, chunks: readonly Uint8Array[]): Promise<void> => {
  const descriptor = await openAsync(path, APPEND_FLAGS, FILE_MODE).catch((error: unknown) => {
    throw openError('append', path, error);
  });
  try {
    await closeAfter(descriptor, async () => {
      if (!(await fstatAsync(descriptor)).isFile()) throw notRegular(path);
      await writeAllAsync(descriptor, Buffer.concat(chunks));
    });
  } catch (error) {
    throw storeError('append', path, error);
  }
};
