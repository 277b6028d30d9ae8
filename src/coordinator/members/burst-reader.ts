/**
 * Polls one peer's register with direct reads during a burst: a quick series of short frames that
 * announce mail [P-340]. A poll reads only the start of the line that the next frame will replace.
 *
 * Guarantee: it accepts only valid frames, and decides nothing else. After any other result, and once
 * the burst ends, the caller reads by name. Not guaranteed: that a poll which closely follows another
 * finds the newer of two new frames. The next poll does.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { DirectFile } from '../../base/ports/directory.ts';
import { HEARTBEAT_MS, REGISTER_PAGE_BYTES } from '../../base/records/limits.ts';
import type { Frame } from '../../base/records/record-kinds.ts';
import type { PeerRegister } from './peers.ts';
import { capacityOf, decodeLine } from './rules/register.ts';

/** A single call changes the announcements twice: when it is made, and when it is withdrawn. */
const BURST_FRAMES_MIN = 3;
/**
 * After a burst, the client's cache must read the whole register once more. Writes spend extra bytes
 * only after direct reads have saved that much.
 */
const LONG_BURST_FRAMES_MIN = BURST_FRAMES_MIN + 2;
/** A pause of this length ends a burst. It is a quarter of the shortest TTL. */
const BURST_GAP_MS = 2 * HEARTBEAT_MS;
/** The file is reopened this often, so that a removed or replaced name is noticed. */
const REOPEN_MS = 2_000;
/** A caller that polls again within this time is waiting for mail, and will go on polling. */
const QUICK_POLL_MS = 100;
/** How much longer than its predecessors a frame may be and still be read directly. */
const GROWTH_BYTES = 512;
/** After this many polls without a new frame, a poll first checks the old frame's digest. */
const EMPTY_POLLS_MAX = 4;
/** The end of a frame's text, which lies within its digest. */
const DIGEST_PART_BYTES = 32;

type Read = (offset: number, length: number) => Promise<Uint8Array | null> | Uint8Array | null;
type LineOutcome = 'advanced' | 'unchanged' | 'failed';

/** The digest of the old frame in the line that is being polled. */
interface OldLine {
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly polls: number;
}

export class BurstReader {
  private readonly register: PeerRegister;
  private readonly clock: Pick<Clock, 'now'>;
  private readonly open: () => DirectFile;
  private opened: { readonly file: DirectFile; readonly atMs: number } | null = null;
  private observed: { readonly frame: Frame; readonly calls: string } | null = null;
  private burst: { frames: number; lastAtMs: number; longestBytes: number } | null = null;
  private oldLine: OldLine | null = null;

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

  /** Begins, continues or ends the burst according to the newest frame, whoever has read it. */
  observe(): void {
    if (this.burst !== null && this.clock.now() - this.burst.lastAtMs >= BURST_GAP_MS) this.end();
    const { frame, movedAt } = this.register;
    if (frame === null || frame === this.observed?.frame) return;
    const calls = JSON.stringify(frame.calls);
    const hasMail = this.observed !== null && calls !== this.observed.calls;
    this.observed = { frame, calls };
    this.oldLine = null;
    const bytes = Buffer.byteLength(JSON.stringify(frame));
    if (bytes > REGISTER_PAGE_BYTES || frame.carrier.uses !== 'in-place') return this.end();
    if (hasMail) {
      this.burst ??= { frames: 0, lastAtMs: movedAt, longestBytes: 0 };
      this.burst.frames += 1;
      this.burst.lastAtMs = movedAt;
    }
    if (this.burst !== null) this.burst.longestBytes = Math.max(this.burst.longestBytes, bytes);
  }

  /** Resolves to false if the caller must read the register by name. */
  async poll({ inPool }: { readonly inPool: boolean }): Promise<boolean> {
    const { register, clock } = this;
    const isQuick = clock.now() - register.polledAt < QUICK_POLL_MS;
    const file = this.currentFile();
    const read: Read = (offset, length) => {
      if (inPool) return file.readInPool(offset, length);
      const beganMs = clock.now();
      const bytes = file.read(offset, length);
      register.readMs = clock.now() - beganMs;
      return bytes;
    };
    let outcome = await this.readNextLine(read);
    if (outcome === 'advanced' && !isQuick) outcome = await this.readNextLine(read);
    if (outcome === 'failed') this.end();
    else register.polledAt = clock.now();
    return outcome !== 'failed';
  }

  end(): void {
    this.burst = null;
    this.closeFile();
  }

  private async readNextLine(read: Read): Promise<LineOutcome> {
    const { register, oldLine, burst } = this;
    const { frame, file } = register;
    if (burst === null || frame === null || file.known === null) return 'failed';
    if (oldLine !== null && oldLine.polls >= EMPTY_POLLS_MAX) {
      const digest = await read(oldLine.offset, oldLine.bytes.length);
      if (digest === null) return 'failed';
      if (Buffer.compare(digest, oldLine.bytes) === 0) return 'unchanged';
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
    this.oldLine = {
      offset: offset + end - DIGEST_PART_BYTES,
      bytes: bytes.subarray(end - DIGEST_PART_BYTES, end),
      polls: (oldLine?.polls ?? 0) + 1,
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
