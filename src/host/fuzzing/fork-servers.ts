/**
 * Ends the target processes that an AFL++ tool leaves behind when it is killed.
 *
 * The tool starts its fork server in a new session, so no signal to the tool's group reaches it.
 * The server exits with the tool, but a persistent-mode harness stops itself between two inputs,
 * and would stay stopped forever. It remains in the server's process group.
 */
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { childrenOf, signalEach } from '../process/process-tree.ts';
import type { Watchdog } from './watchdog.ts';

const POLL_MS = 500;

const hasProcesses = (group: number): boolean =>
  unlessFailing(() => process.kill(group, 0)) === true;

export class ForkServers {
  /** The process groups of the tool's children, as negative pids. */
  readonly #groups = new Set<number>();
  readonly #watchdog: Watchdog | undefined;
  readonly #timer: NodeJS.Timeout | undefined;

  /** Follows the tool `toolPid`, if it has started. `watchdog` takes over if this master dies. */
  constructor(toolPid: number | undefined, watchdog?: Watchdog) {
    this.#watchdog = watchdog;
    if (toolPid === undefined) return;
    this.#timer = setInterval(() => this.#update(toolPid), POLL_MS).unref();
  }

  #update(toolPid: number): void {
    // The number of a group without processes may be reused.
    for (const group of this.#groups) if (!hasProcesses(group)) this.#forget(group);
    for (const group of childrenOf(toolPid).map((pid) => -pid)) {
      if (this.#groups.has(group) || !hasProcesses(group)) continue;
      this.#groups.add(group);
      this.#watchdog?.add(group);
    }
  }

  #forget(group: number): void {
    this.#groups.delete(group);
    this.#watchdog?.remove(group);
  }

  /** Call this once the tool has ended. */
  end(): void {
    clearInterval(this.#timer);
    signalEach([...this.#groups], 'SIGKILL');
    for (const group of this.#groups) this.#forget(group);
  }
}
