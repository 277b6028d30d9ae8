/**
 * The file of a register: two lines of fixed capacity, which one writer rewrites in place through a
 * descriptor that it keeps open.
 *
 * A write replaces line `sequence % 2` and leaves the other line alone. If another client may read
 * the file, each write also changes its length, because an NFSv3 reader misses a write that keeps
 * both timestamp and length. Both lines are allocated at creation, so a full file system cannot
 * silence a live master.
 *
 * A reader may see half a line, and verifies the digest. A register need not survive a crash of the
 * host, because it ends with its process.
 *
 * After a failure, the next write reopens the file by name, because a stale handle never recovers.
 */
import { closeSync, constants, fsync, fsyncSync, ftruncate, ftruncateSync } from 'node:fs';
import { invariant } from '../../../base/errors/assert.ts';
import { storeError, withStoreError } from '../../../base/errors/errors.ts';
import type { RegisterWriter } from '../../../base/ports/directory.ts';
import { REGISTER_PAGE_BYTES, REGISTER_TAIL_MODULUS } from '../../../base/records/limits.ts';
import type { SyncMode } from '../mount/medium.ts';
import { createOwnFile, writeAllAt, unlinkQuietlySync } from '../durable.ts';
import { closeQuietly, openFresh } from '../read.ts';
import { timeBlocking } from '../hangs/watched-calls.ts';

const NEWLINE = 0x0a;
const SPACE = 0x20;
const REGISTER_FLAGS = constants.O_RDWR | constants.O_NOFOLLOW;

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
  /** The length that belongs to the last write. */
  #length = 0;
  /** For each line, whether the file holds only padding after the line's first page. */
  readonly #isShort = [false, false];
  readonly #padding: Buffer;

  constructor(path: string, capacity: number, syncMode: () => SyncMode, descriptor: number) {
    this.#path = path;
    this.#capacity = capacity;
    this.#padding = Buffer.alloc(capacity, SPACE).subarray(REGISTER_PAGE_BYTES, -1);
    this.#syncMode = syncMode;
    this.#descriptor = descriptor;
  }

  write(line: Uint8Array, sequence: number): void {
    timeBlocking('write', this.#path, () => this.writeLine(line, sequence));
  }

  private writeLine(line: Uint8Array, sequence: number): void {
    const capacity = this.#capacity;
    invariant(this.#descriptor !== null, 'a register is written only before it is closed');
    invariant(Number.isSafeInteger(sequence) && sequence >= 0, 'register sequence is a count');
    invariant(
      line.length === capacity && line[capacity - 1] === NEWLINE,
      'a register line fills its slot and ends with a newline',
    );
    try {
      const descriptor = this.#reopenAfterFailure(this.#descriptor);
      writeAllAt(descriptor, this.#partToWrite(line, sequence % 2), (sequence % 2) * capacity);
      const mode = this.#syncMode();
      this.#length = 2 * capacity + (sequence % REGISTER_TAIL_MODULUS);
      if (mode === 'before') ftruncateSync(descriptor, this.#length);
      const syncError = this.#syncError;
      this.#syncError = null;
      if (syncError !== null) throw syncError;
      if (mode === 'before') fsyncSync(descriptor);
      else if (mode === 'behind') this.#syncInBackground(descriptor);
      this.#hasFailed = false;
    } catch (error) {
      this.#hasFailed = true;
      this.#isShort.fill(false);
      throw storeError('write register', this.#path, error);
    }
  }

  /**
   * The part of the line that must be written. A heartbeat fits in one page, whatever the line's
   * capacity.
   */
  #partToWrite(line: Uint8Array, slot: number): Uint8Array {
    const wasShort = this.#isShort[slot] === true;
    const isShort = this.#padding.equals(line.subarray(REGISTER_PAGE_BYTES, -1));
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

  /** Sets the length and syncs, one at a time. A write meanwhile schedules another round. */
  #syncInBackground(descriptor: number): void {
    if (this.#syncing !== 'no') {
      this.#syncing = 'again';
      return;
    }
    this.#syncing = 'yes';
    const end = (error: Error | null): void => {
      const isDue = this.#syncing === 'again';
      this.#syncing = 'no';
      this.#syncError ??= error;
      if (isDue && error === null) this.#syncInBackground(descriptor);
      // If `close` was called during the sync, it left the descriptor to be closed here.
      else if (this.#descriptor === null) closeQuietly(descriptor);
    };
    ftruncate(descriptor, this.#length, (error) => (error ? end(error) : fsync(descriptor, end)));
  }

  close(): void {
    const descriptor = this.#descriptor;
    if (descriptor === null) return;
    this.#descriptor = null;
    if (this.#syncing !== 'no') return;
    withStoreError('close register', this.#path, () => closeSync(descriptor));
  }
}

/** Registers whose creation has failed. During an outage their removal fails too. */
const halfMade = new Set<string>();

export const createRegisterFile = (
  path: string,
  options: { readonly capacity: number; readonly syncMode: () => SyncMode },
): RegisterWriter => {
  const { capacity, syncMode } = options;
  invariant(Number.isSafeInteger(capacity) && capacity > 0, 'register capacity is positive');
  if (halfMade.has(path)) unlinkQuietlySync(path);
  const descriptor = createOwnFile(path, REGISTER_FLAGS);
  halfMade.delete(path);
  try {
    const blank = Buffer.alloc(2 * capacity, SPACE);
    blank[capacity - 1] = NEWLINE;
    blank[2 * capacity - 1] = NEWLINE;
    writeAllAt(descriptor, blank, 0);
    if (syncMode() === 'before') fsyncSync(descriptor);
  } catch (error) {
    closeQuietly(descriptor);
    // A retry must be able to create the register again.
    unlinkQuietlySync(path);
    halfMade.add(path);
    throw storeError('create register', path, error);
  }
  return new RegisterFile(path, capacity, syncMode, descriptor);
};
