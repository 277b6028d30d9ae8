/**
 * Caches the sync state and digests of an attempt's files, so that each file is synced and read
 * only once.
 *
 * `sync` drops a cache entry if the file has changed. The cache is in memory only, so a master that
 * takes over the attempt reads the files again.
 *
 * If a process outlives its command, some of its writes can go undetected:
 * - writes from another host that this client's cache hides
 * - same-size writes within one tick of the file system's clock
 * - same-size writes through a memory map on tmpfs
 */
import type {
  Attributes,
  ContentFacts,
  ContentRefusal,
  FilePath,
  OutputFiles,
  SyncedFile,
} from '../../base/ports/output-files.ts';
import { isFlockstepError, type FlockstepError } from '../../base/errors/errors.ts';
import { isFaultInjected } from '../../base/errors/fault-points.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';

const ANY_SIZE = Number.MAX_SAFE_INTEGER;
/**
 * The maximum number of concurrent fsyncs for one attempt. They share a queue with those of other
 * attempts, which an attempt with many files would otherwise hold up.
 */
const SYNCS_AT_ONCE = 32;

/**
 * Converts a path to a map key. Latin-1 preserves every byte, even if the name is not valid UTF-8.
 */
const keyOf = (path: FilePath): string => Buffer.from(path).toString('latin1');

interface HashedFile {
  readonly content: ContentFacts | ContentRefusal;
  readonly attributes: Attributes | undefined;
}

export class HashedFiles {
  private readonly files: OutputFiles;
  private readonly synced = new Map<string, SyncedFile & { readonly path: FilePath }>();
  /**
   * Failed syncs are remembered and rethrown, because a second fsync may report success without
   * writing anything.
   */
  private readonly failedSyncs = new Map<string, FlockstepError>();

  constructor(files: OutputFiles) {
    this.files = files;
  }

  get paths(): FilePath[] {
    return Array.from(this.synced.values(), ({ path }) => path);
  }

  /** Syncs the files that are new or have changed, and returns the errors. */
  async sync(paths: readonly FilePath[]): Promise<unknown[]> {
    if (isFaultInjected('no-stage-sync')) return [];
    const errors: unknown[] = [];
    await forEachConcurrently(paths, SYNCS_AT_ONCE, (path) =>
      this.syncOne(path).catch((error: unknown) => void errors.push(error)),
    );
    return errors;
  }

  /** Returns the digest of the file's content as of the last `sync` or later. */
  async hash(path: FilePath): Promise<HashedFile> {
    const key = keyOf(path);
    const file = this.synced.get(key);
    if (file?.content !== undefined) return { content: file.content, attributes: file.attributes };
    let attributes: Attributes | undefined;
    const content = await this.files.hash(path, ANY_SIZE, 0, (seen) => (attributes = seen));
    if (file !== undefined && content.kind === 'content')
      this.synced.set(key, { ...file, content, attributes });
    return { content, attributes };
  }

  private async syncOne(path: FilePath): Promise<void> {
    const key = keyOf(path);
    const failure = this.failedSyncs.get(key);
    if (failure !== undefined) throw failure;
    const known = this.synced.get(key);
    if (known !== undefined && known.version === (await this.files.versionOf(path))) return;
    this.synced.delete(key);
    try {
      const file = await this.files.syncFile(path);
      if (file !== null) this.synced.set(key, { path, ...file });
    } catch (error) {
      const isLost = isFlockstepError(error) && error.details.operation === 'sync';
      if (isLost && !isFaultInjected('failed-sync-retried')) this.failedSyncs.set(key, error);
      throw error;
    }
  }
}
