/**
 * Decides whether a file's time proves anything about its content. A second write within one tick of
 * the file system's clock leaves the time unchanged ("racily clean" in git), so a reading counts only
 * if it began after that tick.
 *
 * A file server has its own clock. Each time seen on a device shows how far that clock has come at
 * least, and the monotonic clock of this host measures the rest.
 */
import { cachedStatus, touchedNs, type FileStatus } from '../../fs/file-stamp.ts';

/** Exceeds the tick of Linux (at most 10 ms) and of Windows servers (16 ms). */
const FINE_TICK_MS = 25;
/** For times in whole seconds. FAT counts in steps of two. */
const COARSE_TICK_MS = 2_000 + FINE_TICK_MS;
/** How far the clock of a server is assumed to lag at most, if no file has shown it. */
const LAG_MS_MAX = 5 * 60_000;

const millisecondsOf = (ns: bigint): number => Number(ns / 1_000_000n);

export class FileClocks {
  /** For each device, a lower bound of its clock minus the monotonic clock. */
  private readonly offsetsMs = new Map<bigint, number>();
  private readonly measuredDevice: bigint | undefined;

  /** `justWritten` is a path that this process has just changed, and so shows its device's clock. */
  constructor(justWritten?: string) {
    const status = justWritten === undefined ? null : cachedStatus(justWritten);
    if (status === null) return;
    this.offsetsMs.set(status.dev, millisecondsOf(touchedNs(status)) - performance.now());
    this.measuredDevice = status.dev;
  }

  /** How long to wait until every further write changes the file's time; 0 if that is so now. */
  waitMs(status: Pick<FileStatus, 'device' | 'changedNs'>): number {
    const { device, changedNs } = status;
    const seenMs = this.note(status);
    const nowMs =
      device === this.measuredDevice ? seenMs : Math.max(seenMs, Date.now() - LAG_MS_MAX);
    const tickMs = changedNs % 1_000_000_000n === 0n ? COARSE_TICK_MS : FINE_TICK_MS;
    return Math.max(0, Math.min(tickMs, millisecondsOf(changedNs) + tickMs - nowMs));
  }

  /** Returns the time that the device's clock has reached at least. */
  private note({ device, changedNs }: Pick<FileStatus, 'device' | 'changedNs'>): number {
    const elapsedMs = performance.now();
    const earlierMs = this.offsetsMs.get(device) ?? -Infinity;
    const changedMs = millisecondsOf(changedNs);
    // A time in the future may have been set by a program, and then says nothing about the clock.
    if (changedMs > Date.now()) return earlierMs + elapsedMs;
    const offsetMs = Math.max(earlierMs, changedMs - elapsedMs);
    this.offsetsMs.set(device, offsetMs);
    return offsetMs + elapsedMs;
  }
}
