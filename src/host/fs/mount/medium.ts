/**
 * Measures the coordination directory's file system while it is in use, to decide how registers
 * (the masters' state files) are synced and how often they are polled. It tracks how fast a
 * register is read, whether file change notifications work, and whether any reader is on another
 * client. No file system is assumed to be fast from its type alone.
 *
 * Fast reads do not prove that all masters share one page cache, since reads under an NFS
 * delegation are fast too. Writes are therefore synced until the readers are known:
 *
 * - Readers unknown: sync in the background if reads are fast, otherwise before the write returns.
 * - All readers on this client: no sync if reads are fast, otherwise in the background.
 * - Readers on other clients: always sync before the write returns.
 */
import type { Reach } from '../../../base/ports/reach.ts';

/** When a register is synced: never, in the background, or before the write returns. */
export type SyncMode = 'none' | 'behind' | 'before';

/** How to poll on this file system. */
export interface PollingHints {
  /** True if change notifications on this host cover the writes of all peers. */
  readonly watcherSeesAll: boolean;
  /** The shortest polling interval, which keeps polling from saturating the server. */
  readonly pollMinMs: number;
}

/**
 * Reads below this duration count as fast. An open, read and close from the page cache take about
 * 0.01 ms, and a round trip to a daemon or a server takes several times the threshold.
 */
const QUICK_MS = 0.05;
/**
 * The number of recent read times to retain. Only the fastest is used, because a slower read may
 * have been preempted, and would then reflect the host's load rather than the file system's speed.
 */
const SAMPLES = 16;
/**
 * On a slow file system, the shortest polling interval is this fraction of the time of a read, but
 * no more than `POLL_MIN_MS_MAX`.
 */
const POLL_TO_READ_RATIO = 0.5;
const POLL_MIN_MS_MAX = 5;
/**
 * Direct reads (O_DIRECT) fetch just part of a register from the server, bypassing the page cache.
 * They are used only if at most this many members run on this client. With more, ordinary reads are
 * cheaper, because one fetch into the shared cache serves all of them.
 */
const DIRECT_READERS_MAX = 4;

export class Medium {
  readonly #samples: number[] = [];
  #nextSample = 0;
  /** How many members are on this client (`here`) and on others (`elsewhere`). Null until known. */
  #reach: Reach | null = null;
  #hasWatcherEvent = false;
  /** True once any read has been fast. */
  #wasQuick = false;
  readonly #isLocalFileSystem: () => boolean;

  constructor(isLocalFileSystem: () => boolean = () => false) {
    this.#isLocalFileSystem = isLocalFileSystem;
  }

  /** Records the duration of one read of a register. */
  noteRead(elapsedMs: number): void {
    this.#samples[this.#nextSample] = elapsedMs;
    this.#nextSample = (this.#nextSample + 1) % SAMPLES;
    this.#wasQuick ||= elapsedMs < QUICK_MS;
  }

  /** Records that a change notification arrived for one of our own writes. */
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
    // A local file system that was once fast still counts as fast, because slow reads there only
    // indicate a busy CPU. NFS, in contrast, really becomes slow when the server revokes the
    // client's delegation (its permission to read from the cache).
    return this.#wasQuick && this.#isLocalFileSystem();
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

  pollingHints(): PollingHints {
    const { isQuick, rereadMs } = this;
    const allOnThisClient = this.#reach === null ? isQuick : this.#reach.elsewhere === 0;
    return {
      watcherSeesAll: this.#hasWatcherEvent && allOnThisClient,
      pollMinMs:
        isQuick || rereadMs === null ? 0 : Math.min(POLL_MIN_MS_MAX, POLL_TO_READ_RATIO * rereadMs),
    };
  }
}
