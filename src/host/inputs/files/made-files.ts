/**
 * Prevents outputs declared with `--makes` from becoming inputs when they are inside an input
 * directory. Paths are compared as origins, which are independent of mount points (origins.ts).
 *
 * A file is excluded if it matches a `--makes` template for any possible input, so that the output
 * of a deleted input stays excluded too. A template such as `{.}` would match every file, so it
 * excludes only its expansions for the inputs that exist.
 */
import {
  declaredPathsOf,
  sourceOf,
  type DeclaredPaths,
} from '../../../runner/template/declared-paths.ts';
import type { CommandValues } from '../../../runner/template/expansion.ts';
import { yieldIfDue } from '../../fs/listing.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import type { Declarations, Parameters } from '../../../base/records/items/item.ts';
import { FILE_COLUMN, ITEM_NUMBER } from '../../../base/records/items/values.ts';
import { parentOf } from '../../../base/strings/paths.ts';
import type { DirectorySource, ListedInput } from './directories.ts';
import type { InputRoots } from './roots.ts';

/**
 * Markers for the parts of an imaginary input. Each `--makes` template is expanded for that input,
 * and `patternOf` then replaces each marker by a wildcard, so that `{.}.bam` matches the .bam file
 * of any input.
 */
const [DIRECTORY, STEM, EXTENSION, ID, NUMBER] = ['\u0001', '\u0002', '\u0003', '\u0004', '\u0005'];
const ANY_NAME = `${DIRECTORY}/${STEM}.${EXTENSION}`;

const patternOf = (origin: string): string =>
  origin
    .replaceAll(/[\\^$.*+?()[\]{}|]/g, String.raw`\$&`)
    .replaceAll(`${DIRECTORY}/`, '(?:.+/)?')
    .replaceAll(`/${DIRECTORY}`, '(?:/.+)?')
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
  /** The value combinations (`:::`) with which each file runs. */
  readonly rows: readonly Parameters[];
}

export class MadeFiles {
  private readonly options: MadeFilesOptions;
  private readonly expand: DeclaredPaths;
  /** Matches the origins of the outputs of any possible input. Null if no template qualifies. */
  private readonly pattern: RegExp | null;
  /** The templates, such as `{.}`, that would match every file and so are left out of `pattern`. */
  private readonly catchAllTemplates = new Set<string>();

  /**
   * `options.roots.ready()` must have resolved. Under `--watch`, throws E_USAGE if a template would
   * match every file.
   */
  constructor(declared: Declarations, options: MadeFilesOptions) {
    const { directories, roots, isWatched } = options;
    this.options = options;
    this.expand = declaredPathsOf(sourceOf(declared));
    // The origin of each input directory, with a trailing slash.
    const originPrefixes = directories.map(({ path }) =>
      roots.originBelow(path, STEM).slice(0, -1),
    );
    const patterns = new Set<string>();
    for (const { path, prefix = '' } of directories) {
      const imaginaryInput = { name: prefix + ANY_NAME, path: `${path}/${ANY_NAME}` };
      for (const [template, origin] of this.originsFor(imaginaryInput)) {
        const originPrefix = originPrefixes.find((each) => origin.startsWith(each));
        if (originPrefix === undefined) continue;
        const pattern = patternOf(origin);
        if (atOrBelow([pattern]).test(originPrefix + ANY_NAME))
          this.catchAllTemplates.add(template);
        else patterns.add(pattern);
      }
    }
    const [catchAllTemplate] = this.catchAllTemplates;
    if (isWatched && catchAllTemplate !== undefined)
      refuseUsage(
        `the files declared by --makes '${catchAllTemplate}' would appear in a watched ` +
          'directory and be treated as new inputs; ' +
          'write the output to a separate directory, or give it a distinct extension',
      );
    this.pattern = patterns.size === 0 ? null : atOrBelow(patterns);
  }

  /** Whether the file matches a template for any possible input. */
  has({ origin }: ListedInput): boolean {
    return this.pattern?.test(origin) === true;
  }

  /** Returns `listed`, the files of all input directories, without the declared outputs. */
  async excludeOutputs(listed: readonly ListedInput[]): Promise<ListedInput[]> {
    const others = listed.filter((input) => !this.has(input));
    if (this.catchAllTemplates.size === 0) return others;
    const isMade = await this.buildOutputMatcher(others, (template) =>
      this.catchAllTemplates.has(template),
    );
    return others.filter(({ origin }) => !isMade(origin));
  }

  /**
   * True if an excluded file is not the output of any of `inputs`, in which case the user may have
   * meant it as an input.
   */
  async hasOrphan(
    listed: readonly ListedInput[],
    inputs: readonly ListedInput[],
  ): Promise<boolean> {
    const matching = listed.filter((input) => this.has(input));
    if (matching.length === 0) return false;
    const isMade = await this.buildOutputMatcher(inputs, () => true);
    return matching.some(({ origin }) => !isMade(origin));
  }

  /**
   * Expands the templates that `isWanted` selects for all `inputs`. Returns a predicate that tests
   * whether an origin is at or below one of the resulting paths.
   */
  private async buildOutputMatcher(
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

  /**
   * Expands the templates for one input, and yields each template with the origin of the resulting
   * path.
   */
  private *originsFor({ name, path }: { name: string; path: string }): Generator<[string, string]> {
    const { roots, rows, isWatched } = this.options;
    // Under --watch, {} refers to the job's stored copy, so paths derived from it are not in the
    // input directory.
    const input = isWatched ? { stored: true, path: '/dev/null' } : { path };
    const file = { name: FILE_COLUMN, value: name, origin: name };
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
