/** The `--timeout` of one command. Neither a suspension nor a file server outage counts towards it. */
import type { RunClock, RunTimer } from './run-clock.ts';

/**
 * The minimum interval between checks. Without it, a command with almost no time left would cause
 * constant polling of the file server during an outage.
 */
const RECHECK_MS_MIN = 250;

interface TimeLimitOptions {
  readonly clock: Pick<RunClock, 'now' | 'after' | 'cancel'>;
  readonly timeoutMs: number;
  /**
   * Checks whether the time since the master's last heartbeat should count as a file server outage.
   */
  readonly checkForOutage: (() => Promise<boolean>) | undefined;
  readonly onExceeded: () => void;
}

export class TimeLimit {
  private readonly options: TimeLimitOptions;
  private dueAtMs: number;
  private heartbeatAtMs: number;
  /** Undefined once the limit is cancelled. */
  private timer: RunTimer | undefined;

  constructor(options: TimeLimitOptions) {
    this.options = options;
    this.heartbeatAtMs = options.clock.now();
    this.dueAtMs = this.heartbeatAtMs + options.timeoutMs;
    this.checkAfter(options.timeoutMs);
  }

  /**
   * Call this on each of the master's heartbeats. If `wasOutage` is true, the deadline is extended
   * by the time since the previous heartbeat.
   */
  noteHeartbeat(wasOutage: boolean): void {
    const nowMs = this.options.clock.now();
    if (wasOutage) this.dueAtMs += nowMs - this.heartbeatAtMs;
    this.heartbeatAtMs = nowMs;
  }

  cancel(): void {
    this.options.clock.cancel(this.timer);
    this.timer = undefined;
  }

  private checkAfter(delayMs: number): void {
    const { dueAtMs } = this;
    this.timer = this.options.clock.after(delayMs, () => void this.check(dueAtMs));
  }

  /**
   * Reports a timeout, unless an outage has postponed the deadline. `wasDueAtMs` is the deadline at
   * the time when this check was scheduled.
   */
  private async check(wasDueAtMs: number): Promise<void> {
    const { clock, checkForOutage, onExceeded } = this.options;
    if ((await checkForOutage?.()) === true) this.noteHeartbeat(true);
    if (this.timer === undefined) return;
    if (this.dueAtMs === wasDueAtMs) onExceeded();
    else this.checkAfter(Math.max(RECHECK_MS_MIN, this.dueAtMs - clock.now()));
  }
}
