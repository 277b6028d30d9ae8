/**
 * Decides how long a master waits for a member that sends no heartbeats, and reports any wait that
 * is longer than the member TTL. There are two reasons for one: the member may be reconnecting
 * after an outage [P-333], or no other member could take over its work [P-390].
 */
import { FlockstepError } from '../../base/errors/errors.ts';
import { isLost, overdueAfterMs } from './intervals.ts';
import type { ViewMembership } from './membership.ts';
import { outageTimeoutOf } from './outage-policy.ts';
import type { PeerRegister } from './peers.ts';
import { hasMasterExited } from './rules/register.ts';
import type { Member } from './rules/view.ts';

/** Whether a watched member has reported its exit, or its process is gone from this host. */
const isAnyMemberDead = ({ peers, ports, view, options }: ViewMembership, now: number): boolean =>
  peers.watched.some((rank) => {
    const register = peers.get(rank);
    const member = view.members[rank];
    const isMissing = (): boolean => member !== undefined && ports.isMissing?.(member) === true;
    if (hasMasterExited(register.frame)) return true;
    return isLost(register.silentForMs(now), options.memberTtlMs, isMissing) && isMissing();
  });

/** How long an irreplaceable member may be silent, or 0 if the members are replaceable. */
const irreplaceableSilenceMs = ({ control, options }: ViewMembership): number =>
  control.isIrreplaceable === true ? (outageTimeoutOf(options) ?? 0) : 0;

/**
 * Whether a member must be waited for although it would normally count as lost. A run that has
 * already lost one irreplaceable member cannot succeed, so it waits for no other [P-390].
 */
export const mustAwait = (
  membership: ViewMembership,
  register: PeerRegister,
  now: number,
): boolean =>
  register.silentForMs(now) <= irreplaceableSilenceMs(membership) &&
  !isAnyMemberDead(membership, now);

/** Follows the silent members of one view. */
export class SilentMembers {
  private readonly membership: ViewMembership;
  /** By rank: when the member's last frame was seen, and the reported end of the wait. */
  private readonly reported = new Map<number, { lastFrameAtMs: number; untilMs: number }>();

  constructor(membership: ViewMembership) {
    this.membership = membership;
  }

  /** The caller must have just polled the registers, and restarted their timers after a stall. */
  check(now: number): void {
    const { peers, view, options } = this.membership;
    const overdueMs = overdueAfterMs(options.memberTtlMs);
    // After a stall of this master, a member gets some time to answer before it is reported.
    const isSilent = (register: PeerRegister): boolean =>
      register.silentForMs(now) >= overdueMs / 2;
    this.reportReturns(now);
    for (const rank of peers.watched) {
      const register = peers.get(rank);
      const member = view.members[rank];
      if (member === undefined || now - register.lastFrameAt < overdueMs) continue;
      if (hasMasterExited(register.frame)) continue;
      if (register.silentForMs(register.polledAt) >= overdueMs) register.markOverdue();
      // While root is alive, only root knows how long it will wait.
      if (peers.root !== null && !isSilent(peers.root)) continue;
      if (isSilent(register)) this.reportWait(member, register, now);
    }
    this.exitIfAbandoned();
  }

  private reportWait(member: Member, register: PeerRegister, now: number): void {
    const { options, control } = this.membership;
    const { memberTtlMs } = options;
    const usualMs = register.allowedSilenceMs(memberTtlMs);
    const allowedMs = Math.max(usualMs, irreplaceableSilenceMs(this.membership));
    const leftMs = allowedMs - register.silentForMs(now);
    const silentMs = now - register.lastFrameAt;
    const expectedUntilMs =
      this.reported.get(member.rank)?.untilMs ?? register.lastFrameAt + memberTtlMs;
    if (leftMs <= 0 || now + leftMs < expectedUntilMs + overdueAfterMs(memberTtlMs)) return;
    this.reported.set(member.rank, { lastFrameAtMs: register.lastFrameAt, untilMs: now + leftMs });
    control.onEvent({
      kind: 'member-silent',
      member,
      silentMs,
      leftMs,
      reason: allowedMs > usualMs ? 'irreplaceable' : 'reconnecting',
    });
  }

  private reportReturns(now: number): void {
    const { peers, view, control } = this.membership;
    for (const [rank, { lastFrameAtMs }] of this.reported) {
      const register = peers.get(rank);
      const member = view.members[rank];
      if (member === undefined || register.lastFrameAt === lastFrameAtMs) continue;
      this.reported.delete(rank);
      control.onEvent({ kind: 'member-back', member, silentMs: now - lastFrameAtMs });
    }
  }

  /**
   * Leaving takes a new view, which a silent irreplaceable member may hold up for a long time. A
   * master whose program is gone therefore fails instead, which tells the others to stop waiting.
   */
  private exitIfAbandoned(): void {
    const { control, own } = this.membership;
    if (!control.now.aborted || irreplaceableSilenceMs(this.membership) === 0) return;
    if (this.reported.size > 0 || own.current.lifecycle === 'suspended')
      throw new FlockstepError('E_INTERRUPTED', 'stopped while waiting for another master');
  }
}
