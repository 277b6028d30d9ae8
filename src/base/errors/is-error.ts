/**
 * Recognizes errors across JavaScript realms. Jest runs the library in a `vm` context, while Node's
 * own errors and the results of `structuredClone` belong to the main realm, so `instanceof Error`
 * is false for them.
 */
import { types } from 'node:util';

/**
 * Whether the value is an error from any realm. DOMException needs its own check, because it is not
 * a native error.
 */
export const isError = (value: unknown): value is Error =>
  value instanceof Error ||
  types.isNativeError(value) ||
  Object.prototype.toString.call(value) === '[object DOMException]';
