/** Cleanup of the frame files that a dead master wrote with the `fresh-name` carrier [P-146]. */
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { layout } from '../../base/records/layout.ts';

/**
 * Removes a master's frame files, if any. Readers look for them only after reading its register.
 */
export const removeFrameFiles = async (
  directory: SharedDirectory,
  incarnation: string,
): Promise<void> => {
  const path = layout.trail(incarnation);
  const names = await withRetry(directory, () => directory.listFresh(path));
  if (names === null) return;
  for (const name of names) await directory.remove(`${path}/${name}`);
  await directory.removeDirectory(path);
};
