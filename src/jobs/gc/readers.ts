/**
 * Keeps `gc --files` from freeing what a later step is about to read. A job knows only some of its
 * readers.
 */
import { realpathSync } from 'node:fs';
import { laterSteps } from '../batch/later-steps.ts';
import type { RealDirectory } from '../../host/fs/directory.ts';
import { openCoordinationForReading } from '../../host/fs/open.ts';
import { followLink, readStep } from '../reader/step-record.ts';
import { olderRuns } from '../../host/process/start-marks.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import { onFailure } from '../../base/errors/expected-failures.ts';

const reads = async (dir: string, earlier: string): Promise<boolean> => {
  const later = openCoordinationForReading(dir);
  const step = await readStep(later);
  return [...(step?.from ?? []), ...(step?.with ?? [])].some(
    (link) => followLink(later, link)?.root === earlier,
  );
};

/** Throws E_IN_USE if such a step is submitted, or runs on this host. */
export const checkUnread = async (directory: RealDirectory): Promise<void> => {
  const submitted = (await laterSteps(directory)).map(
    ({ submission }) => submission.directory.root,
  );
  let [reader] = submitted;
  for (const { dir } of olderRuns())
    // A run that has only just begun has no records yet.
    if (await reads(dir, realpathSync(directory.root)).catch(onFailure(false))) reader = dir;
  if (reader !== undefined)
    throw new FlockstepError(
      'E_IN_USE',
      `the later step ${reader.replace(/\/\.flockstep$/, '')} has not ended, and may need these files`,
    );
};
