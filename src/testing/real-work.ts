/** Lists the real timers and I/O that a test may be waiting for, which a simulation cannot see. */

/** The scheduler's own turns, and the standard streams. */
const IDLE_RESOURCES = new Set(['Immediate', 'PipeWrap', 'TTYWrap']);

const isTimer = (resource: string): boolean => resource === 'Timeout';

/**
 * Jest has a timer for the timeout of the current test or hook. Unless the test runs in a worker
 * process, its default reporter has a second one. The timers of node:test and Vitest are unreferenced,
 * so Node does not list them.
 */
const runnerTimersMax = (): number => {
  if (!(Symbol.for('jest-native-promise') in globalThis)) return 0;
  return process.send === undefined ? 2 : 1;
};

export class RealWork {
  /** The runner sets its timers before the test starts a cluster. */
  private readonly runnerTimers = Math.min(
    runnerTimersMax(),
    process.getActiveResourcesInfo().filter(isTimer).length,
  );

  /** Node's names for the types of pending work, such as `Timeout`. */
  pending(): string[] {
    const resources = process.getActiveResourcesInfo();
    const hasOwnTimer = resources.filter(isTimer).length > this.runnerTimers;
    return [...new Set(resources)].filter((resource) =>
      isTimer(resource) ? hasOwnTimer : !IDLE_RESOURCES.has(resource),
    );
  }
}
