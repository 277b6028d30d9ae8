/**
 * Starts the processes needed to diagnose a crash, and kills them all, including their descendants.
 */
import { randomBytes } from 'node:crypto';
import { Child, type ChildOptions } from '../../process/child.ts';
import { exactEnvironment } from '../../process/raw-bytes.ts';
import { withoutLauncher } from '../../workers/launcher-variables.ts';
import { killMarked, markedEnvironment } from '../../process/process-group.ts';
import { Watchdog } from '../watchdog.ts';
import { withoutVariables } from '../../../base/records/environment.ts';

/** How long to wait for a killed process to exit. */
export const KILL_WAIT_MS = 2_000;
/**
 * Variables that child processes do not inherit. DEBUGINFOD_URLS would make tools download symbols.
 * LD_PRELOAD must affect only the target, so it is set by the script that starts the target
 * (target.ts).
 */
const WITHHELD = /^(?:DEBUGINFOD_URLS|LLVM_SYMBOLIZER_OPTS|LD_PRELOAD|__AFL_\w+)$/;

export class Processes {
  readonly #mark = randomBytes(16).toString('hex');
  readonly #environment: NodeJS.ProcessEnv;
  readonly #running = new Set<Child>();
  readonly #watchdog = new Watchdog(Infinity);
  #isStopped = false;

  /**
   * Processes are tagged through their environment so that `killMarked` can find them. `outerMark`
   * adds the caller's own tag.
   */
  constructor(outerMark?: string) {
    const inherited = withoutVariables(withoutLauncher(exactEnvironment()), WITHHELD);
    const own = markedEnvironment(inherited, this.#mark);
    this.#environment = outerMark === undefined ? own : markedEnvironment(own, outerMark);
  }

  /**
   * Throws if `stop` was called, so that a process killed by `stop` is not mistaken for a crash.
   */
  throwIfStopped(): void {
    if (this.#isStopped) throw new Error('it was stopped');
  }

  start(
    [program = '', ...words]: readonly string[],
    stdio: NonNullable<ChildOptions['stdio']>,
    variables: Readonly<Record<string, string>> = {},
  ): Child {
    this.throwIfStopped();
    const child = new Child(program, words, {
      detached: true,
      signalsGroup: true,
      stdio,
      env: { ...this.#environment, ...variables },
    });
    const { pid } = child.process;
    if (pid === undefined) return child;
    this.#running.add(child);
    this.#watchdog.add(-pid);
    void child.exited.then(() => {
      child.signal('SIGKILL');
      this.#running.delete(child);
      this.#watchdog.remove(-pid);
    });
    return child;
  }

  /** Kills all processes, including those that have left their process group. */
  killAll(): void {
    for (const child of this.#running) child.signal('SIGKILL');
    killMarked(this.#mark);
    void this.#watchdog.close();
  }

  /** Kills the running processes, and makes later calls to `start` throw. */
  stop(): void {
    this.#isStopped = true;
    for (const child of this.#running) child.setDeadline(0, KILL_WAIT_MS);
  }
}
