/**
 * The paths of a command that starts in another directory (`--workdir`). Those that the user gave
 * from where they stand become absolute, so that they still lead to their files.
 */
import { isAbsolute } from 'node:path';

const NUMBER = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i;
/** Matches the ends of `data/` and `run_`, but not those of `-I` and `--in=`. */
const BEGUN_PATH = /(?:\/|(?<![\w.-])[\w.][\w.-]*)$/;

/** Keeps `..` and a final slash, which `resolve` would remove: both can change what a path means. */
export const below = (directory: string, path: string): string =>
  isAbsolute(path) ? path : `${directory.replace(/\/+$/, '')}/${path.replace(/^(?:\.\/+)+/, '')}`;

/**
 * Whether a value is a relative path: it names a file, or it has a slash and its first component is an
 * existing directory. The bare name of a directory does not count, because `--workdir {}` creates a
 * directory for every value.
 */
export const isRelativePath = (value: string, exists: (path: string) => boolean): boolean => {
  if (value === '' || isAbsolute(value) || NUMBER.test(value)) return false;
  const slash = value.indexOf('/');
  const isInDirectory = exists(slash < 0 ? `${value}/` : value.slice(0, slash + 1));
  if (slash < 0) return exists(value) && !isInDirectory;
  // With a space, it may be a list of arguments.
  return /\s/.test(value) ? exists(value) : isInDirectory;
};

/** Whether a placeholder after this text continues a path that the user has begun. */
export const continuesPath = (before: string): boolean => BEGUN_PATH.test(before);
