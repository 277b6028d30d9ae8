/** The file call that blocks the main thread, in memory that another thread can read meanwhile. */

/** The watched functions of `node:fs`, in their blocking and pooled forms. `rm` is a series of calls. */
export const FS_CALL_NAMES = [
  ...['open', 'close', 'read', 'write', 'writev', 'fsync', 'fdatasync', 'ftruncate'],
  ...['readFile', 'writeFile', 'appendFile', 'copyFile'],
  ...['stat', 'lstat', 'fstat', 'statfs', 'access', 'exists', 'readlink', 'realpath'],
  ...['link', 'symlink', 'rename', 'unlink', 'chmod', 'utimes', 'lutimes', 'futimes'],
  ...['mkdir', 'mkdtemp', 'rmdir', 'opendir', 'readdir'],
] as const;
const CALL_NAMES = [...FS_CALL_NAMES, 'watch', 'flock', 'fcntl'] as const;
export type CallName = (typeof CALL_NAMES)[number];

export interface Target {
  readonly path: string;
  /** The path is in one of the job's directories. */
  readonly isWatched: boolean;
}

const NUMBERS = new Map(CALL_NAMES.map((name, index) => [name, index]));
const NO_CALL = -1;
const [BEGUN, NAME, IS_WATCHED, PATH_LENGTH, IS_HELD, SLOW_MS] = [0, 1, 2, 3, 4, 5];
const HEADER_BYTES = 24;
const PATH_BYTES_MAX = 4096;

/** `begin` makes plain stores, because the reader acts only on values that have stood for seconds. */
export class BlockingCall {
  readonly memory: SharedArrayBuffer;
  private readonly header: Int32Array;
  private readonly path: Buffer;
  private target: Target | null = null;

  /** The reading thread passes the `memory` of the writing one. */
  constructor(memory?: SharedArrayBuffer) {
    this.memory = memory ?? new SharedArrayBuffer(HEADER_BYTES + PATH_BYTES_MAX);
    this.header = new Int32Array(this.memory, 0, HEADER_BYTES / 4);
    this.path = Buffer.from(this.memory, HEADER_BYTES);
    if (memory === undefined) this.header[NAME] = NO_CALL;
  }

  begin(name: CallName, target: Target): void {
    if (target !== this.target) {
      this.target = target;
      this.header[PATH_LENGTH] = this.path.write(target.path);
      this.header[IS_WATCHED] = Number(target.isWatched);
    }
    Atomics.add(this.header, BEGUN, 1);
    this.header[NAME] = NUMBERS.get(name) ?? NO_CALL;
  }

  /** Returns the time that was last passed to `markSlow` during the call, or 0. */
  end(): number {
    Atomics.store(this.header, NAME, NO_CALL);
    if (Atomics.load(this.header, IS_HELD) === 1) Atomics.wait(this.header, IS_HELD, 1);
    return Atomics.exchange(this.header, SLOW_MS, 0);
  }

  markSlow(waitedMs: number): void {
    Atomics.store(this.header, SLOW_MS, waitedMs);
  }

  /** Stops the main thread for good when a call returns. True if it is in a call now. */
  hold(): boolean {
    Atomics.store(this.header, IS_HELD, 1);
    return Atomics.load(this.header, NAME) !== NO_CALL;
  }

  /** Changes whenever a call begins, so that the time before a call does not count for it. */
  get begun(): number {
    return Atomics.load(this.header, BEGUN);
  }

  get current(): { readonly name: CallName; readonly target: Target } | null {
    const name = CALL_NAMES[Atomics.load(this.header, NAME)];
    if (name === undefined) return null;
    const path = this.path.toString('utf8', 0, this.header[PATH_LENGTH]);
    return { name, target: { path, isWatched: this.header[IS_WATCHED] === 1 } };
  }
}
