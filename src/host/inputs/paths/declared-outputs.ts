/** Applies `--makes` and `--clean` of one command line to its items. */
import { resolve } from 'node:path';
import type { ConflictOf, PreparedPaths } from '../../../base/ports/inputs.ts';
import {
  declaredPathsOf,
  type DeclaredPath,
  type DeclaredPaths,
} from '../../../base/template/declared-paths.ts';
import { commandExpander, type CommandValues } from '../../../base/template/expansion.ts';
import { fileWordsOf, type FileWords } from '../../../base/template/file-words.ts';
import type { ItemValues } from '../../../base/template/command-words.ts';
import type { CommandSource } from '../../../base/template/template.ts';
import { valuesOf } from '../../../base/records/items/values.ts';
import { exactEnvironment } from '../../process/raw-bytes.ts';
import { removeDeclared, whyNotCleaned, type Kept } from './clean-paths.ts';
import { prepareDeclared } from './made-paths.ts';
import { PathValues } from '../named-files.ts';

/** The item's input and its values, any of which may be a path. */
export const inputsOf = ({ path, parameters }: ItemValues): string[] =>
  [path, ...valuesOf(parameters).map(({ value }) => value)].filter((text) => text !== '');

export class DeclaredOutputs {
  private readonly pathsOf: DeclaredPaths;
  private readonly values = new PathValues();
  private readonly wordsOf: FileWords;
  private readonly expand: ReturnType<typeof commandExpander> | null;
  /** What `--clean` must leave for every item. Null without that option. */
  private readonly kept: readonly Kept[] | null;

  constructor(line: CommandSource, kept: readonly Kept[] | null) {
    const here = process.cwd();
    const { namesFile } = this.values;
    this.pathsOf = declaredPathsOf(line, here);
    this.wordsOf = fileWordsOf(line, { environment: { ...exactEnvironment() }, here }, namesFile);
    this.expand = line.workdir === undefined ? null : commandExpander(line, namesFile);
    this.kept = kept;
  }

  get cleans(): boolean {
    return this.kept !== null;
  }

  /** Why the item would not run. It changes nothing. */
  async refusalOf(item: CommandValues, conflictOf?: ConflictOf): Promise<string | null> {
    const paths = this.pathsOf(item);
    for (const declared of paths) {
      if (declared.refusal !== undefined) return declared.refusal;
      const conflict = declared.kind === 'own' ? await conflictOf?.(declared) : null;
      if (conflict && 'refusal' in conflict) return conflict.refusal;
    }
    return this.whyNotCleaned(item, paths);
  }

  async prepare(item: CommandValues, conflictOf?: ConflictOf): Promise<PreparedPaths> {
    const paths = this.pathsOf(item);
    const expansion = await this.values.lookUp(() => this.expand?.(item));
    return prepareDeclared(paths, {
      workdir: expansion && 'directory' in expansion ? expansion.directory : undefined,
      read: inputsOf(item).map((text) => resolve(text)),
      conflictOf,
      clean: async () =>
        this.kept === null
          ? null
          : ((await this.whyNotCleaned(item, paths)) ?? removeDeclared(paths)),
    });
  }

  private async whyNotCleaned(
    item: CommandValues,
    paths: readonly DeclaredPath[],
  ): Promise<string | null> {
    if (this.kept === null) return null;
    const named = await this.values.lookUp(() => this.wordsOf(item));
    return whyNotCleaned(paths, named ?? [], this.kept);
  }
}
