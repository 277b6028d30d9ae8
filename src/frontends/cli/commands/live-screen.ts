/**
 * Manages the full-screen terminal of `top`: raw key input, a hidden cursor and no line wrapping.
 *
 * Guarantee: the terminal is restored whenever this process exits or is suspended, except after
 * SIGKILL. In that case, the user can run `reset`.
 */
import { writeSync } from 'node:fs';
import type { ScreenLine, Size } from '../../../display/text/job-screen.ts';
import { paint } from '../../../display/text/format.ts';
import { endReadingLine } from '../../terminal/reading-line.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';

/**
 * Switches to the alternate screen, hides the cursor and disables wrapping. `LEAVE` undoes that.
 */
const ENTER = '\u001b[?1049h\u001b[?25l\u001b[?7l\u001b[H\u001b[2J';
const LEAVE = '\u001b[?7h\u001b[?25h\u001b[?1049l';
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

const KEY_NAMES: Readonly<Record<string, string>> = {
  '\u001b[A': 'up',
  '\u001bOA': 'up',
  k: 'up',
  '\u001b[B': 'down',
  '\u001bOB': 'down',
  j: 'down',
  '\u001b[5~': 'page-up',
  '\u001b[6~': 'page-down',
  ' ': 'page-down',
  '\u001b[H': 'home',
  '\u001b[1~': 'home',
  '\u001b[F': 'end',
  '\u001b[4~': 'end',
  '\r': 'enter',
  '\n': 'enter',
  '\u001b': 'escape',
  '\u0003': 'interrupt',
  '\u001a': 'suspend',
};

// eslint-disable-next-line no-control-regex
const KEYSTROKE = /\u001b(?:\[[0-9;]*[A-Za-z~]|O[A-Z])|[\s\S]/gu;

/** One chunk of input may hold several keys. */
export const parseKeystrokes = (text: string): string[] =>
  (text.match(KEYSTROKE) ?? []).map((key) =>
    Object.hasOwn(KEY_NAMES, key) ? (KEY_NAMES[key] ?? key) : key,
  );

export interface ScreenListener {
  readonly key: (key: string) => void;
  /** Called after a resize, and when the process resumes from suspension. */
  readonly redraw: () => void;
  readonly suspended: () => void;
}

export class LiveScreen {
  private readonly colour: boolean;
  private readonly listener: ScreenListener;
  private isOnAlternateScreen = false;
  /** The lines now on the screen. */
  private drawn: readonly string[] = [];

  constructor(colour: boolean, listener: ScreenListener) {
    this.colour = colour;
    this.listener = listener;
  }

  get size(): Size {
    return { columns: process.stdout.columns || 80, rows: process.stdout.rows || 24 };
  }

  open(): void {
    process.on('exit', this.leave);
    // Leave the alternate screen first, so that the error message stays visible.
    process.on('uncaughtExceptionMonitor', this.leave);
    for (const signal of SIGNALS) process.on(signal, this.exitOnSignal);
    process.on('SIGTSTP', this.suspend);
    process.on('SIGCONT', this.resume);
    process.stdout.on('resize', this.onResize);
    process.stdin.setEncoding('utf8').on('data', this.onInput);
    // End of input means that the terminal is gone.
    process.stdin.on('end', () => this.exitOnSignal('SIGHUP'));
    this.enter();
  }

  close(): void {
    this.leave();
    process.off('exit', this.leave);
    process.off('uncaughtExceptionMonitor', this.leave);
    for (const signal of SIGNALS) process.off(signal, this.exitOnSignal);
    process.off('SIGTSTP', this.suspend);
    process.off('SIGCONT', this.resume);
    process.stdout.off('resize', this.onResize);
    process.stdin.off('data', this.onInput).pause();
  }

  /** Sends only the changed lines, because the connection may be slow. */
  draw(lines: readonly ScreenLine[]): void {
    if (!this.isOnAlternateScreen) return;
    const next = lines.map(({ text, how }) =>
      how === undefined ? text : paint(text, how, this.colour),
    );
    // Clear before writing: clearing after a full-width line would erase its last character.
    const changes = next.flatMap((text, row) =>
      text === this.drawn[row] ? [] : [`\u001b[${row + 1};1H\u001b[K${text}`],
    );
    this.drawn = next;
    if (changes.length > 0) process.stdout.write(changes.join(''));
  }

  private readonly onInput = (text: string): void => {
    for (const key of parseKeystrokes(text))
      if (key === 'suspend') this.suspend();
      else this.listener.key(key);
  };

  private readonly onResize = (): void => {
    if (!this.isOnAlternateScreen) return;
    process.stdout.write('\u001b[2J');
    this.drawn = [];
    this.listener.redraw();
  };

  private enter(): void {
    process.stdin.setRawMode(true).resume();
    endReadingLine();
    process.stdout.write(ENTER);
    this.isOnAlternateScreen = true;
    this.drawn = [];
  }

  /**
   * Restores the terminal. The escape codes are written synchronously, ahead of any buffered
   * output.
   */
  private readonly leave = (): void => {
    if (!this.isOnAlternateScreen) return;
    this.isOnAlternateScreen = false;
    // If the terminal is gone, there is nothing to restore.
    unlessFailing(() => {
      writeSync(1, LEAVE);
      process.stdin.setRawMode(false);
    });
  };

  /** Raises the signal again without our handler, so that it has its default effect. */
  private readonly exitOnSignal = (signal: NodeJS.Signals): void => {
    this.close();
    process.kill(process.pid, signal);
  };

  private readonly suspend = (): void => {
    this.leave();
    this.listener.suspended();
    process.kill(process.pid, 'SIGSTOP');
  };

  /**
   * Restores the screen after SIGCONT. The shell may have changed the terminal's mode while this
   * process was stopped. After an external SIGSTOP, which bypasses `suspend`, Node still considers
   * raw mode enabled and would not apply it again, so it is switched off first.
   */
  private readonly resume = (): void => {
    process.stdin.setRawMode(false);
    this.enter();
    this.listener.redraw();
  };
}
