/**
 * Wakes a master when the registers (the masters' state files) may have changed. This is only a
 * hint: an implementation may wake too often or never, so callers must still poll.
 */
export interface Wakeup {
  /**
   * Waits for one polling interval. Returns earlier if `nudge` is called, or at `untilMs` on the
   * monotonic clock. `attempt` counts the waits since the caller last made progress, so that the
   * interval can grow.
   */
  wait(untilMs: number, attempt: number): Promise<void>;
  /**
   * Waits without polling until `untilMs`, a call of `nudge`, or a change notification from a local
   * file system. A notification does not end the wait until `calmMs` has passed.
   */
  idle(untilMs: number, calmMs?: number): Promise<void>;
  /**
   * Starts following the registers of the masters with these IDs, that is, counting their change
   * notifications. On a local file system, such a notification can end `wait` or `idle` early.
   * Unless `othersToo` is set, only those for the followed registers do so. A register that was
   * already followed keeps its count.
   */
  follow?(incarnations: readonly string[], options: { readonly othersToo: boolean }): void;
  /**
   * The number of change notifications for a followed register. It stays 0 for a writer on another
   * host.
   */
  notifications?(incarnation: string): number;
  /** Ends the current `wait` or `idle`, or the next one if there is none. */
  nudge(cause?: 'mail'): void;
  /**
   * Helps the main loop to skip an iteration if only RPC traffic has woken it. Returns the number
   * of wake-ups so far, excluding those caused by an RPC message (a nudge with 'mail') or by a
   * change to a followed register.
   */
  otherWakeups?(): number;
  close(): void;
}
