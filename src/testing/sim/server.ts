/** Models a file server's throughput: requests beyond its capacity per millisecond are queued. */

/**
 * The number of NFSv4.2 requests per operation, assuming that the client's caches have expired.
 * Unlisted operations take one request.
 */
const REQUESTS: Partial<Record<FileOperation, number>> = {
  // Open, read, close.
  read: 3,
  list: 3,
  'register-write': 2,
  write: 3,
  'trail-write': 4,
  verify: 3,
};

/**
 * Request counts older than this are discarded. No simulated process lags this far behind another.
 */
const RETENTION_MS = 60_000;
/** Old request counts are discarded only once there are more entries than this. */
const SWEEP_SIZE = 100_000;

export class ServerLoad {
  /** The number of requests that the server handles in each millisecond of virtual time. */
  private readonly requestsByMs = new Map<number, number>();

  /**
   * Queues an operation that arrives at `atMs`, and returns how long it waits. `perMs` is the
   * number of requests that the server handles per millisecond. Lock requests omit `operation`.
   */
  waitMs(atMs: number, perMs: number, operation?: FileOperation): number {
    if (perMs === Number.POSITIVE_INFINITY) return 0;
    let servedAtMs = Math.floor(atMs);
    while ((this.requestsByMs.get(servedAtMs) ?? 0) >= perMs) servedAtMs += 1;
    const requests = (operation && REQUESTS[operation]) ?? 1;
    this.requestsByMs.set(servedAtMs, (this.requestsByMs.get(servedAtMs) ?? 0) + requests);
    if (this.requestsByMs.size > SWEEP_SIZE)
      for (const known of this.requestsByMs.keys())
        if (known < atMs - RETENTION_MS) this.requestsByMs.delete(known);
    return Math.max(0, servedAtMs - atMs);
  }
}

/**
 * A step of the simulated file system at which an `ErrorRule` or a `KillRule` can apply.
 *
 * A register is a master's state file, and 'trail-write' stores one write to it as a separate file.
 * 'sync' makes a file's content durable, and 'sync-name' its directory entry. 'verify' reads a file
 * back after an exclusive creation, to learn which process created it.
 */
export type FileOperation =
  | 'read'
  | 'list'
  | 'register-create'
  | 'register-write'
  | 'trail-write'
  | 'write'
  | 'sync'
  | 'link'
  | 'rename'
  | 'sync-name'
  | 'verify'
  | 'make-directory'
  | 'remove'
  | 'append';
