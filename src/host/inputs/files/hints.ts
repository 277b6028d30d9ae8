/**
 * Brings the next poll of a watched input directory forward when a file watcher reports a change.
 * This is only a hint, and the polls of cursor.ts decide: a watcher may fail or miss events, and it
 * never sees another client's writes on a network file system.
 *
 * On every event the watcher reads the whole directory with the status of each name. Above
 * NAMES_MAX names that costs more than it gains over one poll a second, so the watcher is closed.
 */
import { lstatSync } from 'node:fs';
import type { FSWatcher } from 'chokidar';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';
import { Condition } from '../../../base/async/waiting.ts';
import { RealClock, withinRealTime } from '../../process/clock.ts';

const NAMES_MAX = 4_096;
const DEPTH_MAX = 16;
/** Events within this time count as one hint. */
const DEBOUNCE_MS = 250;

/** False also if lstat fails, as for a removed directory or some paths in /proc. */
const isDirectory = (path: string): boolean =>
  unlessFailing(() => lstatSync(path).isDirectory()) ?? false;

export class InputHints {
  readonly #roots: readonly string[];
  readonly #admit: (path: string) => boolean;
  #watcher: FSWatcher | null = null;
  #isClosed = false;
  #isPending = false;
  readonly #hinted = new Condition();

  /** `admit` decides by its path whether a directory below the roots is watched. */
  constructor(roots: readonly string[], admit: (path: string) => boolean) {
    this.#roots = roots;
    this.#admit = admit;
  }

  /** Starts the watcher. If it fails, there are no more hints. */
  async open(): Promise<void> {
    // Loaded on demand, because few jobs watch their inputs.
    const { watch } = await import('chokidar');
    if (this.#isClosed) return;
    const watcher = watch([...this.#roots], {
      persistent: false,
      ignoreInitial: true,
      followSymlinks: false,
      depth: DEPTH_MAX,
      // Watch only directories. A change to a file is also an event of its directory.
      ignored: (path, stats) =>
        !this.#roots.includes(path) &&
        !((stats?.isDirectory() ?? isDirectory(path)) && this.#admit(path)),
    });
    this.#watcher = watcher;
    watcher.on('raw', () => this.#hint());
    watcher.on('all', () => this.#hint());
    watcher.on('error', () => void this.close());
  }

  get isOpen(): boolean {
    return this.#watcher !== null && !this.#isClosed;
  }

  /** `names` is the number of names that the last poll found. */
  async note(names: number): Promise<void> {
    if (names > NAMES_MAX) await this.close();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const watcher = this.#watcher;
    this.#watcher = null;
    await watcher?.close().catch(ignoreFailure);
  }

  /** Waits for `ms`, for an abort, or for a hint and the debounce time after it. */
  async wait(ms: number, signal?: AbortSignal): Promise<void> {
    const endsAt = performance.now() + ms;
    if (!this.#isPending) await withinRealTime(ms, this.#hinted.wait(signal));
    // Removes the waiter after a timeout.
    this.#hinted.notifyAll();
    if (!this.#isPending || signal?.aborted === true) return;
    await new RealClock().sleep(Math.min(DEBOUNCE_MS, endsAt - performance.now()), signal);
    this.#isPending = false;
  }

  #hint(): void {
    this.#isPending = true;
    this.#hinted.notifyAll();
  }
}
