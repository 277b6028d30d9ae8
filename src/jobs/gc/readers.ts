/**
 * Keeps `gc --files` from freeing what a later step is about to read. A job knows only some of its
 * readers.
 */
import { realpathSync } from 'node:fs';
import { laterSteps } from '../batch/later-steps.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { olderReaders } from '../../host/process/start-marks.ts';
import { FlockstepError } from '../../base/errors/errors.ts';

/** Throws E_IN_USE if such a step is submitted, or runs on this host. */
export const checkUnread = async (directory: RealDirectory): Promise<void> => {
  const submitted = (await laterSteps(directory)).map(
    ({ submission }) => submission.directory.root,
  );
  const reader = olderReaders(realpathSync(directory.root))[0]?.dir ?? submitted[0];
  if (reader !== undefined)
    throw new FlockstepError(
      'E_IN_USE',
      `the later step ${reader.replace(/\/\.flockstep$/, '')} has not finished, and may need these files`,
    );
};
