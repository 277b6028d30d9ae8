/**
 * The rule for what has changed (docs/reference/identity.md): flockstep compares every path that an
 * item's line names, and never takes a change for output without saying so.
 *
 * An attempt records each path as it was before its command, or says that it was `created` or
 * `changed` while the command ran. Who has written it is unknown, so the other attempts decide.
 */
import type { Doubts } from '../../../base/records/items/doubts.ts';
import {
  ABSENT_PROGRAM,
  SETUP_PROGRAM,
  type ComparedPath,
  type ItemState,
} from '../../../base/records/items/item.ts';
import type { Program } from '../../../base/records/record-kinds.ts';
import { isAtOrBelow } from '../../../base/strings/paths.ts';

/** It replaces what the round says about the attempt with this token. */
export interface Verdict extends Partial<Doubts> {
  readonly token: number;
  /** The programs and files that differ now. Empty if the result is up to date. */
  readonly edited: readonly string[];
}

/** The verdict on each item. */
export type Verdicts = ReadonlyMap<string, Verdict>;

/** The paths as they would have been recorded if the line had declared these absolute ones, which it does now. */
export const withDeclared = (
  paths: readonly ComparedPath[],
  declared: readonly string[],
  absolute: (name: string) => string,
): readonly ComparedPath[] =>
  paths.map((path) => {
    const { name, place } = path;
    const isOutput = (each: string): boolean =>
      isAtOrBelow(absolute(name), each) ||
      (place === undefined && isAtOrBelow(each, absolute(name)));
    if (!declared.some(isOutput)) return path;
    return { name, ...(place !== undefined && { place }), during: 'created' };
  });

/**
 * What an item's own declared path exempts in an attempt. One that ran before the declaration has
 * no record of what it made, so the files there that it has only read are still compared.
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

const isWithin = (paths: ReadonlySet<string>, name: string): boolean => {
  const slash = name.lastIndexOf('/');
  return paths.has(name) || (slash > 0 && isWithin(paths, name.slice(0, slash)));
};

/** Judges the paths of a job. Call `noteWrites` for all attempts, then `noteReads`, and then `judge`. */
export class PathRule {
  private readonly isUnfinished: () => boolean;
  private readonly created = new Set<string>();
  private readonly createdPlaces = new Set<string>();
  /** Those among them that lie in an item's directory, so that all below them is output too. */
  private readonly createdMembers = new Set<string>();
  /** The paths that the last attempt of an item has written, each with up to two items that name it. */
  private readonly written = new Map<string, Set<string> | null>();
  /** Those among them that are still as such an attempt has left them. */
  private readonly asLeft = new Set<string>();
  private readonly placesLeftAlone = new Set<string>();
  /** The last round in which such an attempt has written to each directory. */
  private readonly writtenInRound = new Map<string, number>();

  /** False while no path has changed under a command, so that `noteReads` would decide nothing. */
  needsReads = false;

  /** `isUnfinished` says whether a command has started that has left no record of its paths. */
  constructor(isUnfinished = (): boolean => false) {
    this.isUnfinished = isUnfinished;
  }

  /** `differing` is null if the item has had a later attempt, or has run another command. */
  noteWrites(
    paths: readonly ComparedPath[],
    differing: readonly ComparedPath[] | null,
    round = 0,
  ): void {
    for (const path of paths) {
      const { name, during, place } = path;
      if (during === 'created') this.created.add(name);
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
        this.writtenInRound.set(name, Math.max(this.writtenInRound.get(name) ?? 0, round));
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

  /** Null if the path is as it was, or is output. `round` is that of its attempt. */
  judge(path: ComparedPath, differs: boolean, round = 0): 'doubted' | 'unlisted' | 'edited' | null {
    const { name, during, place, directory } = path;
    const namers = this.written.get(name);
    const isWritten = namers !== undefined;
    const isOwn = place !== undefined && (namers?.size ?? 1) === 1;
    if (during === 'created') return null;
    if (directory !== undefined) {
      if (isWritten && !isOwn && this.isCreated(name)) return null;
      if (directory.unlisted === true) return this.isCreated(name) ? null : 'unlisted';
      // The writer may be an item that no run names any more, which `--rerun all` does not repeat.
      const isWrittenSince = round <= (this.writtenInRound.get(name) ?? -1);
      // The files that have changed in the directory of an item have entries of their own.
      if (isWrittenSince && !isOwn) return differs || place === undefined ? 'doubted' : null;
      return differs ? 'edited' : null;
    }
    const isNew = path.file === undefined && during === undefined;
    if ((isWritten || isNew) && this.isCreated(name)) return null;
    if (during === undefined) return !differs ? null : this.asLeft.has(name) ? 'doubted' : 'edited';
    if (isOwn && this.placesLeftAlone.has(place)) return 'edited';
    // The attempt that has created it may have been killed, and so has no record.
    if (isOwn && (this.createdPlaces.has(place) || isWithin(this.createdMembers, place)))
      return null;
    if (!this.asLeft.has(name)) return 'edited';
    return path.isOfEarlierRelease === true ? null : 'doubted';
  }

  /** The names of these missing paths, except output and what lies below another of them. */
  inputsAmong(gone: readonly ComparedPath[]): string[] {
    const names = gone.map(({ name }) => name).filter((name) => !this.isCreated(name));
    return names.filter((name) => !names.some((other) => name.startsWith(`${other}/`)));
  }

  private isCreated(name: string): boolean {
    return isWithin(this.created, name);
  }
}

/**
 * If two entries of `run` have one name, the later counts. A program that only one side has does
 * not count as edited, because the command may have written it or a release may not have found it.
 * Neither does one that is gone. The exception is a setup that is no longer given.
 */
export const editedPrograms = (run: readonly Program[], present: readonly Program[]): string[] => {
  const digests = new Map(run.map(({ name, sha256 }) => [name, sha256]));
  const lacksSetup =
    digests.has(SETUP_PROGRAM) && !present.some(({ name }) => name === SETUP_PROGRAM);
  return present
    .filter(({ name, sha256 }) => ![digests.get(name) ?? sha256, ABSENT_PROGRAM].includes(sha256))
    .map(({ name }) => name)
    .concat(lacksSetup ? [SETUP_PROGRAM] : []);
};

/** Undefined if the round decides. */
export const editedFor = (
  verdicts: Verdicts | undefined,
  item: string,
  { grants }: Pick<ItemState, 'grants'>,
): readonly string[] | undefined => {
  const verdict = verdicts?.get(item);
  return verdict?.token === grants ? verdict.edited : undefined;
};
