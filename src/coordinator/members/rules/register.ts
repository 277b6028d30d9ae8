/**
 * The format of a register: two lines of equal capacity, each a sealed frame padded with spaces.
 * Frame n goes to line n mod 2 [P-10]. A tail follows whose length changes with every write [P-3].
 *
 * Guarantee: with one writer and one write at a time, a reader that sees any mixture of two
 * successive states of the file finds at least one whole line, and never accepts a torn one,
 * because each line carries its own digest [P-11]. This is Lamport's single-writer atomic register
 * over blocks that are written one at a time. Not guaranteed: freshness. A reader may see an old
 * state, so callers keep the highest sequence number that they have seen [P-12].
 */
import {
  openText,
  sealCanonical,
  type Opened,
  type RecordKind,
} from '../../../base/records/envelope.ts';
import { check } from '../../../base/errors/assert.ts';
import { REGISTER_PAGE_BYTES } from '../../../base/records/limits.ts';
import { FRAME, type Frame } from '../../../base/records/record-kinds.ts';
import type { LineReading } from '../../../base/ports/directory.ts';

export type FrameBody = Omit<Frame, 'digest'>;

/** The contents of a frame without its schema, sequence number and digest. */
export type FrameState = Omit<FrameBody, 'schema' | 'sequence'>;

/** The state of a master that has just started and is in no view. */
export const newFrameState = (
  who: Pick<FrameState, 'run' | 'rank' | 'incarnation'>,
): FrameState => ({
  epoch: '',
  view: 0,
  run: who.run,
  rank: who.rank,
  incarnation: who.incarnation,
  heartbeat: 0,
  lifecycle: 'joining',
  contribution: null,
  decision: null,
  work: null,
  probe: null,
  vote: null,
  renewal: null,
  stop: null,
  steering: null,
  failure: null,
  carrier: { uses: 'in-place', sees: 'unknown' },
  calls: null,
});

const SPACE = 0x20;
const NEWLINE = 0x0a;
const BRACE = 0x7d;

/** Canonical text of a frame without call announcements and without its digest. */
export const frameText = (body: FrameBody): string => JSON.stringify(body);

/**
 * Splices the canonical text of a list into a frame's text as `calls`, which must be the last key
 * but one.
 */
export const withCallsText = (text: string, sequence: number, calls: string): string => {
  const before = text.length - `null,"sequence":${sequence}}`.length;
  check(text.endsWith('"calls":null', before + 4), 'calls is the last key before the sequence');
  return `${text.slice(0, before)}${calls}${text.slice(before + 4)}`;
};

/**
 * Encodes a line of `capacity` bytes, or returns null if the frame does not fit. Callers may pass
 * `line` to reuse a buffer, because a register is rewritten thousands of times.
 */
export const encodeLine = (
  body: FrameBody,
  capacity: number,
  line: Buffer = Buffer.allocUnsafe(capacity),
): Uint8Array | null => encodeText(frameText(body), capacity, line);

/** Like `encodeLine`, for the canonical text of a frame without its digest. */
export const encodeText = (
  canonical: string,
  capacity: number,
  line: Buffer,
): Uint8Array | null => {
  check(capacity % REGISTER_PAGE_BYTES === 0, 'a register line is whole pages');
  check(line.length === capacity, 'the line to write into has the capacity');
  const text = sealCanonical(canonical);
  if (Buffer.byteLength(text) + 1 > capacity) return null;
  const end = line.write(text, 'utf8');
  line.fill(SPACE, end, capacity - 1);
  line[capacity - 1] = NEWLINE;
  return line;
};

/** Strips the padding from a line, which yields the content of a frame file. */
export const frameBytesOf = (line: Uint8Array): Uint8Array => {
  const end = line.lastIndexOf(BRACE) + 1;
  const bytes = Uint8Array.from(line.subarray(0, end + 1));
  bytes[end] = NEWLINE;
  return bytes;
};

/**
 * Derives a line's capacity from the file size. This works because the tail is shorter than a page.
 */
export const capacityOf = (fileBytes: number): number =>
  Math.floor(fileBytes / 2 / REGISTER_PAGE_BYTES) * REGISTER_PAGE_BYTES;

const BLANK_PAGE = Buffer.alloc(REGISTER_PAGE_BYTES, SPACE);

/** Compares page by page, because a loop over bytes would cost as much as decoding the frame. */
const isPadded = (rest: Buffer): boolean => {
  const spaces = rest.at(-1) === NEWLINE ? rest.subarray(0, -1) : rest;
  for (let at = 0; at < spaces.length; at += REGISTER_PAGE_BYTES) {
    const page = spaces.subarray(at, at + REGISTER_PAGE_BYTES);
    if (!page.equals(BLANK_PAGE.subarray(0, page.length))) return false;
  }
  return true;
};

const isPadding = (byte: number): boolean => byte === SPACE || byte === NEWLINE || byte === 0;

/** Decodes and validates the record in a line. Returns null if the line is blank. */
export const openLine = <T extends { digest: string }>(
  line: Uint8Array,
  kind: RecordKind<T>,
): Opened<T> | null => {
  const bytes = Buffer.from(line.buffer, line.byteOffset, line.byteLength);
  const end = bytes.lastIndexOf(BRACE) + 1;
  if (end === 0 && bytes.every(isPadding)) return null;
  if (!isPadded(bytes.subarray(end))) return { ok: false, reason: 'its padding is damaged' };
  return openText(bytes.toString('utf8', 0, end), kind);
};

/** The newest record in the two lines, or null if none was written yet. */
export const latestIn = <T extends { digest: string; sequence: number }>(
  bytes: Uint8Array,
  kind: RecordKind<T>,
): Opened<T> | null => {
  const capacity = capacityOf(bytes.length);
  const [first = null, second = null] = [0, capacity].map((start) =>
    openLine(bytes.subarray(start, start + capacity), kind),
  );
  if (first?.ok !== true || second?.ok !== true) return second?.ok === true ? second : first;
  return first.value.sequence >= second.value.sequence ? first : second;
};

export const decodeLine = (line: Uint8Array): LineReading => {
  const opened = openLine(line, FRAME);
  if (opened === null) return { kind: 'blank' };
  return opened.ok
    ? { kind: 'frame', frame: opened.value }
    : { kind: 'damaged', reason: opened.reason };
};

export type RegisterReading =
  | { readonly kind: 'frame'; readonly frame: Frame }
  | { readonly kind: 'blank' }
  | { readonly kind: 'damaged'; readonly reason: string };

/** The valid line with the higher sequence. A damaged line beside a whole one is normal. */
export const choose = (a: LineReading, b: LineReading): RegisterReading => {
  if (a.kind === 'frame' && b.kind === 'frame') return a.frame.sequence >= b.frame.sequence ? a : b;
  if (a.kind === 'frame') return a;
  if (b.kind === 'frame') return b;
  if (a.kind === 'damaged') return a;
  return b;
};

/** Whether a frame, or a row that repeats it, says that its master has ended. */
export const hasEnded = (master: { readonly lifecycle: string | null } | null): boolean =>
  master?.lifecycle === 'left' || master?.lifecycle === 'failed';

/** Whether the master was asked to stop or to leave, and has not ended yet. */
export const isStopAnnounced = (frame: Frame | null): boolean =>
  frame !== null && !hasEnded(frame) && (frame.stop !== null || frame.lifecycle === 'leaving');
