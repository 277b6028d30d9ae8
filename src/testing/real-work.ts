/** Lists the real timers and I/O that a test may be waiting for, which a simulation cannot see. */

/**
 * Resources that do not count as pending work: the immediates that drive the simulation, and the
 * standard streams.
 */
const IDLE_RESOURCES = new Set(['Immediate', 'PipeWrap', 'TTYWrap']);

/**
 * Timers count only once they have been pending for this long, because Jest's reporter sets a 100
 * ms timer every second to redraw its status line.
 */
const REDRAW_MS_MAX = 500;

const isTimer = (resource: string): boolean => resource === 'Timeout';

/**
 * The maximum number of timers that belong to the test runner. Jest has one for the timeout of the
 * current test or hook, and its default reporter has a second unless the test runs in a worker
 * process. The timers of node:test and Vitest are unreferenced, so Node does not list them.
 */
const runnerTimersMax = (): number => {
  if (!(Symbol.for('jest-native-promise') in globalThis)) return 0;
  // Check `process.connected`, because Jest defines `process.send` even without a parent process.
  return process.connected ? 1 : 2;
};

export class RealWork {
  /**
   * The estimated number of timers that belong to the test runner rather than the test. The
   * runner's timers stay pending throughout a test, so there cannot be more of them than the lowest
   * total seen so far.
   */
  private runnerTimers = Math.min(
    runnerTimersMax(),
    process.getActiveResourcesInfo().filter(isTimer).length,
  );

  /** When an extra timer was first seen, if every check since then has seen one too. */
  private extraTimerSinceMs: number | null = null;

  /** Node's names for the types of pending work, such as `Timeout`. */
  pending(): string[] {
    const resources = process.getActiveResourcesInfo();
    const hasOwnTimer = this.hasOwnTimer(resources.filter(isTimer).length);
    return [...new Set(resources)].filter((resource) =>
      isTimer(resource) ? hasOwnTimer : !IDLE_RESOURCES.has(resource),
    );
  }

  /**
   * True if the test itself appears to be waiting for a timer. Under Jest, an extra timer must stay
   * pending for `REDRAW_MS_MAX` to count, which rules out the reporter's short redraw timers. The
   * time is measured from the first check that saw the timer, because on a busy machine the
   * previous check may be long ago.
   */
  private hasOwnTimer(timers: number): boolean {
    this.runnerTimers = Math.min(this.runnerTimers, timers);
    if (this.runnerTimers === 0) return timers > 0;
    if (timers === this.runnerTimers) {
      this.extraTimerSinceMs = null;
      return false;
    }
    const nowMs = performance.now();
    this.extraTimerSinceMs ??= nowMs;
    return nowMs - this.extraTimerSinceMs > REDRAW_MS_MAX;
  }
}
