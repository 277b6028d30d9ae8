/**
 * Restores an `--only '*'` that a script has passed on unquoted, as in `flockstep $* …`. The shell
 * then replaces the `*` with the names in the working directory.
 */
import { readdirSync } from 'node:fs';
import { unlessFailing } from '../../base/errors/expected-failures.ts';

/**
 * Acts only if `--only` is followed by exactly those names, two or more, and `--` comes later.
 * Such a line has no other meaning, because no operand may precede `--`.
 */
export const restoreOnlyGlob = (words: readonly string[]): readonly string[] => {
  const [start, separator] = [words.indexOf('--only') + 1, words.indexOf('--')];
  if (start === 0 || separator < start + 2) return words;
  const end = words.findIndex((word, at) => at >= start && word.startsWith('--'));
  const given = new Set(words.slice(start, end));
  if (given.size < 2) return words;
  const names = unlessFailing(() => readdirSync('.'))?.filter((name) => !name.startsWith('.'));
  const isListing = names?.length === given.size && names.every((name) => given.has(name));
  return isListing ? words.toSpliced(start, end - start, '*') : words;
};
