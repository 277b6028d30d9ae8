/**
 * Implements the coordinator's `MemberWork` interface for jobs: opens the job in each view, and
 * shuts it down at the end.
 */
import { FlockstepError, ERRORS } from '../../base/errors/errors.ts';
import type { View } from '../../base/records/record-kinds.ts';
import type { ViewMembership } from '../../coordinator/members/membership.ts';
import type { MasterOutcome } from '../../coordinator/members/events.ts';
import { AFTER_TOUCH, type LedgerCounts } from '../../base/records/items/item.ts';
import { countsOf } from '../ledger/rules/counts.ts';
import { inputShareOf, isFollower } from '../../base/records/items/input-share.ts';
import type { PayloadStatistics } from '../../base/records/generated/payload-statistics.ts';
import { plural } from '../../base/strings/words.ts';
import { rankIn } from '../../coordinator/members/rules/view.ts';
import {
  isConfirmedEviction,
  timeLimitReason,
  failedMasterOutcome,
  reportedCounts,
  type WorkSummary,
} from '../../coordinator/lifecycle/outcome.ts';
import type { MasterLifecycle } from '../../coordinator/lifecycle/lifecycle.ts';
import { suggestionsOf } from '../plan/advice.ts';
import { countedResults } from '../plan/notices.ts';
import { countInScope } from '../ledger/rules/scope.ts';
import type { Membership } from './membership.ts';
import { statisticsOf, withRefusedInputs } from './final-report.ts';
import { LOST_LISTING_TEXT } from './lost-listing.ts';
import { openAsRoot } from './job-opening.ts';
import { readRevision } from '../ledger/selection/revisions.ts';
import type { MasterEffect } from '../../coordinator/lifecycle/rules/lifecycle.ts';
import { JobWork, type CommandCode } from './job-work.ts';
import { Steering } from './steering.ts';
import type {
  MemberWork,
  OrderlyExit,
  ViewWork,
  ViewParts,
} from '../../coordinator/lifecycle/work.ts';
import type { RootValues } from '../../coordinator/members/agreement.ts';
import { JobInView } from './view-work.ts';
import { noCounters } from '../scheduler/attempt.ts';
import { UNLIMITED_PERMIT_MS } from '../../base/records/timing.ts';

/** Maximum number of failed items that a final report names. The ledger has all of them. */
const FAILED_ITEMS_LISTED = 100;

type ExitStatus = Pick<MasterOutcome, 'exitCode' | 'error' | 'suggestions'>;

export const interrupted = (message: string): ExitStatus => ({
  exitCode: ERRORS.E_INTERRUPTED.exitCode,
  error: { code: 'E_INTERRUPTED', message },
});

export class JobRunner implements MemberWork {
  private membership: Membership;
  private readonly lifecycle: MasterLifecycle;
  private readonly job: JobWork;
  private readonly steering: Steering;
  /**
   * The final statistics of all masters, or only of this one if it left early. Null until `finish`.
   */
  private statistics: PayloadStatistics[] | null = null;
  /**
   * The job's final counts, if an agent's program left with all items finished (see
   * `countsIfAllFinished`).
   */
  private finalCounts: LedgerCounts | null = null;
  /** True if this master was dropped before it had added the inputs from its pipe. */
  hasLostPipe = false;

  constructor(membership: Membership, lifecycle: MasterLifecycle, commands?: CommandCode) {
    this.membership = membership;
    this.lifecycle = lifecycle;
    this.job = new JobWork(membership, lifecycle, () => this.steering.checkStall(), commands);
    this.steering = new Steering(membership, lifecycle, this.job);
  }

  get isSettled(): boolean {
    return this.job.opened?.work.settled ?? true;
  }

  apply({ kind }: MasterEffect): void {
    const { job, steering } = this;
    const { error } = this.lifecycle.failure;
    if (kind === 'work') job.resume(this.membership.view, () => steering.awaitCaughtUp());
    if (kind === 'pause') job.pause();
    if (kind === 'drain') job.opened?.work.drain();
    if (kind === 'kill') job.opened?.work.stopNow();
    // After a failure the ledger makes no more progress. Abandon it, or callers waiting for it to
    // load would hang.
    if (kind === 'fail' && !job.isReady && error !== null) job.opened?.ledger.abandon(error);
  }

  permitRunning(forMs: number): void {
    if (this.job.isPoolCarried) return;
    // The only member of a view has nobody to take its items over, and a suspension would use up a
    // command's own time limit [P-332].
    const isAlone = this.membership.view.members.length === 1;
    this.membership.lateWrites.noteHeartbeat(forMs, !isAlone);
    this.job.pool?.permitRunning?.(isAlone ? UNLIMITED_PERMIT_MS : forMs);
  }

  enterView({ view, rank, peers, observation }: ViewMembership): void {
    this.membership = { ...this.membership, view, rank, peers, observation };
    this.steering.enterView(this.membership);
    // The workers start up while the lock is proved and the ledger is read.
    this.job.startWorkers();
  }

  pollWhileOpening(): void {
    this.steering.poll();
    this.job.opened?.work.tick();
  }

  /** `fromRoot` runs a step on the root master only, and gives its result to every master. */
  async open(fromRoot: (step: () => Promise<RootValues>) => Promise<RootValues>): Promise<void> {
    const { membership, job, steering } = this;
    const { ports, view } = membership;
    const rootValues = await fromRoot(() =>
      openAsRoot(membership, job.opened?.run ?? null, steering),
    );
    const { shards, round: revision = 1, selection = 0 } = rootValues;
    job.open(
      { shards, selection, ...(await readRevision(ports, view.epoch, revision)) },
      membership,
    );
    await steering.open();
    if (membership.rank === 0) await job.stopIfListingIsLost(membership);
  }

  ready(): Promise<void> {
    const isFounded = this.membership.view.cause.kind === 'founded';
    return isFounded ? this.job.ready() : this.job.parts.ledger.freeze('view');
  }

  begin(): void {
    const { view, rank, peers } = this.membership;
    if (rank === 0) this.job.beginRun();
    this.job.repairLateWrites();
    // Choose which inputs this master adds to the ledger. The masters that started the run divide
    // the inputs into shares. A joiner may have inputs of its own, so it normally adds everything
    // that it finds. In a job with many masters, however, a joiner with the same input sources as
    // the root master also gets only a share [P-184].
    const { sources } = this.job.parts.work.imports;
    const hasRootSources = sources !== undefined && sources === peers.root?.frame?.work?.sources;
    const scansOnlyShare = view.cause.kind === 'founded' || (hasRootSources && isFollower(rank));
    this.job.scan(scansOnlyShare ? inputShareOf(rank, view.members.length) : { rank: 0, size: 1 });
  }

  inView(parts: ViewParts): ViewWork {
    const { membership, lifecycle, job, steering } = this;
    return new JobInView({ ...parts, membership, lifecycle, job, steering });
  }

  /** Returns whether this master has added its share of the inputs to the ledger. */
  leaveView(next: View): boolean {
    this.redivideInputs(next);
    this.job.opened?.ledger.owners.forgetPending();
    return this.job.hasImported;
  }

  /**
   * If a master that the next `view` drops had not finished adding its share of the inputs, divides
   * the inputs again among the remaining members [P-184].
   */
  private redivideInputs(view: View): void {
    const { membership, job } = this;
    if (!this.lifecycle.hasBegun) return;
    const staying = membership.view.members.filter(
      ({ incarnation }) => rankIn(view, incarnation) !== null,
    );
    const hasUnfinishedShare = ({ incarnation }: { incarnation: string }): boolean => {
      if (rankIn(view, incarnation) !== null) return false;
      // Use only state that the master published in the outgoing view. Anything older predates its
      // current share.
      const rank = rankIn(membership.view, incarnation) ?? 0;
      return membership.peers.frame(rank)?.work?.imported !== true;
    };
    const isDone = job.opened?.ledger.owners.viewReport?.imported === true;
    if (isDone || !membership.view.members.some(hasUnfinishedShare)) return;
    const rank = staying.findIndex(({ incarnation }) => incarnation === membership.incarnation);
    job.scan(inputShareOf(rank, staying.length));
  }

  async complete(): Promise<void> {
    await this.job.endRun(this.membership);
    await this.steering.endRun();
  }

  async finish({ kind, exchange }: OrderlyExit): Promise<ExitStatus> {
    const { own, rank } = this.membership;
    const { work, ledger, explorer } = this.job.opened ?? {};
    const failures = kind === 'drained' ? await work?.failures.afterStop() : null;
    await explorer?.report();
    const clean = await this.stopWorkers();
    const counters = work?.counters ?? noCounters();
    const { verdict } = this.job;
    const ownStatistics = withRefusedInputs(
      {
        ...statisticsOf(this.membership, counters, clean),
        ...(verdict && { stale: verdict.count }),
      },
      counters,
      kind === 'left' || rank === 0 ? null : own,
    );
    const allStatistics = kind === 'left' ? null : await exchange(ownStatistics);
    if (allStatistics !== null) await ledger?.readFailed(FAILED_ITEMS_LISTED);
    else if (kind === 'quiescent' && rank !== 0) await this.job.concludeAlone();
    if (kind === 'quiescent' && this.membership.options.scope !== undefined)
      await ledger?.catchUp();
    this.statistics = allStatistics ?? [ownStatistics];
    await explorer?.refresh();
    if (kind !== 'quiescent' && !failures) this.finalCounts = await this.countsIfAllFinished();
    await ledger?.stop();
    if (clean) return this.exitStatus(kind);
    const text =
      `master ${rank}: a command or helper process did not stop in time during shutdown, ` +
      "and may still be running; check this master's host for leftover processes";
    throw new FlockstepError('E_SHUTDOWN', text);
  }

  /**
   * Chooses the exit status and message. `kind` is 'quiescent' if no work is left, 'drained' if the
   * job was asked to stop, and 'left' if only this master asked to leave.
   */
  private exitStatus(kind: OrderlyExit['kind']): ExitStatus {
    const { control, options } = this.membership;
    const outdated = kind === 'quiescent' ? this.outdatedStatus() : null;
    if (outdated !== null) return outdated;
    if (kind === 'quiescent' && options.scope !== undefined) {
      const failures = countInScope(options.scope, this.job.parts.ledger.states(), 'failed');
      return { exitCode: failures > 0 || options.scope.hasRefused ? 1 : 0, error: null };
    }
    const { items, done, failed, statistics } = this.summary();
    const hasRefused = kind === 'quiescent' && statistics.some((each) => each.refusedInputs > 0);
    if (kind === 'quiescent' || this.finalCounts !== null)
      return { exitCode: failed > 0 || hasRefused ? 1 : 0, error: null };
    const error = this.job.opened?.work.failures.reached ?? this.job.opened?.explorer?.end;
    if (error) return failedMasterOutcome(error, control);
    if (this.job.hasLostListing) return interrupted(LOST_LISTING_TEXT);
    const unfinished = items - done - failed;
    const itemsText = `${this.isIncomplete ? 'at least ' : ''}${plural(unfinished, 'item')}`;
    const remainderText =
      this.isIncomplete && unfinished === 0
        ? 'before all inputs were listed'
        : `with ${itemsText} ${kind === 'left' ? 'unfinished' : 'left'}`;
    const timeUp = timeLimitReason(control);
    const requestText = control.touch === undefined ? 'on request' : AFTER_TOUCH;
    const cause = timeUp === null ? requestText : `in time (${timeUp})`;
    const remainderSuffix = unfinished === 0 && !this.isIncomplete ? '' : ` ${remainderText}`;
    // At a time limit, the message must not say that the other masters continue, because they may
    // have the same limit.
    const othersSuffix = timeUp === null ? '; the others continue' : '';
    const message =
      kind === 'left'
        ? `this master left ${cause}${remainderSuffix}${othersSuffix}`
        : `stopped ${cause} ${remainderText}`;
    return interrupted(message);
  }

  /** Null if all results are up to date. The other masters learn root's verdict from its statistics. */
  private outdatedStatus(): ExitStatus | null {
    const { verdict } = this.job;
    const stale =
      verdict?.count ?? this.statistics?.find((each) => each.stale !== undefined)?.stale;
    if (stale === undefined) return null;
    const message = verdict?.text ?? countedResults(stale, 'outdated');
    return {
      exitCode: ERRORS.E_OUTDATED.exitCode,
      error: { code: 'E_OUTDATED', message },
      ...(verdict && { suggestions: suggestionsOf(verdict) }),
    };
  }

  /**
   * Returns the job's counts if an agent's program left voluntarily and all items are finished, so
   * there is nothing to resume. Otherwise returns null. It reads all shards, because the root
   * master's totals lag behind.
   */
  private async countsIfAllFinished(): Promise<LedgerCounts | null> {
    const { member } = this.membership.control;
    const { opened, isReady, isListing, hasImported } = this.job;
    if (member === undefined || opened === null || !isReady || this.job.hasLostListing) return null;
    const { ledger, work } = opened;
    const mayLackInputs = !hasImported || work.imports.mayAddInputs || work.imports.awaitsOthers;
    if ((isListing && mayLackInputs) || !(await member.hasLeft())) return null;
    await ledger.refresh();
    const counts = countsOf(ledger.selector.states);
    return counts.pending + counts.leased === 0 ? counts : null;
  }

  /** True if the run ended before all inputs were listed. Only root knows this. */
  private get isIncomplete(): boolean {
    return this.membership.rank === 0 && this.job.isListing;
  }

  abandon(error: FlockstepError): void {
    const { opened, hasImported } = this.job;
    opened?.ledger.abandon(error);
    this.hasLostPipe ||= !hasImported && opened?.corpus.pipeState?.() === 'available';
    if (isConfirmedEviction(error)) {
      this.job.noteLostAttempts();
      this.job.carryAttempts();
    }
    if (!this.job.isPoolCarried) this.job.pool?.killAll();
  }

  async stopped(): Promise<void> {
    await this.job.opened?.work.stopped();
  }

  async stopWorkers(): Promise<boolean> {
    const { pool } = this.job;
    if (pool === null || this.job.isPoolCarried) return true;
    const { ports, options } = this.membership;
    const outcome = await pool.shutdown({
      seed: ports.random.hex(32),
      graceMs: options.shutdownGraceMs,
    });
    this.membership.lateWrites.noteShutdown();
    // Communication errors mean that the worker pool died, which is reported separately.
    if (!outcome.clean && outcome.communicationErrors === 0)
      ports.log.warn(
        { ...outcome },
        'a command or helper process did not exit within --shutdown-grace; ' +
          'check this host for leftover processes',
      );
    return outcome.clean;
  }

  summary(): WorkSummary {
    const { work, ledger, explorer } = this.job.opened ?? {};
    const counters = work?.counters ?? noCounters();
    const final = this.finalCounts;
    return {
      ...reportedCounts(ledger?.counts() ?? countsOf([])),
      ...(final && { items: final.items, done: final.items - final.failed, failed: final.failed }),
      ...(this.isIncomplete && { incomplete: true }),
      ...(explorer?.isOpen === true && { campaign: explorer.campaign }),
      failedItems: ledger?.failedItems(FAILED_ITEMS_LISTED) ?? [],
      statistics: this.statistics ?? [statisticsOf(this.membership, counters, false)],
    };
  }

  async close(): Promise<void> {
    await this.job.opened?.hybrid?.stop();
    await this.job.opened?.explorer?.close();
  }
}
