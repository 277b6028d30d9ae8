/**
 * Keeps a command's process group stopped after the run permit has expired, and checks whether the
 * command still has writes pending [P-332, P-334]. The permit (../run-permit.ts) expires when the
 * master cannot write heartbeats, so another master may be rerunning the item.
 */
import { mayHavePendingWrites } from '../../process/pending-writes.ts';

/** A process that has not stopped this long after STOP is waiting in a system call. */
const STOP_MS = 500;
/**
 * The deadline for the check. A later check is unreliable, because the file server may have
 * recovered and completed the pending call by then.
 */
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
   * Sends two stop signals. Linux delivers SIGSTOP to the main thread even if it is blocked on the
   * file server, which leaves the other threads running. SIGTSTP wakes one of them, which handles
   * the pending SIGSTOP first. SIGCONT later discards the SIGTSTP.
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
