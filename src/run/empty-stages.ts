/** Removes the empty directories that the stages of a finished job have left. */
import { basename, join } from 'node:path';
import { isDirectoryAt, removeEmptyDirectory, unlinkQuietlySync } from '../fs/durable.ts';
import { callsFor } from '../fs/file-calls.ts';
import { listNames } from '../fs/read.ts';
import { isFlockstepError } from '../records/errors.ts';
import { markIn, OUT_DIRECTORY, STAGE_DIRECTORY } from '../records/output-layout.ts';

/** A master that has died leaves the marks of its folders. */
const removeEmptyFolders = (root: string): void => {
  if (!isDirectoryAt(root)) return;
  for (const folder of (listNames(root) ?? []).map((name) => join(root, name))) {
    const mark = markIn(folder);
    if (listNames(folder)?.every((name) => name === basename(mark)) !== true) continue;
    unlinkQuietlySync(mark);
    removeEmptyDirectory(folder);
  }
};

/** A master of another run that needs one of them makes it again (commit/stage.ts). */
export const removeEmptyStages = async (output: string): Promise<void> => {
  const root = join(output, STAGE_DIRECTORY);
  try {
    if (!isDirectoryAt(root)) return;
    removeEmptyFolders(join(output, OUT_DIRECTORY));
    const { rmdir } = callsFor(root);
    await Promise.allSettled((listNames(root) ?? []).map((name) => rmdir(join(root, name))));
    removeEmptyDirectory(root);
  } catch (error) {
    // An empty directory is no reason to fail a job whose work is done.
    if (!isFlockstepError(error)) throw error;
  }
};
