/**
 * Gives each path that a line names its standing. The line decides first (base/template/file-words.ts),
 * then the records of the attempts, and then what is at the path.
 *
 * Invariant: an edit of a path whose standing is "compared" makes the result outdated.
 */
import { basename, dirname, join } from 'node:path';
import type { StandingFacts } from '../../../base/ports/inputs.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';
import type { Reason, Standing } from '../../../base/records/items/standing.ts';
import { bytesOfText, escapeRawBytes, textOfBytes } from '../../../base/strings/bytes.ts';
import { tidy } from '../../../base/strings/paths.ts';
import type { Exemption, FileWords, NamedPath } from '../../../base/template/file-words.ts';
import type { ItemValues } from '../../../base/template/command-words.ts';
import { EXPANDED } from '../../../base/template/shell/syntax.ts';
import { cachedStatusAsync } from '../../fs/file-stamp.ts';
import { listEntries } from '../../fs/listing.ts';
import { stateAt, type PathState } from './path-states.ts';

const OF_LINE: Readonly<Record<Exemption, Reason>> = {
  input: 'input',
  shared: 'shared',
  declared: 'declared',
  common: 'common',
  written: 'written',
  'working-directory': 'working-directory',
  kernel: 'special-file',
  expanded: 'expanded',
  searched: 'searched',
};

/** Without a slash or a dot, a word with a variable or a wildcard is more likely a number or a pattern. */
const SEEMS_PATH = /^(?!.*[\s^])(?:.*\/|.*\.[a-z])/is;
const WILDCARD = /[*?]|\[.+\]/;

interface Facts extends StandingFacts {
  /** Maps each word that names a program to its file. */
  readonly programs: () => Promise<ReadonlyMap<string, string>>;
}

const reasonOfState = ({ status, listing, isOfJob }: PathState): Reason => {
  if (status.isFile()) return 'file';
  if (!status.isDirectory()) return 'special-file';
  if (listing === undefined) return 'public-directory';
  if (listing === null) return 'large-directory';
  return isOfJob === true ? 'job-directory' : 'directory';
};

class Standings {
  readonly found = new Map<string, Standing>();
  private readonly facts: Facts;
  /** All that the line names for the items, including the programs. */
  private readonly named: ReadonlySet<string>;
  private readonly listings = new Map<string, Promise<string[]>>();

  constructor(facts: Facts, named: ReadonlySet<string>) {
    this.facts = facts;
    this.named = named;
  }

  add(name: string, reason: Reason, isDirectory = false): void {
    const shown = escapeRawBytes(name.replaceAll(EXPANDED, '$…')) + (isDirectory ? '/' : '');
    if (!this.found.has(name)) this.found.set(name, { name: shown, reason });
  }

  async judge(path: NamedPath): Promise<void> {
    const { name, place, exemption, outputs, except } = path;
    const { isCreated, isRecorded, doubted = [] } = this.facts;
    if (name.includes(EXPANDED) && !SEEMS_PATH.test(name)) return;
    if (exemption !== undefined) return this.add(name, OF_LINE[exemption]);
    if (isCreated?.(name) === true) return this.add(name, 'created');
    const enters = (below: string): boolean => !outputs.includes(below);
    const state = await stateAt(name, cachedStatusAsync, { enters, except });
    if (state === null) return this.judgeAbsent(path);
    const isDirectory = state.status.isDirectory();
    const reason = reasonOfState(state);
    if (reason !== 'file' && reason !== 'directory') return this.add(name, reason, isDirectory);
    if (doubted.includes(escapeRawBytes(name))) return this.add(name, 'doubted', isDirectory);
    const lacksRecord = place === undefined && isRecorded?.(name) === false;
    this.add(name, lacksRecord ? 'unrecorded' : reason, isDirectory);
    for (const below of state.excepted ?? [])
      if (this.isUnknown(`${name}/${below}`)) this.add(`${name}/${below}`, 'like-output');
  }

  /** Programs find an index, or a module, by the beginning of its name. */
  private async judgeAbsent({ name, isLikePath }: NamedPath): Promise<void> {
    if (WILDCARD.test(name) && SEEMS_PATH.test(name)) return this.add(name, 'wildcard');
    const folder = dirname(name);
    const begun = (await this.namesIn(folder))
      .filter((each) => each.startsWith(`${basename(name)}.`))
      .some((each) => this.isUnknown(tidy(join(folder, each))));
    if (begun) this.add(`${name}.*`, 'prefix');
    else if (isLikePath) this.add(name, 'absent');
  }

  private isUnknown(name: string): boolean {
    return !this.named.has(name) && this.facts.isCreated?.(name) !== true;
  }

  private namesIn(folder: string): Promise<string[]> {
    const names =
      this.listings.get(folder) ??
      listEntries(bytesOfText(folder)).then(
        (entries) => entries.map(({ bytes }) => textOfBytes(bytes)),
        onFailure([]),
      );
    this.listings.set(folder, names);
    return names;
  }
}

/** Leaves out the words that are no paths: they name no file, and do not look as if they did. */
export const standingsOf = async (
  items: readonly ItemValues[],
  wordsOf: FileWords,
  facts: Facts,
): Promise<Standing[]> => {
  const paths = new Map<string, NamedPath>();
  const searched: NamedPath[] = [];
  for (const item of items) {
    const isDirectory = (await cachedStatusAsync(bytesOfText(item.path)))?.isDirectory() === true;
    for (const path of wordsOf({ ...item, isDirectory }) ?? [])
      if (path.exemption === 'searched') searched.push(path);
      else if (!paths.has(path.name)) paths.set(path.name, path);
  }
  const programs = [...(await facts.programs())];
  const local = programs.filter(([word, file]) => word === file).map(([word]) => tidy(word));
  const standings = new Standings(facts, new Set([...paths.keys(), ...local]));
  for (const name of local) standings.add(name, 'program');
  for (const path of [...searched, ...paths.values()]) {
    const isInPath = programs.some(([word, file]) => word === path.name && file !== '');
    // The name of a program in PATH is a path only if there is such a file here.
    if (isInPath && (await cachedStatusAsync(bytesOfText(path.name))) === null) continue;
    if (!standings.found.has(path.name)) await standings.judge(path);
  }
  return [...standings.found.values()];
};
