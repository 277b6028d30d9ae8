/** Compares the paths that attempts have recorded with the files as they are now. */
import type { BigIntStats } from 'node:fs';
import { resolve } from 'node:path';
import { BoundedMap } from '../../../base/async/bounded-map.ts';
import type { OnDenied, PathComparisonPort } from '../../../base/ports/inputs.ts';
import type { ComparedPath } from '../../../base/records/items/item.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { hasWildcard, patternMatcher } from '../../../runner/template/wildcards.ts';
import { isDenied, throwDenied } from './denied-paths.ts';
import { MatchReader } from './matches.ts';
import { followMoves, type InputPlaces } from './moved-paths.ts';
import {
  fileDiffers,
  filesExcept,
  hasDigests,
  isCheckpoint,
  listingScopeOf,
  NAMES_REMEMBERED,
  readPathState,
  withoutBackups,
  type PathState,
  type StatusListing,
} from './path-states.ts';
import { freshStatusAsync } from '../../fs/file-stamp.ts';

/**
 * Returns the files of a directory that have their own entries in `all`, the recorded paths of one
 * result. The names are relative to the directory.
 *
 * Only a per-item directory, whose path depends on the item, has such entries. Its `place` is the
 * column or command position that the path comes from, and each of its files has the place
 * `PLACE/FILE`. A file that the command names directly is recorded separately, and is not included.
 */
const individualFilesOf = ({ name, place }: ComparedPath, all: readonly ComparedPath[]): string[] =>
  all
    .filter((each) => place !== undefined && each.place?.startsWith(`${place}/`) === true)
    .filter((each) => each.name.startsWith(`${name}/`))
    .map((each) => each.name.slice(name.length + 1));

/**
 * Compares recorded paths with the current files. An instance caches what it finds, so create a new
 * one each time a job is read.
 */
export class PathComparison {
  private readonly pathOf: (name: string) => string;
  private readonly places: InputPlaces | undefined;
  private readonly matches: MatchReader;
  /** A cache, because many items may name the same file. */
  private readonly states = new BoundedMap<Promise<PathState | null>>(NAMES_REMEMBERED);
  /** Caches whether a listing matches a recorded digest, because many results share both. */
  private readonly matchesByListing = new WeakMap<StatusListing, Map<string, boolean>>();

  /** Without `places`, the paths beside an input are not followed when its directory moves. */
  constructor(pathOf: (name: string) => string = (name) => name, places?: InputPlaces) {
    this.pathOf = pathOf;
    this.places = places;
    this.matches = new MatchReader(freshStatusAsync, { pathOf, searchesLarge: true });
  }

  get port(): PathComparisonPort {
    const { places, pathOf } = this;
    return {
      followMoves: places && ((roots, history) => followMoves(roots, history, places, pathOf)),
      differing: this.differing,
      absolute: (name) => resolve(this.pathOf(name)),
    };
  }

  /**
   * Returns the recorded paths that differ from the current files. The result may also include
   * files that have been added to a recorded directory or pattern, as entries without a state.
   */
  readonly differing = async (
    paths: readonly ComparedPath[],
    onDenied: OnDenied = throwDenied,
  ): Promise<ComparedPath[]> => {
    const found: ComparedPath[] = [];
    const listed = new Map<string, BigIntStats | null>();
    for (const path of paths) {
      const { name, during, place, file, directory, isOfEarlierRelease } = path;
      // Skip what cannot be compared: the command's own output, a directory recorded without a
      // listing, and a directory that all items share and that changed while the command ran.
      if (during === 'created' || directory?.unlisted === true) continue;
      if (directory !== undefined && during === 'changed' && place === undefined) continue;
      const isListed = directory === undefined && listed.has(name);
      if (isListed && isCheckpoint(name)) continue;
      const state = isListed ? null : await this.stateOf(path, paths);
      const now = listed.get(name) ?? state?.status;
      if (directory !== undefined && state?.listing !== undefined)
        found.push(...this.compareDirectory(path, state.listing, paths, listed));
      else if (directory !== undefined && state === null && hasWildcard(name))
        found.push(...(await this.compareMatches(path, paths, listed, onDenied)));
      else if (now === undefined) {
        // Deleting a path that the command names causes no rerun, since the rerun could only fail.
        // Deleting a file inside a per-item directory does count as a change.
        if (isListed && during === undefined && file !== undefined) found.push(path);
        else if ((file ?? directory) !== undefined) await this.reportIfDenied(name, onDenied);
      } else if (file !== undefined) {
        const differs = now.isFile() && (await fileDiffers(this.pathOf(name), file, now));
        if (differs || now.isDirectory()) found.push(path);
      } else if (now.isFile() || (now.isDirectory() && isOfEarlierRelease !== true))
        found.push(path);
    }
    return found;
  };

  /** A path in a directory that this user may not search only seems to be deleted. */
  private async reportIfDenied(name: string, onDenied: OnDenied): Promise<void> {
    if (await isDenied(this.pathOf(name))) onDenied(name);
  }

  private stateOf(path: ComparedPath, all: readonly ComparedPath[]): Promise<PathState | null> {
    const { name, directory } = path;
    if (directory === undefined)
      return this.states.getOrCompute(name, () =>
        freshStatusAsync(bytesOfText(this.pathOf(name))).then((status) => status && { status }),
      );
    const outputs = individualFilesOf(
      path,
      all.filter(({ during }) => during === 'created'),
    );
    const { except } = directory;
    const key = [name, JSON.stringify(except ?? []), ...outputs].join('\0');
    return this.states.getOrCompute(key, () =>
      readPathState(this.pathOf(name), freshStatusAsync, listingScopeOf({ outputs, except })),
    );
  }

  /**
   * Compares a directory with its record, and returns the differences. Files that have their own
   * entries are added to `listed`, to be compared separately.
   */
  private compareDirectory(
    path: ComparedPath,
    listing: StatusListing | null,
    all: readonly ComparedPath[],
    listed: Map<string, BigIntStats | null>,
  ): ComparedPath[] {
    if (listing === null) return [path];
    const { name, directory = {} } = path;
    const individualFiles = individualFilesOf(path, all);
    for (const below of individualFiles) listed.set(`${name}/${below}`, listing.get(below) ?? null);
    if (directory.digest !== undefined)
      return this.fitsDigest(listing, directory, individualFiles) ? [] : [path];
    const added = withoutBackups(filesExcept(listing, individualFiles));
    return added.map(([below]) => ({ name: `${name}/${below}` }));
  }

  /** Like `compareDirectory`, for the matches of a pattern (match-entries.ts). */
  private async compareMatches(
    path: ComparedPath,
    all: readonly ComparedPath[],
    listed: Map<string, BigIntStats | null>,
    onDenied: OnDenied,
  ): Promise<ComparedPath[]> {
    const { name, directory = {} } = path;
    const matches = await this.matches.read(name);
    if (matches === null) return [path];
    if (matches.size === 0) {
      await this.reportIfDenied(name, onDenied);
      // If all the matches were deleted, a rerun could only fail.
      return [];
    }
    const fits = patternMatcher(name);
    const files = all.filter((each) => each.directory === undefined && fits(each.name));
    if (directory.digest !== undefined) {
      const written = files.filter(({ during }) => during !== undefined).map((each) => each.name);
      return this.fitsDigest(matches, directory, written) ? [] : [path];
    }
    for (const file of files) listed.set(file.name, matches.get(file.name) ?? null);
    const recorded = new Set(files.map((file) => file.name));
    const added = [...matches.keys()].filter((each) => !recorded.has(each));
    return added.map((each) => ({ name: each, matchOf: name }));
  }

  /** Whether the listing, apart from the files in `others`, has the recorded digests. */
  private fitsDigest(
    listing: StatusListing,
    digests: NonNullable<ComparedPath['directory']>,
    others: readonly string[],
  ): boolean {
    const known = this.matchesByListing.get(listing) ?? new Map<string, boolean>();
    const key = `${digests.digest} ${others.join('\0')}`;
    const isSame = known.get(key) ?? hasDigests(filesExcept(listing, others), digests);
    this.matchesByListing.set(listing, known.set(key, isSame));
    return isSame;
  }
}
