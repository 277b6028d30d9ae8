/**
 * Passes Ctrl-Z on to the commands, which have sessions of their own and get no signal from the
 * terminal. TSTP goes from `run` to its masters, and from each master to its worker host.
 */
import { processState } from '../../host/process/process-table.ts';
import { signalHosts } from '../../host/workers/host-process.ts';
import { beat } from './guard.ts';

const POLL_MS = 50;
/** How long a master waits for its `run` to stop after that has sent TSTP. */
const PARENT_STOP_MS_MAX = 1_000;

const onTstp = (handler: () => void): (() => void) => {
  process.on('SIGTSTP', handler);
  return () => void process.off('SIGTSTP', handler);
};

/** Calls `before` on TSTP, stops this process, and calls `after` when it continues. */
export const aroundSuspension = (before: () => void, after?: () => void): (() => void) => {
  const suspend = (): void => {
    before();
    // The default action returns after CONT, or at once if no shell could ever send CONT.
    process.off('SIGTSTP', suspend);
    process.kill(process.pid, 'SIGTSTP');
    process.on('SIGTSTP', suspend);
    after?.();
  };
  return onTstp(suspend);
};

/**
 * A master that `run` has started waits instead of stopping, because nothing would continue it if
 * `run` were killed meanwhile.
 */
const followParent = (parent: number): (() => void) => {
  const isStopped = (): boolean =>
    process.ppid === parent && processState(parent)?.isStopped === true;
  const waitWhile = (holds: () => boolean): void => {
    const never = new Int32Array(new SharedArrayBuffer(4));
    for (; holds(); beat()) Atomics.wait(never, 0, 0, POLL_MS);
  };
  const suspend = (): void => {
    signalHosts('SIGTSTP');
    const untilMs = performance.now() + PARENT_STOP_MS_MAX;
    waitWhile(() => !isStopped() && performance.now() < untilMs);
    waitWhile(isStopped);
    signalHosts('SIGCONT');
  };
  const remove = onTstp(suspend);
  // The signal was discarded if it came while this process was loading.
  if (isStopped()) suspend();
  return remove;
};

/** The result removes the handler. */
export const suspendWithCommands = (parent: number | null): (() => void) =>
  parent === null
    ? aroundSuspension(
        () => signalHosts('SIGTSTP'),
        () => signalHosts('SIGCONT'),
      )
    : followParent(parent);
