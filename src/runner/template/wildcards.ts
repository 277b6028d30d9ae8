/** The patterns whose matches are compared between runs: wildcards, and prefixes of file names. */
import { globMatcher } from '../../base/strings/glob.ts';
import { baseName } from '../../base/strings/paths.ts';

const WILDCARD = /[*?]|\[.+\]/;
/** Syntax that shells expand in different ways, or that suggests code or a URL rather than a path. */
const UNSUPPORTED = /[{(^$\\\n]|\*\*|\[\[:|:\/\//;

export const hasWildcard = (text: string): boolean => WILDCARD.test(text);

/**
 * Returns the pattern for the files that a word stands for if no file has that name, or undefined
 * if there is none. `name` is the word's recorded form.
 *
 * A prefix is followed by a dot unless it ends with a separator. Otherwise `idx/hg19` would also
 * stand for the unrelated index `idx/hg19_masked`.
 */
export const patternOf = (word: string, name: string, isConstant: boolean): string | undefined => {
  if (!word.includes('/') || UNSUPPORTED.test(name)) return undefined;
  if (hasWildcard(name)) return name;
  if (!isConstant || word.endsWith('/')) return undefined;
  return /[._-]$/.test(baseName(name)) ? `${name}*` : `${name}.*`;
};

/**
 * Returns a test for one component of a path. As in a shell, a leading dot must be spelled out. A
 * name also matches itself, because the brackets in a real directory's name are no wildcard.
 */
export const componentMatcher = (component: string): ((name: string) => boolean) => {
  const matches = hasWildcard(component) ? globMatcher(component) : null;
  return (name) =>
    name === component ||
    (matches?.(name) === true && (!name.startsWith('.') || component.startsWith('.')));
};

/** Returns a test for whether a path matches the pattern, or is below a directory that does. */
export const patternMatcher = (pattern: string): ((path: string) => boolean) => {
  const matchers = pattern.split('/').map(componentMatcher);
  return (path) => {
    const names = path.split('/');
    return names.length >= matchers.length && matchers.every((fits, at) => fits(names[at] ?? ''));
  };
};
