/** One line on a terminal that shows how far a command has read a large job. It leaves no trace. */
import { readingProgress, type ReadingListener } from '../../base/async/reading-progress.ts';
import { duration, sizeText } from '../../base/strings/words.ts';
import { streams } from './streams.ts';

/** The parts of a job that grow with its items. Polls of the other parts are no progress. */
const GROWING =
  /\/(?:ledger\/\d+\/|derived\/|logs\/[0-9a-f]{32}\.|(?:results|failures)\/[0-9a-f]{2})[^.]*(?:\.\w+)?$/;
/** A small job is not worth a line, even if a busy host reads it slowly. */
const LARGE = { bytes: 8 * 1024 * 1024, files: 1000, items: 1000 };
const DELAY_MS = 1000;
const REDRAW_MS = 200;
/** Without news for this long, the command waits for something else. */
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
  #pass = '';
  /** Runs while the line is shown. */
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

export const beginReadingLine = (): void => {
  if (!streams.stderr.isTTY || process.env['TERM'] === 'dumb') return;
  shown = new ReadingLine(streams.stderr);
  readingProgress.listener = shown;
};

/** Makes room for a whole line. */
export const eraseReadingLine = (): void => shown?.erase();

/** Leaves the terminal to other output for good. */
export const endReadingLine = (): void => {
  eraseReadingLine();
  readingProgress.listener = null;
};
