/** Lets code that reads one record after another wait for a file server only once for each batch. */
import { forEachConcurrently } from '../../base/async/concurrency.ts';
import type { SharedDirectory } from '../../base/ports/directory.ts';

type Directory = Pick<SharedDirectory, 'readFresh' | 'prefetcher'>;

/** Bounds the memory of a batch. A larger file is read when it is needed. */
const FILE_BYTES_MAX = 256 * 1024;

export class ReadAhead {
  private readonly directory: Directory;
  private readonly files = new Map<string, Uint8Array>();

  constructor(directory: Directory) {
    this.directory = directory;
  }

  /** Replaces the previous batch. `pathOf` returns null for a value that needs no file. */
  async load<T>(values: Iterable<T>, pathOf: (value: T) => string | null): Promise<void> {
    const prefetcher = this.directory.prefetcher?.() ?? null;
    if (prefetcher === null) return;
    this.files.clear();
    await forEachConcurrently(values, prefetcher.lanes, async (value) => {
      const path = pathOf(value);
      if (path === null) return;
      const bytes = await prefetcher.read(path, FILE_BYTES_MAX);
      if (bytes !== null) this.files.set(path, bytes);
    });
  }

  /** A loaded file is returned only once, so a caller that tries again reaches the server. */
  readFresh(path: string, maxBytes: number): Uint8Array | null {
    const bytes = this.files.get(path);
    this.files.delete(path);
    return bytes !== undefined && bytes.length <= maxBytes
      ? bytes
      : this.directory.readFresh(path, maxBytes);
  }
}
