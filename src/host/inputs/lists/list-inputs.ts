/**
 * Scans inputs that are named in lists of paths. The root master reads the lists on behalf of all
 * masters. If the lists are regular files, the masters share the work of hashing large inputs: each
 * such file is assigned to a master by a hash of its name. Root later scans a second time, and adds
 * any files that the other masters missed.
 *
 * Each file is yielded once, under the first of its names. A line that names no file does not stop
 * the scan. It is rejected with its line number, the paths that were tried and the likely cause.
 */
import { isUtf8 } from 'node:buffer';
import { posix } from 'node:path';
import type { ScanEntry, ScanShare } from '../../../base/ports/inputs.ts';
import type { ListedInput } from '../files/directories.ts';
import { refusedInput, abbreviateName, unreadable } from '../files/entry.ts';
import { splitListLines, type PathListLine } from './lines.ts';
import {
  basesOf,
  basesUsed,
  candidatesOf,
  fileOfCandidate,
  isBlank,
  readPathList,
  listNameOf,
  type PathCandidate,
  type ListSource,
} from './list.ts';
import type { InputOrder, Numbering } from '../files/order.ts';
import { isDirectoryItem, type InputReader } from '../files/reader.ts';
import { readConcurrently } from '../files/overlapping-reads.ts';
import { rankOfName } from '../../../base/records/items/input-share.ts';
import { cachedStatusAsync } from '../../fs/file-stamp.ts';
import { yieldToEventLoop } from '../../fs/listing.ts';
import { onFailure } from '../../../base/errors/expected-failures.ts';

/**
 * The scan yields to the event loop after this many lines. A file read counts as LINES_PER_READ.
 */
const LINES_PER_TURN = 512;
const LINES_PER_READ = 16;
const [LEAF_BYTES_MAX, PATH_BYTES_MAX] = [255, 4095];

export interface ListScan {
  readonly share: ScanShare;
  /** The files found so far, by their origin (mount-independent identity). */
  readonly seen: Set<string>;
  readonly order: InputOrder;
  /** True if the large files are divided among the masters. */
  readonly isDivided?: boolean;
}

interface Entry {
  readonly line: PathListLine;
  /** The name as written in the list. */
  readonly name: string;
  readonly numbering: Numbering;
}

/** The directories against which a list's relative paths are resolved. */
type Bases = ReturnType<typeof basesOf>;
type SourceScan = ListScan & { readonly source: ListSource; readonly bases: Bases };

/**
 * Whether `path` is within the file system's length limits, which a line of arbitrary text may
 * exceed.
 */
const isWithinPathLimits = (path: string): boolean =>
  path.length <= PATH_BYTES_MAX && path.split('/').every(({ length }) => length <= LEAF_BYTES_MAX);

export class ListedInputs {
  private readonly sources: readonly ListSource[];
  private readonly isNull: boolean;
  private readonly reader: InputReader;
  /** The pipes and standard input that have been read, and cannot be read again. */
  private readonly drained = new Set<ListSource>();

  constructor(sources: readonly ListSource[], isNull: boolean, reader: InputReader) {
    this.sources = sources;
    this.isNull = isNull;
    this.reader = reader;
  }

  get isEmpty(): boolean {
    return this.sources.length === 0;
  }

  /** The paths at which the input with this name may be on this host. */
  pathsOf(name: string): string[] {
    return this.sources
      .flatMap(basesOf)
      .filter(({ prefix }) => name.startsWith(prefix))
      .map(({ path, prefix }) => posix.resolve(path, name.slice(prefix.length)));
  }

  async *scan(scan: ListScan): AsyncIterable<ScanEntry> {
    const { share } = scan;
    // Divide the work only if no list is a pipe. Other masters cannot read a pipe, so they would
    // not know the positions of the inputs after it.
    const isDivided = scan.isDivided === true && this.sources.every(({ kind }) => kind === 'list');
    if (share.rank > 0 && !(isDivided && (await this.hasLargeFileToRead(share)))) return;
    for (const source of this.sources) {
      if (this.drained.has(source)) continue;
      if (source.kind !== 'list') this.drained.add(source);
      const bases = basesOf(source);
      const text = await readPathList(source, this.isNull, share.signal);
      await this.reader.persist(() =>
        this.reader.roots.addBases(basesUsed(splitListLines(text, this.isNull), bases)),
      );
      yield* this.scanLines(text, { ...scan, source, bases, isDivided });
      if (share.signal?.aborted === true) return;
    }
  }

  private scanLines(text: Buffer, scan: SourceScan): AsyncIterable<ScanEntry> {
    const { share, bases, isDivided = false } = scan;
    return readConcurrently(this.entriesOf(text, scan), {
      bytesRead: this.reader.identifier.bytesRead,
      isLong: async ({ line }) => share.overlaps === true && this.isLongRead(line, bases),
      read: async (entry) =>
        isDivided && !(await this.shouldRead(entry, scan)) ? null : this.readLine(entry, scan),
    });
  }

  private async *entriesOf(text: Buffer, scan: SourceScan): AsyncIterable<Entry> {
    const { share, seen, order, bases } = scan;
    let effort = 0;
    for (const line of splitListLines(text, this.isNull)) {
      if (++effort >= LINES_PER_TURN) {
        effort = 0;
        await yieldToEventLoop();
      }
      if (share.signal?.aborted === true) return;
      const [first] = isBlank(line) ? [] : candidatesOf(line, bases);
      if (first === undefined) continue;
      const { name, origin } = this.fileOf(first);
      if (seen.has(origin)) continue;
      seen.add(origin);
      if (share.only?.(name, origin) === false) continue;
      effort += LINES_PER_READ;
      yield { line, name, numbering: order.next(name, origin) };
    }
  }

  /**
   * Whether this master is the one to read the file that a line names, when the masters divide the
   * large files among themselves.
   */
  private async shouldRead({ line, name }: Entry, { share, bases }: SourceScan): Promise<boolean> {
    const isOwn = rankOfName(name, share.size) === share.rank;
    if (share.rank > 0) return isOwn && this.isLongRead(line, bases);
    if (isOwn || !(await this.isLongRead(line, bases))) return true;
    // Root leaves this large file to another master, and must later verify that it was added.
    //
    // `share.listed` normally serves to detect that scans have seen different inputs: each scan
    // passes it the names that it finds, and the digests of those names are compared. If they
    // differ, a second scan checks every input and adds those that are missing [P-155]. No other
    // scan passes this name, so passing it here makes the digests differ and forces that check.
    share.listed?.(name);
    return false;
  }

  private async isLongRead(line: PathListLine, bases: Bases): Promise<boolean> {
    const paths = [...candidatesOf(line, bases)].map(
      (candidate) => fileOfCandidate(candidate).path,
    );
    for (const path of paths)
      if (paths.length === 1 || (await cachedStatusAsync(path)) !== null)
        return this.reader.isLongRead(path, true);
    return false;
  }

  /**
   * Whether this master can read the lists, and is responsible for at least one large file in them.
   */
  private async hasLargeFileToRead(share: ScanShare): Promise<boolean> {
    // Ignore errors: the list may exist only on root's host, and root reports any problem with it.
    const lists = await Promise.all(
      this.sources.map(
        async (source) => [source, await readPathList(source, this.isNull, share.signal)] as const,
      ),
    ).catch(onFailure([]));
    let lineCount = 0;
    for (const [source, text] of lists) {
      const bases = basesOf(source);
      for (const line of splitListLines(text, this.isNull)) {
        if (++lineCount % LINES_PER_TURN === 0) await yieldToEventLoop();
        if (share.signal?.aborted === true) return false;
        const [first] = isBlank(line) ? [] : candidatesOf(line, bases);
        const isOwn = first && rankOfName(fileOfCandidate(first).name, share.size) === share.rank;
        if (isOwn === true && (await this.isLongRead(line, bases))) return true;
      }
    }
    return false;
  }

  /**
   * Reads the first existing file that the line may name, or rejects the line if there is none.
   * Returns null if the line is skipped, because it names a duplicate, a filtered-out file or a
   * job's directory.
   */
  private async readLine(
    { line, name: written, numbering }: Entry,
    sourceScan: SourceScan,
  ): Promise<ScanEntry | null> {
    const { bases, seen, share } = sourceScan;
    let isFirst = true;
    for (const candidate of candidatesOf(line, bases)) {
      const wasFirst = isFirst;
      isFirst = false;
      if (!isWithinPathLimits(candidate.path)) continue;
      const file = this.fileOf(candidate);
      const { name, path, origin } = file;
      const found = await this.reader.read(file, { numbering, isListed: true });
      if (found === null) continue;
      if (await this.skipJobDirectory(found, path)) return null;
      if (wasFirst) return found;
      // The file was found under an alternative interpretation of the line, for example with blanks
      // trimmed, so another line may already have named it.
      const isDuplicate =
        seen.has(origin) || (name !== written && share.only?.(name, origin) === false);
      seen.add(origin);
      return isDuplicate ? null : found;
    }
    return refusedInput(written, unreadable(describeMissingFile(line, sourceScan)));
  }

  private fileOf(candidate: PathCandidate): ListedInput {
    const { name, path } = fileOfCandidate(candidate);
    return { name, path, kind: 'file', origin: this.reader.roots.originOf(path) ?? name };
  }

  private async skipJobDirectory(found: ScanEntry, path: string | Buffer): Promise<boolean> {
    if (found.kind !== 'input' || typeof path !== 'string') return false;
    const { name } = found.input;
    return (
      name !== null && isDirectoryItem(found.input) && this.reader.skipIfJobDirectory(name, path)
    );
  }
}

const CAUSES: readonly (readonly [RegExp, string])[] = [
  [/^[{[<]/, '--input reads a file as a list of paths: to use the file itself, pass its directory'],
  [/^(["'`]).*\1$/, 'quotes count as part of the name: leave them out'],
  [/^~/, 'only a shell expands "~": use the full path'],
  [/^(?:#|\/\/|%|--)/, 'lists cannot contain comments: remove the line'],
  [/^[a-z]+:\/\//i, 'this is a URL: use a path'],
  [/[\t,;|]/, 'if this is a table with several columns, pass --table instead of --input'],
  [/\$[{(\w]/, 'only a shell expands variables: use the full path'],
  [
    /[*?]/,
    'wildcards are not expanded: pass the directory to --input and the pattern to --include',
  ],
  [/\\/, 'a backslash counts as part of the name'],
  [
    /^(?:(?:file|path|input|case|item)[ _-]?(?:name|path|file)?s?|names?|location)$/i,
    'if this is a header, leave it out or pass --table instead of --input',
  ],
  [/^[^/.]+$/, 'if the lines are values rather than paths, pass --each-line instead of --input'],
];

/**
 * Guesses from its text why a line of a list names no file, as a hint for the user. Returns null if
 * no pattern matches.
 */
const causeOf = (line: string): string | null =>
  CAUSES.find(([pattern]) => pattern.test(line.trim()))?.[1] ?? null;

const describeMissingFile = (
  { bytes, number }: PathListLine,
  { source, bases }: SourceScan,
): string => {
  const line = bytes.toString('utf8');
  const paths = new Set(bases.map(({ path }) => abbreviateName(posix.resolve(path, line))));
  const cause = isUtf8(bytes)
    ? causeOf(line)
    : 'the line is not valid UTF-8: save the list as UTF-8';
  const where = `line ${number} of ${abbreviateName(listNameOf(source))}`;
  const hint = cause === null ? '' : `; ${cause}`;
  return `does not exist (${where}; looked for ${[...paths].join(' and ')})${hint}`;
};
