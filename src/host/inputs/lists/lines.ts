/**
 * Reads a list of paths and splits it into lines. The list may be UTF-8 or UTF-16, with or without
 * a byte order mark; any other bytes are kept as they are. Lines end with LF, CR LF, CR or NUL.
 *
 * A NUL anywhere means that all lines end with NUL, as `find -print0` writes them, so names may
 * then contain line breaks. Input that is not text is refused before much of it is read.
 */
import type { Readable } from 'node:stream';
import { FlockstepError } from '../../../base/errors/errors.ts';
import { abbreviateName } from '../files/entry.ts';
import { markedEncoding, toUtf8 } from '../encoding.ts';

const LIST_BYTES_MAX = 1024 * 1024 * 1024;
/** Sixteen times the maximum path length on Linux. */
export const LINE_BYTES_MAX = 64 * 1024;
const [NUL, LF, CR] = [0, 10, 13];
const LINE_ENDS: readonly number[] = [NUL, LF, CR];
/** Bytes below SPACE are control characters. Only those in TEXT_CONTROLS are expected in text. */
const [SPACE, DELETE] = [32, 127];
const TEXT_CONTROLS: ReadonlySet<number> = new Set([...LINE_ENDS, 9, 12, 27]);

/** UTF-16 without a byte order mark is detected from this many bytes. */
const UNMARKED_BYTES = 4096;

const TOO_LONG = `a line is longer than ${LINE_BYTES_MAX} bytes`;

const isUtf16 = (text: Buffer): boolean => markedEncoding(text)?.startsWith('utf-16') === true;

/**
 * A list of NUL-terminated paths has no empty entries and no control characters, unlike most binary
 * files.
 */
const isBinary = (head: Buffer): boolean =>
  head.includes(NUL) &&
  (head.includes('\0\0') ||
    head.some((byte) => byte === DELETE || (byte < SPACE && !TEXT_CONTROLS.has(byte))));

/**
 * Checks that `head` could be the start of a list. Returns null if so, and otherwise the reason.
 * `isNull` is the --null flag.
 */
export const validateListHead = (head: Buffer, isNull = false): string | null => {
  if (!isNull && !isUtf16(head) && isBinary(head)) return 'it is binary';
  const hasEnd = LINE_ENDS.some((end) => head.includes(end));
  return head.length > LINE_BYTES_MAX && !hasEnd ? TOO_LONG : null;
};

const notAListError = (listName: string, why: string): FlockstepError =>
  new FlockstepError(
    'E_USAGE',
    `${abbreviateName(listName)}: not a list of paths (${why}); ` +
      'to use this file as an input, pass its directory to --input',
  );

/** Reads and decodes the whole stream, enforcing the size limits as data arrives. */
export const readListText = async (
  stream: Readable,
  listName: string,
  isNull: boolean,
): Promise<Buffer> => {
  const chunks: Buffer[] = [];
  let bytes = 0;
  let lineBytes = 0;
  for await (const piece of stream) {
    const chunk = Buffer.from(piece as Uint8Array | string);
    const why = bytes === 0 ? validateListHead(chunk, isNull) : null;
    if (why !== null) throw notAListError(listName, why);
    bytes += chunk.length;
    if (bytes > LIST_BYTES_MAX)
      throw new FlockstepError(
        'E_BUDGET',
        `${listName}: the list exceeds the limit of ${LIST_BYTES_MAX / 2 ** 30} GiB`,
        { details: { remedy: 'Split it into smaller lists.' } },
      );
    const firstLineEnd = Math.min(
      ...LINE_ENDS.map((end) => chunk.indexOf(end)).map((at) => (at < 0 ? chunk.length : at)),
    );
    if (lineBytes + firstLineEnd > LINE_BYTES_MAX) throw notAListError(listName, TOO_LONG);
    const lastLineEnd = Math.max(...LINE_ENDS.map((end) => chunk.lastIndexOf(end)));
    lineBytes = lastLineEnd < 0 ? lineBytes + chunk.length : chunk.length - lastLineEnd - 1;
    chunks.push(chunk);
  }
  return decodeList(chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks), isNull);
};

/**
 * Detects UTF-16 without a byte order mark. In such text, every other byte of the ASCII characters
 * is NUL: at even offsets (`nulAt` 0) for big-endian, and at odd ones for little-endian. A list of
 * NUL-terminated one-letter names looks the same, so a line feed is also required.
 */
const isUnmarkedUtf16 = (text: Buffer, nulAt: 0 | 1): boolean => {
  const head = text.subarray(0, UNMARKED_BYTES);
  let [nuls, hasEnd] = [0, false];
  for (let at = 0; at + 1 < head.length; at += 2) {
    if (head[at + 1 - nulAt] === NUL) return false;
    if (head[at + nulAt] !== NUL) continue;
    nuls += 1;
    hasEnd ||= head[at + 1 - nulAt] === LF;
  }
  // More than half of the two-byte units must contain a NUL.
  return hasEnd && 4 * nuls > head.length;
};

/** Converts UTF-16 to UTF-8 and removes the byte order mark. */
const decodeList = (text: Buffer, isNull: boolean): Buffer => {
  if (isNull) return toUtf8(text);
  if (isUnmarkedUtf16(text, 0)) return toUtf8(text, 'utf-16be');
  return toUtf8(text, isUnmarkedUtf16(text, 1) ? 'utf-16le' : 'utf-8');
};

export interface PathListLine {
  readonly bytes: Buffer;
  /** The line number, starting at 1. */
  readonly number: number;
  /** True if the line ended with CR LF. In rare cases the CR is part of the file name. */
  readonly hasReturn: boolean;
}

/** Yields the non-empty lines without their line ends. */
export function* splitListLines(text: Buffer, isNull = false): Generator<PathListLine> {
  const end = isNull || text.includes(NUL) ? NUL : text.includes(LF) ? LF : CR;
  for (let start = 0, number = 1; start < text.length; number++) {
    const found = text.indexOf(end, start);
    const at = found < 0 ? text.length : found;
    const hasReturn = end === LF && at > start && text[at - 1] === CR;
    const bytes = text.subarray(start, hasReturn ? at - 1 : at);
    if (bytes.length > 0) yield { bytes, number, hasReturn };
    start = at + 1;
  }
}
