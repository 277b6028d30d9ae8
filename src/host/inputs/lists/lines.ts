/**
 * Reads a list of paths and splits it into lines. UTF-16 with a byte order mark is converted to
 * UTF-8; any other bytes are kept as they are. Lines end with LF, CR LF, CR or NUL.
 *
 * A NUL anywhere means that all lines end with NUL, as `find -print0` writes them, so names may
 * then contain line breaks. Input that is not text is refused before much of it is read.
 */
import type { Readable } from 'node:stream';
import { FlockstepError } from '../../../base/errors/errors.ts';
import { abbreviateName } from '../files/entry.ts';
import { decodeText, hasUtf16Mark, withoutUtf8Mark } from '../encoding.ts';

const LIST_BYTES_MAX = 1024 * 1024 * 1024;
/** Sixteen times the maximum path length on Linux. */
export const LINE_BYTES_MAX = 64 * 1024;
const [NUL, LF, CR] = [0, 10, 13];
const LINE_ENDS: readonly number[] = [NUL, LF, CR];
/** Bytes below SPACE are control characters. Only those in TEXT_CONTROLS are expected in text. */
const [SPACE, DELETE] = [32, 127];
const TEXT_CONTROLS: ReadonlySet<number> = new Set([...LINE_ENDS, 9, 12, 27]);

const TOO_LONG = `a line is longer than ${LINE_BYTES_MAX} bytes`;

/**
 * A list of NUL-terminated paths has no empty entries and no control characters, unlike most binary
 * files. In UTF-16 without a byte order mark, a line break looks like an entry of its own.
 */
const isBinary = (head: Buffer): boolean =>
  head.includes(NUL) &&
  (/^\0|\0\n?\0/.test(head.toString('latin1')) ||
    head.some((byte) => byte === DELETE || (byte < SPACE && !TEXT_CONTROLS.has(byte))));

/**
 * Checks that `head` could be the start of a list. Returns null if so, and otherwise the reason.
 * `isNull` is the --null flag.
 */
export const validateListHead = (head: Buffer, isNull = false): string | null => {
  if (!isNull && !hasUtf16Mark(head) && isBinary(head))
    return 'it is binary, or UTF-16 without a byte order mark';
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
  const text = chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks);
  return hasUtf16Mark(text) ? Buffer.from(await decodeText(text)) : withoutUtf8Mark(text);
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
