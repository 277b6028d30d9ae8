/**
 * Writes this master's register: the file in which it publishes all of its state for its peers to
 * poll. Each write is a frame.
 *
 * Updates within one event loop turn are coalesced into one write; `flush` writes immediately. The
 * next heartbeat retries a failed write. If writes fail for most of the member TTL, `onError` is
 * called, because a master that appears dead must stop before the others take over its work [P-98].
 *
 * The write mode (stored as `carrier`) determines where frames go:
 *
 *   write mode   written in place                        written to a new frame file
 *   in-place     every frame                             nothing
 *   both         every frame, first                      every frame, second
 *   fresh-name   on each heartbeat and lifecycle change  every frame
 *
 * A frame that changes the write mode is written both ways [P-15]. A reader that reads only in
 * place therefore lags by at most a heartbeat plus the mount's delay. If a frame file cannot be
 * created, the register is written only in place for a while [P-18].
 */
import { invariant } from '../../base/errors/assert.ts';
import { lacksSpace, type FullDisk } from '../../base/async/full-disk.ts';
import { FlockstepError, hasCode, outageOf } from '../../base/errors/errors.ts';
import { FRAME, type Frame } from '../../base/records/record-kinds.ts';
import type { Clock } from '../../base/ports/clock.ts';
import {
  decodeLine,
  encodeLine,
  encodeText,
  frameBytesOf,
  canonicalFrameText,
  hasMasterExited,
  type FrameState,
} from './rules/register.ts';
import { lastsTooLong } from '../../base/async/retry-decision.ts';
import {
  HEARTBEAT_MS,
  SELF_SUSPEND_FRACTION,
  STARVED_FRACTION,
} from '../../base/records/timing.ts';
import type { RegisterWriter, TrailWriter } from '../../base/ports/directory.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import type { WriteModeControl } from './write-mode.ts';
import { withRetryTime } from '../../base/async/retry-policy.ts';
import { ignoreFailure, isExpectedFailure } from '../../base/errors/expected-failures.ts';

/** Upper bound of the bytes that schema, sequence and digest add to a frame's state. */
const SEAL_BYTES_MAX = 256;

const FRAME_VERSION = FRAME.schema as Frame['schema'];

/**
 * Returns the canonical JSON of the frame's `calls` field, which lists this master's RPC messages.
 * The text must fit in `roomBytes`, and is '' if there are no messages.
 */
export type CallAnnouncer = (roomBytes: number) => string;

/**
 * The interval between in-place writes in `fresh-name` mode. It allows for a heartbeat timer that
 * fires early.
 */
const IN_PLACE_INTERVAL_MS = 0.8 * HEARTBEAT_MS;
/** Delay before frame files are tried again after a failure. */
const FRAME_FILES_RETRY_MS = 5_000;

interface RegisterOptions {
  readonly clock: Pick<Clock, 'now'>;
  readonly beforeBlockingCalls?: ControlPorts['beforeBlockingCalls'];
  readonly memberTtlMs: number;
  readonly writer: RegisterWriter;
  /** The maximum size of a frame in bytes: the length of each of the file's two lines. */
  readonly capacity: number;
  /** The part of the capacity that is reserved for calls. */
  readonly callRoomBytes?: number;
  /** Support for frame files. Without it, the register is written only in place. */
  readonly writeMode?: {
    readonly control: WriteModeControl;
    /** Creates the directory of frame files. Called when the first one is written. */
    readonly openFrameFiles: () => TrailWriter;
  };
  /** Decides whether writes that fail for lack of space are worth waiting for. */
  readonly fullDisk?: FullDisk | undefined;
  readonly initial: FrameState;
  readonly onError: (error: unknown) => void;
}

/** Notified when this master holds work and was silent for long enough to be evicted. */
export interface SilenceListener {
  readonly holdsWork: () => boolean;
  readonly onSilence: (cause: FlockstepError) => void;
  /** Called after each successful write. No peer can evict this master for another `safeForMs`. */
  readonly onWritten?: (safeForMs: number) => void;
}

export class OwnRegister {
  readonly capacity: number;
  silenceListener: SilenceListener | null = null;
  private readonly options: RegisterOptions;
  private readonly stopRepeating: (() => void) | undefined;
  private frameFiles: TrailWriter | null = null;
  private frameFilesFailedAtMs = Number.NEGATIVE_INFINITY;
  /** Describes the last frame written in place. */
  private lastInPlace = { sequence: 0, atMs: Number.NEGATIVE_INFINITY, lifecycle: '' };
  /** The write mode that the last frame announced for subsequent frames. */
  private announcedWriteMode: Frame['carrier']['uses'] = 'in-place';
  private state: FrameState;
  private sequence = 0;
  private flushScheduled = false;
  private isNextInBurst = false;
  private closed = false;
  /**
   * The announcers that contribute to the frame's `calls` field, by name. Each RPC endpoint (an
   * address at which this master sends and receives calls) has one.
   */
  private readonly announcers = new Map<string, CallAnnouncer>();
  /** A reusable buffer into which each frame is encoded. */
  private readonly line: Buffer;
  /** When the last successful write began, on this master's clock. */
  private writtenAtMs: number;
  /** When the last write ended, whether or not it failed. Infinity during a write. */
  private triedAtMs = Number.POSITIVE_INFINITY;
  /** The error of the last write, if it failed. */
  private failure: FlockstepError | null = null;
  /** Number of consecutive failed writes. */
  private failures = 0;

  constructor(options: RegisterOptions) {
    this.options = options;
    this.capacity = options.capacity;
    this.line = Buffer.alloc(options.capacity);
    this.state = options.initial;
    this.writtenAtMs = options.clock.now();
    this.stopRepeating = options.beforeBlockingCalls?.(() => this.repeatIfStarved());
  }

  /**
   * Notifies the listener if this master holds work and has been silent for so long that it may
   * have been evicted. Also runs before each write, because a late write must not hide the silence.
   *
   *   this master                                 the others
   *   claims item X under token 1
   *   hangs in a file call (mount cut off)
   *                                               TTL passes: evict it in view v+1
   *                                               grant X under token 2, run it
   *   the call returns: must not start X
   */
  checkSilence(): void {
    if (!this.isSilent) return;
    const silentMs = this.options.clock.now() - this.writtenAtMs;
    if (this.hasFailedTooLong(silentMs))
      return this.options.onError(withRetryTime(this.failure, silentMs));
    const text = `this master sent no heartbeat for ${(silentMs / 1000).toFixed(1)} s`;
    // Report each silence once; the listener keeps the master suspended.
    this.writtenAtMs = this.options.clock.now();
    this.silenceListener?.onSilence(
      new FlockstepError('E_EVICTED', `${text}, so the others may have dropped it`),
    );
  }

  /** True if this master holds work and may have been evicted for its silence. */
  get isSilent(): boolean {
    const { clock, memberTtlMs } = this.options;
    const silentMs = clock.now() - this.writtenAtMs;
    return (
      this.silenceListener?.holdsWork() === true && silentMs > memberTtlMs * SELF_SUSPEND_FRACTION
    );
  }

  /** True if the last write failed for lack of space. The peers' writes then probably fail too. */
  get lacksSpace(): boolean {
    return lacksSpace(this.failure);
  }

  get current(): Readonly<FrameState> {
    return this.state;
  }

  /** The highest sequence number that readers may have seen. */
  get written(): number {
    return this.sequence;
  }

  /** Changes the state; it is written at the end of this turn of the event loop. */
  update(patch: Partial<FrameState>): void {
    // Keep the same state object for an empty patch, so that its cached encoding is reused.
    if (Object.keys(patch).length > 0) this.note(patch);
    if (this.flushScheduled || this.closed) return;
    this.flushScheduled = true;
    queueMicrotask(() => {
      if (this.flushScheduled) this.flush();
    });
  }

  /**
   * Changes the state without scheduling a write. The next write or heartbeat carries the change.
   */
  note(patch: Partial<FrameState>): void {
    this.state = { ...this.state, ...patch };
  }

  /**
   * Marks the next frame as part of a burst of RPC traffic, during which peers on other clients
   * read the register with direct I/O [P-341].
   */
  markBurst(): void {
    this.isNextInBurst = true;
  }

  /** Changes the state and writes it now. */
  publish(patch: Partial<FrameState>): void {
    this.update(patch);
    this.flush();
  }

  /** Schedules a heartbeat, which also announces the write mode chosen for the next frames. */
  beat(): void {
    this.update({ heartbeat: this.state.heartbeat + 1, carrier: this.nextWriteMode() });
  }

  /**
   * The object that chooses the write mode, based on how quickly each mode's writes become visible.
   * Null if this register is written only in place.
   */
  get writeModeControl(): WriteModeControl | null {
    return this.options.writeMode?.control ?? null;
  }

  private nextWriteMode(): Frame['carrier'] {
    if (this.options.writeMode === undefined) return this.state.carrier;
    const next = this.options.writeMode.control.next();
    const hasFailed = this.options.clock.now() - this.frameFilesFailedAtMs < FRAME_FILES_RETRY_MS;
    return hasFailed ? { ...next, uses: 'in-place' } : next;
  }

  /**
   * Sets the function that lists an endpoint's RPC messages. It is called at each write with the
   * remaining space, so calls never displace other fields of the frame [P-240].
   */
  setCallAnnouncer(announcer: CallAnnouncer | null, endpoint = ''): void {
    if (announcer === null) this.announcers.delete(endpoint);
    else this.announcers.set(endpoint, announcer);
  }

  /**
   * Builds the `calls` field, dividing `roomBytes` among the announcers. They are called in reverse
   * alphabetical order of their names. Each may use at most half of the remaining space, except the
   * last, which may use all of it.
   *
   * This order favours the busiest endpoint. Every master has an endpoint named after its rank,
   * such as `rank-2`. An agent has a second one, named after its member id, which carries the most
   * traffic. That id is hexadecimal, so it sorts before `rank-2` and is called last.
   */
  private announceCalls(roomBytes: number): string {
    const announcers = [...this.announcers].toSorted(([a], [b]) => (a < b ? 1 : -1));
    const lists: string[] = [];
    let leftBytes = roomBytes;
    for (const [index, [, announce]] of announcers.entries()) {
      const list = announce(index + 1 < announcers.length ? leftBytes >> 1 : leftBytes);
      leftBytes -= Buffer.byteLength(list);
      if (list !== '') lists.push(list.slice(1, -1));
    }
    return lists.length === 0 ? '' : `[${lists.join(',')}]`;
  }

  /**
   * True if the patched state fits in the part of the register that is not reserved for calls. The
   * details for status displays (`work.shown`) are not counted, because a write drops them if
   * necessary.
   */
  fits(patch: Partial<FrameState>): boolean {
    const { callRoomBytes = 0 } = this.options;
    const state = withoutDisplayDetails({ ...this.state, ...patch });
    const bytes = Buffer.byteLength(JSON.stringify(state));
    // When far below the limit, skip computing the exact size, which requires a digest.
    if (bytes + SEAL_BYTES_MAX <= this.capacity - callRoomBytes) return true;
    return callRoomBytes === 0 && this.encode(state, Number.MAX_SAFE_INTEGER) !== null;
  }

  /** Writes the current state now. */
  flush(): void {
    this.flushScheduled = false;
    if (this.closed) return;
    this.checkSilence();
    this.triedAtMs = Number.POSITIVE_INFINITY;
    const beganAtMs = this.options.clock.now();
    const goesInPlace = this.goesInPlace(beganAtMs);
    const sequence = this.nextSequence(goesInPlace);
    // If the frame does not fit, drop progressively more of its content.
    const line =
      this.encodeWithCalls(this.state, sequence) ??
      this.encodeWithCalls(withoutDisplayDetails(this.state), sequence) ??
      this.encode(withShortTexts(this.state), sequence, this.line) ??
      // As a last resort, drop `decision`, the outcome of the last barrier that this master
      // published as root, so that the heartbeat continues. By now, the peers have either read it
      // or timed out.
      this.encode({ ...withShortTexts(this.state), decision: null }, sequence, this.line);
    invariant(line !== null, 'a heartbeat must fit in its file once its messages are truncated');
    // A failed write also consumes its number, because readers may have seen it.
    this.sequence = sequence;
    try {
      this.send(line, sequence, goesInPlace);
    } catch (error) {
      return this.onWriteError(error);
    } finally {
      this.isNextInBurst = false;
    }
    this.onWritten(beganAtMs);
  }

  /**
   * Repeats the last frame if a series of blocking file calls has kept the heartbeat timer from
   * running [P-391]. It is called in the middle of any operation, so it publishes no change of
   * state. It also leaves a failed write or a long silence for the next `flush` to report.
   */
  private repeatIfStarved(): void {
    const { clock, memberTtlMs } = this.options;
    const beganAtMs = clock.now();
    const starvedMs = Math.max(2 * HEARTBEAT_MS, memberTtlMs * STARVED_FRACTION);
    if (beganAtMs - this.triedAtMs < starvedMs || this.isSilent) return;
    const last = decodeLine(this.line, null);
    if (last.kind !== 'frame') return;
    const { digest: _, ...body } = last.frame;
    const sequence = this.nextSequence(true);
    const line = encodeLine({ ...body, sequence }, this.capacity, this.line);
    if (line === null) return;
    this.sequence = sequence;
    try {
      this.send(line, sequence, true);
    } catch (error) {
      return ignoreFailure(error);
    }
    this.lastInPlace.lifecycle = body.lifecycle;
    if (!this.isSilent) this.noteWritten(beganAtMs);
  }

  private nextSequence(goesInPlace: boolean): number {
    // The file has two lines, and frame n is written to line n mod 2. In-place writes must
    // alternate between the lines, so that a torn write leaves the previous frame intact [P-10].
    //
    // This may require skipping a sequence number. Suppose that frame 4 was written in place, and
    // frame 5 only to a frame file. Frame 6 would overwrite frame 4, so it is numbered 7 instead.
    const isSameLine = goesInPlace && (this.sequence + 1 - this.lastInPlace.sequence) % 2 === 0;
    return this.sequence + (isSameLine ? 2 : 1);
  }

  private onWritten(beganAtMs: number): void {
    this.announcedWriteMode = this.state.carrier.uses;
    if (this.failure !== null) this.options.fullDisk?.stopWaiting(this, true);
    this.failure = null;
    this.failures = 0;
    // Check for silence again before telling the listener that it is safe to continue. The write
    // started in time, but may have hung and reached the server only after this master was evicted.
    const willNotifyListener = this.silenceListener?.onWritten !== undefined;
    if (willNotifyListener) this.checkSilence();
    this.noteWritten(beganAtMs);
  }

  private noteWritten(beganAtMs: number): void {
    const { clock, memberTtlMs } = this.options;
    this.writtenAtMs = Math.max(this.writtenAtMs, beganAtMs);
    this.silenceListener?.onWritten?.(
      this.writtenAtMs + memberTtlMs * SELF_SUSPEND_FRACTION - clock.now(),
    );
  }

  /**
   * Tolerates a failed write for a while. The next heartbeat rewrites the line that it may have
   * torn.
   */
  private onWriteError(error: unknown): void {
    if (!hasCode(error, 'E_STORE', 'E_NO_SPACE')) return this.options.onError(error);
    this.failure = error;
    this.failures += 1;
    const silentMs = this.options.clock.now() - this.writtenAtMs;
    if (this.hasFailedTooLong(silentMs)) this.options.onError(withRetryTime(error, silentMs));
  }

  /** Whether writes have been failing so often and for so long that this master must give up. */
  private hasFailedTooLong(lastedMs: number): boolean {
    const { memberTtlMs, fullDisk } = this.options;
    const { failure } = this;
    if (outageOf(failure) === 'timed-out') return true;
    // On a copy-on-write file system, even a write in place needs space.
    if (lacksSpace(failure) && fullDisk?.keepsWaiting(this, failure.message) === true) return false;
    return lastsTooLong({ failures: this.failures, lastedMs, memberTtlMs });
  }

  private goesInPlace(now: number): boolean {
    const { carrier, lifecycle } = this.state;
    return (
      carrier.uses !== 'fresh-name' ||
      this.announcedWriteMode !== 'fresh-name' ||
      lifecycle !== this.lastInPlace.lifecycle ||
      now - this.lastInPlace.atMs >= IN_PLACE_INTERVAL_MS
    );
  }

  private send(line: Uint8Array, sequence: number, goesInPlace: boolean): void {
    const { uses } = this.state.carrier;
    const goesToFrameFile = uses !== 'in-place' || this.announcedWriteMode !== 'in-place';
    // In `fresh-name` mode, waiting readers poll the frame files, so write the frame file first.
    const isFrameFileFirst = uses === 'fresh-name';
    this.triedAtMs = Number.POSITIVE_INFINITY;
    try {
      const isFrameFileWritten = isFrameFileFirst && this.writeFrameFile(line, sequence);
      if (goesInPlace || !isFrameFileWritten) this.writeInPlace(line, sequence);
      if (goesToFrameFile && !isFrameFileFirst) this.writeFrameFile(line, sequence);
    } finally {
      this.triedAtMs = this.options.clock.now();
    }
  }

  private writeInPlace(line: Uint8Array, sequence: number): void {
    const atMs = this.options.clock.now();
    // A frame written in burst mode may stay invisible to a reader until the next write. The
    // master's final frame is therefore always written normally [P-341].
    const inBurst = this.isNextInBurst && !hasMasterExited(this.state);
    this.options.writer.write(line, sequence, inBurst);
    this.lastInPlace = { sequence, atMs, lifecycle: this.state.lifecycle };
  }

  /** Returns false on failure. The frame is then written in place, where readers see it later. */
  private writeFrameFile(line: Uint8Array, sequence: number): boolean {
    if (this.options.writeMode === undefined) return false;
    try {
      this.frameFiles ??= this.options.writeMode.openFrameFiles();
      this.frameFiles.write(frameBytesOf(line), sequence);
      return true;
    } catch (error) {
      if (!isExpectedFailure(error)) throw error;
      this.frameFilesFailedAtMs = this.options.clock.now();
      this.state = { ...this.state, carrier: { ...this.state.carrier, uses: 'in-place' } };
      return false;
    }
  }

  /**
   * Encodes the state with its call announcements, whose text is already canonical and is spliced
   * in.
   */
  private encodeWithCalls(state: FrameState, sequence: number): Uint8Array | null {
    const text = canonicalFrameText(state, sequence, JSON.stringify(state.calls));
    const shown = state.work?.shown;
    const shownBytes = shown === undefined ? 0 : Buffer.byteLength(JSON.stringify(shown));
    const takenBytes = Buffer.byteLength(text) - shownBytes;
    const calls = this.announceCalls(this.capacity - takenBytes - SEAL_BYTES_MAX);
    const withCalls = calls === '' ? text : canonicalFrameText(state, sequence, calls);
    return encodeText(withCalls, this.capacity, this.line);
  }

  close(): void {
    if (this.closed) return;
    if (this.flushScheduled) this.flush();
    this.closed = true;
    this.stopRepeating?.();
    try {
      this.options.writer.close();
    } catch (error) {
      // A late write-back error must not be thrown during shutdown, where it would hide the first
      // cause.
      this.options.onError(error);
    }
  }

  private encode(state: FrameState, sequence: number, line?: Buffer): Uint8Array | null {
    return encodeLine({ schema: FRAME_VERSION, ...state, sequence }, this.capacity, line);
  }
}

/** Omits `work.shown`, the details that only status displays need. */
const withoutDisplayDetails = (state: FrameState): FrameState => {
  if (state.work?.shown === undefined) return state;
  const { shown: _, ...work } = state.work;
  return { ...state, work };
};

/**
 * The length to which error texts are truncated if a frame does not fit. Only these texts (up to
 * 512 characters of several bytes each) can overflow a register.
 */
const SHORT_TEXT_CHARACTERS = 48;

const withShortTexts = (full: FrameState): FrameState => {
  const state = withoutDisplayDetails(full);
  const { contribution, decision, failure } = state;
  const short = (text: string): string => text.slice(0, SHORT_TEXT_CHARACTERS);
  const shortPayload = (payload: object): Record<string, unknown> =>
    Object.fromEntries(
      Object.entries(payload).map(([key, value]) => [
        key,
        /error$/i.test(key) && typeof value === 'string' ? short(value) : value,
      ]),
    );
  const shortContribution = contribution && {
    ...contribution,
    payload: shortPayload(contribution.payload),
    ahead: contribution.ahead.map((message) => ({
      ...message,
      payload: shortPayload(message.payload),
    })),
  };
  return {
    ...state,
    contribution: shortContribution,
    decision: decision && { ...decision, error: short(decision.error) },
    failure: failure && { ...failure, text: short(failure.text) },
  };
};
