/**
 * Computes the properties of result rows that depend on other rows ("marks"): that an input file
 * has a newer version, or that different files share a name. Files are distinguished by their
 * origin, which is the name of the input directory followed by the path within it.
 *
 * To save memory, only hashes of the names and origins are collected at first. Rows are compared in
 * full only if one of their hashes occurs more than once.
 */
import { keyOfName, type Publications } from '../../../runner/ledger/selection/published-names.ts';
import { numberIn, valuesOf } from '../../../base/records/items/values.ts';
import type { Sources } from '../../../base/records/record-kinds.ts';
import type { ItemResult } from './item-result.ts';
import type { RowEntry } from './sorted-rows.ts';

export interface RowMarks {
  /** The items whose input file has a newer version. */
  readonly superseded: readonly string[];
  /**
   * Items that are still selected although they have a newer version, because a --watch file was
   * rewritten or a program published the same item name again.
   */
  readonly rewritten: readonly string[];
  /** The names that are shared by files with different origins. */
  readonly sharedNames: readonly string[];
}

/**
 * A result for an old version of an input, and the item for the new version, which has not started
 * yet.
 */
export interface AwaitingResult {
  readonly item: string;
  readonly successor: string;
}

/**
 * Whether another item could have the same name as this one. Input files can, whereas items made
 * from lines, table rows or `:::` values have unique names unless they come from an upstream job.
 */
export const mayShareName = ({ name, origin, parameters }: ItemResult): boolean =>
  name !== null && (origin !== null || valuesOf(parameters).length === 0);

/** 52 bits from two multiplicative hashes. A collision costs only a needless comparison. */
const digestOf = (text: string): number => {
  let [low, high] = [0x811c_9dc5, text.length];
  for (let at = 0; at < text.length; at++) {
    low = Math.imul(low ^ text.charCodeAt(at), 0x0100_0193);
    high = Math.imul(high ^ (high >>> 15) ^ text.charCodeAt(at), 0x9e37_79b1);
  }
  return (high >>> 12) * 2 ** 32 + (low >>> 0);
};

const digestsOf = (row: ItemResult): number[] => {
  const { name, origin } = row;
  if (name === null || !mayShareName(row)) return [];
  return (origin === null || origin === name ? [name] : [name, origin]).map(digestOf);
};

interface NamedFile extends Pick<
  ItemResult,
  'item' | 'origin' | 'current' | 'status' | 'startedAt'
> {
  readonly name: string;
  /** The origin of the file, or its name in a job that identifies files by name. */
  readonly file: string;
  /** The last selection that included this version. */
  readonly selection: number;
  /**
   * Whether the row takes part in the search for superseded versions. False for watched files and
   * for files produced by commands, which are never superseded.
   */
  readonly isVersion: boolean;
  /** When a watched file last changed, by the clock of its file system; 0 for any other file. */
  readonly watchedNs: bigint;
}

const namedFileOf = ({ row, selection, watchedNs }: RowEntry): NamedFile => ({
  item: row.item,
  name: row.name ?? '',
  origin: row.origin,
  file: row.origin ?? row.name ?? '',
  current: row.current,
  status: row.status,
  selection: selection ?? 0,
  startedAt: row.startedAt,
  isVersion: selection !== null && numberIn(row.parameters) !== Infinity,
  watchedNs: BigInt(watchedNs ?? 0),
});

/**
 * Returns the superseded versions. The most recently selected version of a file supersedes the
 * others, unless its input directory changed location in between. What looks like a moved directory
 * may really be a different set of inputs with the same file names.
 */
const supersededAmong = (versions: readonly NamedFile[], roots: Sources['roots']): NamedFile[] => {
  const moved = roots.filter(({ moves }) => moves.length > 0);
  const isMovedBetween = (older: NamedFile, newer: NamedFile): boolean =>
    moved.some(
      ({ origin, moves }) =>
        older.file.startsWith(`${origin}/`) &&
        moves.some((move) => older.selection < move && move <= newer.selection),
    );
  const startTimeOf = ({ startedAt }: NamedFile): number => startedAt ?? Number.MAX_SAFE_INTEGER;
  const latest = new Map<string, NamedFile>();
  const superseded: NamedFile[] = [];
  for (const version of versions.toSorted(
    (a, b) => a.selection - b.selection || startTimeOf(a) - startTimeOf(b),
  )) {
    const older = latest.get(version.file);
    if (older !== undefined && !isMovedBetween(older, version)) superseded.push(older);
    latest.set(version.file, version);
  }
  return superseded;
};

/**
 * Returns the items that `RowMarks.rewritten` describes. The newest version of a name is the one
 * that was changed or published last. `republished` holds the last publication of each name that a
 * program has published again.
 */
const rewrittenAmong = (files: readonly NamedFile[], republished: Publications): string[] => {
  const latest = new Map<string, bigint>();
  for (const { file, current, watchedNs } of files)
    if (current && watchedNs > (latest.get(file) ?? 0n)) latest.set(file, watchedNs);
  const isRewritten = ({ item, file, origin, watchedNs }: NamedFile): boolean => {
    const lastNs = latest.get(file) ?? 0n;
    const republication = origin === null ? republished.get(keyOfName(file)) : undefined;
    return republication !== undefined && republication.atNs > lastNs
      ? item !== republication.item
      : watchedNs < lastNs;
  };
  return files.filter(isRewritten).map(({ item }) => item);
};

/**
 * Finds the old results that can still be shown for inputs that have changed. A result qualifies
 * until the command starts on a later version of its input, because that attempt may overwrite its
 * output.
 *
 * For example, a file has had versions 1, 2 and 3, and version 3 is waiting to run. If version 2 is
 * done, its result is shown. Version 1's is shown only if the command never started on version 2.
 */
const awaitingAmong = (
  versions: readonly NamedFile[],
  superseded: ReadonlySet<NamedFile>,
  begun: ReadonlySet<string>,
): AwaitingResult[] => {
  const hasBegun = ({ item, status }: NamedFile): boolean =>
    status !== 'waiting' || begun.has(item);
  const waiting = versions.filter(
    (each) => each.current && !superseded.has(each) && !hasBegun(each),
  );
  if (waiting.length === 0) return [];
  const successors = new Map(waiting.map(({ file, item }) => [file, item]));
  const replaced = new Set(supersededAmong(versions.filter(hasBegun), []));
  return [...superseded].flatMap((version) => {
    const { item, file, status } = version;
    const successor = successors.get(file);
    return successor === undefined || status !== 'done' || replaced.has(version)
      ? []
      : [{ item, successor }];
  });
};

const sharedNamesAmong = (files: readonly NamedFile[]): string[] => {
  const origins = new Map<string, string>();
  const shared = new Set<string>();
  for (const { name, origin } of files) {
    if (origin === null) continue;
    if ((origins.get(name) ?? origin) !== origin) shared.add(name);
    origins.set(name, origin);
  }
  return [...shared];
};

/** Computes the marks in two passes: call `note` for every row, and then `marks`. */
export class DuplicateNames {
  /** The waiting items on which a command may have started. */
  readonly begun = new Set<string>();
  readonly #digests: number[] = [];

  get isEmpty(): boolean {
    return this.#digests.length === 0;
  }

  note(row: ItemResult): void {
    this.#digests.push(...digestsOf(row));
  }

  /**
   * `entries` must be the rows that were passed to `note`. They are read only if there are possible
   * duplicates.
   */
  marks(
    entries: Iterable<RowEntry>,
    roots: Sources['roots'],
    republished: Publications,
  ): RowMarks & { readonly awaiting: readonly AwaitingResult[] } {
    const sorted = Float64Array.from(this.#digests).sort();
    const repeated = new Set(sorted.filter((digest, at) => digest === sorted[at - 1]));
    const files: NamedFile[] = [];
    const isCompared = (row: ItemResult): boolean =>
      digestsOf(row).some((digest) => repeated.has(digest)) ||
      (republished.size > 0 && republished.has(keyOfName(row.name ?? '')));
    for (const entry of repeated.size + republished.size === 0 ? [] : entries)
      if (!entry.row.superseded && isCompared(entry.row)) files.push(namedFileOf(entry));
    const versions = files.filter(({ isVersion }) => isVersion);
    const superseded = new Set(supersededAmong(versions, roots));
    const latest = files.filter((file) => !superseded.has(file));
    return {
      superseded: [...superseded].map(({ item }) => item),
      rewritten: rewrittenAmong(latest, republished),
      sharedNames: sharedNamesAmong(latest),
      awaiting: awaitingAmong(versions, superseded, this.begun),
    };
  }
}
