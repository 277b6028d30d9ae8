/**
 * Fences a command: keeps its process group stopped while the master cannot write heartbeats,
 * because another master may then be rerunning the item. ../run-permit.ts decides when this is
 * necessary. A fence also checks whether the stopped command has pending writes that could still
 * reach the file server [P-332, P-334].
 */
import { mayHavePendingWrites } from '../../process/pending-writes.ts';

/**
 * The interval at which the group is sent SIGSTOP again. The first repeat also checks for pending
 * writes, because a process that has not stopped by then must be waiting in a system call.
 */
const STOP_INTERVAL_MS = 500;
/**
 * The deadline for checking for pending writes. A later check is unreliable, because the file
 * server may have recovered and completed the pending call by then.
 */
const CHECK_MS_MAX = 3_000;

interface FencedCommand {
  readonly signalGroup: (signal: NodeJS.Signals) => void;
  /** Returns the pids of the command's processes, or null while it is starting. */
  readonly processes: () => readonly number[] | null;
}

export class Fence {
  /** True unless a check made before the deadline (CHECK_MS_MAX) has found no pending writes. */
  mayWriteLate = true;
  private readonly command: FencedCommand;
  private readonly timer: NodeJS.Timeout;
  private checkUntilMs = performance.now() + CHECK_MS_MAX;

  constructor(command: FencedCommand) {
    this.command = command;
    this.stopGroup();
    this.timer = setInterval(() => {
      // Stop the group again, because a batch system may send CONT to all processes of a job.
      this.stopGroup();
      this.checkPendingWrites();
    }, STOP_INTERVAL_MS).unref();
  }

  lift(): void {
    clearInterval(this.timer);
    this.command.signalGroup('SIGCONT');
  }

  /**
   * Stops all threads of the group, which takes two signals. Linux delivers SIGSTOP to the main
   * thread, and if that is blocked on the file server, the other threads keep running. The extra
   * SIGTSTP interrupts one of those threads, which then handles the pending SIGSTOP first. SIGCONT
   * later discards the SIGTSTP.
   */
  private stopGroup(): void {
    this.command.signalGroup('SIGSTOP');
    this.command.signalGroup('SIGTSTP');
  }

  /** Checks once per fence. The result is discarded if the check ends after the deadline. */
  private checkPendingWrites(): void {
    if (performance.now() > this.checkUntilMs) return;
    const isPending = this.command.processes()?.some(mayHavePendingWrites) ?? true;
    if (performance.now() <= this.checkUntilMs) this.mayWriteLate = isPending;
    this.checkUntilMs = 0;
  }
}
