/** Removes the empty directories that the stages of a finished job have left. */
import { join } from 'node:path';
import { isDirectoryAt, removeEmptyDirectory } from '../../host/fs/durable.ts';
import { callsFor } from '../../host/fs/file-calls.ts';
import { listNames } from '../../host/fs/read.ts';
import { ignoreFailure, isExpectedFailure } from '../../base/errors/expected-failures.ts';
import { STAGE_DIRECTORY } from '../../base/records/output-layout.ts';

/** A master of another run that needs one of them makes it again (runner/commit/stage.ts). */
export const removeEmptyStages = async (output: string): Promise<void> => {
  const root = join(output, STAGE_DIRECTORY);
  try {
    if (!isDirectoryAt(root)) return;
    const names = listNames(root) ?? [];
    const { rmdir } = callsFor(root);
    await Promise.all(names.map((name) => rmdir(join(root, name)).catch(ignoreFailure)));
    removeEmptyDirectory(root);
  } catch (error) {
    // An empty directory is no reason to fail a job whose work is done.
    if (!isExpectedFailure(error)) throw error;
  }
};
