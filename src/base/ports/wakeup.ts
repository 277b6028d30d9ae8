/**
 * Signals that the registers may have changed. This is only a hint: an implementation may wake too
 * often or never, so callers poll and decide by what they read.
 */
export interface Wakeup {
  /**
   * Waits one poll interval, but no longer than until a nudge or `untilMs` (monotonic clock).
   * `attempt` counts the waits since the caller last made progress, so that the interval can grow.
   */
  wait(untilMs: number, attempt: number): Promise<void>;
  /** Ignored. Accepted so that programs written against version 0.1.0 still compile. */
  looks?(attempt: number): number;
  /**
   * Waits without polling until `untilMs`, a call of `nudge`, or a change that a local file system
   * reports. Such a change ends the wait no sooner than after `calmMs`.
   */
  idle(untilMs: number, calmMs?: number): Promise<void>;
  /**
   * From now on, counts the notifications about the registers of these masters. Unless `othersToo`, only
   * they end a wait. A master that was followed before keeps its count.
   */
  follow?(incarnations: readonly string[], options: { readonly othersToo: boolean }): void;
  /** How many writes of a followed register were notified. It stays 0 for a writer on another host. */
  notifications?(incarnation: string): number;
  /** Ends the current `wait` or `idle`, or the next one if there is none. */
  nudge(cause?: 'mail'): void;
  /** Counts the nudges that were not for mail, and the notifications about files that are not followed. */
  otherWakeups?(): number;
  close(): void;
}
