/** `top`: a live full-screen view of a job. */
import {
  selectableRowsOf,
  helpLines,
  jobLines,
  outputLines,
  type SelectableRow,
  type JobScreen,
  type ScreenLine,
} from '../../../display/text/job-screen.ts';
import { SORTS } from '../../../display/text/job-tables.ts';
import { wantsColour } from '../../../display/text/format.ts';
import { shellWords } from '../../../base/strings/words.ts';
import type { Status } from '../../../base/records/generated/status.ts';
import type { JobDirs } from '../../../jobs/reader/locate.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { jobDirsOf } from '../job-dirs.ts';
import { followJob, captureSubcommand } from './top-children.ts';
import { LiveScreen } from './live-screen.ts';
import { printMessage, printNotice } from '../../terminal/output.ts';
import { printStatus } from './status.ts';
import { deferred } from '../../../base/async/queues.ts';

/** The screen that shows the output of the selected row's item. */
interface OutputView {
  readonly entry: SelectableRow;
  readonly lines: readonly string[];
  /** The scroll position: the number of lines below the last visible one. */
  readonly below: number;
}

/** Show a warning if the status has not been updated for this long. */
const STALE_MS = 10_000;
const TICK_MS = 1_000;

class Top {
  private readonly dirs: JobDirs;
  private readonly screen: LiveScreen;
  private status: Status | null = null;
  private updatedAtMs = performance.now();
  private sort: JobScreen['sort'] = 'host';
  /** The key of the selected row, or '' if none is selected. */
  private selectedKey = '';
  private isHelpShown = false;
  /** The item to cancel if the user confirms. */
  private toCancel: string | null = null;
  /** A prompt or the outcome of a request, shown until the next key press. */
  private notice = '';
  /** The value of --cluster-key, which is passed on to requests. */
  private readonly keyFile: string | undefined;
  private output: OutputView | null = null;
  private stopFollowing: (() => void) | null = null;
  private cancelFetch: (() => void) | null = null;
  private readonly ended = deferred<{ exitCode: number; message: string }>();

  constructor(dirs: JobDirs, keyFile: string | undefined) {
    this.dirs = dirs;
    this.keyFile = keyFile;
    this.screen = new LiveScreen(wantsColour(process.env, true), {
      key: (key) => this.handleKey(key),
      redraw: () => this.resume(),
      suspended: () => this.stopReading(),
    });
  }

  /** Resolves to the exit status. */
  async run(): Promise<number> {
    const timer = setInterval(() => this.draw(), TICK_MS);
    this.screen.open();
    this.resume();
    const { exitCode, message } = await this.ended.promise;
    clearInterval(timer);
    if (message !== '') await printMessage(message);
    return exitCode;
  }

  private end(exitCode: number, message: string): void {
    this.stopReading();
    this.screen.close();
    this.ended.resolve({ exitCode, message });
  }

  /** Stops the child processes, so that a suspended `top` does not keep polling the file system. */
  private stopReading(): void {
    this.stopFollowing?.();
    this.stopFollowing = null;
    this.cancelFetch?.();
    this.cancelFetch = null;
  }

  private resume(): void {
    this.stopFollowing ??= followJob(this.dirs.dir, {
      onStatus: (status) => {
        this.status = status;
        this.updatedAtMs = performance.now();
        this.draw();
      },
      failed: (exitCode, message) => this.end(exitCode, message),
    });
    this.draw();
  }

  private draw(): void {
    this.screen.draw(this.lines());
  }

  private lines(): readonly ScreenLine[] {
    const { size } = this.screen;
    const { status, output, sort, selectedKey } = this;
    if (this.isHelpShown) return helpLines(size);
    if (output !== null) {
      const { entry, lines, below } = output;
      return outputLines({ title: `output of ${entry.name}`, lines, below }, size);
    }
    if (status === null) return [{ text: 'flockstep: reading the job …' }];
    const { dir, output: results } = this.dirs;
    const staleMs = performance.now() - this.updatedAtMs;
    const remark =
      staleMs < STALE_MS
        ? this.notice
        : `no update for ${Math.round(staleMs / 1000)} s: the file system is slow, or this host is busy`;
    const command = shellWords(['flockstep', 'results', results ?? dir]);
    return jobLines({ status, sort, chosen: selectedKey, results: command, remark }, size);
  }

  private handleKey(key: string): void {
    if (key === 'interrupt') return this.end(0, '');
    const { toCancel } = this;
    this.toCancel = null;
    this.notice = '';
    if (toCancel !== null) {
      if (key === 'y') this.sendRequest('cancel', toCancel);
    } else if (this.isHelpShown) this.isHelpShown = false;
    else if (key === '?' || key === 'h') this.isHelpShown = true;
    else if (this.output !== null) this.handleOutputKey(key, this.output);
    else if (key === 'q') return this.end(0, '');
    else this.handleJobKey(key);
    this.draw();
  }

  private handleJobKey(key: string): void {
    const { status, sort, selectedKey } = this;
    if (status === null) return;
    const entries = selectableRowsOf({ status, sort });
    const at = entries.findIndex((entry) => entry.key === selectedKey);
    if (key === 's') this.sort = SORTS[(SORTS.indexOf(sort) + 1) % SORTS.length] ?? 'host';
    else if (key === 'up') this.selectedKey = entries[Math.max(0, at - 1)]?.key ?? '';
    else if (key === 'down')
      this.selectedKey = entries[Math.min(entries.length - 1, at + 1)]?.key ?? '';
    else if (key === 'escape') this.selectedKey = '';
    else if (key === 'enter') this.showChosen(entries[Math.max(0, at)]);
    else if (key === 'p') this.sendRequest(status.paused === true ? 'resume' : 'pause');
    else if (key === 'c') this.askToCancel(entries[at]);
  }

  private showChosen(entry: SelectableRow | undefined): void {
    if (entry === undefined)
      this.notice = 'nothing to show: no host is active, and no item has failed';
    else {
      this.selectedKey = entry.key;
      this.showOutput(entry);
    }
  }

  /**
   * Asks the user to confirm cancelling the selected host's longest-running item. The item is
   * remembered now, because that row may show a different one by the time the user answers.
   */
  private askToCancel(entry: SelectableRow | undefined): void {
    this.toCancel = entry?.isRunning === true ? entry.item : null;
    this.notice =
      this.toCancel === null
        ? 'choose a host first, then press c to cancel its slowest item'
        : `cancel ${entry?.name}? Press y to confirm`;
  }

  private sendRequest(command: string, ...items: readonly string[]): void {
    const keyOptions = this.keyFile === undefined ? [] : ['--cluster-key', this.keyFile];
    this.notice = `${command}: sending the request to the masters …`;
    // This command is never cancelled, so the request completes even if `top` exits.
    captureSubcommand([command, '--dir', this.dirs.dir, ...keyOptions, ...items], (lines) => {
      if (this.toCancel === null) this.notice = (lines.at(-1) ?? '').replace(/^flockstep: /, '');
      this.draw();
    });
  }

  private showOutput(entry: SelectableRow): void {
    const { item } = entry;
    this.output = {
      entry,
      lines: [item === null ? 'no item is running on that host' : 'reading …'],
      below: 0,
    };
    this.cancelFetch?.();
    if (item === null || this.status === null) return;
    const { epoch } = this.status;
    if (epoch === null) return;
    const words = ['logs', '--dir', this.dirs.dir, '--epoch', epoch, item];
    this.cancelFetch = captureSubcommand(words, (lines) => {
      if (this.output?.entry === entry) this.output = { entry, lines, below: 0 };
      this.draw();
    });
  }

  private handleOutputKey(key: string, { entry, lines, below }: OutputView): void {
    const page = this.screen.size.rows - 3;
    const steps: Readonly<Record<string, number>> = {
      up: 1,
      down: -1,
      'page-up': page,
      'page-down': -page,
      home: lines.length,
      end: -lines.length,
    };
    if (key === 'q' || key === 'escape') this.output = null;
    else if (key === 'r') this.showOutput(entry);
    else {
      const belowMax = Math.max(0, lines.length - page - 1);
      const next = Math.min(belowMax, Math.max(0, below + (steps[key] ?? 0)));
      this.output = { entry, lines, below: next };
    }
  }
}

export const top = async (parsed: Parsed): Promise<number> => {
  const dirs = jobDirsOf(parsed);
  const isTerminal = process.stdin.isTTY && process.stdout.isTTY && process.env['TERM'] !== 'dumb';
  if (isTerminal) return new Top(dirs, parsed.values['cluster-key']).run();
  const exitCode = await printStatus(dirs, false);
  await printNotice('top needs an interactive terminal: printing the status once');
  return exitCode;
};
