/**
 * Creates and removes marks. A mark is a directory whose name records a fact, and which readers
 * find in a listing of its parent.
 *
 * Git, `rsync -m` and some scratch cleaners drop empty directories, so each mark holds an empty
 * file. Jobs of releases up to 0.6.0 lack that file, and readers must not require it.
 */
import type { SharedDirectory, SharedPath } from '../ports/directory.ts';
import { layout } from '../records/layout.ts';

/**
 * Creates an empty file, which may already exist, without syncing it. It has no content that a
 * reader could find half written, so any number of writers may create it directly.
 */
export const createEmptyFile = async (
  directory: Pick<SharedDirectory, 'createOnce'>,
  path: SharedPath,
): Promise<void> => {
  await directory.createOnce(path, new Uint8Array(), { durable: false, alone: true });
};

/**
 * Durably creates a mark and its missing parents. The mark may already exist. This also suits any
 * other directory that cannot be recreated, and may be empty for a while.
 */
export const createMark = async (
  directory: Pick<SharedDirectory, 'makeDirectory' | 'createOnce'>,
  path: SharedPath,
): Promise<void> => {
  await directory.makeDirectory(path);
  await createEmptyFile(directory, `${path}/${layout.keepFile}`);
};

/** Removes a mark if it exists. The directory stays if it holds other files. */
export const removeMark = async (
  directory: Pick<SharedDirectory, 'remove' | 'removeDirectory'>,
  path: SharedPath,
): Promise<void> => {
  await directory.remove(`${path}/${layout.keepFile}`);
  await directory.removeDirectory(path);
};
