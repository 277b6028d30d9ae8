/**
 * Reads the text of a table or a file of values: UTF-8, UTF-16 with a byte order mark, or
 * Windows-1252, with any line ends. Limits are checked while reading, because a pipe may never end.
 */
import { constants, isAscii, isUtf8 } from 'node:buffer';
import { createReadStream, statSync } from 'node:fs';
import { addAbortSignal, type Readable } from 'node:stream';
import {
  FlockstepError,
  errnoOf,
  messageOf,
  storeError,
  refuseUsage,
} from '../../../base/errors/errors.ts';
import { abbreviateName } from '../files/entry.ts';
import { openPipe } from '../lists/list.ts';
import { copyOf, streamOf, type Copies } from '../copies.ts';
import { decodeText, hasUtf16Mark, withoutUtf8Mark } from '../encoding.ts';
import { renewName } from '../../fs/name-cache.ts';
import { throwIfUnknown } from '../../fs/presence.ts';

const TEXT_BYTES_MAX = Math.min(512 * 1024 * 1024, constants.MAX_STRING_LENGTH - 1);
/**
 * This is far above the size limit of an item, so that an oversized row is normally rejected
 * individually while the others run.
 */
const LINE_BYTES_MAX = 16 * 1024 * 1024;
/** A ledger cannot hold more items than this. */
export const ITEMS_MAX = 10_000_000;
/** The file format is detected from this many bytes. */
const HEAD_BYTES = 512;

/**
 * The only device that is treated as a regular file. It supplies empty input, whereas reading
 * another device might never finish.
 */
const NULL_DEVICE = '/dev/null';

const [NUL, NEWLINE, RETURN] = [0, 10, 13];

/** Replaces lone surrogates, which cannot be written into a record. */
export const wellFormed = (text: string): string => text.replaceAll(/\p{Surrogate}/gu, '\uFFFD');

export interface Decoded {
  readonly text: string;
  /** True if the text was neither UTF-8 nor marked as UTF-16, and was decoded as Windows-1252. */
  readonly isGuessed: boolean;
}

const refuse = (what: string, why: string): never => refuseUsage(`${abbreviateName(what)}: ${why}`);

/**
 * Detects mixed encodings. Returns the number of the first line that is not UTF-8 if another line
 * has valid non-ASCII UTF-8 or the text has a byte order mark, and otherwise 0.
 */
const firstMixedLine = (bytes: Buffer): number => {
  let firstInvalid = 0;
  let hasOtherUtf8 = withoutUtf8Mark(bytes) !== bytes;
  for (let start = 0, line = 1; start < bytes.length; line += 1) {
    const found = bytes.indexOf(NEWLINE, start);
    const end = found < 0 ? bytes.length : found;
    const text = bytes.subarray(start, end);
    if (!isUtf8(text)) firstInvalid ||= line;
    else hasOtherUtf8 ||= !isAscii(text);
    start = end + 1;
  }
  return hasOtherUtf8 ? firstInvalid : 0;
};

/** Throws E_USAGE if the text mixes two encodings. `what` names the text in that message. */
export const decode = async (bytes: Buffer, what: string): Promise<Decoded> => {
  const isGuessed = !isUtf8(bytes) && !hasUtf16Mark(bytes);
  const firstInvalid = isGuessed ? firstMixedLine(bytes) : 0;
  if (firstInvalid > 0)
    refuse(
      what,
      `line ${firstInvalid} is not UTF-8, but other lines are. ` +
        'Mixed encodings are not supported, so convert that line to UTF-8',
    );
  return { text: await decodeText(bytes), isGuessed };
};

/** Whether the path can be read more than once, unlike a pipe or standard input. */
export const isRegularFile = (path: string): boolean => {
  if (path === '-') return false;
  renewName(path);
  try {
    const status = statSync(path);
    if (status.isDirectory()) return refuse(path, 'is a directory, not a file');
    return status.isFile() || path === NULL_DEVICE;
  } catch (error) {
    throwIfUnknown('stat', path, error);
    if (error instanceof FlockstepError) throw error;
    return refuse(path, errnoOf(error) === 'ENOENT' ? 'does not exist' : messageOf(error));
  }
};

/** Enforces the limits on line count and line length as chunks arrive. */
class LineLimits {
  /**
   * How often each line-ending byte has occurred. CR and LF are counted separately, and the larger
   * count is taken as the number of lines, so that CR LF does not count as two.
   */
  private readonly counts: Map<number, number>;
  /** The length so far of the line that the previous chunk left unfinished. */
  private lineBytes = 0;

  constructor(endsWithNul: boolean) {
    this.counts = new Map((endsWithNul ? [NUL] : [NEWLINE, RETURN]).map((end) => [end, 0]));
  }

  /** Adds a chunk. Returns a message if a limit is now exceeded, and otherwise null. */
  add(chunk: Buffer): string | null {
    const line = Math.max(...this.counts.values()) + 1;
    let [first, last] = [chunk.length, -1];
    for (const [end, before] of this.counts) {
      let count = before;
      for (let at = chunk.indexOf(end); at >= 0; at = chunk.indexOf(end, at + 1)) {
        count += 1;
        first = Math.min(first, at);
        last = Math.max(last, at);
      }
      if (count > ITEMS_MAX)
        return `the input exceeds the limit of ${ITEMS_MAX} lines; split it across several jobs`;
      this.counts.set(end, count);
    }
    if (this.lineBytes + first > LINE_BYTES_MAX)
      return `line ${line} is longer than ${LINE_BYTES_MAX} bytes`;
    this.lineBytes = last < 0 ? this.lineBytes + chunk.length : chunk.length - last - 1;
    return null;
  }
}

export interface SourceAccess {
  /** Aborts a read from a pipe or standard input. The result is then empty. */
  readonly signal?: AbortSignal | undefined;
  /** Stored copies of input files, which are read instead of the originals. */
  readonly copies?: Copies | undefined;
}

export interface TextReadOptions extends SourceAccess {
  /** True if lines end with a NUL character instead of a line break (`--null`). */
  readonly endsWithNul: boolean;
  /** The error message for an unexpected NUL character. Not used with `endsWithNul`. */
  readonly whyNoNul: string;
  /**
   * Recognises a binary format that the caller can read. Only the size of such a file is limited.
   */
  readonly isBinaryFormat?: (head: Buffer) => boolean;
}

const readChunks = async (
  stream: Readable,
  what: string,
  reading: TextReadOptions,
): Promise<Buffer> => {
  const { endsWithNul, whyNoNul, isBinaryFormat } = reading;
  const chunks: Buffer[] = [];
  const limits = new LineLimits(endsWithNul);
  let head = Buffer.alloc(0);
  let bytes = 0;
  for await (const piece of stream) {
    const chunk = Buffer.from(piece as Uint8Array | string);
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > TEXT_BYTES_MAX)
      refuse(what, `the input exceeds the size limit of ${TEXT_BYTES_MAX} bytes`);
    if (head.length < HEAD_BYTES) head = Buffer.concat(chunks);
    if (isBinaryFormat?.(head) === true) continue;
    const mayHaveNul = endsWithNul || hasUtf16Mark(head);
    const why = !mayHaveNul && chunk.includes(NUL) ? whyNoNul : limits.add(chunk);
    if (why !== null) refuse(what, why);
  }
  return Buffer.concat(chunks);
};

export const displayNameOf = (file: string): string => (file === '-' ? 'standard input' : file);

/** Reads a file, a pipe, or standard input ('-'). */
export const readBytes = async (path: string, reading: TextReadOptions): Promise<Buffer> => {
  const { signal } = reading;
  const what = displayNameOf(path);
  const copy = copyOf(reading.copies, path);
  if (copy !== undefined) return readChunks(streamOf(copy), what, reading);
  const isFile = isRegularFile(path);
  if (isFile && statSync(path).size > TEXT_BYTES_MAX)
    refuse(what, `the input exceeds the size limit of ${TEXT_BYTES_MAX} bytes`);
  const stream = isFile ? createReadStream(path) : path === '-' ? process.stdin : openPipe(path);
  // Only a pipe read can be aborted. A file's content is cached for later scans, so it must be read
  // completely.
  if (signal !== undefined && !isFile) addAbortSignal(signal, stream);
  try {
    return await readChunks(stream, what, reading);
  } catch (error) {
    throwIfUnknown('read', path, error);
    // The caller has aborted and ignores the result.
    if (signal?.aborted === true && !isFile) return Buffer.alloc(0);
    if (error instanceof FlockstepError) throw error;
    if (isFile) return refuse(what, messageOf(error));
    throw storeError('read', what, error);
  }
};

/** Converts CR LF and CR to LF. */
export const normalizeNewlines = (text: string): string => text.replaceAll(/\r\n?/g, '\n');
