/**
 * Finds the regular files that the values of an item name, relative to the working directory.
 *
 * To see that a command writes a file takes a second stat, before its start. That is spent on the
 * first commands, on one after each look, and on the columns in which a written file was found. Other
 * commands take the stamp of a file that they share with the last such sample.
 */
import { lstatSync } from 'node:fs';
import { freshStatus } from '../fs/file-stamp.ts';
import { lstatInput } from '../fs/input-calls.ts';
import type { FilesOfCommand } from '../ports/inputs.ts';
import { errnoOf } from '../records/errors.ts';
import { isOfFileSystem } from '../records/file-failure.ts';
import type { NamedFile, Parameters } from '../records/items/item.ts';
import { matchesStamp } from '../records/items/stamp.ts';
import { valuesOf } from '../records/items/values.ts';
import { bytesOfText } from '../words/bytes.ts';
import { namedFileOf, type FileFinder } from './file-finder.ts';

const FIRST_COMMANDS = 16;

/** The file as it is now, also if another host has just changed it. */
export const namedFileNow = (name: string): NamedFile | null =>
  namedFileOf(name, freshStatus(bytesOfText(name)));

/**
 * Directories and dangling links count too. So does a name that a failing server cannot look up,
 * because a path that a shell splits can overwrite another file.
 */
export const namesFile = (value: string): boolean => {
  try {
    return lstatSync(bytesOfText(value), { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    return isOfFileSystem(errnoOf(error) ?? '');
  }
};

const ANSWERS_REMEMBERED = 4096;

/** Answers `namesFile` for the expansion of a command, which cannot wait, from lookups made ahead. */
export class PathValues {
  private readonly answers = new Map<string, boolean>();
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
    if (this.answers.size >= ANSWERS_REMEMBERED) this.answers.clear();
    for (const value of asked) {
      const exists = await lstatInput(bytesOfText(value)).then(
        (status) => status !== null,
        (error: unknown) => isOfFileSystem(errnoOf(error) ?? ''),
      );
      this.answers.set(value, exists);
    }
    return expand();
  }
}

const LOG_NAME = /(?:^|[/._-])(?:logs?|err|out)(?:[._-][^/]*)?$/i;

/** Decides only whether a change under a command is doubted to be that command's own. */
export const isLikeLog = ({ name, bytes }: NamedFile): boolean =>
  bytes === 0 || LOG_NAME.test(name);

export class NamedFiles {
  private readonly finder: FileFinder;
  private ended = 0;
  private isSampleDue = false;
  private readonly writtenColumns = new Set<string>();
  private readonly readColumns = new Set<string>();
  /** Holds the lookups, because a command may begin while those of the sample are under way. */
  private sampled: ReadonlyMap<string, ReturnType<FileFinder['find']>> = new Map();

  constructor(finder: FileFinder) {
    this.finder = finder;
  }

  /** Call this at each look. */
  expire(): void {
    this.isSampleDue = true;
  }

  /** Call this before the command starts. */
  async begin(parameters: Parameters | undefined): Promise<FilesOfCommand> {
    const values = valuesOf(parameters);
    const isSample = this.isSampleDue || this.ended < FIRST_COMMANDS;
    this.isSampleDue = false;
    const before = new Map<string, NamedFile | null>();
    const after = new Map<string, NamedFile | null>();
    if (isSample)
      this.sampled = new Map(values.map(({ value }) => [value, this.finder.find(value)]));
    const { sampled } = this;
    for (const { name, value } of values) {
      const isOwn = !isSample && this.writtenColumns.has(name);
      const file = (await (isOwn ? this.finder.find(value) : sampled.get(value))) ?? null;
      if (isSample || isOwn) before.set(value, file);
      else if (file !== null) after.set(value, file);
    }
    /** The earlier stamps of the files that the user may have corrected under the command. */
    const doubted = new Map<string, NamedFile>();
    const look = async (): Promise<void> => {
      for (const { name, value } of values) {
        const file = after.has(value) ? undefined : await this.finder.find(value);
        if (file === undefined) continue;
        const old = before.has(value) ? before.get(value) : file;
        const isWritten = file !== null && (!old || !matchesStamp(old, file));
        const mayBeInput = this.readColumns.has(name) || !this.writtenColumns.has(name);
        if (isWritten && old && mayBeInput && !isLikeLog(old)) doubted.set(value, old);
        if (file !== null) (isWritten ? this.writtenColumns : this.readColumns).add(name);
        after.set(value, isWritten ? { ...file, written: true } : file);
      }
    };
    let atEnd: Promise<void> | undefined;
    return {
      end: () => {
        // A command counts once its look has told the later ones which columns are written.
        atEnd = look().then(() => void (this.ended += 1));
      },
      files: async () => {
        await atEnd;
        // The listing that ruled a value out may have been older than the command's end.
        await look();
        return [...after].flatMap(([value, file]) => [doubted.get(value) ?? [], file ?? []].flat());
      },
    };
  }
}
