/**
 * Chooses the paths for `results --export`: each item gets a directory named after its input.
 *
 * Guarantee: whatever the names contain, every path is inside the export directory, no two items
 * share a path, and no path is a file for one item and a directory for another. A name that had to
 * be changed is marked with "~".
 */
import { createHash } from 'node:crypto';
import { parentOf } from '../../base/strings/paths.ts';
import { MANIFEST } from './manifest.ts';
import type { ItemResult } from '../reader/results/item-result.ts';
import type { ResultListing } from '../reader/results/listing.ts';

/** The name length limit of most file systems, minus room for the "~" suffix. */
const COMPONENT_BYTES_MAX = 255 - 24;
const PATH_BYTES_MAX = 2048;
const STREAMS: ReadonlySet<string> = new Set(['stdout', 'stderr']);

const digestOf = (text: string): string =>
  createHash('sha256').update(text).digest('hex').slice(0, 12);

const shortenComponent = (text: string): string => {
  if (Buffer.byteLength(text) <= COMPONENT_BYTES_MAX) return text;
  let kept = '';
  for (const character of text) {
    if (Buffer.byteLength(kept + character) > COMPONENT_BYTES_MAX) break;
    kept += character;
  }
  return `${kept}~${digestOf(text)}`;
};

/**
 * Converts the component at position `index` of an item's name to a directory name. Shortens a long
 * one. Escapes "..", and names that would collide with the manifest or with the `stdout` or
 * `stderr` of an item exported to the parent directory.
 */
const componentOf = (text: string, index: number): string =>
  text === '..' || (index > 0 ? STREAMS.has(text) : text === MANIFEST)
    ? `${text}~`
    : shortenComponent(text);

export const exportDirectoryName = (name: string): string => {
  const parts = name.split('/').filter((part) => part !== '' && part !== '.');
  const directory = parts.map(componentOf).join('/');
  if (directory === '') return `~${digestOf(name)}`;
  return Buffer.byteLength(directory) <= PATH_BYTES_MAX
    ? directory
    : shortenComponent(parts.join(' '));
};

type Named = Pick<ItemResult, 'item' | 'name' | 'origin'>;

/** An item's possible directories, without the suffixes that disambiguate duplicate names. */
const directoriesOf = ({ item, name, origin }: Named): string[] =>
  [name ?? item, ...(origin === null ? [] : [origin])].map((text) =>
    exportDirectoryName(text).replaceAll(/~[0-9a-f]{12}/g, ''),
  );

/**
 * Returns a predicate that matches items whose directory may equal, or be nested in, the directory
 * of one of `items`.
 */
export const createDirectoryOverlapTest = (items: Iterable<Named>): ((other: Named) => boolean) => {
  const itemDirectories = new Set<string>();
  for (const item of items)
    for (const directory of directoriesOf(item)) itemDirectories.add(directory);
  const isInside = (path: string): boolean =>
    itemDirectories.has(path) || (path.includes('/') && isInside(parentOf(path)));
  return (other) => directoriesOf(other).some(isInside);
};

/**
 * Finds the current items whose name is also used by other items, but by no other current item. An
 * export of current results needs no suffix to distinguish them. Returns their names by item key.
 */
export const plainNamesIn = (listing: ResultListing): Map<string, string> => {
  const shared = new Set(listing.parts.marks.sharedNames);
  const holders = new Map<string, string | null>();
  for (const { item, name, current } of shared.size === 0 ? [] : listing.rows())
    if (current && name !== null && shared.has(name))
      holders.set(name, holders.has(name) ? null : item);
  return new Map(
    [...holders].flatMap(([name, item]) => (item === null ? [] : [[item, name] as const])),
  );
};

const firstComponentOf = (name: string): string => name.split('/', 1)[0] ?? '';

export class ExportNames {
  private readonly itemDirectories = new Map<string, string>();
  /** The directories of all items, and their ancestors. */
  private readonly directories = new Set<string>();

  /**
   * `items` must include every item that `createDirectoryOverlapTest` matches for the exported
   * items, so that paths do not depend on which items are exported.
   */
  constructor(items: Iterable<Pick<ItemResult, 'item' | 'name'>>) {
    const taken = new Set<string>();
    for (const { item, name } of items) {
      const wanted = exportDirectoryName(name ?? item);
      const directory = taken.has(wanted) ? `${wanted}~${item.slice(0, 12)}` : wanted;
      taken.add(directory);
      this.itemDirectories.set(item, directory);
      for (let path = directory; path !== ''; path = parentOf(path)) this.directories.add(path);
    }
  }

  directoryOf(item: string): string {
    return this.itemDirectories.get(item) ?? item;
  }

  /** The paths for all files that the command left in {out}, in the order of `names`. */
  filesOf(item: string, names: readonly string[]): string[] {
    const directory = this.directoryOf(item);
    const tops = new Set(names.map(firstComponentOf));
    const taken = new Set(tops);
    const renamed = new Map<string, string>();
    for (const top of tops) {
      let freeName = top;
      while (
        STREAMS.has(freeName) ||
        this.directories.has(`${directory}/${freeName}`) ||
        (freeName !== top && taken.has(freeName))
      )
        freeName += '~';
      taken.add(freeName);
      renamed.set(top, freeName);
    }
    return names.map((name) => {
      const top = firstComponentOf(name);
      return `${directory}/${renamed.get(top)}${name.slice(top.length)}`;
    });
  }
}
