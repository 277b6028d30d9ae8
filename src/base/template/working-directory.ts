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
 * A value is a path if it names a file, or has a slash and begins in a directory that exists. A bare
 * name of a directory is not, because `--workdir {}` makes one of any value.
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
