/**
 * Exclusive locks on regular files in the shared directory. Every call is asynchronous, so that an
 * implementation can run it in another process, where a hang cannot block the master.
 *
 * Whatever its type, a lock belongs to the descriptor that acquired it, and not to the whole
 * process. With `--lock names`, a lock is not released if its holder dies, so callers must not wait
 * for one indefinitely.
 */
import type { FailureKind } from '../errors/failure-kinds.ts';
import type { SharedPath } from './directory.ts';
import type { LockKind } from '../records/lock-kinds.ts';

export type LockOutcome =
  | { readonly kind: 'acquired' }
  /** Another descriptor holds the lock. Only the errnos EAGAIN and EACCES count as contention. */
  | { readonly kind: 'contended' }
  /**
   * Any other errno. `text` gives the errno and its usual cause. Implementations report
   * pseudo-errnos for a call that never returned, and for a lock that was lost when the process
   * holding it exited.
   */
  | {
      readonly kind: 'failed';
      readonly errno: string;
      readonly text: string;
      /** Set with a pseudo-errno. */
      readonly failureKind?: FailureKind;
    };

/** (st_dev, st_ino) as decimal strings, compared only on the client that observed them. */
export interface FileIdentity {
  readonly device: string;
  readonly inode: string;
}

/** A lock file, opened for reading and writing without following a symbolic link. */
export interface LockDescriptor {
  readonly identity: FileIdentity;
  /**
   * Makes one non-blocking attempt. On a descriptor that holds the lock, the outcome is
   * 'acquired', except on servers that refuse even the holder (SMB), where it is 'contended'.
   */
  tryExclusive(): Promise<LockOutcome>;
  /**
   * Reads at most 4096 bytes through this descriptor. Throws a `storeError` (base/errors/errors.ts)
   * with errno EACCES if another descriptor's lock blocks reads (SMB).
   */
  read(): Promise<Uint8Array>;
  /** Closing releases the lock. */
  close(): Promise<void>;
}

/** An open directory. Names are resolved relative to its descriptor, not to its path. */
export interface DirectoryAnchor {
  readonly identity: FileIdentity;
  /** Opens an existing regular file relative to the anchor. Throws a `storeError`. */
  openLock(name: string): Promise<LockDescriptor>;
  /**
   * Creates the lock file if needed and, while holding its lock, writes `record` if the file is
   * empty. Returns 'different' if the file holds other bytes.
   */
  prepareLock(name: string, record: Uint8Array): Promise<'wrote' | 'same' | 'different'>;
  close(): Promise<void>;
}

export interface OpenLockOptions {
  readonly create: boolean;
  readonly kind?: LockKind;
}

export interface LockPort {
  /**
   * The lock types that `open` and `anchor` accept. If omitted, only flock is supported. Both
   * methods default to flock.
   */
  readonly kinds?: readonly LockKind[];
  /**
   * Opens a lock file by path. The ledger uses this for the locks that it holds briefly while
   * writing.
   */
  open(path: SharedPath, options: OpenLockOptions): Promise<LockDescriptor>;
  /** Opens a directory by path, without following a symbolic link in the last component. */
  anchor(path: SharedPath, kind?: LockKind): Promise<DirectoryAnchor>;
  /**
   * Ends the port's helper process, if any. This releases all locks still held through the port.
   */
  close?(): void;
}

/**
 * Wraps a `LockPort` so that each file is opened with the lock type that `currentKind` returns at
 * that moment.
 */
export const locksOfKind = (locks: LockPort, currentKind: () => LockKind): LockPort => ({
  open: (path, options) => locks.open(path, { ...options, kind: currentKind() }),
  anchor: (path) => locks.anchor(path, currentKind()),
  close: () => locks.close?.(),
});

/** The identity of one of a job's roots (its coordination and output directories) at one moment. */
export interface RootObservation extends FileIdentity {
  /** The type, source and options of the directory's mount, if they are known. */
  readonly mount?: string;
}

/**
 * Identifies the directory that is currently at one of the job's paths, so that a replacement or
 * remount can be detected. Nothing is cached.
 */
export interface RootObserver {
  /**
   * The directory's name in messages: 'state root' for the coordination directory, or 'publication
   * root' for the output directory.
   */
  readonly label: string;
  observe(): Promise<RootObservation>;
}
