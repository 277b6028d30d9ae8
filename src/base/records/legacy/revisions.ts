/** Revisions of version 1, which do not record the programs of their command. */
import type { Revision } from '../generated/revision.ts';

type Programs = NonNullable<Revision['programs']>;

/**
 * Gives each revision that lacks programs those of the next revision with the same command line, or none.
 * `revisions` are all revisions of a job, oldest first.
 */
export const upgradeRevisions = <T extends Pick<Revision, 'sha256' | 'programs'>>(
  revisions: readonly T[],
): (T & { programs: Programs })[] => {
  const byCommand = new Map<string, Programs>();
  const newestFirst = revisions.toReversed().map((revision) => {
    const programs = revision.programs ?? byCommand.get(revision.sha256) ?? [];
    byCommand.set(revision.sha256, programs);
    return { ...revision, programs };
  });
  return newestFirst.toReversed();
};
