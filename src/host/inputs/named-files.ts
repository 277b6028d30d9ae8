/**
 * Determines whether an item's value is the path of an existing file, relative to the working
 * directory. Command expansion treats such values as paths.
 */
import { lstatSync, type BigIntStats } from 'node:fs';
import { stampOf } from '../fs/file-stamp.ts';
import { lstatAsync } from '../fs/input-calls.ts';
import { errnoOf } from '../../base/errors/errors.ts';
import { isFileSystemFault } from '../../base/errors/file-failure.ts';
import type { NamedFile } from '../../base/records/items/item.ts';
import { bytesOfText } from '../../base/strings/bytes.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { BoundedMap } from '../../base/async/bounded-map.ts';

/** Returns the file's name, size and modification time, or null if it is not a regular file. */
export const namedFileOf = (name: string, status: BigIntStats | null): NamedFile | null =>
  status?.isFile() === true ? { name, ...stampOf(status) } : null;

const isOutage = (error: unknown): boolean => {
  ignoreFailure(error);
  return isFileSystemFault(errnoOf(error) ?? '');
};

/**
 * Whether `value` is an existing path, including a directory or a dangling link. If the file server
 * fails, the answer is true. That is the safe choice, because a value in a shell script is quoted
 * only if it is a path. The shell could split an unquoted path at a space, and the command might
 * then overwrite a different file.
 */
export const namesFile = (value: string): boolean => {
  try {
    return lstatSync(bytesOfText(value), { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    return isOutage(error);
  }
};

const ANSWERS_REMEMBERED = 4096;

/**
 * Provides `namesFile` for command expansion, which is synchronous, using results that were looked
 * up asynchronously in advance.
 */
export class PathValues {
  private readonly answers = new BoundedMap<boolean>(ANSWERS_REMEMBERED);
  /**
   * During a trial expansion, collects the values that are passed to `namesFile`. Otherwise null.
   */
  private asked: Set<string> | null = null;

  readonly namesFile = (value: string): boolean => {
    if (this.asked === null) return this.answers.get(value) ?? namesFile(value);
    this.asked.add(value);
    return true;
  };

  /**
   * Runs `expand` once to find the values that it tests, looks those up, and then runs it again
   * with the real answers.
   */
  async lookUp<T>(expand: () => T): Promise<T> {
    const asked = (this.asked = new Set<string>());
    try {
      const expanded = expand();
      if (asked.size === 0) return expanded;
    } finally {
      this.asked = null;
    }
    for (const value of asked) {
      const exists = await lstatAsync(bytesOfText(value)).then(
        (status) => status !== null,
        isOutage,
      );
      this.answers.set(value, exists);
    }
    return expand();
  }
}
