/**
 * Publishes a master's state by writing each update (a frame) to a new file, `<sequence>.json`,
 * instead of rewriting one file in place. No client has looked up the new name before, so none can
 * have a stale copy. Only the last few files are retained.
 *
 * However slow removal is, at most REMOVAL_BACKLOG_MAX extra files exist. A reader may find a
 * half-written frame; it verifies the digest and reads again.
 */
import { closeSync, fsyncSync, mkdirSync, unlink } from 'node:fs';
import {
  boundedText,
  errnoOf,
  FlockstepError,
  storeError,
  withStoreError,
} from '../../../base/errors/errors.ts';
import type { TrailWriter } from '../../../base/ports/directory.ts';
import { FRAME_FILES_KEPT } from '../../../base/records/limits.ts';
import { createOwnFile, WRITE_FLAGS, writeAllAt } from '../durable.ts';
import { DIRECTORY_MODE } from '../modes.ts';
import type { SyncMode } from '../mount/medium.ts';
import { closeQuietly, isGone } from '../read.ts';

/** With this many files awaiting removal, the next write fails. */
const REMOVAL_BACKLOG_MAX = 256;

/**
 * Creates the directory `path`, and returns a writer that adds frames to it. If `syncMode` returns
 * 'before', a frame is synced before its write returns. Otherwise it is not synced.
 */
export const createFrameFiles = (path: string, syncMode: () => SyncMode): TrailWriter => {
  try {
    mkdirSync(path, { mode: DIRECTORY_MODE });
  } catch (error) {
    // The path includes this master's random ID, so EEXIST means that our own mkdir succeeded but
    // the server's reply was lost.
    if (errnoOf(error) !== 'EEXIST') throw storeError('create directory', path, error);
  }
  /** The paths of the files that exist, oldest first. */
  const existing: string[] = [];
  let isRemoving = false;

  /** Removes old frames one at a time, in the thread pool. */
  const removeOld = (): void => {
    const [oldest] = existing;
    if (isRemoving || oldest === undefined || existing.length <= FRAME_FILES_KEPT) return;
    isRemoving = true;
    unlink(oldest, (error) => {
      isRemoving = false;
      // A failed removal is retried after the next frame.
      if (error !== null && !isGone(error)) return;
      existing.shift();
      removeOld();
    });
  };

  const write = (frame: Uint8Array, sequence: number): void => {
    const file = `${path}/${sequence}.json`;
    if (existing.length >= FRAME_FILES_KEPT + REMOVAL_BACKLOG_MAX)
      throw new FlockstepError(
        'E_STORE',
        boundedText(
          'this master cannot send more messages, because the file system is not deleting ' +
            `its old ones in ${path} fast enough`,
        ),
        { details: { operation: 'write', path: file, errno: 'unknown' } },
      );
    const descriptor = createOwnFile(file, WRITE_FLAGS);
    existing.push(file);
    try {
      writeAllAt(descriptor, frame, null);
      if (syncMode() === 'before') fsyncSync(descriptor);
    } catch (error) {
      closeQuietly(descriptor);
      throw storeError('write', file, error);
    }
    withStoreError('close', file, () => closeSync(descriptor));
    removeOld();
  };
  return { write };
};
