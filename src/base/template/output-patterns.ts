/** The names that the items of a job may write inside a directory which all of them name. */

/** Its texts in order. Any text may stand between two of them, so `['fit-', '.txt']` is `fit-*.txt`. */
export type OutputPattern = readonly string[];

/** The limit of `except` in schemas/shared.json, for the patterns and for the texts of each. */
const PATTERNS_MAX = 64;
const ALL: OutputPattern = ['', ''];

const escaped = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`);

/** Returns the test of whether a path is at or below one that fits a pattern. */
export const matcherOf = (patterns: readonly OutputPattern[] = []): ((path: string) => boolean) => {
  if (patterns.length === 0) return () => false;
  const sources = patterns.map((texts) => texts.map(escaped).join('.*'));
  const expression = new RegExp(`^(?:${sources.join('|')})(?:/|$)`, 's');
  return (path) => expression.test(path);
};

/**
 * `targets` are the absolute paths that the command writes, each split where it depends on the item.
 * `outputs` are those of one item inside `directory`, and each gets a pattern that it fits.
 */
export const patternsFor = (
  directory: string,
  outputs: readonly string[],
  targets: readonly OutputPattern[],
): OutputPattern[] => {
  const inside: OutputPattern[] = [];
  // A target such as `{}.out` lies in the directory only because the item does.
  const endings: OutputPattern[] = [];
  for (const [first = '', ...rest] of targets.filter(({ length }) => length <= PATTERNS_MAX))
    if (first.startsWith(`${directory}/`))
      inside.push([first.slice(directory.length + 1), ...rest]);
    else if (rest.length > 0) endings.push(['', ...rest]);
  const patterns = new Set(
    outputs.map((output) => [...inside, ...endings].find((it) => matcherOf([it])(output)) ?? ALL),
  );
  return patterns.size > PATTERNS_MAX ? [ALL] : [...patterns];
};
