/**
 * The real timer functions. The build substitutes these for the globals of the same names
 * throughout the library, so that flockstep keeps working when a user's test installs fake timers.
 *
 * node:test also patches `node:timers`, so this module must load before its mocks are enabled.
 */
import * as timers from 'node:timers';

export { performance } from 'node:perf_hooks';

/** These are copies, because `syncBuiltinESMExports` would replace a re-export with its fake. */
export const {
  clearImmediate,
  clearInterval,
  clearTimeout,
  setImmediate,
  setInterval,
  setTimeout,
} = timers;

/** Jest fakes this function too, and no built-in module exports it. */
export const queueMicrotask = (callback: () => void): void => void Promise.resolve().then(callback);
