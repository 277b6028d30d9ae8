/**
 * Output longer than --max-output is kept as its beginning, a marker line and its end. This module
 * defines the marker, and finds the last line of kept output.
 *
 * A line from the middle of a stream is never returned as its last line, even for results of
 * formats 1 and 2, which kept only the beginning.
 */
import { lastLine } from '../strings/error-text.ts';

/** The kept end is as long as the kept beginning, within these bounds. */
export const TAIL_BYTES_MIN = 512;
export const TAIL_BYTES_MAX = 64 * 1024;
export const MARKER_BYTES_MAX = 128;

export const cutMarker = (cutBytes: number, tailBytes: number): string =>
  `\n[flockstep: ${cutBytes} bytes cut (--max-output); the last ${tailBytes} bytes follow]\n`;

const MARKER = /\n\[flockstep: \d+ bytes cut \(--max-output\); the last (\d+) bytes follow\]\n/g;

/**
 * The kept end of a cut stream; null unless `kept` ends with a marker and exactly the bytes that it
 * announces.
 */
export const tailOf = (kept: Uint8Array): Uint8Array | null => {
  for (const match of Buffer.from(kept).toString('latin1').matchAll(MARKER)) {
    const start = match.index + match[0].length;
    if (kept.length - start === Number(match[1])) return kept.subarray(start);
  }
  return null;
};

/**
 * The last line of a stream that ends with `tail`. A line that may have begun earlier starts with
 * '…'.
 */
export const lastLineOfTail = (tail: Uint8Array): string => {
  const text = Buffer.from(tail).toString('utf8').trimEnd();
  return lastLine(text === '' || /[\r\n]/.test(text) ? text : `…${text}`);
};

/** The last line of a cut stream; '' if its end was not kept. */
export const lastLineOfCut = (kept: Uint8Array): string => {
  const tail = tailOf(kept);
  return tail === null ? '' : lastLineOfTail(tail);
};
