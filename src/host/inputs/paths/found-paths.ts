/** Looks at the paths that a line names. runner/changes/rules/path-rule.ts gives each its class. */
import { basename, dirname, join } from 'node:path';
import type { FoundPath, PathKind } from '../../../base/ports/inputs.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { tidy } from '../../../base/strings/paths.ts';
import type { FileWords, NamedPath } from '../../../base/template/file-words.ts';
import type { ItemValues } from '../../../base/template/command-words.ts';
import { EXPANDED } from '../../../base/template/shell/syntax.ts';
import { cachedStatusAsync } from '../../fs/file-stamp.ts';
import { listEntryNames } from '../../fs/listing.ts';
import { scopeOf, stateAt, type PathState } from './path-states.ts';

/** Without a slash or a dot, a word with a variable or a wildcard is more likely a number or a pattern. */
const SEEMS_PATH = /^(?!.*[\s^])(?:.*\/|.*\.[a-z])/is;
const WILDCARD = /[*?]|\[.+\]/;

/** For a name with a wildcard or a computed part: the directory in which its files lie. */
export const fixedPartOf = (name: string): string => {
  const open = Array.from(name).findIndex((character) => `*?[${EXPANDED}`.includes(character));
  return open < 0 ? name : dirname(`${Array.from(name).slice(0, open).join('')}x`);
};

const kindOfState = ({ status, listing, isOfJob }: PathState): PathKind => {
  if (status.isFile()) return 'file';
  if (!status.isDirectory()) return 'special-file';
  if (listing === undefined) return 'public-directory';
  if (listing === null) return 'large-directory';
  return isOfJob === true ? 'job-directory' : 'directory';
};

type Finding = Pick<FoundPath, 'kind' | 'similar'>;

class PathFinder {
  /** All that the line names for the items, including the programs. */
  private readonly named: ReadonlySet<string>;
  private readonly listings = new Map<string, Promise<string[]>>();

  constructor(named: ReadonlySet<string>) {
    this.named = named;
  }

  async lookAt(path: NamedPath): Promise<Finding> {
    const { name, exemption } = path;
    if (name.includes(EXPANDED) && !SEEMS_PATH.test(name)) return { kind: null };
    if (exemption !== undefined)
      return { kind: exemption === 'kernel' ? 'special-file' : exemption };
    const state = await stateAt(name, cachedStatusAsync, scopeOf(path));
    if (state === null) return this.lookBeside(path);
    const excepted = (state.excepted ?? []).map((below) => `${name}/${below}`);
    return { kind: kindOfState(state), similar: excepted.filter((each) => !this.named.has(each)) };
  }

  /** Programs find an index, or a module, by the beginning of its name. */
  private async lookBeside({ name, isLikePath }: NamedPath): Promise<Finding> {
    if (WILDCARD.test(name) && SEEMS_PATH.test(name)) {
      // The script `s/[0-9]/x/` of sed matches no file, because there is no directory `s`.
      const fixed = fixedPartOf(name);
      // The shell makes the names of several directories of `{a,b}`.
      const mayMatch =
        fixed.includes('{') || (await cachedStatusAsync(bytesOfText(fixed))) !== null;
      return { kind: mayMatch ? 'wildcard' : null };
    }
    const folder = dirname(name);
    const beginning = `${basename(name)}.`;
    const names = this.listings.get(folder) ?? listEntryNames(folder).catch(onFailure([]));
    this.listings.set(folder, names);
    const similar = (await names)
      .filter((each) => each.startsWith(beginning))
      .map((each) => tidy(join(folder, each)))
      .filter((each) => !this.named.has(each));
    return { kind: isLikePath ? 'absent' : null, similar };
  }
}

/** `programFiles` maps each word that names a program to its file. */
export const findPaths = async (
  items: readonly ItemValues[],
  wordsOf: FileWords,
  programFiles: ReadonlyMap<string, string>,
): Promise<FoundPath[]> => {
  const paths = new Map<string, NamedPath>();
  const searched: NamedPath[] = [];
  for (const item of items) {
    const isDirectory = (await cachedStatusAsync(bytesOfText(item.path)))?.isDirectory() === true;
    for (const path of wordsOf({ ...item, isDirectory }) ?? [])
      if (path.exemption === 'searched') searched.push(path);
      else if (!paths.has(path.name)) paths.set(path.name, path);
  }
  const programs = [...programFiles];
  const local = programs.filter(([word, file]) => word === file).map(([word]) => tidy(word));
  const finder = new PathFinder(new Set([...paths.keys(), ...local]));
  const found = new Map<string, FoundPath>(local.map((name) => [name, { name, kind: 'program' }]));
  for (const path of [...searched, ...paths.values()]) {
    const isInPath = programs.some(([word, file]) => word === path.name && file !== '');
    // The name of a program in PATH is a path only if there is such a file here.
    if (isInPath && (await cachedStatusAsync(bytesOfText(path.name))) === null) continue;
    const { name, place } = path;
    if (!found.has(name))
      found.set(name, {
        name,
        ...(place !== undefined && { place }),
        ...(await finder.lookAt(path)),
      });
  }
  return [...found.values()];
};
