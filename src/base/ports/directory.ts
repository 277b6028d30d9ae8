/**
 * The interface to the coordination directory that the masters share (docs/internals/protocol.md).
 *
 * Every implementation provides the guarantees below across independent clients of one file system,
 * given a bounded but unknown visibility delay. Callers must allow for two things:
 *
 * - A read may miss a write that has already returned. The write only becomes visible eventually.
 * - A return code may be wrong: after a lost reply, a call that succeeded reports a failure. This
 *   is why some operations verify their effect by reading.
 *
 * Paths are relative to the coordination directory, because mount points differ between hosts.
 * Their segments are joined by '/' and are never '.' or '..'.
 */
import type { Frame } from '../records/record-kinds.ts';
import type { Concurrency } from './concurrency.ts';

export type SharedPath = string;

/**
 * Writes a register, the file in which one master publishes its state. The file has two lines of
 * fixed capacity, which its only writer rewrites alternately, in place. Each write is called a
 * frame.
 */
export interface RegisterWriter {
  /**
   * Writes one frame, as a line of exactly `capacity` bytes including the newline. Even sequence
   * numbers overwrite the first line, and odd ones the second. If another client may read the file,
   * also sets its length to `2 * capacity + sequence % 32`, so that the length changes with every
   * write. The call blocks, and syncs the file if the mount requires that. Throws a `storeError`
   * (base/errors/errors.ts).
   *
   * `inBurst` is a hint that writes are following each other quickly. The writer may then rewrite
   * more of the file than the one line, if that saves a request to the server. The resulting
   * content is the same.
   */
  write(line: Uint8Array, sequence: number, inBurst?: boolean): void;
  close(): void;
}

/**
 * A file that is read directly from the server, bypassing the client's cache. It is opened on the
 * first read and then stays open.
 */
export interface DirectFile {
  /**
   * Returns exactly `length` bytes, or null on any failure. Call `SharedDirectory.readFresh` to get
   * the reason for a failure.
   */
  read(offset: number, length: number): Uint8Array | null;
  /**
   * Like `read`, but runs in the thread pool instead of blocking. Only one read may be in progress.
   */
  readInPool(offset: number, length: number): Promise<Uint8Array | null>;
  close(): void;
}

export type OpenDirect = (path: SharedPath) => DirectFile;

/**
 * Writes a register as a trail: a directory in which each frame is a new file, named by the frame's
 * sequence number.
 */
export interface TrailWriter {
  /**
   * Writes one frame, and removes all but the last few. An early reader may find the file half
   * written. The call blocks, and syncs the file if the mount requires that. Throws a `storeError`.
   */
  write(frame: Uint8Array, sequence: number): void;
}

export type CreateOnceOutcome =
  /** The file now holds exactly our bytes, whatever the link call reported. */
  | { readonly outcome: 'created' }
  /** The file holds another writer's bytes, which are returned as read. */
  | { readonly outcome: 'exists'; readonly bytes: Uint8Array };

/** The result of reading a path that may hold any kind of file. */
export type FileReading =
  | {
      readonly kind: 'bytes';
      readonly bytes: Uint8Array;
      /**
       * Time since the last write, by the file's mtime and this host's clock. Omitted if unknown.
       */
      readonly ageMs?: number;
    }
  | { readonly kind: 'absent' }
  /** The file exceeds the size limit, and was not read. */
  | { readonly kind: 'too-large'; readonly bytes: number }
  /** A symbolic link, directory, FIFO, socket, device or unreadable file. It was not followed. */
  | { readonly kind: 'odd'; readonly reason: string };

/**
 * Non-blocking versions of `SharedDirectory.readFresh` and `listFresh`, for reading ahead. They
 * resolve to null on any failure. The caller then falls back to the blocking call, which reports
 * the error.
 */
export interface Prefetcher {
  /** How many of these calls may run at once. */
  readonly lanes: Concurrency;
  readonly read: (path: SharedPath, maxBytes: number) => Promise<Uint8Array | null>;
  readonly list: (path: SharedPath) => Promise<string[] | null>;
}

export interface SharedDirectory {
  /**
   * Opens the file by name, reads it and closes it. Returns null if the name is absent. A client
   * may cache "not found" for 30 s, so call `listFresh` first unless the name is known to
   * exist.
   *
   * Throws E_RECORD if the file is larger than `maxBytes` or not a regular file. `known` is the
   * result of an earlier read; if the content is unchanged, that same array may be returned.
   */
  readFresh(path: SharedPath, maxBytes: number, known?: Uint8Array | null): Uint8Array | null;
  /** Like `readFresh`, for `length` bytes from `offset`. Returns fewer only at the end of the file. */
  readPart?(path: SharedPath, offset: number, length: number): Uint8Array | null;
  /**
   * Reads files concurrently, each as `readFresh` does. Omits a file that is absent or unreadable;
   * call `readFresh` to get the reason.
   */
  readTogether?(
    files: readonly { readonly path: SharedPath; readonly known: Uint8Array | null }[],
    maxBytes: number,
  ): Promise<ReadonlyMap<SharedPath, Uint8Array>>;
  /**
   * Decodes one line of a register as coordinator/members/rules/register.ts does. Lets several
   * masters in one process share the decoding of the same bytes.
   */
  decodeLine?(line: Uint8Array): LineReading;
  /** Reopens a directory and returns its sorted names, or null if it is absent. */
  listFresh(path: SharedPath): string[] | null;
  /** Null on a local disk, where reading ahead would only cost memory. */
  prefetcher?(): Prefetcher | null;
  /**
   * Checks whether a path exists, bypassing any cached "not found" result for it or its parents. A
   * negative answer costs several server requests.
   */
  existsNow?(path: SharedPath): boolean;
  /**
   * Returns a function that opens other clients' registers as `DirectFile`s, or null if bypassing
   * the cache is currently unsafe or would not be faster [P-340].
   */
  directOpener?(): OpenDirect | null;
  /** Creates the register file and keeps it open. Fails if the name exists. */
  createRegister(path: SharedPath, capacity: number): RegisterWriter;
  /** Creates the directory for a register's frame files. Its parent must exist. */
  createTrail(path: SharedPath): TrailWriter;
  /**
   * Publishes `bytes` under `path` if and only if the name is free. Writes and syncs a temporary
   * file, calls link(2) (or creates with O_EXCL where links are unsupported), syncs the name, and
   * verifies by reading back. The file is durable on return unless `durable` is false.
   *
   * Two callers that write identical bytes both get 'created'. To identify a single winner, include
   * something unique to the caller in the bytes.
   *
   * `maxBytes` limits the size of an existing file that is read back.
   *
   * Set `alone` if no other writer can use this name, for example because it is random. The file is
   * then created with O_EXCL and without a temporary file, so an early reader may find it half
   * written.
   *
   * Where links are unsupported, a file whose sync fails is removed. Set `staysIfWhole` to leave it
   * in place, if readers may already have acted on it.
   *
   * Set `mayBeRetired` if a peer may rename the parent directory in order to delete it (see
   * `retire`). With a stale cache, this client could still create the file in the renamed
   * directory, where no reader would find it. The option makes the call fail with ENOENT in that
   * case.
   */
  createOnce(
    path: SharedPath,
    bytes: Uint8Array,
    options?: {
      durable?: boolean;
      maxBytes?: number;
      alone?: boolean;
      staysIfWhole?: boolean;
      mayBeRetired?: boolean;
    },
  ): Promise<CreateOnceOutcome>;
  /**
   * Renames a complete file over `path`, without syncing. Used only to measure visibility: the
   * protocol never renames over a file, because that is slow on some mounts and refused on others.
   */
  replace(path: SharedPath, bytes: Uint8Array): Promise<void>;
  /** Syncs a complete file that any process has written, and its name. */
  makeDurable(path: SharedPath): Promise<void>;
  /** Durably creates a directory and its missing parents. The directory may already exist. */
  makeDirectory(path: SharedPath): Promise<void>;
  /**
   * Like `makeDirectory`, with fewer syncs. Use it for directories that only hold files, and not
   * for marker directories, whose existence records a fact. A crash may lose such a directory until
   * it contains a durable file, so a later run must create it again.
   */
  makeContainers(paths: readonly SharedPath[]): Promise<void>;
  /**
   * Like `readFresh`, for a path that may hold any kind of file. An oversized or special file is
   * reported in the result instead of thrown.
   */
  examine(path: SharedPath, maxBytes: number): FileReading;
  /** Whether this host's clock sets file times, rather than a server's. False if unknown. */
  keepsOwnTime?(): boolean;
  /** Whether one clock sets all file times, whichever host writes. False if unknown. */
  hasOneClock?(): boolean;
  /**
   * Renames `path`, which may be a link or a directory, to the free name `target` on the same file
   * system. Not synced. Does nothing if `path` is absent.
   */
  move(path: SharedPath, target: SharedPath): Promise<void>;
  /**
   * Durably renames a directory to `target` on the same file system, without replacing any data.
   * Returns 'taken' if `target` exists, and 'absent' if the directory does not.
   */
  retire(path: SharedPath, target: SharedPath): Promise<'moved' | 'absent' | 'taken'>;
  /**
   * Removes a directory if it is empty. Returns false if it has entries, and true if it is absent.
   */
  removeDirectory(path: SharedPath): Promise<boolean>;
  /** Removes a name if present. */
  remove(path: SharedPath): Promise<void>;
  /** Appends to a file that only this process writes, such as a log. Not synced. */
  append(path: SharedPath, bytes: Uint8Array): Promise<void>;
  /** The path on this host, for messages and commands. It is never written into a record. */
  hostPath(path: SharedPath): string;
}

/** The result of decoding one of a register's two lines. */
export type LineReading =
  | { readonly kind: 'frame'; readonly frame: Frame }
  /** Never written: the line holds spaces or zero bytes. */
  | { readonly kind: 'blank' }
  | { readonly kind: 'damaged'; readonly reason: string };
