/**
 * Shares standard error between progress messages and command output. Progress is buffered while a
 * command's output is printed, so that the two never interleave, and the live progress line is
 * redrawn afterwards.
 */
import { wantsColour } from '../../display/text/format.ts';
import {
  CLEAR_LINE,
  ProgressPrinter,
  progressMode,
  type ProgressMode,
} from '../../display/text/progress.ts';
import { terminalColumns } from '../terminal/output.ts';
import type { Settings } from '../../library/options/settings.ts';
import { streams } from '../terminal/streams.ts';

const FALLBACK_COLUMNS = 80;

export class SharedTerminal {
  /**
   * Progress text that is held back while a command's output is being printed (see `lend`). Null at
   * other times.
   */
  private heldBack: (string | Uint8Array)[] | null = null;
  /** The progress line that is currently shown and updated in place, or '' if there is none. */
  private progressLine = '';
  /** The last output ended without a newline, so the next write must begin a new line. */
  private isLineOpen = false;
  private readonly put: (text: string | Uint8Array) => void;

  constructor(
    put: (text: string | Uint8Array) => void = (text) => void streams.stderr.write(text),
  ) {
    this.put = put;
  }

  write(text: string | Uint8Array): void {
    if (this.heldBack !== null) {
      this.heldBack.push(text);
      return;
    }
    if (this.isLineOpen) this.put('\n');
    this.isLineOpen = false;
    const last = Buffer.from(text).toString('utf8').split('\n').at(-1) ?? '';
    this.progressLine = last.startsWith(CLEAR_LINE) && last !== CLEAR_LINE ? last : '';
    this.put(text);
  }

  /**
   * Gives `work` exclusive use of the terminal. `work` returns whether its output ended with a
   * newline. Calls must not overlap.
   */
  async lend(work: () => Promise<boolean>): Promise<void> {
    const { progressLine } = this;
    if (progressLine !== '') this.put(CLEAR_LINE);
    this.heldBack = [];
    this.isLineOpen = !(await work());
    const texts = this.heldBack;
    this.heldBack = null;
    if (progressLine !== '' && texts.length === 0) this.write(progressLine);
    for (const text of texts) this.write(text);
  }
}

export const hasColour = (): boolean => wantsColour(process.env, streams.stderr.isTTY);

type ProgressFlags = Pick<Settings, 'progress' | 'quiet' | 'isVerbose'>;

export const modeOf = ({ progress, quiet }: Pick<Settings, 'progress' | 'quiet'>): ProgressMode =>
  progressMode(progress, { isTTY: streams.stderr.isTTY, term: process.env['TERM'], quiet });

export const createProgressPrinter = (
  terminal: SharedTerminal,
  flags: ProgressFlags & { readonly mayLead: boolean },
): ProgressPrinter =>
  new ProgressPrinter({
    mode: modeOf(flags),
    colour: hasColour(),
    isVerbose: flags.isVerbose,
    now: () => performance.now(),
    mayLead: flags.mayLead,
    sink: {
      write: (text) => terminal.write(text),
      columns: () => terminalColumns('stderr') ?? FALLBACK_COLUMNS,
    },
  });
