/**
 * Measures the coordination directory while it is in use: how fast a register is read, whether a
 * watcher reports changes, and whether any reader is on another client. These measurements decide
 * how registers are synced and how often they are polled. No file system counts as fast by its name alone.
 *
 * If another client may read a register, each write is synced, either before it returns or in the
 * background. A fast read does not prove that all masters share one page cache, since reads under
 * an NFS delegation are fast too. Writes are therefore synced until the clients are known.
 *
 *   readers             fast reads              slow reads
 *   not known yet       background sync         sync before returning
 *   this client only    no sync                 background sync
 *   other clients too   sync before returning   sync before returning
 */
import type { Reach } from '../../../base/ports/reach.ts';

/** When a register is synced: never, in the background, or before the write returns. */
export type SyncMode = 'none' | 'behind' | 'before';

/** How to poll on this medium. */
export interface Pace {
  /** A watcher on this host sees the writes of all peers. */
  readonly watcherSeesAll: boolean;
  /** The shortest poll interval. It keeps polling from occupying the server all the time. */
  readonly pollMinMs: number;
}

/**
 * An open, read and close from the page cache take about 0.01 ms. One round trip to a daemon or a
 * server takes several times this threshold.
 */
const QUICK_MS = 0.05;
/**
 * Only the fastest of this many reads counts, because a read that was preempted measures the host's
 * load.
 */
const SAMPLES = 16;
const POLL_TO_READ_RATIO = 0.5;
const POLL_MIN_MS_MAX = 5;
/**
 * The members on one client share its cache, but each makes its own direct reads. With more of them,
 * those would transfer more than one read of the whole register.
 */
const DIRECT_READERS_MAX = 4;

export class Medium {
  readonly #samples: number[] = [];
  #next = 0;
  #reach: Reach | null = null;
  #hasWatcherEvent = false;
  #wasQuick = false;
  readonly #isLocal: () => boolean;

  constructor(isLocal: () => boolean = () => false) {
    this.#isLocal = isLocal;
  }

  /** Records the duration of one read of a register. */
  noteRead(elapsedMs: number): void {
    this.#samples[this.#next] = elapsedMs;
    this.#next = (this.#next + 1) % SAMPLES;
    this.#wasQuick ||= elapsedMs < QUICK_MS;
  }

  /** Records that the watcher reported one of our own writes. */
  noteWatcherEvent(): void {
    this.#hasWatcherEvent = true;
  }

  setReach(reach: Reach): void {
    this.#reach = reach;
  }

  /** The fastest of the recent reads, or null before the first read. */
  get rereadMs(): number | null {
    return this.#samples.length === 0 ? null : Math.min(...this.#samples);
  }

  get isQuick(): boolean {
    const { rereadMs } = this;
    if (rereadMs !== null && rereadMs < QUICK_MS) return true;
    // A local file system has no delegation to lose, so its reads become slow only on a busy processor.
    return this.#wasQuick && this.#isLocal();
  }

  get favorsDirectReads(): boolean {
    const reach = this.#reach;
    return reach !== null && reach.elsewhere > 0 && reach.here <= DIRECT_READERS_MAX;
  }

  get syncMode(): SyncMode {
    const { isQuick } = this;
    if (this.#reach === null) return isQuick ? 'behind' : 'before';
    if (this.#reach.elsewhere > 0) return 'before';
    return isQuick ? 'none' : 'behind';
  }

  pace(): Pace {
    const { isQuick, rereadMs } = this;
    const isAlone = this.#reach === null ? isQuick : this.#reach.elsewhere === 0;
    return {
      watcherSeesAll: this.#hasWatcherEvent && isAlone,
      pollMinMs:
        isQuick || rereadMs === null ? 0 : Math.min(POLL_MIN_MS_MAX, POLL_TO_READ_RATIO * rereadMs),
    };
  }
}
