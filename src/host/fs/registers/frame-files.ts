/**
 * Writes each frame of a register to its own file, `<sequence>.json`, and keeps the last few. No
 * client has looked up such a name before, so none has cached it.
 *
 * However slow removal is, at most REMOVAL_BACKLOG_MAX extra files exist. A reader may find half a
 * frame; it verifies the digest and reads again.
 */
import { closeSync, constants, fsyncSync, mkdirSync, unlink } from 'node:fs';
import { errnoOf, storeError, withStoreError } from '../../../base/errors/errors.ts';
import type { TrailWriter } from '../../../base/ports/directory.ts';
import { FRAME_FILES_KEPT } from '../../../base/records/limits.ts';
import { createOwnFile, DIRECTORY_MODE, writeAllAt } from '../durable.ts';
import type { SyncMode } from '../mount/medium.ts';
import { closeQuietly, isGone } from '../read.ts';

/** With this many files awaiting removal, the next write fails. */
const REMOVAL_BACKLOG_MAX = 256;

class FrameFiles implements TrailWriter {
  readonly #path: string;
  readonly #syncMode: () => SyncMode;
  /** The sequence numbers of the files that exist, ascending. */
  readonly #existing: number[] = [];
  #removing = false;

  constructor(path: string, syncMode: () => SyncMode) {
    this.#path = path;
    this.#syncMode = syncMode;
  }

  write(frame: Uint8Array, sequence: number): void {
    const path = this.#pathOf(sequence);
    if (this.#existing.length >= FRAME_FILES_KEPT + REMOVAL_BACKLOG_MAX)
      throw storeError('write', path, new Error('old frames are not removed'));
    const descriptor = createOwnFile(path, constants.O_WRONLY | constants.O_NOFOLLOW);
    this.#existing.push(sequence);
    try {
      writeAllAt(descriptor, frame, null);
      if (this.#syncMode() === 'before') fsyncSync(descriptor);
    } catch (error) {
      closeQuietly(descriptor);
      throw storeError('write', path, error);
    }
    withStoreError('close', path, () => closeSync(descriptor));
    this.#removeOld();
  }

  #pathOf(sequence: number): string {
    return `${this.#path}/${sequence}.json`;
  }

  /** Removes old frames one at a time, in the thread pool. */
  #removeOld(): void {
    const [oldest] = this.#existing;
    if (this.#removing || oldest === undefined || this.#existing.length <= FRAME_FILES_KEPT) return;
    this.#removing = true;
    unlink(this.#pathOf(oldest), (error) => {
      this.#removing = false;
      // A failed removal is retried after the next frame.
      if (error !== null && !isGone(error)) return;
      this.#existing.shift();
      this.#removeOld();
    });
  }
}

export const createFrameFiles = (path: string, syncMode: () => SyncMode): TrailWriter => {
  try {
    mkdirSync(path, { mode: DIRECTORY_MODE });
  } catch (error) {
    // The name includes a random incarnation, so EEXIST means that our own mkdir lost its reply.
    if (errnoOf(error) !== 'EEXIST') throw storeError('create directory', path, error);
  }
  return new FrameFiles(path, syncMode);
};
