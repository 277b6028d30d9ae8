/**
 * Jest runs the library in a `vm` context, while Node's own errors and the results of `structuredClone`
 * belong to the main realm. `instanceof` is false for those.
 */
import { types } from 'node:util';

/** Also true for an error of another realm. A DOMException is not a native error. */
export const isError = (value: unknown): value is Error =>
  value instanceof Error ||
  types.isNativeError(value) ||
  Object.prototype.toString.call(value) === '[object DOMException]';
