/** Starts the processes of an examination, and ends all of them with their descendants. */
import { randomBytes } from 'node:crypto';
import { Child, type ChildOptions } from '../../process/child.ts';
import { exactEnvironment } from '../../process/raw-bytes.ts';
import { withoutLauncher } from '../../workers/launcher-variables.ts';
import { killMarked, markedEnvironment } from '../../process/process-group.ts';
import { Watchdog } from '../watchdog.ts';
import { withoutVariables } from '../../../base/records/environment.ts';

/** The time for a killed process to go away. */
export const KILL_WAIT_MS = 2_000;
/** With DEBUGINFOD_URLS, tools would ask a server for symbols. The target's start.sh sets LD_PRELOAD. */
const WITHHELD = /^(?:DEBUGINFOD_URLS|LLVM_SYMBOLIZER_OPTS|LD_PRELOAD|__AFL_\w+)$/;

export class Processes {
  readonly #mark = randomBytes(16).toString('hex');
  readonly #environment: NodeJS.ProcessEnv;
  readonly #running = new Set<Child>();
  readonly #watchdog = new Watchdog(Infinity);
  #isStopped = false;

  /** `outerMark` lets the caller find the processes too. */
  constructor(outerMark?: string) {
    const kept = withoutVariables(withoutLauncher(exactEnvironment()), WITHHELD);
    const own = markedEnvironment(kept, this.#mark);
    this.#environment = outerMark === undefined ? own : markedEnvironment(own, outerMark);
  }

  /** A process that `stop` has killed says nothing about the input. */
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

  /** Also ends the processes that have left their group. */
  killAll(): void {
    for (const child of this.#running) child.signal('SIGKILL');
    killMarked(this.#mark);
    void this.#watchdog.close();
  }

  /** Ends all processes, and refuses later ones. */
  stop(): void {
    this.#isStopped = true;
    for (const child of this.#running) child.setDeadline(0, KILL_WAIT_MS);
  }
}
