/**
 * Removes a tree of any size, depth and permissions without blocking the event loop or filling the
 * thread pool. Follows no links. The tree may be absent, and other processes may remove it at the
 * same time. An interrupted removal leaves nothing outside the tree, and can be run again.
 */
import { randomBytes } from 'node:crypto';
import type { BigIntStats } from 'node:fs';
import { readdir, rename, unlink } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errnoOf, storeError } from '../../base/errors/errors.ts';
import type { FilePath } from '../../base/ports/output-files.ts';
import { callsFor, type FileCalls } from './file-calls.ts';
import { pathBelow } from './file-names.ts';
import { yieldIfDue } from './listing.ts';
import { withSyncSlot } from './sync-slots.ts';
import { ignoreFailure, onFailure } from '../../base/errors/expected-failures.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';
import { lanesFor } from './lanes.ts';

/**
 * Larger files are unlinked in the thread pool, because freeing their blocks can take seconds for
 * gigabytes.
 */
export const QUICK_REMOVAL_BYTES_MAX = 1024 * 1024;

/**
 * A directory whose path is longer than this is moved to the top of the tree before it is emptied.
 * Its contents could otherwise be unreachable: system calls reject paths of 4096 bytes or more, and
 * Node has no calls like unlinkat(2) that are relative to an open directory.
 */
const DIRECTORY_PATH_BYTES_MAX = 2048;

/**
 * The maximum number of times that one directory is listed. A file server may omit names from a
 * listing, so a directory that is still not empty is listed again.
 */
const LISTINGS_MAX = 4;

export interface RemovalObserver {
  /** Called before each entry is removed. Returning false stops the removal. */
  take(): boolean;
  noteRemoved(): void;
  /** Reports a failure. The removal continues with the next entry, unless this throws. */
  noteFailure(path: FilePath, error: unknown): void;
}

/** Lets the owner list, change and move a directory, whatever mode a command has given it. */
export const makeAccessible = async (path: FilePath, status: BigIntStats): Promise<void> => {
  const mode = Number(status.mode);
  // A chmod failure is ignored: the call that needs the permission reports the error.
  if ((mode & 0o700) !== 0o700)
    await callsFor(path)
      .chmod(path, (mode & 0o7777) | 0o700)
      .catch(ignoreFailure);
};

export class TreeRemoval {
  readonly #root: FilePath;
  readonly #calls: FileCalls;
  readonly #observer: RemovalObserver;
  /** Directories that were moved to the top, and are still to be removed. */
  readonly #moved: FilePath[] = [];
  /**
   * The entries that the caller expects in each directory, which may make a listing unnecessary.
   */
  readonly #expected = new Map<FilePath, Set<string>>();
  #failures = 0;

  /**
   * `expected` lists the full paths of the files that the tree probably contains. It is only a
   * hint: other files are removed too.
   */
  constructor(root: FilePath, observer: RemovalObserver, expected: readonly string[] = []) {
    for (const leaf of expected)
      for (let path = leaf; path.length > root.length; path = dirname(path)) {
        const siblings = this.#expected.get(dirname(path)) ?? new Set();
        if (siblings.has(path)) break;
        this.#expected.set(dirname(path), siblings.add(path));
      }
    this.#root = root;
    this.#calls = callsFor(root);
    this.#observer = observer;
  }

  /** Removes the root, which may be a file, a link or a directory. */
  removeAll(): Promise<void> {
    return this.#remove(this.#root);
  }

  async #remove(path: FilePath): Promise<void> {
    await yieldIfDue();
    if (!this.#observer.take()) return;
    try {
      const status = await this.#calls.lstat(path);
      if (status === null) return;
      if (status.isDirectory()) {
        await makeAccessible(path, status);
        if (await this.#moveUpIfDeep(path)) return;
        if (!(await this.#removeUnlisted(path)) && !(await this.#removeListed(path))) return;
      } else if (status.size > QUICK_REMOVAL_BYTES_MAX) await withSyncSlot(() => unlink(path));
      else await this.#calls.unlink(path);
      this.#observer.noteRemoved();
    } catch (error) {
      this.#fail(path, error);
    }
  }

  /**
   * Removes the expected entries and then the directory. This avoids a listing, which takes several
   * server requests. Returns false if the directory is still there.
   */
  async #removeUnlisted(path: FilePath): Promise<boolean> {
    if (this.#expected.size === 0) return false;
    const directories: string[] = [];
    for (const entry of this.#expected.get(path) ?? [])
      if (this.#expected.has(entry)) directories.push(entry);
      else if (!(await this.#unlinkUnexamined(entry))) await this.#remove(entry);
    // The kernel serializes changes within one directory, so only separate subdirectories are worth
    // removing concurrently.
    if (directories.length > 0)
      await forEachConcurrently(directories, lanesFor(this.#calls), (entry) => this.#remove(entry));
    return this.#calls.rmdir(path).then(() => true, onFailure(false));
  }

  /**
   * Tries to unlink a file without calling lstat first, which saves a request on a network file
   * system. Returns false if the caller must use `#remove` instead: on failure, or on a local disk.
   *
   * On a local disk, the file's size is needed to choose between a blocking call and the thread
   * pool. On a network file system, every unlink runs in the pool, so the size does not matter.
   */
  #unlinkUnexamined(path: string): Promise<boolean> | false {
    if (this.#calls.isQuick) return false;
    return withSyncSlot(() => this.#calls.unlink(path)).then(() => true, onFailure(false));
  }

  /** Lists, empties and removes a directory. Returns false if the observer stops the removal. */
  async #removeListed(path: FilePath): Promise<boolean> {
    const failuresBefore = this.#failures;
    for (let listings = 1; ; listings += 1) {
      await this.#empty(path);
      if (!this.#observer.take()) return false;
      try {
        await this.#calls.rmdir(path);
        return true;
      } catch (error) {
        const wasOmitted = errnoOf(error) === 'ENOTEMPTY' && this.#failures === failuresBefore;
        if (!wasOmitted || listings === LISTINGS_MAX) throw error;
      }
    }
  }

  async #empty(path: FilePath): Promise<void> {
    // Names are read as bytes, because they need not be UTF-8.
    for (const name of await readdir(path, 'buffer')) {
      if (!this.#observer.take()) return;
      await this.#remove(pathBelow(path, name));
    }
    if (path !== this.#root) return;
    for (let moved = this.#moved.pop(); moved !== undefined; moved = this.#moved.pop())
      await this.#remove(moved);
  }

  async #moveUpIfDeep(path: FilePath): Promise<boolean> {
    const bytes = Buffer.byteLength(path);
    if (bytes <= DIRECTORY_PATH_BYTES_MAX) return false;
    const target = pathBelow(this.#root, randomBytes(8).toString('hex'));
    if (bytes <= Buffer.byteLength(target)) return false;
    // Record the target before the rename, because a rename that reports a failure may still have
    // taken effect.
    this.#moved.push(target);
    await rename(path, target);
    return true;
  }

  #fail(path: FilePath, error: unknown): void {
    ignoreFailure(error);
    if (errnoOf(error) === 'ENOENT') return;
    this.#failures += 1;
    this.#observer.noteFailure(path, error);
  }
}

/** Removes a tree. Stops at the first failure, and throws it wrapped by `storeError`. */
export const removeGradually = (root: FilePath, expected?: readonly string[]): Promise<void> =>
  new TreeRemoval(
    root,
    {
      take: () => true,
      noteRemoved: () => undefined,
      noteFailure: (_, error) => {
        throw storeError('remove', root.toString(), error);
      },
    },
    expected,
  ).removeAll();
