/**
 * The file operations used to commit results (runner/commit/commit.ts), all below one root
 * directory.
 *
 * Paths are relative to the root and '/'-separated; '' is the root. No operation follows a symbolic
 * link in the last component. A new or removed name is durable only after `syncDirectory` of its
 * directory. Failures are thrown as `storeError`s, and an operation that failed may still have
 * taken effect. No operation blocks the event loop on a file server.
 *
 * `walk`, `hash` and `copyTemporary` read a command's output. A problem with such a file (it is
 * missing, special or forbidden, or its path is too long) is returned. A file system failure is
 * thrown instead, so that the step is retried and the command is not blamed.
 */
import type { Concurrency } from './concurrency.ts';

/** A Buffer is used if the path is not valid UTF-8. */
export type FilePath = string | Buffer;

/** The result of hashing a regular file. */
export interface ContentFacts {
  readonly kind: 'content';
  readonly sha256: string;
  readonly bytes: number;
  /**
   * The number of hard links. With more than one, the content may be changed through another name.
   */
  readonly links: number;
}

/** Why a file could not be hashed. */
export interface ContentRefusal {
  readonly kind: 'absent' | 'unreadable' | 'too-large' | 'not-a-file';
  readonly text: string;
  /** The errno of the call that failed, if one did. */
  readonly errno?: string;
}

export interface Attributes {
  /** The permission bits. */
  readonly mode: number;
  /** Unix microseconds. */
  readonly modifiedUs: number;
}

export interface SyncedFile {
  /** The result of `versionOf` just before the sync. */
  readonly version: string;
  /**
   * Set for a small file, which is hashed right after the sync so that it need not be opened again.
   */
  readonly content?: ContentFacts;
  readonly attributes?: Attributes | undefined;
}

export interface TreeEntry {
  /** Relative to the directory that was walked. */
  readonly name: string;
  /** 'closed' is a directory that cannot be listed. */
  readonly kind: 'file' | 'link' | 'other' | 'closed';
  /**
   * The raw bytes of a name that is not valid UTF-8. `name` then shows those bytes as escape
   * sequences.
   */
  readonly nameBytes?: Buffer;
  /** Why a directory cannot be listed. */
  readonly errno?: string;
}

/** A file that one process holds open and appends to. Calls must not overlap. */
export interface AppendOnlyFile {
  append(bytes: Uint8Array): Promise<void>;
  sync(): Promise<void>;
  close(): void;
}

export interface OutputFiles {
  /** How many files of an attempt to work on at a time. Default: one. */
  lanes?(): Concurrency;
  /** For commands and for messages. Never written into a record. */
  hostPath(path: string): string;
  /** Yields to the event loop, so that a long series of synchronous calls delays no heartbeat. */
  turn(): Promise<void>;
  /** 16 hex digits that no other call in any process returns. */
  randomName(): string;
  exists(path: string): Promise<boolean>;
  /** Like `exists` for a file that `touch` has created, but bypasses this client's cache. */
  stillExists(path: string): Promise<boolean>;
  isDirectory(path: string): Promise<boolean>;
  /** Empty when the directory is absent. */
  list(path: string): Promise<string[]>;
  /**
   * Lists everything below `path` except directories, sorted. Returns null if there are more than
   * `entriesMax` entries. If `path` itself cannot be listed, returns a single entry of kind
   * 'closed' with the name ''. `onDirectory` is called for each directory below `path`.
   */
  walk(
    path: string,
    entriesMax: number,
    onDirectory?: (entry: Pick<TreeEntry, 'name' | 'nameBytes'>, attributes: Attributes) => void,
  ): Promise<TreeEntry[] | null>;
  /** Null when it is absent. Throws E_RECORD unless it is a regular file of at most `maxBytes`. */
  read(path: string, maxBytes: number): Promise<Uint8Array | null>;
  /** The target of a symbolic link; null if `path` is not a link. */
  readLink(path: FilePath): Promise<Uint8Array | null>;
  /**
   * A string that changes when the file is written, replaced or linked. Null if it cannot be
   * determined.
   */
  versionOf(path: FilePath): Promise<string | null>;
  /** Waits up to `timeoutMs` for a file that this host does not see yet. */
  hash(
    path: FilePath,
    maxBytes: number,
    timeoutMs?: number,
    onAttributes?: (attributes: Attributes) => void,
  ): Promise<ContentFacts | ContentRefusal>;

  /** The parent must exist. An existing directory is fine; anything else throws E_DIRECTORY. */
  makeDirectory(path: string): Promise<void>;
  /** Like `makeDirectory`, but first removes anything that is already at `path`. */
  makeEmptyDirectory(path: string): Promise<void>;
  /** Creates an empty file unless the name exists. Syncs nothing. */
  touch(path: string): Promise<void>;
  /**
   * Keeps a scratch file system from purging a stored file as old when a command has just produced
   * the same content again. Copies the timestamp of the command's new file, `source`, to the stored
   * file, `path`. `stored` holds the current attributes of `path`; if they are already recent,
   * nothing is changed.
   */
  renewTime?(path: string, stored: Attributes, source: FilePath): Promise<void>;
  /**
   * Refreshes this client's cache of `directory`, so that it sees names that other hosts have moved
   * or replaced.
   */
  renewNames?(directory: string): Promise<void>;
  /** Writes a new file and syncs its data. False when the name is taken. */
  create(path: string, bytes: Uint8Array): Promise<boolean>;
  /** Writes a file under a new hidden name in `directory`, syncs its data, and returns its path. */
  writeTemporary(directory: string, bytes: Uint8Array): Promise<string>;
  /**
   * Like `writeTemporary`, for a copy of `source`. Null unless the copy has the expected digest.
   */
  copyTemporary(
    directory: string,
    source: FilePath,
    expected: { readonly sha256: string; readonly bytes: number },
  ): Promise<string | null>;
  /** Creates an empty file under a name that no other process uses. */
  createAppendOnly(path: string): Promise<AppendOnlyFile>;

  /** 'refused' means that the file system has no hard links. */
  link(source: FilePath, target: string): Promise<'linked' | 'exists' | 'refused'>;
  /** Renames a temporary file over `target`; removes it when that fails. */
  replace(temporary: string, target: string): Promise<void>;
  /** Renames `source`, if it is there, whatever its permissions. */
  move(source: string, target: string): Promise<void>;
  /** Does nothing if the name is absent. */
  remove(path: string): Promise<void>;
  /**
   * Removes a tree, if it exists, regardless of depth and permissions. `expected` lists the paths
   * that it probably contains, which avoids listing directories that contain nothing else.
   */
  removeTree(path: string, expected?: readonly FilePath[]): Promise<void>;

  /**
   * Resolves to null if the file is absent. If the fsync itself fails, the error's `operation` is
   * 'sync', and the data must count as lost: a second fsync may report success without writing
   * anything. A caller that has hashed the file already passes `hashes: false`.
   */
  syncFile(path: FilePath, options?: { readonly hashes: boolean }): Promise<SyncedFile | null>;
  /** Does nothing if the directory is absent. May be called again after a failure. */
  syncDirectory(path: FilePath): Promise<void>;
}
