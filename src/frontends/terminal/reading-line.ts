/**
 * Shows a temporary progress line on the terminal while a command reads a large job. The line is
 * erased afterwards.
 */
import { readingProgress, type ReadingListener } from '../../base/async/reading-progress.ts';
import { duration, sizeText } from '../../base/strings/words.ts';
import { streams } from './streams.ts';

/**
 * Matches the paths of job data that grows with the number of items, such as the ledger, logs and
 * results. Only reads of these files count towards the progress line, so that repeatedly polling a
 * status file does not trigger it.
 */
const GROWING =
  /\/(?:ledger\/\d+\/|derived\/|logs\/[0-9a-f]{32}\.|(?:results|failures)\/[0-9a-f]{2})[^.]*(?:\.\w+)?$/;
/** Below these sizes, no progress is shown, even if a busy host reads the job slowly. */
const LARGE = { bytes: 8 * 1024 * 1024, files: 1000, items: 1000 };
/** The line first appears after this delay, so that a quick command never shows it. */
const DELAY_MS = 1000;
const REDRAW_MS = 200;
/** Erase the line after this long without updates, because the command is no longer reading. */
const IDLE_MS = 2000;
const ERASE = '\r\u001b[K';

interface Terminal {
  readonly columns?: number;
  write(text: string): unknown;
}

export class ReadingLine implements ReadingListener {
  readonly #terminal: Terminal;
  readonly #now: () => number;
  readonly #beganMs: number;
  #dueMs: number;
  #bytes = 0;
  #files = 0;
  /** Describes the current pass over the items. While it is empty, the bytes read are shown. */
  #pass = '';
  /** The timer that erases the line. Set only while the line is visible. */
  #idle: NodeJS.Timeout | undefined;

  constructor(terminal: Terminal, now = (): number => performance.now()) {
    this.#terminal = terminal;
    this.#now = now;
    this.#beganMs = now();
    this.#dueMs = this.#beganMs + DELAY_MS;
  }

  onRead(path: string, bytes: number): void {
    if (!GROWING.test(path)) return;
    this.#bytes += bytes;
    this.#files += 1;
    if (this.#bytes >= LARGE.bytes || this.#files >= LARGE.files) this.#draw();
  }

  onItems(action: string, count: number, total?: number): void {
    if (count < LARGE.items) return;
    const share =
      total === undefined ? '' : ` (${Math.min(99, Math.floor((100 * count) / total))}%)`;
    this.onPass(`${action}: ${count} items${share}`);
  }

  onPass(text: string): void {
    this.#pass = text;
    this.#draw();
  }

  erase(): void {
    if (this.#idle === undefined) return;
    clearTimeout(this.#idle);
    this.#idle = undefined;
    this.#terminal.write(ERASE);
  }

  #draw(): void {
    const nowMs = this.#now();
    if (nowMs < this.#dueMs) return;
    this.#dueMs = nowMs + REDRAW_MS;
    const what = this.#pass || `reading the job: ${sizeText(this.#bytes)}`;
    const line = `flockstep: ${what}, ${duration((nowMs - this.#beganMs) / 1000)}`;
    this.#terminal.write(`${ERASE}${line.slice(0, (this.#terminal.columns || Infinity) - 1)}`);
    clearTimeout(this.#idle);
    this.#idle = setTimeout(() => this.erase(), IDLE_MS).unref();
  }
}

let shown: ReadingLine | null = null;

export const startReadingLine = (): void => {
  if (!streams.stderr.isTTY || process.env['TERM'] === 'dumb') return;
  shown = new ReadingLine(streams.stderr);
  readingProgress.listener = shown;
};

/** Erases the progress line, so that a message can be printed. It may be redrawn afterwards. */
export const eraseReadingLine = (): void => shown?.erase();

/** Erases the progress line and prevents it from being redrawn. */
export const endReadingLine = (): void => {
  eraseReadingLine();
  readingProgress.listener = null;
};
