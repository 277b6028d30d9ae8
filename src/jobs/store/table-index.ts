/**
 * Reads the tables that `--results table` writes: either all lines in order, or the lines of one
 * item. The index stores only the position of each line, and an update reads only newly appended
 * data.
 */
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { listEvenIfNew } from '../../base/async/record-reader.ts';
import { isTableName, outputLayout, stageOwnerOf } from '../../base/records/output-layout.ts';
import {
  linesOfTable,
  openResult,
  TABLE_BYTES_MAX,
  type Result,
} from '../../base/records/result.ts';
import { forEachConcurrently } from '../../base/async/concurrency.ts';

export type TableFiles = Pick<
  SharedDirectory,
  'listFresh' | 'readFresh' | 'readPart' | 'existsNow'
>;

const SCAN_BYTES = 1024 * 1024;
const SCANS_AT_ONCE = 8;
/**
 * Lines are usually requested in the order in which they were written, so one read of this size
 * serves many requests.
 */
const WINDOW_BYTES = 64 * 1024;
const [ITEM_KEY, TOKEN_KEY] = [',"item":"', ',"token":'];
const TOKEN_DIGITS_MAX = 16;
/** The index grows in pages: typed arrays that each describe this many lines. */
const PAGE_LINES = 4096;

/**
 * The position of each number that the index stores for a line. `high` and `low` are parts of the
 * item's key (see `highOf`), and `table`, `offset` and `bytes` locate the line. Lines in the same
 * hash bucket form a linked list: `previous` is the index of the previous line plus 1, or 0 if
 * there is none.
 */
const FIELD = { high: 0, low: 1, token: 2, table: 3, offset: 4, bytes: 5, previous: 6 } as const;
const FIELDS_PER_LINE = Object.keys(FIELD).length;
const BUCKETS = 2 ** 18;

/**
 * To save memory, the index does not store an item's 64-digit hexadecimal key. It identifies the
 * item by three parts of that key:
 *
 * - 18 bits of the first 5 digits, which select the hash bucket
 * - `high`, the next 8 digits
 * - `low`, the last 8 digits
 *
 * The end of the key alone would not be enough, because the keys of all calls to one Python
 * function share a suffix.
 */
const highOf = (item: string): number => Number.parseInt(item.slice(5, 13), 16);
const lowOf = (item: string): number => Number.parseInt(item.slice(-8), 16);
const bucketOf = (item: string): number => Number.parseInt(item.slice(0, 5), 16) % BUCKETS;

const listTables = (files: TableFiles, directory: string, epoch: string | null): string[] =>
  (listEvenIfNew(files, directory) ?? [])
    .filter((name) => isTableName(name, epoch))
    .map((name) => `${directory}/${name}`);

const readChunk = (files: TableFiles, path: string, offset: number, length: number): Buffer => {
  const bytes =
    (files.readPart === undefined
      ? files.readFresh(path, TABLE_BYTES_MAX)?.subarray(offset, offset + length)
      : files.readPart(path, offset, length)) ?? new Uint8Array();
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
};

/** Yields a table in chunks of complete lines, starting at byte offset `start`. */
function* readLineChunks(files: TableFiles, path: string, start: number): Generator<Buffer> {
  for (let [offset, readBytes] = [start, WINDOW_BYTES]; ;) {
    const part = readChunk(files, path, offset, readBytes);
    const end = part.lastIndexOf('\n') + 1;
    yield part.subarray(0, end);
    if (part.length < readBytes || readBytes >= TABLE_BYTES_MAX) return;
    offset += end;
    readBytes = end === 0 ? 2 * readBytes : SCAN_BYTES;
  }
}

/**
 * Extracts the text after a JSON key without parsing the line. Quotes inside JSON strings are
 * escaped, so user text cannot be mistaken for a key.
 */
const textAfter = (line: string, key: string, length: number): string => {
  const at = line.indexOf(key);
  return at < 0 ? '' : line.slice(at + key.length, at + key.length + length);
};

export interface TabledResult {
  readonly result: Result;
  /** The record as stored, including its digest. */
  readonly bytes: Uint8Array;
  /** Path of the table, relative to the output directory. */
  readonly path: string;
}

/**
 * Yields the intact records of the job with this epoch, or of all jobs if `epoch` is null. The
 * records of each table come in the order in which they were written.
 */
export function* readTables(
  files: TableFiles,
  epoch: string | null,
  directory: 'results' | 'failures' = 'results',
): Generator<TabledResult> {
  for (const path of listTables(files, outputLayout[directory], epoch))
    for (const part of readLineChunks(files, path, 0))
      for (const bytes of linesOfTable(part)) {
        const opened = openResult(bytes);
        if (opened.ok && opened.value.epoch === (epoch ?? opened.value.epoch))
          yield { result: opened.value, bytes, path };
      }
}

interface Table {
  readonly path: string;
  /** The table's position in `#tables`. */
  readonly number: number;
  indexedBytes: number;
  /** The byte offset at which the last synchronous update started to index new lines. */
  newFrom: number;
  /** The most recently read part of the table, cached for reading nearby lines. */
  window: { readonly offset: number; readonly bytes: Buffer };
}

export interface TableLine {
  /** Path of the table, relative to the output directory. */
  readonly path: string;
  readonly token: number;
  readonly offset: number;
  readonly bytes: number;
  /** Null if the line is damaged. */
  readonly read: () => Result | null;
}

/** Reads a byte range of a table asynchronously. */
export interface PartReader {
  part(path: string, offset: number, length: number): Promise<Buffer>;
}

export class TableIndex {
  readonly #files: TableFiles;
  readonly #directory: string;
  readonly #tables: Table[] = [];
  readonly #pages: Uint32Array[] = [];
  /** For each hash bucket, the index of its most recent line plus 1, or 0 if it is empty. */
  readonly #buckets = new Uint32Array(BUCKETS);
  #lines = 0;
  #isExpired = true;

  constructor(files: TableFiles, directory: string) {
    this.#files = files;
    this.#directory = directory;
  }

  /** Whether there were no tables at the last update. */
  get isEmpty(): boolean {
    return this.#tables.length === 0;
  }

  /** Forces an update before the next lookup. */
  expire(): void {
    this.#isExpired = true;
  }

  #update(): void {
    this.#list();
    for (const table of this.#tables) this.#scan(table);
    this.#isExpired = false;
  }

  /**
   * Updates the index if it has expired, blocking only for one directory listing. Lookups may run
   * concurrently.
   */
  async updateWith(reader: PartReader): Promise<void> {
    if (!this.#isExpired) return;
    this.#list();
    // Skip the await if there are no tables. The update then completes synchronously, so concurrent
    // callers do not each list the directory again.
    if (!this.isEmpty)
      await forEachConcurrently(this.#tables, SCANS_AT_ONCE, (table) =>
        this.#scanWith(reader, table),
      );
    this.#isExpired = false;
  }

  async #scanWith(reader: PartReader, table: Table): Promise<void> {
    for (let readBytes = SCAN_BYTES; ;) {
      const from = table.indexedBytes;
      const part = await reader.part(table.path, from, readBytes);
      // Another update indexed more of the table during the read, so start again from where it
      // ended.
      if (table.indexedBytes !== from) continue;
      this.#addAll(table, part);
      if (part.length < readBytes || readBytes >= TABLE_BYTES_MAX) return;
      readBytes = table.indexedBytes === from ? 2 * readBytes : SCAN_BYTES;
    }
  }

  #list(): void {
    const known = new Set(this.#tables.map(({ path }) => path));
    for (const path of listTables(this.#files, this.#directory, null)) {
      if (known.has(path)) continue;
      const window = { offset: 0, bytes: Buffer.alloc(0) };
      this.#tables.push({ path, number: this.#tables.length, indexedBytes: 0, newFrom: 0, window });
    }
  }

  /**
   * The lines of an item as of the last update, most recently indexed first. If `epoch` is given,
   * only that job's lines are returned.
   */
  linesOf(item: string, epoch = ''): TableLine[] {
    if (this.#isExpired) this.#update();
    const lines: TableLine[] = [];
    const [high, low] = [highOf(item), lowOf(item)];
    for (let line = (this.#buckets[bucketOf(item)] ?? 0) - 1; line >= 0;) {
      const page = this.#pages[Math.floor(line / PAGE_LINES)] as Uint32Array;
      const start = (line % PAGE_LINES) * FIELDS_PER_LINE;
      const field = (at: number): number => page[start + at] as number;
      const table = this.#tables[field(FIELD.table)] as Table;
      if (
        field(FIELD.high) === high &&
        field(FIELD.low) === low &&
        table.path.includes(`/${stageOwnerOf(epoch)}`)
      ) {
        const [offset, bytes] = [field(FIELD.offset), field(FIELD.bytes)];
        const read = (): Result | null => this.#read(table, offset, bytes);
        lines.push({ path: table.path, token: field(FIELD.token), offset, bytes, read });
      }
      line = field(FIELD.previous) - 1;
    }
    return lines;
  }

  #scan(table: Table): void {
    table.newFrom = table.indexedBytes;
    for (const part of readLineChunks(this.#files, table.path, table.indexedBytes))
      this.#addAll(table, part);
  }

  /**
   * Indexes the complete lines in `part`. Many lines are decoded into one string at a time, which
   * is faster than searching the Buffer for each field, because every Buffer search is a native
   * call.
   */
  #addAll(table: Table, part: Buffer): void {
    const last = part.lastIndexOf('\n');
    for (let from = 0; from <= last;) {
      const to = part.indexOf('\n', Math.min(from + WINDOW_BYTES, last));
      for (const line of part.toString('latin1', from, to).split('\n')) {
        this.#add(table, line);
        table.indexedBytes += line.length + 1;
      }
      from = to + 1;
    }
  }

  #add(table: Table, line: string): void {
    const item = textAfter(line, ITEM_KEY, 64);
    const token = Number.parseInt(textAfter(line, TOKEN_KEY, TOKEN_DIGITS_MAX), 10);
    const bucket = bucketOf(item);
    // Skip a damaged line, whose key or token cannot be parsed.
    if (Number.isNaN(bucket + token)) return;
    const start = (this.#lines % PAGE_LINES) * FIELDS_PER_LINE;
    if (start === 0) this.#pages.push(new Uint32Array(PAGE_LINES * FIELDS_PER_LINE));
    const page = this.#pages.at(-1) as Uint32Array;
    page[start + FIELD.high] = highOf(item);
    page[start + FIELD.low] = lowOf(item);
    page[start + FIELD.token] = token;
    page[start + FIELD.table] = table.number;
    page[start + FIELD.offset] = table.indexedBytes;
    page[start + FIELD.bytes] = line.length + 1;
    page[start + FIELD.previous] = this.#buckets[bucket] ?? 0;
    this.#buckets[bucket] = ++this.#lines;
  }

  #read(table: Table, offset: number, length: number): Result | null {
    let { window } = table;
    if (offset < window.offset || offset + length > window.offset + window.bytes.length) {
      // Also read and cache some bytes before this line. Commands finish out of order, so the next
      // line requested is often slightly earlier in the table.
      const from = Math.max(offset >= table.newFrom ? table.newFrom : 0, offset - WINDOW_BYTES / 2);
      const bytes = offset - from + Math.max(length, WINDOW_BYTES);
      window = { offset: from, bytes: readChunk(this.#files, table.path, from, bytes) };
    }
    if (length <= WINDOW_BYTES) table.window = window;
    const start = offset - window.offset;
    const opened = openResult(window.bytes.subarray(start, start + length));
    return opened.ok ? opened.value : null;
  }
}
