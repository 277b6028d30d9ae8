/**
 * The rule for what has changed (docs/reference/identity.md): flockstep compares every path that an
 * item's line names, and never takes a change for output without saying so.
 *
 * An attempt records each path as it was before its command, or says in `during` that the path was
 * `created` or `changed` while the command ran. An attempt cannot know which process wrote the path, so
 * `PathRule` decides that from the records of all attempts.
 *
 * A path's `place` is the column or the position in the command that named it. In `tool ref.fa {}`,
 * `ref.fa` is common to all items and has no place, and the file that `{}` names has one. A path with a
 * place that only one item names is that item's own.
 */
import type { ComparedPath } from '../../../base/records/items/item.ts';
import { matcherOf } from '../../../base/template/output-patterns.ts';
import { isAtOrBelow } from '../../../base/strings/paths.ts';
import type { Reason } from './path-classes.ts';

/**
 * Applies the present `--makes` to an attempt that ran before it was given: returns the attempt's paths
 * as they would have been recorded with these absolute paths declared.
 */
export const withDeclared = (
  paths: readonly ComparedPath[],
  declared: readonly string[],
  absolute: (name: string) => string,
): readonly ComparedPath[] =>
  paths.map((path) => {
    const { name, place, directory } = path;
    // The stored digest of a directory that all items name cannot be recomputed to exclude a path declared later.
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
 * The paths that an item's own declared path exempts from the comparison. Usually that is the declared
 * path itself. But an attempt that ran before the declaration has no record of what it made, so the
 * files at or below that path which it has only read are still compared.
 */
export const exemptBy = (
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

export const isWithin = (paths: ReadonlySet<string>, name: string): boolean => {
  const slash = name.lastIndexOf('/');
  return paths.has(name) || (slash > 0 && isWithin(paths, name.slice(0, slash)));
};

/**
 * Decides for each recorded path of a job whether it is output, edited or in doubt. Call `noteWrites`
 * for all attempts, then `noteReads`, and then `judge`.
 *
 * For a file, the first rule that applies decides:
 *
 * 1. A command has created it, so it is output. `tool {} {}.idx` does not run again because of `a.idx`.
 * 2. It stayed the same while this command ran. If it is still the same, the result is up to date.
 *    Otherwise it was edited, unless another command has changed it and left it as it is now. That is
 *    in doubt.
 * 3. It is the item's own file and changed while the command ran, but a done item has left its file in
 *    the same place alone. If `wc {}` left `a` alone, somebody else has edited `b`.
 * 4. It is the item's own file, and another item's command has created its file in the same place. It
 *    is then output of an earlier attempt that was killed.
 * 5. Any other file that changed while the command ran was edited if it has changed again since.
 *    Otherwise it is in doubt, as after `sed -i … {}`: the run names it, but does not repeat the
 *    command.
 *
 * A directory is edited if it differs. It is in doubt instead if it is not the item's own and a command
 * has written to it in the attempt's revision or later, and it is output if a command has created it.
 */
export class PathRule {
  private readonly isUnfinished: () => boolean;
  /** The names of the paths that a command has created. `createdPlaces` has the `place` keys of their records. */
  private readonly created = new Set<string>();
  private readonly createdPlaces = new Set<string>();
  /** The places of created paths that lie inside an item's directory. All below them is output too. */
  private readonly createdMembers = new Set<string>();
  /** The paths that the last attempt of an item has written, each with up to two items that name it. */
  private readonly written = new Map<string, Set<string> | null>();
  /** The paths that all items name, and of which the last attempt of an item has a record. */
  private readonly common = new Set<string>();
  /** The paths that a command has changed, and that nobody has changed since. */
  private readonly asLeft = new Set<string>();
  /** The places in which a done item has a file that stayed the same while its command ran. */
  private readonly placesLeftAlone = new Set<string>();
  /** For each directory, the last revision in which the last attempt of an item has written to it. */
  private readonly writtenInRevision = new Map<string, number>();

  /** False while no path has changed under a command, so that `noteReads` would decide nothing. */
  needsReads = false;

  /** `isUnfinished` says whether a command has started that has left no record of its paths. */
  constructor(isUnfinished = (): boolean => false) {
    this.isUnfinished = isUnfinished;
  }

  /**
   * Takes the paths of one attempt. `differing` are those that differ now. It is null if the attempt no
   * longer counts, because its item has had a later attempt or has run another command.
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
          this.createdMembers.add(place);
      }
      // A command that still runs, or was killed, may have written a common file too.
      const isAsLeft = (): boolean =>
        !differing.includes(path) || (place === undefined && this.isUnfinished());
      if (during === 'changed' && isAsLeft()) this.asLeft.add(name);
      this.needsReads ||= during === 'changed';
      this.written.set(name, null);
      if (path.directory !== undefined)
        this.writtenInRevision.set(name, Math.max(this.writtenInRevision.get(name) ?? 0, revision));
    }
  }

  /** Takes the last attempt of each item that has run the present command. */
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
   * Says why the path is compared, output, in doubt or not compared. An attempt is outdated if a path that
   * is compared `differs` from its record. `revision` is that of the attempt.
   */
  judge(path: ComparedPath, differs: boolean, revision = 0): Reason {
    const { name, during, place, directory } = path;
    const namers = this.written.get(name);
    const isWritten = namers !== undefined;
    const isOwn = place !== undefined && (namers?.size ?? 1) === 1;
    if (during === 'created') return 'created';
    if (directory !== undefined) {
      if (isWritten && !isOwn && this.isCreated(name)) return 'created';
      if (directory.unlisted === true) return this.isCreated(name) ? 'created' : 'large-directory';
      // Compare revisions, because the writer may be an item that no run names any more. `--rerun all` does
      // not repeat such an item, so its record would keep the directory in doubt for ever.
      const isWrittenSince = revision <= (this.writtenInRevision.get(name) ?? -1);
      // The files that have changed in the directory of an item have entries of their own.
      return isWrittenSince && !isOwn && (differs || place === undefined) ? 'doubted' : 'directory';
    }
    const isNew = path.file === undefined && during === undefined;
    if ((isWritten || isNew) && this.isCreated(name)) return 'created';
    if (during === undefined) return differs && this.asLeft.has(name) ? 'doubted' : 'file';
    if (isOwn && this.placesLeftAlone.has(place)) return 'edited';
    // The attempt that has created it may have been killed, and so has no record.
    if (isOwn && (this.createdPlaces.has(place) || isWithin(this.createdMembers, place)))
      return 'created';
    if (!this.asLeft.has(name)) return 'edited';
    return path.isOfEarlierRelease === true ? 'created' : 'doubted';
  }

  /** Whether an attempt has a record of this path, which all items name. */
  isRecorded(name: string): boolean {
    return this.common.has(name);
  }

  /** The names of these missing paths, except output and what lies below another of them. */
  inputsAmong(gone: readonly ComparedPath[]): string[] {
    const names = gone.map(({ name }) => name).filter((name) => !this.isCreated(name));
    return names.filter((name) => !names.some((other) => name.startsWith(`${other}/`)));
  }

  isCreated(name: string): boolean {
    return isWithin(this.created, name);
  }
}
