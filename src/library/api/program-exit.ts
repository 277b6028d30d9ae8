/**
 * Notifies the group members in this process of why the program is exiting. It only observes the
 * exit, and changes neither the output nor the exit status.
 */
import { Child } from '../../host/process/child.ts';

/**
 * `failure` is the uncaught exception, or a description of an unexpected exit status. It is null if
 * the program succeeded or was stopped by a signal.
 */
type Listener = (failure: string | Error | null, status: number) => void;

/** The statuses with which a program exits after HUP, INT and TERM. */
const STOP_SIGNAL_EXIT_STATUSES = [129, 130, 143];

/**
 * All members share one pair of handlers, because Node warns when an event has more than ten
 * listeners.
 */
const listeners = new Set<Listener>();
let uncaught: Error | null = null;

const onUncaught = (error: Error): void => {
  uncaught = error;
  // If the program survives until the next turn of the event loop, it has handled the exception.
  setImmediate(() => (uncaught = null)).unref();
};

const onExit = (status: number): void => {
  const isOrderly = status === 0 || STOP_SIGNAL_EXIT_STATUSES.includes(status);
  const failure = uncaught ?? (isOrderly ? null : `its program exited with status ${status}`);
  for (const listener of listeners) listener(failure, status);
};

/** Registers a listener for the program's exit, and returns a function that removes it. */
export const onProgramExit = (listener: Listener): (() => void) => {
  if (listeners.size === 0) process.on('uncaughtExceptionMonitor', onUncaught).on('exit', onExit);
  listeners.add(listener);
  return () => {
    listeners.delete(listener);
    if (listeners.size === 0)
      process.off('uncaughtExceptionMonitor', onUncaught).off('exit', onExit);
  };
};

/**
 * A shell script that sends URG to process $0 on each stop signal. A trap interrupts `read`, so the
 * loop restarts it, and exits only at end of input.
 */
const RELAY_SCRIPT = `trap 'kill -s URG "$0"; again=1' HUP INT TERM
again=1; while [ "$again" ]; do again=; read -r line; done`;

/**
 * Notifies the agent when the program receives a stop signal (HUP, INT or TERM).
 *
 * The program cannot do this itself. Without a signal handler, Node dies without emitting any
 * event; with one, Ctrl-C could not kill a program whose event loop is blocked. Instead, a helper
 * shell runs in the program's process group, receives any signal sent to that group, and sends
 * SIGURG to the agent. SIGURG is harmless to a process that does not expect it, because it is
 * ignored by default.
 */
export const relayStopSignals = (agent: Child): void => {
  const { pid } = agent.process;
  if (pid === undefined) return;
  const relay = new Child('/bin/sh', ['-c', RELAY_SCRIPT, String(pid)], {
    env: {},
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  relay.keepAlive(false);
  void agent.exited.then(() => relay.process.stdin?.end());
};
