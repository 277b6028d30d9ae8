/**
 * Polls one peer's register cheaply during a burst of RPC traffic [P-340]. A register is the file
 * in which a master publishes its state and announces its RPC messages. Each write is a frame, and
 * frames alternate between the file's two fixed-size lines. A burst is a quick series of short
 * frames whose RPC announcements change.
 *
 * A normal poll reopens the file and reads all of it. This reader instead keeps the file open, and
 * uses direct I/O to read only the start of the line that the next frame will replace.
 *
 * Guarantee: only valid frames are accepted. If a read fails or finds anything else, or once the
 * burst ends, the caller falls back to normal polls. If two new frames are written between closely
 * spaced polls, the newer one may be found only by the following poll.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { DirectFile } from '../../base/ports/directory.ts';
import { REGISTER_PAGE_BYTES } from '../../base/records/limits.ts';
import { HEARTBEAT_MS } from '../../base/records/timing.ts';
import type { Frame } from '../../base/records/record-kinds.ts';
import type { PeerRegister } from './peers.ts';
import { capacityOf, decodeLine } from './rules/register.ts';

/**
 * The number of frames that starts a burst. An isolated call must not start one, and produces two
 * frames: one that announces the call and one that removes it.
 */
const BURST_FRAMES_MIN = 3;
/**
 * The number of frames after which a burst counts as long. While it reads a long burst, this master
 * also changes how it writes its own register: one larger write both stores the frame and changes
 * the file's length, which saves a request to the server [P-341].
 *
 * That does not pay off in a shorter burst. The file system client has to load the whole register
 * back into its cache afterwards, which costs more than the direct reads of a few frames save.
 */
const LONG_BURST_FRAMES_MIN = BURST_FRAMES_MIN + 2;
/** A pause of this length ends a burst. It is a quarter of the shortest allowed member TTL. */
const BURST_GAP_MS = 2 * HEARTBEAT_MS;
/** The file is reopened this often, to detect whether it has been removed or replaced. */
const REOPEN_MS = 2_000;
/**
 * A caller that polls again within this time is assumed to be waiting for an RPC message, and to
 * keep polling.
 */
const QUICK_POLL_MS = 100;
/**
 * A direct read fetches the length of the burst's longest frame so far, plus this margin. A frame
 * that is longer still needs a normal poll.
 */
const GROWTH_BYTES = 512;
/**
 * After this many polls without a new frame, polls become cheaper. They first read only the digest
 * of the old frame that the next write will overwrite, and stop there if it is unchanged.
 */
const EMPTY_POLLS_MAX = 4;
/**
 * How many bytes at the end of a frame are compared to detect a change. They are part of the
 * frame's digest.
 */
const DIGEST_PART_BYTES = 32;

type Read = (offset: number, length: number) => Promise<Uint8Array | null> | Uint8Array | null;
type LineOutcome = 'advanced' | 'unchanged' | 'failed';

/**
 * A sample of the old frame that the peer's next write will overwrite. `bytes` is part of that
 * frame's digest, found at `offset` in the file. As long as these bytes are unchanged, no new frame
 * has arrived.
 */
interface OldDigest {
  readonly offset: number;
  readonly bytes: Uint8Array;
  /** How many polls have found no new frame in this line. */
  readonly polls: number;
}

export class BurstReader {
  private readonly register: PeerRegister;
  private readonly clock: Pick<Clock, 'now'>;
  private readonly open: () => DirectFile;
  private opened: { readonly file: DirectFile; readonly atMs: number } | null = null;
  /** The last frame that `observe` examined, with its RPC announcements as JSON. */
  private observed: { readonly frame: Frame; readonly calls: string } | null = null;
  private burst: { frames: number; lastAtMs: number; longestBytes: number } | null = null;
  private oldDigest: OldDigest | null = null;

  constructor(register: PeerRegister, clock: Pick<Clock, 'now'>, open: () => DirectFile) {
    this.register = register;
    this.clock = clock;
    this.open = open;
  }

  get isInBurst(): boolean {
    return (this.burst?.frames ?? 0) >= BURST_FRAMES_MIN;
  }

  get isInLongBurst(): boolean {
    return (this.burst?.frames ?? 0) >= LONG_BURST_FRAMES_MIN;
  }

  /**
   * Starts, continues or ends the burst based on the newest known frame, whether this reader or a
   * normal poll found it.
   */
  observe(): void {
    if (this.burst !== null && this.clock.now() - this.burst.lastAtMs >= BURST_GAP_MS) this.end();
    const { frame, movedAt } = this.register;
    if (frame === null || frame === this.observed?.frame) return;
    const calls = JSON.stringify(frame.calls);
    const hasRpcTraffic = this.observed !== null && calls !== this.observed.calls;
    this.observed = { frame, calls };
    this.oldDigest = null;
    const bytes = Buffer.byteLength(JSON.stringify(frame));
    if (bytes > REGISTER_PAGE_BYTES || frame.carrier.uses !== 'in-place') return this.end();
    if (hasRpcTraffic) {
      this.burst ??= { frames: 0, lastAtMs: movedAt, longestBytes: 0 };
      this.burst.frames += 1;
      this.burst.lastAtMs = movedAt;
    }
    if (this.burst !== null) this.burst.longestBytes = Math.max(this.burst.longestBytes, bytes);
  }

  /**
   * Polls with direct reads. Resolves to false if the caller must fall back to a normal poll. With
   * `inPool`, the reads run in the thread pool instead of blocking this thread.
   */
  async poll({ inPool }: { readonly inPool: boolean }): Promise<boolean> {
    const { register, clock } = this;
    const isPollingQuickly = clock.now() - register.polledAt < QUICK_POLL_MS;
    const file = this.currentFile();
    const read: Read = (offset, length) => {
      if (inPool) return file.readInPool(offset, length);
      const beganMs = clock.now();
      const bytes = file.read(offset, length);
      register.readMs = clock.now() - beganMs;
      return bytes;
    };
    let outcome = await this.readNextLine(read);
    // A caller that polls rarely may be two frames behind, so check the other line too.
    if (outcome === 'advanced' && !isPollingQuickly) outcome = await this.readNextLine(read);
    if (outcome === 'failed') this.end();
    else register.polledAt = clock.now();
    return outcome !== 'failed';
  }

  end(): void {
    this.burst = null;
    this.closeFile();
  }

  private async readNextLine(read: Read): Promise<LineOutcome> {
    const { register, oldDigest, burst } = this;
    const { frame, file } = register;
    if (burst === null || frame === null || file.known === null) return 'failed';
    if (oldDigest !== null && oldDigest.polls >= EMPTY_POLLS_MAX) {
      const digest = await read(oldDigest.offset, oldDigest.bytes.length);
      if (digest === null) return 'failed';
      if (Buffer.compare(digest, oldDigest.bytes) === 0) return 'unchanged';
    }
    const offset = ((frame.sequence + 1) % 2) * capacityOf(file.known.length);
    const length = Math.min(REGISTER_PAGE_BYTES, burst.longestBytes + GROWTH_BYTES);
    const bytes = await read(offset, length);
    if (bytes === null) return 'failed';
    const line = decodeLine(bytes, frame);
    if (line.kind !== 'frame' || !register.accept('in-place', line.frame)) return 'failed';
    if (register.frame !== frame) {
      this.observe();
      return 'advanced';
    }
    const end = bytes.lastIndexOf('}'.charCodeAt(0));
    this.oldDigest = {
      offset: offset + end - DIGEST_PART_BYTES,
      bytes: bytes.subarray(end - DIGEST_PART_BYTES, end),
      polls: (oldDigest?.polls ?? 0) + 1,
    };
    return 'unchanged';
  }

  private currentFile(): DirectFile {
    const now = this.clock.now();
    if (this.opened !== null && now - this.opened.atMs >= REOPEN_MS) this.closeFile();
    this.opened ??= { file: this.open(), atMs: now };
    return this.opened.file;
  }

  private closeFile(): void {
    this.opened?.file.close();
    this.opened = null;
  }
}
