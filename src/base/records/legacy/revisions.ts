/**
 * Upgrades old revision records. A revision is one version of a job's command. Its `programs` field
 * lists the digests of the programs and shell functions that the command runs, so that edits to
 * them can be detected. Old records omit the whole list (record version 1), the shell functions (up
 * to 0.3.0), the programs that those functions call (up to 0.4.0), or the helpers of scripts and the
 * environment variables (up to 0.6.0).
 */
import type { Revision } from '../generated/revision.ts';
import { ABSENT_PROGRAM, SETUP_PROGRAM } from '../items/item.ts';

type Programs = NonNullable<Revision['programs']>;

/**
 * Fills in the programs that old records omit, by copying them from the next revision with the same
 * command line, if there is one:
 * - A revision with no program list inherits the whole list.
 * - A revision that has a list inherits the entries that it lacks.
 *
 * `revisions` must be all the job's revisions, oldest first.
 */
export const upgradeRevisions = <T extends Pick<Revision, 'sha256' | 'programs'>>(
  revisions: readonly T[],
): (T & { programs: Programs })[] => {
  const byCommand = new Map<string, Programs>();
  const newestFirst = revisions.toReversed().map((revision) => {
    const later = byCommand.get(revision.sha256) ?? [];
    const own = revision.programs ?? later;
    const inherited = later.filter(
      ({ name, sha256 }) =>
        name !== SETUP_PROGRAM &&
        sha256 !== ABSENT_PROGRAM &&
        !own.some((each) => each.name === name && each.sha256 !== ABSENT_PROGRAM),
    );
    // Users of this list take the last entry for each name. The revision's own entries therefore
    // come last: a function that it recorded as absent must not be overridden by an inherited
    // entry.
    const programs = [...inherited, ...own];
    byCommand.set(revision.sha256, programs);
    return { ...revision, programs };
  });
  return newestFirst.toReversed();
};
