/** Finds the word that a user most likely meant. */

const editDistance = (a: string, b: string): number => {
  let previous = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let row = 1; row <= a.length; row += 1) {
    const current = [row];
    for (let column = 1; column <= b.length; column += 1) {
      const change = a[row - 1] === b[column - 1] ? 0 : 1;
      current[column] = Math.min(
        (previous[column] ?? 0) + 1,
        (current[column - 1] ?? 0) + 1,
        (previous[column - 1] ?? 0) + change,
      );
    }
    previous = current;
  }
  return previous[b.length] ?? 0;
};

/**
 * Returns the word with the smallest edit distance to `typed`, preferring the first on a tie, or
 * null if `words` is empty.
 */
export const closestWord = (typed: string, words: Iterable<string>): string | null => {
  let closest: string | null = null;
  let leastDistance = Infinity;
  for (const word of words) {
    if (Math.abs(word.length - typed.length) >= leastDistance) continue;
    const found = editDistance(word, typed);
    if (found < leastDistance) [closest, leastDistance] = [word, found];
  }
  return closest;
};
