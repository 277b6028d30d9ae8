/**
 * Cleans up after a dead master that used the `fresh-name` write mode, in which each update of its
 * state (a frame) is a separate file [P-146].
 */
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { withRetry } from '../../base/async/retry-policy.ts';
import { layout } from '../../base/records/layout.ts';

/**
 * Removes a master's frame files, if any. It is safe to do so once the master's main state file
 * (its register) has been removed, because readers find the frame files only through the register.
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
