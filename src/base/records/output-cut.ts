/**
 * Output longer than --max-output is stored as its head, a marker line and its tail. This module
 * defines the marker and finds the last line of such output.
 *
 * A line from the middle of a stream is never returned as its last line, even for results in
 * formats 1 and 2, which stored only the head.
 */
import { lastLine } from '../strings/error-text.ts';

/** The stored tail is as long as the stored head, clamped to these bounds. */
export const TAIL_BYTES_MIN = 512;
export const TAIL_BYTES_MAX = 64 * 1024;
export const MARKER_BYTES_MAX = 128;

export const cutMarker = (cutBytes: number, tailBytes: number): string =>
  `\n[flockstep: ${cutBytes} bytes cut (--max-output); the last ${tailBytes} bytes follow]\n`;

const MARKER = /\n\[flockstep: \d+ bytes cut \(--max-output\); the last (\d+) bytes follow\]\n/g;

/**
 * Returns the tail of a truncated stream, or null unless `kept` ends with a marker followed by
 * exactly the number of bytes stated in the marker.
 */
export const tailOf = (kept: Uint8Array): Uint8Array | null => {
  for (const match of Buffer.from(kept).toString('latin1').matchAll(MARKER)) {
    const start = match.index + match[0].length;
    if (kept.length - start === Number(match[1])) return kept.subarray(start);
  }
  return null;
};

/**
 * The last line of a stream that ends with `tail`. It is prefixed with '…' if it may have started
 * before `tail`.
 */
export const lastLineOfTail = (tail: Uint8Array): string => {
  const text = Buffer.from(tail).toString('utf8').trimEnd();
  return lastLine(text === '' || /[\r\n]/.test(text) ? text : `…${text}`);
};

/** The last line of a truncated stream, or '' if the tail was not stored. */
export const lastLineOfCut = (kept: Uint8Array): string => {
  const tail = tailOf(kept);
  return tail === null ? '' : lastLineOfTail(tail);
};
