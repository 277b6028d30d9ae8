/**
 * The job's part of the main loop in one view. Each iteration reads the ledger, keeps the workers
 * busy and reports the progress.
 */
import { statisticsOf } from './final-report.ts';
import { OverviewWriter } from './overview.ts';
import { steeringProcedures } from './steering-procedures.ts';
import { Sweep } from './sweep.ts';
import type { Ledger } from '../ledger/ledger.ts';
import { hasReadOwnShards, type WorkReport } from '../ledger/rules/shard-owners.ts';
import { allLeave } from '../../coordinator/members/rules/view-change.ts';
import { totalBusyWorkers } from '../scheduler/work-status.ts';
import type { Scheduler } from '../scheduler/work.ts';
import { WorkPublisher, type WorkPublisherContext } from './work-publisher.ts';
import type { Steering } from './steering.ts';
import { timeLimitReason, reportedCounts } from '../../coordinator/lifecycle/outcome.ts';
import { ridesOutOutages } from '../../coordinator/members/outage-policy.ts';
import type { PollHints, ViewWork } from '../../coordinator/lifecycle/work.ts';

/** Interval between progress events. */
const PROGRESS_MS = 500;
/**
 * How often to check a shard for revoked leases while this master holds items that it has not
 * started [P-59]. Running items need no prompt check, because the ledger rejects a commit under a
 * revoked lease.
 */
const REVOCATION_CHECK_MS = 2_000;
/** How many checks to make per `--member-ttl` while this master has no queued items. */
const REVOCATION_CHECKS_PER_TTL = 2;

type Context = WorkPublisherContext & { readonly steering: Steering };

export class JobInView implements ViewWork {
  /** What the masters' vote on ending the job needs from this master. */
  readonly ballot: ViewWork['ballot'] = {
    positions: () => this.ledger.owners.knownPositions(),
    hasRead: (rank) => this.hasRead(rank),
    ledger: () => this.ledger.digest(),
    idle: () => this.hasNoWork,
    setFrozen: (frozen) => this.work.setFrozen(frozen),
  };
  /** The operations that other processes can invoke on this master through RPC calls. */
  readonly controls: ViewWork['controls'];
  private readonly context: Context;
  private readonly ledger: Ledger;
  private readonly work: Scheduler;
  private readonly sweep: Sweep;
  private readonly overview: OverviewWriter | null;
  private catchingUp = false;
  private revocationsCheckedAtMs = 0;
  private progressAtMs = 0;
  private readonly publisher: WorkPublisher;

  constructor(context: Context) {
    const { membership, lifecycle, job } = context;
    const { ports, view, options, rank } = membership;
    this.context = context;
    this.ledger = job.parts.ledger;
    this.work = job.parts.work;
    this.sweep = new Sweep({
      fatal: (error) => lifecycle.fatal(error),
      isRoot: rank === 0,
      ports,
      view,
      memberTtlMs: options.memberTtlMs,
      lost: this.ledger.lost,
      corpus: ports.corpus(view.epoch),
    });
    this.overview = rank === 0 ? new OverviewWriter(membership, this.ledger, job) : null;
    this.publisher = new WorkPublisher(context);
    this.controls = {
      statistics: () => statisticsOf(membership, this.work.counters, true),
      queuedItems: () => this.work.queuedCount,
      releaseQueued: (count) => this.work.releaseQueued(count),
      activeItems: () => this.work.active,
      procedures: steeringProcedures(context),
    };
  }

  get isDrained(): boolean {
    if (!this.work.settled || this.context.job.isBusy) return false;
    // The root master must also have read all known transactions in the shards that it owns, or the
    // job's final totals would be out of date.
    return this.context.membership.rank !== 0 || this.ledger.owners.catchUpTargets(false) === null;
  }

  /**
   * Whether a job that is stopping at its time limit may turn out to be finished, because no items
   * are left. Only the root master has the totals to check that. The other masters skip the check,
   * and assume that the job may be finished.
   */
  get mayEndInStop(): boolean {
    const { membership, job } = this.context;
    if (timeLimitReason(membership.control) === null || this.work.imports.wasCutShort) return false;
    if (membership.rank !== 0) return true;
    if (job.isListing || job.parts.explorer !== null) return false;
    const { pending, leased, committing } = this.ledger.counts();
    return pending + leased + committing === 0;
  }

  get polling(): PollHints {
    const { imports, hasFreeWorker, failures } = this.work;
    const viewReport = this.ledger.owners.viewReport;
    return {
      all: viewReport,
      isWaiting:
        imports.awaitsOthers || imports.needsNames || hasFreeWorker || failures.mayBeNearLimit,
      awaitsItems: imports.awaitsOthers && hasFreeWorker,
      expectsCall: this.context.steering.hasRecentRequest,
      key: () => [this.ballot.positions(), viewReport?.hungry, this.work.active, hasFreeWorker],
    };
  }

  readRequests(): void {
    this.context.steering.poll(this.context.change?.expectsNews === true);
  }

  step(): void {
    this.noteHeartbeatWithoutPermits();
    this.followLedger();
    this.followImports();
    this.work.tick();
    this.publishWork();
    // Compaction needs a valid lock proof, because removing old transactions cannot be undone.
    if (this.context.job.isReady && this.context.lifecycle.state.stage === 'working')
      this.ledger.compact(this.work.imports.mayAddInputs);
  }

  /** Without an outage timeout there are no permits, from which `LateWrites` learns of a silence. */
  private noteHeartbeatWithoutPermits(): void {
    const { options, own, lateWrites } = this.context.membership;
    if (ridesOutOutages(options) || !this.context.lifecycle.state.mayStart || own.isSilent) return;
    lateWrites.noteHeartbeat(options.memberTtlMs, false);
  }

  afterStep(): void {
    this.emitProgress();
    this.context.steering.followItems();
    const { stage } = this.context.lifecycle.state;
    if (stage === 'working') this.sweep.poll();
    // Keep writing the overview (the summary that `status` and `top` read) while work is suspended,
    // so that users can see which member is unresponsive.
    if (stage === 'working' || stage === 'suspended') this.overview?.poll();
  }

  async endLoop(): Promise<void> {
    // The ledger may have advanced during the last sleep, and peers need the final positions.
    this.publishWork();
    await this.context.renewal?.settled();
    this.work.imports.end();
    await this.context.job.importsDone();
    if (this.context.lifecycle.failure.error === null) this.emitProgress(true);
  }

  async close(): Promise<void> {
    await this.overview?.close();
  }

  settled(): Promise<void> {
    return this.sweep.settled();
  }

  onRegistersRead(): void {
    const { peers, rank } = this.context.membership;
    const reports: (WorkReport | null)[] = [];
    for (const each of rank === 0 ? peers.ranks : [0])
      reports[each] = peers.frame(each)?.work ?? null;
    this.ledger.updateReports(Array.from(reports, (report) => report ?? null));
  }

  private get hasNoWork(): boolean {
    const { job, steering, membership } = this.context;
    if (steering.hasPending || membership.lateWrites.isPending) return false;
    // A master that is leaving has stopped its scan, which must not pass for the end of the inputs.
    if (this.work.imports.hasLeftInputs) return false;
    return job.isReady && this.work.idle && !job.isBusy && !this.catchingUp;
  }

  /**
   * True if the member with this rank has read every known transaction in the shards that it owns.
   */
  private hasRead(rank: number): boolean {
    const { peers, view } = this.context.membership;
    const { positions = [] } = peers.frame(rank)?.work ?? {};
    const member = { rank, size: view.members.length };
    return hasReadOwnShards(positions, this.ledger.owners.knownPositions(), member);
  }

  /**
   * Reads the ledger transactions that peers have announced. Normally this covers only the shards
   * that this master owns. It covers all shards while this master is counting the inputs that other
   * masters added [P-148]. Also checks periodically for revoked leases [P-59].
   */
  private followLedger(): void {
    const { membership, job } = this.context;
    // Retry the queued ledger writes on every iteration. They may be waiting for a valid lock
    // proof, and no event is raised when a late renewal makes an expired proof valid again.
    this.ledger.wake();
    if (this.catchingUp || !job.isReady) return;
    job.fenceIfNeeded();
    const { ledger, work } = this;
    const positionsBefore = ledger.positions();
    const isUnchanged = (position: number, shard: number): boolean =>
      position === positionsBefore[shard];
    const unread = ledger.owners.catchUpTargets(work.imports.needsNames);
    const now = membership.ports.clock.now();
    const slowCheckMs = Math.max(
      REVOCATION_CHECK_MS,
      membership.options.memberTtlMs / REVOCATION_CHECKS_PER_TTL,
    );
    const checkMs = work.queuedCount > 0 ? REVOCATION_CHECK_MS : slowCheckMs;
    const isCheckDue = work.active > 0 && now - this.revocationsCheckedAtMs >= checkMs;
    if (unread === null && !isCheckDue) return;
    if (unread === null) this.revocationsCheckedAtMs = now;
    this.catchingUp = true;
    const read = () =>
      unread === null ? ledger.checkRevocations(checkMs) : ledger.catchUp(unread);
    void read()
      .catch((error: unknown) => this.context.lifecycle.fatal(error))
      .finally(() => {
        this.catchingUp = false;
        // A revocation check that found nothing must not wake the loop.
        if (unread !== null || !ledger.positions().every(isUnchanged))
          membership.ports.wakeup.nudge();
      });
  }

  /**
   * Once every master has added its share of the inputs, starts a second scan for any that they
   * missed [P-155].
   */
  private followImports(): void {
    const { job, membership } = this.context;
    if (membership.rank === 0) job.checkListing();
    if (!this.work.imports.awaitsOthers || !job.hasImported) return;
    if (this.ledger.owners.viewReport?.imported === true) job.rescan();
  }

  private publishWork(): void {
    if (this.context.job.isReady) this.publisher.publish(this.hasNoWork);
  }

  /** True if every other member is leaving or has left. */
  private get isLastToStay(): boolean {
    const { membership, change } = this.context;
    const members = change?.members(membership.ports.clock.now()) ?? [];
    return allLeave(members.filter((_, rank) => rank !== membership.rank));
  }

  private emitProgress(isFinal = false): void {
    const { membership, job } = this.context;
    const { work, ledger } = this;
    const now = membership.ports.clock.now();
    if (!isFinal && now - this.progressAtMs < PROGRESS_MS) return;
    this.progressAtMs = now;
    const counts = ledger.counts();
    const { admission } = work;
    const active = work.status.busy(work.active);
    const running = membership.rank === 0 ? totalBusyWorkers(active, membership.peers) : null;
    const { explorer } = job.parts;
    const isOpening = !ledger.owners.hasTotals || explorer?.hasStatistics === false;
    membership.control.onEvent({
      kind: 'progress',
      ...reportedCounts(counts),
      ...(isOpening ? { isOpening } : {}),
      ...(membership.own.current.steering?.paused === true ? { isPaused: true } : {}),
      pending: counts.pending,
      leased: counts.leased,
      active,
      ...(running === null ? {} : { running }),
      ...(explorer === null ? {} : { campaign: explorer.campaign }),
      firstOpen: () =>
        job.hasImported && !work.imports.awaitsOthers ? ledger.owners.firstOpen() : 0,
      isLastToStay: () => this.isLastToStay,
      ...(admission && { areAllTooLarge: () => admission.areAllTooLarge() }),
    });
  }
}
