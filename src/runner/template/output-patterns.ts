/**
 * Builds wildcard patterns that match the output files of all items. If every item's command names
 * the same directory and also writes into it, these files must be ignored when the directory is
 * checked for changes. Otherwise each item's output would make the other results outdated.
 */

/**
 * The literal parts of a pattern, with an implicit wildcard between them: `['fit-', '.txt']` means
 * `fit-*.txt`.
 */
export type OutputPattern = readonly string[];

/**
 * The maximum number of patterns, and of parts per pattern. Matches `except` in
 * schemas/shared.json.
 */
const PATTERNS_MAX = 64;
const MATCH_ALL: OutputPattern = ['', ''];

/** Whether `text` starts with the first part, and has the others after it in order. */
const hasParts = (text: string, [first = '', ...rest]: OutputPattern): boolean => {
  let at = first.length;
  return (
    text.startsWith(first) &&
    rest.every((part) => {
      const found = text.indexOf(part, at);
      at = found + part.length;
      return found >= 0;
    })
  );
};

/**
 * Returns a predicate that tests whether a path, or one of its parent directories, matches any
 * pattern.
 */
export const matcherOf = (patterns: readonly OutputPattern[] = []): ((path: string) => boolean) => {
  const terminated = patterns.map((parts) => [...parts.slice(0, -1), `${parts.at(-1) ?? ''}/`]);
  return (path) => terminated.some((parts) => hasParts(`${path}/`, parts));
};

/**
 * Finds a pattern for each of `outputs`, the files that one item writes inside `directory`.
 * `targets` are the absolute paths that the command writes, with wildcards for the item-dependent
 * parts.
 */
export const patternsFor = (
  directory: string,
  outputs: readonly string[],
  targets: readonly OutputPattern[],
): OutputPattern[] => {
  const inside: OutputPattern[] = [];
  // For a target such as `{}.out`, the directory comes from the item's own path, so only the suffix
  // is known.
  const suffixPatterns: OutputPattern[] = [];
  for (const [first = '', ...rest] of targets.filter(({ length }) => length <= PATTERNS_MAX))
    if (first.startsWith(`${directory}/`))
      inside.push([first.slice(directory.length + 1), ...rest]);
    else if (rest.length > 0) suffixPatterns.push(['', ...rest]);
  const patterns = new Set(
    outputs.map(
      (output) => [...inside, ...suffixPatterns].find((it) => matcherOf([it])(output)) ?? MATCH_ALL,
    ),
  );
  return patterns.size > PATTERNS_MAX ? [MATCH_ALL] : [...patterns];
};
