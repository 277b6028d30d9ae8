/**
 * The two encodings of the lines that follow the header of a ledger shard's snapshot
 * (runner/ledger/rules/snapshot-lines.ts). A one-letter tag gives the type of a line.
 *
 * - Text: each line ends with a newline. A tagged line is its tag followed by the base64 of its
 *   bytes. The header's SHA-256 covers all the text.
 * - Binary: each line is tag (1) ‖ length (4) ‖ CRC-32 of its bytes (4) ‖ bytes. The header's
 *   SHA-256 covers only the first nine bytes of each line, so readers need not decode or hash the
 *   rest.
 */
import type { Hash } from 'node:crypto';
import { crc32 } from 'node:zlib';

export const NEWLINE = 0x0a;
const HEAD_BYTES = 9;

/**
 * The tag used in memory for lines that the text encoding stores as they are, without a tag or
 * base64. Such a line holds a single item or, in snapshots from older releases, done items.
 */
export const UNTAGGED = 'i';

export interface SnapshotLine {
  readonly tag: string;
  readonly bytes: Buffer;
}

/** Both methods feed `checksum` the bytes that the header's SHA-256 covers. */
export interface SnapshotEncoding {
  write(line: SnapshotLine, checksum: Hash): Buffer[];
  /** Returns null if the line at `start` is incomplete or damaged. */
  read(
    body: Buffer,
    start: number,
    checksum: Hash,
  ): (SnapshotLine & { readonly end: number }) | null;
}

export const TEXT: SnapshotEncoding = {
  write({ tag, bytes }, checksum) {
    const text = tag === UNTAGGED ? bytes.toString() : tag + bytes.toString('base64');
    const chunk = Buffer.from(`${text}\n`);
    checksum.update(chunk);
    return [chunk];
  },
  read(body, start, checksum) {
    const end = body.indexOf(NEWLINE, start) + 1;
    if (end === 0) return null;
    checksum.update(body.subarray(start, end));
    const tag = body.toString('latin1', start, start + 1);
    // The tags are `p` for a compressed block of items, and `f` or `t` for rows of done items.
    return 'pft'.includes(tag)
      ? { tag, bytes: Buffer.from(body.toString('latin1', start + 1, end - 1), 'base64'), end }
      : { tag: UNTAGGED, bytes: body.subarray(start, end - 1), end };
  },
};

export const BINARY: SnapshotEncoding = {
  write({ tag, bytes }, checksum) {
    const head = Buffer.alloc(HEAD_BYTES, tag, 'latin1');
    head.writeUInt32BE(bytes.length, 1);
    head.writeUInt32BE(crc32(bytes), 5);
    checksum.update(head);
    return [head, bytes];
  },
  read(body, start, checksum) {
    const head = body.subarray(start, start + HEAD_BYTES);
    if (head.length < HEAD_BYTES) return null;
    checksum.update(head);
    const end = start + HEAD_BYTES + head.readUInt32BE(1);
    const bytes = body.subarray(start + HEAD_BYTES, end);
    const isWhole = end <= body.length && crc32(bytes) === head.readUInt32BE(5);
    return isWhole ? { tag: String.fromCodePoint(head[0] as number), bytes, end } : null;
  },
};
