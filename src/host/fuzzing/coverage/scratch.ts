/** A scratch directory for one task. After `kill -9`, the next master on this host clears it away. */
import { removeGradually } from '../../fs/remove-gradually.ts';
import { makePrivateDirectory, scratchParent } from '../../workers/host-resources.ts';
import { Neighbours, newScratch } from '../../workers/neighbours.ts';

export const withScratch = async <T>(task: (directory: string) => Promise<T>): Promise<T> => {
  const directory = newScratch(scratchParent());
  let neighbours: Neighbours | undefined;
  try {
    neighbours = new Neighbours();
    neighbours.change((_, own) => ({ ...own, directories: [directory] }));
  } catch {
    // Without the registry, only a crash leaves the directory.
  }
  try {
    makePrivateDirectory(directory);
    return await task(directory);
  } finally {
    // If this fails, the registry tries again.
    await removeGradually(directory).catch(() => undefined);
    await neighbours?.close();
  }
};
