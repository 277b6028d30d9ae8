/** Finds the files that a wildcard pattern matches (runner/template/wildcards.ts). */
import type { BigIntStats } from 'node:fs';
import { BoundedMap } from '../../../base/async/bounded-map.ts';
import { DIRECTORY_NAMES_MAX } from '../../../base/records/limits.ts';
import { bytesOfText } from '../../../base/strings/bytes.ts';
import { componentMatcher, hasWildcard } from '../../../runner/template/wildcards.ts';
import { examineEach, listEntryNames } from '../../fs/listing.ts';
import {
  filesExcept,
  isBackupCopy,
  isIgnoredName,
  isPublicDirectory,
  marksJob,
  NAMES_REMEMBERED,
  readPathState,
} from './path-states.ts';
import { type StatusOf } from '../../fs/file-stamp.ts';
import { unlessUnreachable } from '../../fs/presence.ts';

/**
 * The regular files that match, or are below a directory that does, by path. Null if a directory
 * has too many entries.
 */
export type Matches = ReadonlyMap<string, BigIntStats> | null;

interface ReaderOptions {
  /** Resolves a recorded path to a path on this host. */
  readonly pathOf?: (name: string) => string;
  /** Whether to search a directory however many entries it has. */
  readonly searchesLarge?: boolean;
}

/** Caches what it reads until `expire` is called. */
export class MatchReader {
  private readonly statusOf: StatusOf;
  private readonly pathOf: (name: string) => string;
  private readonly namesMax: number;
  private matches = new BoundedMap<Promise<Matches>>(NAMES_REMEMBERED);
  private listings = new BoundedMap<Promise<string[] | null>>(NAMES_REMEMBERED);
  /** These are never listed again. They may grow with every command, which would be quadratic. */
  private readonly largeDirectories = new BoundedMap<true>(NAMES_REMEMBERED);

  constructor(statusOf: StatusOf, { pathOf = (name) => name, searchesLarge }: ReaderOptions = {}) {
    this.statusOf = statusOf;
    this.pathOf = pathOf;
    this.namesMax = searchesLarge === true ? Infinity : DIRECTORY_NAMES_MAX;
  }

  expire(): void {
    this.matches = new BoundedMap(NAMES_REMEMBERED);
    this.listings = new BoundedMap(NAMES_REMEMBERED);
  }

  /** Throws E_STORE after an I/O error. */
  read(pattern: string): Promise<Matches> {
    return this.matches.getOrCompute(pattern, async () => {
      const paths = await this.expand(pattern);
      return paths && this.filesAt(paths);
    });
  }

  /** Lists the paths that match, or returns null if there are too many. Some may not exist. */
  async expand(pattern: string, pathsMax = DIRECTORY_NAMES_MAX): Promise<string[] | null> {
    // Each path ends with a slash, except for the empty one that stands for the working directory.
    let paths = [''];
    for (const component of pattern.split('/')) {
      if (!hasWildcard(component)) {
        paths = paths.map((path) => `${path}${component}/`);
        continue;
      }
      const fits = componentMatcher(component);
      const found: string[] = [];
      for (const path of paths) {
        const names = await this.listings.getOrCompute(path, () => this.list(path));
        if (names === null) return null;
        for (const name of names) if (fits(name)) found.push(`${path}${name}/`);
        if (found.length > pathsMax) return null;
      }
      paths = found;
    }
    return paths.map((path) => path.slice(0, -1));
  }

  /** A job's directory and a public one, such as /tmp, count as empty. */
  private async list(directory: string): Promise<string[] | null> {
    if (this.largeDirectories.has(directory)) return null;
    const path = this.pathOf(directory || '.');
    const status = await this.statusOf(bytesOfText(path));
    if (status?.isDirectory() !== true || isPublicDirectory(status)) return [];
    const names = (await unlessUnreachable(path, () => listEntryNames(path))) ?? [];
    if (names.some(marksJob)) return [];
    if (names.length <= this.namesMax) return names.filter((name) => !isIgnoredName(name));
    this.largeDirectories.set(directory, true);
    return null;
  }

  private async filesAt(paths: readonly string[]): Promise<Matches> {
    const files = new Map<string, BigIntStats>();
    let isTooLarge = false;
    const addFilesAt = async (path: string): Promise<void> => {
      const state = isTooLarge ? null : await readPathState(this.pathOf(path), this.statusOf);
      if (state?.status.isFile() === true) files.set(path, state.status);
      for (const [below, status] of state?.listing ? filesExcept(state.listing, []) : [])
        files.set(`${path}/${below}`, status);
      isTooLarge ||= state?.listing === null || files.size > DIRECTORY_NAMES_MAX;
    };
    await examineEach(paths, addFilesAt);
    return isTooLarge ? null : new Map([...files].filter(([path]) => !isBackupCopy(path)));
  }
}
