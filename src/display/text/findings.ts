/**
 * Formats the output of `findings`. Crash types, stack frames and reports come from the target, and
 * are not trusted.
 */
import type { Bug } from '../../jobs/reader/exploration/bugs.ts';
import {
  byLocation,
  formatCrashFrame,
  STACK_OVERFLOW,
  bugTitleOf,
} from '../../runner/findings/bugs.ts';
import type { CrashFrame, Campaign } from '../../base/ports/exploration.ts';
import type { Findings } from '../../base/records/generated/findings.ts';
import {
  plural,
  printable,
  shellWords,
  sizeText,
  listFirstNames,
} from '../../base/strings/words.ts';
import { crashesText } from './campaign.ts';
import { groupBy, compact } from '../../base/records/collections.ts';
import { alignColumns } from './format.ts';

export type ListedBug = Findings['bugs'][number];

export interface FindingsView {
  /** The arguments that identify the job in suggested commands. */
  readonly place: readonly string[];
  /** The number of leading digits needed to distinguish all bug IDs in the job. */
  readonly idCharacters: number;
  /** Whether to suggest `--minimize`, which needs a recorded build of the target. */
  readonly canMinimize: boolean;
  readonly momentText: (milliseconds: number) => string;
  /** The totals that `status` shows. */
  readonly totals: Pick<Campaign, 'crashes' | 'hangs'>;
}

const ID_CHARACTERS_MIN = 8;

export const idCharactersOf = (ids: readonly string[]): number => {
  let count = ID_CHARACTERS_MIN;
  while (count < 16 && new Set(ids.map((id) => id.slice(0, count))).size < ids.length) count += 1;
  return count;
};

export const bugStateOf = ({ kind, fixedAt, movedTo }: Bug): ListedBug['state'] => {
  if (fixedAt !== null) return 'fixed';
  if (movedTo.length > 0) return 'moved';
  return kind === 'crash' ? 'open' : kind;
};

const movedText = ({ movedTo }: ListedBug, { idCharacters }: FindingsView): string =>
  movedTo.length === 0
    ? ''
    : `; its inputs now trigger bug ${movedTo.map((id) => id.slice(0, idCharacters)).join(', ')}`;

const stateText = ({ state }: ListedBug): string =>
  state === 'unreproduced' ? 'not reproduced' : state;

/** Joins lines into output that is safe to print, keeping their tabs. */
const printableLines = (lines: readonly string[]): string =>
  lines.map((line) => `${line.split('\t').map(printable).join('\t')}\n`).join('');

const findingsCommand = ({ place }: FindingsView, ...words: string[]): string =>
  shellWords(['flockstep', 'findings', ...place, ...words]);

/**
 * Returns the bug's title. If other bugs have the same title, appends just enough callers from its
 * stack trace to distinguish it, as in "… from parse from main".
 */
const distinctTitle = (bug: ListedBug, sameTitled: readonly ListedBug[]): string => {
  const depth = sameTitled.reduce((most, { frames }) => {
    const at = bug.frames.findIndex((frame, index) => frame.function !== frames[index]?.function);
    return Math.max(most, at);
  }, 0);
  return [bugTitleOf(bug), ...bug.frames.slice(1, depth + 1).map(formatCrashFrame)].join(' from ');
};

/**
 * Lists the other source lines at which the bug crashed, for display after its title. Returns ''
 * for a stack overflow, whose lines may belong to other functions in the recursion than the one in
 * the title.
 */
const otherLinesText = ({ type, lines, frames: [top] }: ListedBug): string => {
  const others = lines.filter((line) => line !== top?.line);
  if (type === STACK_OVERFLOW || lines.length < 2) return '';
  return ` (also crashes at ${others.length === 1 ? 'line' : 'lines'} ${others.join(', ')})`;
};

/**
 * Renders the table of bugs. The title is the last column and is never truncated, because it ends
 * with the source line number.
 */
const tableLines = (bugs: readonly ListedBug[], view: FindingsView): string[] => {
  const head = ['id', 'state', 'count', 'first seen', 'smallest', 'bug'];
  const byTitle = groupBy(bugs, bugTitleOf);
  const rows = bugs.map((bug) => [
    bug.id.slice(0, view.idCharacters),
    stateText(bug),
    `${bug.count}`,
    view.momentText(bug.foundAt),
    sizeText(bug.bytes),
    printable(distinctTitle(bug, byTitle.get(bugTitleOf(bug)) ?? [])) +
      otherLinesText(bug) +
      movedText(bug, view),
  ]);
  return alignColumns([head, ...rows]);
};

const limitLines = ({ discardedFindings, unexamined }: Findings): string[] =>
  compact([
    discardedFindings !== 0 &&
      `discarded:  ${plural(discardedFindings, 'input')} ` +
        '(same code path as an earlier finding, or enough already saved for that bug)',
    unexamined !== 0 &&
      `unexamined: ${plural(unexamined, 'input')} that crashed with the same coverage as a frequently seen bug`,
  ]);

/** Explains the difference if the bugs' counts do not add up to the totals that `status` shows. */
const countLines = (bugs: readonly ListedBug[], { totals }: FindingsView): string[] => {
  const { crashes, hangs } = totals;
  const seen = bugs.reduce((sum, { count }) => sum + count, 0);
  const kept = `${crashesText(crashes)}, ${plural(hangs, 'hang')}`;
  return seen === crashes + hangs
    ? []
    : [
        `count:      ${plural(seen, 'failure')} in all, including repeats and inputs ` +
          'that no longer fail; `flockstep status` counts only saved inputs that still ' +
          `fail (${kept})`,
      ];
};

const hintLines = (bugs: readonly ListedBug[], { idCharacters }: FindingsView): string[] =>
  [...new Set(bugs.flatMap(({ hint }) => hint ?? []))].map((hint) => {
    const ids = bugs.filter((bug) => bug.hint === hint).map(({ id }) => id.slice(0, idCharacters));
    return `hint:       ${listFirstNames(ids)}: ${hint}`;
  });

/**
 * Points out bugs that crash at the same source line. Each of `groups` holds the bugs of one line.
 */
const sameLocationLines = (
  groups: readonly ListedBug[][],
  { idCharacters }: FindingsView,
): string[] =>
  groups.flatMap((bugs) => {
    const top = bugs[0]?.frames[0];
    if (bugs.length < 2 || top === undefined) return [];
    const ids = bugs.map(({ id }) => id.slice(0, idCharacters)).join(', ');
    return [`same place: bugs ${ids} crash in ${formatCrashFrame(top)} and may be duplicates`];
  });

export const formatBugList = (record: Findings, view: FindingsView): string => {
  const { bugs } = record;
  const [first] = bugs;
  if (first === undefined)
    return printableLines(['no crash or hang was found', ...limitLines(record)]);
  const hasUnminimizedBug = bugs.some(({ state, isMinimized }) => state === 'open' && !isMinimized);
  const groups = byLocation(bugs.filter(({ state }) => state === 'open'));
  return printableLines([
    ...tableLines([...groups.flat(), ...bugs.filter(({ state }) => state !== 'open')], view),
    '',
    ...sameLocationLines(groups, view),
    ...countLines(bugs, view),
    ...limitLines(record),
    ...hintLines(bugs, view),
    `details:    ${findingsCommand(view, first.id.slice(0, view.idCharacters))}`,
    ...(hasUnminimizedBug && view.canMinimize
      ? [`minimize:   ${findingsCommand(view, '--minimize')}`]
      : []),
  ]);
};

const frameLine = ({ function: name, file, line }: CrashFrame, at: number): string =>
  `  #${at} ${name}${file === undefined ? '' : ` ${file}${line === undefined ? '' : `:${line}`}`}`;

const reportLines = (text: string | undefined): string[] =>
  text === undefined ? [] : ['', ...text.trim().split(/\r?\n/)];

/**
 * Formats one bug in full. The crash report is printed before the input's path and the command that
 * reproduces it, so that a long report does not push them off the screen.
 */
export const formatBugDetails = (bug: ListedBug, view: FindingsView): string => {
  const { id, state, fixedAt, isMinimized, report } = bug;
  const since = fixedAt === null ? '' : ` since ${view.momentText(fixedAt)}`;
  const seen = `${plural(bug.count, 'time')}, first ${view.momentText(bug.foundAt)}`;
  const minimizeCommand = findingsCommand(view, id.slice(0, view.idCharacters), '--minimize');
  const lines = compact([
    `${id}: ${bugTitleOf(bug)}`,
    ...bug.frames.map(frameLine),
    ...reportLines(bug.reportText),
    '',
    `state:      ${stateText(bug)}${since}${movedText(bug, view)}`,
    `seen:       ${seen}; ${plural(bug.kept, 'input')} kept`,
    otherLinesText(bug) !== '' &&
      `lines:      crashes at source lines ${bug.lines.join(', ')}; each may be a separate bug`,
    bug.hint !== undefined && `hint:       ${bug.hint}`,
    `report:     ${report ?? 'none'}`,
    `input:      ${bug.input} (${sizeText(bug.bytes)})`,
    `reproduce:  ${bug.command ?? 'run your target on the input above (the job did not record the command)'}`,
    state === 'open' && !isMinimized && view.canMinimize && `minimize:   ${minimizeCommand}`,
  ]);
  return printableLines(lines);
};

/** Summarizes in one line the result of running --minimize on a bug. */
export const minimizationText = (bug: ListedBug, { idCharacters }: FindingsView): string => {
  const { minimization, bytes, input } = bug;
  if (minimization === undefined) return '';
  const { outcome, bytesBefore, reason } = minimization;
  const id = bug.id.slice(0, idCharacters);
  if (outcome === 'impossible') return printableLines([`${id}  not minimized: ${reason}`]);
  const change = bytes < bytesBefore ? `from ${bytesBefore} to` : 'still';
  const rest = outcome === 'unfinished' ? ', unfinished' : '';
  return printableLines([`${id}  ${change} ${plural(bytes, 'byte')}${rest}: ${input}`]);
};
