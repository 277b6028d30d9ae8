/** The clock and timers of one command. Both are paused while the command is suspended. */

export interface RunTimer {
  readonly dueMs: number;
  readonly action: () => void;
}

export class RunClock {
  private pausedAtMs: number | null = null;
  private pausedMs = 0;
  /**
   * The pending timers, each with its Node timeout, which is inactive while the clock is paused.
   */
  private readonly timers = new Map<RunTimer, NodeJS.Timeout | undefined>();

  get isPaused(): boolean {
    return this.pausedAtMs !== null;
  }

  /** The current time in milliseconds, not counting pauses. */
  now(): number {
    return (this.pausedAtMs ?? performance.now()) - this.pausedMs;
  }

  after(delayMs: number, action: () => void): RunTimer {
    const timer = { dueMs: this.now() + delayMs, action };
    this.timers.set(timer, this.isPaused ? undefined : this.arm(timer, delayMs));
    return timer;
  }

  private arm(timer: RunTimer, delayMs: number): NodeJS.Timeout {
    return setTimeout(() => {
      this.timers.delete(timer);
      timer.action();
    }, delayMs);
  }

  cancel(timer: RunTimer | undefined): void {
    if (timer === undefined) return;
    clearTimeout(this.timers.get(timer));
    this.timers.delete(timer);
  }

  pause(): void {
    this.pausedAtMs ??= performance.now();
    for (const timeout of this.timers.values()) clearTimeout(timeout);
  }

  resume(): void {
    if (this.pausedAtMs === null) return;
    this.pausedMs += performance.now() - this.pausedAtMs;
    this.pausedAtMs = null;
    for (const timer of this.timers.keys())
      this.timers.set(timer, this.arm(timer, Math.max(0, Math.ceil(timer.dueMs - this.now()))));
  }
}
