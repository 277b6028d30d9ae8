/**
 * Lets a process outside a job decide whether a master is alive, by watching its register: the
 * state file that the master rewrites on each heartbeat.
 *
 * Silence, the time without a heartbeat, is measured on this host's monotonic clock. The register's
 * age at the start of the watch is added to it, but only on file systems where a single clock sets
 * all file times.
 *
 * Guarantee: a file left by a dead master never makes it appear alive, whatever the file contains.
 */
import { isLost } from '../../coordinator/members/intervals.ts';
import { PeerRegister, pollQuietly, REGISTER_BYTES_MAX } from '../../coordinator/members/peers.ts';
import { memberIntervalsFor } from '../../coordinator/members/rules/intervals.ts';
import { hasMasterExited } from '../../coordinator/members/rules/register.ts';
import type { Clock } from '../../base/ports/clock.ts';
import { VISIBILITY_DEADLINE_MS } from '../../base/records/limits.ts';
import type { View } from '../../base/records/record-kinds.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import { BEAT_MS_MAX, OUTAGE_MS_MIN, RECONNECT_MS_MAX } from '../../base/records/timing.ts';

/**
 * The pause between polls starts at `first` and doubles up to `max`, so that a short watch ends
 * promptly and a long one makes few requests to the file server.
 */
const POLL_MS = { first: 25, max: 250 };
/**
 * The longest delay that has been measured between a write and its becoming visible on another
 * host. It occurred on CephFS.
 */
const VISIBILITY_MS = 5_000;
/** On an overloaded machine, a live master may write nothing for this long. */
export const BUSY_MS = 8_000;
/**
 * A master on this host counts as silent once its process has been suspended (as by SIGSTOP) for
 * this long. Shorter suspensions are ignored, because a debugger can cause them.
 */
const STOPPED_MS = 200;
/**
 * A register's age is corrected for the offset between this host's clock and the file system's.
 * Measuring that offset requires writing a file, so it is skipped if the register appears younger
 * than this.
 */
const RECENT_MS = 2_000;

type Member = View['members'][number];

export interface LivenessPorts extends Pick<ControlPorts, 'directory' | 'clock' | 'outages'> {
  /** Whether the member's process is known to be gone. */
  readonly isMissing?: (member: Member) => boolean;
  /** Whether the member's process is on this host and suspended, as by SIGSTOP. */
  readonly isStopped?: (member: Member) => boolean;
  /** How far this host's clock is ahead of the one that sets file times; null if unknown. */
  readonly clockLeadMs?: () => number | null;
}

/**
 * The state of a watched master:
 *
 * - `unknown`: the watch has been too short to decide.
 * - `alive`: the register has changed during the watch.
 * - `silent`: a live master would have written by now. It may still recover, so this state is used
 *   only for display.
 * - `lost`: the master has been silent for its member TTL. If it does recover, it needs a new view,
 *   and reads the request log before it starts another command [P-174, P-244].
 * - `ended`: the register shows that the master has left or failed.
 */
export type Liveness = 'unknown' | 'alive' | 'silent' | 'lost' | 'ended';

interface WatchOptions {
  /** The interval between the master's heartbeats. */
  readonly beatMs: number;
  /**
   * The master's member TTL. Status displays omit it to save a read, and therefore never get
   * `lost`.
   */
  readonly ttlMs?: number;
  /**
   * False if the register was absent from the directory listing. Its age is then not read, because
   * the file system client would cache the name as missing.
   */
  readonly isListed?: boolean;
}

export class RegisterWatch {
  readonly member: Member;
  readonly register: PeerRegister;
  /** The result of the last poll. */
  liveness: Liveness = 'unknown';
  /** True if the process is on this host, and was suspended at every poll. */
  isStopped = true;
  private readonly ports: LivenessPorts;
  private readonly ttlMs: number | undefined;
  /** True if the directory is on a local disk, so that this host's clock sets the file times. */
  private readonly isLocal: boolean;
  /** How long the register must stay unchanged for the master to count as `silent`. */
  private readonly silentAfterMs: number;
  private readonly watchStartMs: number;
  /** The age of the last write when the watch began; null if the file's time cannot be trusted. */
  private readonly ageMs: number | null;

  constructor(
    ports: LivenessPorts,
    member: Member,
    { beatMs, ttlMs, isListed = true }: WatchOptions,
  ) {
    this.ports = ports;
    this.member = member;
    this.ttlMs = ttlMs;
    this.register = new PeerRegister(ports.directory, ports.clock, member.incarnation);
    this.watchStartMs = ports.clock.now();
    this.isLocal = ports.directory.keepsOwnTime?.() === true;
    const isGone = this.isLocal && this.isMissing;
    this.silentAfterMs = isGone ? BEAT_MS_MAX : (this.isLocal ? BUSY_MS : VISIBILITY_MS) + beatMs;
    pollQuietly(this.register);
    // Read the age after the first poll. In the opposite order, a write between the two reads would
    // be missed by both.
    this.ageMs = isListed ? this.readAgeMs() : null;
    this.updateLiveness(this.watchStartMs);
  }

  get isMissing(): boolean {
    return this.ports.isMissing?.(this.member) === true;
  }

  /** The time since the last write of a register that has not changed; null if it is unknown. */
  get silentMs(): number | null {
    return this.ageMs === null ? null : this.ageMs + this.ports.clock.now() - this.watchStartMs;
  }

  poll(): this {
    // Take the time before the read, so that a stall of this process is not counted as silence of
    // the master.
    const now = this.ports.clock.now();
    pollQuietly(this.register);
    this.updateLiveness(now);
    return this;
  }

  private updateLiveness(now: number): void {
    this.isStopped &&= this.ports.isStopped?.(this.member) === true;
    if (hasMasterExited(this.register.frame)) this.liveness = 'ended';
    else if (this.isLost(now)) this.liveness = 'lost';
    else if (this.register.hasMoved) this.liveness = 'alive';
    else this.liveness = this.isSilent(now) ? 'silent' : 'unknown';
  }

  private isSilent(now: number): boolean {
    const watchedMs = now - this.watchStartMs;
    if (this.isStopped && watchedMs >= STOPPED_MS) return true;
    // Count the file's age only on a local disk. On NFS, the server can let the writing client set
    // file times by its own clock (a timestamp delegation), so the age may be wrong.
    return watchedMs + (this.isLocal ? (this.ageMs ?? 0) : 0) >= this.silentAfterMs;
  }

  private isLost(now: number): boolean {
    const { register, ttlMs } = this;
    if (ttlMs === undefined) return false;
    // Do not presume a master dead soon after a file system outage, because its host may take
    // longer to reconnect than this one did [P-333].
    const sinceOutageMs = this.ports.outages?.sinceLastMs ?? Infinity;
    if (sinceOutageMs < RECONNECT_MS_MAX + ttlMs && !this.isMissing) return false;
    const watchedMs = register.silentForMs(now);
    // Use the file's age only after watching long enough to see a live master's heartbeat, in case
    // file times are wrong.
    const hasWatchedLongEnough =
      watchedMs > memberIntervalsFor(ttlMs, false).beatMs + VISIBILITY_DEADLINE_MS;
    const silenceBeforeWatchMs = hasWatchedLongEnough && !register.hasMoved ? (this.ageMs ?? 0) : 0;
    return isLost(watchedMs + silenceBeforeWatchMs, ttlMs, () => this.isMissing);
  }

  /**
   * Returns the time since the register was last written, or null if it is unknown. On a network
   * file system, the age is trusted only after it has been corrected for the clock offset.
   */
  private readAgeMs(): number | null {
    const { directory, clockLeadMs } = this.ports;
    const hasOneClock = directory.hasOneClock?.() === true;
    if (!this.isLocal && (!hasOneClock || hasMasterExited(this.register.frame))) return null;
    const reading = directory.examine(this.register.file.path, REGISTER_BYTES_MAX);
    const ageMs = reading.kind === 'bytes' ? (reading.ageMs ?? null) : null;
    if (ageMs === null) return null;
    // The offset is not worth measuring for a master that has exited or has just written.
    if (hasMasterExited(this.register.frame) || Math.abs(ageMs) < RECENT_MS)
      return this.isLocal ? Math.max(0, ageMs) : null;
    const leadMs = clockLeadMs?.() ?? (this.isLocal ? 0 : null);
    return leadMs === null ? null : Math.max(0, ageMs - leadMs);
  }
}

/**
 * Calls `poll` at growing intervals until `isEnough` returns true or `limitMs` has passed. A file
 * system outage restarts the wait.
 */
export const watchUntil = async (
  clock: Clock,
  poll: () => void,
  isEnough: (waitedMs: number) => boolean,
  limitMs = Infinity,
): Promise<void> => {
  let sinceMs = clock.now();
  let waitedMs = 0;
  while (waitedMs < limitMs && !isEnough(waitedMs)) {
    const pauseMs = Math.min(POLL_MS.max, Math.max(POLL_MS.first, waitedMs));
    await clock.sleep(Math.min(pauseMs, Math.ceil(limitMs - waitedMs)));
    if (clock.now() - sinceMs - waitedMs >= OUTAGE_MS_MIN) sinceMs = clock.now();
    waitedMs = clock.now() - sinceMs;
    poll();
  }
};
