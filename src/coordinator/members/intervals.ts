/**
 * A member's heartbeat interval, polling interval and timeouts for detecting lost peers. The
 * intervals come from rules/intervals.ts, and depend on whether reads go to a file server.
 */
import {
  pollMsForViewSize,
  memberIntervalsFor,
  missingProcessTimeoutMs,
  type MemberIntervals,
} from './rules/intervals.ts';
import { OUTAGE_MS_MIN } from '../../base/records/timing.ts';
import type { ViewMembership } from './membership.ts';
import type { MembershipOptions } from './options.ts';
import type { ControlPorts } from '../../base/ports/master.ts';

/**
 * After this long without changes, root polls only rarely. A member with an update then creates a
 * wake-up file to get its attention [P-189].
 */
const QUIET_PERIOD_MS = 8_000;

export const memberIntervalsOf = ({
  options,
  ports,
}: {
  readonly options: Pick<MembershipOptions, 'memberTtlMs'>;
  readonly ports: Pick<ControlPorts, 'readsQuickly'>;
}): MemberIntervals => memberIntervalsFor(options.memberTtlMs, ports.readsQuickly?.() ?? true);

/**
 * The minimum poll interval, which keeps a view with many members from overloading the file server.
 * It is 0 if the view is small or reads are served locally.
 */
export const largeViewPollMsOf = ({ view, rank, ports }: ViewMembership): number =>
  ports.readsQuickly?.() === true ? 0 : pollMsForViewSize(view.members.length, rank);

/**
 * The silence after which a member is overdue: it has missed three heartbeats, which the longest
 * measured delay before a write becomes visible does not explain.
 */
export const overdueAfterMs = (memberTtlMs: number): number =>
  Math.max(OUTAGE_MS_MIN, 3 * memberIntervalsFor(memberTtlMs, false).beatMs);

/**
 * The time until a silent member next reaches a timeout at which it may count as lost: either the
 * short timeout for a process that has disappeared, or the member TTL.
 */
export const untilLostMs = (silentMs: number, memberTtlMs: number): number =>
  Math.min(...[missingProcessTimeoutMs(memberTtlMs), memberTtlMs].filter((ms) => ms >= silentMs)) -
  silentMs;

/**
 * True if a member counts as lost [P-172]. That normally takes the member TTL. A shorter timeout
 * applies if its process is known to have ended (`isMissing`).
 */
export const isLost = (
  silentMs: number,
  memberTtlMs: number,
  isMissing: () => boolean,
): boolean => {
  const isGone = silentMs > missingProcessTimeoutMs(memberTtlMs) && isMissing();
  return isGone || silentMs > memberTtlMs;
};

/**
 * Tracks the time since anything changed, from which rules/intervals.ts derives the polling
 * interval [P-188].
 */
export class PollBackoff {
  private observed = '';
  private changedAtMs = 0;
  private wasExpecting = false;

  /**
   * Records a poll. `observed` is a serialization of all observed state. `isExpecting` means that
   * the caller expects a change soon; the backoff is reset when it becomes true. Returns true if
   * the state changed after a long quiet period.
   */
  recordPoll(now: number, observed: string, isExpecting: boolean): boolean {
    const beganExpecting = isExpecting && !this.wasExpecting;
    this.wasExpecting = isExpecting;
    const isNew = observed !== this.observed;
    const isAfterQuietPeriod =
      isNew && this.observed !== '' && now - this.changedAtMs >= QUIET_PERIOD_MS;
    this.observed = observed;
    // A change makes further changes likely, so it resets the backoff.
    if (isNew || beganExpecting) this.changedAtMs = now;
    return isAfterQuietPeriod;
  }

  waitedMs(now: number): number {
    return now - this.changedAtMs;
  }
}
