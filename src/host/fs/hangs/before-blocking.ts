/**
 * Lets a master act between blocking file calls. A long series of them keeps every timer from
 * running, including that of the heartbeat, although each call returns.
 */
const listeners = new Set<() => void>();
let isInCall = false;

/** Calls `listener` before each blocking file call. Returns a function that ends this. */
export const beforeBlockingCalls = (listener: () => void): (() => void) => {
  listeners.add(listener);
  return () => void listeners.delete(listener);
};

/** Runs the listeners and then `call`. Calls that either of them makes do not run the listeners. */
export const afterListeners = <T>(call: () => T): T => {
  if (isInCall || listeners.size === 0) return call();
  isInCall = true;
  try {
    for (const listener of listeners) listener();
    return call();
  } finally {
    isInCall = false;
  }
};
