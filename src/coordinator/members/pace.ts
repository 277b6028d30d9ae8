/**
 * Applies rules/pace.ts to a member: its heartbeat and poll intervals depend on what a read costs.
 */
import { pollMsForViewSize, paceFor, type Pace } from './rules/pace.ts';
import type { ViewMembership } from './membership.ts';
import type { MembershipOptions } from './options.ts';
import type { ControlPorts } from '../../base/ports/master.ts';

/** After this much silence root polls rarely, so a member with news creates its wake-up file [P-189]. */
const SILENCE_MS = 8_000;

export const paceOf = ({
  options,
  ports,
}: {
  readonly options: Pick<MembershipOptions, 'memberTtlMs'>;
  readonly ports: Pick<ControlPorts, 'readsQuickly'>;
}): Pace => paceFor(options.memberTtlMs, ports.readsQuickly?.() ?? true);

/** The minimum poll interval in a large view whose reads reach a server; otherwise 0. */
export const largeViewPollMsOf = ({ view, rank, ports }: ViewMembership): number =>
  ports.readsQuickly?.() === true ? 0 : pollMsForViewSize(view.members.length, rank);

/** Long enough for the commands of a killed master to have ended too. */
const GONE_MS_MIN = 3_000;

const goneMs = (memberTtlMs: number): number =>
  Math.max(GONE_MS_MIN, 1.5 * paceFor(memberTtlMs, false).beatMs + 1_000);

/** How long it takes until a member that stays silent next passes a limit of `isLost`. */
export const untilLostMs = (silentMs: number, memberTtlMs: number): number =>
  Math.min(...[goneMs(memberTtlMs), memberTtlMs].filter((ms) => ms >= silentMs)) - silentMs;

/**
 * True if a member counts as lost [P-172]. The wait is shorter if its process is gone from this
 * host. It must still have missed a heartbeat, because its pid may belong to another container.
 */
export const isLost = (
  silentMs: number,
  memberTtlMs: number,
  isMissing: () => boolean,
): boolean => {
  const isGone = silentMs > goneMs(memberTtlMs) && isMissing();
  return isGone || silentMs > memberTtlMs;
};

/**
 * Tracks the time since anything changed, from which rules/pace.ts derives the poll interval
 * [P-188].
 */
export class PollBackoff {
  private news = '';
  private newsAtMs = 0;
  private wasExpecting = false;

  /** `news` encodes all observed state. Returns true if it changed after a long silence. */
  note(now: number, news: string, isExpecting: boolean): boolean {
    const beganExpecting = isExpecting && !this.wasExpecting;
    this.wasExpecting = isExpecting;
    const isNew = news !== this.news;
    const isAfterSilence = isNew && this.news !== '' && now - this.newsAtMs >= SILENCE_MS;
    this.news = news;
    // A change makes further changes likely, so it resets the backoff.
    if (isNew || beganExpecting) this.newsAtMs = now;
    return isAfterSilence;
  }

  waitedMs(now: number): number {
    return now - this.newsAtMs;
  }
}
