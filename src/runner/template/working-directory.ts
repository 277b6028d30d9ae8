/**
 * Path handling for `--workdir`. Paths given relative to the user's working directory are converted
 * to absolute paths, so that they still resolve when the command runs elsewhere.
 */
import { isAbsolute } from 'node:path';

const NUMBER = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i;
/** Matches text that ends in a partial path, such as `data/` or `run_`, but not `-I` or `--in=`. */
const PARTIAL_PATH = /(?:\/|(?<![\w.-])[\w.][\w.-]*)$/;

/**
 * Resolves `path` against `directory`. Unlike `resolve`, it preserves `..` and a trailing slash,
 * both of which can affect the path's meaning.
 */
export const resolveVerbatim = (directory: string, path: string): string =>
  isAbsolute(path) ? path : `${directory.replace(/\/+$/, '')}/${path.replace(/^(?:\.\/+)+/, '')}`;

/**
 * Whether a value should be treated as a relative path: it names a file, or it has a slash and its
 * first component is an existing directory. A bare directory name does not count. Otherwise a plain
 * value such as `fast` would turn into a path as soon as `--workdir {}` had created a directory
 * with that name.
 */
export const isRelativePath = (value: string, exists: (path: string) => boolean): boolean => {
  if (value === '' || isAbsolute(value) || NUMBER.test(value)) return false;
  const slash = value.indexOf('/');
  const isInDirectory = exists(slash < 0 ? `${value}/` : value.slice(0, slash + 1));
  if (slash < 0) return exists(value) && !isInDirectory;
  // A value with whitespace may be a list of arguments, so require the whole path to exist.
  return /\s/.test(value) ? exists(value) : isInDirectory;
};

/** Whether a placeholder that follows `before` is in the middle of a path. */
export const continuesPath = (before: string): boolean => PARTIAL_PATH.test(before);
