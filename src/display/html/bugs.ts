/**
 * Renders the Bugs section, which opens the HTML report of an exploration. It is static markup
 * rather than data for the page's script, so that `grep` and viewers without JavaScript also show
 * the bugs.
 *
 * Guarantee: text from the target reaches the markup only through `tag`, which escapes it.
 */
import { tag, type MarkupChild, type Markup } from './markup.ts';
import { reportPathOf, type Bug } from '../../jobs/reader/exploration/bugs.ts';
import { formatCrashFrame, bugTitleOf } from '../../runner/findings/bugs.ts';
import type { Campaign } from '../../base/ports/exploration.ts';
import { findingsText, limitTexts, formatBugTitle } from '../text/campaign.ts';
import type { ListedBug } from '../text/findings.ts';
import { plural, shellWords } from '../../base/strings/words.ts';
import { countText } from './headline.ts';
import { momentText, zoneText } from '../text/time.ts';

/** These limits keep the page small enough to email. */
export const BUGS_SHOWN = 200;
export const REPORTS_SHOWN = 50;
export const REPORT_BYTES_SHOWN = 32 * 1024;

export interface BugFacts {
  /** Oldest first. */
  readonly bugs: readonly Bug[];
  readonly campaign: Campaign;
  /** The smallest input that triggers the bug, and the command that runs the target on it. */
  readonly reproducerOf: (
    bug: Bug,
  ) => Pick<ListedBug, 'input' | 'bytes' | 'isMinimized' | 'command'>;
  /** Output directory. */
  readonly place: string;
  /** The beginning of a file in the output directory; null if it cannot be read. */
  readonly readHead: (path: string, bytesMax: number) => Buffer | null;
}

/**
 * True if no input triggers the bug any more: it was fixed, or its inputs now trigger other bugs.
 */
const isFixedOrMoved = ({ fixedAt, movedTo }: Bug): boolean =>
  fixedAt !== null || movedTo.length > 0;

export const isOpenBug = (bug: Bug): boolean => bug.kind === 'crash' && !isFixedOrMoved(bug);

const KIND_ORDER: readonly Bug['kind'][] = ['crash', 'unreproduced', 'hang'];
const sortKeyOf = (bug: Bug): number =>
  isFixedOrMoved(bug) ? KIND_ORDER.length : KIND_ORDER.indexOf(bug.kind);

const timeWithZoneText = (at: number): string => `${momentText(at)} ${zoneText(at)}`;

const findingsCommand = (place: string, ...id: string[]): Markup =>
  tag('code', shellWords(['flockstep', 'findings', place, ...id]));

/** Renders the bug's crash report or, unless `isShown`, the command that prints it. */
const renderBugReport = (bug: Bug, facts: BugFacts, isShown: boolean): Markup[] => {
  const path = reportPathOf(bug);
  if (path === null) return [];
  const note = (...children: MarkupChild[]): Markup => tag('p class="quiet"', ...children);
  const command = findingsCommand(facts.place, bug.id);
  if (!isShown) return [note('The crash report is omitted here; ', command, ' prints it.')];
  const head = facts.readHead(path, REPORT_BYTES_SHOWN + 1);
  if (head === null) return [note('The crash report ', tag('code', path), ' cannot be read.')];
  const truncationNote = `Showing the first ${REPORT_BYTES_SHOWN / 1024} KiB; the full report is `;
  return [
    tag(
      'details',
      tag('summary', 'Report'),
      tag('pre', head.toString('utf8', 0, REPORT_BYTES_SHOWN)),
      ...(head.length > REPORT_BYTES_SHOWN ? [note(truncationNote, tag('code', path), '.')] : []),
    ),
  ];
};

const headingOf = (bug: Bug): string => {
  const title = formatBugTitle(bugTitleOf(bug));
  if (bug.fixedAt !== null) return `Fixed: ${title}`;
  if (bug.movedTo.length > 0) return `Moved: ${title}`;
  return bug.kind === 'unreproduced' ? `Not reproduced: ${title}` : title;
};

const renderBug = (bug: Bug, facts: BugFacts, report: readonly Markup[]): Markup => {
  const { input, bytes, isMinimized, command } = facts.reproducerOf(bug);
  const { id, frames, count, inputs, foundAt, fixedAt, movedTo, smallest } = bug;
  const row = (name: string, ...values: MarkupChild[]): Markup[] => [
    tag('dt', name),
    tag('dd', ...values),
  ];
  const stack = frames.map((frame) => tag('div', tag('code', formatCrashFrame(frame))));
  const seen = `${countText(count)} ${count === 1 ? 'time' : 'times'}, first ${timeWithZoneText(foundAt)}`;
  return tag(
    isOpenBug(bug) ? 'article class="bug open"' : 'article class="bug"',
    tag('h3', headingOf(bug)),
    tag(
      'dl',
      ...row('id', tag('code', id)),
      ...(stack.length === 0 ? [] : row('frames', ...stack)),
      ...(smallest.signal === null ? [] : row('signal', smallest.signal)),
      ...row('seen', `${seen}; ${plural(inputs.length, 'input')} kept`),
      ...(fixedAt === null ? [] : row('fixed', timeWithZoneText(fixedAt))),
      ...(movedTo.length === 0
        ? []
        : row(
            'moved',
            'its inputs now trigger a different bug: ',
            tag('code', movedTo.join(', ')),
          )),
      ...row(
        isMinimized ? 'minimized' : 'smallest',
        tag('code', input),
        ` (${plural(bytes, 'byte')})`,
      ),
      ...(command === null ? [] : row('reproduce', tag('code', command))),
    ),
    ...report,
  );
};

/** Open bugs come first and fixed ones last. Returns '' if nothing was found. */
export const renderBugsSection = (facts: BugFacts): string => {
  const { bugs, campaign, place } = facts;
  if (bugs.length === 0) return '';
  const shown = bugs.toSorted((a, b) => sortKeyOf(a) - sortKeyOf(b)).slice(0, BUGS_SHOWN);
  const more = `${countText(bugs.length - shown.length)} more bugs are omitted; `;
  return tag(
    'section id="bugs" aria-labelledby="bugs-title"',
    tag('h2 id="bugs-title"', 'Bugs'),
    tag('p', [findingsText(campaign), ...limitTexts(campaign)].map((text) => `${text}.`).join(' ')),
    ...shown.map((bug, index) =>
      renderBug(bug, facts, renderBugReport(bug, facts, index < REPORTS_SHOWN)),
    ),
    ...(bugs.length > shown.length
      ? [tag('p', more, findingsCommand(place), ' lists them all.')]
      : []),
  ).html;
};
