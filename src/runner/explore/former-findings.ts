/** Chooses the stored findings that the root master re-examines at the start of a run. */
import type { LocalFile } from '../../base/ports/children.ts';
import { isCoarse } from '../../base/records/legacy/coarse-bugs.ts';
import type { CoverageEntry, KeptInput } from '../../base/ports/exploration.ts';
import { plainFinding } from '../findings/features.ts';
import type { CoverageBuild } from '../findings/options.ts';
import type { LocalCandidate } from './corpus-writer.ts';
import type { BugStates } from './rules/bug-table.ts';

/**
 * A stored input that crashed or hung the target. `ungrouped` holds the details of its finding if
 * that has not been assigned to a bug.
 */
export type FormerFinding = KeptInput & Pick<LocalCandidate, 'ungrouped'>;

interface RunBuild {
  /** The coverage build has changed since the corpus was last measured. */
  readonly isNewBuild: boolean;
  readonly build: CoverageBuild | null;
  readonly bugs: BugStates;
}

/**
 * Returns the findings to run again. With `isNewBuild`, that is all of them. Even fixed ones are
 * included, because a regression may be visible only to the sanitizer build. Otherwise it returns:
 * - findings from job format 4, which did not group them into bugs
 * - crashes that have not been examined with this build
 * - the inputs of bugs whose recorded cause is imprecise (`isCoarse`), which get one extra
 *   examination per build
 */
export const formerFindings = async (
  entries: AsyncIterable<CoverageEntry>,
  { isNewBuild, build, bugs }: RunBuild,
): Promise<FormerFinding[]> => {
  const found = new Map<string, FormerFinding>();
  const needsExamination = new Set<string>();
  // The digest of the build with which each finding was last recorded.
  const lastBuilds = new Map<string, string>();
  for await (const { inputs, program } of entries)
    for (const input of inputs) {
      const { content, finding } = input;
      const earlier = found.get(content);
      if (finding?.signature !== undefined) {
        found.set(content, {
          ...input,
          ungrouped: finding.bug === undefined ? finding : undefined,
        });
        const bug = bugs.get(finding.bug ?? '');
        const isDue =
          bug?.kind === 'crash' &&
          build !== null &&
          (program !== build.digest || (isCoarse(bug) && lastBuilds.get(content) !== program));
        if (isDue) needsExamination.add(content);
        else needsExamination.delete(content);
        lastBuilds.set(content, program);
      } else if (finding === undefined && earlier !== undefined) {
        found.set(content, { ...earlier, ungrouped: undefined });
        needsExamination.delete(content);
      }
    }
  return [...found.values()].filter(
    ({ content, ungrouped }) =>
      isNewBuild || ungrouped !== undefined || needsExamination.has(content),
  );
};

/**
 * Turns stored findings that belong to no bug into candidates for the corpus writer, without
 * running them. Without a coverage build they cannot be rerun, so they are grouped by their stored
 * details. `files` gives their paths on this host.
 */
export const unmeasuredFindings = (
  former: readonly FormerFinding[],
  files: readonly (LocalFile & Pick<KeptInput, 'content'>)[],
): LocalCandidate[] => {
  const paths = new Map(files.map(({ content, path }) => [content, path]));
  return former.flatMap(({ content, name, bytes, parent, ungrouped }): LocalCandidate[] => {
    const path = paths.get(content);
    if (path === undefined || ungrouped === undefined) return [];
    const file = { content, name, bytes, parent, path, features: null };
    return [{ ...file, source: 'former-finding', finding: plainFinding(ungrouped), ungrouped }];
  });
};
