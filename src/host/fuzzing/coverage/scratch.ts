/** A scratch directory for one task. After `kill -9`, the next master on this host clears it away. */
import { removeGradually } from '../../fs/remove-gradually.ts';
import { makePrivateDirectory, scratchParent } from '../../workers/host-resources.ts';
import { newScratch, registerScratch } from '../../workers/neighbours.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';

export const withScratch = async <T>(task: (directory: string) => Promise<T>): Promise<T> => {
  const directory = newScratch(scratchParent());
  const neighbours = registerScratch(directory);
  try {
    makePrivateDirectory(directory);
    return await task(directory);
  } finally {
    // If this fails, the registry tries again.
    await removeGradually(directory).catch(ignoreFailure);
    await neighbours?.close();
  }
};
