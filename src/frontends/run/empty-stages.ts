/**
 * Removes the empty staging directories that a finished job leaves in its output directory. They
 * hold each attempt's files until its result is published.
 */
import { join } from 'node:path';
import { isDirectoryAt, removeEmptyDirectory } from '../../host/fs/durable.ts';
import { callsFor } from '../../host/fs/file-calls.ts';
import { listNamesSync } from '../../host/fs/read.ts';
import { ignoreFailure, isExpectedFailure } from '../../base/errors/expected-failures.ts';
import { STAGE_DIRECTORY } from '../../base/records/output-layout.ts';

/**
 * Removes the empty staging directories under `output`. This is safe even if another run is using
 * them, because masters recreate any directory that they need (runner/commit/stage.ts).
 */
export const removeEmptyStages = async (output: string): Promise<void> => {
  const root = join(output, STAGE_DIRECTORY);
  try {
    if (!isDirectoryAt(root)) return;
    const names = listNamesSync(root) ?? [];
    const { rmdir } = callsFor(root);
    await Promise.all(names.map((name) => rmdir(join(root, name)).catch(ignoreFailure)));
    removeEmptyDirectory(root);
  } catch (error) {
    // A cleanup failure must not fail a job whose work is done.
    if (!isExpectedFailure(error)) throw error;
  }
};
