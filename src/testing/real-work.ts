/** Lists the real timers and I/O that a test may be waiting for, which a simulation cannot see. */

/** The scheduler's own turns, and the standard streams. */
const IDLE_RESOURCES = new Set(['Immediate', 'PipeWrap', 'TTYWrap']);

/** Every second, Jest's reporter also sets a timer of 100 ms to redraw its status line. */
const REDRAW_MS_MAX = 500;

const isTimer = (resource: string): boolean => resource === 'Timeout';

/**
 * Jest has a timer for the timeout of the current test or hook. Unless the test runs in a worker
 * process, its default reporter has a second one. The timers of node:test and Vitest are unreferenced,
 * so Node does not list them.
 */
const runnerTimersMax = (): number => {
  if (!(Symbol.for('jest-native-promise') in globalThis)) return 0;
  // Jest defines `process.send` even where there is no parent.
  return process.connected ? 1 : 2;
};

export class RealWork {
  /** The runner's timers are pending throughout a test, so the lowest count so far limits them. */
  private runnerTimers = Math.min(
    runnerTimersMax(),
    process.getActiveResourcesInfo().filter(isTimer).length,
  );

  private lastWithoutTimerMs = performance.now();

  /** Node's names for the types of pending work, such as `Timeout`. */
  pending(): string[] {
    const resources = process.getActiveResourcesInfo();
    const hasOwnTimer = this.hasOwnTimer(resources.filter(isTimer).length);
    return [...new Set(resources)].filter((resource) =>
      isTimer(resource) ? hasOwnTimer : !IDLE_RESOURCES.has(resource),
    );
  }

  /** A test that waits for timers always has one pending, whereas the reporter's come and go. */
  private hasOwnTimer(timers: number): boolean {
    this.runnerTimers = Math.min(this.runnerTimers, timers);
    if (this.runnerTimers === 0) return timers > 0;
    const nowMs = performance.now();
    if (timers === this.runnerTimers) this.lastWithoutTimerMs = nowMs;
    return nowMs - this.lastWithoutTimerMs > REDRAW_MS_MAX;
  }
}
