/** Describes a bug as `findings` and `report` show it, with the command that reproduces it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';
import { splitType } from '../../../base/records/crash-causes.ts';
import type { CoverageBuild } from '../../../runner/findings/options.ts';
import { bugStateOf, type ListedBug } from '../../../display/text/findings.ts';
import { withFormerVariables } from '../../../host/fuzzing/crashes/former-variables.ts';
import { hintOf } from '../../../host/fuzzing/crashes/hints.ts';
import { invocationOf, reproducingCommand } from '../../../host/fuzzing/crashes/invocation.ts';
import { reportPathOf, type Bug } from '../../../jobs/reader/exploration/bugs.ts';
import { reproducerOf } from '../../../jobs/reader/exploration/minimized.ts';

/** Derives advice about an open bug from its crash report. Returns undefined if there is none. */
const hintFor = (bug: Bug, output: string, build: CoverageBuild | null): string | undefined => {
  if (build === null || bugStateOf(bug) !== 'open') return undefined;
  const { traits } = invocationOf(build, bug.smallest.isOfSanitizerBuild);
  const report = reportPathOf(bug);
  const text =
    report === null ? '' : unlessFailing(() => readFileSync(join(output, report)).toString());
  // Omit the hint if the report is unreadable. The bug's detail view warns about that.
  return text === null ? undefined : hintOf(bug, text, traits);
};

export const toListedBug = (bug: Bug, output: string, build: CoverageBuild | null): ListedBug => {
  const { id, type, frames, count, foundAt, fixedAt, inputs, smallest } = bug;
  const reproducer = reproducerOf(output, bug, build);
  const report = reportPathOf(bug);
  const buildForBug = build && withFormerVariables(build, smallest.variables);
  const hint = hintFor(bug, output, build);
  return {
    id,
    state: bugStateOf(bug),
    ...splitType(type),
    frames,
    count,
    kept: inputs.length,
    foundAt,
    fixedAt,
    movedTo: [...bug.movedTo],
    lines: [...(bug.lines ?? [])],
    ...(hint && { hint }),
    ...reproducer,
    report: report === null ? null : join(output, report),
    command:
      buildForBug &&
      reproducingCommand(buildForBug, reproducer.input, smallest.isOfSanitizerBuild, type),
  };
};
