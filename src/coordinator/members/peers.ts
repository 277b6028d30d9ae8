/**
 * Reads the other masters' registers. A register is the file in which a master publishes its state.
 * Each write is a frame, and frames alternate between the file's two fixed-size lines.
 *
 * Each poll reopens the file [P-1], compares its bytes with the previous ones and decodes only a
 * line that changed. In the `fresh-name` write mode (stored as `carrier`), each frame is a separate
 * file, so the poll lists those files instead, or in addition. An older frame served by a cache is
 * ignored [P-12]. A peer is alive while its sequence number advances, timed on this master's
 * monotonic clock [P-14].
 */
import type { Frame, View } from '../../base/records/record-kinds.ts';
import { FlockstepError, hasCode } from '../../base/errors/errors.ts';
import { hasMasterExited, capacityOf, chooseNewestLine, decodeLine } from './rules/register.ts';
import type { LineReading, SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import type { Clock } from '../../base/ports/clock.ts';
import { layout } from '../../base/records/layout.ts';
import { DAMAGE_TIMEOUT_MS, MASTERS_INLINE_MAX } from '../../base/records/limits.ts';
import { HEARTBEAT_MS } from '../../base/records/timing.ts';
import type { SingleWriteMode, WriteModeRead } from './rules/write-mode.ts';
import { CarriedWait, type Check } from './rules/carried-wait.ts';
import { missingProcessTimeoutMs } from './rules/intervals.ts';
import { PolledRead } from '../../base/async/retry-policy.ts';

/** The largest capacity of a register line. */
const FRAME_BYTES_MAX = 16_777_216;
/**
 * The maximum size of a register file: two lines of the largest capacity, plus trailing padding.
 */
export const REGISTER_BYTES_MAX = 2 * FRAME_BYTES_MAX + 4096;

const FRAME_FILE_NAME = /^[1-9][0-9]{0,15}\.json$/;
/**
 * The maximum number of frame files to examine. A master never keeps this many, so any excess must
 * be stray files.
 */
const FRAME_FILES_MAX = 512;

/**
 * Limits the reads when root goes silent in a view with many members (a large view). Each member
 * first polls only this many of the members ranked just before it, and polls all members only if
 * those are dead too [P-186].
 */
const PREDECESSORS = 3;

/**
 * How many new frames prove that a peer has recovered from an outage. The first may predate the
 * outage and the second may be the write that hung, so three are needed.
 */
const FRAMES_AFTER_OUTAGE = 3;

const BLANK: LineReading = { kind: 'blank' };

/**
 * Polls a register and ignores corruption. A register that stays corrupt is treated as no longer
 * written.
 */
export const pollQuietly = (register: PeerRegister): void => {
  try {
    register.poll();
  } catch (error) {
    if (!hasCode(error, 'E_RECORD')) throw error;
  }
};

export class PeerRegister {
  readonly incarnation: string;
  /** Newest frame seen so far, or null. */
  frame: Frame | null = null;
  /** Duration of the last read of the file. */
  readMs = 0;
  /** When the last successful poll ended. */
  polledAt = Number.NEGATIVE_INFINITY;
  /** When the register was last seen to change (or watching began), on this master's clock. */
  movedAt: number;
  /** Like `movedAt`, but never restarted after a stall of this master. */
  lastFrameAt: number;
  private readonly path: SharedPath;
  private readonly directory: SharedDirectory;
  private readonly clock: Clock;
  private bytes: Uint8Array | null = null;
  private readonly lines: [LineReading, LineReading] = [BLANK, BLANK];
  /** How many times a newer frame has been accepted. */
  private acceptedFrames = 0;
  private readonly watchedFromMs: number;
  /**
   * The extra time that the peer gets to reconnect after an outage. It ends at `untilMs`, or as
   * soon as `acceptedFrames` reaches `moves`, which shows that the peer is writing again.
   */
  private reconnection = { untilMs: Number.NEGATIVE_INFINITY, moves: 0 };
  /** True from `markOverdue` until the next frame. */
  private isOverdue = false;
  private readonly carriedWait = new CarriedWait();
  private damagedSinceMs: number | null = null;
  /** Why the register file has no valid line, or null if it has one. */
  private damage: string | null = null;
  private readInPlaceAtMs = Number.NEGATIVE_INFINITY;
  /** Bytes prefetched for the next poll (parallel-reads.ts). */
  private prefetched: { readonly bytes: Uint8Array; readonly beganMs: number } | null = null;
  /** Tolerates read errors for a limited time. */
  private readonly polledRead: PolledRead;
  /** When a read last failed. The register may have advanced unseen until then. */
  private readFailedAtMs = Number.NEGATIVE_INFINITY;
  private readonly writeModeMonitor: WriteModeMonitor | null;
  /** The newest frame read through each write mode. */
  private readonly newestByWriteMode: Record<SingleWriteMode, Frame | null> = {
    'in-place': null,
    'fresh-name': null,
  };

  constructor(
    directory: SharedDirectory,
    clock: Clock,
    incarnation: string,
    /** Receives the result of each read, to compare the latency of the write modes. */
    writeModeMonitor: WriteModeMonitor | null = null,
  ) {
    this.writeModeMonitor = writeModeMonitor;
    this.directory = directory;
    this.polledRead = new PolledRead(directory);
    this.clock = clock;
    this.incarnation = incarnation;
    this.path = layout.register(incarnation);
    this.movedAt = clock.now();
    this.lastFrameAt = this.movedAt;
    this.watchedFromMs = this.movedAt;
  }

  /** Supplies prefetched bytes, which the next poll uses instead of reading the file. */
  setPrefetched(bytes: Uint8Array, beganMs: number): void {
    this.prefetched = { bytes, beganMs };
  }

  /** The register's path and the bytes last read from it. */
  get file(): { readonly path: SharedPath; readonly known: Uint8Array | null } {
    return { path: this.path, known: this.bytes };
  }

  /** True once two different sequence numbers have been seen. */
  get hasMoved(): boolean {
    return this.acceptedFrames >= 2;
  }

  /** Time from the start of watching to the last change seen. */
  get movedAfterMs(): number {
    return this.movedAt - this.watchedFromMs;
  }

  /**
   * Time since the register was last seen to change, or since watching began. Time during which it
   * could not be read does not count against its writer.
   */
  silentForMs(now: number): number {
    return now - Math.max(this.movedAt, this.readFailedAtMs);
  }

  /** Restarts the silence timer, for an observer that was itself stalled [P-172]. */
  restartSilenceTimer(): void {
    this.movedAt = this.clock.now();
  }

  /** Gives the peer extra time, for an observer that has just recovered from an outage [P-333]. */
  allowReconnection(forMs: number): void {
    this.restartSilenceTimer();
    this.reconnection = {
      untilMs: this.movedAt + forMs,
      moves: this.acceptedFrames + FRAMES_AFTER_OUTAGE,
    };
  }

  /**
   * Records that the peer has been silent for long while this master could read its register. A
   * later outage does not explain that silence, and so earns the peer no extra time [P-333].
   */
  markOverdue(): void {
    const { untilMs, moves } = this.reconnection;
    const mayBeReconnecting = moves > this.acceptedFrames && untilMs > this.clock.now();
    if (!mayBeReconnecting) this.isOverdue = true;
  }

  /** Call this after each poll, once the silence timer has been restarted for any stall [P-339]. */
  noteCheck(own: Pick<Check, 'nowMs' | 'isHeldUp' | 'wasStalled'>, ttlMs: number): void {
    const peer = {
      silentMs: this.silentForMs(own.nowMs),
      lastFrameAtMs: this.lastFrameAt,
      heartbeat: this.frame?.heartbeat ?? 0,
    };
    this.carriedWait.note({ ...own, ...peer }, missingProcessTimeoutMs(ttlMs));
  }

  /**
   * How long the peer may be silent before it counts as lost. This is the TTL, plus extra time if
   * the peer may still be reconnecting to the file server after an outage, minus the time that this
   * master has already waited for it.
   */
  allowedSilenceMs(ttlMs: number): number {
    const { totalMs, takesTurns } = this.carriedWait;
    const { untilMs, moves } = this.reconnection;
    const mayBeReconnecting = this.acceptedFrames < moves && !this.isOverdue && !takesTurns;
    const fullMs = ttlMs + (mayBeReconnecting ? Math.max(0, untilMs - this.movedAt) : 0);
    return Math.max(fullMs - totalMs, Math.min(ttlMs, missingProcessTimeoutMs(ttlMs)));
  }

  /**
   * Reads the register and returns the newest known frame. Throws E_RECORD if no valid line could
   * be read for two seconds, and E_STORE if reads have failed for too long.
   */
  poll(): Frame | null {
    try {
      this.polledRead.poll(() => this.read());
    } finally {
      // Prefetched bytes are stale by the next poll, even if unused.
      this.prefetched = null;
    }
    if (this.polledRead.isFailing) this.readFailedAtMs = this.clock.now();
    else this.polledAt = this.clock.now();
    return this.frame;
  }

  private read(): void {
    const now = this.clock.now();
    // Even in `fresh-name` mode, a master still writes its heartbeats to the register file itself
    // [P-18].
    if (this.writeMode !== 'fresh-name' || now - this.readInPlaceAtMs >= HEARTBEAT_MS) {
      this.readInPlaceAtMs = now;
      const beganMs = this.prefetched?.beganMs ?? now;
      this.readInPlace();
      this.reportRead('in-place', beganMs);
    }
    if (this.writeMode !== 'in-place') {
      const beganMs = this.clock.now();
      this.readFrameFiles();
      this.reportRead('fresh-name', beganMs);
    }
  }

  private get writeMode(): Frame['carrier']['uses'] {
    return this.frame?.carrier.uses ?? 'in-place';
  }

  private reportRead(way: SingleWriteMode, beganMs: number): void {
    if (this.writeModeMonitor === null) return;
    const frame = this.newestByWriteMode[way];
    this.writeModeMonitor.recordRead(this.incarnation, {
      way,
      beganMs,
      endedMs: this.clock.now(),
      sequence: frame?.sequence ?? 0,
      uses: frame?.carrier.uses ?? 'in-place',
    });
  }

  /** Accepts the newest valid frame file in a fresh listing. */
  private readFrameFiles(): void {
    const known = this.newestByWriteMode['fresh-name']?.sequence ?? 0;
    for (const sequence of this.listFrameFiles(known)) {
      const path = layout.trailFrame(this.incarnation, sequence);
      const bytes = this.directory.readFresh(path, FRAME_BYTES_MAX);
      // Skip a file that was removed or is half written. The next poll finds the complete file or a
      // newer one.
      if (bytes === null) continue;
      const line = decodeLine(bytes, this.frame);
      if (line.kind !== 'frame' || line.frame.sequence !== sequence) continue;
      if (this.accept('fresh-name', line.frame)) return;
    }
  }

  /** The sequence numbers of frame files above `known`, highest first. */
  private listFrameFiles(known: number): number[] {
    return (this.directory.listFresh(layout.trail(this.incarnation)) ?? [])
      .map((name) => (FRAME_FILE_NAME.test(name) ? Number(name.slice(0, -5)) : 0))
      .filter((sequence) => sequence > known)
      .toSorted((a, b) => b - a)
      .slice(0, FRAME_FILES_MAX);
  }

  /**
   * Records a frame if it is newer than the known one. `way` is the write mode through which it was
   * read. Returns false if the frame belongs to another master.
   */
  accept(way: SingleWriteMode, frame: Frame): boolean {
    if (frame.incarnation !== this.incarnation) return false;
    if (frame.sequence > (this.newestByWriteMode[way]?.sequence ?? 0))
      this.newestByWriteMode[way] = frame;
    if (frame.sequence > (this.frame?.sequence ?? 0)) {
      this.frame = frame;
      this.acceptedFrames += 1;
      this.movedAt = this.clock.now();
      this.lastFrameAt = this.movedAt;
      this.isOverdue = false;
      // Reset the corruption timer. As long as valid frames keep arriving, for example as frame
      // files, a corrupt register file is harmless.
      this.damagedSinceMs = null;
    }
    return true;
  }

  private readInPlace(): void {
    const bytes = this.prefetched?.bytes ?? this.readFile();
    if (bytes === null) return;
    const isKnown =
      bytes === this.bytes || (this.bytes !== null && Buffer.compare(bytes, this.bytes) === 0);
    if (isKnown && this.damage === null) return;
    this.decode(bytes);
    this.bytes = bytes;
  }

  private readFile(): Uint8Array | null {
    const beganMs = this.clock.now();
    const bytes = this.directory.readFresh(this.path, REGISTER_BYTES_MAX, this.bytes);
    this.readMs = this.clock.now() - beganMs;
    return bytes;
  }

  private decode(bytes: Uint8Array): void {
    const capacity = capacityOf(bytes.length);
    const hasSameCapacity = this.bytes !== null && capacityOf(this.bytes.length) === capacity;
    for (const lineIndex of [0, 1] as const) {
      const line = bytes.subarray(lineIndex * capacity, (lineIndex + 1) * capacity);
      const before = this.bytes?.subarray(lineIndex * capacity, (lineIndex + 1) * capacity);
      if (hasSameCapacity && before !== undefined && Buffer.compare(line, before) === 0) continue;
      this.lines[lineIndex] = this.directory.decodeLine?.(line) ?? decodeLine(line, this.frame);
    }
    const reading =
      capacity === 0 && bytes.length > 0
        ? ({ kind: 'damaged', reason: `truncated to ${bytes.length} bytes` } as const)
        : chooseNewestLine(this.lines[0], this.lines[1]);
    if (reading.kind === 'frame' && this.accept('in-place', reading.frame)) {
      this.damagedSinceMs = null;
      this.damage = null;
      return;
    }
    if (reading.kind !== 'blank')
      this.noteDamage(
        reading.kind === 'frame' ? 'it holds the heartbeat of a different master' : reading.reason,
      );
  }

  private noteDamage(reason: string): void {
    this.damagedSinceMs ??= this.clock.now();
    this.damage = reason;
    // The next write repairs a torn register, so only persistent corruption is an error.
    if (this.clock.now() - this.damagedSinceMs >= DAMAGE_TIMEOUT_MS) this.throwIfDamaged();
  }

  /** Throws E_RECORD, naming the file, if the last poll found no valid line. */
  throwIfDamaged(): void {
    if (this.damage === null) return;
    throw new FlockstepError(
      'E_RECORD',
      `damaged heartbeat file ${this.directory.hostPath(this.path)}: ${this.damage}; ` +
        'stop all masters, move the file away, then start them again',
    );
  }
}

export type PeerFailure = NonNullable<Frame['failure']> & { readonly rank: number };

interface PollOptions {
  /**
   * How long root must be silent before the other members are polled. They are then polled four
   * times per such period.
   */
  readonly silentMs: number;
  /** Polls the other members even if root is not silent. Ignored in a large view. */
  readonly all: boolean;
}

/**
 * The other members of a view, by rank. Root reads all registers, and the others read root's. They
 * read each other's only while root is silent or the view is opening [P-186].
 */
export class Peers {
  readonly ranks: readonly number[];
  /** This master's rank: the one missing from `ranks`. */
  readonly ownRank: number;
  private readonly registers: ReadonlyMap<number, PeerRegister>;
  private readonly byIncarnation: ReadonlyMap<string, PeerRegister>;
  /** The members ranked just before this one, excluding root. */
  private readonly predecessors: readonly PeerRegister[];
  /** When this master started polling its predecessors, or null while it is not polling them. */
  private predecessorsSinceMs: number | null = null;
  private readonly view: number | null;
  /** When this non-root master started polling all members. Null while it polls only root. */
  private pollingAllSinceMs: number | null = null;
  /** When members other than root were last polled. */
  private othersPolledAtMs = Number.NEGATIVE_INFINITY;

  /** If `view` is given, `frame` hides frames written in any other view [P-176]. */
  constructor(registers: ReadonlyMap<number, PeerRegister>, view: number | null = null) {
    this.registers = registers;
    this.view = view;
    this.ranks = [...registers.keys()].toSorted((a, b) => a - b);
    this.byIncarnation = new Map([...registers.values()].map((each) => [each.incarnation, each]));
    this.ownRank = this.ranks.filter((rank, index) => rank === index).length;
    const before = this.ranks.slice(1, this.ownRank);
    this.predecessors = before.slice(-PREDECESSORS).map((rank) => this.get(rank));
  }

  get isLargeView(): boolean {
    return this.ranks.length >= MASTERS_INLINE_MAX;
  }

  get(rank: number): PeerRegister {
    const register = this.registers.get(rank);
    if (register === undefined)
      throw new FlockstepError('E_INVARIANT', `internal error: no other master has rank ${rank}`);
    return register;
  }

  /** Null if this master is root. */
  get root(): PeerRegister | null {
    return this.registers.get(0) ?? null;
  }

  /** The ranks that this master currently polls and checks for liveness. */
  get watched(): readonly number[] {
    return this.root === null || this.pollingAllSinceMs !== null ? this.ranks : [0];
  }

  /** The registers that this master reads while root is alive. */
  get followed(): readonly PeerRegister[] {
    return this.root === null ? [...this.registers.values()] : [this.root];
  }

  /** The register of the master with this id, or null if it is not a peer. */
  of(incarnation: string): PeerRegister | null {
    return this.byIncarnation.get(incarnation) ?? null;
  }

  frame(rank: number): Frame | null {
    const { frame } = this.get(rank);
    return frame !== null && this.view !== null && frame.view !== this.view ? null : frame;
  }

  pollAll(): void {
    for (const register of this.registers.values()) register.poll();
  }

  /** Polls all peers, or in a large view only the watched ones. Returns their ranks. */
  pollWatched(): readonly number[] {
    const ranks = this.isLargeView ? this.watched : this.ranks;
    for (const rank of ranks) this.get(rank).poll();
    return ranks;
  }

  /** The registers that the next poll will read. `silentMs` is as in `PollOptions`. */
  due(now: number, silentMs: number): readonly PeerRegister[] {
    const isPollOfAllDue =
      this.pollingAllSinceMs !== null && now - this.othersPolledAtMs >= silentMs / 4;
    return isPollOfAllDue ? [...this.registers.values()] : this.followed;
  }

  /**
   * Polls root. Also polls all other members if root has been silent for `silentMs`, or if `all` is
   * set in a small view. A large view ignores `all`, because the number of reads would be
   * quadratic.
   */
  poll(now: number, { silentMs, all }: PollOptions): void {
    for (const register of this.followed) register.poll();
    this.pollWithoutRoot(now, { silentMs, all });
  }

  /**
   * The second half of `poll`, for callers that have already read root's register. `rootSilentMs`
   * overrides how long root must be silent before the other members are polled.
   */
  pollWithoutRoot(
    now: number,
    { silentMs, all, rootSilentMs = silentMs }: PollOptions & { readonly rootSilentMs?: number },
  ): void {
    const { root } = this;
    if (root === null) return;
    const isPollOfAllRequested = all && !this.isLargeView;
    if (
      !isPollOfAllRequested &&
      !hasMasterExited(root.frame) &&
      root.silentForMs(now) < rootSilentMs
    ) {
      this.pollingAllSinceMs = null;
      this.predecessorsSinceMs = null;
      return;
    }
    const isPollingOthers = (this.pollingAllSinceMs ?? this.predecessorsSinceMs) !== null;
    if (isPollingOthers && now - this.othersPolledAtMs < silentMs / 4) return;
    this.othersPolledAtMs = now;
    if (
      this.isLargeView &&
      this.pollingAllSinceMs === null &&
      this.hasLivePredecessor(now, silentMs)
    )
      return;
    const others = this.ranks.filter((rank) => rank !== 0);
    for (const rank of others) this.get(rank).poll();
    if (this.pollingAllSinceMs !== null) return;
    // These members were not being polled, so a new frame found just now may have been written long
    // ago. Start their silence timers now, and count only later frames as proof that they are
    // alive.
    for (const rank of others) this.get(rank).restartSilenceTimer();
    this.pollingAllSinceMs = Math.max(now, ...others.map((rank) => this.get(rank).movedAt));
  }

  /**
   * Whether one of the members ranked just before this one is alive. If so, a lower rank will poll
   * all members and propose the next view, so this master need not.
   */
  private hasLivePredecessor(now: number, silentMs: number): boolean {
    const sinceMs = (this.predecessorsSinceMs ??= now);
    const isLive = (predecessor: PeerRegister): boolean =>
      !hasMasterExited(predecessor.poll()) &&
      Math.min(now - sinceMs, predecessor.silentForMs(now)) < silentMs;
    return this.predecessors.map(isLive).includes(true);
  }

  /**
   * True if a member has written since this master started polling all members. Always true for a
   * member that this master polls continuously.
   */
  hasAdvanced(incarnation: string): boolean {
    const register = this.of(incarnation);
    if (this.root === null || register === null || register === this.root) return true;
    return this.pollingAllSinceMs !== null && register.movedAt > this.pollingAllSinceMs;
  }

  /** The lowest-ranked peer that reports a failure accepted by `countsFailure`, or null. */
  failure(countsFailure: (code: string) => boolean = () => true): PeerFailure | null {
    for (const rank of this.ranks) {
      const failure = this.get(rank).frame?.failure;
      if (failure && countsFailure(failure.code)) return { rank, ...failure };
    }
    return null;
  }

  /** The earliest time at which a watched peer will have been silent for the TTL. */
  nextLossMs(now: number, ttlMs: number): number {
    const silentMs = this.watched
      .map((rank) => this.get(rank).silentForMs(now))
      .filter((ms) => ms <= ttlMs);
    return now + ttlMs - Math.max(0, ...silentMs);
  }

  /** The lowest watched rank that has been silent for `ttlMs` and has not left, or null. */
  lost(now: number, ttlMs: number): number | null {
    const isLost = (register: PeerRegister): boolean =>
      register.frame?.lifecycle !== 'left' &&
      register.silentForMs(now) > register.allowedSilenceMs(ttlMs);
    return this.watched.find((rank) => isLost(this.get(rank))) ?? null;
  }
}

/** The peers of the member `incarnation` in `view`. `registerOf` supplies each peer's reader. */
export const peersOf = (
  view: View,
  incarnation: string,
  registerOf: (peer: string) => PeerRegister,
): Peers => {
  const others = view.members.filter((member) => member.incarnation !== incarnation);
  const registers = new Map(others.map((member) => [member.rank, registerOf(member.incarnation)]));
  return new Peers(registers, view.view);
};

export interface WriteModeMonitor {
  recordRead(incarnation: string, read: WriteModeRead): void;
}
