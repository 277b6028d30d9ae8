/**
 * Stores the journal of remote calls in one directory, which may be local or shared (implements
 * `JournalFiles` from base/ports/journal.ts). A journal consists of append-only segment files. Each
 * belongs to a life: a numbered period in which the journal has a single writer. A life is also
 * called a journal generation, and is unrelated to the generations of the lock proof.
 *
 * Synced data survives a crash of this host, provided that the file system honours fsync. Symbolic
 * links are not followed.
 *
 * Space is preallocated with zero bytes, because a sync that must also record a new file size takes
 * several times as long. Syncs run on the event loop while they are fast, and otherwise in the
 * thread pool, so a disk that turns slow blocks the master for only one sync.
 */
import { fdatasync, fdatasyncSync, fstatSync, ftruncateSync, lstatSync, openSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { rename } from 'node:fs/promises';
import { errnoOf, storeError } from '../../base/errors/errors.ts';
import type { JournalFiles, SegmentHandle, SegmentName } from '../../base/ports/journal.ts';
import { appendChunks } from './append.ts';
import {
  CREATE_FLAGS,
  fsyncDirectory,
  makeDirectoriesDurable,
  BLOCKING_WRITE_BYTES_MAX,
  unlinkIfPresent,
  unlinkQuietly,
  writeAllAt,
  writeAllWith,
} from './durable.ts';
import { FILE_MODE } from './modes.ts';
import { isSameFile } from './file-stamp.ts';
import { createOnceAt } from './publish.ts';
import { readRegularFile, listNamesSync } from './read.ts';
import { closeAsync } from './descriptors.ts';
import { ignoreFailure, unlessFailing } from '../../base/errors/expected-failures.ts';
import { parseJournalGenerations, segmentsIn } from '../../base/records/journal-names.ts';
import { pooledCalls } from './file-calls.ts';

const fdatasyncAsync = promisify(fdatasync);

/** A journal is compacted long before it reaches this size. */
const SEGMENT_BYTES_MAX = 1024 * 1024 * 1024;
const DAMAGED_FILES_KEPT = 8;
const CREATE_ATTEMPTS_MAX = 4;

const TEMPORARY_NAME = /^\.[0-9a-f]{32}$/;

const listNames = (path: string): string[] => listNamesSync(path) ?? [];

/** Whether `path` names the file that `descriptor` has open. */
const isOpenAt = (descriptor: number, path: string): boolean =>
  unlessFailing(() =>
    isSameFile(fstatSync(descriptor, { bigint: true }), lstatSync(path, { bigint: true })),
  ) ?? false;

/** Each preallocation is as large as the data written so far, within these bounds. */
const PREALLOCATED_BYTES = { min: 256 * 1024, max: 4 * 1024 * 1024 };
const ZEROS = Buffer.alloc(64 * 1024);

/**
 * A sync that takes less than this counts as fast: it blocks the event loop no longer than reading
 * a few files.
 */
const QUICK_SYNC_MS = 1;
/**
 * The number of recent syncs to consider. Syncs move to the event loop only if most of them were
 * fast.
 */
const SYNC_SAMPLES = 16;
/** After a sync that took SLOW_SYNC_MS or longer, this many run in the thread pool. */
const SYNCS_AFTER_SLOW = 256;
const SLOW_SYNC_MS = 20;

/** Predicts from recent syncs whether the next one will be fast. */
export class SyncPredictor {
  readonly #recentWereQuick: boolean[] = [];
  #nextSample = 0;
  #asyncSyncsLeft = 0;

  get recentWereQuick(): boolean {
    const quick = this.#recentWereQuick;
    return (
      this.#asyncSyncsLeft === 0 &&
      quick.length === SYNC_SAMPLES &&
      quick.filter(Boolean).length > SYNC_SAMPLES / 2
    );
  }

  note(tookMs: number): void {
    if (tookMs >= SLOW_SYNC_MS) this.#asyncSyncsLeft = SYNCS_AFTER_SLOW;
    else if (this.#asyncSyncsLeft > 0) this.#asyncSyncsLeft -= 1;
    this.#recentWereQuick[this.#nextSample] = tookMs < QUICK_SYNC_MS;
    this.#nextSample = (this.#nextSample + 1) % SYNC_SAMPLES;
  }
}

class FileSegment implements SegmentHandle {
  readonly #directory: string;
  readonly #descriptor: number;
  readonly #predictor = new SyncPredictor();
  #path: string;
  #isNamed = false;
  /** The end of the data, and the end of the preallocated space. */
  #dataEnd = 0;
  #allocatedEnd = 0;

  private constructor(directory: string, path: string) {
    this.#directory = directory;
    this.#path = path;
    this.#descriptor = openSync(path, CREATE_FLAGS, FILE_MODE);
  }

  /**
   * Creates a segment under a random temporary name. EEXIST can only mean that the creation
   * succeeded but the server's reply was lost, so it retries with a new name.
   */
  static async create(directory: string): Promise<FileSegment> {
    for (let attempt = 1; ; attempt += 1) {
      const path = `${directory}/.${randomBytes(16).toString('hex')}`;
      try {
        return new FileSegment(directory, path);
      } catch (error) {
        if (errnoOf(error) !== 'EEXIST' || attempt === CREATE_ATTEMPTS_MAX)
          throw storeError('create', path, error);
        await unlinkQuietly(path);
      }
    }
  }

  async append(bytes: Uint8Array): Promise<void> {
    try {
      if (this.#dataEnd + bytes.length > this.#allocatedEnd) this.#preallocate(bytes.length);
      if (bytes.length <= BLOCKING_WRITE_BYTES_MAX) writeAllAt(this.#descriptor, bytes, null);
      else await writeAllWith(pooledCalls, this.#descriptor, bytes);
      this.#dataEnd += bytes.length;
    } catch (error) {
      throw storeError('append', this.#path, error);
    }
  }

  /**
   * Writes zeros after the data without moving the file's offset. A failure is ignored: the append
   * that follows either fits or reports the error.
   */
  #preallocate(appendBytes: number): void {
    const extraBytes = Math.min(
      Math.max(PREALLOCATED_BYTES.min, this.#dataEnd),
      PREALLOCATED_BYTES.max,
    );
    const allocatedEnd = this.#dataEnd + appendBytes + extraBytes;
    try {
      for (let at = this.#dataEnd; at < allocatedEnd; at += ZEROS.length)
        writeAllAt(this.#descriptor, ZEROS.subarray(0, allocatedEnd - at), at);
    } catch (error) {
      ignoreFailure(error);
      return;
    }
    this.#allocatedEnd = allocatedEnd;
  }

  async sync(): Promise<void> {
    const beganMs = performance.now();
    try {
      if (this.#predictor.recentWereQuick) fdatasyncSync(this.#descriptor);
      else await fdatasyncAsync(this.#descriptor);
    } catch (error) {
      throw storeError('sync', this.#path, error);
    }
    this.#predictor.note(performance.now() - beganMs);
  }

  /**
   * Gives the segment its final name. The name includes its life, which has only one writer,
   * so the rename cannot replace another file.
   */
  async name({ life, index }: SegmentName): Promise<void> {
    const target = `${this.#directory}/${life}.${index}.ndjson`;
    try {
      await rename(this.#path, target);
    } catch (error) {
      // The rename may have succeeded despite the error, if the server's reply was lost.
      if (!isOpenAt(this.#descriptor, target)) throw storeError('rename', target, error);
    }
    this.#path = target;
    this.#isNamed = true;
  }

  async close(): Promise<void> {
    try {
      // Cut off the preallocated zeros, so that other tools can read the file.
      if (this.#allocatedEnd > this.#dataEnd) ftruncateSync(this.#descriptor, this.#dataEnd);
      await closeAsync(this.#descriptor);
    } catch (error) {
      // All data that had to be durable was synced earlier, and any error was reported then.
      ignoreFailure(error);
    }
    if (!this.#isNamed) await unlinkQuietly(this.#path);
  }
}

export class DirectoryJournalFiles implements JournalFiles {
  readonly path: string;
  readonly #livesPath: string;
  readonly #damagedPath: string;

  /** `path` is a directory for this journal alone. `prepare` creates it if it is missing. */
  constructor(path: string) {
    this.path = path;
    this.#livesPath = `${path}/lives`;
    this.#damagedPath = `${path}/damaged`;
  }

  async prepare(): Promise<void> {
    await makeDirectoriesDurable(this.#livesPath);
    for (const name of listNames(this.path))
      if (TEMPORARY_NAME.test(name)) await unlinkQuietly(`${this.path}/${name}`);
  }

  lives(): number[] {
    return parseJournalGenerations(listNames(this.#livesPath));
  }

  segments(): SegmentName[] {
    return segmentsIn(listNames(this.path));
  }

  /** Claims the life with this number by creating its file. Returns false if it already exists. */
  async createLife(life: number, bytes: Uint8Array): Promise<boolean> {
    const target = `${this.#livesPath}/${life}.json`;
    // The temporary name begins with a dot, so that `prepare` removes it after a crash.
    const creation = await createOnceAt({
      temporaryDirectory: this.path,
      temporaryPrefix: '.',
      target,
      bytes,
    });
    return creation.outcome === 'created';
  }

  async removeLife(life: number): Promise<void> {
    await unlinkQuietly(`${this.#livesPath}/${life}.json`);
  }

  read(segment: SegmentName): Uint8Array | null {
    return readRegularFile(this.#pathOf(segment), SEGMENT_BYTES_MAX);
  }

  async create(): Promise<SegmentHandle> {
    return FileSegment.create(this.path);
  }

  syncNames(): Promise<void> {
    return fsyncDirectory(this.path);
  }

  async remove(segment: SegmentName): Promise<void> {
    await unlinkIfPresent(this.#pathOf(segment));
  }

  /**
   * Saves damaged data from a life for inspection, retaining the last `DAMAGED_FILES_KEPT` files.
   */
  async setAside(life: number, bytes: Uint8Array): Promise<void> {
    await makeDirectoriesDurable(this.#damagedPath);
    const old = listNames(this.#damagedPath).toSorted((a, b) => parseInt(a) - parseInt(b));
    for (const name of old.slice(0, Math.max(0, old.length - DAMAGED_FILES_KEPT + 1)))
      await unlinkQuietly(`${this.#damagedPath}/${name}`);
    await appendChunks(`${this.#damagedPath}/${life}.ndjson`, [bytes]);
  }

  #pathOf({ life, index }: SegmentName): string {
    return `${this.path}/${life}.${index}.ndjson`;
  }
}
