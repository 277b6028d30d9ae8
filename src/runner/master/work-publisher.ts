/**
 * Publishes a master's work report in its state file: promptly if a peer may be waiting for it, and
 * otherwise at a low rate.
 */
import { isSameReport, type WorkReport } from '../ledger/rules/shard-owners.ts';
import { jobStopOf } from '../../coordinator/lifecycle/rules/lifecycle.ts';
import { BUSY_POLL_MS } from '../../coordinator/members/rules/intervals.ts';
import type { MasterLifecycle } from '../../coordinator/lifecycle/lifecycle.ts';
import type { Membership } from './membership.ts';
import { largeViewPollMsOf, memberIntervalsOf } from '../../coordinator/members/intervals.ts';
import type { JobWork } from './job-work.ts';
import type { ViewParts } from '../../coordinator/lifecycle/work.ts';

/**
 * Each member reports on the ledger shards that are assigned to it. After a member misses this many
 * heartbeats, the root master stops assuming that its report is current.
 */
const MISSED_BEATS = 2;

export interface WorkPublisherContext extends ViewParts {
  readonly membership: Membership;
  readonly lifecycle: MasterLifecycle;
  readonly job: JobWork;
}

export class WorkPublisher {
  private readonly context: WorkPublisherContext;
  private published: WorkReport | null = null;
  private publishedAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: WorkPublisherContext) {
    this.context = context;
  }

  /**
   * `idle` means that this master has no work left. If the report is unchanged or not yet due, it
   * is only noted, and goes out with the next write of the state file.
   */
  publish(idle: boolean): void {
    const { membership, lifecycle, job } = this.context;
    const { work, ledger } = job.parts;
    const { own, ports } = membership;
    const next = this.buildReport(idle);
    const isAwaited =
      next.active === 0 ||
      work.idleWorkerCount > 0 ||
      work.fairShare.isWaiting ||
      work.failures.mayBeNearLimit ||
      ledger.owners.hasIdleWorkers ||
      this.published?.imported !== next.imported ||
      this.published.measuring !== next.measuring ||
      jobStopOf(lifecycle.state) !== null;
    // If no peer is waiting for the report, as when all workers are busy, it is needed only for
    // progress displays and can be published less often.
    const pauseMs = isAwaited
      ? largeViewPollMsOf(membership)
      : Math.max(BUSY_POLL_MS, memberIntervalsOf(membership).pollMs);
    const now = ports.clock.now();
    if (now - this.publishedAtMs < pauseMs || isSameReport(next, this.published))
      return own.note({ work: next });
    this.published = next;
    this.publishedAtMs = now;
    own.update({ work: next });
  }

  private buildReport(idle: boolean): WorkReport {
    const { membership, lifecycle, job } = this.context;
    const { work, ledger } = job.parts;
    const { incarnation, peers, rank } = membership;
    const { published, failed, attempts } = work.counters;
    const { health: hostHealth } = ledger.claims;
    const isSettled = work.settled && !job.isBusy && ledger.owners.catchUpTargets(false) === null;
    const report: WorkReport = {
      idle,
      // One transaction number per shard. The root master reports the highest that any member has
      // written. The others report how far they themselves have read or written.
      positions: rank === 0 ? ledger.owners.knownPositions() : ledger.positions(),
      // Zero only when nothing at all is in progress, because the root master waits for zero during
      // a graceful stop.
      active: isSettled ? 0 : Math.max(1, work.active),
      unbegun: work.queuedCount,
      imported: job.hasImported,
      ...work.imports.report,
      ...(job.opened?.explorer?.seeds.reportsMeasuring === true && { measuring: true }),
      published,
      failed,
      attempts,
      hungry: work.idleWorkerCount,
      taken: hostHealth.healthOf(incarnation).taken,
      failing: ledger.claims.isFailing,
      ...(work.admission && { capacity: work.admission.capacity }),
      ...ledger.owners.ownReport(),
      shown: work.status.report(work.active),
    };
    if (rank !== 0) return report;
    const isCalling = (each: number): boolean => (peers.frame(each)?.calls ?? null) !== null;
    const calling = lifecycle.partners?.calling ?? peers.ranks.filter(isCalling);
    const mail = { calling, mailed: this.context.hasMailboxes() };
    const now = membership.ports.clock.now();
    const silenceLimitMs = MISSED_BEATS * memberIntervalsOf(membership).beatMs;
    const silent = peers.ranks.filter((each) => peers.get(each).silentForMs(now) > silenceLimitMs);
    return { ...report, ...ledger.owners.reportOfView(report, mail, silent) };
  }
}
