/**
 * How often masters write and poll their registers (state files) [P-188]. A master that is idle or
 * has waited a long time uses intervals derived from the member TTL, which keeps the load on the
 * file server low. A waiting master's polling interval grows to an eighth of the time that it has
 * waited so far, so the delay that polling adds stays small relative to the wait.
 */
import { MASTERS_INLINE_MAX } from '../../../base/records/limits.ts';
import {
  BEAT_FRACTION,
  BEAT_MS_MAX,
  HEARTBEAT_MS,
  MISSING_PROCESS_BEATS,
  MISSING_PROCESS_MARGIN_MS,
  MISSING_PROCESS_TIMEOUT_MS_MIN,
} from '../../../base/records/timing.ts';

export interface MemberIntervals {
  /** Interval between writes of an unchanged register. */
  readonly beatMs: number;
  /** Longest interval between polls of root's register. */
  readonly pollMs: number;
}

/** The longest polling interval, as a fraction of the heartbeat interval. */
const POLL_FRACTION = 2 / 3;
/** A waiting master's polling interval, as a fraction of the time that it has waited so far. */
const WAIT_FRACTION = 1 / 8;
/**
 * The initial polling interval while all workers are busy, when updates matter only for progress
 * displays.
 */
export const BUSY_POLL_MS = 1_000;

/** `isReadLocal` is true if rereading a register needs no round trip to a server. */
export const memberIntervalsFor = (memberTtlMs: number, isReadLocal: boolean): MemberIntervals => {
  if (isReadLocal) return { beatMs: HEARTBEAT_MS, pollMs: HEARTBEAT_MS };
  const beatMs = Math.max(HEARTBEAT_MS, Math.min(BEAT_MS_MAX, memberTtlMs * BEAT_FRACTION));
  return { beatMs, pollMs: Math.max(HEARTBEAT_MS, beatMs * POLL_FRACTION) };
};

/**
 * The polling interval of masters that wait for each other in a large view (more than
 * `MASTERS_INLINE_MAX` masters); 0 in a small one. The interval grows with the view, so that the
 * load stays constant: the peers together read root's register 1000 times per second, and root
 * makes 2000 reads per second of theirs. That leaves the server enough capacity for the writes that
 * they are waiting for.
 */
export const pollMsForViewSize = (masters: number, rank: number | null): number => {
  if (masters <= MASTERS_INLINE_MAX) return 0;
  return rank === 0 ? masters / 2 : masters;
};

/**
 * The interval for heartbeats and liveness polls while a large view is being formed and proved; 0
 * in a small view.
 */
export const largeViewBeatMs = (masters: number, { pollMs }: MemberIntervals): number =>
  Math.min(pollMs, 8 * pollMsForViewSize(masters, null));

/** The poll interval after waiting for `waitedMs`. */
export const nextPollMs = (
  waitedMs: number,
  { leastMs, mostMs }: { readonly leastMs: number; readonly mostMs: number },
): number => Math.min(mostMs, Math.max(leastMs, waitedMs * WAIT_FRACTION));

/** The silence after which a master whose process has disappeared counts as lost. */
export const missingProcessTimeoutMs = (memberTtlMs: number): number =>
  Math.max(
    MISSING_PROCESS_TIMEOUT_MS_MIN,
    MISSING_PROCESS_BEATS * memberIntervalsFor(memberTtlMs, false).beatMs +
      MISSING_PROCESS_MARGIN_MS,
  );
