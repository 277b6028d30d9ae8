/**
 * Appends to the log of one master: NDJSON from a single writer, in the order of events.
 *
 * Guarantee: lines are complete unless the process or the file system dies during an append, and
 * the record after a failed append starts on a new line. A failure never stops a command. It is
 * reported once per errno, and the lost records are counted. The log is not synced, because no
 * result depends on it. A killed process loses up to WRITE_INTERVAL_MS of records.
 *
 * The file is closed after each batch. While it is open, an NFS client may not flush the data, and
 * a MooseFS client holds a lock that blocks readers on other hosts.
 */
import { constants } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { closeAfter, fstatAsync, openAsync, writeAsync } from '../fs/descriptors.ts';
import { errnoOf, messageOf } from '../../base/errors/errors.ts';
import { retryBriefly } from '../../base/async/retry-policy.ts';
import { isServerErrno } from '../../base/errors/file-failure.ts';
import type { LogIndex } from '../../base/records/generated/log-index.ts';
import type { LogRecord } from '../../base/records/generated/log-record.ts';
import type { Note } from '../../base/records/generated/note.ts';
import { buildLogIndex, indexPathOf, type IndexedLine } from '../../base/records/log-index.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { Condition } from '../../base/async/waiting.ts';
import { RealClock } from '../process/clock.ts';
import { makeDirectories } from '../process/make-directories.ts';

/** Above this backlog, no output is read and no command starts until the log has caught up. */
export const LOG_BACKLOG_BYTES_MAX = 16 * 1024 * 1024;

/**
 * The approximate size limit for one write. Preparing a write holds three copies of the data in
 * memory.
 */
const BATCH_BYTES = 1024 * 1024;

/**
 * The batching delay. A write for each record would cost more than all other work for a quick
 * command.
 */
const BATCH_DELAY_MS = 100;
/** The minimum time between writes, each of which may take several requests to the file server. */
const WRITE_INTERVAL_MS = 1_000;

export class LogWriter {
  lostRecords = 0;
  private readonly path: string;
  private readonly onFailure: (text: string) => void;
  private readonly reportedErrnos = new Set<string>();
  private readonly lines: string[] = [];
  /**
   * One entry per element of `lines`, for the log's index: a separate file with which readers find
   * an item's lines without scanning the log. Only logs of command output have an index.
   */
  private readonly indexed: IndexedLine[] = [];
  private index: LogWriter | null = null;
  private fileBytes = 0;
  private backlogBytes = 0;
  private hasDirectory = false;
  private writtenAtMs = Number.NEGATIVE_INFINITY;
  /** True if a write stopped partway, so that the next one must begin with a newline. */
  private isTorn = false;
  private writing: Promise<void> | null = null;
  private readonly backlogShrank = new Condition();
  /** Ends the batching delay early. */
  private readonly urgent = new Condition();

  constructor(path: string, onFailure: (text: string) => void) {
    this.path = path;
    this.onFailure = onFailure;
  }

  /**
   * Queues a record for writing. `leftoversKilled` means that the command left processes running,
   * which were killed. It is stored in the log's index, because the log format has no field for it.
   */
  append(record: LogRecord | Note | LogIndex, leftoversKilled = false): void {
    const line = JSON.stringify(record);
    this.lines.push(line);
    if (record.schema === 'flockstep-log-v1') {
      const { item, token } = record;
      const name = record.kind === 'start' ? record.name : null;
      this.indexed.push({ item, token, name, leftoversKilled, bytes: Buffer.byteLength(line) + 1 });
    }
    this.backlogBytes += line.length;
    this.writing ??= this.writeAll();
    if (this.backlogBytes >= BATCH_BYTES) this.urgent.notifyAll();
  }

  private get isBehind(): boolean {
    return this.backlogBytes > LOG_BACKLOG_BYTES_MAX;
  }

  /** Returns null, or a promise that the caller should await before it appends more. */
  caughtUp(): Promise<void> | null {
    return this.isBehind ? this.backlogShrank.wait() : null;
  }

  /** Resolves when every record appended so far has been written or dropped. */
  async flush(): Promise<void> {
    while (this.writing !== null) {
      this.urgent.notifyAll();
      await this.writing;
    }
  }

  async close(): Promise<void> {
    await this.flush();
    await this.index?.close();
  }

  private async writeAll(): Promise<void> {
    const leftMs = this.writtenAtMs + WRITE_INTERVAL_MS - performance.now();
    await this.urgent.waitUpTo(new RealClock(), Math.max(BATCH_DELAY_MS, leftMs));
    while (this.lines.length > 0) {
      let count = 0;
      let batchBytes = 0;
      for (; count < this.lines.length && batchBytes < BATCH_BYTES; count++)
        batchBytes += this.lines[count]?.length ?? 0;
      const batch = this.lines.splice(0, count);
      const indexed = this.indexed.splice(0, count);
      try {
        await this.writeBatch(`${batch.join('\n')}\n`);
        if (indexed.length > 0) this.appendToIndex(indexed);
      } catch (error) {
        this.lostRecords += batch.length;
        this.reportFailure(error);
      }
      this.backlogBytes -= batchBytes;
      if (!this.isBehind) this.backlogShrank.notifyAll();
    }
    this.writtenAtMs = performance.now();
    this.writing = null;
  }

  /**
   * Adds lines to the index. Call this directly after writing them, because their offsets are
   * computed backwards from the current end of the file.
   */
  private appendToIndex(lines: readonly IndexedLine[]): void {
    const startOffset = lines.reduce((offset, { bytes }) => offset - bytes, this.fileBytes);
    const record = buildLogIndex(startOffset, lines);
    if (record === null) return;
    // Index write failures are not reported, because readers scan any part of the log that is not
    // indexed.
    this.index ??= new LogWriter(indexPathOf(this.path), () => undefined);
    this.index.append(record);
  }

  private async writeBatch(text: string): Promise<void> {
    // Only the open is retried. A failed write may have appended some of its bytes, so repeating it
    // could duplicate them.
    const descriptor = await retryBriefly(
      () => this.open(),
      sleep,
      (error) => isServerErrno(errnoOf(error) ?? null),
    );
    const bytes = Buffer.from(this.isTorn ? `\n${text}` : text, 'utf8');
    await closeAfter(descriptor, async () => {
      // Read the actual size, because an earlier process may have written to the same log.
      this.fileBytes = (await fstatAsync(descriptor)).size;
      for (let offset = 0; offset < bytes.length;) {
        const { bytesWritten } = await writeAsync(descriptor, bytes, offset);
        offset += bytesWritten;
        this.fileBytes += bytesWritten;
        this.isTorn = offset < bytes.length;
      }
    });
  }

  private async open(): Promise<number> {
    // Create the directory only once, so that a job deleted in the meantime is not recreated.
    if (!this.hasDirectory) await makeDirectories(dirname(this.path));
    this.hasDirectory = true;
    const flags = constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT;
    return openAsync(this.path, flags | constants.O_NOFOLLOW, 0o644);
  }

  private reportFailure(error: unknown): void {
    ignoreFailure(error);
    const errno = errnoOf(error) ?? 'unknown';
    if (this.reportedErrnos.has(errno)) return;
    this.reportedErrnos.add(errno);
    this.onFailure(
      `cannot write the log of command output, ${this.path} (${messageOf(error)}); ` +
        '`flockstep logs` may be incomplete, but results are stored separately',
    );
  }
}
