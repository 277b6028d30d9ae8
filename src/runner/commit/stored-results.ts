/** Reads results published by any master, even if this host has cached them as nonexistent. */
import type { OutputFiles } from '../../base/ports/output-files.ts';
import type { OutputFile, StoredResults } from '../../base/ports/results.ts';
import { contentDigest } from '../../base/records/content.ts';
import { outputLayout } from '../../base/records/output-layout.ts';
import { openResult, RESULT_BYTES_MAX, type Result } from '../../base/records/result.ts';

export class StoredResultFiles implements StoredResults {
  readonly #files: OutputFiles;
  readonly #epoch: string;

  constructor(files: OutputFiles, epoch: string) {
    this.#files = files;
    this.#epoch = epoch;
  }

  result(item: string, recordSha256: string): Promise<Result | null> {
    return this.#readRecord(outputLayout.result(item), (_, bytes) => {
      return contentDigest(bytes) === recordSha256;
    });
  }

  failure(item: string, token: number): Promise<Result | null> {
    return this.#readRecord(
      outputLayout.failure(item),
      (record) => record.epoch === this.#epoch && record.token === token,
    );
  }

  /** Returns the stored file's path on this host, or null if it is missing or damaged. */
  pathOf({ sha256, bytes }: OutputFile): Promise<string | null> {
    const path = outputLayout.file(sha256);
    return this.#readPastNegativeCache(path, async () => {
      const found = await this.#files.hash(path, bytes);
      const isWhole = found.kind === 'content' && found.sha256 === sha256;
      return isWhole ? this.#files.hostPath(path) : null;
    });
  }

  #readRecord(
    path: string,
    isWanted: (record: Result, bytes: Uint8Array) => boolean,
  ): Promise<Result | null> {
    return this.#readPastNegativeCache(path, async () => {
      await this.#files.turn();
      const bytes = await this.#files.read(path, RESULT_BYTES_MAX);
      if (bytes === null) return null;
      const opened = openResult(bytes);
      return opened.ok && isWanted(opened.value, bytes) ? opened.value : null;
    });
  }

  /**
   * Calls `read`. On a miss, lists each directory along the path to invalidate negative cache
   * entries, and tries again. It starts at the top because a directory may itself be cached as
   * nonexistent.
   */
  async #readPastNegativeCache<T>(path: string, read: () => Promise<T | null>): Promise<T | null> {
    const found = await read();
    if (found !== null) return found;
    const names = path.split('/');
    for (const [depth, name] of names.entries())
      if (!(await this.#files.list(names.slice(0, depth).join('/'))).includes(name)) return null;
    return read();
  }
}
