/**
 * An append-only journal of text lines, with one writer and group commit. Each `open` starts a new
 * numbered journal generation, which fences off the writers of all earlier generations. Stored
 * records call the generation's number `life`, as do the fields here that mirror them. It is
 * unrelated to the generation of a lock proof.
 *
 * `append` resolves only if its lines and all earlier lines became durable before any later
 * generation started, so the next generation will read them. Lines are stored in call order. After
 * a crash, every line whose append resolved is read back; other lines may be complete, partial or
 * missing. After a failed append, the journal refuses further appends until it is reopened.
 *
 * After `open` and before the first append, call `replace` with the lines to retain. Until then,
 * the contents can still change: lines that the previous writer never synced could be lost, and
 * that writer could append more if it was only stalled.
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
   * Starts a new generation: durably claims a number above all existing ones, then reads what
   * earlier generations wrote. Throws E_RECORD if there are contents but no generation record, and
   * E_EVICTED if another process has started the same generation or a later one.
   */
  open(incarnation: string): Promise<{ readonly life: number; readonly contents: JournalContents }>;
  /**
   * Throws E_EVICTED if a later generation has started. That generation may or may not have read
   * the lines.
   */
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

/**
 * Identifies a segment, which is one file of a journal. Its file name starts with `<life>.<index>`.
 */
export interface SegmentName {
  /** The number of the generation that wrote the segment. */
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
 * The file operations of one journal, real or simulated. coordinator/rpc/journal.ts calls them in
 * the order that gives the guarantees of JournalPort. A failure is thrown as a `storeError`
 * (base/errors/errors.ts).
 */
export interface JournalFiles {
  /** For messages. */
  readonly path: string;
  /** Durably creates the directories, and removes leftover temporary files. */
  prepare(): Promise<void>;
  /** The numbers of the generations that have started, ascending, from a fresh listing. */
  lives(): number[];
  /** Sorted by generation and index, from a fresh listing. */
  segments(): SegmentName[];
  /**
   * Creates a generation's record, exclusively and durably. Returns false if another process has
   * already created it.
   */
  createLife(generation: number, bytes: Uint8Array): Promise<boolean>;
  /** Never throws. */
  removeLife(generation: number): Promise<void>;
  /** Returns null if the segment was removed. */
  read(segment: SegmentName): Uint8Array | null;
  /** Creates an empty file under a temporary name. */
  create(): Promise<SegmentHandle>;
  /** Makes the names of segments durable. */
  syncNames(): Promise<void>;
  remove(segment: SegmentName): Promise<void>;
  /** Appends to a file for diagnosis. Only the last few such files are kept. */
  setAside(generation: number, bytes: Uint8Array): Promise<void>;
}
