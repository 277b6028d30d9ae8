/** A scratch directory for one task. After `kill -9`, the next master on this host clears it away. */
import { removeGradually } from '../../fs/remove-gradually.ts';
import { makePrivateDirectory, scratchParent } from '../../workers/host-resources.ts';
import { newScratch, Neighbours } from '../../workers/neighbours.ts';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';

/** Does not create the directory. An unusable registry is no error here, because the pool warns of it. */
export class Scratch {
  readonly path = newScratch(scratchParent());
  private neighbours = unlessFailing(() => new Neighbours());

  constructor() {
    unlessFailing(() => this.neighbours?.addDirectory(this.path));
  }

  async remove(): Promise<void> {
    const { neighbours } = this;
    this.neighbours = null;
    // If this fails, the registry tries again.
    await removeGradually(this.path).catch(ignoreFailure);
    await neighbours?.close();
  }
}

export const withScratch = async <T>(task: (directory: string) => Promise<T>): Promise<T> => {
  const scratch = new Scratch();
  try {
    makePrivateDirectory(scratch.path);
    return await task(scratch.path);
  } finally {
    await scratch.remove();
  }
};
