/**
 * Writes a register, the small file in which a master publishes its state. It holds two fixed-size
 * lines, which the master rewrites in place through a descriptor that it keeps open. Both lines are
 * allocated at creation, so a full file system cannot stop the master's heartbeats.
 *
 * A write replaces line `sequence % 2` and leaves the other intact. An NFSv3 reader refreshes its
 * cache only if the file's timestamp or length has changed, and two quick writes can have the same
 * timestamp. So if another client may read the file, each write also changes the length, by
 * resizing a tail of zero bytes after the lines.
 *
 * Setting the length with ftruncate costs an extra request. During a burst of writes on NFS, each
 * write instead covers everything from its line to the new end of the file, so that one request
 * updates both the line and the length [P-341].
 *
 * A reader may see a half-written line, and detects that by the line's digest. A register need not
 * survive a host crash, because it matters only while its master runs. After a failure, the next
 * write reopens the file by name, because a stale handle never recovers.
 */
import { closeSync, constants, fsync, fsyncSync, ftruncate, ftruncateSync } from 'node:fs';
import { invariant } from '../../../base/errors/assert.ts';
import { storeError, withStoreError } from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import type { RegisterWriter } from '../../../base/ports/directory.ts';
import { REGISTER_PAGE_BYTES, REGISTER_TAIL_MODULUS } from '../../../base/records/limits.ts';
import type { SyncMode } from '../mount/medium.ts';
import { createOwnFile, writeAllAt, unlinkQuietlySync } from '../durable.ts';
import { closeQuietly, openFresh } from '../read.ts';

const NEWLINE = 0x0a;
const SPACE = 0x20;
const REGISTER_FLAGS = constants.O_RDWR | constants.O_NOFOLLOW;

interface RegisterFileOptions {
  /** The size of each of the two lines in bytes, including the newline. */
  readonly capacity: number;
  /**
   * When to sync a write: never ('none'), in the background ('behind'), or before the write returns
   * ('before').
   */
  readonly syncMode: () => SyncMode;
  /** The maximum size of a single write request to the server, if known. */
  readonly writeRequestBytes?: number;
}

const blankLines = (capacity: number): Buffer => {
  const blank = Buffer.alloc(2 * capacity, SPACE);
  blank[capacity - 1] = NEWLINE;
  blank[2 * capacity - 1] = NEWLINE;
  return blank;
};

class RegisterFile implements RegisterWriter {
  readonly #path: string;
  readonly #capacity: number;
  readonly #syncMode: () => SyncMode;
  #descriptor: number | null;
  /** Whether a background sync is running, and whether another must follow it. */
  #syncing: 'no' | 'yes' | 'again' = 'no';
  /** The error of a background sync. The next write throws it. */
  #syncError: Error | null = null;
  #hasFailed = false;
  /** The file length to set for the latest write. */
  #length = 0;
  /**
   * For each of the two lines in the file, whether its content is known to fit in its first page
   * (REGISTER_PAGE_BYTES). The rest of such a line is padding, which need not be rewritten.
   */
  readonly #isShort = [false, false];
  /** The content of a blank line from the end of its first page up to the newline. */
  readonly #padding: Buffer;
  /**
   * An in-memory copy of both lines and the longest possible tail, for `writeToEnd`. Null if that
   * optimization is disabled.
   */
  private fileImage: Buffer | null = null;
  /** The file's length on the server, or null if that is uncertain. */
  private syncedLength: number | null = null;

  constructor(path: string, options: RegisterFileOptions, descriptor: number) {
    const { capacity, syncMode, writeRequestBytes = 0 } = options;
    // Enable `writeToEnd` only if the whole file fits in one request. If a write were split, the
    // new length could reach the server before the new line.
    if (2 * capacity + REGISTER_TAIL_MODULUS <= writeRequestBytes)
      this.fileImage = Buffer.concat([blankLines(capacity), Buffer.alloc(REGISTER_TAIL_MODULUS)]);
    this.#path = path;
    this.#capacity = capacity;
    this.#padding = Buffer.alloc(capacity, SPACE).subarray(REGISTER_PAGE_BYTES, -1);
    this.#syncMode = syncMode;
    this.#descriptor = descriptor;
  }

  write(line: Uint8Array, sequence: number, inBurst = false): void {
    const capacity = this.#capacity;
    invariant(this.#descriptor !== null, 'a register is written only before it is closed');
    invariant(Number.isSafeInteger(sequence) && sequence >= 0, 'register sequence is a count');
    invariant(
      line.length === capacity && line[capacity - 1] === NEWLINE,
      'a register line fills its slot and ends with a newline',
    );
    this.fileImage?.set(line, (sequence % 2) * capacity);
    this.#length = 2 * capacity + (sequence % REGISTER_TAIL_MODULUS);
    if (inBurst && this.writeToEnd(this.#descriptor, line, sequence % 2)) return;
    this.syncedLength = null;
    try {
      const descriptor = this.#reopenAfterFailure(this.#descriptor);
      writeAllAt(descriptor, this.#partToWrite(line, sequence % 2), (sequence % 2) * capacity);
      const mode = this.#syncMode();
      if (mode === 'before') ftruncateSync(descriptor, this.#length);
      const syncError = this.#syncError;
      this.#syncError = null;
      if (syncError !== null) throw syncError;
      if (mode === 'before') fsyncSync(descriptor);
      else if (mode === 'behind') this.#syncInBackground(descriptor);
      this.#hasFailed = false;
      if (mode === 'before' && this.#syncing === 'no') this.syncedLength = this.#length;
    } catch (error) {
      this.#hasFailed = true;
      this.#isShort.fill(false);
      throw storeError('write coordination file', this.#path, error);
    }
  }

  /**
   * Stores a line and extends the file in a single write. This requires that the line's content
   * fits in one page and that the length increases. Returns false if the caller must do an ordinary
   * write instead.
   */
  private writeToEnd(descriptor: number, line: Uint8Array, slot: number): boolean {
    const { fileImage, syncedLength } = this;
    if (fileImage === null || syncedLength === null || this.#length <= syncedLength) return false;
    if (!this.fitsFirstPage(line)) return false;
    const offset = slot * this.#capacity;
    try {
      writeAllAt(descriptor, fileImage.subarray(offset, this.#length), offset);
      fsyncSync(descriptor);
    } catch (error) {
      // Fall back to ordinary writes, which may still succeed on a full file system. They extend
      // the file with ftruncate, which needs no disk space, whereas writing the tail allocates a
      // block.
      ignoreFailure(error);
      this.fileImage = null;
      this.#hasFailed = true;
      this.#isShort.fill(false);
      return false;
    }
    this.#isShort[slot] = true;
    this.syncedLength = this.#length;
    return true;
  }

  private fitsFirstPage(line: Uint8Array): boolean {
    return this.#padding.equals(line.subarray(REGISTER_PAGE_BYTES, -1));
  }

  /**
   * Returns the part of the line that must be written. The first page is enough if both the new
   * content and the content that it replaces fit in that page, as with plain heartbeats.
   */
  #partToWrite(line: Uint8Array, slot: number): Uint8Array {
    const wasShort = this.#isShort[slot] === true;
    const isShort = this.fitsFirstPage(line);
    this.#isShort[slot] = isShort;
    return wasShort && isShort ? line.subarray(0, REGISTER_PAGE_BYTES) : line;
  }

  #reopenAfterFailure(descriptor: number): number {
    // Closing the descriptor during a background sync would let another file reuse its number.
    if (!this.#hasFailed || this.#syncing !== 'no') return descriptor;
    const fresh = openFresh(this.#path, REGISTER_FLAGS);
    this.#descriptor = fresh;
    closeQuietly(descriptor);
    return fresh;
  }

  /**
   * Sets the file length and syncs in the background. Only one sync runs at a time; a write during
   * it schedules another.
   */
  #syncInBackground(descriptor: number): void {
    if (this.#syncing !== 'no') {
      this.#syncing = 'again';
      return;
    }
    this.#syncing = 'yes';
    const finishSync = (error: Error | null): void => {
      const needsAnotherSync = this.#syncing === 'again';
      this.#syncing = 'no';
      this.#syncError ??= error;
      if (needsAnotherSync && error === null) this.#syncInBackground(descriptor);
      // If `close` was called during the sync, it left the descriptor to be closed here.
      else if (this.#descriptor === null) closeQuietly(descriptor);
    };
    ftruncate(descriptor, this.#length, (error) =>
      error ? finishSync(error) : fsync(descriptor, finishSync),
    );
  }

  close(): void {
    const descriptor = this.#descriptor;
    if (descriptor === null) return;
    this.#descriptor = null;
    if (this.#syncing !== 'no') return;
    withStoreError('close coordination file', this.#path, () => closeSync(descriptor));
  }
}

/**
 * Paths of registers whose creation failed. The next attempt removes them again, because during an
 * outage the immediate cleanup fails too.
 */
const failedCreations = new Set<string>();

export const createRegisterFile = (path: string, options: RegisterFileOptions): RegisterWriter => {
  const { capacity, syncMode } = options;
  invariant(Number.isSafeInteger(capacity) && capacity > 0, 'register capacity is positive');
  if (failedCreations.has(path)) unlinkQuietlySync(path);
  const descriptor = createOwnFile(path, REGISTER_FLAGS);
  failedCreations.delete(path);
  try {
    writeAllAt(descriptor, blankLines(capacity), 0);
    if (syncMode() === 'before') fsyncSync(descriptor);
  } catch (error) {
    closeQuietly(descriptor);
    // Remove the partial file, so that a retry can create it.
    unlinkQuietlySync(path);
    failedCreations.add(path);
    throw storeError('create coordination file', path, error);
  }
  return new RegisterFile(path, options, descriptor);
};
