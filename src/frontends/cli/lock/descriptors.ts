/** Finds the descriptors that a command inherits, such as that of `3<inputs.txt`. */
import { readdirSync, readlinkSync } from 'node:fs';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';

/** Node marks descriptors up to 15 close-on-exec when it starts. Higher ones pass by themselves. */
const MARKED_MAX = 15;

/**
 * The `stdio` option for the command. Call this before opening any file. Node's own descriptors are
 * its event queues, and pipes of which it has both ends.
 */
export const inheritedDescriptors = (): (number | 'ignore')[] => {
  const numbers = (unlessFailing(() => readdirSync('/proc/self/fd')) ?? []).map(Number);
  const targets = new Map(
    numbers.map((number) => [number, unlessFailing(() => readlinkSync(`/proc/self/fd/${number}`))]),
  );
  const standard = [0, 1, 2].map((number) => targets.get(number));
  const isInherited = (number: number): boolean => {
    const target = targets.get(number) ?? null;
    if (target === null || target.startsWith('anon_inode:')) return false;
    const ends = [...targets.values()].filter((other) => other === target).length;
    return !target.startsWith('pipe:') || ends === 1 || standard.includes(target);
  };
  return Array.from({ length: MARKED_MAX + 1 }, (_, number) =>
    number <= 2 || isInherited(number) ? number : 'ignore',
  );
};
