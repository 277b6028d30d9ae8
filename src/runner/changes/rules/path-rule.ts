/**
 * The change detection rule (docs/reference/identity.md): flockstep compares every path in an
 * item's command line, and never silently treats a change as output.
 *
 * An attempt records the state of each path before its command, or sets `during` to `created` or
 * `changed` if the path was written while the command ran. A single attempt cannot determine which
 * process wrote a path, so `PathRule` infers that from the records of all attempts.
 *
 * A path's `place` is the column or command position that it came from. In `tool ref.fa {}`, the
 * file substituted for `{}` has a place, while `ref.fa` is common to all items and has none. A path
 * is an item's "own" if it has a place and no other item names it. A revision is one version of the
 * job's command.
 */
import type { ComparedPath } from '../../../base/records/items/item.ts';
import { matcherOf } from '../../template/output-patterns.ts';
import { isAtOrBelow } from '../../../base/strings/paths.ts';
import type { PathReason } from './path-classes.ts';

/**
 * Applies the current `--makes` retroactively: returns an attempt's paths as they would have been
 * recorded if the absolute paths in `declared` had been declared at the time.
 */
export const withDeclared = (
  paths: readonly ComparedPath[],
  declared: readonly string[],
  absolute: (name: string) => string,
): readonly ComparedPath[] =>
  paths.map((path) => {
    const { name, place, directory } = path;
    // A directory that is common to all items is recorded as a single digest of its files, other
    // than those that match `directory.except`. Suppose that an attempt recorded `data/`, and the
    // user then adds `--makes data/{}.out`. Those files must now be ignored, but cannot be taken
    // out of the digest, so the whole directory is treated as output.
    const isInDigest = (each: string): boolean =>
      place === undefined &&
      isAtOrBelow(each, absolute(name)) &&
      !matcherOf(directory?.except)(each.slice(absolute(name).length + 1));
    const isOutput = (each: string): boolean =>
      isAtOrBelow(absolute(name), each) || isInDigest(each);
    if (!declared.some(isOutput)) return path;
    return { name, ...(place !== undefined && { place }), during: 'created' };
  });

/**
 * Returns the paths to skip when checking an attempt's inputs, given that `declared` is one of the
 * item's `--makes` paths. Usually this is just `declared`. However, if the attempt ran before
 * `--makes` was added, it may have recorded inputs at or below that path. Nothing else would detect
 * changes to those, so they are still compared, and only the other recorded paths there are
 * skipped.
 */
export const pathsExemptedBy = (
  declared: string,
  paths: readonly ComparedPath[],
  absolute: (name: string) => string,
): string[] => {
  const within = paths.filter(({ name }) => isAtOrBelow(absolute(name), declared));
  const isRead = ({ place, during, file, directory }: ComparedPath): boolean =>
    place !== undefined &&
    (directory ? directory.unlisted !== true : file !== undefined && during === undefined);
  if (!within.some(isRead)) return [declared];
  return within.filter((path) => !isRead(path)).map(({ name }) => absolute(name));
};

export const isWithinAny = (paths: ReadonlySet<string>, name: string): boolean => {
  const slash = name.lastIndexOf('/');
  return paths.has(name) || (slash > 0 && isWithinAny(paths, name.slice(0, slash)));
};

/**
 * Decides whether each recorded path of a job is output, edited or in doubt. Call `noteWrites` for
 * all attempts, then `noteReads`, and then `evaluate` for each path.
 *
 * For a file, the first matching rule wins:
 *
 * 1. A file that a command created is output. So `a.idx` does not cause `tool {} {}.idx` to rerun.
 * 2. A file that did not change while this command ran is up to date if it is still unchanged.
 *    Otherwise it counts as edited, or as in doubt if it last changed during another command.
 * 3. If an item's own file changed while the command ran, but the corresponding file (same `place`)
 *    of some done item did not, it counts as edited. For example, if `wc {}` left `a` unchanged, a
 *    change to `b` during `wc b` is attributed to the user.
 * 4. An item's own file is output if another item's command created its corresponding file. If it
 *    existed beforehand, it is assumed to be left over from a killed attempt.
 * 5. Any other file that changed while the command ran counts as edited if it has changed again
 *    since. Otherwise it is in doubt, as after `sed -i … {}`: the run warns about it, but does not
 *    rerun the command.
 *
 * A directory that differs from its record counts as edited, with two exceptions:
 *
 * - It is output if a command created it.
 * - It is in doubt if it is not the item's own, and a command wrote to it in the attempt's revision
 *   or a later one.
 */
export class PathRule {
  private readonly isUnfinished: () => boolean;
  /** The paths that a command has created. `createdPlaces` holds their places. */
  private readonly created = new Set<string>();
  private readonly createdPlaces = new Set<string>();
  /**
   * The places of the paths that a command created inside a directory that its attempt also
   * recorded. For these, rule 4 covers a whole subtree: if one item's command created `build/` in
   * its directory, then the files below another item's `build/` are output too.
   */
  private readonly createdPlacesInDirectories = new Set<string>();
  /**
   * Maps each path written during an item's last attempt to the items that name it, or to null
   * until `noteReads` has run. At most two items are stored, which is enough to show that the path
   * is shared.
   */
  private readonly written = new Map<string, Set<string> | null>();
  /** The paths common to all items that some item's last attempt recorded. */
  private readonly common = new Set<string>();
  /** The paths that changed while a command ran and have not changed since. */
  private readonly unchangedSinceWrite = new Set<string>();
  /** The places for which some done item's file was unchanged while its command ran. */
  private readonly placesLeftAlone = new Set<string>();
  /** For each directory, the newest revision in which any item's last attempt wrote to it. */
  private readonly writtenInRevision = new Map<string, number>();

  /** Whether any path changed while a command ran. If not, `noteReads` can be skipped. */
  needsReads = false;

  /** `isUnfinished` returns whether any command has started without recording its paths yet. */
  constructor(isUnfinished = (): boolean => false) {
    this.isUnfinished = isUnfinished;
  }

  /**
   * Registers the paths of one attempt. `differing` lists those that no longer match their record.
   * Pass null if the attempt is obsolete, because it was superseded or ran a different command.
   */
  noteWrites(
    paths: readonly ComparedPath[],
    differing: readonly ComparedPath[] | null,
    revision = 0,
  ): void {
    for (const path of paths) {
      const { name, during, place } = path;
      if (during === 'created') this.created.add(name);
      else if (place === undefined && differing !== null) this.common.add(name);
      if (during === undefined || differing === null) continue;
      if (during === 'created' && place !== undefined) {
        this.createdPlaces.add(place);
        if (paths.some((each) => each.directory && name.startsWith(`${each.name}/`)))
          this.createdPlacesInDirectories.add(place);
      }
      // Whether nothing but the job's commands has changed the file. That is so if it still matches
      // this attempt's record. A file common to all items, such as a log, may also differ because
      // of a command that is still running or was killed, and so has recorded nothing. If there is
      // such a command, attribute the difference to it.
      const isAsLeft = (): boolean =>
        !differing.includes(path) || (place === undefined && this.isUnfinished());
      if (during === 'changed' && isAsLeft()) this.unchangedSinceWrite.add(name);
      this.needsReads ||= during === 'changed';
      this.written.set(name, null);
      if (path.directory !== undefined)
        this.writtenInRevision.set(name, Math.max(this.writtenInRevision.get(name) ?? 0, revision));
    }
  }

  /**
   * Registers which items name each written path, and which places a done item left unchanged. Call
   * this with the last attempt of each item that ran the current command.
   */
  noteReads(item: string, paths: readonly ComparedPath[], isDone: boolean): void {
    for (const { name, during, place, file } of paths) {
      const items = this.written.get(name);
      if (items === null) this.written.set(name, new Set([item]));
      else if (items?.size === 1) items.add(item);
      const isLeftAlone = isDone && file !== undefined && during === undefined;
      if (isLeftAlone && place !== undefined && !this.created.has(name))
        this.placesLeftAlone.add(place);
    }
  }

  /**
   * Returns the reason why the path counts as compared, output, in doubt or not compared. An
   * attempt is outdated if a compared path `differs` from its record. `revision` is the attempt's
   * revision.
   */
  evaluate(path: ComparedPath, differs: boolean, revision = 0): PathReason {
    const { name, during, place, directory, matchOf } = path;
    const namingItems = this.written.get(name);
    const isWritten = namingItems !== undefined;
    const isOwn = place !== undefined && (namingItems?.size ?? 1) === 1;
    if (during === 'created' || (matchOf !== undefined && this.isCreated(matchOf)))
      return 'created';
    if (directory !== undefined) {
      if (isWritten && !isOwn && this.isCreated(name)) return 'created';
      if (directory.unlisted === true) return this.isCreated(name) ? 'created' : 'large-directory';
      // Ignore writes from older revisions. The writer may be an item that is no longer selected,
      // which even `--rerun all` skips, so its record would keep the directory in doubt forever.
      const isWrittenSinceRevision = revision <= (this.writtenInRevision.get(name) ?? -1);
      // An item's own directory is never in doubt, because the files that changed in it are
      // recorded separately.
      return isWrittenSinceRevision && !isOwn && (differs || place === undefined)
        ? 'doubted'
        : 'directory';
    }
    const isNew = path.file === undefined && during === undefined;
    if ((isWritten || isNew) && this.isCreated(name)) return 'created';
    if (during === undefined)
      return differs && this.unchangedSinceWrite.has(name) ? 'doubted' : 'file';
    if (isOwn && this.placesLeftAlone.has(place)) return 'edited';
    // Rule 4: another item's command created its corresponding file. This item's file already
    // existed, but may have been created by an attempt that was killed and left no record.
    if (
      isOwn &&
      (this.createdPlaces.has(place) || isWithinAny(this.createdPlacesInDirectories, place))
    )
      return 'created';
    if (!this.unchangedSinceWrite.has(name)) return 'edited';
    // Rule 5. A path converted from the record of an earlier release is treated as output instead
    // (base/records/legacy/named-files.ts).
    return path.isOfEarlierRelease === true ? 'created' : 'doubted';
  }

  /** Whether any attempt recorded this common path. */
  isRecorded(name: string): boolean {
    return this.common.has(name);
  }

  /** Whether a command created this path, or a directory above it. */
  isCreated(name: string): boolean {
    return isWithinAny(this.created, name);
  }
}
