/**
 * The folders in which a master makes the directories that hold the {out} of its attempts. The attempts
 * in a folder share its mark, which saves each of them three requests.
 *
 * Guarantee: no name of a folder is used twice, so a mark that someone has removed never comes back.
 * A master removes its folder with the last {out} in it.
 */
import type { OutputFiles } from '../ports/output-files.ts';
import {
  isOutFolder,
  markIn,
  parseStageName,
  STAGE_DIRECTORY,
  stageOwnerOf,
  type StageLayout,
} from '../records/output-layout.ts';
import { parentOf, type Directories } from './directories.ts';

/** Calls in one directory do not overlap, so removals must not share it with creations for long. */
const ATTEMPTS_PER_FOLDER = 64;

export interface OutFolder {
  readonly path: string;
  /** Resolves when the folder and its mark exist. */
  readonly made: Promise<void>;
  /** The attempts that use it. */
  readonly attempts: Set<string>;
}

export interface FoundOut {
  readonly token: number;
  /** The directory above {out}. */
  readonly path: string;
}

export class OutFolders {
  readonly #files: OutputFiles;
  readonly #directories: Directories;
  readonly #layout: StageLayout;
  #current: OutFolder | null = null;
  #room = 0;
  readonly #own = new Set<string>();
  /** The {out} directories of all masters, by item. */
  #listed: Promise<Map<string, FoundOut[]>> | null = null;

  constructor(files: OutputFiles, directories: Directories, layout: StageLayout) {
    this.#files = files;
    this.#directories = directories;
    this.#layout = layout;
  }

  enter(attempt: string): OutFolder {
    if (this.#current === null || this.#room === 0) {
      const path = this.#layout.outFolder(this.#files.randomName());
      this.#current = { path, made: this.#make(path), attempts: new Set() };
      this.#own.add(path);
      this.#room = ATTEMPTS_PER_FOLDER;
    }
    this.#room -= 1;
    this.#current.attempts.add(attempt);
    return this.#current;
  }

  async #make(path: string): Promise<void> {
    await this.#directories.make(STAGE_DIRECTORY);
    await this.#files.makeDirectory(path);
    await this.#files.touch(markIn(path));
  }

  /** Gives the folder to no further attempt. */
  close(folder: OutFolder): void {
    if (this.#current === folder) this.#current = null;
  }

  /** May be repeated after a failure. */
  async leave(folder: OutFolder, attempt: string): Promise<void> {
    folder.attempts.delete(attempt);
    if (folder.attempts.size > 0) return;
    this.close(folder);
    await this.#files.removeTree(folder.path, [markIn(folder.path)]);
    this.#own.delete(folder.path);
  }

  /**
   * Removes an {out} that `find` has returned, and another master's folder with its last one. If that
   * master still makes an {out} there, the attempt misses the mark, which goes first, and runs again.
   */
  async removeFound({ path }: FoundOut): Promise<void> {
    if (!(await this.#files.exists(path))) return;
    await this.#files.removeTree(path);
    const folder = parentOf(path);
    if (this.#own.has(folder)) return;
    if ((await this.#files.list(folder)).some((name) => parseStageName(name) !== null)) return;
    await this.#files.remove(markIn(folder));
    await this.#files.removeTree(folder);
  }

  /** Finds what departed masters have left of an item. One listing serves until `forgetListing`. */
  async find(item: string): Promise<readonly FoundOut[]> {
    this.#listed ??= this.#list().catch((error: unknown) => {
      this.forgetListing();
      throw error;
    });
    return (await this.#listed).get(item) ?? [];
  }

  forgetListing(): void {
    this.#listed = null;
  }

  async #list(): Promise<Map<string, FoundOut[]>> {
    const found = new Map<string, FoundOut[]>();
    for (const folder of await this.#files.list(STAGE_DIRECTORY)) {
      if (!isOutFolder(folder) || stageOwnerOf(folder) !== this.#layout.owner) continue;
      for (const name of await this.#files.list(`${STAGE_DIRECTORY}/${folder}`)) {
        const stage = parseStageName(name);
        if (stage === null) continue;
        const out = { token: stage.token, path: `${STAGE_DIRECTORY}/${folder}/${name}` };
        found.set(stage.item, [...(found.get(stage.item) ?? []), out]);
      }
    }
    return found;
  }
}
