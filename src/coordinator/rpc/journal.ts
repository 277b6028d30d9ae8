/**
 * A durable, append-only log with a single writer, in which the RPC layer stores its state (see
 * base/ports/journal.ts). Each time a process opens the journal, it starts a new journal
 * generation, stored as `life`. The files are:
 *
 *   lives/<life>.json        created once, by the generation's writer; fences off earlier writers
 *   <life>.<k>.ndjson        segments of the log, read in this order; each starts with a snapshot,
 *                            except possibly a generation's first
 *   damaged/<life>.ndjson    unreadable lines, saved for inspection
 *
 * Appends that arrive during a sync share the next sync. The fence ensures that a successor sees
 * every line that a stale writer has acknowledged:
 *
 *   stale writer (generation 3)    successor
 *   writes and syncs its line
 *   lists lives/: no 4             makes lives/4.json durable
 *   answers its caller             lists and reads the segments: the line is there
 *
 * Otherwise the stale writer sees generation 4, and fails with E_EVICTED without answering.
 *
 * On NFSv3, a fresh listing can miss a name if the directory changes twice in one clock tick. A
 * stale writer is then stopped only by its removal from the view.
 */
import { invariant } from '../../base/errors/assert.ts';
import { FlockstepError, isFlockstepError, storeError } from '../../base/errors/errors.ts';
import type {
  JournalContents,
  JournalFiles,
  JournalPort,
  SegmentHandle,
  SegmentName,
} from '../../base/ports/journal.ts';
import { encodeGroup, readSegment } from './rules/segment.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import { CALL_LIFE } from '../../base/records/generated/call-life.ts';

/**
 * The points during opening and writing at which a test can stop the process, in order. At a `half`
 * point, half of the bytes have been written. Writes are split for this purpose only if there is an
 * `onPoint` listener.
 */
export const JOURNAL_POINTS = [
  'life.begin',
  'life.made',
  'life.end',
  'read.end',
  'append.begin',
  'append.half',
  'append.written',
  'append.end',
  'replace.begin',
  'replace.half',
  'replace.written',
  'replace.synced',
  'replace.named',
  'replace.durable',
  'replace.removed',
  'replace.end',
] as const;
export type JournalPoint = (typeof JOURNAL_POINTS)[number];

export interface JournalOptions {
  readonly onPoint?: (point: JournalPoint) => void;
}

/** The number of files to retain in lives/. Only the newest is needed to detect a stale writer. */
const RETAINED_GENERATIONS = 8;
/** Limit on rereads while a stale writer's compaction changes the set of segments. */
const READ_ATTEMPTS_MAX = 8;
const DAMAGED_BYTES_MAX = 4 * 1024 * 1024;
const JOURNAL_GENERATION_MAX = 0xffff_ffff;

interface Task {
  readonly kind: 'append' | 'replace';
  readonly lines: readonly string[];
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export class Journal implements JournalPort {
  readonly #files: JournalFiles;
  readonly #onPoint: ((point: JournalPoint) => void) | null;
  readonly #tasks: Task[] = [];
  #generation = 0;
  #segmentIndex = 0;
  #segment: SegmentHandle | null = null;
  #bytes = 0;
  #isDraining = false;
  /** The error with which writes are rejected, or null while the journal is open. */
  #closedError: FlockstepError | null;

  constructor(files: JournalFiles, options: JournalOptions = {}) {
    this.#files = files;
    this.#onPoint = options.onPoint ?? null;
    this.#closedError = this.#notOpenError();
  }

  get path(): string {
    return this.#files.path;
  }

  get bytes(): number {
    return this.#bytes;
  }

  async open(
    incarnation: string,
  ): Promise<{ readonly life: number; readonly contents: JournalContents }> {
    invariant(
      this.#closedError !== null && !this.#isDraining,
      'a journal is opened when it is closed',
    );
    await this.#files.prepare();
    this.#generation = await this.#startGeneration(incarnation);
    this.#segmentIndex = 0;
    const contents = this.#read();
    this.#reachTestPoint('read.end');
    this.#closedError = null;
    return { life: this.#generation, contents };
  }

  append(lines: readonly string[]): Promise<void> {
    return this.#enqueue('append', lines);
  }

  replace(lines: readonly string[]): Promise<void> {
    return this.#enqueue('replace', lines);
  }

  setAside(lines: readonly string[]): Promise<void> {
    const bytes = Buffer.from(lines.map((line) => `${line}\n`).join(''), 'utf8');
    return this.#files.setAside(this.#generation, bytes.subarray(0, DAMAGED_BYTES_MAX));
  }

  close(): void {
    this.#closedError ??= this.#notOpenError();
    if (!this.#isDraining) void this.#closeSegment();
  }

  // --- Opening ---

  async #startGeneration(incarnation: string): Promise<number> {
    const generations = this.#files.lives();
    const segments = this.#files.segments();
    if (generations.length === 0 && segments.length > 0)
      throw this.#recordError(
        'is incomplete (its lives/ subdirectory is empty). Restore the journal from a ' +
          'backup, or move it away to discard its saved replies and state; then restart ' +
          'this master',
      );
    const generation = Math.max(generations.at(-1) ?? 0, segments.at(-1)?.life ?? 0) + 1;
    if (generation > JOURNAL_GENERATION_MAX)
      throw this.#recordError(
        `is probably corrupt: it claims to have been opened ${JOURNAL_GENERATION_MAX} ` +
          'times, which is the limit. Restore it from a backup, or move it away to discard it',
      );
    this.#reachTestPoint('life.begin');
    const record = sealRecord({ schema: CALL_LIFE.schema, life: generation, incarnation });
    if (!(await this.#files.createLife(generation, record))) throw this.#evictedError(generation);
    this.#reachTestPoint('life.made');
    this.#checkFence(generation);
    for (const old of generations.slice(
      0,
      Math.max(0, generations.length + 1 - RETAINED_GENERATIONS),
    ))
      await this.#files.removeLife(old);
    this.#reachTestPoint('life.end');
    return generation;
  }

  /**
   * Throws E_EVICTED if a later generation has started, and E_RECORD if this generation's record is
   * gone.
   */
  #checkFence(generation: number): void {
    const newest = this.#files.lives().at(-1) ?? 0;
    if (newest > generation) throw this.#evictedError(newest);
    if (newest < generation)
      throw this.#recordError(
        `is incomplete, because its file lives/${generation}.json was deleted while in ` +
          'use. Restart this master',
      );
  }

  /**
   * Reads all segments. The previous writer may still be running, and may replace them with a
   * snapshot, so the read is repeated until the set of segments is the same before and after it.
   */
  #read(): JournalContents {
    for (let attempt = 0; attempt < READ_ATTEMPTS_MAX; attempt += 1) {
      const before = this.#files.segments();
      const contents = this.#readSegments(before);
      const same = JSON.stringify(before) === JSON.stringify(this.#files.segments());
      if (contents !== null && same) return contents;
    }
    throw new FlockstepError(
      'E_IN_USE',
      `another program keeps writing to ${this.path}, this process's record of calls. Stop ` +
        'that program, then restart this process',
    );
  }

  /** Joins the lines of the segments. Returns null if one of them no longer exists. */
  #readSegments(segments: readonly SegmentName[]): JournalContents | null {
    const lines: string[] = [];
    let isCut = false;
    this.#bytes = 0;
    for (const segment of segments) {
      const bytes = this.#files.read(segment);
      if (bytes === null) return null;
      // If the previous segment ended in a truncated line, this segment's writer treated that line
      // as uncommitted, so drop it here too.
      if (isCut) lines.pop();
      const text = readSegment(bytes);
      this.#bytes += text.bytes;
      for (const line of text.lines) lines.push(line);
      ({ isCut } = text);
    }
    return { lines, isCut };
  }

  // --- Writing ---

  #enqueue(kind: Task['kind'], lines: readonly string[]): Promise<void> {
    if (this.#closedError !== null) return Promise.reject(this.#closedError);
    return new Promise((resolve, reject) => {
      this.#tasks.push({ kind, lines, resolve, reject });
      if (!this.#isDraining) void this.#drainQueue();
    });
  }

  /** Drains the queue in groups that share a sync. Never throws. */
  async #drainQueue(): Promise<void> {
    this.#isDraining = true;
    // Yield, so that other appends in this event loop turn join the first group.
    await Promise.resolve();
    while (this.#tasks.length > 0 && this.#closedError === null) {
      const group = this.#takeGroup();
      try {
        const [first] = group;
        if (first?.kind === 'replace') await this.#replace(encodeGroup(first.lines, true));
        else await this.#append(group.flatMap(({ lines }) => lines));
        for (const { resolve } of group) resolve();
      } catch (error) {
        this.#closedError = isFlockstepError(error)
          ? error
          : storeError('write journal', this.path, error);
        for (const { reject } of group) reject(this.#closedError);
      }
    }
    this.#isDraining = false;
    if (this.#closedError === null) return;
    for (const { reject } of this.#tasks.splice(0)) reject(this.#closedError);
    await this.#closeSegment();
  }

  /** Dequeues the tasks that can share a sync: consecutive appends, or a single replacement. */
  #takeGroup(): Task[] {
    const end = this.#tasks.findIndex(({ kind }) => kind === 'replace');
    return this.#tasks.splice(0, end < 0 ? this.#tasks.length : Math.max(1, end));
  }

  async #append(lines: readonly string[]): Promise<void> {
    const isFirst = this.#segment === null;
    const segment = this.#segment ?? (await this.#startSegment());
    const bytes = encodeGroup(lines, isFirst);
    this.#reachTestPoint('append.begin');
    await this.#write(segment, bytes, 'append.half');
    this.#reachTestPoint('append.written');
    await segment.sync();
    this.#bytes += bytes.length;
    this.#checkFence(this.#generation);
    this.#reachTestPoint('append.end');
  }

  /** Creates an empty segment, for a generation that appends before its first `replace`. */
  async #startSegment(): Promise<SegmentHandle> {
    const segment = await this.#files.create();
    this.#segment = segment;
    this.#segmentIndex += 1;
    await segment.name({ life: this.#generation, index: this.#segmentIndex });
    await this.#files.syncNames();
    return segment;
  }

  async #replace(bytes: Uint8Array): Promise<void> {
    this.#reachTestPoint('replace.begin');
    const segment = await this.#files.create();
    try {
      await this.#write(segment, bytes, 'replace.half');
      this.#reachTestPoint('replace.written');
      await segment.sync();
      this.#reachTestPoint('replace.synced');
      await segment.name({ life: this.#generation, index: this.#segmentIndex + 1 });
      this.#segmentIndex += 1;
      this.#reachTestPoint('replace.named');
      await this.#files.syncNames();
    } catch (error) {
      await segment.close();
      throw error;
    }
    this.#reachTestPoint('replace.durable');
    await this.#closeSegment();
    this.#segment = segment;
    // Check the fence before removing segments that a successor may be reading.
    this.#checkFence(this.#generation);
    await this.#removeOlder();
    this.#bytes = bytes.length;
    this.#reachTestPoint('replace.end');
  }

  /**
   * Removes the segments before the current one. They are removed oldest first, so that after an
   * interruption the remaining ones still form a complete log that starts with a snapshot.
   */
  async #removeOlder(): Promise<void> {
    for (const segment of this.#files.segments()) {
      const { life, index: segmentIndex } = segment;
      if (
        life > this.#generation ||
        (life === this.#generation && segmentIndex >= this.#segmentIndex)
      )
        continue;
      await this.#files.remove(segment);
      this.#reachTestPoint('replace.removed');
    }
  }

  async #write(
    segment: SegmentHandle,
    bytes: Uint8Array,
    halfwayPoint: JournalPoint,
  ): Promise<void> {
    if (this.#onPoint === null) return segment.append(bytes);
    const middle = bytes.length >> 1;
    await segment.append(bytes.subarray(0, middle));
    this.#reachTestPoint(halfwayPoint);
    await segment.append(bytes.subarray(middle));
  }

  // --- Helpers ---

  #reachTestPoint(point: JournalPoint): void {
    this.#onPoint?.(point);
  }

  /**
   * Closes the segment. A failure to close loses nothing: each write was synced or reported as
   * failed.
   */
  async #closeSegment(): Promise<void> {
    const segment = this.#segment;
    this.#segment = null;
    await segment?.close();
  }

  #notOpenError(): FlockstepError {
    return new FlockstepError('E_STORE', `${this.#files.path} is closed`);
  }

  #recordError(what: string): FlockstepError {
    return new FlockstepError('E_RECORD', `the call journal ${this.path} ${what}`, {
      details: { path: this.path },
    });
  }

  #evictedError(life: number): FlockstepError {
    return new FlockstepError(
      'E_EVICTED',
      `another process has taken over the call journal ${this.path}. This master was ` +
        'probably replaced or started twice; if so, stop this copy',
      { details: { path: this.path, life } },
    );
  }
}
