/**
 * Shows a temporary progress line on the terminal while a command reads a large job. The line is
 * erased afterwards.
 */
import { readingProgress, type ReadingListener } from '../../base/async/reading-progress.ts';
import { durationText, sizeText } from '../../base/strings/words.ts';
import { streams } from './streams.ts';

/**
 * Matches the paths of job data that grows with the number of items, such as the ledger, logs and
 * results. Only reads of these files count towards the progress line, so that repeatedly polling a
 * status file does not trigger it.
 */
const GROWING_DATA_PATH =
  /\/(?:ledger\/\d+\/|derived\/|logs\/[0-9a-f]{32}\.|(?:results|failures)\/[0-9a-f]{2})[^.]*(?:\.\w+)?$/;
/** Below these sizes, no progress is shown, even if a busy host reads the job slowly. */
const LARGE_JOB = { bytes: 8 * 1024 * 1024, files: 1000, items: 1000 };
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
  #nextDrawMs: number;
  #bytes = 0;
  #files = 0;
  /** Describes the current pass over the items. While it is empty, the bytes read are shown. */
  #pass = '';
  /** The timer that erases the line. Set only while the line is visible. */
  #eraseTimer: NodeJS.Timeout | undefined;

  constructor(terminal: Terminal, now = (): number => performance.now()) {
    this.#terminal = terminal;
    this.#now = now;
    this.#beganMs = now();
    this.#nextDrawMs = this.#beganMs + DELAY_MS;
  }

  onRead(path: string, bytes: number): void {
    if (!GROWING_DATA_PATH.test(path)) return;
    this.#bytes += bytes;
    this.#files += 1;
    if (this.#bytes >= LARGE_JOB.bytes || this.#files >= LARGE_JOB.files) this.#draw();
  }

  onItems(action: string, count: number, total?: number): void {
    if (count < LARGE_JOB.items) return;
    const percentage =
      total === undefined ? '' : ` (${Math.min(99, Math.floor((100 * count) / total))}%)`;
    this.onPass(`${action}: ${count} items${percentage}`);
  }

  onPass(text: string): void {
    this.#pass = text;
    this.#draw();
  }

  erase(): void {
    if (this.#eraseTimer === undefined) return;
    clearTimeout(this.#eraseTimer);
    this.#eraseTimer = undefined;
    this.#terminal.write(ERASE);
  }

  #draw(): void {
    const nowMs = this.#now();
    if (nowMs < this.#nextDrawMs) return;
    this.#nextDrawMs = nowMs + REDRAW_MS;
    const what = this.#pass || `reading the job: ${sizeText(this.#bytes)} so far`;
    const line = `flockstep: ${what}, ${durationText(nowMs - this.#beganMs)} elapsed`;
    this.#terminal.write(`${ERASE}${line.slice(0, (this.#terminal.columns || Infinity) - 1)}`);
    clearTimeout(this.#eraseTimer);
    this.#eraseTimer = setTimeout(() => this.erase(), IDLE_MS).unref();
  }
}

let activeLine: ReadingLine | null = null;

export const startReadingLine = (): void => {
  if (!streams.stderr.isTTY || process.env['TERM'] === 'dumb') return;
  activeLine = new ReadingLine(streams.stderr);
  readingProgress.listener = activeLine;
};

/** Erases the progress line, so that a message can be printed. It may be redrawn afterwards. */
export const eraseReadingLine = (): void => activeLine?.erase();

/** Erases the progress line and prevents it from being redrawn. */
export const endReadingLine = (): void => {
  eraseReadingLine();
  readingProgress.listener = null;
};
