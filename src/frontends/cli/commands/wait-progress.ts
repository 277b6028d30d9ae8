/**
 * Shows progress during `wait`. On a terminal, one line is updated in place. Elsewhere, a new line
 * is printed when the progress changes.
 */
import type { Status } from '../../../base/records/generated/status.ts';
import { allocationsText, refusalWarnings, stuckText } from '../../../display/text/allocations.ts';
import { campaignBrief, newBugsText } from '../../../display/text/campaign.ts';
import { progressBar, CLEAR_LINE, type ProgressMode } from '../../../display/text/progress.ts';
import { withinSelection } from '../../../display/text/selection-text.ts';
import { rateText } from '../../../display/text/status-text.ts';
import { formatRemainingCount } from '../../../base/strings/words.ts';
import { modeOf } from '../../run/terminal.ts';
import { endReadingLine } from '../../terminal/reading-line.ts';
import { terminalColumns } from '../../terminal/output.ts';
import { awaitedText } from '../../../display/text/steps.ts';
import { streams } from '../../terminal/streams.ts';
import { excludeHostAdviceOf } from '../../../jobs/batch/systems/known.ts';

const LINES_INTERVAL_MS = 10_000;
const LISTING_TEXT = 'the job is listing its inputs';
const TERMINAL_WIDTH_DEFAULT = 80;

export const countsText = (status: Status): string => {
  const { done, committing, failed, pending, leased } = withinSelection(status.items);
  return `${done + committing} done, ${failed} failed, ${formatRemainingCount(pending + leased, status.incomplete)}`;
};

/**
 * Builds the progress line, `text`. `facts` is the same information without the rate and the time
 * left, which change constantly. It is compared to decide whether there is any progress to print.
 */
const progressLineOf = (status: Status): { readonly facts: string; readonly text: string } => {
  const { allocations, epoch, state } = status;
  const nodes = allocations === undefined ? [] : [`nodes: ${allocationsText(allocations)}`];
  const { items, pending, leased } = withinSelection(status.items);
  // Hide the counts while they would mislead: until the new masters have listed their inputs, a
  // resubmitted job still has the counts of its previous run.
  const isStartingUp = status.incomplete === true && items === pending + leased;
  const hasCounts = epoch !== null && (state === 'running' ? !isStartingUp : pending + leased > 0);
  const counts = hasCounts
    ? [`${progressBar(items - pending - leased, items)} ${countsText(status)}`]
    : [];
  const campaignParts =
    hasCounts && status.campaign !== undefined ? [campaignBrief(status.campaign)] : [];
  const parts = [
    ...counts,
    ...campaignParts,
    rateText(status),
    awaitedText(status),
    ...nodes,
  ].filter((part) => part !== '');
  if (parts.length === 0 && state === 'running') return { facts: LISTING_TEXT, text: LISTING_TEXT };
  return {
    facts: [...counts, ...campaignParts, awaitedText(status), ...nodes].join(),
    text: parts.join('; '),
  };
};

export class WaitProgress {
  private readonly mode: ProgressMode;
  private readonly warned = new Set<string>();
  /**
   * The number of bugs that an exploration had at the last poll, used to announce new ones. Null
   * before the first poll, so that bugs found before `wait` started are not announced.
   */
  private bugs: number | null = null;
  private shownFacts = '';
  private shownAtMs = Number.NEGATIVE_INFINITY;

  constructor(wanted: 'auto' | ProgressMode, quiet: boolean) {
    this.mode = modeOf({ progress: wanted, quiet });
  }

  /**
   * Warns once about each host that was not allowed to join the job, and about batch jobs that are
   * stuck in the queue. Otherwise, a rejected host would be mentioned only in its batch job's log.
   */
  private warn(status: Status): void {
    const stuck = (status.allocations && stuckText(status.allocations)) || [];
    for (const text of refusalWarnings(status, excludeHostAdviceOf).concat(stuck)) {
      if (this.warned.has(text)) continue;
      this.warned.add(text);
      this.finish();
      streams.stderr.write(`flockstep: warning: ${text}\n`);
    }
  }

  private announceBugs({ campaign }: Status): void {
    const bugs = campaign?.bugs ?? this.bugs ?? 0;
    const count = bugs - (this.bugs ?? bugs);
    this.bugs = bugs;
    if (count <= 0 || campaign?.newestBug === undefined || this.mode === 'none') return;
    this.finish();
    streams.stderr.write(`flockstep: ${newBugsText({ count, ...campaign.newestBug })}\n`);
  }

  show(status: Status): void {
    endReadingLine();
    this.warn(status);
    this.announceBugs(status);
    const { facts, text } = progressLineOf(status);
    const now = performance.now();
    if (this.mode === 'live') {
      const columns = terminalColumns('stderr') ?? TERMINAL_WIDTH_DEFAULT;
      streams.stderr.write(`${CLEAR_LINE}${text.slice(0, columns - 1)}`);
    } else if (
      this.mode === 'lines' &&
      facts !== this.shownFacts &&
      now - this.shownAtMs >= LINES_INTERVAL_MS
    ) {
      this.shownAtMs = now;
      streams.stderr.write(`flockstep: ${text}\n`);
    } else return;
    this.shownFacts = facts;
  }

  finish(): void {
    if (this.mode === 'live' && this.shownFacts !== '') streams.stderr.write(CLEAR_LINE);
  }
}
