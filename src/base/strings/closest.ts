/** Finds the word that a user most likely meant. */

/** A word that needs more edits than this is no plausible correction. */
const EDITS_MAX = 20;

/**
 * Returns the edit distance, or Infinity if it exceeds `limit`. Ukkonen's algorithm is used because
 * its cost is linear in the length of the words, and a name can have 128 KiB.
 */
const editDistance = (a: string, b: string, limit: number): number => {
  if (Math.abs(a.length - b.length) > limit) return Infinity;
  // For each shift of `b` from -edits to edits, the longest prefix of `a` that so many edits cover.
  let reached: number[] = [];
  for (let edits = 0; edits <= limit; edits += 1) {
    const before = (shift: number): number => reached[shift + edits - 1] ?? -Infinity;
    const next: number[] = [];
    for (let shift = -edits; shift <= edits; shift += 1) {
      let at = Math.max(0, -shift, before(shift - 1), before(shift) + 1, before(shift + 1) + 1);
      while (at < a.length && a[at] === b[at + shift]) at += 1;
      if (shift === b.length - a.length && at >= a.length) return edits;
      next.push(at);
    }
    reached = next;
  }
  return Infinity;
};

/**
 * Returns the word with the smallest edit distance to `typed`, preferring the first on a tie, or
 * null if none is close.
 */
export const closestWord = (typed: string, words: Iterable<string>): string | null => {
  let closest: string | null = null;
  let limit = EDITS_MAX;
  for (const word of words) {
    const distance = editDistance(word, typed, limit);
    if (distance <= limit) [closest, limit] = [word, distance - 1];
  }
  return closest;
};
