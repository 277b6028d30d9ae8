/**
 * Holds one command's process group stopped while the permit has expired, and finds out whether the
 * command can still write [P-332, P-334].
 */
import { mayHavePendingWrites } from '../../process/pending-writes.ts';

/** A process that has not stopped this long after STOP is waiting in a system call. */
const STOP_MS = 500;
/** A later look may come after the server has returned, and the call with it. */
const CHECK_MS_MAX = 3_000;

interface FencedCommand {
  readonly signalGroup: (signal: NodeJS.Signals) => void;
  /** Null while the command is starting. */
  readonly processes: () => readonly number[] | null;
}

export class Fence {
  /** True unless a timely check has shown that no write is pending. */
  mayWriteLate = true;
  private readonly command: FencedCommand;
  private readonly timer: NodeJS.Timeout;
  private checkUntilMs = performance.now() + CHECK_MS_MAX;

  constructor(command: FencedCommand) {
    this.command = command;
    this.stopGroup();
    this.timer = setInterval(() => {
      // A batch system may send CONT to all processes of a job.
      this.stopGroup();
      this.checkPendingWrites();
    }, STOP_MS).unref();
  }

  lift(): void {
    clearInterval(this.timer);
    this.command.signalGroup('SIGCONT');
  }

  /**
   * Linux gives STOP to the main thread even if that waits for the server, and the other threads then run
   * on. A second stop signal goes to one of those, which handles the STOP first. CONT discards it.
   */
  private stopGroup(): void {
    this.command.signalGroup('SIGSTOP');
    this.command.signalGroup('SIGTSTP');
  }

  private checkPendingWrites(): void {
    if (performance.now() > this.checkUntilMs) return;
    const isPending = this.command.processes()?.some(mayHavePendingWrites) ?? true;
    if (performance.now() <= this.checkUntilMs) this.mayWriteLate = isPending;
    this.checkUntilMs = 0;
  }
}
