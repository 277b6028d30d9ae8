/**
 * An append-only journal of text lines with one writer and group commit. Each `open` begins a new
 * numbered life, which fences the writers of all earlier lives.
 *
 * `append` resolves only if its lines and all earlier lines became durable before any later life
 * began, so the next life reads them. Lines keep the order of the calls. After a crash, every line
 * whose append resolved is read back; other lines may be whole, partial or missing. After a failed
 * append the journal refuses further appends until it is opened again.
 *
 * After `open`, call `replace` with the lines to keep before the first append. Nothing else makes
 * the unsynced lines of an earlier life durable or drops them, and a stalled writer of that life
 * may still add to them.
 */
export interface JournalContents {
  /** The lines in order, without newlines. Includes a truncated last line. */
  readonly lines: readonly string[];
  /** True if the last line has no newline, which means that it was not committed. */
  readonly isCut: boolean;
}

export interface JournalPort {
  /** For messages. */
  readonly path: string;
  /**
   * Begins a new life: durably creates a number above all known ones, then reads what the earlier
   * lives wrote. Throws E_RECORD if there are contents but no life number, and E_EVICTED if another
   * process has begun the same life or a later one.
   */
  open(incarnation: string): Promise<{ readonly life: number; readonly contents: JournalContents }>;
  /** Throws E_EVICTED if a later life has begun. That life may or may not have read the lines. */
  append(lines: readonly string[]): Promise<void>;
  /**
   * Replaces the whole journal by a snapshot. A crash leaves either the old or the new contents.
   */
  replace(lines: readonly string[]): Promise<void>;
  /** Keeps a bounded number of unreadable lines for diagnosis. They are never read again. */
  setAside(lines: readonly string[]): Promise<void>;
  /** The current size of the journal. */
  readonly bytes: number;
  close(): void;
}

/** Names one file of a journal: `<life>.<index>`. */
export interface SegmentName {
  readonly life: number;
  readonly index: number;
}

/** An open segment. It has a temporary name until `name` is called. */
export interface SegmentHandle {
  /** Appends all of the bytes or throws. Not synced. */
  append(bytes: Uint8Array): Promise<void>;
  sync(): Promise<void>;
  /** Gives the file its final name without replacing another file. Not synced. */
  name(segment: SegmentName): Promise<void>;
  /** Closes the file, and removes it if it still has its temporary name. Never throws. */
  close(): Promise<void>;
}

/**
 * The file operations of one journal, real or simulated. coordinator/rpc/journal.ts calls them in the order
 * that gives the guarantees of JournalPort. Failures are store errors.
 */
export interface JournalFiles {
  /** For messages. */
  readonly path: string;
  /** Durably creates the directories, and removes leftover temporary files. */
  prepare(): Promise<void>;
  /** The numbers of the lives that have begun, ascending, from a fresh listing. */
  lives(): number[];
  /** Sorted by life and index, from a fresh listing. */
  segments(): SegmentName[];
  /** A durable create-once. Returns false if another process has created this life. */
  createLife(life: number, bytes: Uint8Array): Promise<boolean>;
  /** Never throws. */
  removeLife(life: number): Promise<void>;
  /** Returns null if the segment was removed. */
  read(segment: SegmentName): Uint8Array | null;
  /** Creates an empty file under a temporary name. */
  create(): Promise<SegmentHandle>;
  /** Makes the names of segments durable. */
  syncNames(): Promise<void>;
  remove(segment: SegmentName): Promise<void>;
  /** Appends to a file for diagnosis. Only the last few such files are kept. */
  setAside(life: number, bytes: Uint8Array): Promise<void>;
}
