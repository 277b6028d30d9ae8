/**
 * The program's side of an allreduce. For large values, rank 0 may run the reducer once on behalf
 * of all members.
 *
 * That is correct only if the reducer does not depend on the member's own variables. A closure
 * cannot be inspected, so rank 0 recompiles the reducer's source in a scope that contains only
 * standard globals. If the reducer accesses any other name, every member runs its own reducer
 * instead.
 */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { compileFunction } from 'node:vm';
import { callForeign } from '../../../base/errors/expected-failures.ts';
import { ignoreRequestFailure } from '../wait.ts';
import { NdArray } from './nd-array.ts';
import type { LineValue, Transfer } from './transfer.ts';

export type Reducer<T> = (left: T, right: T) => T;

const STANDARD_NAMES = {
  Array,
  BigInt,
  BigInt64Array,
  BigUint64Array,
  Boolean,
  Buffer,
  Float32Array,
  Float64Array,
  Infinity,
  Int8Array,
  Int16Array,
  Int32Array,
  Math,
  NaN,
  NdArray,
  Number,
  Object,
  String,
  Uint8Array,
  Uint16Array,
  Uint32Array,
  undefined,
};

/**
 * Reduces `values` from left to right, passing the reducer only two arguments. `Array.reduce` would
 * add an index and the array, which breaks a function such as Math.max.
 */
export const reduce = <T>(values: readonly T[], reducer: Reducer<T>): T =>
  values.reduce((left, right) => reducer(left, right));

/** A digest of the reducer's source, which shows whether two members passed the same function. */
export const reducerDigest = <T>(reducer: Reducer<T>): string =>
  createHash('sha256')
    .update(`javascript ${String(reducer)}`)
    .digest('hex');

/**
 * Runs the reducer with access to the standard globals only. Returns null if it throws or uses an
 * outer variable, in which case it may already have modified `values`.
 */
export const reduceInIsolation = <T>(
  values: readonly T[],
  reducer: Reducer<T>,
): { readonly result: T } | null => {
  // Reject a reducer that may call `Math.random`. It is the only standard global that would give
  // each member a different result.
  if (/\brandom\b/.test(String(reducer))) return null;
  let usesOuterVariable = false;
  // Called on any access to an outer variable. It sets a flag as well as throwing, because the
  // reducer might catch the error.
  const refuse = (): never => {
    usesOuterVariable = true;
    throw new ReferenceError('the reducer uses a variable from an outer scope');
  };
  const outerScope = new Proxy({}, { has: refuse, get: refuse, set: refuse });
  const names = Object.keys(STANDARD_NAMES).join();
  // `with` routes every non-standard name to the proxy. The proxy is also passed as `this`, to
  // detect an arrow function that uses the `this` of its original scope.
  const source = `with (program) return (${names}) => { 'use strict'; return (${String(reducer)}); };`;
  const outcome = callForeign(() => {
    const bind = compileFunction(source, ['program']).call(outerScope, outerScope) as (
      ...standard: unknown[]
    ) => Reducer<T>;
    return reduce(values, bind(...Object.values(STANDARD_NAMES)));
  });
  return 'value' in outcome && !usesOuterVariable ? { result: outcome.value } : null;
};

/**
 * Prepares rank 0's result for the other members. Returns null if sending would change the value,
 * or if it cannot be written.
 */
export const prepareSharedResult = async (
  result: unknown,
  transfer: Transfer,
): Promise<LineValue | null> => {
  try {
    const copy = transfer.copy(result);
    return isDeepStrictEqual(copy, result) ? await transfer.prepare(copy)() : null;
  } catch (error) {
    ignoreRequestFailure(error);
    return null;
  }
};
