/**
 * Formats the statistics of an exploration for progress output, the final report, `status` and
 * `top`.
 */
import type { Campaign, NewBugs } from '../../base/ports/exploration.ts';
import type { Status } from '../../base/records/generated/status.ts';
import { durationText, plural, printable, shellWords } from '../../base/strings/words.ts';
import { compact } from '../../base/records/collections.ts';

/** Bug titles need a limit, because they may include the full name of a C++ template. */
const TITLE_CHARACTERS_MAX = 160;

export const crashesText = (count: number): string =>
  `${count} ${count === 1 ? 'crash' : 'crashes'}`;

/**
 * Sanitizes a bug title, which is derived from the target's output. A long title is shortened in
 * the middle, to preserve the crash type at its start and the file and line at its end.
 */
export const formatBugTitle = (title: string): string => {
  const characters = Array.from(printable(title));
  const half = TITLE_CHARACTERS_MAX / 2;
  if (characters.length > TITLE_CHARACTERS_MAX)
    characters.splice(half, characters.length - TITLE_CHARACTERS_MAX + 1, '…');
  return characters.join('');
};

/**
 * The number of open bugs. Undefined if the crashes were recorded in storage format 4, which does
 * not group them into bugs.
 */
export const bugCountOf = ({ bugs, crashes }: Campaign): number | undefined =>
  bugs ?? (crashes === 0 ? 0 : undefined);

/**
 * Summarizes the bugs, crashes and hangs. `places` is the number of source lines at which the open
 * bugs crash, and is set only if some of them share one.
 */
export const findingsText = (campaign: Campaign): string => {
  const { crashes, hangs, unreproduced = 0, fixedBugs = 0, places } = campaign;
  const bugs = bugCountOf(campaign);
  const where = places === undefined ? '' : ` at ${plural(places, 'place')}`;
  const counts = [
    ...(bugs === undefined ? [] : [plural(bugs, 'bug') + where]),
    crashesText(crashes) + (unreproduced === 0 ? '' : ` (${unreproduced} not reproduced)`),
    plural(hangs, 'hang'),
  ];
  return counts.join(', ') + (fixedBugs === 0 ? '' : `; ${plural(fixedBugs, 'bug')} fixed`);
};

/** Describes the findings that were discarded or not examined because of limits. */
export const limitTexts = ({ discardedFindings = 0, unexamined = 0 }: Campaign): string[] =>
  compact([
    discardedFindings !== 0 &&
      `${plural(discardedFindings, 'redundant finding')} discarded (known code path, ` +
        'or enough examples of the same bug)',
    unexamined !== 0 &&
      `${crashesText(unexamined)} skipped as likely repeats (same coverage as a frequent bug)`,
  ]);

/**
 * Suggests the `findings` command, if there is anything for it to list. `jobArguments` are the
 * command-line arguments that identify the job.
 */
export const findingsHint = (
  { crashes, hangs, fixedBugs = 0 }: Campaign,
  jobArguments: readonly string[],
): string[] =>
  crashes + hangs + fixedBugs > 0
    ? [`findings:         ${shellWords(['flockstep', 'findings', ...jobArguments])}`]
    : [];

/** A short summary, for lines that also show other statistics. */
export const campaignBrief = ({ edges, bugs, crashes, hangs }: Campaign): string =>
  [
    plural(edges, 'edge'),
    ...(bugs === undefined || crashes === 0 ? [] : [plural(bugs, 'bug')]),
    ...(crashes === 0 ? [] : [crashesText(crashes)]),
    ...(hangs === 0 ? [] : [plural(hangs, 'hang')]),
  ].join(', ');

export const newBugsText = ({ count, id, title }: NewBugs): string =>
  `${count === 1 ? 'new bug' : `${count} new bugs; the latest is`} ${id}: ${formatBugTitle(title)}`;

const fuzzersLine = ({ instances, active, executions }: NonNullable<Status['fuzzers']>): string =>
  `fuzz   ${active} of ${plural(instances, 'fuzzer')} running, ${plural(executions, 'execution')}`;

/**
 * The full statistics, or no lines if the job is not an exploration. Each line starts with a label
 * that is seven characters wide.
 */
export const campaignLines = (campaign?: Campaign, fuzzers?: Status['fuzzers']): string[] => {
  if (campaign === undefined) return [];
  const { edges, kept, discarded, imported, newestBug, secondsSinceNewEdge: seconds } = campaign;
  const last =
    seconds === undefined ? '' : `, last new edge found ${durationText(1000 * seconds)} ago`;
  const imports = imported === 0 ? '' : `; ${plural(imported, 'import')}`;
  return compact([
    `edges  ${edges}${last}`,
    `kept   ${kept} ${kept === 1 ? 'child' : 'children'}, ${discarded} discarded${imports}`,
    `found  ${findingsText(campaign)}`,
    ...limitTexts(campaign).map((text) => `       ${text}`),
    // Omit the title once all bugs are fixed, because it would suggest that one is still open.
    newestBug !== undefined && campaign.bugs !== 0 && `newest ${formatBugTitle(newestBug.title)}`,
    fuzzers !== undefined && fuzzersLine(fuzzers),
  ]);
};

/** Suggests the likely setup mistake if the executor has run without making any progress. */
export const campaignHints = (campaign: Campaign, executions: number): string[] => {
  const { edges, kept, discarded, imported, crashes, hangs } = campaign;
  if (executions === 0) return [];
  if (kept + discarded + crashes + hangs === 0)
    return [
      'the executor generated no new inputs. Check that the target is built with SymCC,',
      'that SYMCC_NO_SYMBOLIC_INPUT is unset, and that the target reads its input file.',
      'The file is passed as {}; pass --stdin only if the target reads standard input instead.',
      'An executor other than SymCC must write its new inputs into {out}.',
      'After fixing this, pass --rerun all to run the seeds again',
    ];
  if (edges > 0 && kept + imported + crashes + hangs === 0)
    return [
      'no child reached new coverage. The coverage build may not be reading its input.',
      "Put the target's arguments and {} in --coverage, as in --coverage './app-afl -x {}',",
      'or pass --stdin if the target reads standard input.',
      'After fixing this, pass --rerun all to run the seeds again',
    ];
  return edges === 0 && kept > 0
    ? ['no coverage data, so all distinct children were kept; pass --coverage to filter them']
    : [];
};
