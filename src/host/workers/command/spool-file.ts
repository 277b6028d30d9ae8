/**
 * Writes one output stream of one command to a file, asynchronously. The end of the file is not
 * synced.
 *
 * A failed write or sync may mean that the kernel has dropped everything since the last sync. If
 * the job waits out outages, that data is therefore kept in memory, and written again through a new
 * descriptor. Any other failure is reported, and does not terminate the command.
 *
 * Guarantee: unless a failure is reported, the file holds the whole stream. If the caller awaits
 * the promises that write() returns, the memory that it takes is bounded.
 */
import { constants, fdatasync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Condition } from '../../../base/async/waiting.ts';
import { errnoOf, outageOf } from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { isFullDiskErrno, isOutageErrno } from '../../../base/errors/file-failure.ts';
import { closeAsync, openAsync, writeAsync } from '../../fs/descriptors.ts';
import { errorTimeoutMs } from '../../fs/hangs/error-waits.ts';
import { makeDirectories } from '../../process/make-directories.ts';

const fdatasyncAsync = promisify(fdatasync);

/** The command is blocked while this much of its output is waiting to be written. */
const BACKLOG_BYTES_MAX = 256 * 1024;
/** The same limit while the disk is full. */
const FULL_DISK_BACKLOG_BYTES_MAX = 16 * 1024 * 1024;
/** The file is synced once this much written data is being kept in memory. */
const UNSYNCED_BYTES_MAX = 4 * 1024 * 1024;
/** Limits the rewrites after errors that were not part of an outage, such as a stale handle. */
const REWRITES_MAX = 3;
const FULL_DISK_POLL_MS = 250;

/** `busy` means that some command is running, and `stopping` that all were told to terminate. */
export type HostActivity = 'busy' | 'idle' | 'stopping';

interface SpoolOptions {
  /** When the command started. */
  readonly startedAtMs: number;
  readonly hostActivity: () => HostActivity;
  readonly onFailure: (error: Error) => void;
}

export class SpoolFile {
  private readonly path: string;
  private readonly options: SpoolOptions;
  private readonly isRewritable = errorTimeoutMs() > 0;
  /** The data that has not been written through the current descriptor. */
  private backlog: Buffer[] = [];
  private backlogBytes = 0;
  /** The data that has been written since the last sync, if the file is rewritable. */
  private unsynced: Buffer[] = [];
  private syncedBytes = 0;
  private writtenBytes = 0;
  /** Exceeds `writtenBytes` if a failure has interrupted a write. */
  private fileBytes = 0;
  private wasOpened = false;
  private isEnded = false;
  private hasFailed = false;
  private rewrites = 0;
  /** When the disk was found to be full, or null once the writes have caught up. */
  private fullSinceMs: number | null = null;
  /** The last time at which other work went on although the disk was full. */
  private busyAtMs = 0;
  private readonly backlogGrew = new Condition();
  private readonly backlogShrank = new Condition();
  private readonly closed: Promise<void>;

  constructor(path: string, options: SpoolOptions) {
    this.path = path;
    this.options = options;
    this.closed = this.writeUntilEnded().catch((error: unknown) => {
      this.hasFailed = true;
      this.backlog = [];
      this.unsynced = [];
      this.backlogShrank.notifyAll();
      options.onFailure(error as Error);
    });
  }

  /** Returns null, or a promise that the caller should await before it writes more. */
  write(chunk: Buffer): Promise<void> | null {
    if (this.hasFailed) return null;
    this.backlog.push(chunk);
    this.backlogBytes += chunk.length;
    this.backlogGrew.notifyAll();
    return this.isBehind ? this.backlogShrank.wait() : null;
  }

  /** Resolves to the size of the file, or to null if the file could not be created. */
  async close(): Promise<number | null> {
    this.isEnded = true;
    this.backlogGrew.notifyAll();
    await this.closed;
    return this.wasOpened ? this.fileBytes : null;
  }

  private get isBehind(): boolean {
    const limit = this.fullSinceMs === null ? BACKLOG_BYTES_MAX : FULL_DISK_BACKLOG_BYTES_MAX;
    return this.backlogBytes >= limit;
  }

  private async writeUntilEnded(): Promise<void> {
    for (;;)
      try {
        return await this.writeThroughNewDescriptor();
      } catch (error) {
        if (!this.isRewritable || !(await this.awaitRewrite(error))) throw error;
        this.backlog = [...this.unsynced.splice(0), ...this.backlog];
        this.backlogBytes += this.writtenBytes - this.syncedBytes;
        this.writtenBytes = this.syncedBytes;
      }
  }

  private async writeThroughNewDescriptor(): Promise<void> {
    if (!this.wasOpened) await makeDirectories(dirname(this.path));
    const isRewrite = this.wasOpened;
    const creation = isRewrite ? 0 : constants.O_CREAT | constants.O_TRUNC;
    const descriptor = await openAsync(this.path, constants.O_WRONLY | creation, 0o666);
    this.wasOpened = true;
    try {
      // Linux reports a failed writeback to every new descriptor until a sync has consumed it.
      if (isRewrite) await fdatasyncAsync(descriptor).catch(ignoreFailure);
      for (;;) {
        while (this.backlog.length > 0) await this.writeBacklog(descriptor, isRewrite);
        if (this.isEnded) break;
        this.fullSinceMs = null;
        await this.backlogGrew.wait();
      }
      if (isRewrite) await fdatasyncAsync(descriptor);
    } catch (error) {
      await closeAsync(descriptor).catch(ignoreFailure);
      throw error;
    }
    await closeAsync(descriptor);
  }

  private async writeBacklog(descriptor: number, isRewrite: boolean): Promise<void> {
    const count = this.backlog.length;
    const bytes = count === 1 ? (this.backlog[0] as Buffer) : Buffer.concat(this.backlog);
    for (let offset = 0; offset < bytes.length;) {
      const length = bytes.length - offset;
      const position = isRewrite ? this.writtenBytes + offset : null;
      offset += (await writeAsync(descriptor, bytes, offset, length, position)).bytesWritten;
      this.fileBytes = Math.max(this.fileBytes, this.writtenBytes + offset);
    }
    this.backlog.splice(0, count);
    this.backlogBytes -= bytes.length;
    this.writtenBytes += bytes.length;
    if (!this.isBehind) this.backlogShrank.notifyAll();
    if (!this.isRewritable) return;
    this.unsynced.push(bytes);
    if (this.writtenBytes - this.syncedBytes < UNSYNCED_BYTES_MAX) return;
    await fdatasyncAsync(descriptor);
    this.unsynced = [];
    this.syncedBytes = this.writtenBytes;
    this.fullSinceMs = null;
    this.rewrites = 0;
  }

  /** Resolves to true when the unsynced data should be written again after `error`. */
  private async awaitRewrite(error: unknown): Promise<boolean> {
    const errno = errnoOf(error) ?? null;
    if (outageOf(error) !== undefined) return outageOf(error) === 'ended';
    if (!isFullDiskErrno(errno)) return isOutageErrno(errno) && ++this.rewrites <= REWRITES_MAX;
    const nowMs = performance.now();
    const activity = this.options.hostActivity();
    const isWorkGoingOn = this.isEnded ? activity === 'busy' : !this.isBehind;
    if (isWorkGoingOn || this.fullSinceMs === null) this.busyAtMs = nowMs;
    this.fullSinceMs ??= nowMs;
    if (!this.isBehind) this.backlogShrank.notifyAll();
    // The output may never fit, so once nothing else is going on, wait only as long as the command
    // took to produce it [P-337].
    const patienceMs = Math.min(this.fullSinceMs - this.options.startedAtMs, errorTimeoutMs());
    if (activity === 'stopping' || nowMs - this.busyAtMs > patienceMs) return false;
    await sleep(FULL_DISK_POLL_MS);
    return true;
  }
}
