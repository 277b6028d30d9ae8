/** The master's side of watchdog-main.ts. */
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
    this.#tell();
  }

  /** Lets the processes live for another `timeoutMs`. Replaces a watchdog process that has died. */
  beat(): void {
    if (this.#pids.size === 0) return;
    if (this.#child?.isRunning !== true)
      this.#child = Child.node([packageFile('watchdog'), `${this.#timeoutMs}`, `${KILL_MS}`], {
        // Its own process group, so that it survives a KILL for the master's.
        detached: true,
        stdio: ['pipe', 'ignore', 'ignore'],
      });
    this.#child.keepAlive(false);
    this.#tell();
  }

  #tell(): void {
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
