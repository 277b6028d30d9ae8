/**
 * The client's side of an allreduce, whose large values rank 0 may reduce for all members.
 *
 * That gives each member what its own reducer would, provided that the reducer uses nothing of the
 * member. A closure cannot be inspected, so rank 0 compiles the reducer's text anew, where it can reach only
 * the standard names. If it asks for any other, every member runs its own reducer.
 */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { compileFunction } from 'node:vm';
import { callForeign } from '../../../base/errors/expected-failures.ts';
import { ignoreRefusal } from '../wait.ts';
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

/** `Array.reduce` also passes an index and the array, which a function such as Math.max would use. */
export const reduce = <T>(values: readonly T[], reducer: Reducer<T>): T =>
  values.reduce((left, right) => reducer(left, right));

export const reducerDigest = <T>(reducer: Reducer<T>): string =>
  createHash('sha256')
    .update(`javascript ${String(reducer)}`)
    .digest('hex');

/** Null if the reducer throws or uses a variable from outside itself. It may have modified `values` by then. */
export const reduceInIsolation = <T>(
  values: readonly T[],
  reducer: Reducer<T>,
): { readonly result: T } | null => {
  // Of the standard names, only `Math.random` gives each member another result.
  if (/\brandom\b/.test(String(reducer))) return null;
  let hasAsked = false;
  // The reducer may catch this error, so the flag decides.
  const refuse = (): never => {
    hasAsked = true;
    throw new ReferenceError('the reducer uses a variable of its program');
  };
  const program = new Proxy({}, { has: refuse, get: refuse, set: refuse });
  const names = Object.keys(STANDARD_NAMES).join();
  // `with` passes every other name to the proxy, which is also the `this` of an arrow function.
  const source = `with (program) return (${names}) => { 'use strict'; return (${String(reducer)}); };`;
  const outcome = callForeign(() => {
    const bind = compileFunction(source, ['program']).call(program, program) as (
      ...standard: unknown[]
    ) => Reducer<T>;
    return reduce(values, bind(...Object.values(STANDARD_NAMES)));
  });
  return 'value' in outcome && !hasAsked ? { result: outcome.value } : null;
};

/** Null if the other members would get another value than they compute, or if it cannot be written. */
export const sharedResult = async (
  result: unknown,
  transfer: Transfer,
): Promise<LineValue | null> => {
  try {
    const copy = transfer.copy(result);
    return isDeepStrictEqual(copy, result) ? await transfer.prepare(copy)() : null;
  } catch (error) {
    ignoreRefusal(error);
    return null;
  }
};
