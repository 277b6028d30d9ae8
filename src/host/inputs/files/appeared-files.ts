/**
 * Finds files that appeared in the input directories after a run listed them, so that the user can
 * be warned. A command that writes next to its input creates such files, and the next run would
 * treat them as new items.
 */
import { basename, dirname, extname } from 'node:path';
import type { AppearedFiles } from '../../../base/ports/inputs.ts';
import type { ListedInput } from './directories.ts';

type Named = Pick<ListedInput, 'name'>;

/** Hashes a name with FNV-1a. A collision is harmless: it only omits one file from the warning. */
const hashOf = ({ name }: Named): number => {
  let hash = 0x811c9dc5;
  for (let at = 0; at < name.length; at++) hash = Math.imul(hash ^ name.charCodeAt(at), 0x01000193);
  return hash >>> 0;
};

/**
 * Suggests the `--makes` template that would produce `file` from `input`. Returns null if the file
 * is not named after the input.
 */
const suggestMakesTemplate = (file: string, input: string): string | null => {
  if (dirname(file) !== dirname(input)) return null;
  const leaf = basename(file);
  // `part` is the text to find in the file's name. `atStart` is the placeholder to use if the name
  // begins with it, and `within` the one to use if other text precedes it.
  const forms = [
    { part: basename(input), atStart: '{}', within: '{/}' },
    { part: basename(input, extname(input)), atStart: '{.}', within: '{/.}' },
  ];
  for (const { part, atStart, within } of forms)
    for (let at = leaf.indexOf(part); at >= 0; at = leaf.indexOf(part, at + 1)) {
      const [before, after] = [leaf.slice(0, at), leaf.slice(at + part.length)];
      // Skip a match inside a longer word: `data.out` is not named after the input `a`.
      if (/[\p{L}\p{N}]$/u.test(before) || /^[\p{L}\p{N}]/u.test(after)) continue;
      return before === '' ? atStart + after : `{//}/${before}${within}${after}`;
    }
  return null;
};

export class FirstListing {
  /**
   * Only hashes are stored, because holding all names throughout a large job would take too much
   * memory.
   */
  private readonly hashes: Uint32Array;

  constructor(inputs: readonly Named[]) {
    this.hashes = Uint32Array.from(inputs, hashOf);
  }

  /** Compares a later listing with the first. Returns null if it has no new file. */
  appearedIn(later: readonly Named[]): AppearedFiles | null {
    const known = new Set(this.hashes);
    const appeared = later.filter((input) => !known.has(hashOf(input)));
    const [first] = appeared;
    if (first === undefined) return null;
    // Prefer the shortest template: `a_2_out` more likely comes from the input `a_2` than from `a`.
    const [declaration = null] = later
      .filter((input) => known.has(hashOf(input)))
      .flatMap(({ name }) => suggestMakesTemplate(first.name, name) ?? [])
      .toSorted((a, b) => a.length - b.length);
    return { first: first.name, count: appeared.length, declaration };
  }
}
