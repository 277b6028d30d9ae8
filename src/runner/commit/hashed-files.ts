/**
 * Remembers which files of one attempt are synced, and their digests, so that its master syncs and
 * reads each file once.
 *
 * Both count only while the file has the version that it had before. Nothing is stored, so a master
 * that finishes the attempt of another reads the files again. Not noticed, of a process that outlives
 * its command: a write from another host that this client's cache hides, and one that keeps the size
 * within one tick of the file system's clock or through a memory map on tmpfs.
 */
import type {
  Attributes,
  ContentFacts,
  ContentRefusal,
  FilePath,
  OutputFiles,
} from '../../base/ports/output-files.ts';
import { isFlockstepError, type FlockstepError } from '../../base/errors/errors.ts';
import { isFaultInjected } from '../../base/errors/fault-points.ts';

const ANY_SIZE = Number.MAX_SAFE_INTEGER;
/** Syncs are served in order, so the results of other workers wait for at most this many. */
const SYNCS_AT_ONCE = 32;

/** Calls `sync` on every path, and returns the errors. */
const syncEach = async (
  paths: readonly FilePath[],
  sync: (path: FilePath) => Promise<void>,
): Promise<unknown[]> => {
  const errors: unknown[] = [];
  for (let at = 0; at < paths.length; at += SYNCS_AT_ONCE)
    for (const outcome of await Promise.allSettled(paths.slice(at, at + SYNCS_AT_ONCE).map(sync)))
      if (outcome.status === 'rejected') errors.push(outcome.reason);
  return errors;
};

/** Latin-1 keeps every byte of a name. */
const keyOf = (path: FilePath): string => Buffer.from(path).toString('latin1');

interface FileVersion {
  readonly path: FilePath;
  readonly version: string | null;
  isSynced: boolean;
  content: ContentFacts | null;
  /** Set if the sync has read the file too. */
  attributes?: Attributes;
}

export class HashedFiles {
  private readonly files: OutputFiles;
  private readonly versions = new Map<string, FileVersion>();
  /** A second fsync may report success without writing anything, so each failure is repeated. */
  private readonly failedSyncs = new Map<string, FlockstepError>();

  constructor(files: OutputFiles) {
    this.files = files;
  }

  get paths(): FilePath[] {
    return Array.from(this.versions.values())
      .filter(({ version }) => version !== null)
      .map(({ path }) => path);
  }

  /** Syncs the files that need it, and returns the errors. */
  async sync(paths: readonly FilePath[]): Promise<unknown[]> {
    return isFaultInjected('no-stage-sync') ? [] : syncEach(paths, (path) => this.syncOne(path));
  }

  async hash(
    path: FilePath,
    onAttributes?: (attributes: Attributes) => void,
  ): Promise<ContentFacts | ContentRefusal> {
    const file = await this.current(path);
    if (file.content !== null && file.attributes !== undefined) {
      onAttributes?.(file.attributes);
      return file.content;
    }
    const found = await this.files.hash(path, ANY_SIZE, 0, onAttributes);
    file.content = found.kind === 'content' ? found : null;
    return found;
  }

  /** Null if the file was not hashed, or may have changed since. */
  async contentOf(path: FilePath): Promise<ContentFacts | null> {
    return this.versions.has(keyOf(path)) ? (await this.current(path)).content : null;
  }

  private async syncOne(path: FilePath): Promise<void> {
    const failure = this.failedSyncs.get(keyOf(path));
    if (failure !== undefined) throw failure;
    const file = await this.current(path);
    try {
      if (!file.isSynced)
        await this.files.syncFile(path, (content, attributes) => {
          file.content = content;
          file.attributes = attributes;
        });
      file.isSynced = true;
    } catch (error) {
      const isLost = isFlockstepError(error) && error.details.operation === 'sync';
      if (isLost && !isFaultInjected('failed-sync-retried'))
        this.failedSyncs.set(keyOf(path), error);
      throw error;
    }
  }

  private async current(path: FilePath): Promise<FileVersion> {
    const version = await this.files.versionOf(path);
    const known = this.versions.get(keyOf(path));
    if (version !== null && known?.version === version) return known;
    const file = { path, version, isSynced: false, content: null };
    this.versions.set(keyOf(path), file);
    return file;
  }
}
