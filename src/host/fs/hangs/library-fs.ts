/**
 * The library's own copy of `node:fs`, with the wrappers of watched-calls.ts. The build substitutes
 * it for the real module, which belongs to the user's program and stays unchanged
 * (test/tools/build/library-fs.mjs).
 */
import fs from 'node:fs';
import { FS_CALL_NAMES } from './blocking-call.ts';
import { wrapBlockingCalls, wrapPooledCalls } from './watched-calls.ts';

type Calls = Record<string, (...given: unknown[]) => unknown>;

/**
 * Copies the functions `keys` of `owner`, with their properties. Each copy looks up the original
 * when it is called, so a replacement that the program installs later still takes effect.
 */
const forwardingCopy = (owner: object, keys: readonly string[]): Calls => {
  const calls = owner as Partial<Calls>;
  const copy: Calls = {};
  for (const key of keys.filter((each) => calls[each] !== undefined))
    copy[key] = Object.defineProperties(
      (...given: unknown[]) => calls[key]?.(...given),
      Object.getOwnPropertyDescriptors(calls[key]),
    );
  return copy;
};

export const promises = forwardingCopy(fs.promises, FS_CALL_NAMES);
export const calls = forwardingCopy(fs, [
  ...FS_CALL_NAMES,
  ...FS_CALL_NAMES.map((name) => `${name}Sync`),
]);

wrapPooledCalls(calls, promises);
wrapBlockingCalls(calls);
