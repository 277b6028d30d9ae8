/** Says whether a value is the path of a file, relative to the working directory. */
import { lstatSync, type BigIntStats } from 'node:fs';
import { stampOf } from '../fs/file-stamp.ts';
import { lstatAsync } from '../fs/input-calls.ts';
import { errnoOf } from '../../base/errors/errors.ts';
import { isOfFileSystem } from '../../base/errors/file-failure.ts';
import type { NamedFile } from '../../base/records/items/item.ts';
import { bytesOfText } from '../../base/strings/bytes.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { BoundedMap } from '../../base/async/bounded-map.ts';

export const namedFileOf = (name: string, status: BigIntStats | null): NamedFile | null =>
  status?.isFile() === true ? { name, ...stampOf(status) } : null;

const isOutage = (error: unknown): boolean => {
  ignoreFailure(error);
  return isOfFileSystem(errnoOf(error) ?? '');
};

/**
 * Directories and dangling links count too. So does a name that a failing server cannot look up,
 * because a path that a shell splits can overwrite another file.
 */
export const namesFile = (value: string): boolean => {
  try {
    return lstatSync(bytesOfText(value), { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    return isOutage(error);
  }
};

const ANSWERS_REMEMBERED = 4096;

/** Answers `namesFile` for the expansion of a command, which cannot wait, from lookups made ahead. */
export class PathValues {
  private readonly answers = new BoundedMap<boolean>(ANSWERS_REMEMBERED);
  /** Collects the questions of a trial expansion. */
  private asked: Set<string> | null = null;

  readonly namesFile = (value: string): boolean => {
    if (this.asked === null) return this.answers.get(value) ?? namesFile(value);
    this.asked.add(value);
    return true;
  };

  /** Looks up the values that `expand` asks for, and returns what it makes of the answers. */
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
