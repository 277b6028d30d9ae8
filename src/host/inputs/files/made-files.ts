/**
 * Keeps what `--makes` declares from becoming an input, if it lies below an input directory.
 *
 * A file is left out if it fits a declaration for any input, so that the output of an input that is
 * gone stays out too. A declaration such as `{.}` fits every file, and leaves out only the paths of
 * the inputs that are there.
 */
import {
  declaredPathsOf,
  sourceOf,
  type DeclaredPaths,
} from '../../../base/template/declared-paths.ts';
import type { CommandValues } from '../../../base/template/expansion.ts';
import { yieldIfDue } from '../../fs/listing.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import type { Declarations, Parameters } from '../../../base/records/items/item.ts';
import { FILE, ITEM_NUMBER } from '../../../base/records/items/values.ts';
import { parentOf } from '../../../base/strings/paths.ts';
import type { DirectorySource, ListedInput } from './directories.ts';
import type { InputRoots } from './roots.ts';

/**
 * A declaration is expanded once for an imaginary input whose parts are these control characters.
 * `patternOf` then replaces each by a wildcard, so that `{.}.bam` matches the .bam file of any input.
 */
const [FOLDER, STEM, EXTENSION, ID, NUMBER] = ['\u0001', '\u0002', '\u0003', '\u0004', '\u0005'];
const ANY_NAME = `${FOLDER}/${STEM}.${EXTENSION}`;

const patternOf = (origin: string): string =>
  origin
    .replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`)
    .replaceAll(`${FOLDER}/`, '(?:.+/)?')
    .replaceAll(`/${FOLDER}`, '(?:/.+)?')
    .replaceAll(STEM, '[^/]+')
    .replaceAll(String.raw`\.${EXTENSION}`, String.raw`(?:\.[^/.]*)?`)
    .replaceAll(ID, '[0-9a-f]{64}')
    .replaceAll(NUMBER, '[0-9]+');

const atOrBelow = (patterns: Iterable<string>): RegExp =>
  new RegExp(`^(?:${[...patterns].join('|')})(?:/|$)`, 's');

export interface MadeFilesOptions {
  readonly directories: readonly DirectorySource[];
  readonly roots: InputRoots;
  readonly isWatched: boolean;
  /** The values with which each file runs. */
  readonly rows: readonly Parameters[];
}

export class MadeFiles {
  private readonly options: MadeFilesOptions;
  private readonly expand: DeclaredPaths;
  private readonly pattern: RegExp | null;
  private readonly fittingAll = new Set<string>();

  /** The roots must be ready. Throws E_USAGE. */
  constructor(declared: Declarations, options: MadeFilesOptions) {
    const { directories, roots, isWatched } = options;
    this.options = options;
    this.expand = declaredPathsOf(sourceOf(declared));
    const tops = directories.map(({ path }) => roots.originBelow(path, STEM).slice(0, -1));
    const patterns = new Set<string>();
    for (const { path, prefix = '' } of directories) {
      const any = { name: prefix + ANY_NAME, path: `${path}/${ANY_NAME}` };
      for (const [template, origin] of this.originsFor(any)) {
        const top = tops.find((each) => origin.startsWith(each));
        if (top === undefined) continue;
        const pattern = patternOf(origin);
        if (atOrBelow([pattern]).test(top + ANY_NAME)) this.fittingAll.add(template);
        else patterns.add(pattern);
      }
    }
    const [unclear] = this.fittingAll;
    if (isWatched && unclear !== undefined)
      refuseUsage(
        `--makes ${unclear}: --watch would take such a path for an input; give it its own directory or extension`,
      );
    this.pattern = patterns.size === 0 ? null : atOrBelow(patterns);
  }

  /** Whether the file fits a declaration for any input. */
  has({ origin }: ListedInput): boolean {
    return this.pattern?.test(origin) === true;
  }

  /** `listed` are the files of all input directories. */
  async leaveOut(listed: readonly ListedInput[]): Promise<ListedInput[]> {
    const others = listed.filter((input) => !this.has(input));
    if (this.fittingAll.size === 0) return others;
    const isMade = await this.madeFor(others, (template) => this.fittingAll.has(template));
    return others.filter(({ origin }) => !isMade(origin));
  }

  /** Whether a file that was left out is declared for none of the `inputs`, and so may be meant as one. */
  async hasOrphan(
    listed: readonly ListedInput[],
    inputs: readonly ListedInput[],
  ): Promise<boolean> {
    const fitting = listed.filter((input) => this.has(input));
    if (fitting.length === 0) return false;
    const isMade = await this.madeFor(inputs, () => true);
    return fitting.some(({ origin }) => !isMade(origin));
  }

  /** Returns the test for an origin at or below a path that a wanted template gives one of the inputs. */
  private async madeFor(
    inputs: readonly ListedInput[],
    isWanted: (template: string) => boolean,
  ): Promise<(origin: string) => boolean> {
    const made = new Set<string>();
    for (const { name, path, origin } of inputs) {
      await yieldIfDue();
      for (const [template, each] of this.originsFor({ name, path: String(path) }))
        if (isWanted(template) && each !== origin) made.add(each);
    }
    const isMade = (origin: string): boolean =>
      made.has(origin) || (origin.includes('/') && isMade(parentOf(origin)));
    return isMade;
  }

  /** Yields each template with the origin that its path would have as an input. */
  private *originsFor({ name, path }: { name: string; path: string }): Generator<[string, string]> {
    const { roots, rows, isWatched } = this.options;
    // Under --watch, {} is a copy that the job keeps.
    const input = isWatched ? { stored: true, path: '/dev/null' } : { path };
    const file = { name: FILE, value: name, origin: name };
    for (const row of rows.length === 0 ? [null] : rows) {
      const parameters = [
        { name: ITEM_NUMBER, value: NUMBER },
        ...(row === null ? [] : [file, ...row]),
      ];
      const values: CommandValues = { ...input, name, id: ID, out: '/dev/null', parameters };
      for (const { template, path: made } of this.expand(values)) {
        const origin = roots.originOf(made);
        if (origin !== null) yield [template, origin];
      }
    }
  }
}
