/**
 * Decides whether an unchanged timestamp can be trusted to mean unchanged content. A second write
 * within one tick of the file system's clock leaves the timestamp the same ("racily clean" in Git),
 * so it can be trusted only if the file was read after that tick ended.
 *
 * A file server has its own clock, which is estimated here from the timestamps seen on each device.
 * For example, if this host saw a file stamped 12:00:00 three seconds ago by its own monotonic
 * clock, the server's clock must now read at least 12:00:03.
 */
import { cachedStatus, touchedNs, type FileStatus } from '../../fs/file-stamp.ts';

/** The assumed tick, which exceeds that of Linux (at most 10 ms) and of Windows servers (16 ms). */
const FINE_TICK_MS = 25;
/** The assumed tick if a timestamp has no fractional part. FAT has a resolution of two seconds. */
const COARSE_TICK_MS = 2_000 + FINE_TICK_MS;
/** The maximum assumed lag of a server's clock behind this host's, unless it has been measured. */
const LAG_MS_MAX = 5 * 60_000;

const millisecondsOf = (ns: bigint): number => Number(ns / 1_000_000n);

export class FileClocks {
  /** For each device, a lower bound on the offset of its clock from this host's monotonic clock. */
  private readonly offsetsMs = new Map<bigint, number>();
  private readonly measuredDevice: bigint | undefined;

  /**
   * `justWritten` is a path that this process has just changed, so its ctime gives the current time
   * on that device.
   */
  constructor(justWritten?: string) {
    const status = justWritten === undefined ? null : cachedStatus(justWritten);
    if (status === null) return;
    this.offsetsMs.set(status.dev, millisecondsOf(touchedNs(status)) - performance.now());
    this.measuredDevice = status.dev;
  }

  /**
   * How long to wait until any further write is certain to change the file's timestamp. Returns 0
   * if no wait is needed.
   */
  waitMs(status: Pick<FileStatus, 'device' | 'changedNs'>): number {
    const { device, changedNs } = status;
    const seenMs = this.observeTimestamp(status);
    const nowMs =
      device === this.measuredDevice ? seenMs : Math.max(seenMs, Date.now() - LAG_MS_MAX);
    const tickMs = changedNs % 1_000_000_000n === 0n ? COARSE_TICK_MS : FINE_TICK_MS;
    return Math.max(0, Math.min(tickMs, millisecondsOf(changedNs) + tickMs - nowMs));
  }

  /** Records a timestamp, and returns a lower bound on the device's current time. */
  private observeTimestamp({
    device,
    changedNs,
  }: Pick<FileStatus, 'device' | 'changedNs'>): number {
    const elapsedMs = performance.now();
    const earlierMs = this.offsetsMs.get(device) ?? -Infinity;
    const changedMs = millisecondsOf(changedNs);
    // Ignore a timestamp in the future, which a program may have set explicitly.
    if (changedMs > Date.now()) return earlierMs + elapsedMs;
    const offsetMs = Math.max(earlierMs, changedMs - elapsedMs);
    this.offsetsMs.set(device, offsetMs);
    return offsetMs + elapsedMs;
  }
}
