/**
 * Triggers an early poll of a watched input directory when a file watcher reports a change. The
 * event is only a hint, and the polls in cursor.ts remain authoritative: a watcher may fail or miss
 * events, and it never sees another client's writes on a network file system.
 *
 * On every event the watcher lists the whole directory and stats each entry. With more than
 * NAMES_MAX entries, that cost outweighs the benefit of noticing a file before the next
 * once-a-second poll, so the watcher is closed.
 */
import { lstatSync } from 'node:fs';
// Avoid chokidar 6: it calls `ignored` without `stats` on every event, which costs a blocking stat,
// and it rescans the parent of a symlinked root without throttling.
import type { FSWatcher } from 'chokidar';
import { ignoreFailure, unlessFailing } from '../../../base/errors/expected-failures.ts';
import { Condition } from '../../../base/async/waiting.ts';
import { RealClock, withinRealTime } from '../../process/clock.ts';

const NAMES_MAX = 4_096;
const DEPTH_MAX = 16;
/** Events within this time count as one hint. */
const DEBOUNCE_MS = 250;

/**
 * Whether the path is a directory. Returns false if lstat fails, as it does for a removed directory
 * or some paths in /proc.
 */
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

  /** Closes the watcher if the last poll found too many entries (`names`). */
  async closeIfTooLarge(names: number): Promise<void> {
    if (names > NAMES_MAX) await this.close();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const watcher = this.#watcher;
    this.#watcher = null;
    await watcher?.close().catch(ignoreFailure);
  }

  /**
   * Waits for `ms`. Returns early on an abort, or once the debounce time has passed after a hint.
   */
  async wait(ms: number, signal?: AbortSignal): Promise<void> {
    const endsAt = performance.now() + ms;
    if (!this.#isPending) await withinRealTime(ms, this.#hinted.wait(signal));
    // After a timeout, the `wait` above is still registered. Resolve it, so that waiters do not
    // accumulate.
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
