/**
 * Prefetches files and directory listings concurrently, in batches. Code that reads records one at
 * a time then waits for the file server once per batch instead of once per file.
 */
import { forEachConcurrently } from '../../base/async/concurrency.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { batchesOf } from '../../base/records/collections.ts';

type Directory = Pick<SharedDirectory, 'readFresh' | 'listFresh' | 'prefetcher'>;

export const DIRECTORIES_PER_BATCH = 64;
export const FILES_PER_BATCH = 256;
/** Size limits for prefetching. Files that exceed them are read on demand instead. */
const BATCH_BYTES_MAX = 32 * 1024 * 1024;
const FILE_BYTES_MAX = 256 * 1024;

export class ReadAhead {
  private readonly directory: Directory;
  private readonly files = new Map<string, Uint8Array>();
  private readonly listings = new Map<string, string[]>();

  constructor(directory: Directory) {
    this.directory = directory;
  }

  /**
   * Prefetches a batch of files, discarding the previous batch. `pathOf` returns a value's file
   * path, or null to skip that value.
   */
  async load<T>(values: Iterable<T>, pathOf: (value: T) => string | null): Promise<void> {
    const prefetcher = this.directory.prefetcher?.() ?? null;
    if (prefetcher === null) return;
    this.files.clear();
    let totalBytes = 0;
    await forEachConcurrently(values, prefetcher.lanes, async (value) => {
      const path = pathOf(value);
      if (path === null || totalBytes >= BATCH_BYTES_MAX) return;
      const bytes = await prefetcher.read(path, FILE_BYTES_MAX);
      totalBytes += bytes?.length ?? 0;
      if (bytes !== null) this.files.set(path, bytes);
    });
  }

  async loadListings(subdirectories: readonly string[]): Promise<void> {
    const prefetcher = this.directory.prefetcher?.() ?? null;
    if (prefetcher === null) return;
    await forEachConcurrently(subdirectories, prefetcher.lanes, async (subdirectory) => {
      const names = await prefetcher.list(subdirectory);
      if (names !== null) this.listings.set(subdirectory, names);
    });
  }

  /**
   * Yields the paths in these directories, in order and in batches. Before each batch is yielded,
   * the files in it that satisfy `isWanted` are prefetched.
   */
  async *pathsIn(
    subdirectories: readonly string[],
    isWanted: (path: string) => boolean,
  ): AsyncGenerator<string[]> {
    for (const listed of batchesOf(subdirectories, DIRECTORIES_PER_BATCH)) {
      await this.loadListings(listed);
      for (const paths of batchesOf(this.listEach(listed), FILES_PER_BATCH)) {
        await this.load(paths, (path) => (isWanted(path) ? path : null));
        yield paths;
      }
    }
  }

  private *listEach(subdirectories: readonly string[]): Generator<string> {
    for (const subdirectory of subdirectories)
      for (const name of this.listFresh(subdirectory) ?? []) yield `${subdirectory}/${name}`;
  }

  /** A prefetched listing is used only once, so a retry gets a fresh one from the server. */
  listFresh(subdirectory: string): string[] | null {
    const names = this.listings.get(subdirectory);
    this.listings.delete(subdirectory);
    return names ?? this.directory.listFresh(subdirectory);
  }

  /** A prefetched file is used only once, so a retry gets fresh data from the server. */
  readFresh(path: string, maxBytes: number): Uint8Array | null {
    const bytes = this.files.get(path);
    this.files.delete(path);
    return bytes !== undefined && bytes.length <= maxBytes
      ? bytes
      : this.directory.readFresh(path, maxBytes);
  }
}
