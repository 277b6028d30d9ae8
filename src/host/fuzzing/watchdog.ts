/**
 * Starts and feeds the watchdog process (watchdog-main.ts), which kills the registered processes if
 * this master dies or stops sending heartbeats.
 */
import { Child } from '../process/child.ts';
import { packageFile } from '../process/package-files.ts';

/** The time between TERM and KILL. On TERM, `afl-fuzz` kills its target and saves its state. */
export const KILL_MS = 2_000;

export class Watchdog {
  readonly #timeoutMs: number;
  readonly #pids = new Set<number>();
  #child: Child | null = null;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /** A negative pid stands for a process group. */
  add(pid: number): void {
    this.#pids.add(pid);
    this.beat();
  }

  remove(pid: number): void {
    this.#pids.delete(pid);
    this.#sendPids();
  }

  /**
   * Sends a heartbeat, which lets the processes run for another `timeoutMs`. Starts the watchdog
   * process if it is not running.
   */
  beat(): void {
    if (this.#pids.size === 0) return;
    if (this.#child?.isRunning !== true)
      this.#child = Child.node([packageFile('watchdog'), `${this.#timeoutMs}`, `${KILL_MS}`], {
        // Use a separate process group, so that the watchdog survives a KILL sent to the master's
        // group.
        detached: true,
        stdio: ['pipe', 'ignore', 'ignore'],
      });
    this.#child.keepAlive(false);
    this.#sendPids();
  }

  #sendPids(): void {
    this.#child?.process.stdin?.write(`${[...this.#pids].join(' ')}\n`);
  }

  /** Call this once all processes have ended. */
  async close(): Promise<void> {
    const child = this.#child;
    this.#child = null;
    child?.abandon();
    await child?.exited;
  }
}
