/**
 * Selects the files of an input directory by `--include` and `--exclude`.
 *
 * A pattern without a slash matches the last component of a name, at any depth. A pattern with a
 * slash matches the path below the input directory. A trailing slash means a directory with
 * everything in it. An excluded directory is not entered. `NAME.yours`, flockstep's backup of a
 * user's file that a command replaced, is never selected.
 */
import { baseName } from '../../../base/strings/paths.ts';
import { isBackupPath } from '../../../base/strings/yours.ts';
import { abbreviateName } from './entry.ts';
import { pathMatcher, type PathMatcher } from './path-patterns.ts';

/** The options that select input files. They travel as one object from the settings to the scan. */
export interface InputFilter {
  readonly include: readonly string[];
  readonly exclude: readonly string[];
}

/**
 * Extracts the filter from a larger set of options. Existing jobs have stored digests of the
 * returned object, and those digests must not change. Any field that is added in future must
 * therefore come last, and must be absent unless its option is set.
 */
export const inputFilterOf = ({
  include = [],
  exclude = [],
}: Partial<InputFilter>): InputFilter => ({ include, exclude });

interface Pattern {
  /** The option and its pattern, as shown in messages. */
  readonly flag: string;
  readonly matches: PathMatcher;
  hasMatched: boolean;
}

const compilePattern = (typed: string, kind: 'include' | 'exclude'): Pattern => {
  const text = typed.replace(/^(?:\.?\/)+/, '');
  const hasTrailingSlash = text.endsWith('/');
  const pattern =
    (hasTrailingSlash ? text.slice(0, -1) + (kind === 'include' ? '/**' : '') : text) || '**';
  const isForDirectories = hasTrailingSlash && kind === 'exclude';
  const isPath = pattern.includes('/') || text !== typed;
  const flag = `--${kind} ${JSON.stringify(abbreviateName(typed))}`;
  const match = pathMatcher(pattern, flag);
  return {
    flag,
    matches: (name, isDirectory) =>
      (isDirectory || !isForDirectories) && match(isPath ? name : baseName(name), isDirectory),
    hasMatched: false,
  };
};

export class InputSelection {
  private readonly include: readonly Pattern[];
  private readonly exclude: readonly Pattern[];
  /** The numbers of files that were tested and that were accepted. */
  private tested = 0;
  private accepted = 0;
  /** The first `NAME.yours` backup that was skipped. */
  firstBackup: string | undefined;

  /** Throws E_USAGE for a pattern that cannot be used. */
  constructor({ include, exclude }: InputFilter) {
    this.include = include.map((pattern) => compilePattern(pattern, 'include'));
    this.exclude = exclude.map((pattern) => compilePattern(pattern, 'exclude'));
  }

  /** `name` is relative to the input directory. */
  admits(name: string, isDirectory: boolean): boolean {
    if (isBackupPath(name)) {
      this.firstBackup ??= name;
      return false;
    }
    if (!isDirectory) this.tested += 1;
    if (matchesAny(this.exclude, name, isDirectory)) return false;
    if (isDirectory) return true;
    if (this.include.length > 0 && !matchesAny(this.include, name, false)) return false;
    this.accepted += 1;
    return true;
  }

  /** Whether there were files and the patterns rejected all of them. */
  get rejectsAll(): boolean {
    return this.tested > 0 && this.accepted === 0;
  }

  get rejectsAllMessage(): string {
    return (
      this.unmatchedMessages.join('; ') ||
      `the --include and --exclude patterns filter out all ${this.tested} files`
    );
  }

  /** One message for each pattern that has matched nothing. */
  get unmatchedMessages(): string[] {
    return [...this.include, ...this.exclude]
      .filter(({ hasMatched }) => !hasMatched)
      .map(({ flag }) => `${flag} matches none of the ${this.tested} files`);
  }
}

/** Tests every pattern, even after a match, so that unmatched patterns can be reported. */
const matchesAny = (patterns: readonly Pattern[], name: string, isDirectory: boolean): boolean => {
  let isMatch = false;
  for (const pattern of patterns)
    if (pattern.matches(name, isDirectory)) {
      pattern.hasMatched = true;
      isMatch = true;
    }
  return isMatch;
};
