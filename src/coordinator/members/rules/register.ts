/**
 * The format of a register, the file in which a master publishes its state. Each write is a frame:
 * a JSON record that includes its own digest. The file has two lines of equal capacity, padded with
 * spaces, and frame n goes to line n mod 2 [P-10]. The lines are followed by a tail whose length
 * changes with every write, so that other clients see a new file size and discard their cached copy
 * [P-3].
 *
 * Guarantee: with one writer and one write at a time, a reader that sees any mixture of two
 * successive versions of the file finds at least one intact line. It never accepts a torn line,
 * because the digest would not match [P-11]. This is Lamport's single-writer atomic register over
 * blocks that are written one at a time.
 *
 * Freshness is not guaranteed. A reader may see an old state, so callers track the highest sequence
 * number that they have seen [P-12].
 */
import {
  parseSealedRecord,
  sealCanonical,
  type Opened,
  type RecordKind,
} from '../../../base/records/envelope.ts';
import { tryStringifyJson, parseJson } from '../../../base/strings/json.ts';
import { check } from '../../../base/errors/assert.ts';
import { REGISTER_PAGE_BYTES } from '../../../base/records/limits.ts';
import { FRAME, type Frame } from '../../../base/records/record-kinds.ts';
import type { LineReading } from '../../../base/ports/directory.ts';

export type FrameBody = Omit<Frame, 'digest'>;

/** The contents of a frame without its schema, sequence number and digest. */
export type FrameState = Omit<FrameBody, 'schema' | 'sequence'>;

/** The state of a master that has just started and is in no view. */
export const newFrameState = (
  identity: Pick<FrameState, 'run' | 'rank' | 'incarnation'>,
): FrameState => ({
  epoch: '',
  view: 0,
  run: identity.run,
  rank: identity.rank,
  incarnation: identity.incarnation,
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

/**
 * Caches the start of a frame's canonical text (the exact JSON that its digest covers), up to the
 * `calls` field, which holds the RPC messages. During RPC traffic, this prefix rarely changes
 * between frames.
 */
const prefixCache = new WeakMap<FrameState, string>();

const canonicalPrefixOf = (frame: FrameState & Partial<Frame>): string => {
  const known = prefixCache.get(frame);
  if (known !== undefined) return known;
  const { calls: _calls, sequence: _sequence, digest: _digest, ...state } = frame;
  const prefix = `${JSON.stringify({ schema: FRAME.schema, ...state }).slice(0, -1)},`;
  prefixCache.set(frame, prefix);
  return prefix;
};

/**
 * The canonical text of a frame without its digest. `calls` is the canonical JSON of the frame's
 * `calls` field.
 */
export const canonicalFrameText = (state: FrameState, sequence: number, calls: string): string =>
  `${canonicalPrefixOf(state)}"calls":${calls},"sequence":${sequence}}`;

/** Whether two frames from the same master are equal except for their RPC messages. */
export const differOnlyInCalls = (a: Frame | null, b: Frame | null): boolean =>
  a === b || (a !== null && b !== null && canonicalPrefixOf(a) === canonicalPrefixOf(b));

/**
 * Encodes a line of `capacity` bytes, or returns null if the frame does not fit. Callers may pass
 * `line` to reuse a buffer, because a register is rewritten thousands of times.
 */
export const encodeLine = (
  body: FrameBody,
  capacity: number,
  line: Buffer = Buffer.allocUnsafe(capacity),
): Uint8Array | null => encodeText(JSON.stringify(body), capacity, line);

/** Like `encodeLine`, for the canonical text of a frame without its digest. */
export const encodeText = (
  canonical: string,
  capacity: number,
  line: Buffer,
): Uint8Array | null => {
  check(
    capacity % REGISTER_PAGE_BYTES === 0,
    'the size of a heartbeat record must be a multiple of the page size',
  );
  check(line.length === capacity, 'the write buffer must be the same size as a heartbeat record');
  const text = sealCanonical(canonical);
  if (Buffer.byteLength(text) + 1 > capacity) return null;
  const end = line.write(text, 'utf8');
  line.fill(SPACE, end, capacity - 1);
  line[capacity - 1] = NEWLINE;
  return line;
};

/** Strips the padding from a line, for a frame that is written to a file of its own. */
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

/**
 * Whether the rest of a line is only padding. Compares a page at a time, because a loop over bytes
 * would cost as much as decoding the frame.
 */
const isOnlyPadding = (rest: Buffer): boolean => {
  const spaces = rest.at(-1) === NEWLINE ? rest.subarray(0, -1) : rest;
  for (let at = 0; at < spaces.length; at += REGISTER_PAGE_BYTES) {
    const page = spaces.subarray(at, at + REGISTER_PAGE_BYTES);
    if (!page.equals(BLANK_PAGE.subarray(0, page.length))) return false;
  }
  return true;
};

const isPaddingByte = (byte: number): boolean => byte === SPACE || byte === NEWLINE || byte === 0;

/**
 * Checks the padding of a line, and passes its text to `open`. Returns null if the line is blank.
 */
const parsePadded = <T>(line: Uint8Array, open: (text: string) => Opened<T>): Opened<T> | null => {
  const bytes = Buffer.from(line.buffer, line.byteOffset, line.byteLength);
  const end = bytes.lastIndexOf(BRACE) + 1;
  if (end === 0 && bytes.every(isPaddingByte)) return null;
  if (!isOnlyPadding(bytes.subarray(end)))
    return { ok: false, reason: 'there is stray data after the JSON record' };
  return open(bytes.toString('utf8', 0, end));
};

/** Decodes and validates the record in a line. Returns null if the line is blank. */
export const parseRegisterLine = <T extends { digest: string }>(
  line: Uint8Array,
  kind: RecordKind<T>,
): Opened<T> | null => parsePadded(line, (text) => parseSealedRecord(text, kind));

/** The newest record in the two lines, or null if none was written yet. */
export const parseLatestRecord = <T extends { digest: string; sequence: number }>(
  bytes: Uint8Array,
  kind: RecordKind<T>,
): Opened<T> | null => {
  const capacity = capacityOf(bytes.length);
  const [first = null, second = null] = [0, capacity].map((start) =>
    parseRegisterLine(bytes.subarray(start, start + capacity), kind),
  );
  if (first?.ok !== true || second?.ok !== true) return second?.ok === true ? second : first;
  return first.value.sequence >= second.value.sequence ? first : second;
};

/**
 * A fast path for decoding a frame that differs from the valid frame `previous` only in its
 * trailing fields: `calls`, `sequence` and `digest`. Parses only those fields, but verifies the
 * digest of the whole text. Returns null if the fast path does not apply.
 */
const parseSuccessor = (text: string, previous: Frame): Opened<Frame> | null => {
  const prefix = canonicalPrefixOf(previous);
  if (text.slice(0, prefix.length) !== prefix) return null;
  const rest = parseJson(`{${text.slice(prefix.length)}`) as Partial<Frame> | undefined;
  const { calls = null, sequence = 0, digest = '' } = rest ?? {};
  if (!Number.isSafeInteger(sequence) || sequence <= previous.sequence) return null;
  const tail = tryStringifyJson({ calls, sequence });
  if (tail === null || sealCanonical(prefix + tail.slice(1)) !== text) return null;
  const frame = { ...previous, calls, sequence, digest };
  prefixCache.set(frame, prefix);
  return { ok: true, value: frame, digest };
};

/**
 * Decodes one line. `previous`, an earlier frame from the same master, only speeds this up and
 * never changes the result.
 */
export const decodeLine = (line: Uint8Array, previous: Frame | null = null): LineReading => {
  // Skip the fast path for a master without calls, which writes only when its state has changed.
  const mayShareState = previous !== null && previous.calls !== null;
  const opened = parsePadded(
    line,
    (text) =>
      (mayShareState ? parseSuccessor(text, previous) : null) ?? parseSealedRecord(text, FRAME),
  );
  if (opened === null) return { kind: 'blank' };
  return opened.ok
    ? { kind: 'frame', frame: opened.value }
    : { kind: 'damaged', reason: opened.reason };
};

/**
 * Picks the valid line with the higher sequence number. It is normal for one of the two to be torn.
 */
export const chooseNewestLine = (a: LineReading, b: LineReading): LineReading => {
  if (a.kind === 'frame' && b.kind === 'frame') return a.frame.sequence >= b.frame.sequence ? a : b;
  if (a.kind === 'frame') return a;
  if (b.kind === 'frame') return b;
  if (a.kind === 'damaged') return a;
  return b;
};

/** Whether a frame, or a status row derived from it, shows that its master has exited. */
export const hasMasterExited = (master: { readonly lifecycle: string | null } | null): boolean =>
  master?.lifecycle === 'left' || master?.lifecycle === 'failed';

/** Whether the master was asked to stop or leave, and has not exited yet. */
export const isStopAnnounced = (frame: Frame | null): boolean =>
  frame !== null &&
  !hasMasterExited(frame) &&
  (frame.stop !== null || frame.lifecycle === 'leaving');
