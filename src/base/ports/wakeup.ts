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
  /** Ignored. Accepted so that programs written against an earlier release still compile. */
  looks?(attempt: number): number;
  /**
   * Waits without polling until `untilMs`, a call of `nudge`, or a change that a local file system
   * reports. Such a change ends the wait no sooner than after `calmMs`.
   */
  idle(untilMs: number, calmMs?: number): Promise<void>;
  /** Ends the current `wait` or `idle`, or the next one if there is none. */
  nudge(): void;
  close(): void;
}
