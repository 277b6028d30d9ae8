/** The client's side of an allreduce, whose large values rank 0 may reduce for all members. */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { ignoreRefusal } from '../wait.ts';
import type { LineValue, Transfer } from './transfer.ts';

export type Reducer<T> = (left: T, right: T) => T;

/** `Array.reduce` also passes an index and the array, which a function such as Math.max would use. */
export const reduce = <T>(values: readonly T[], reducer: Reducer<T>): T =>
  values.reduce((left, right) => reducer(left, right));

/** Differs between members whose reducers have other code. Only its name tells a built-in function. */
export const reducerDigest = <T>(reducer: Reducer<T>): string =>
  createHash('sha256')
    .update(`javascript ${String(reducer)} ${(reducer as Reducer<T> | undefined)?.name}`)
    .digest('hex');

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
