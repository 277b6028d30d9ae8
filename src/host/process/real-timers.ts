/**
 * The build substitutes these for the globals of the same names throughout the library, so that a test's
 * fake timers affect only the code under test.
 *
 * Jest replaces only the globals of its sandbox. Vitest and node:test also patch the CommonJS exports of
 * `node:timers`, which does not change the named exports of an ES module.
 */
export { performance } from 'node:perf_hooks';
export {
  clearImmediate,
  clearInterval,
  clearTimeout,
  setImmediate,
  setInterval,
  setTimeout,
} from 'node:timers';

/** Jest fakes this function too, and no built-in module exports it. */
export const queueMicrotask = (callback: () => void): void => void Promise.resolve().then(callback);
