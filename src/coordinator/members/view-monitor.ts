/**
 * Detects the events that end a view: a failed or lost peer, an abort record (a file with which a
 * failing master stops all others) or a newer view. It runs on each iteration of the main loop, and
 * relies mostly on the peers' registers (their state files).
 *
 * Finding views and abort records requires directory listings, which are kept rare [P-186]. A
 * master lists the directories when a peer reports a newer view, and once a second while root is
 * silent or the view is opening. Root also lists them once per member TTL, so every master learns
 * of its eviction even if all its clocks stood still meanwhile.
 *
 * Guarantee: a peer's silence is timed on this master's monotonic clock, and the timers restart if
 * this master itself stalls [P-172], unless it cannot work meanwhile [P-339].
 */
import { FlockstepError, knownCode, hasCode } from '../../base/errors/errors.ts';
import { unlessFailing } from '../../base/errors/expected-failures.ts';
import { layout } from '../../base/records/layout.ts';
import { OWN_NAME_TIMEOUT_MS } from '../../base/records/limits.ts';
import { OUTAGE_MS_MIN, SELF_STALL_MS } from '../../base/records/timing.ts';
import { ABORT, VIEW, type View } from '../../base/records/record-kinds.ts';
import { endsJob, EVICTED_TEXT } from './rules/view-change.ts';
import { latestViewNumber, rankIn, validateView, nameOfRank } from './rules/view.ts';
import type { ViewMembership } from './membership.ts';
import { hasSleptSince, wallLeadMs } from './host-sleep.ts';
import { memberIntervalsOf } from './intervals.ts';
import { PolledRead } from '../../base/async/retry-policy.ts';
import { damagedRecord, readRecord } from '../../base/async/record-reader.ts';
import type { ViewChange } from './view-change.ts';
import type { PeerFailure } from './peers.ts';
import { reconnectMsOf } from './outage-policy.ts';
import { mustAwait, SilentMembers } from './silent-members.ts';

const LISTING_INTERVAL_MS = 1_000;
/** Options for reading a file that has just appeared in a directory listing. */
const LISTED_FILE_OPTIONS = { absentMs: OWN_NAME_TIMEOUT_MS };

const peerFailureError = (view: View, { code, rank, text, failedGeneration }: PeerFailure): Error =>
  new FlockstepError(knownCode(code), `${nameOfRank(view, rank)} failed: ${text}`, {
    details: { failedGeneration },
  });

export class ViewMonitor {
  /** The time of the last check, on this master's clock. */
  checkedAtMs: number;
  private readonly membership: ViewMembership;
  private readonly change: ViewChange | null;
  private listedAtMs = Number.NEGATIVE_INFINITY;
  /** True if `isViewLatest` has found a newer view. */
  private isSuperseded = false;
  /** The wall clock's lead over the monotonic clock, at the last listing. */
  private wallLeadMs: number;
  /**
   * `views` and `aborts` wrap the listings of the directories of views and of abort records. Each
   * tolerates failed listings for a limited time.
   */
  private readonly views: PolledRead;
  private readonly aborts: PolledRead;
  private readonly silentMembers: SilentMembers;

  /** If `change` is null, this master never moves to another view. */
  constructor(
    membership: ViewMembership,
    change: ViewChange | null = null,
    /** The time of the last check in the previous view. */
    checkedAtMs: number = membership.ports.clock.now(),
  ) {
    this.membership = membership;
    this.change = change;
    this.checkedAtMs = checkedAtMs;
    const { directory, clock } = membership.ports;
    this.wallLeadMs = wallLeadMs(clock);
    this.views = new PolledRead(directory);
    this.aborts = new PolledRead(directory);
    this.silentMembers = new SilentMembers(membership);
  }

  /** If membership is fixed, a lost member ends this master too [P-183]. */
  private get isFixed(): boolean {
    return this.membership.options.failFast === true;
  }

  /**
   * Restarts the silence timers of all peers after a period in which this master did not poll them.
   * If the cause was an outage, the peers get extra time to recover too.
   */
  restartSilenceTimers(): void {
    const { peers, ports, options } = this.membership;
    const wasOutage = ports.clock.now() - this.checkedAtMs >= OUTAGE_MS_MIN;
    for (const register of peers.ranks.map((rank) => peers.get(rank)))
      if (wasOutage) register.allowReconnection(reconnectMsOf(options));
      else register.restartSilenceTimer();
    this.checkedAtMs = ports.clock.now();
  }

  /**
   * Returns a newer view that includes this master, or null. Throws if this master must stop. The
   * caller must have just polled the registers. `opening` means that the members are still proving
   * the lock and opening the job. Peer failures are then ignored here, because those steps report
   * them.
   */
  async check({ opening = false } = {}): Promise<View | null> {
    const { peers, ports, view, options, own } = this.membership;
    const now = ports.clock.now();
    const { beatMs, pollMs } = memberIntervalsOf(this.membership);
    // With many members, reading all registers takes time, especially on a busy server. Allow for
    // that, so that it is not mistaken for a stall.
    const readingMs = peers.isLargeView ? options.memberTtlMs / 4 : 0;
    const wasStalled = now - this.checkedAtMs > SELF_STALL_MS + pollMs + readingMs;
    if (wasStalled || own.lacksSpace) this.restartSilenceTimers();
    if (wasStalled) this.change?.noteStall();
    const isHeldUp = ['suspended', 'qualifying'].includes(own.current.lifecycle);
    for (const rank of peers.watched)
      peers.get(rank).noteCheck({ nowMs: now, isHeldUp, wasStalled }, options.memberTtlMs);
    this.checkedAtMs = now;
    if (!opening) this.checkFailures();
    this.silentMembers.check(now);
    const isNewerViewReported = peers.ranks.some(
      (rank) => (peers.get(rank).frame?.view ?? 0) > view.view,
    );
    // Listings are rarely needed while root is alive. Root learns of failures and new views from
    // the members' registers, and the members learn of them from root's register.
    const isRootLive = !opening && (peers.root?.silentForMs(now) ?? 0) < 2 * beatMs;
    const idleListingMs = peers.root === null ? options.memberTtlMs : Number.POSITIVE_INFINITY;
    const listingMs = isRootLive ? idleListingMs : LISTING_INTERVAL_MS;
    const isListingDue =
      now - this.listedAtMs >= listingMs || hasSleptSince(ports.clock, this.wallLeadMs);
    if (isNewerViewReported || this.isSuperseded || isListingDue) {
      this.listedAtMs = now;
      this.wallLeadMs = wallLeadMs(ports.clock);
      const next = await this.readNewerView();
      if (next !== null) return next;
      if (!opening) await this.checkAborts();
    }
    if (this.isFixed) this.checkLost(now);
    if (this.change === null) return null;
    return (await this.change.step(now)) ? this.readNewerView() : null;
  }

  /**
   * Lists the views, and returns true if none is newer than this master's. That proves that it was
   * a member until this call began, which its own clock cannot do [P-268]. If there is a newer
   * view, the next `check` acts on it.
   */
  isViewLatest(): boolean {
    const { ports, view } = this.membership;
    const names = unlessFailing(() => ports.directory.listFresh(layout.views));
    if (names === null) return false;
    const latest = latestViewNumber(names);
    // A listing without this view, as of a bare mount point, proves nothing.
    if (latest <= view.view) return latest === view.view;
    this.isSuperseded = true;
    ports.wakeup.nudge();
    return false;
  }

  /** Returns E_EVICTED if a newer view has dropped this master, otherwise null. */
  async checkEviction(): Promise<FlockstepError | null> {
    try {
      await this.readNewerView();
      return null;
    } catch (error) {
      if (hasCode(error, 'E_EVICTED')) return error;
      throw error;
    }
  }

  private checkFailures(): void {
    const { peers, view } = this.membership;
    const failure = peers.failure(this.isFixed ? undefined : endsJob);
    if (failure !== null) throw peerFailureError(view, failure);
  }

  private checkLost(now: number): void {
    const { peers, options, view } = this.membership;
    const lost = peers.lost(now, options.memberTtlMs);
    if (lost === null || mustAwait(this.membership, peers.get(lost), now)) return;
    // A damaged register is an error, not evidence that its master is dead.
    peers.get(lost).throwIfDamaged();
    throw new FlockstepError(
      'E_MEMBER_LOST',
      `${nameOfRank(view, lost)} has sent no heartbeat for ${options.memberTtlMs / 1000} s ` +
        'and is presumed dead, so this master is stopping',
    );
  }

  private async checkAborts(): Promise<void> {
    const { ports, view } = this.membership;
    const { directory } = ports;
    const names = this.aborts.poll(() => directory.listFresh(layout.aborts));
    if (names?.includes(`${view.view}.json`) !== true) return;
    throw peerFailureError(
      view,
      await readRecord(ports, layout.abort(view.view), ABORT, LISTED_FILE_OPTIONS),
    );
  }

  /**
   * Returns the latest view if it is newer than this master's. Throws E_EVICTED if it drops this
   * master.
   */
  private async readNewerView(): Promise<View | null> {
    const { ports, view, incarnation } = this.membership;
    const { directory } = ports;
    const latest = latestViewNumber(this.views.poll(() => directory.listFresh(layout.views)) ?? []);
    if (latest <= view.view) return null;
    const path = layout.view(latest);
    const next = await readRecord(ports, path, VIEW, LISTED_FILE_OPTIONS);
    const problem = validateView(next, latest);
    if (problem !== null) throw damagedRecord(directory, path, problem);
    if (this.change !== null && rankIn(next, incarnation) !== null) return next;
    throw new FlockstepError('E_EVICTED', EVICTED_TEXT, { details: { view: latest } });
  }
}
