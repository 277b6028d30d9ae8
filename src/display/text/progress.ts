/**
 * Prints the progress of a running master. On a terminal, one line is updated in place. Elsewhere,
 * a new line is printed every few seconds if the counts have changed. Only the root master has
 * counts for the whole job, so only it shows them. Each master prints its own failed items and
 * rejected inputs.
 *
 * Guarantee: the counters are written at most once per refresh interval. Control characters are
 * removed from untrusted text such as names and reasons.
 */
import { endedBetween, formatTimeLeft, TimeLeft } from '../../runner/master/rules/time-left.ts';
import type { MasterEvent } from '../../coordinator/members/events.ts';
import { campaignBrief, newBugsText } from './campaign.ts';
import { withinSelection } from './selection-text.ts';
import { paint } from './format.ts';
import { durationText, plural, printable } from '../../base/strings/words.ts';
import { withKind } from '../../base/records/lock-kinds.ts';
import {
  memberBackText,
  outageText,
  recoveryText,
  silentMemberText,
} from '../../base/strings/outage-text.ts';
import { describeMember } from '../../coordinator/members/rules/view.ts';

/**
 * `live` updates one line in place, `lines` prints a new line at intervals, and `none` prints no
 * progress.
 */
export type ProgressMode = 'live' | 'lines' | 'none';

export interface ProgressSink {
  write(text: string): void;
  /** Width of the terminal; called for each line, because it may change. */
  columns(): number;
}

export interface ProgressOptions {
  readonly mode: ProgressMode;
  readonly colour: boolean;
  readonly sink: ProgressSink;
  /** Also print routine coordination events. */
  readonly isVerbose?: boolean;
  /** Monotonic milliseconds. */
  readonly now: () => number;
  /**
   * False if this master was started with a rank other than 0. It then prints no "waiting"
   * messages, which would be the same on every master.
   */
  readonly mayLead?: boolean;
}

const LIVE_INTERVAL_MS = 100;
const LINES_INTERVAL_MS = 5000;
/** A wait for other masters is printed only if it lasts this long. */
const WAIT_NOTICE_DELAY_MS = 2000;
export const CLEAR_LINE = '\r\u001b[K';
/** At most this many failures are printed as they happen; the final report covers the rest. */
const FAILURES_SHOWN = 20;

type Counters = Extract<MasterEvent, { kind: 'progress' }>;

/** "auto" means `live` on a terminal that can move its cursor, and `lines` elsewhere. */
export const progressMode = (
  wanted: 'auto' | ProgressMode,
  terminal: { isTTY: boolean; term: string | undefined; quiet: boolean },
): ProgressMode => {
  if (terminal.quiet) return 'none';
  if (wanted !== 'auto') return wanted;
  return terminal.isTTY && terminal.term !== 'dumb' ? 'live' : 'lines';
};

const BAR_WIDTH = 20;

export const progressBar = (ended: number, items: number): string => {
  const filled = items === 0 ? 0 : Math.min(BAR_WIDTH, Math.floor((ended / items) * BAR_WIDTH));
  return `[${'#'.repeat(filled)}${'-'.repeat(BAR_WIDTH - filled)}]`;
};

/** The number of items that finished during this run, and how long that took. */
interface Throughput {
  readonly ended: number;
  readonly ms: number;
}

/**
 * Formats the progress bar and counts. `leftMs` is the estimated time left, if known. The rate
 * comes from `throughput` if given, so that it excludes the items of earlier runs, and otherwise
 * from all finished items.
 */
export const formatCounterLine = (
  counters: Counters,
  elapsedMs: number,
  leftMs: number | null = null,
  throughput: Throughput | null = null,
): string => {
  const { items, done, failed, running } = withinSelection(counters);
  const ended = done + failed;
  const { ended: endedInRun, ms } = throughput ?? { ended, ms: elapsedMs };
  const rate = ms < 500 ? '' : `, ${((endedInRun / ms) * 1000).toFixed(1)}/s`;
  const failures = failed === 0 ? '' : `, ${failed} failed`;
  const estimate = leftMs === null ? '' : `, ${formatTimeLeft(leftMs)}`;
  // An exploration adds items continually, so its coverage is more informative than an estimate of
  // the time left.
  const outlook =
    counters.campaign === undefined ? estimate : `, ${campaignBrief(counters.campaign)}`;
  const runningText = running === undefined ? '' : `, ${running} running`;
  const activity =
    counters.isPaused === true ? `, paused${runningText}` : `${outlook}${runningText}${rate}`;
  return `${progressBar(ended, items)} ${ended}/${items} items${failures}${activity}, ${durationText(elapsedMs)}`;
};

const renewalCounts = ({
  attempts,
  successes,
  failures,
}: Record<'attempts' | 'successes' | 'failures', number>): string =>
  `${plural(attempts, 'attempt')}, ${successes} ${successes === 1 ? 'success' : 'successes'}, ` +
  plural(failures, 'failure');

const renewalsText = (event: Extract<MasterEvent, { kind: 'renewals' }>): string => {
  const { generation, earlier } = event.metrics;
  const before =
    earlier.views === 0
      ? ''
      : `; earlier in this run, before ${plural(earlier.views, 'membership change')}: ` +
        renewalCounts(earlier);
  const ignoredText =
    event.quarantined === 0
      ? ''
      : `; safely ignored ${plural(event.quarantined, 'malformed renewal request')}`;
  return (
    `lock renewals: ${renewalCounts(event.metrics)} ` +
    `(the latest proof is number ${generation})${before}${ignoredText}`
  );
};

const viewText = (event: Extract<MasterEvent, { kind: 'view' }>): string => {
  const { joined, left, evicted } = event;
  const parts = [
    ...joined.map((name) => `${name} joined`),
    ...left.map((name) => `${name} left`),
    ...evicted.map((name) => `${name} was lost`),
  ];
  const why =
    parts.length === 0
      ? 'repeating the lock proof after an interruption; no master joined or left'
      : printable(parts.join(', '));
  return `${plural(event.size, 'master')} at work: ${why}`;
};

/** The line to print for an event; null if there is none. */
export const formatEventLine = (event: MasterEvent): string | null => {
  switch (event.kind) {
    case 'waiting':
      return event.why;
    case 'joined':
      return `${plural(event.size, 'master')} connected: ${event.resumed ? 'resuming' : 'starting'} the job`;
    case 'view':
      return viewText(event);
    case 'qualified':
      return event.verified
        ? `lock verified across ${plural(event.clients, 'client')}${withKind(event.lock)} ` +
            `in ${durationText(event.elapsedMs)}`
        : `no lock proof needed on a single host (${durationText(event.elapsedMs)})`;
    case 'renewed':
      return event.verified
        ? null
        : `the periodic lock proof failed after ${durationText(event.elapsedMs)}; ` +
            'flockstep will either recover automatically with a new proof, or exit and say why';
    case 'renewals':
      return renewalsText(event);
    case 'refused-input':
      return `input refused: ${printable(event.name)}: ${printable(event.text)}`;
    case 'imported':
      return `${plural(event.found, 'input')} found, ${event.added} new`;
    case 'command-changed':
      // The master separately logs which items the change affects.
      return null;
    case 'attempt-failed': {
      const outcome = event.final ? 'failed' : 'failed, and will be retried';
      return `${printable(event.name ?? event.item.slice(0, 12))} ${outcome}: ${printable(event.reason)}`;
    }
    case 'resting': {
      const { host, failures, reason, said } = event;
      const cause = printable(said === '' ? reason : `${reason}: ${said}`);
      const what =
        failures > 1
          ? `the last ${failures} commands on ${printable(host)} all failed immediately`
          : `a command on ${printable(host)} failed`;
      return (
        `${what} (${cause}). In case ${printable(host)} is at fault, it will leave the items ` +
        'to other hosts and only try one occasionally'
      );
    }
    case 'outage':
      return outageText(event);
    case 'recovered':
      return recoveryText(event.durationMs);
    case 'member-silent':
      return silentMemberText(printable(describeMember(event.member)), event);
    case 'member-back':
      return memberBackText(printable(describeMember(event.member)), event.silentMs);
    case 'new-bugs':
      return newBugsText(event.bugs);
    case 'draining':
      return `stopping: ${printable(event.why)}`;
    case 'quiescent':
      return `all masters agree that no work remains (${durationText(event.elapsedMs)})`;
    case 'progress':
      return null;
  }
};

/** Routine events, which are printed only in verbose mode. */
const isDetail = (event: MasterEvent): boolean =>
  event.kind === 'renewals' ||
  event.kind === 'quiescent' ||
  (event.kind === 'imported' && event.found > 0 && event.added === 0) ||
  (event.kind === 'qualified' && !event.verified) ||
  (event.kind === 'joined' && event.size === 1);

export class ProgressPrinter {
  readonly #options: ProgressOptions;
  readonly #startedMs: number;
  #isRoot = false;
  /** When the counters were last printed. */
  #drawnMs: number;
  /**
   * Whether the live line is on the screen, and must be cleared before anything else is printed.
   */
  #isDrawn = false;
  #latest: Counters | null = null;
  /**
   * In `lines` mode, the last line printed, excluding times. Used to skip lines whose counts are
   * unchanged.
   */
  #printedCounts: string | null = null;
  readonly #timeLeft = new TimeLeft();
  #isResumed = false;
  /** Whether this run has listed its inputs. */
  #hasImported = false;
  /**
   * For a resumed job, tracks how many items have finished since this run's first progress event.
   * Null for a new job.
   */
  #resumed: { readonly sinceMs: number; ended: number; counters: Counters } | null = null;
  /**
   * The most urgent "stopping" message printed so far: 0 for none, 1 if running commands may
   * finish, and 2 if they are being terminated.
   */
  #stopUrgencyShown = 0;
  readonly #printedOnce = new Set<string>();
  #failures = 0;
  #waitNoticeTimer: NodeJS.Timeout | undefined;

  constructor(options: ProgressOptions) {
    this.#options = options;
    this.#startedMs = options.now();
    // In `lines` mode the first line waits one interval, so that a short run prints none.
    this.#drawnMs = options.mode === 'lines' ? this.#startedMs : -Infinity;
  }

  onEvent(event: MasterEvent): void {
    // After a failed renewal, every master prints its renewal counts, so that the user can compare
    // them.
    if (event.kind === 'renewals' && event.hasFailed)
      return this.print(formatEventLine(event) ?? '');
    // Like an outage, a long wait for a member is printed in every mode, by any master that sees it.
    if (event.kind === 'member-silent') return this.print(`warning: ${formatEventLine(event)}`);
    if (event.kind === 'member-back') return this.print(formatEventLine(event) ?? '');
    // A refused input is printed in every mode.
    if (this.#options.mode === 'none' && event.kind !== 'refused-input') return;
    if (event.kind === 'waiting') {
      this.#scheduleWaitNotice(event.why);
      return;
    }
    if (event.kind === 'joined') {
      clearTimeout(this.#waitNoticeTimer);
      this.#isResumed = event.resumed;
    }
    if (event.kind === 'imported') this.#hasImported = true;
    if (event.kind === 'joined' || event.kind === 'view') this.#isRoot = event.rank === 0;
    if (event.kind === 'progress') this.#updateCounters(event);
    else if (this.#isShown(event)) {
      const line = formatEventLine(event);
      if (line !== null) this.print(line);
    }
  }

  /** Prints a permanent line above the live line. */
  print(line: string): void {
    const { sink, colour } = this.#options;
    const clear = this.#isDrawn ? CLEAR_LINE : '';
    this.#isDrawn = false;
    sink.write(`${clear}${paint('flockstep', 'bold', colour)}: ${line}\n`);
    if (this.#latest !== null && this.#options.mode === 'live') this.#draw(this.#latest);
  }

  printOnce(line: string): void {
    if (!this.#printedOnce.has(line)) this.print(line);
    this.#printedOnce.add(line);
  }

  /** Clears the live line before the final report is printed. */
  finish(): void {
    clearTimeout(this.#waitNoticeTimer);
    if (this.#isDrawn) this.#options.sink.write(CLEAR_LINE);
    this.#isDrawn = false;
    this.#latest = null;
  }

  /**
   * Prints `why` after `WAIT_NOTICE_DELAY_MS`, unless the masters connect or another wait replaces
   * it first.
   */
  #scheduleWaitNotice(why: string): void {
    if (this.#options.mayLead === false) return;
    clearTimeout(this.#waitNoticeTimer);
    this.#waitNoticeTimer = setTimeout(() => this.print(printable(why)), WAIT_NOTICE_DELAY_MS);
    this.#waitNoticeTimer.unref();
  }

  /**
   * Decides whether to print an event. Call it once per event, because it counts the failures and
   * stops that it sees.
   */
  #isShown(event: MasterEvent): boolean {
    if (event.kind === 'refused-input' || event.kind === 'resting') return true;
    // The watchdog (host/fs/hangs/guard.ts) prints these events, because it works even while the
    // event loop is blocked.
    if (event.kind === 'outage' || event.kind === 'recovered') return false;
    if (isDetail(event) && this.#options.isVerbose !== true) return false;
    if (event.kind === 'draining') return this.#isRoot && this.#isNewStop(event);
    if (event.kind !== 'attempt-failed') return this.#isRoot;
    if (!event.final) return false;
    this.#failures += 1;
    return this.#failures <= FAILURES_SHOWN;
  }

  /**
   * Whether this stop is more urgent than any already announced. One shutdown can produce several
   * `draining` events, for example one when the masters leave and another when the job stops as a
   * result. A later event is printed only if it changes what happens to running commands.
   */
  #isNewStop({ isImmediate }: Extract<MasterEvent, { kind: 'draining' }>): boolean {
    const before = this.#stopUrgencyShown;
    this.#stopUrgencyShown = Math.max(before, isImmediate === true ? 2 : 1);
    return this.#stopUrgencyShown > before;
  }

  /** Records the latest counters, and prints them if the refresh interval has passed. */
  #updateCounters(counters: Counters): void {
    if (!this.#isRoot || counters.isOpening === true) return;
    if (this.#isResumed) {
      this.#resumed ??= { sinceMs: this.#options.now(), ended: 0, counters };
      this.#resumed.ended += endedBetween(this.#resumed.counters, counters);
      this.#resumed.counters = counters;
      // Avoid showing 0/0: the items of earlier runs are not counted until this run has listed them
      // again.
      if (!this.#hasImported && withinSelection(counters).items === 0) return;
    }
    this.#latest = counters;
    this.#timeLeft.note(counters, this.#options.now());
    const interval = this.#options.mode === 'live' ? LIVE_INTERVAL_MS : LINES_INTERVAL_MS;
    if (this.#options.now() - this.#drawnMs < interval) return;
    if (this.#options.mode === 'lines') {
      const counts = formatCounterLine(counters, 0);
      if (counts === this.#printedCounts) return;
      this.#printedCounts = counts;
    }
    this.#draw(counters);
  }

  #draw(counters: Counters): void {
    const { mode, sink, now } = this.#options;
    this.#drawnMs = now();
    const leftMs = this.#timeLeft.leftMs(this.#drawnMs);
    const resumed = this.#resumed;
    const throughput = resumed && { ended: resumed.ended, ms: this.#drawnMs - resumed.sinceMs };
    const line = formatCounterLine(counters, this.#drawnMs - this.#startedMs, leftMs, throughput);
    if (mode === 'lines') {
      sink.write(`flockstep: ${line}\n`);
      return;
    }
    const text = line.slice(0, Math.max(20, sink.columns() - 1));
    this.#isDrawn = true;
    sink.write(`${CLEAR_LINE}${text}`);
  }
}
