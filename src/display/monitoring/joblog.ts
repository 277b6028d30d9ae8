/**
 * Implements `--joblog`: one line per finished item, in the format of GNU parallel.
 *
 * Guarantee: the masters of a job write to a regular file one at a time (joblog-lock.ts), and write
 * only whole lines. After an outage or on a full disk, the lines are kept and written later. Nothing
 * more is written after any other failure.
 */
import { closeSync, fstatSync, openSync } from 'node:fs';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { lacksSpace } from '../../base/async/full-disk.ts';
import { invariant } from '../../base/errors/assert.ts';
import { outageOf, storeError, type FlockstepError } from '../../base/errors/errors.ts';
import { closeQuietly } from '../../host/fs/read.ts';
import { appendLines, isClosedPipe, writeAll } from '../../host/fs/user-files.ts';
import type { JoblogLock } from './joblog-lock.ts';
import type { EndedCommand } from './ended-items.ts';

/** The minimum pause between appends, so that the lines of fast items share one sync. */
const PAUSE_MS_MIN = 20;
const FULL_DISK_POLL_MS = 1_000;

const HEADER_LINE = [
  'Seq',
  'Host',
  'Starttime',
  'JobRuntime',
  'Send',
  'Receive',
  'Exitval',
  'Signal',
  'Command',
].join('\t');

/** GNU parallel logs a timeout with these values. */
const TIMED_OUT = { exit: -1, signal: constants.signals.SIGTERM };

/** Returns 0 if there is no signal. Real-time signals are named by number, such as SIG35. */
const signalNumber = (name: string | null): number => {
  const signals = constants.signals as Readonly<Record<string, number | undefined>>;
  return name === null ? 0 : (signals[name] ?? Number(name.slice('SIG'.length)));
};

export const formatJoblogLine = (ended: EndedCommand): string => {
  const { exit, signal } = ended.timedOut
    ? TIMED_OUT
    : { exit: ended.exitStatus ?? 0, signal: signalNumber(ended.signal) };
  return [
    ended.place ?? 0,
    ended.host.replaceAll(/\s/g, '?'),
    (ended.startedAt / 1000).toFixed(3),
    (ended.durationMs / 1000).toFixed(3).padStart(10),
    0,
    ended.stdout.bytes,
    exit,
    signal,
    // Replace newlines with NULs, so that each entry stays on one line.
    ended.command.replaceAll('\n', '\0'),
  ].join('\t');
};

export class Joblog {
  private readonly path: string;
  private readonly onFailure: (failure: FlockstepError) => void;
  /** Set for a pipe or a device, which stays open. A regular file is opened for each append. */
  private readonly descriptor: number | null = null;
  private lock: JoblogLock | null = null;
  /** Lines buffered for the next append. */
  private pending = '';
  private writing: Promise<void> | null = null;
  private hasWriteFailed = false;
  private isClosing = false;

  /** Throws E_STORE at once if the file cannot be opened for appending. */
  constructor(path: string, onFailure: (failure: FlockstepError) => void) {
    this.path = path;
    this.onFailure = onFailure;
    try {
      const descriptor = openSync(path, 'a');
      if (fstatSync(descriptor).isFile()) closeSync(descriptor);
      else this.descriptor = descriptor;
    } catch (error) {
      throw storeError('open', path, error);
    }
  }

  /** Writes the header if the file is empty. Must be called before `add`. */
  begin(lock: JoblogLock): void {
    this.lock = lock;
    if (this.descriptor !== null) this.pending = `${HEADER_LINE}\n`;
    this.writing = this.writePending(lock);
  }

  add(ended: EndedCommand): void {
    invariant(this.lock !== null, 'a master begins before it ends an item');
    if (this.hasWriteFailed) return;
    this.pending += `${formatJoblogLine(ended)}\n`;
    this.writing ??= this.writePending(this.lock);
  }

  /** Resolves when every line is written, or `onFailure` was called. */
  async close(): Promise<void> {
    this.isClosing = true;
    await this.writing;
    this.lock?.close();
    if (this.descriptor !== null) closeQuietly(this.descriptor);
  }

  private async writePending(lock: JoblogLock): Promise<void> {
    try {
      do {
        if (this.descriptor === null) await this.appendWhenPossible(lock);
        else await writeAll(this.descriptor, Buffer.from(this.takePending()));
      } while (this.pending !== '');
    } catch (error) {
      this.hasWriteFailed = true;
      if (!isClosedPipe(error)) this.onFailure(storeError('write to', this.path, error));
    }
    this.writing = null;
  }

  /** On a full disk, gives up only if an append that began after `close` fails too. */
  private async appendWhenPossible(lock: JoblogLock): Promise<void> {
    for (;;) {
      const isLastTry = this.isClosing;
      try {
        return await this.appendUnderLock(lock);
      } catch (error) {
        if (outageOf(error) === 'ended') continue;
        if (isLastTry || !lacksSpace(storeError('write to', this.path, error))) throw error;
        if (!this.isClosing) await sleep(FULL_DISK_POLL_MS);
      }
    }
  }

  private async appendUnderLock(lock: JoblogLock): Promise<void> {
    let heldSinceMs = 0;
    await lock.hold(async () => {
      heldSinceMs = performance.now();
      const lines = this.pending;
      await appendLines(this.path, `${HEADER_LINE}\n`, lines);
      this.pending = this.pending.slice(lines.length);
    });
    // Leaves the lock free at least half of the time, so that other masters get their turn.
    await sleep(Math.max(PAUSE_MS_MIN, performance.now() - heldSinceMs));
  }

  private takePending(): string {
    const lines = this.pending;
    this.pending = '';
    return lines;
  }
}
