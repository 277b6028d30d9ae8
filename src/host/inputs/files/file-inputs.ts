/**
 * Inputs that are files: finds them in directories and lists, and opens them for an attempt.
 *
 * The files of a directory stay in place and are found again by their origin, a path that is
 * independent of mount points (origins.ts). Each attempt checks that the content has not changed
 * since it was imported. A symbolic link is followed if it leads to a regular file and rejected
 * otherwise, because a linked directory could lead anywhere or form a cycle. Hidden names and the
 * directories of jobs are skipped.
 *
 * The files of a watched directory are copied into the job's input store, because a fuzzer rewrites
 * its entries. For all other files, reader.ts decides whether to copy. identifier.ts decides
 * whether a file must be hashed.
 *
 * A rejected input is yielded with its reason and does not stop the scan. Each master scans its own
 * share of the files. Files that appear or disappear during a scan do not move any other file to a
 * different share.
 */
import type { BigIntStats } from 'node:fs';
import { resolve } from 'node:path';
import type {
  AppearedFiles,
  FoundInput,
  OpenedContent,
  ItemToOpen,
  ScanEntry,
  ScanShare,
} from '../../../base/ports/inputs.ts';
import type { SourceCatalog } from '../../../base/ports/sources.ts';
import { refuseUsage } from '../../../base/errors/errors.ts';
import { rankOfOrigin, rankOfRefusal } from '../../../base/records/items/input-share.ts';
import {
  checkInputDirectory,
  listInputs,
  outsideOwnDirectories,
  stillListed,
  type DirectorySource,
  type ListedInput,
  type DirectoryListing,
  type ListingOptions,
} from './directories.ts';
import { foundInput, refusedInput, abbreviateName, validateInputName } from './entry.ts';
import type { ListSource } from '../lists/list.ts';
import { ListedInputs, type ListScan } from '../lists/list-inputs.ts';
import { readConcurrently } from './overlapping-reads.ts';
import { withFlushes } from './periodic-flush.ts';
import { OpenedFiles } from './opened-files.ts';
import { InputOrder, type Numbering } from './order.ts';
import { InputReader, isDirectoryAsync, isDirectoryItem, type ReaderOptions } from './reader.ts';
import { InputRoots } from './roots.ts';
import { InputSelection, type InputFilter } from './filters.ts';
import { fingerprintSources, type InputSource } from './source.ts';
import type { InputStore } from './store.ts';
import { WatchedDirectories } from './watch.ts';
import { yieldToEventLoop } from '../../fs/listing.ts';
import type { Declarations, Parameters } from '../../../base/records/items/item.ts';
import { FirstListing } from './appeared-files.ts';
import { MadeFiles } from './made-files.ts';
import { NO_INPUT } from '../../../base/records/items/failure-reasons.ts';

export interface InputsOptions extends ReaderOptions {
  readonly sources: readonly InputSource[];
  readonly catalog: SourceCatalog;
  /** Keeps scanning the input directories for new files. */
  readonly watch: boolean;
  readonly filter: InputFilter;
  /** The lines of lists end with NUL (--null). */
  readonly isNull: boolean;
  /**
   * The job's `--makes` declarations. Files that match them are outputs, so the scan skips them.
   */
  readonly declared?: Declarations | undefined;
}

/**
 * The scan yields to the event loop after this many names. A file read counts as NAMES_PER_READ
 * names.
 */
const NAMES_PER_TURN = 512;
const NAMES_PER_READ = 32;
const DIRECTORIES_SHOWN = 3;

interface CombinedListing extends DirectoryListing {
  /** The entries that remain after removing outputs declared by `--makes`. */
  readonly inputs: readonly ListedInput[];
  readonly selection: InputSelection;
}

interface NumberedInput {
  readonly input: ListedInput;
  readonly numbering: Numbering;
}

const isDirectory = (source: InputSource): source is DirectorySource => source.kind === 'directory';
const isList = (source: InputSource): source is ListSource =>
  source.kind !== 'directory' && source.kind !== 'none';

export class Inputs {
  readonly roots: InputRoots;
  readonly opened = new OpenedFiles();
  /**
   * The value combinations (`:::`) with which each file runs. They are needed to expand its
   * `--makes` paths.
   */
  rows: readonly Parameters[] = [];
  private readonly options: InputsOptions;
  private readonly store: InputStore;
  private readonly reader: InputReader;
  private readonly directories: readonly DirectorySource[];
  private readonly lists: ListedInputs;
  /**
   * This master's rank and the number of masters in the last full scan, meaning a scan without the
   * `only` filter. Later filtered rescans use them to decide which rejected inputs this master
   * reports, and whether it reads the input lists.
   */
  private share = { rank: 0, size: 1 };
  /** The names of the rejected inputs that this master has already reported. */
  private readonly refused = new Set<string>();
  private firstListing: FirstListing | undefined;
  private hasReportedSkipped = false;
  private hasReportedTemporary = false;

  constructor(options: InputsOptions, store: InputStore) {
    this.options = options;
    this.store = store;
    this.directories = options.sources.filter(isDirectory);
    this.roots = new InputRoots({
      ...options,
      directories: this.directories.map(({ path }) => path),
    });
    this.reader = new InputReader(options, store, this.roots);
    this.lists = new ListedInputs(options.sources.filter(isList), options.isNull, this.reader);
  }

  async *scan(share: ScanShare): AsyncIterable<ScanEntry> {
    const isFullScan = share.only === undefined;
    this.reader.persist = share.persist ?? ((step) => step());
    if (isFullScan) this.share = { rank: share.rank, size: share.size };
    if (this.directories.length > 0) await this.reader.persist(() => this.roots.ready());
    this.reader.identifier.signal = share.signal;
    const entries = this.scanSources(share);
    for await (const entry of share.flush ? withFlushes(entries, share.flush) : entries) {
      if (entry.kind === 'refused') {
        if (!isFullScan && !this.shouldReport(entry)) continue;
        this.refused.add(entry.name);
        yield { ...entry, name: abbreviateName(entry.name) };
      } else yield entry;
    }
  }

  /** Whether a list is read from standard input or a pipe, rather than from a stored copy. */
  get hasPipe(): boolean {
    return this.options.sources.some(
      (source) => source.kind === 'pipe' || (source.kind === 'stdin' && source.copy === undefined),
    );
  }

  /**
   * Returns a fingerprint of the input sources and options, which is equal on masters that would
   * find the same inputs. Returns null if that cannot be known, as with standard input or
   * `--watch`.
   */
  sources(): string | null {
    const { sources, watch, filter, isNull } = this.options;
    const originals = sources.filter((source) => !('copy' in source));
    if (watch || originals.some(({ kind }) => kind === 'stdin')) return null;
    const named = originals.filter((source) => 'path' in source);
    // Include the working directory in the fingerprint if there are input lists, because their
    // paths may be relative to it.
    const base = this.lists.isEmpty ? '' : resolve();
    const prefixes = named.map((source) => ('prefix' in source ? source.prefix : ''));
    const copies = sources.flatMap((source) => ('copy' in source ? [source.copy?.sha256] : []));
    return fingerprintSources(
      named.map(({ path }) => path),
      { patterns: filter, isNull, base, prefixes, ...(copies.length > 0 && { copies }) },
    );
  }

  get isWatched(): boolean {
    return this.options.watch;
  }

  get isEmpty(): boolean {
    return this.directories.length === 0 && this.lists.isEmpty;
  }

  /**
   * Finds the item's file, in the job's input store or in its original place, and verifies its
   * content.
   */
  async open(item: ItemToOpen): Promise<OpenedContent> {
    const { id, name, stored, origin } = item;
    if (name === null || stored === true) return this.store.open(id, name);
    if (origin !== undefined) return this.openByOrigin(item, name, origin);
    if (this.isEmpty) return this.store.open(id, name);
    const paths = this.pathsOf(name);
    // An earlier run may have named the file in a list, relative to the working directory.
    const found = await this.openAmong(item, name, paths, resolve(name));
    // Jobs in storage format 1 did not record whether an input was copied into the store, so check
    // there too.
    const isStored = !('path' in found) && stored === undefined && (await this.store.has(id, null));
    return isStored ? this.store.open(id, name) : found;
  }

  private async openByOrigin(
    item: ItemToOpen,
    name: string,
    origin: string,
  ): Promise<OpenedContent> {
    const located = await this.roots.locate(origin);
    if (located === 'unknown') return { unseen: `the directory of ${abbreviateName(name)}` };
    // Give the command the path as the user spelled it, if that leads to the same file.
    const spelled = this.pathsOf(name).filter((path) => this.roots.originOf(path) === origin);
    const paths = located === 'gone' || spelled.length > 0 ? spelled : [located.path];
    const found = await this.openAmong(item, name, paths);
    if (!('missing' in found) || (located !== 'gone' && located.isOwn)) return found;
    // The origin did not lead to the file, so also try resolving its name as a line of an input
    // list. This is needed on a master that has not read the list itself, and so has not registered
    // the directory that the lines are relative to.
    const listed = await this.openAmong(item, name, this.lists.pathsOf(name));
    // `isOfOthers` tells the caller that the missing file may be in an input directory that only
    // other masters were given. It is not set if this master has input lists, because a listed file
    // that exists on only one host would have been copied into the job.
    return 'path' in listed
      ? listed
      : { ...found, isOfOthers: !this.isEmpty && this.lists.isEmpty };
  }

  /**
   * Searches `paths` and then `elsewhere` for a file with the item's content. A file with different
   * content is reported as a changed input if it is at one of `paths`, and is otherwise ignored.
   */
  private async openAmong(
    item: ItemToOpen,
    name: string,
    paths: readonly string[],
    ...elsewhere: readonly string[]
  ): Promise<OpenedContent> {
    const { id, origin } = item;
    const { identifier } = this.reader;
    // Only an item of size 0 can be a directory. Test that first, because `isDirectoryItem` is more
    // expensive: it computes two digests.
    const isDirectory = (item.bytes ?? 0) === 0 && isDirectoryItem(item);
    let changed: FoundInput | null = null;
    let why = 'does not exist';
    for (const path of new Set([...paths, ...elsewhere])) {
      if (isDirectory && (await isDirectoryAsync(path))) return { path };
      if (isDirectory) continue;
      let status: BigIntStats | undefined;
      const onStatus = (seen: BigIntStats): void => void (status = seen);
      const found = await this.reader.retryDuringOutage(() =>
        identifier.verify({ name, origin, path, onStatus }, item, !this.isEmpty),
      );
      if (found.kind === 'content' && found.sha256 === id)
        return this.opened.add(path, status, {
          sha256: item.unhashed === true ? null : id,
          signal: identifier.signal,
        });
      // The master is stopping and may have aborted the read, so do not report the input as
      // unreadable.
      if (found.kind === 'unreadable' && identifier.signal?.aborted === true)
        return { unseen: NO_INPUT + abbreviateName(name) };
      if (!paths.includes(path)) continue;
      if (found.kind === 'content') changed ??= foundInput(name, found, { stored: false, origin });
      else if (found.kind !== 'absent') why = found.text;
    }
    if (changed !== null) return { changed };
    const where =
      paths.length > 1 ? ` (looked for ${paths.map(abbreviateName).join(' and ')})` : '';
    return { missing: `${NO_INPUT}${abbreviateName(name)} ${why}${where}` };
  }

  /**
   * Every master may rescan all inputs, but each rejection is reported only once, by the master
   * whose share contains the name.
   */
  private shouldReport(refusal: Extract<ScanEntry, { kind: 'refused' }>): boolean {
    const { rank, size } = this.share;
    return !this.refused.has(refusal.name) && rankOfRefusal(refusal, size) === rank;
  }

  private async *scanSources(share: ScanShare): AsyncIterable<ScanEntry> {
    if (this.options.watch && this.directories.length > 0) {
      yield* this.watch(share);
      return;
    }
    const scan = { share, seen: new Set<string>(), order: new InputOrder(share) };
    if (this.directories.length > 0) yield* this.scanDirectories(scan);
    // Root reads the input lists. In a full scan, the other masters that have a share read them
    // too, to help with hashing large files (lists/list-inputs.ts).
    const isDivided = share.size > 1 && share.only === undefined;
    if ((share.rank === 0 && this.share.rank === 0) || (isDivided && share.rank < share.size))
      yield* this.lists.scan({ ...scan, isDivided });
  }

  /** Lists the input directories again, and describes the files that the first scan did not see. */
  async findAppeared(): Promise<AppearedFiles | null> {
    return this.firstListing?.appearedIn((await this.listDirectories()).inputs) ?? null;
  }

  private listingOptions(): ListingOptions {
    const { directory, output, filter } = this.options;
    const mayEnter = outsideOwnDirectories(directory, output);
    return { mayEnter, selection: new InputSelection(filter), roots: this.roots };
  }

  private async listDirectories(): Promise<CombinedListing> {
    const options = this.listingOptions();
    const listings: DirectoryListing[] = [];
    for (const source of this.directories) {
      const list = () => this.reader.persist(() => listInputs(source, options));
      listings.push(await this.reader.retryDuringOutage(list, ({ entries }) => entries));
    }
    const entries = listings.flatMap((each) => each.entries);
    return {
      entries,
      hidden: listings.reduce((sum, { hidden }) => sum + hidden, 0),
      jobDirectories: listings.flatMap(({ jobDirectories }) => jobDirectories),
      inputs: (await this.madeFiles()?.excludeOutputs(entries)) ?? entries,
      selection: options.selection,
    };
  }

  private async *scanDirectories(scan: ListScan): AsyncIterable<ScanEntry> {
    const { share } = scan;
    const { sources } = this.options;
    const { entries, inputs, hidden, jobDirectories, selection } = await this.listDirectories();
    this.firstListing ??= new FirstListing(inputs);
    if (share.rank === 0 && share.only === undefined) {
      if (selection.rejectsAll && sources.length === this.directories.length)
        refuseUsage(selection.rejectsAllMessage);
      // The scan skips `--makes` outputs and `NAME.yours` files, which are flockstep's backups of
      // the user's files. For a new job, tell the user about both. A resumed job is expected to
      // have such files, so mention skipped outputs only if one of them corresponds to no current
      // input.
      const isNewJob = !share.known?.count;
      const isUnexpected =
        isNewJob || (await this.madeFiles()?.hasOrphan(entries, inputs)) === true;
      const skippedOutputCount = entries.length - inputs.length;
      const { unmatchedMessages: remarks, firstBackup } = selection;
      if (hidden > 0) remarks.push(`hidden files and directories skipped: ${hidden}`);
      if (isUnexpected && skippedOutputCount > 0)
        remarks.push(
          `skipped ${skippedOutputCount} of the files in the input directories, ` +
            'because --makes declares them as output',
        );
      if (isNewJob && firstBackup !== undefined)
        remarks.push(
          `skipped files whose names end in .yours, such as ${abbreviateName(firstBackup)}, ` +
            'because flockstep uses that suffix for backups of your files',
        );
      this.reportOnce([...remarks, ...skippedJobNotices(jobDirectories)]);
    }
    yield* this.readFiles(inputs, scan);
  }

  private madeFiles(): MadeFiles | null {
    const { directories, roots, rows, isWatched } = this;
    const { declared } = this.options;
    return declared ? new MadeFiles(declared, { directories, roots, rows, isWatched }) : null;
  }

  /**
   * Reads the inputs in this master's share. A file that is missing gets a second read at the end,
   * unless a new listing confirms that it was removed.
   */
  private async *readFiles(
    inputs: readonly ListedInput[],
    scan: ListScan,
  ): AsyncIterable<ScanEntry> {
    const { share } = scan;
    const absent: NumberedInput[] = [];
    const withOrigin = (entry: ScanEntry, { origin }: ListedInput): ScanEntry =>
      entry.kind === 'refused' && share.only !== undefined ? { ...entry, origin } : entry;
    const read = async ({ input, numbering }: NumberedInput): Promise<ScanEntry | null> => {
      const scanned = await this.reader.read(input, { numbering });
      if (scanned === null) absent.push({ input, numbering });
      return scanned && withOrigin(scanned, input);
    };
    const isLong = async ({ input }: NumberedInput): Promise<boolean> =>
      share.overlaps === true && this.reader.isLongRead(input.path);
    const { bytesRead } = this.reader.identifier;
    yield* readConcurrently(this.inputsInShare(inputs, scan), { read, isLong, bytesRead });
    if (share.signal?.aborted === true) return;
    // A file that was listed but is now missing shows that the directory changed during the scan.
    // Masters detect such changes by comparing digests of the names that they pass to
    // `share.listed`. Pass the missing file's name a second time, so that this master's digest
    // differs from the others.
    for (const { input } of absent) share.listed?.(listingKeyOf(input));
    const still = new Set(await stillListed(absent.map(({ input }) => input)));
    for (const { input, numbering } of absent)
      if (still.has(input))
        yield withOrigin(
          (await this.reader.read(input, { numbering })) ??
            refusedInput(input.name, { kind: 'absent', text: 'does not exist' }),
          input,
        );
  }

  /**
   * Yields the inputs in this master's share. The other inputs are numbered and passed to
   * `share.listed` too, so that all masters arrive at the same numbers and can compare listings.
   */
  private async *inputsInShare(
    inputs: readonly ListedInput[],
    { share, seen, order }: ListScan,
  ): AsyncIterable<NumberedInput> {
    const { sources } = this.options;
    let effort = 0;
    for (const input of inputs) {
      if (++effort >= NAMES_PER_TURN) {
        effort = 0;
        await yieldToEventLoop();
        if (share.signal?.aborted === true) return;
      }
      if (sources.length > 1) {
        if (seen.has(input.origin)) continue;
        seen.add(input.origin);
      }
      share.listed?.(listingKeyOf(input));
      if (!isWanted(input, share)) continue;
      const numbering = order.next(input.name, input.origin);
      if (rankOfOrigin(input.origin, share.size) !== share.rank) continue;
      effort += NAMES_PER_READ;
      yield { input, numbering };
    }
  }

  private async *watch(share: ScanShare): AsyncIterable<ScanEntry> {
    for (const { path } of this.directories) await checkInputDirectory(path);
    const watched = new WatchedDirectories(this.directories, this.listingOptions());
    const made = this.madeFiles();
    let hasLists = !this.lists.isEmpty;
    try {
      await watched.hints.open();
      while (share.signal?.aborted !== true) {
        if (hasLists && share.rank === 0) {
          hasLists = false;
          yield* this.lists.scan({ share, seen: new Set(), order: new InputOrder(share) });
        }
        const found = await this.reader.persist(() => watched.poll(share));
        if (share.rank === 0) this.reportSkippedWhileWatching(watched);
        yield* readConcurrently(found, {
          bytesRead: this.reader.identifier.bytesRead,
          read: async (input) => {
            if (made?.has(input) === true || !isWanted(input, share)) return null;
            const entry = await this.reader.read(input, { isWatched: true });
            if (!(await input.isUnchanged())) return null;
            if (entry?.kind !== 'input') return entry;
            return { ...entry, input: { ...entry.input, ...input.version } };
          },
        });
        yield { kind: 'pause' };
        await watched.wait(share.signal);
      }
    } finally {
      await watched.hints.close();
    }
  }

  /** Returns the most likely path of the named input on this host. */
  likelyPathOf(name: string, origin: string | undefined): string {
    const paths = this.pathsOf(name);
    return paths.find((path) => this.roots.originOf(path) === origin) ?? paths[0] ?? name;
  }

  /** Returns the paths at which the named input may be on this host, most likely first. */
  private pathsOf(name: string): string[] {
    if (name.startsWith('/') && !this.lists.isEmpty) return [name];
    const source = this.directories.find(({ prefix = '' }) => name.startsWith(prefix));
    const own =
      source === undefined ? [] : [`${source.path}/${name.slice((source.prefix ?? '').length)}`];
    const paths = [...own, ...this.lists.pathsOf(name)];
    const [first] = this.directories;
    if (paths.length === 0 && first !== undefined) paths.push(`${first.path}/${name}`);
    return [...new Set(paths)];
  }

  private reportSkippedWhileWatching({ jobDirectories, unfinished }: WatchedDirectories): void {
    this.reportOnce(skippedJobNotices(jobDirectories));
    if (unfinished === null || this.hasReportedTemporary) return;
    this.hasReportedTemporary = true;
    this.options.remark(
      `--watch skips files that look temporary, such as ${abbreviateName(unfinished)}`,
    );
  }

  /** Prints the remarks, unless an earlier call has already printed some. */
  private reportOnce(remarks: readonly string[]): void {
    if (this.hasReportedSkipped) return;
    this.hasReportedSkipped = remarks.length > 0;
    for (const text of remarks) this.options.remark(text);
  }
}

const skippedJobNotices = (directories: readonly string[]): string[] => {
  if (directories.length === 0) return [];
  const more = directories.length > DIRECTORIES_SHOWN ? ', …' : '';
  const names = directories.slice(0, DIRECTORIES_SHOWN).map(abbreviateName).join(', ');
  const what =
    directories.length === 1
      ? 'a directory that belongs to another flockstep job'
      : `${directories.length} directories that belong to other flockstep jobs`;
  return [`skipped ${what}: ${names}${more}`];
};

/**
 * The string that represents an input when masters compare their listings. Both the name and the
 * origin must agree for the listings to be equal.
 */
const listingKeyOf = ({ name, origin }: ListedInput): string => `${name}\0${origin}`;

/** Applies the scan's `only` filter. Invalid inputs always pass, so that they are reported. */
const isWanted = ({ name, kind, origin }: ListedInput, { only }: ScanShare): boolean =>
  only === undefined ||
  kind === 'closed' ||
  kind === 'other' ||
  validateInputName(name) !== null ||
  only(name, origin);
