/**
 * The byte format of a journal segment: groups of lines, each group written with one sync, followed
 * by preallocated zero bytes.
 *
 *   line LF line LF SP LF line LF line LF NUL NUL NUL …
 *                   ^ everything before this mark was durable when the mark was written
 *
 * After a crash, any part of the last group may read as zeros, not only its end. The reader takes
 * that group's complete lines up to the first zero byte, and ignores the rest. Zeros in an earlier
 * group are corruption, and are passed on so that recovery reports them.
 */
const NEWLINE = 0x0a;
const NUL = 0x00;

/** Separates groups. JSON readers see it as white space, and no record looks like it. */
const GROUP_MARK = ' \n';

/** Encodes lines that share a sync. The first group of a segment has no mark. */
export const encodeGroup = (lines: readonly string[], isFirst: boolean): Uint8Array =>
  lines.length === 0
    ? Buffer.alloc(0)
    : Buffer.from(`${isFirst ? '' : GROUP_MARK}${lines.join('\n')}\n`, 'utf8');

export interface SegmentText {
  readonly lines: readonly string[];
  /** The last line has no newline, so it was not committed. */
  readonly isCut: boolean;
  /** The size without the preallocated space. */
  readonly bytes: number;
}

/** The end of the written data, excluding what a crash has torn from the last group. */
const writtenEnd = (buffer: Buffer): number => {
  const lastGroup = Math.max(0, buffer.lastIndexOf(GROUP_MARK));
  const end = buffer.indexOf(NUL, lastGroup);
  return end < 0 ? buffer.length : end;
};

export const readSegment = (bytes: Uint8Array): SegmentText => {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const written = buffer.subarray(0, writtenEnd(buffer));
  const lines: string[] = [];
  let start = 0;
  for (;;) {
    const end = written.indexOf(NEWLINE, start);
    if (end < 0) break;
    const line = written.toString('utf8', start, end);
    if (line !== ' ') lines.push(line);
    start = end + 1;
  }
  const rest = written.toString('utf8', start);
  // A lone space is the mark of a group whose lines were never written.
  const isCut = rest !== '' && rest !== ' ';
  if (isCut) lines.push(rest);
  return { lines, isCut, bytes: written.length };
};
