/**
 * Uses inotify to detect writes made on this host to registers, the files in which masters publish
 * their state. It watches either the whole directory, or only the files of selected masters, so
 * that other writes do not wake this process.
 *
 * If a watch cannot be created or fails later, the error is ignored, because polling still detects
 * the writes.
 */
import { watch, type FSWatcher } from 'node:fs';
import { basename, join } from 'node:path';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { layout } from '../../../base/records/layout.ts';

/** The key of the watch on the directory itself. */
const DIRECTORY = '.';

const registerNameOf = (incarnation: string): string => basename(layout.register(incarnation));

export class RegisterWatcher {
  readonly #directory: string | null;
  readonly #ignore: (name: string) => boolean;
  readonly #onChange: (isFollowed: boolean) => void;
  readonly #watches = new Map<string, FSWatcher>();
  /** The number of notifications for each register passed to `follow`, by file name. */
  #counts = new Map<string, number>();

  /**
   * Starts by watching all of `directory`, or nothing if it is null. `onChange` is called for each
   * write to a file that `ignore` does not reject, and is told whether that file is being followed.
   */
  constructor(
    directory: string | null,
    ignore: (name: string) => boolean,
    onChange: (isFollowed: boolean) => void,
  ) {
    this.#directory = directory;
    this.#ignore = ignore;
    this.#onChange = onChange;
    this.#watchOnly([DIRECTORY]);
  }

  get isWatching(): boolean {
    return this.#watches.size > 0;
  }

  /**
   * Selects the masters, by their IDs (`incarnations`), whose writes are counted. Writes by other
   * masters are no longer reported, unless `othersToo` is set.
   */
  follow(incarnations: readonly string[], { othersToo }: { readonly othersToo: boolean }): void {
    const names = incarnations.map(registerNameOf);
    this.#counts = new Map(names.map((name) => [name, this.#counts.get(name) ?? 0]));
    this.#watchOnly(othersToo ? [DIRECTORY] : names);
  }

  /** The number of writes reported for a followed master, or 0 if its file is not being watched. */
  notifications(incarnation: string): number {
    const name = registerNameOf(incarnation);
    const isWatched = this.#watches.has(name) || this.#watches.has(DIRECTORY);
    return isWatched ? (this.#counts.get(name) ?? 0) : 0;
  }

  close(): void {
    this.#watchOnly([]);
  }

  /**
   * Replaces the set of watches. New watches start before old ones are closed, so that no write is
   * missed.
   */
  #watchOnly(names: readonly string[]): void {
    for (const name of names) if (!this.#watches.has(name)) this.#watch(name);
    for (const name of this.#watches.keys()) if (!names.includes(name)) this.#unwatch(name);
  }

  #watch(name: string): void {
    if (this.#directory === null) return;
    try {
      const watcher = watch(join(this.#directory, name), { persistent: false }, (_, changed) =>
        this.#note(name === DIRECTORY ? changed : name),
      );
      watcher.on('error', () => this.#unwatch(name));
      this.#watches.set(name, watcher);
    } catch (error) {
      // ENOSPC or EMFILE: an inotify limit was reached. ENOENT: this host does not see the file
      // yet.
      ignoreFailure(error);
    }
  }

  #unwatch(name: string): void {
    this.#watches.get(name)?.close();
    this.#watches.delete(name);
  }

  #note(name: string | null): void {
    if (name === null) return this.#onChange(false);
    if (this.#ignore(name)) return;
    const count = this.#counts.get(name);
    if (count !== undefined) this.#counts.set(name, count + 1);
    this.#onChange(count !== undefined);
  }
}
