/**
 * Manages one master's input roots: the input directories, and the directories that listed paths
 * are relative to. It records them in the job, and maps between paths on this host and origins, the
 * mount-independent identities of files (origins.ts).
 */
import { invariant } from '../../../base/errors/assert.ts';
import type { EnteredJob } from '../../../base/ports/inputs.ts';
import type { SourceCatalog } from '../../../base/ports/sources.ts';
import { decodeFileName } from '../../fs/file-names.ts';
import { abbreviateName } from './entry.ts';
import { matchRoots, type RootMatch, type NamedDirectory } from './matching.ts';
import { joinPath, resolvePath, type PlacedRoot } from './origins.ts';
import { SerialQueue } from '../../../base/async/queues.ts';
import { BoundedMap } from '../../../base/async/bounded-map.ts';
import { realPathOf } from '../../fs/paths.ts';

export interface RootsOptions {
  readonly catalog: SourceCatalog;
  readonly output: string;
  /** The input directories as the user spelled them. */
  readonly directories: readonly string[];
  readonly remark: (text: string) => void;
  /**
   * True if `flockstep add` is adding the directories to a job. Normally, if a recorded root is
   * missing, a new directory may be assumed to be that root after a move. This flag disables the
   * assumption, because the root may still exist on the masters' hosts.
   */
  readonly isAddition?: boolean;
}

/** Bounds the cache of resolved directory paths. */
const REAL_PATHS_MAX = 65_536;

const textOf = (path: string | Buffer): string =>
  typeof path === 'string' ? path : decodeFileName(path).text;

export class InputRoots {
  /** Holds default values until the master has joined the job. */
  job: EnteredJob = { selection: 0, byName: false };
  private readonly options: RootsOptions;
  private readonly bases = new Set<string>();
  private readonly realPaths = new BoundedMap<string>(REAL_PATHS_MAX);
  private readonly updates = new SerialQueue();
  private match: RootMatch | null = null;
  private latestUpdate: Promise<void> | null = null;

  constructor(options: RootsOptions) {
    this.options = options;
  }

  /** Resolves when the input directories are recorded as roots of the job. */
  ready(): Promise<void> {
    return this.latestUpdate ?? this.update();
  }

  /** Records as roots the directories that a list's paths are relative to. */
  addBases(paths: readonly string[]): Promise<void> {
    const { size } = this.bases;
    for (const path of paths) this.bases.add(path);
    return this.bases.size === size ? this.ready() : this.update();
  }

  /**
   * Returns the origin of a file found by walking an input directory. `name` needs no link
   * resolution, because a walk does not follow links to directories.
   */
  originBelow(directory: string, name: string): string {
    const origin =
      this.match?.origins.originOf(joinPath(this.cachedRealPath(directory), name)) ?? null;
    invariant(origin !== null, 'an input directory is a root before it is listed');
    return origin;
  }

  /**
   * Returns null if the path is not under any root. A symbolic link to a file has its own origin,
   * distinct from its target's.
   */
  originOf(path: string | Buffer): string | null {
    const absolute = resolvePath(textOf(path));
    const start = absolute.lastIndexOf('/') + 1;
    const directory = this.cachedRealPath(absolute.slice(0, Math.max(1, start - 1)));
    return this.match?.origins.originOf(joinPath(directory, absolute.slice(start))) ?? null;
  }

  /**
   * Finds the path of an origin on this host. Returns 'gone' if its root does not exist here, and
   * 'unknown' if the root's record is not visible here yet.
   */
  async locate(origin: string): Promise<PlacedRoot | 'gone' | 'unknown'> {
    const isRecorded = (): boolean =>
      this.match?.roots.some((root) => origin.startsWith(`${root.origin}/`)) === true;
    await this.ready();
    // Another master may have joined and added a root since the record was read.
    if (!isRecorded()) await this.update();
    return this.match?.origins.locate(origin) ?? (isRecorded() ? 'gone' : 'unknown');
  }

  /** Updates are serialized, so that the last one includes every directory registered so far. */
  private update(): Promise<void> {
    const next = this.updates.run(() => this.record());
    this.latestUpdate = next;
    const forget = (): void => {
      if (this.latestUpdate === next) this.latestUpdate = null;
    };
    // The caller gets the error, and the next caller tries again.
    next.catch(forget);
    return next;
  }

  private async record(): Promise<void> {
    const { catalog, output, directories, remark } = this.options;
    const named = [
      ...directories.map((path): NamedDirectory => ({
        kind: 'directory',
        path: this.cachedRealPath(path),
      })),
      ...[...this.bases].map((path): NamedDirectory => ({
        kind: 'base',
        path: this.cachedRealPath(path),
      })),
    ];
    const { isAddition = false } = this.options;
    const context = {
      output: this.cachedRealPath(output),
      selection: this.job.selection,
      isAddition,
    };
    // The catalog may call the function more than once. The last match is the one that counts.
    const tried: RootMatch[] = [];
    await catalog.update((known) => {
      const match = matchRoots(known.roots, named, context);
      tried.push(match);
      return match.roots === known.roots ? known : { ...known, roots: match.roots };
    });
    this.match = tried.at(-1) ?? null;
    for (const { from, to } of this.job.byName ? [] : (this.match?.moves ?? []))
      remark(
        `${abbreviateName(from)} no longer exists; assuming that it moved to ` +
          `${abbreviateName(to)}, so files with the same name and content will not run again`,
      );
  }

  private cachedRealPath(directory: string): string {
    return this.realPaths.getOrCompute(directory, () => realPathOf(directory));
  }
}
