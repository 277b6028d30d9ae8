/**
 * Revisions that do not record their programs (version 1), their shell functions (up to 0.3.0), or the
 * programs that those functions call (up to 0.4.0).
 */
import type { Revision } from '../generated/revision.ts';
import { ABSENT_PROGRAM, FUNCTION_PREFIX, SETUP_PROGRAM } from '../items/item.ts';

type Programs = NonNullable<Revision['programs']>;

/**
 * Gives each revision that lacks programs those of the next revision with the same command line, or none.
 * Likewise, a command that calls functions gets each program that it lacks from the next revision that has it.
 * `revisions` are all revisions of a job, oldest first.
 */
export const upgradeRevisions = <T extends Pick<Revision, 'sha256' | 'programs'>>(
  revisions: readonly T[],
): (T & { programs: Programs })[] => {
  const byCommand = new Map<string, Programs>();
  const newestFirst = revisions.toReversed().map((revision) => {
    const later = byCommand.get(revision.sha256) ?? [];
    const own = revision.programs ?? later;
    const callsFunction = later.some(
      ({ name, sha256 }) => name.startsWith(FUNCTION_PREFIX) && sha256 !== ABSENT_PROGRAM,
    );
    const inherited = later.filter(
      ({ name, sha256 }) =>
        callsFunction &&
        name !== SETUP_PROGRAM &&
        sha256 !== ABSENT_PROGRAM &&
        !own.some((each) => each.name === name && each.sha256 !== ABSENT_PROGRAM),
    );
    // Of two entries with one name, the later counts, so a function that was absent stays so.
    const programs = [...inherited, ...own];
    byCommand.set(revision.sha256, programs);
    return { ...revision, programs };
  });
  return newestFirst.toReversed();
};
