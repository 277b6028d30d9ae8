/**
 * Appends to a file that only this process writes, such as a log.
 *
 * The file is closed before the promise settles, so that other clients can see the bytes. Symbolic
 * links are not followed. The bytes are not synced, and a failed write may leave a part of them.
 */
import { constants } from 'node:fs';
import { asStoreError } from '../../base/errors/errors.ts';
import { writeAllWith } from './durable.ts';
import { FILE_MODE } from './modes.ts';
import { notRegularError, openError } from './read.ts';
import { closeAfter, fstatAsync, openAsync } from './descriptors.ts';
import { pooledCalls } from './file-calls.ts';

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
  await closeAfter(descriptor, async () => {
    if (!(await fstatAsync(descriptor)).isFile()) throw notRegularError(path);
    await writeAllWith(pooledCalls, descriptor, Buffer.concat(chunks));
  }).catch(asStoreError('append', path));
};
