/**
 * A compact binary table of the done items in one shard. An item's identity is its input's path or
 * name, and its revision is the version of the command that it ran. Each item takes (in bytes):
 *
 * - a 60-byte row: key (32) ‖ token (4) ‖ revision (4) ‖ identity digest (16) ‖ record number (4)
 * - a 12-byte mark, which later runs update: the number of the last selection that included the
 *   item (4) ‖ digest of the input's size, mtime and inode (8)
 * - 8 bytes in a hash index that is between 3/8 and 3/4 full
 * - 32 bytes for the digest of its result record, if it has one. These digests are in a separate
 *   array, and the row's record number is a 1-based index into it, or 0 for none.
 *
 * That is enough to recognize the input, reject a late request and verify the result. The item's
 * name, size, parent, owner and attempt count are dropped.
 *
 * Rows are append-only, so a row count and a copy of the marks form a snapshot of the table. An
 * item that is done again gets a new row, and the row with the highest token wins.
 */
import { check } from '../../../base/errors/assert.ts';
import { NAME_DIGEST_BYTES } from '../../../base/records/items/item-key.ts';
import type { DigestSet } from './digest-set.ts';
import {
  HashIndex,
  hashOfKey,
  isSameKey,
  KEY_BYTES,
  keyView,
  dataViewOf,
  type KeyVisitor,
} from './hash-index.ts';
import { MARK_BYTES } from './row-mark.ts';

export const RECORD_BYTES = 32;
/** Byte offsets within a row. The `NAME_` constants delimit the identity digest. */
const REVISION_AT = KEY_BYTES + 4;
const NAME_AT = REVISION_AT + 4;
const NAME_END = NAME_AT + NAME_DIGEST_BYTES;
const ROW_BYTES = NAME_END + 4;
/**
 * The size of a row on disk: the key, token, revision and identity digest, followed by the mark.
 * The digest of the result record, if any, comes after these bytes.
 */
export const STORED_ROW_BYTES = NAME_END + MARK_BYTES;
const PAGE_ROWS = 4096;
const TOKEN_MAX = 0xffff_ffff;

/** Fixed-size entries in pages. An entry never moves. */
class Pages {
  readonly entryBytes: number;
  readonly pages: DataView[] = [];
  count = 0;

  constructor(entryBytes: number) {
    this.entryBytes = entryBytes;
  }

  pageOf(entry: number): DataView {
    const page = this.pages[Math.floor(entry / PAGE_ROWS)];
    check(page !== undefined, 'the page of an added entry exists');
    return page;
  }

  offsetOf(entry: number): number {
    return (entry % PAGE_ROWS) * this.entryBytes;
  }

  /** A writable view of the entry's bytes. */
  at(entry: number): Buffer {
    return Buffer.from(this.pageOf(entry).buffer, this.offsetOf(entry), this.entryBytes);
  }

  add(): number {
    if (this.count === this.pages.length * PAGE_ROWS)
      this.pages.push(new DataView(new ArrayBuffer(PAGE_ROWS * this.entryBytes)));
    return this.count++;
  }

  /**
   * Copies `bytes` bytes from offset `from` in `source` into the entry. For so few bytes, a loop is
   * several times as fast as `Buffer.copy`.
   */
  write(entry: number, source: DataView, from: number, bytes = this.entryBytes): void {
    const page = this.pageOf(entry);
    const at = this.offsetOf(entry);
    for (let offset = 0; offset < bytes; offset += 4)
      page.setInt32(at + offset, source.getInt32(from + offset));
  }

  read(entry: number, target: DataView, to: number, bytes = this.entryBytes): void {
    const page = this.pageOf(entry);
    const at = this.offsetOf(entry);
    for (let offset = 0; offset < bytes; offset += 4)
      target.setInt32(to + offset, page.getInt32(at + offset));
  }

  copy(): Pages {
    const copy = new Pages(this.entryBytes);
    for (const { buffer } of this.pages) copy.pages.push(new DataView(buffer.slice(0)));
    copy.count = this.count;
    return copy;
  }
}

export interface DoneRow {
  /** The item's key. */
  readonly id: Uint8Array;
  readonly token: number;
  /** The digest of the result record, or null if the item has no such record. */
  readonly record: Uint8Array | null;
  /** 0 if the item ran under the oldest on-disk job format (1), which recorded no revisions. */
  readonly revision: number;
  /**
   * The digest of the identity. Zeros for an item without a name, and for a file that a command
   * wrote.
   */
  readonly name: Uint8Array;
}

/** A point-in-time snapshot of the rows. */
export interface CapturedRows {
  hasRecord(entry: number): boolean;
  /** Writes a row to `target` in its stored form. */
  store(entry: number, target: DataView, at: number): void;
}

/** A scratch buffer in which `add` assembles a row in its stored form. */
const newRow = Buffer.alloc(STORED_ROW_BYTES + RECORD_BYTES);
const newRowView = dataViewOf(newRow);

/** In the methods of this class, `entry` is a row number. */
export class DoneTable {
  private readonly rows = new Pages(ROW_BYTES);
  private readonly records = new Pages(RECORD_BYTES);
  private readonly marks = new Pages(MARK_BYTES);
  private readonly index = new HashIndex();
  /** The number of rows that another row of the same item supersedes. */
  private supersededRows = 0;

  /** The number of rows, including superseded ones. */
  get count(): number {
    return this.rows.count;
  }

  get items(): number {
    return this.rows.count - this.supersededRows;
  }

  /** The row number of an item, or -1. */
  find(item: string): number {
    return this.findKey(keyView(item), 0);
  }

  /** Reserves capacity for `count` items in total. */
  reserve(count: number): void {
    this.index.reserve(count);
  }

  /** Like `find`, for a key given as the bytes at offset `at`. */
  findKey(key: DataView, at: number): number {
    const { rows } = this;
    if (rows.count === 0) return -1;
    return this.index.find(hashOfKey(key, at), (entry) =>
      isSameKey(key, at, rows.pageOf(entry), rows.offsetOf(entry)),
    );
  }

  /** Returns false and changes nothing if the item already has a row with this token. */
  add({ id, token, record, revision, name }: DoneRow): boolean {
    check(token <= TOKEN_MAX, 'a token of a done item fits its row');
    newRow.set(id);
    newRow.writeUInt32BE(token, KEY_BYTES);
    newRow.writeUInt32BE(revision, REVISION_AT);
    newRow.set(name, NAME_AT);
    if (record !== null) newRow.set(record, STORED_ROW_BYTES);
    const { count } = this;
    return this.findOrAddRow(newRowView, 0, record !== null) === count;
  }

  /**
   * Loads a stored row. If the item already has a row with this token, only its mark is updated.
   */
  restore(source: DataView, at: number, hasRecord: boolean): void {
    this.marks.write(this.findOrAddRow(source, at, hasRecord), source, at + NAME_END);
  }

  /** A writable view of a row's mark (row-mark.ts). */
  mark(entry: number): Buffer {
    return this.marks.at(entry);
  }

  /**
   * Describes the row's successful attempt. `record` is the hex digest of its result record, or ''
   * if it has none.
   */
  completionAt(entry: number): { token: number; revision: number; record: string } {
    const [page, at] = [this.rows.pageOf(entry), this.rows.offsetOf(entry)];
    const record = this.recordIndexOf(entry);
    return {
      token: page.getUint32(at + KEY_BYTES),
      revision: page.getUint32(at + REVISION_AT),
      record: record < 0 ? '' : this.records.at(record).toString('hex'),
    };
  }

  hasIdentity(entry: number, digest: Buffer): boolean {
    const [page, at] = [this.rows.pageOf(entry), this.rows.offsetOf(entry) + NAME_AT];
    for (let offset = 0; offset < NAME_DIGEST_BYTES; offset += 4)
      if (page.getInt32(at + offset) !== digest.readInt32BE(offset)) return false;
    return true;
  }

  selection(entry: number): number {
    return this.marks.pageOf(entry).getUint32(this.marks.offsetOf(entry));
  }

  select(entry: number, selection: number): void {
    this.marks.pageOf(entry).setUint32(this.marks.offsetOf(entry), selection);
  }

  key(entry: number): string {
    return this.rows.at(entry).toString('hex', 0, KEY_BYTES);
  }

  visitKey(entry: number, visit: KeyVisitor): void {
    visit(this.rows.pageOf(entry), this.rows.offsetOf(entry));
  }

  /** Whether no other row of its item has a higher token. */
  isNewest(entry: number): boolean {
    const { rows, supersededRows } = this;
    return supersededRows === 0 || this.findKey(rows.pageOf(entry), rows.offsetOf(entry)) === entry;
  }

  /** The first four bytes of a row's key. */
  keyStart(entry: number): number {
    return this.rows.pageOf(entry).getUint32(this.rows.offsetOf(entry));
  }

  /** The first four bytes of a row's identity digest. */
  identityHash(entry: number): number {
    return this.rows.pageOf(entry).getUint32(this.rows.offsetOf(entry) + NAME_AT);
  }

  /** Adds to `into` the identity digests of the rows last selected in `selection` or later. */
  collectIdentities(into: DigestSet, selection: number): void {
    const { rows } = this;
    for (let entry = 0; entry < rows.count; entry++)
      if (this.selection(entry) >= selection)
        into.add(rows.pageOf(entry), rows.offsetOf(entry) + NAME_AT);
  }

  capture(): CapturedRows {
    const marks = this.marks.copy();
    return {
      hasRecord: (entry) => this.recordIndexOf(entry) >= 0,
      store: (entry, target, at) => {
        const record = this.recordIndexOf(entry);
        this.rows.read(entry, target, at, NAME_END);
        marks.read(entry, target, at + NAME_END);
        if (record >= 0) this.records.read(record, target, at + STORED_ROW_BYTES);
      },
    };
  }

  /** The number of the row with this key and token, which is added if it is new. */
  private findOrAddRow(source: DataView, at: number, hasRecord: boolean): number {
    const { rows, records, index } = this;
    const token = source.getUint32(at + KEY_BYTES);
    const existingRow = this.findKey(source, at);
    const existingToken =
      existingRow < 0
        ? -1
        : rows.pageOf(existingRow).getUint32(rows.offsetOf(existingRow) + KEY_BYTES);
    if (existingToken === token) return existingRow;
    const entry = rows.add();
    this.marks.add();
    rows.write(entry, source, at, NAME_END);
    if (hasRecord) {
      records.write(records.add(), source, at + STORED_ROW_BYTES);
      rows.pageOf(entry).setUint32(rows.offsetOf(entry) + NAME_END, records.count);
    }
    if (existingRow >= 0) this.supersededRows += 1;
    if (existingToken > token) return entry;
    const hash = hashOfKey(source, at);
    if (existingRow >= 0) index.delete(hash, existingRow);
    index.add(hash, entry);
    return entry;
  }

  /** The index of the row's digest in `records`, or -1 if it has no result record. */
  private recordIndexOf(entry: number): number {
    return this.rows.pageOf(entry).getUint32(this.rows.offsetOf(entry) + NAME_END) - 1;
  }
}
