/**
 * Records the main thread's current blocking file system call in shared memory, so that a watchdog
 * thread can detect and report a hang.
 */

/**
 * The watched functions of `node:fs`, in both their synchronous and asynchronous forms. `rm` is
 * omitted because it is a series of calls.
 */
export const FS_CALL_NAMES = [
  ...['open', 'close', 'read', 'write', 'writev', 'fsync', 'fdatasync', 'ftruncate'],
  ...['readFile', 'writeFile', 'appendFile', 'copyFile'],
  ...['stat', 'lstat', 'fstat', 'statfs', 'access', 'exists', 'readlink', 'realpath'],
  ...['link', 'symlink', 'rename', 'unlink', 'chmod', 'utimes', 'lutimes', 'futimes'],
  ...['mkdir', 'mkdtemp', 'rmdir', 'opendir', 'readdir'],
] as const;
const CALL_NAMES = [...FS_CALL_NAMES, 'watch', 'flock', 'fcntl'] as const;
export type CallName = (typeof CALL_NAMES)[number];

export interface FileCallTarget {
  readonly path: string;
  /** True if the path is in one of the job's directories. */
  readonly isWatched: boolean;
}

const INDEX_BY_CALL_NAME = new Map(CALL_NAMES.map((name, index) => [name, index]));
const NO_CALL = -1;
/**
 * The indexes of the 32-bit fields in the header of the shared memory. The errno and the path follow.
 * `NAME` holds an index into `CALL_NAMES`, or `NO_CALL`. `IS_FROZEN` is set by `hold`, and
 * `SLOW_MS` by `markSlow`.
 */
const [CALLS_BEGUN, NAME, IS_WATCHED, PATH_LENGTH, IS_FROZEN, SLOW_MS] = [0, 1, 2, 3, 4, 5];
const ERRNO_LENGTH = 6;
const HEADER_BYTES = 28;
const ERRNO_BYTES_MAX = 16;
const PATH_BYTES_MAX = 4096;

/**
 * The shared record of the current call, written by the main thread and read by the watchdog.
 * `begin` uses non-atomic stores, which is safe because the watchdog acts only on values that have
 * been unchanged for seconds.
 */
export class BlockingCall {
  readonly memory: SharedArrayBuffer;
  private readonly header: Int32Array;
  private readonly errno: Buffer;
  private readonly path: Buffer;
  private target: FileCallTarget | null = null;

  /**
   * The main thread omits `memory`. The watchdog thread passes the `memory` of the main thread's
   * instance.
   */
  constructor(memory?: SharedArrayBuffer) {
    this.memory = memory ?? new SharedArrayBuffer(HEADER_BYTES + ERRNO_BYTES_MAX + PATH_BYTES_MAX);
    this.header = new Int32Array(this.memory, 0, HEADER_BYTES / 4);
    this.errno = Buffer.from(this.memory, HEADER_BYTES, ERRNO_BYTES_MAX);
    this.path = Buffer.from(this.memory, HEADER_BYTES + ERRNO_BYTES_MAX);
    if (memory === undefined) this.header[NAME] = NO_CALL;
  }

  begin(name: CallName, target: FileCallTarget): void {
    if (target !== this.target) {
      this.target = target;
      this.header[PATH_LENGTH] = this.path.write(target.path);
      this.header[IS_WATCHED] = Number(target.isWatched);
    }
    this.header[ERRNO_LENGTH] = 0;
    Atomics.add(this.header, CALLS_BEGUN, 1);
    this.header[NAME] = INDEX_BY_CALL_NAME.get(name) ?? NO_CALL;
  }

  /** Records that the current call is waiting because the file system answers with `errno`. */
  markFailing(errno: string): void {
    this.header[ERRNO_LENGTH] = this.errno.write(errno);
  }

  /** The errno that was passed to `markFailing` since the latest call began, as an optional field. */
  get failure(): { readonly errno?: string } {
    const length = this.header[ERRNO_LENGTH];
    return length === 0 ? {} : { errno: this.errno.toString('utf8', 0, length) };
  }

  /**
   * Marks the call as finished. Returns the duration last passed to `markSlow` during the call, or
   * 0.
   */
  end(): number {
    Atomics.store(this.header, NAME, NO_CALL);
    if (Atomics.load(this.header, IS_FROZEN) === 1) Atomics.wait(this.header, IS_FROZEN, 1);
    return Atomics.exchange(this.header, SLOW_MS, 0);
  }

  /**
   * Records how long the current call has been waiting. The watchdog thread calls this, so that the
   * main thread can report an outage once the call returns.
   */
  markSlow(waitedMs: number): void {
    Atomics.store(this.header, SLOW_MS, waitedMs);
  }

  /**
   * Makes the main thread block forever when its current or next call returns. The watchdog calls
   * this before it kills the process, so that it can close the process's files without the main
   * thread using them again. Returns true if the main thread is in a call now.
   */
  hold(): boolean {
    Atomics.store(this.header, IS_FROZEN, 1);
    return Atomics.load(this.header, NAME) !== NO_CALL;
  }

  /**
   * The number of calls started so far. It lets the watchdog distinguish one long call from a
   * series of short ones.
   */
  get callsBegun(): number {
    return Atomics.load(this.header, CALLS_BEGUN);
  }

  get current(): { readonly name: CallName; readonly target: FileCallTarget } | null {
    const name = CALL_NAMES[Atomics.load(this.header, NAME)];
    if (name === undefined) return null;
    const path = this.path.toString('utf8', 0, this.header[PATH_LENGTH]);
    return { name, target: { path, isWatched: this.header[IS_WATCHED] === 1 } };
  }
}
