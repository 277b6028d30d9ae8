/**
 * Forwards Ctrl-Z to the commands, which run in their own sessions and so get no signals from the
 * terminal. TSTP goes from `run` to its masters, and from each master to its worker host, the child
 * process that starts commands.
 */
import { processState } from '../../host/process/process-table.ts';
import { signalHosts } from '../../host/workers/host-process.ts';
import { beat } from '../../host/fs/hangs/guard.ts';

const POLL_MS = 50;
/** After receiving TSTP, how long a master waits for its parent `run` to become stopped. */
const PARENT_STOP_MS_MAX = 1_000;

const onTstp = (handler: () => void): (() => void) => {
  process.on('SIGTSTP', handler);
  return () => void process.off('SIGTSTP', handler);
};

/** Calls `before` on TSTP, stops this process, and calls `after` when it continues. */
export const aroundSuspension = (before: () => void, after?: () => void): (() => void) => {
  const suspend = (): void => {
    before();
    // Suspend this process by raising TSTP again without the handler. `kill` returns once the
    // process is resumed. If the process group is orphaned, so that no shell could resume it, the
    // kernel ignores the signal, and `kill` returns at once.
    process.off('SIGTSTP', suspend);
    process.kill(process.pid, 'SIGTSTP');
    process.on('SIGTSTP', suspend);
    after?.();
  };
  return onTstp(suspend);
};

/**
 * Handles Ctrl-Z in a child master of `run`. The master waits in a blocking loop while its parent
 * is stopped. It does not stop itself with a signal, because nothing would resume it if `run` were
 * then killed.
 */
const followParent = (parent: number): (() => void) => {
  const isStopped = (): boolean =>
    process.ppid === parent && processState(parent)?.isStopped === true;
  const waitWhile = (condition: () => boolean): void => {
    const sleepCell = new Int32Array(new SharedArrayBuffer(4));
    for (; condition(); beat()) Atomics.wait(sleepCell, 0, 0, POLL_MS);
  };
  const suspend = (): void => {
    signalHosts('SIGTSTP');
    const untilMs = performance.now() + PARENT_STOP_MS_MAX;
    waitWhile(() => !isStopped() && performance.now() < untilMs);
    waitWhile(isStopped);
    signalHosts('SIGCONT');
  };
  const remove = onTstp(suspend);
  // If the parent is already stopped, Ctrl-Z was pressed before the handler above was installed, so
  // suspend now.
  if (isStopped()) suspend();
  return remove;
};

/** Installs the TSTP handler, and returns a function that removes it. */
export const suspendWithCommands = (parent: number | null): (() => void) =>
  parent === null
    ? aroundSuspension(
        () => signalHosts('SIGTSTP'),
        () => signalHosts('SIGCONT'),
      )
    : followParent(parent);
