/**
 * Waits for a change to the registers, the files in which masters publish their state. A file
 * watcher detects writes made on this host, and polling with backoff covers all others.
 *
 * A wait ends by its deadline, within a timer tick of about 1 ms, even if the watcher fails. A lost
 * notification costs one polling interval. A wake-up does not imply a change.
 */
import type { Clock } from '../../../base/ports/clock.ts';
import type { Wakeup } from '../../../base/ports/wakeup.ts';
import type { PollingHints } from '../mount/medium.ts';
import { RegisterWatcher } from './watcher.ts';
import { TIMER_MS_MAX } from '../../process/clock.ts';

export interface DirectoryWakeupOptions {
  readonly clock: Pick<Clock, 'now'>;
  /** The host path of the directory to watch, or null to rely on polling. */
  readonly watched: string | null;
  /** Returns true for this process's own files, whose changes should not end a wait. */
  readonly ignore?: (name: string) => boolean;
  /** The current polling parameters. By default, the watcher is assumed to see all writers. */
  readonly pollingHints?: () => PollingHints;
}

/** The poll interval doubles after this many polls. */
const POLLS_PER_DOUBLING = 16;
const POLL_MS_MAX = 5;
/**
 * The longest poll interval if the watcher reports the writes of all masters, so that polling is
 * only a fallback.
 */
const WATCHED_POLL_MS_MAX = 25;

/** The poll interval in milliseconds after `attempt` polls without progress. */
export const pollIntervalMs = (attempt: number, isWatched: boolean): number =>
  Math.min(
    isWatched ? WATCHED_POLL_MS_MAX : POLL_MS_MAX,
    2 ** Math.floor(attempt / POLLS_PER_DOUBLING),
  );

type WakeReason = 'nudged' | 'changed' | 'timeout';

interface Waiter {
  readonly wake: (reason: WakeReason) => void;
  /** If true, file change notifications do not wake this waiter. */
  readonly ignoresWatcher: boolean;
}

export class DirectoryWakeup implements Wakeup {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #pollingHints: () => PollingHints;
  readonly #waiters = new Set<Waiter>();
  readonly #watcher: RegisterWatcher;
  /**
   * True if `nudge` was called while nothing was waiting, so that the next wait returns
   * immediately.
   */
  #isNudged = false;
  /**
   * True if the watcher reported a change while no waiter was listening. The next wait that does
   * not ignore the watcher then returns immediately.
   */
  #hasChanged = false;
  /**
   * Counts the wake-ups that are unrelated to remote calls. The master's main loop uses the count
   * to skip an iteration if only calls have woken it (coordinator/lifecycle/wakeup-filter.ts). Two
   * kinds of wake-up are therefore not counted:
   * - `nudge('mail')`, which signals an RPC message.
   * - A change to the register of a master that was passed to `follow`.
   */
  #otherWakeups = 0;
  #closed = false;

  constructor(options: DirectoryWakeupOptions) {
    this.#clock = options.clock;
    this.#pollingHints = options.pollingHints ?? (() => ({ watcherSeesAll: true, pollMinMs: 0 }));
    const { watched, ignore = () => false } = options;
    this.#watcher = new RegisterWatcher(watched, ignore, (isFollowed) =>
      this.#onChange(isFollowed),
    );
  }

  /** False when there is no watcher, or it failed (inotify limit, directory gone). */
  get watching(): boolean {
    return this.#watcher.isWatching;
  }

  /**
   * Waits for at most one polling interval, which grows with `attempt`, the number of waits since
   * the caller last made progress.
   */
  async wait(untilMs: number, attempt: number): Promise<void> {
    const { watcherSeesAll, pollMinMs } = this.#pollingHints();
    const pollMs = Math.max(pollIntervalMs(attempt, this.watching && watcherSeesAll), pollMinMs);
    await this.#sleep(Math.min(untilMs, this.#clock.now() + pollMs));
  }

  /**
   * Waits without polling until `untilMs`, a nudge or a file change. A change does not end the wait
   * until `calmMs` has passed, which limits how often a busy writer can wake this process.
   */
  async idle(untilMs: number, calmMs = 0): Promise<void> {
    const calmUntilMs = Math.min(untilMs, this.#clock.now() + calmMs);
    const reason = await this.#sleep(untilMs);
    if (reason === 'changed' && calmMs > 0) await this.#sleep(calmUntilMs, true);
  }

  follow(incarnations: readonly string[], options: { readonly othersToo: boolean }): void {
    if (!this.#closed) this.#watcher.follow(incarnations, options);
  }

  notifications(incarnation: string): number {
    return this.#watcher.notifications(incarnation);
  }

  otherWakeups(): number {
    return this.#otherWakeups;
  }

  nudge(cause?: 'mail'): void {
    if (cause !== 'mail') this.#otherWakeups += 1;
    this.#isNudged = this.#waiters.size === 0;
    for (const { wake } of this.#waiters) wake('nudged');
  }

  close(): void {
    this.#closed = true;
    this.#watcher.close();
    this.nudge();
  }

  #onChange(isFollowed: boolean): void {
    if (!isFollowed) this.#otherWakeups += 1;
    const listening = [...this.#waiters].filter(({ ignoresWatcher }) => !ignoresWatcher);
    this.#hasChanged ||= listening.length === 0;
    for (const { wake } of listening) wake('changed');
  }

  /** Consumes a nudge or change that arrived before this wait. */
  #takeEarlier(ignoresWatcher: boolean): WakeReason | null {
    const earlier = this.#closed || this.#isNudged ? 'nudged' : null;
    this.#isNudged = false;
    if (ignoresWatcher) return earlier;
    const hasChanged = this.#hasChanged;
    this.#hasChanged = false;
    return earlier ?? (hasChanged ? 'changed' : null);
  }

  async #sleep(untilMs: number, ignoresWatcher = false): Promise<WakeReason> {
    const earlier = this.#takeEarlier(ignoresWatcher);
    const restMs = Math.min(Math.ceil(untilMs - this.#clock.now()), TIMER_MS_MAX);
    // Still yield to the event loop, because the awaited peer may be in this process.
    if (earlier !== null || restMs <= 0)
      return new Promise((resolve) => setImmediate(resolve, earlier ?? 'timeout'));
    return new Promise((resolve) => {
      const wake = (reason: WakeReason): void => {
        clearTimeout(timer);
        this.#waiters.delete(waiter);
        resolve(reason);
      };
      const waiter = { wake, ignoresWatcher };
      const timer = setTimeout(wake, restMs, 'timeout');
      this.#waiters.add(waiter);
    });
  }
}
