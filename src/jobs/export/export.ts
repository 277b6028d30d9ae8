/**
 * Implements --export: writes each item's output and files into a directory named after its input.
 * A manifest (manifest.ts) has one entry per item, listing the files written for it.
 *
 * Guarantee: a repeated export writes only files that are missing, truncated or out of date, and
 * removes the files of replaced results. It removes those of other items only if asked to and if
 * the job still stores them, and never those of another job. `ExportGuard` protects the user's files. A non-empty
 * directory without a manifest is rejected.
 */
import { realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { refuseUsage } from '../../base/errors/errors.ts';
import { ExportGuard } from './guard.ts';
import {
  attemptOf,
  createManifestAppender,
  isBegun,
  manifestKeyOf,
  MANIFEST,
  manifestBytes,
  readManifest,
  type ManifestEntry,
} from './manifest.ts';
import { ExportTree, fitsBelow } from './tree.ts';
import { SMALL_CONTENT_BYTES_MAX } from '../store/file-digests.ts';
import { itemLayout, type ItemLayout, withResultPickle } from './item-layout.ts';
import { pythonCallOf } from '../../base/records/items/python-call.ts';
import { printable } from '../../base/strings/words.ts';
import { isCut, type Result } from '../../base/records/result.ts';
import type { ItemResult } from '../reader/results/item-result.ts';
import type { ResultListing } from '../reader/results/listing.ts';
import { withProgress } from '../../base/async/reading-progress.ts';
import { ExportNames, plainNamesIn } from './names.ts';
import type { ResultRecords } from '../store/records.ts';
import { makeReadOnly } from '../store/read-only.ts';
import {
  directoryOfEntry,
  isForeign,
  Leftovers,
  type LeftoverKind,
  type OtherItems,
} from './leftovers.ts';
import { ExportLosses } from './losses.ts';
import { hasViewsOf } from '../reader/records.ts';
import { verifyStoredFile } from '../store/damage.ts';
import { writeErrorsFromLogs } from './logged-errors.ts';
import { competingItemsOf } from './rivals.ts';
import { groupBy } from '../../base/records/collections.ts';
import type { ResultsDirs } from '../reader/locate.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';

const FAILED_ITEM_REASON =
  'its latest attempt failed, and would replace the files of an earlier successful attempt. ' +
  'To export it anyway, move those files out of the export directory';
const PATH_TOO_LONG_REASON =
  'the path of a file in {out} would be too long; use a shorter export path';

const isDoneAttempt = (attempt: string): boolean => attempt.startsWith('done ');

/** Returns an entry's paths in removal order: each directory comes after its contents. */
const everyPathOf = ({ paths, directories = [] }: ManifestEntry): string[] => [
  ...paths,
  ...directories.toSorted().toReversed(),
];

type WrittenEntry = ManifestEntry & Required<Pick<ManifestEntry, 'sizes' | 'directories'>>;

interface WriteOptions {
  readonly record: Result | null;
  /** Only the missing or truncated files of a result that was exported before are written. */
  readonly isRepair: boolean;
  readonly isStderrInLogs: boolean;
}

export interface ExportSource extends ResultsDirs {
  /** Null if the job's coordination records are unavailable. */
  readonly epoch: string | null;
  readonly records: ResultRecords;
  /**
   * The job's result rows. They must include all finished items, even those that are not exported,
   * because any item's name can affect the paths of the others. They must also include the
   * unfinished items that `unfinishedItemsOfExport` (rivals.ts) selects.
   */
  readonly listing: ResultListing;
  /**
   * Unless they are included, a current item gets a directory without a disambiguating suffix, even
   * if another item has the same name.
   */
  readonly otherItems: OtherItems;
  /** Removes what earlier exports of this job wrote for items that are not current. */
  readonly prunes: boolean;
}

/** One export of a job's results into a directory. */
export class Export {
  readonly tree: ExportTree;
  readonly guard: ExportGuard;
  readonly losses: ExportLosses;
  /** The manifest's entries, keyed by `manifestKeyOf`. Updated as the export proceeds. */
  readonly written: Map<string, ManifestEntry>;
  /** When the manifest was last modified before this export, or 0 if there was none. */
  private readonly exportedAtMs: number;
  private readonly source: ExportSource;
  private readonly names: ExportNames;
  private readonly leftovers: Leftovers;
  private readonly appendBegunEntry: ReturnType<typeof createManifestAppender>;
  /**
   * Manifest entries by their `stdout` path. A path can have several, because all versions of an
   * input file export to the same directory.
   */
  private readonly occupants: Map<string | undefined, ManifestEntry[]>;
  private readonly byItem: Map<string | undefined, ManifestEntry[]>;
  /** The manifest entries that other jobs wrote, indexed by each of their file paths. */
  private readonly foreign = new Map<string, ManifestEntry>();
  /** For each item whose stderr exists only in the logs, the path to export it to. */
  private readonly stderrFromLogs = new Map<string, { path: string; isRepair: boolean }>();
  /** The items whose files this export has written, or has checked for the user's changes. */
  private readonly checked = new Set<string>();
  /** The items whose entries this export has written or confirmed. */
  private readonly rewritten = new Set<string>();
  /**
   * The entries whose files this export has written, each with the directories of its {out}.
   * `finish` adds the entries to the manifest and sets the directories' attributes.
   */
  readonly newEntries = new Map<ManifestEntry, ItemLayout['directories']>();
  /** A message for each item that was not exported because of a conflict or an overlong path. */
  readonly refused: string[] = [];
  /** The directories that were not written because they hold different results of another job. */
  readonly conflicts: string[] = [];
  /**
   * Figures for the summary:
   *
   * - `chosen`: the results selected for export.
   * - `cut`: the exported stdout and stderr streams of which only a part was stored.
   * - `missing`: the results that could not be read on this host, but may be readable later.
   * - `removed`: the items that were pruned.
   */
  readonly counts = { chosen: 0, cut: 0, missing: 0, removed: 0 };

  /** `root` is the export directory, and `chosen` holds the results to export. */
  constructor(root: string, chosen: Iterable<ItemResult>, source: ExportSource) {
    this.written = readManifest(root);
    this.tree = new ExportTree(root, verifyStoredFile);
    this.losses = new ExportLosses(source, this.tree);
    this.exportedAtMs = this.tree.statusOf(MANIFEST)?.mtimeMs ?? 0;
    this.source = source;
    const plainNames =
      source.otherItems === 'included' ? new Map<string, string>() : plainNamesIn(source.listing);
    this.names = new ExportNames(competingItemsOf(chosen, source.listing, plainNames));
    this.leftovers = new Leftovers(this.written.values(), source.listing, source.epoch);
    this.guard = new ExportGuard(this.tree, this.written.values());
    this.appendBegunEntry = createManifestAppender(root);
    this.occupants = groupBy(this.written.values(), ({ paths }) => paths[0]);
    this.byItem = groupBy(this.written.values(), ({ item }) => item);
    for (const entry of this.written.values())
      if (isForeign(entry, source.epoch))
        for (const path of entry.paths) this.foreign.set(path, entry);
  }

  /** The number of chosen results that could not be exported. */
  get omittedCount(): number {
    const { counts, refused, conflicts, losses } = this;
    return counts.missing + refused.length + conflicts.length + losses.found.length;
  }

  /**
   * Brings the directory up to date. `chosen` must be the same results that were passed to the
   * constructor.
   */
  async write(chosen: Iterable<ItemResult>): Promise<void> {
    const { root } = this.tree;
    if (realpathSync(root).startsWith(`${realpathSync(this.source.output)}/.flockstep`))
      refuseUsage(
        `--export: ${root} is reserved for the job's internal files; choose another directory`,
      );
    // Create the manifest before any other file. If this export fails partway, the next one would
    // otherwise reject the directory as non-empty and lacking a manifest.
    if (this.written.size === 0) await this.tree.put(MANIFEST, { bytes: Buffer.alloc(0) });
    await this.leftovers.findOnlyCopies((row) => this.losses.isStored(row, this.source.prunes));
    await this.moveAsideOldResults(chosen);
    await forEachConcurrently(withProgress('exporting', chosen), this.tree.lanes, (result) =>
      this.exportItem(result),
    );
    await this.finish();
  }

  /**
   * Whether all of the entry's files exist and none is shorter than when it was exported. Contents
   * are not compared, because the user may have edited a file on purpose.
   */
  private isIntact({ paths, sizes, digests, directories = [] }: ManifestEntry): boolean {
    return (
      sizes !== undefined &&
      digests !== undefined &&
      paths.every((path, at) => this.tree.has(path, sizes[at])) &&
      directories.every((path) => this.tree.isDirectory(path))
    );
  }

  /**
   * Whether any of the entry's {out} files still exists. The first two paths are skipped, because
   * they are stdout and stderr.
   */
  private hasOutFiles({ paths }: ManifestEntry): boolean {
    return paths.slice(2).some((path) => this.tree.has(path));
  }

  private uncheckedSinceMs(entry: ManifestEntry): number {
    return entry.uncheckedSinceMs ?? this.exportedAtMs;
  }

  /**
   * Whether the user may have damaged the stored result by editing its export. Large files are
   * exported as hard links, so an edit after `chmod` changes the stored file too. True if any such link may have
   * been modified since it was last checked.
   */
  private mayBeEdited(entry: ManifestEntry, { state }: ItemResult): boolean {
    const { paths, sizes = [] } = entry;
    const sinceMs = this.uncheckedSinceMs(entry);
    return paths.some((path, at) => {
      const status =
        (sizes[at] ?? 0) > SMALL_CONTENT_BYTES_MAX ? this.tree.statusOf(path) : undefined;
      if (status === undefined || status.nlink === 1) return false;
      return state === 'lost' || status.size !== sizes[at] || status.mtimeMs >= sinceMs;
    });
  }

  /** Write-protects the entry's hard links, which older releases left writable. */
  private async protectLinks({ paths, sizes = [] }: ManifestEntry): Promise<void> {
    for (const path of paths.filter((_, at) => (sizes[at] ?? 0) > SMALL_CONTENT_BYTES_MAX)) {
      const status = this.tree.statusOf(path);
      if (status?.isFile() === true && status.nlink > 1)
        await makeReadOnly(this.tree.hostPath(path), status.mode);
    }
  }

  /** Checks `paths` for the user's edits, and records that the entry's item has been checked. */
  private noteChanged(entry: ManifestEntry, paths = entry.paths): void {
    this.guard.noteChanged(paths, this.uncheckedSinceMs(entry));
    this.checked.add(entry.item);
  }

  /**
   * Prepares an entry for the new manifest. An export looks for user edits only in files that are
   * newer than the manifest, so rewriting the manifest could hide an edit from later exports. If
   * the entry's files were not checked this time, or were found edited, the entry therefore keeps
   * the previous cutoff time in `uncheckedSinceMs`.
   */
  private withCheckTime(entry: ManifestEntry): ManifestEntry {
    const { uncheckedSinceMs = this.exportedAtMs, ...rest } = entry;
    const isClean =
      this.checked.has(entry.item) && !entry.paths.some((path) => this.guard.kept.has(path));
    return isClean ? rest : { ...rest, uncheckedSinceMs };
  }

  /**
   * Returns the result's record, or null if the command produced no output. Returns 'unusable' if
   * the result is unreadable or lost, and notes that for the summary.
   */
  private async readIntactRecord(result: ItemResult): Promise<Result | null | 'unusable'> {
    if (result.path === null) return null;
    const record = await this.losses.recordOf(result, this.source.records);
    if (record === 'unread') this.counts.missing += 1;
    if (record === 'unread' || record === 'lost') return 'unusable';
    const loss = await this.losses.check(record);
    // A freed result outside the selection is gone on purpose, and no run would bring it back.
    if (loss?.state === 'freed' && !result.current) this.counts.chosen -= 1;
    else if (loss !== null) this.losses.note(result, loss);
    return loss === null ? record : 'unusable';
  }

  /**
   * Frees the directory names that current results need. For example, after a job switches to
   * another input directory, its new `a.txt` needs the export directory of the old `a.txt`, which
   * is no longer current. The old export gets a "~" suffix instead of being overwritten, because it
   * may be the only copy left after `gc`.
   */
  private async moveAsideOldResults(chosen: Iterable<ItemResult>): Promise<void> {
    const { leftovers, source } = this;
    const staysAsItIs = (entry: ManifestEntry): boolean => {
      if (isBegun(entry) || leftovers.isReplaced(entry.item)) return false;
      const kind = leftovers.kindOf(entry);
      const isRewrittenOrPruned = source.prunes || source.otherItems === 'included';
      return kind === 'only-copy' || (kind === 'unselected' && !isRewrittenOrPruned);
    };
    const staying = groupBy([...this.written.values()].filter(staysAsItIs), directoryOfEntry);
    for (const { item } of staying.size === 0 ? [] : chosen)
      for (const entry of staying.get(this.names.directoryOf(item)) ?? [])
        if (entry.item !== item) await this.moveAside(entry);
  }

  private async moveAside(entry: ManifestEntry): Promise<void> {
    const { item, paths, directories = [] } = entry;
    const directory = directoryOfEntry(entry);
    const suffixedPath = (path: string): string =>
      `${directory}~${item.slice(0, 12)}${path.slice(directory.length)}`;
    const moved = {
      ...entry,
      paths: paths.map(suffixedPath),
      directories: directories.map(suffixedPath),
    };
    await this.appendBegunEntry(moved);
    for (const path of paths) this.guard.move(path, suffixedPath(path));
    for (const path of moved.directories) this.tree.makeDirectory(path);
    for (const path of everyPathOf(entry)) this.guard.remove(path);
    this.written.set(item, moved);
    this.occupants.set(
      paths[0],
      this.occupants.get(paths[0])?.filter((each) => each !== entry) ?? [],
    );
  }

  /**
   * Whether writing `entry` would replace or remove a file that another job has exported, which may
   * be the only copy of a deleted job's result. A job that was retired in the same coordination
   * directory is an earlier run of this one.
   */
  private async overwritesOtherJob(entry: ManifestEntry): Promise<boolean> {
    const { paths, digests = [] } = entry;
    const others = new Set(
      [
        ...this.entriesReplacedBy(entry),
        ...paths.flatMap((path) => this.foreign.get(path) ?? []),
      ].filter((old) => isForeign(old, entry.job)),
    );
    if (others.size === 0) return false;
    const planned = new Map(paths.map((path, at) => [path, digests[at]]));
    const job = await this.losses.job();
    return [...others].some(
      (old) =>
        old.paths.some(
          (path, at) => planned.get(path) !== old.digests?.[at] && this.tree.has(path),
        ) &&
        (job === null || !hasViewsOf(job.directory, old.job ?? '')),
    );
  }

  /** Writes the files of one result, unless its export is already up to date. */
  private async exportItem(result: ItemResult): Promise<void> {
    const { tree, names, counts, source } = this;
    const { item } = result;
    counts.chosen += 1;
    if (this.leftovers.isOnlyCopy(item)) return;
    const previous = this.written.get(item);
    if (previous !== undefined) await tree.prefetch(previous.paths);
    const directory = names.directoryOf(item);
    const of = attemptOf(result);
    const occupants = this.occupants.get(`${directory}/stdout`) ?? [];
    const isUpToDate = previous?.of === of && occupants.length === 1 && previous === occupants[0];
    // Export a Python call again if its entry comes from an older release, which did not export
    // pickled return values.
    const isComplete = previous?.withPickles === true || pythonCallOf(result) === null;
    if (
      isUpToDate &&
      isComplete &&
      this.isIntact(previous) &&
      !this.mayBeEdited(previous, result)
    ) {
      this.noteChanged(previous);
      return this.protectLinks(previous);
    }
    const hadSucceeded = previous !== undefined && isDoneAttempt(previous.of);
    if (result.status === 'failed' && hadSucceeded && this.hasOutFiles(previous))
      return this.refuse(result, FAILED_ITEM_REASON);
    const record = await this.readIntactRecord(result);
    if (record === 'unusable') return;
    const pathsOf = (outNames: readonly string[]): string[] => names.filesOf(item, outNames);
    const place = { output: source.output, folder: directory, pathsOf };
    const layout = withResultPickle(itemLayout(record, place), record, place);
    if (layout === null) return void (counts.missing += 1);
    const [paths, directories] = [[...layout.files.keys()], [...layout.directories.keys()]];
    const fits = [...paths, ...directories].every((path) => fitsBelow(tree.root, path));
    if (!fits) return this.refuse(result, PATH_TOO_LONG_REASON);
    const job = source.epoch ?? record?.epoch;
    const sizes = [...layout.files.values()].map(({ size }) => size);
    const stderrPath = `${directory}/stderr`;
    const isStderrInLogs = record === null && (result.stderrBytes ?? 0) > 0;
    const digests = [...layout.files].map(([path, { digest }]) =>
      isStderrInLogs && path === stderrPath ? '' : digest,
    );
    const isRepair = isUpToDate && previous.paths.join('\0') === paths.join('\0');
    const commonFields = {
      item,
      of,
      ...(job && { job }),
      ...(pythonCallOf(result) && { withPickles: true }),
    };
    const planned = { ...commonFields, paths, sizes, digests, directories };
    const entry = isRepair ? { ...planned, ...previous } : planned;
    if (await this.overwritesOtherJob(entry)) return void this.conflicts.push(directory);
    await this.writeEntry(entry, layout, { record, isRepair, isStderrInLogs });
  }

  private async writeEntry(
    entry: WrittenEntry,
    layout: ItemLayout,
    { record, isRepair, isStderrInLogs }: WriteOptions,
  ): Promise<void> {
    const { tree, guard, counts } = this;
    const { item, paths, directories } = entry;
    const stderrPath = `${directoryOfEntry(entry)}/stderr`;
    this.rewritten.add(item);
    const pathsToWrite = new Set(
      paths.filter((path, at) => !isRepair || !tree.has(path, entry.sizes[at])),
    );
    this.noteChanged(
      entry,
      paths.filter((path) => !pathsToWrite.has(path)),
    );
    if (isRepair && this.isIntact(entry)) return void this.written.set(item, entry);
    counts.cut += record === null ? 0 : [record.stdout, record.stderr].filter(isCut).length;
    if (isStderrInLogs && pathsToWrite.delete(stderrPath))
      this.stderrFromLogs.set(item, { path: stderrPath, isRepair });
    const earlier = this.entriesReplacedBy(entry);
    if (!isRepair) await this.appendBegunEntry(entry);
    this.removeReplacedDirectories(earlier, layout);
    await forEachConcurrently(layout.files, tree.lanes, async ([path, content]) => {
      if (pathsToWrite.has(path)) await guard.put(path, content, isRepair);
    });
    const isEdited =
      pathsToWrite.size > 0 && [...pathsToWrite].every((path) => guard.kept.has(path));
    if (isEdited && directories.every((path) => tree.isDirectory(path)))
      this.written.set(item, entry);
    else this.newEntries.set(entry, layout.directories);
  }

  private refuse({ name, item }: ItemResult, reason: string): void {
    this.refused.push(`${printable(name ?? item)} is not exported: ${reason}`);
  }

  /** Removes previously exported directories whose paths are now needed for a file or link. */
  private removeReplacedDirectories(earlier: ManifestEntry[], { files }: ItemLayout): void {
    const { tree, guard } = this;
    for (const path of earlier.flatMap(everyPathOf))
      for (let directory = path; directory !== '.'; directory = dirname(directory))
        if (files.has(directory) && tree.isDirectory(directory))
          guard.remove(path, dirname(directory));
  }

  /** Returns the entries of the previous manifest that have the same item or directory. */
  private entriesReplacedBy({ item, paths }: ManifestEntry): ManifestEntry[] {
    return [
      ...new Set([...(this.byItem.get(item) ?? []), ...(this.occupants.get(paths[0]) ?? [])]),
    ];
  }

  private leftoverKindOf(entry: ManifestEntry): LeftoverKind | null {
    const isFromThisExport = this.rewritten.has(entry.item) && !isBegun(entry);
    return isFromThisExport ? null : this.leftovers.kindOf(entry);
  }

  /** The directories that hold anything but current results, by what they hold. */
  leftoverDirectories(): Map<LeftoverKind, Set<string>> {
    const found = new Map<LeftoverKind, Set<string>>();
    for (const entry of this.written.values()) {
      const kind = this.leftoverKindOf(entry);
      if (kind !== null && entry.paths.some((path) => this.tree.has(path)))
        found.set(kind, (found.get(kind) ?? new Set<string>()).add(directoryOfEntry(entry)));
    }
    return found;
  }

  /**
   * Records user-edited files from an older result that remain next to the new result. They could
   * be mistaken for part of it, so every later export warns about them too. `listed` holds all
   * paths in the new manifest.
   */
  private noteLeftFiles(listed: ReadonlySet<string>): void {
    const { tree, guard, written } = this;
    const isLeft = (path: string): boolean => !listed.has(path) && tree.has(path);
    for (const [key, entry] of written) {
      const earlier = this.entriesReplacedBy(entry);
      const changed = earlier.flatMap(({ paths }) => paths.filter((path) => guard.kept.has(path)));
      const left = [...changed, ...earlier.flatMap((each) => each.left ?? [])].filter(isLeft);
      for (const path of left) guard.kept.add(path);
      if (left.length > 0 || entry.left !== undefined) written.set(key, { ...entry, left });
    }
  }

  /**
   * Exports stderr from the logs, removes the files of replaced and pruned results, and rewrites
   * the manifest. Old files are removed only after all writes, because removal also deletes empty
   * directories that a concurrent write may need.
   */
  private async finish(): Promise<void> {
    const { tree, guard, written, newEntries } = this;
    const logged = await writeErrorsFromLogs(this.source.dir, guard, this.stderrFromLogs);
    const old = new Set([...newEntries.keys()].flatMap((entry) => this.entriesReplacedBy(entry)));
    for (const entry of old) written.delete(manifestKeyOf(entry));
    for (const entry of newEntries.keys()) {
      const { item, sizes = [], digests = [] } = entry;
      // Index 1 of `sizes` and `digests` is stderr, whose content was unknown until the logs were
      // read.
      const loggedStderr = logged.get(item);
      const stderrFields = loggedStderr && {
        sizes: sizes.with(1, loggedStderr.size),
        digests: digests.with(1, loggedStderr.digest),
      };
      written.set(item, { ...entry, ...stderrFields });
    }
    const unwanted = [...(this.source.prunes ? written.values() : [])].filter(
      (entry) => this.leftoverKindOf(entry) === 'unselected',
    );
    this.counts.removed = new Set(unwanted.map(({ item }) => item)).size;
    for (const entry of unwanted) written.delete(manifestKeyOf(entry));
    const listedPaths = new Set([...written.values()].flatMap(everyPathOf));
    // These entries are leaving the manifest, so later exports cannot warn about them. Rename any
    // edited files so that they are not mistaken for current results.
    for (const path of unwanted.flatMap(({ paths }) => paths))
      if (!listedPaths.has(path) && !tree.isDirectory(path)) guard.moveAsideUserFile(path);
    const gone = [...old, ...unwanted];
    for (const directory of new Set(
      gone.filter(isBegun).flatMap(({ paths }) => paths.map(dirname)),
    ))
      for (const path of tree.temporariesIn(directory))
        if (!listedPaths.has(path)) tree.remove(path);
    for (const path of gone.flatMap(everyPathOf)) if (!listedPaths.has(path)) guard.remove(path);
    this.noteLeftFiles(listedPaths);
    await forEachConcurrently(newEntries.values(), tree.lanes, (directories) =>
      guard.putDirectories(directories),
    );
    const entries = Array.from(written.values(), (entry) => this.withCheckTime(entry));
    await tree.put(MANIFEST, { bytes: manifestBytes(entries) });
  }
}
