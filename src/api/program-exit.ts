/** Tells the members of a program why it exits. It only observes, and changes neither output nor status. */

type Listener = (failure: string | Error | null) => void;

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
  for (const listener of listeners) listener(failure);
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
