/**
 * A temporary directory for one task. It is recorded in a per-host registry (`Neighbours`), so that
 * after a `kill -9` the next master on this host removes it.
 */
import { removeGradually } from '../../fs/remove-gradually.ts';
import { createPrivateDirectory, scratchParent } from '../../workers/host-resources.ts';
import { newScratchPath, Neighbours } from '../../workers/neighbours.ts';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';

/**
 * Chooses and registers a path, but does not create the directory. Registry errors are ignored,
 * because the worker pool already warns about them.
 */
export class Scratch {
  readonly path = newScratchPath(scratchParent());
  private neighbours = unlessFailing(() => new Neighbours());

  constructor() {
    unlessFailing(() => this.neighbours?.addDirectory(this.path));
  }

  async remove(): Promise<void> {
    const { neighbours } = this;
    this.neighbours = null;
    // If this fails, the registry's own cleanup retries the removal.
    await removeGradually(this.path).catch(ignoreFailure);
    await neighbours?.close();
  }
}

export const withScratch = async <T>(task: (directory: string) => Promise<T>): Promise<T> => {
  const scratch = new Scratch();
  try {
    createPrivateDirectory(scratch.path);
    return await task(scratch.path);
  } finally {
    await scratch.remove();
  }
};
