/**
 * Reports the register writes of this kernel: all of them through a watch on their directory, or those of
 * some masters through a watch on each file. The kernel then wakes this process for no other write.
 *
 * A watch that cannot be made or that fails reports nothing, and polling covers its registers.
 */
import { watch, type FSWatcher } from 'node:fs';
import { basename, join } from 'node:path';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { layout } from '../../../base/records/layout.ts';

/** The name under which the directory itself is watched. */
const DIRECTORY = '.';

const nameOf = (incarnation: string): string => basename(layout.register(incarnation));

export class RegisterWatcher {
  readonly #directory: string | null;
  readonly #ignore: (name: string) => boolean;
  readonly #onChange: (isFollowed: boolean) => void;
  readonly #watches = new Map<string, FSWatcher>();
  /** By the name of each followed register. */
  #counts = new Map<string, number>();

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

  follow(incarnations: readonly string[], { othersToo }: { readonly othersToo: boolean }): void {
    const names = incarnations.map(nameOf);
    this.#counts = new Map(names.map((name) => [name, this.#counts.get(name) ?? 0]));
    this.#watchOnly(othersToo ? [DIRECTORY] : names);
  }

  notifications(incarnation: string): number {
    const name = nameOf(incarnation);
    const isWatched = this.#watches.has(name) || this.#watches.has(DIRECTORY);
    return isWatched ? (this.#counts.get(name) ?? 0) : 0;
  }

  close(): void {
    this.#watchOnly([]);
  }

  /** The new watches begin before the old ones end, so that no write falls between them. */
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
      // ENOSPC or EMFILE: an inotify limit was reached. ENOENT: this host does not see the file yet.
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
