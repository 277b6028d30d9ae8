/** Implements VersionsPort on real files. */
import { resolve } from 'node:path';
import type { NamesFile } from '../command/expansion.ts';
import type { FileWords } from '../command/file-words.ts';
import type { VersionsPort } from '../ports/inputs.ts';
import type { Program } from '../records/record-kinds.ts';
import { NamedFiles, namedFileNow, PathValues } from './named-files.ts';
import { ProgramWatch } from './program-watch.ts';
import type { NamedFile } from '../records/items/item.ts';
import { valuesOf } from '../records/items/values.ts';
import { FileFinder } from './file-finder.ts';
import { WordFiles } from './word-files.ts';

/** The limit of `namedFiles` in schemas/shared.json, and of their names in one transaction. */
const FILES_MAX = 256;
const CHARACTERS_MAX = 64 * 1024;

const withinLimits = (files: readonly NamedFile[]): NamedFile[] => {
  let characters = 0;
  return files
    .slice(0, FILES_MAX)
    .filter(({ name }) => (characters += name.length) <= CHARACTERS_MAX);
};

interface Watched {
  /** They count as programs and have no file. */
  readonly constants?: readonly Program[];
  readonly fileWords?: (namesFile: NamesFile) => FileWords;
  readonly warn?: (text: string) => void;
}

/**
 * `findPrograms` maps each word that names a program to its file. It is called on first use, and
 * after `forget`.
 */
export const realVersions = (
  findPrograms: () => Promise<ReadonlyMap<string, string>>,
  { constants = [], fileWords = () => () => [], warn = () => undefined }: Watched = {},
): VersionsPort & { readonly forget: () => void } => {
  const finder = new FileFinder();
  const ofValues = new NamedFiles(finder);
  const ofWords = new WordFiles(finder, warn);
  const paths = new PathValues();
  const wordsOf = fileWords(paths.namesFile);
  let hasWarned = false;
  let made: ProgramWatch | undefined;
  const watch = (): ProgramWatch => (made ??= new ProgramWatch(findPrograms()));
  const beginFiles: VersionsPort['beginFiles'] = async (item) => {
    const isWatched = (word: string): boolean =>
      valuesOf(item.parameters).some(({ value }) => value === word) ||
      watch().versions.some(({ name }) => name === word) ||
      resolve(word) === resolve(item.path);
    const words = (await paths.lookUp(() => wordsOf(item))).filter((word) => !isWatched(word));
    const parts = await Promise.all([ofValues.begin(item.parameters), ofWords.begin(words)]);
    return {
      end: () => parts.forEach((part) => part.end()),
      files: async () => {
        const all = (await Promise.all(parts.map((part) => part.files()))).flat();
        const kept = withinLimits(all);
        if (kept.length < all.length && !hasWarned) {
          hasWarned = true;
          warn(
            `only ${kept.length} of a command's files are watched; --with takes their directory`,
          );
        }
        return kept;
      },
    };
  };
  return {
    look: () => {
      for (const each of [finder, ofValues, ofWords]) each.expire();
      return watch().look();
    },
    beginCommand: async () => {
      const begun = watch();
      await begun.looked;
      const { versions } = begun;
      return async () => [...(await begun.since(versions)), ...constants];
    },
    forget: () => (made = undefined),
    beginFiles,
    namedFileNow,
    namesFile: paths.namesFile,
  };
};
