/** Tells the members of a program why it exits. It only observes, and changes neither output nor status. */
import { Child } from '../../host/process/child.ts';

type Listener = (failure: string | Error | null, status: number) => void;

/** The statuses with which a program exits after HUP, INT and TERM. */
const STATUSES_OF_STOPPED = [129, 130, 143];

/** One pair of handlers serves all members, because Node warns of more than ten. */
const listeners = new Set<Listener>();
let uncaught: Error | null = null;

const onUncaught = (error: Error): void => {
  uncaught = error;
  // A program that lives on has handled the exception.
  setImmediate(() => (uncaught = null)).unref();
};

const onExit = (status: number): void => {
  const isOrderly = status === 0 || STATUSES_OF_STOPPED.includes(status);
  const failure = uncaught ?? (isOrderly ? null : `its program exited with status ${status}`);
  for (const listener of listeners) listener(failure, status);
};

/** Returns a function that removes the listener. */
export const onProgramExit = (listener: Listener): (() => void) => {
  if (listeners.size === 0) process.on('uncaughtExceptionMonitor', onUncaught).on('exit', onExit);
  listeners.add(listener);
  return () => {
    listeners.delete(listener);
    if (listeners.size === 0)
      process.off('uncaughtExceptionMonitor', onUncaught).off('exit', onExit);
  };
};

/** A trap interrupts `read`, and the end of its input ends the loop. */
const RELAY = `trap 'kill -s URG "$0"; again=1' HUP INT TERM
again=1; while [ "$again" ]; do again=; read -r line; done`;

/**
 * An unhandled signal ends Node without an event, and a handler would keep Ctrl-C from ending a
 * blocked program. So a shell in the program's process group reports the group's signals to the agent.
 * It sends URG, which a process ignores unless it has a handler.
 */
export const relayStopSignals = (agent: Child): void => {
  const { pid } = agent.process;
  if (pid === undefined) return;
  const relay = new Child('/bin/sh', ['-c', RELAY, String(pid)], {
    env: {},
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  relay.keepAlive(false);
  void agent.exited.then(() => relay.process.stdin?.end());
};
