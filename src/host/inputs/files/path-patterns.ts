/** Compiles the patterns of `--include` and `--exclude`: globs with `{a,b}` and `**`. */
import { refuseUsage } from '../../../base/errors/errors.ts';
import { globMatcher, splitGlob, type Matcher } from '../../../base/strings/glob.ts';

const PATTERN_CHARACTERS_MAX = 4096;
const ALTERNATIVES_MAX = 1024;
/** An innermost pair of braces with a comma. */
const ALTERNATIVES = /(?<!\\)\{(?=[^{}]*,)([^{}]*)\}/;
/** Extended globs, alternation, named classes and ranges, which would silently match nothing. */
const UNSUPPORTED = /(?<!\\)(?:[?*+@!]\(|\||\[:\w+:\]|\{\w+\.\.\w+\})/;

const expandBraces = (pattern: string, flag: string): string[] => {
  const patterns = new Set([pattern]);
  // The loop also visits the patterns that it adds.
  for (const each of patterns) {
    const choices = ALTERNATIVES.exec(each)?.[1];
    if (choices === undefined) continue;
    patterns.delete(each);
    for (const choice of splitGlob(choices, ','))
      patterns.add(each.replace(ALTERNATIVES, () => choice));
    if (patterns.size > ALTERNATIVES_MAX)
      refuseUsage(`${flag} expands to more than ${ALTERNATIVES_MAX} patterns`);
  }
  return [...patterns];
};

/** Null stands for `**`, which matches any number of components. */
type Component = Matcher | null;

const matchesComponents = (components: readonly Component[], names: readonly string[]): boolean => {
  // Each count of leading names that the components so far can match, in ascending order.
  let counts = [0];
  for (const matches of components) {
    const [least] = counts;
    if (least === undefined) return false;
    counts =
      matches === null
        ? Array.from({ length: names.length + 1 - least }, (_, more) => least + more)
        : counts.filter((at) => at < names.length && matches(names[at] ?? '')).map((at) => at + 1);
  }
  return counts.at(-1) === names.length;
};

export type PathMatcher = (path: string, isDirectory: boolean) => boolean;

/** Throws E_USAGE, with `flag` as the subject, if the pattern cannot be used. */
export const pathMatcher = (pattern: string, flag: string): PathMatcher => {
  if (pattern.length > PATTERN_CHARACTERS_MAX)
    refuseUsage(`${flag} is longer than ${PATTERN_CHARACTERS_MAX} characters`);
  const unsupported = UNSUPPORTED.exec(pattern)?.[0];
  if (unsupported !== undefined)
    refuseUsage(
      `${flag} uses "${unsupported}", but patterns support only *, **, ?, [a-z] and {a,b}; ` +
        'to match such characters literally, put a backslash before each',
    );
  const componentOf = (glob: string): Component => {
    if (glob === '**') return null;
    const matches = globMatcher(glob) ?? refuseUsage(`${flag} has an invalid range in brackets`);
    // The brackets in the name of a real file or directory are no wildcard.
    return (name) => name === glob || matches(name);
  };
  const forDirectories = expandBraces(pattern, flag).map((each) =>
    splitGlob(each, '/').map(componentOf),
  );
  // What precedes a final `**` is a directory, so a file needs one more component.
  const forFiles = forDirectories.map((each) =>
    each.at(-1) === null ? [...each, () => true] : each,
  );
  return (path, isDirectory) => {
    const names = path.split('/');
    const alternatives = isDirectory ? forDirectories : forFiles;
    return path === pattern || alternatives.some((each) => matchesComponents(each, names));
  };
};
