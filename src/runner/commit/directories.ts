/**
 * Creates directories and remembers those whose entries have changed, so that many changes share one
 * fsync of each directory.
 *
 * Guarantee: when `sync` resolves, every change that was noted before the call is durable.
 */
import type { OutputFiles } from '../../base/ports/output-files.ts';
import { Batcher } from '../../base/async/queues.ts';
import { parentOf } from '../../base/strings/paths.ts';

export class Directories {
  readonly #files: OutputFiles;
  readonly #made = new Map<string, Promise<void>>();
  readonly #changed = new Set<string>();
  /**
   * Combines concurrent `sync` calls. A call made during a sync waits for the next one, because the
   * running sync may not include the caller's change.
   */
  readonly #syncs = new Batcher(() => this.#syncChanged());

  constructor(files: OutputFiles) {
    this.#files = files;
  }

  /**
   * Creates a directory, caching the result until `forget` is called. Each component is checked, so
   * symbolic links are never followed.
   */
  make(path: string): Promise<void> {
    const known = this.#made.get(path);
    if (known !== undefined) return known;
    const making = this.#make(path);
    this.#made.set(path, making);
    const forget = (): void => void this.#made.delete(path);
    // This handler only clears the cache entry. The caller still receives the rejection.
    making.catch(forget);
    return making;
  }

  /**
   * Clears the cache, so that directories removed by another process are recreated when next
   * needed.
   */
  forget(): void {
    this.#made.clear();
  }

  async #make(path: string): Promise<void> {
    if (parentOf(path) !== '') await this.make(parentOf(path));
    await this.#files.makeDirectory(path);
    // Noted even if the directory existed, because the process that created it may not have synced
    // it.
    this.noteName(path);
  }

  /** Notes that the name `path` was created, replaced or removed. */
  noteName(path: string): void {
    this.#changed.add(parentOf(path));
  }

  sync(): Promise<void> {
    return this.#syncs.add('', undefined);
  }

  async #syncChanged(): Promise<void> {
    const paths = [...this.#changed];
    this.#changed.clear();
    const failures: unknown[] = [];
    await Promise.all(
      paths.map((path) =>
        this.#files.syncDirectory(path).catch((error: unknown) => {
          this.#changed.add(path);
          failures.push(error);
        }),
      ),
    );
    if (failures.length > 0) throw failures[0];
  }
}
