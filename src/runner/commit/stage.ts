/**
 * Manages stages. A stage is an attempt's private directory, which holds its {out} directory, its
 * long output streams, and its result record if that is too large for the ledger.
 *
 * Guarantee: `seal` passes on only files that are synced and match the digests in the record.
 * Directory entries in a stage are not durable, except for a record written by `keepRecord`.
 */
import { storeErrnoOf, isProgrammingError } from '../../base/errors/errors.ts';
import { isServerErrno } from '../../base/errors/file-failure.ts';
import type { SpooledStreams } from '../../base/ports/results.ts';
import type { ContentFacts, FilePath, OutputFiles } from '../../base/ports/output-files.ts';
import {
  failedStreamName,
  markerFileIn,
  parseStageName,
  type StageLayout,
} from '../../base/records/output-layout.ts';
import { earlierStagePaths, stageLayouts } from '../../base/records/legacy/stages.ts';
import { stagedFilesOf, type Result } from '../../base/records/result.ts';
import { Directories } from './directories.ts';
import { HashedFiles } from './hashed-files.ts';
import type { StagedAttempt } from './inventory.ts';
import {
  changedOutput,
  isChangedOutput,
  isFailedSync,
  lostOutput,
  lostOutputErrno,
} from './stage-errors.ts';
import { baseName, parentOf } from '../../base/strings/paths.ts';
import { Batcher, limitTo } from '../../base/async/queues.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';
import { groupBy } from '../../base/records/collections.ts';

/**
 * How many times to try creating a stage if another process keeps removing it or its parent
 * directories.
 */
const CREATE_TRIES_MAX = 5;
const REMOVALS_AT_ONCE = 16;

const CHANGED_FILE_ERRNOS: ReadonlySet<string> = new Set(['EINVAL', 'ENXIO', 'EACCES', 'ENOENT']);

interface StagedFile {
  readonly path: FilePath;
  readonly sha256: string;
  readonly bytes: number;
}

/** In-memory state for a stage, held until the stage is discarded. */
interface StageState {
  readonly hashed: HashedFiles;
  /** The paths that flockstep created in the stage for the command. */
  readonly made: string[];
  /** This master has stored the staged files in `files/`. */
  isSealed: boolean;
  /** A published record references the stage's long output streams, if there are any. */
  isPublished: boolean;
}

/**
 * Saves an output stream before its stage is removed. `path` is a path on this host, and may not
 * exist.
 */
export type StreamSaver = (path: string, name: string) => Promise<void>;

/**
 * Ignores a permanent error in removing a file, leaving the file to `gc`. Transient errors are
 * rethrown, to be retried.
 */
const ignorePermanentError = (error: unknown): void => {
  const errno = storeErrnoOf(error);
  if (errno === null || isServerErrno(errno)) throw error;
};

export class StagingArea {
  readonly #files: OutputFiles;
  readonly #directories: Directories;
  readonly #layout: StageLayout;
  readonly #known = new Map<string, StageState>();
  /** Lets concurrent operations on different stages share one listing of their parent directory. */
  readonly #listings = new Batcher<void, string[]>((directory) => this.#files.list(directory));
  readonly #withRemovalSlot = limitTo(REMOVALS_AT_ONCE);

  constructor(files: OutputFiles, layout: StageLayout) {
    this.#layout = layout;
    this.#files = files;
    this.#directories = new Directories(files);
  }

  /** Creates an empty {out} directory and returns its path on this host. */
  async create(item: string, token: number): Promise<string> {
    const attempt = this.#layout.attempt(item, token);
    const out = this.#layout.out(item, token);
    await this.#withParentDirectory(attempt, async () => {
      await this.#files.makeEmptyDirectory(attempt);
      await this.#files.touch(markerFileIn(attempt));
      await this.#files.makeDirectory(out);
    });
    this.#stateOf(item, token).made.push(markerFileIn(attempt), out);
    return this.#files.hostPath(out);
  }

  /**
   * Returns the path, on this host, at which a pipeline step will create the attempt's input
   * directory, and registers it for removal with the stage.
   */
  input(item: string, token: number): string {
    const path = this.#layout.input(item, token);
    this.#stateOf(item, token).made.push(path);
    return this.#files.hostPath(path);
  }

  /** Registers paths that flockstep created in the stage. `names` are relative to the stage. */
  noteMade(item: string, token: number, names: readonly string[]): void {
    const { made } = this.#stateOf(item, token);
    for (const name of names) made.push(`${this.#layout.attempt(item, token)}/${name}`);
  }

  /** Returns what `takeInventory` (inventory.ts) needs to list and hash the stage's files. */
  partsOf(item: string, token: number): Pick<StagedAttempt, 'out' | 'hashed' | 'makeLinks'> {
    const { hashed } = this.#stateOf(item, token);
    const links = this.#layout.links(item, token);
    let making: Promise<void> | undefined;
    const makeLinks = async (): Promise<string> => {
      await (making ??= this.#withAttemptDirectory(item, token, () =>
        this.#files.makeDirectory(links),
      ));
      return links;
    };
    return { out: this.#layout.out(item, token), hashed, makeLinks };
  }

  noteSealed(item: string, token: number): void {
    this.#stateOf(item, token).isSealed = true;
  }

  notePublished(item: string, token: number): void {
    // Do not use `#stateOf`, which would add an entry to `#known`. For an attempt without a stage,
    // `discard` is never called, so that entry would leak.
    const known = this.#known.get(this.#layout.attempt(item, token));
    if (known !== undefined) known.isPublished = true;
  }

  #stateOf(item: string, token: number): StageState {
    const attempt = this.#layout.attempt(item, token);
    const known = this.#known.get(attempt) ?? {
      hashed: new HashedFiles(this.#files),
      made: [],
      isSealed: false,
      isPublished: false,
    };
    this.#known.set(attempt, known);
    return known;
  }

  /**
   * Returns false if the stage has been removed since its creation, even if it was then recreated.
   *
   * This checks a marker file rather than the inode number, which a new directory may reuse and
   * FUSE may change. The marker is next to {out}, because a command may replace {out} itself. One
   * marker for all attempts would not be enough: a slow `rm -r` could delete an attempt's files
   * long before it deleted that marker.
   */
  isIntact(item: string, token: number): Promise<boolean> {
    return this.#files.stillExists(markerFileIn(this.#layout.attempt(item, token)));
  }

  /**
   * Ensures that the parent of `attempt` exists, then runs `step`. Retries if a user or `gc`
   * removes the parent.
   */
  async #withParentDirectory(attempt: string, step: () => Promise<void>): Promise<void> {
    for (let creations = 1; ; creations++)
      try {
        await this.#directories.make(parentOf(attempt));
        return await step();
      } catch (error) {
        if (storeErrnoOf(error) !== 'ENOENT' || creations === CREATE_TRIES_MAX) throw error;
        this.#directories.forget();
      }
  }

  /** Ensures that the attempt's directory exists, then runs `step`. */
  #withAttemptDirectory(item: string, token: number, step: () => Promise<void>): Promise<void> {
    const attempt = this.#layout.attempt(item, token);
    return this.#withParentDirectory(attempt, async () => {
      await this.#files.makeDirectory(attempt);
      await step();
    });
  }

  /** Durably moves a stage from the location used by an earlier release to the current one. */
  async upgrade(item: string, token: number): Promise<void> {
    const attempt = this.#layout.attempt(item, token);
    const earlier = earlierStagePaths(this.#layout.owner, item, token);
    // The earlier layouts use the same parent directory, so these concurrent calls share one
    // listing.
    const listings = await Promise.all(earlier.map((path) => this.#listings.add(parentOf(path))));
    const old = earlier.find((path, index) => listings[index]?.includes(baseName(path)));
    if (old === undefined) return;
    const siblings = await this.#listings.add(parentOf(attempt));
    if (siblings.includes(baseName(attempt))) return;
    // The stage may hold the only copy of a result, so its new parent must be durable first.
    // Another master may have recreated that directory since this one synced it.
    this.#directories.forget();
    await this.#directories.make(parentOf(attempt));
    await this.#directories.sync();
    await this.#files.move(old, attempt);
    await this.#files.syncDirectory(parentOf(attempt));
  }

  /** Syncs and hashes the long output streams. A stream without a readable file yields null. */
  async spooled(item: string, token: number): Promise<SpooledStreams> {
    const { hashed } = this.#stateOf(item, token);
    const digestOf = async (stream: 'stdout' | 'stderr'): Promise<SpooledStreams['stdout']> => {
      const path = this.#layout.stream(item, token, stream);
      // Sync errors are ignored here, because `seal` reports them.
      await hashed.sync([path]);
      const { content } = await hashed.hash(path);
      return content.kind === 'content' ? { sha256: content.sha256, bytes: content.bytes } : null;
    };
    return { stdout: await digestOf('stdout'), stderr: await digestOf('stderr') };
  }

  /** Syncs and verifies the files that a result references, and passes each to `store`. */
  async seal(
    result: Result,
    store: (file: StagedFile, known: ContentFacts) => Promise<void>,
  ): Promise<void> {
    const known = this.#stateOf(result.item, result.token);
    const sealFile = async (file: StagedFile): Promise<void> => {
      try {
        // If fsync fails, report the output as lost. Retrying with a copy would be unsafe: the
        // kernel may have dropped the unwritten pages before the file was hashed, so even a
        // matching digest proves nothing.
        const [error] = await known.hashed.sync([file.path]);
        if (error !== undefined) throw isFailedSync(error) ? lostOutput(error) : error;
        // Verify after the sync, so that the durable bytes are known to match the record.
        await store(file, await this.#verify(file, known.hashed));
      } catch (error) {
        // These errors also occur if the file was removed, made unreadable, or replaced by a pipe
        // or socket. In that case, report changed output rather than a disk error.
        const errno = lostOutputErrno(error) ?? storeErrnoOf(error);
        if (errno !== null && CHANGED_FILE_ERRNOS.has(errno))
          await this.#verify(file, new HashedFiles(this.#files)).catch((verifyError: unknown) => {
            if (isChangedOutput(verifyError) || isProgrammingError(verifyError)) throw verifyError;
          });
        throw error;
      }
    };
    // Files with equal content are stored once, with the attributes of the first. Process each such
    // group in order, and different groups concurrently.
    const contents = groupBy(stagedFilesOf(result), ({ sha256 }) => sha256);
    await forEachConcurrently(contents.values(), this.#files.lanes?.() ?? 1, async (files) => {
      for (const file of files) await sealFile(file);
    });
    known.isSealed = true;
  }

  /**
   * The staged files of a result that may still need storing. Empty if this master has already
   * sealed the stage.
   */
  unsealedOf(result: Result): StagedFile[] {
    return this.#stateOf(result.item, result.token).isSealed ? [] : stagedFilesOf(result);
  }

  /** Durably stages a record that the ledger does not hold. */
  async keepRecord(item: string, token: number, record: Uint8Array): Promise<void> {
    const attempt = this.#layout.attempt(item, token);
    const sealed = this.#layout.sealed(item, token);
    await this.#withAttemptDirectory(item, token, async () => {
      await this.#files.replace(await this.#files.writeTemporary(attempt, record), sealed);
    });
    this.#directories.noteName(sealed);
    this.#directories.noteName(attempt);
    await this.#directories.sync();
  }

  async #verify({ path, sha256 }: StagedFile, hashed: HashedFiles): Promise<ContentFacts> {
    const { content } = await hashed.hash(path);
    if (content.kind === 'content' && content.sha256 === sha256) return content;
    throw changedOutput(this.#files.hostPath(String(path)));
  }

  /**
   * Removes the stages of this attempt and all earlier attempts of the item. Tokens only increase,
   * so the masters of earlier attempts are dead or can no longer commit. Anything that cannot be
   * removed, such as an NFS `.nfsXXXX` file or another user's file, is left to `gc`.
   */
  async discard(item: string, token: number, saveStream?: StreamSaver): Promise<void> {
    const attempt = this.#layout.attempt(item, token);
    const { made, hashed, isPublished } = this.#stateOf(item, token);
    const remove = async (stage: string): Promise<void> => {
      if (saveStream !== undefined && !(stage === attempt && isPublished))
        await this.#keepStreams(stage, saveStream);
      await this.#files.removeTree(stage, stage === attempt ? [...made, ...hashed.paths] : []);
    };
    // The first attempt has no predecessors, so if this master created its stage, there is no need
    // to list the parent directory.
    const isOnlyStage = token === 1 && made.length > 0;
    for (const stage of isOnlyStage ? [attempt] : await this.#stagesUpTo(item, token))
      await this.#withRemovalSlot(() => remove(stage)).catch(ignorePermanentError);
    this.#known.delete(attempt);
  }

  async #keepStreams(stage: string, saveStream: StreamSaver): Promise<void> {
    const name = parseStageName(baseName(stage));
    if (name === null || !(await this.#files.isDirectory(stage))) return;
    for (const stream of ['stdout', 'stderr'] as const)
      await saveStream(
        this.#files.hostPath(`${stage}/${stream}`),
        failedStreamName(name.item, name.token, stream),
      );
  }

  async #stagesUpTo(item: string, token: number): Promise<string[]> {
    const { owner } = this.#layout;
    const shouldRemove = (name: string): boolean => {
      const other = name.startsWith(item) ? parseStageName(name) : null;
      // `owner` identifies the job. It is empty in the names of stages from earlier releases.
      return other !== null && other.token <= token && [owner, ''].includes(other.owner);
    };
    const layouts = stageLayouts(owner).toReversed();
    const stages: string[] = [];
    for (const parentDirectory of new Set(
      layouts.map((layout) => parentOf(layout.attempt(item, token))),
    ))
      for (const name of (await this.#listings.add(parentDirectory)).filter(shouldRemove))
        stages.push(`${parentDirectory}/${name}`);
    return stages;
  }
}
