/** Revisions that do not record their programs (version 1), or their shell functions (up to 0.3.0). */
import type { Revision } from '../generated/revision.ts';
import { ABSENT_PROGRAM, FUNCTION_PREFIX } from '../items/item.ts';

type Programs = NonNullable<Revision['programs']>;

/**
 * Gives each revision that lacks programs those of the next revision with the same command line, or none.
 * Likewise, it gets each function that it lacks from the next revision in which that was exported.
 * `revisions` are all revisions of a job, oldest first.
 */
export const upgradeRevisions = <T extends Pick<Revision, 'sha256' | 'programs'>>(
  revisions: readonly T[],
): (T & { programs: Programs })[] => {
  const byCommand = new Map<string, Programs>();
  const newestFirst = revisions.toReversed().map((revision) => {
    const later = byCommand.get(revision.sha256) ?? [];
    const own = revision.programs ?? later;
    const functions = later.filter(
      ({ name, sha256 }) =>
        name.startsWith(FUNCTION_PREFIX) &&
        sha256 !== ABSENT_PROGRAM &&
        !own.some((each) => each.name === name && each.sha256 !== ABSENT_PROGRAM),
    );
    // Of two entries with one name, the later counts, so a function that was absent stays so.
    const programs = [...functions, ...own];
    byCommand.set(revision.sha256, programs);
    return { ...revision, programs };
  });
  return newestFirst.toReversed();
};
