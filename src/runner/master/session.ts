/**
 * Runs a master from its first view to its exit: one ViewRun per view, all sharing one
 * MasterLifecycle.
 *
 * Every exit goes through `finish` (quiescence, drained stop or leaving) or `fail` (the first cause
 * wins). Both stop the workers before the register says `left` or `failed` [P-82].
 */
import { invariant } from '../../base/errors/assert.ts';
import {
  FlockstepError,
  boundedText,
  isProgrammingError,
  ERRORS,
} from '../../base/errors/errors.ts';
import type { LedgerCounts } from '../../base/records/items/item.ts';
import { countsOf } from '../ledger/rules/counts.ts';
import { shareOf } from '../../base/records/items/input-share.ts';
import type { PayloadStatistics } from '../../base/records/generated/payload-statistics.ts';
import type { Frame, View } from '../../base/records/record-kinds.ts';
import { plural } from '../../base/strings/words.ts';
import { endsJob } from '../../coordinator/members/rules/view-change.ts';
import { describeMember, rankIn } from '../../coordinator/members/rules/view.ts';
import { renewalCountersOf, type MasterCounters } from '../../coordinator/lifecycle/counters.ts';
import { timeLimitReason, outcomeErrorOf } from './deadline.ts';
import { isAskedToStop } from './enter.ts';
import { MasterLifecycle } from './lifecycle.ts';
import { observeHost } from '../../coordinator/proof/observation.ts';
import {
  shutdownStep,
  recordAbort,
  type FirstError,
} from '../../coordinator/members/membership.ts';
import type { Membership } from './membership.ts';
import {
  stoppedEarly,
  type MasterOutcome,
  type QuiescenceProof,
  type RunSummary,
} from '../../coordinator/members/events.ts';
import { PeerRegister, peersOf } from '../../coordinator/members/peers.ts';
import { isSeenEviction } from '../ledger/shard/errors.ts';
import { statisticsOf, finalReportOf, withRefusedInputs } from './final-report.ts';
import { ViewRun } from './view-run.ts';

/** Time allowed beyond the shutdown grace, within which the pool normally stops by itself. */
const KILL_MARGIN_MS = 5_000;

/** Leaves time for the wait of a leaving member until its last answers are read. */
const MEMBER_CALLS_CLOSE_MS = 2_000;

const hostsOf = ({ members }: View): number => new Set(members.map(({ host }) => host)).size;

export class Session {
  private membership: Membership;
  private readonly lifecycle: MasterLifecycle;
  private viewRun: ViewRun;
  private proof: QuiescenceProof | null = null;
  private statistics: PayloadStatistics[] = [];

  constructor(membership: Membership, failure: FirstError) {
    this.membership = membership;
    this.lifecycle = new MasterLifecycle(membership, failure);
    this.viewRun = new ViewRun(membership, this.lifecycle, null);
  }

  async run(): Promise<MasterOutcome> {
    const { control, ports, rank, view, resumed } = this.membership;
    const onStop = (): void => ports.wakeup.nudge();
    const signals = [control.drain, control.now, control.leave];
    for (const signal of signals) signal?.addEventListener('abort', onStop);
    try {
      control.onCounters?.(() => this.counters());
      const size = view.members.length;
      const { epoch, view: number } = view;
      control.onEvent({ kind: 'joined', rank, size, view: number, epoch, resumed });
      let end = await this.viewRun.run();
      while (end.kind === 'changed') {
        await this.enter(end.view);
        end = await this.viewRun.run();
      }
      if (end.kind === 'quiescent') {
        this.proof = end.proof;
        if (this.membership.rank === 0) await this.endRun();
      }
      return await this.finish(end.kind === 'left');
    } catch (error) {
      this.lifecycle.fatal(error);
      return await this.fail();
    } finally {
      this.lifecycle.partners?.close();
      await this.lifecycle.job.opened?.hybrid?.stop();
      await this.lifecycle.job.opened?.explorer?.close();
      for (const signal of signals) signal?.removeEventListener('abort', onStop);
    }
  }

  private counters(): MasterCounters {
    const totals = this.viewRun.prover.renewalTotals;
    return {
      renewals: totals && renewalCountersOf(totals),
      calls: this.lifecycle.callTally.counters,
    };
  }

  private async endRun(): Promise<void> {
    await this.lifecycle.job.endRun(this.membership);
    await this.lifecycle.steering.endRun();
  }

  /** Moves to the next view. The register, workers, ledger and items in progress carry over. */
  private async enter(view: View): Promise<void> {
    const { membership, lifecycle, viewRun } = this;
    await viewRun.end();
    if (lifecycle.failure.error !== null) throw lifecycle.failure.error;
    this.takeShares(view);
    lifecycle.job.opened?.ledger.owners.forgetPending();
    lifecycle.partners?.endView();
    const next = await nextMembership(membership, view, lifecycle.job.hasImported);
    this.membership = next;
    lifecycle.steering.enterView(next);
    next.control.member?.onView(view);
    lifecycle.memberCalls?.enter(view, next.peers);
    lifecycle.partners?.enter(next.peers);
    lifecycle.dispatch({ kind: 'entered' });
    this.viewRun = new ViewRun(next, lifecycle, viewRun);
    const nameOf = (incarnation: string): string => {
      const all = [...membership.view.members, ...view.members];
      const member = all.find((each) => each.incarnation === incarnation);
      return member === undefined ? incarnation : describeMember(member);
    };
    const { joined, left, evicted } = view.cause;
    membership.control.onEvent({
      kind: 'view',
      view: view.view,
      rank: next.rank,
      size: view.members.length,
      hosts: hostsOf(view),
      hostsBefore: hostsOf(membership.view),
      joined: joined.map(nameOf),
      left: left.map(nameOf),
      evicted: evicted.map(nameOf),
    });
  }

  /**
   * Divides the inputs among the remaining members if a dropped master had not added its share
   * [P-184].
   */
  private takeShares(view: View): void {
    const { membership, lifecycle } = this;
    if (!lifecycle.job.hasBegun) return;
    const staying = membership.view.members.filter(
      ({ incarnation }) => rankIn(view, incarnation) !== null,
    );
    const hasUnfinishedShare = ({ incarnation }: { incarnation: string }): boolean => {
      if (rankIn(view, incarnation) !== null) return false;
      // Only a frame of the view being left counts: older ones predate the master's current share.
      const rank = rankIn(membership.view, incarnation) ?? 0;
      return membership.peers.frame(rank)?.work?.imported !== true;
    };
    const isDone = lifecycle.job.opened?.ledger.owners.all?.imported === true;
    if (isDone || !membership.view.members.some(hasUnfinishedShare)) return;
    const rank = staying.findIndex(({ incarnation }) => incarnation === membership.incarnation);
    lifecycle.job.scan(shareOf(rank, staying.length));
  }

  /** Ends without failure: stops the workers, exchanges the statistics and reports `left`. */
  private async finish(alone: boolean): Promise<MasterOutcome> {
    const { lifecycle, viewRun } = this;
    const { own, rank } = this.membership;
    lifecycle.dispatch({ kind: 'finished' });
    await this.endMemberCalls({ isOrderly: true });
    // A master that leaves alone exits its main loop by an exception, so calls and work are still
    // open.
    if (alone) await Promise.all([viewRun.endCalls(), this.stopWork()]);
    viewRun.prover.reportRenewals();
    const isStopped = this.proof === null && !alone;
    const failures = isStopped
      ? ((await lifecycle.job.opened?.work.failures.afterStop()) ?? null)
      : null;
    const explorer = lifecycle.job.opened?.explorer;
    await explorer?.report();
    const clean = await this.shutdownWorkers();
    const counters = lifecycle.job.opened?.work.counters ?? null;
    const ownStatistics = withRefusedInputs(
      statisticsOf(this.membership, counters, clean),
      counters,
      alone || rank === 0 ? null : own,
    );
    this.statistics = alone ? [ownStatistics] : await viewRun.exchangeStatistics(ownStatistics);
    await explorer?.refresh();
    const final = this.proof === null && failures === null ? await this.countsIfOver() : null;
    await lifecycle.job.opened?.ledger.stop();
    if (!clean)
      throw new FlockstepError(
        'E_SHUTDOWN',
        `master ${rank}: a worker did not acknowledge its stop in time`,
      );
    await viewRun.prover.close();
    own.update({ lifecycle: 'left' });
    own.flush();
    const summary = this.finalReport();
    const open = summary.items - summary.done - summary.failed;
    const left =
      this.isIncomplete && open === 0
        ? 'before all inputs were listed'
        : `with ${this.isIncomplete ? 'at least ' : ''}${plural(open, 'item')} left`;
    if (final !== null) {
      const { items, failed } = final;
      const counted = { ...summary, items, done: items - failed, failed };
      return { exitCode: failed > 0 ? 1 : 0, error: null, rank, summary: counted };
    }
    if (this.proof === null) {
      const timeUp = timeLimitReason(this.membership.control);
      const cause = timeUp === '' ? 'on request' : `in time (${timeUp})`;
      const rest = open === 0 && !this.isIncomplete ? '' : ` ${left}`;
      const why = alone
        ? // The other masters may have the same time limit, so do not promise that they go on.
          `left ${cause}${timeUp === '' ? '; the others go on' : ''}${rest}`
        : `stopped ${cause} ${left}`;
      const error = lifecycle.job.opened?.work.failures.reached ?? explorer?.end;
      const stopped = { code: 'E_INTERRUPTED', message: why } as const;
      const ended = error
        ? this.outcome(error, summary)
        : { exitCode: ERRORS.E_INTERRUPTED.exitCode, error: stopped, rank, summary };
      return alone ? { ...ended, othersGoOn: true } : ended;
    }
    const refused = this.statistics.reduce((sum, each) => sum + each.refusedInputs, 0);
    return {
      exitCode: summary.failed > 0 || refused > 0 ? 1 : 0,
      error: null,
      rank,
      summary,
    };
  }

  private endMemberCalls(how: { isOrderly: boolean }): Promise<void> {
    const close = async (): Promise<void> => this.lifecycle.memberCalls?.close(how);
    return shutdownStep(this.membership.ports, 'ending the calls', close, MEMBER_CALLS_CLOSE_MS);
  }

  /**
   * The job's counts if a program has left of its own accord and no item is open, so that there is
   * nothing to resume. Root's totals lag behind, so this reads all shards.
   */
  private async countsIfOver(): Promise<LedgerCounts | null> {
    const { member } = this.membership.control;
    const { opened, isReady, isListing, hasImported } = this.lifecycle.job;
    if (member === undefined || opened === null || !isReady) return null;
    const { ledger, work } = opened;
    const mayLackInputs = !hasImported || work.imports.isOpen || work.imports.awaitsOthers;
    if ((isListing && mayLackInputs) || !(await member.hasLeft())) return null;
    await ledger.refresh();
    const counts = countsOf(ledger.selector.states);
    return counts.pending + counts.leased === 0 ? counts : null;
  }

  private stopWork(): Promise<void> {
    const stopped = async (): Promise<void> => this.lifecycle.job.opened?.work.stopped();
    return shutdownStep(this.membership.ports, 'waiting for the work in progress', stopped);
  }

  private async shutdownWorkers(): Promise<boolean> {
    const { pool } = this.lifecycle.job;
    if (pool === null) return true;
    const { ports, options } = this.membership;
    const outcome = await pool.shutdown({
      seed: ports.random.hex(32),
      graceMs: options.shutdownGraceMs,
    });
    if (!outcome.clean)
      ports.log.warn(
        { ...outcome },
        'a command, or the process that runs commands, did not end in time',
      );
    return outcome.clean;
  }

  /** True if a stop was requested before work began. The error that this caused is not reported. */
  private isStoppedEarly(): boolean {
    return !this.lifecycle.job.hasBegun && isAskedToStop(this.membership.control);
  }

  /**
   * Ends after a failure: publishes the cause, stops the workers and leaves nothing running [P-97].
   */
  private async fail(): Promise<MasterOutcome> {
    const { lifecycle } = this;
    const { prover } = this.viewRun;
    const first =
      lifecycle.failure.error ?? new FlockstepError('E_INVARIANT', 'failed without a cause');
    const error =
      this.isStoppedEarly() && !isProgrammingError(first)
        ? stoppedEarly()
        : ((await this.viewRun.eviction(first)) ?? (await prover.explain(first)));
    const { own, options, ports } = this.membership;
    const text = boundedText(error.message);
    const { failedGeneration } = prover;
    own.update({ failure: { failedGeneration, code: error.code, text }, lifecycle: 'stopping' });
    own.flush();
    // From here on nothing is published: the ledger refuses requests and the commands are killed.
    lifecycle.job.opened?.ledger.abandon(error);
    const calls = Promise.all([this.viewRun.endCalls(), this.endMemberCalls({ isOrderly: false })]);
    lifecycle.job.pool?.killAll();
    // A generation in flight ends by its deadline, or as soon as a peer reports a failure, so all
    // masters count the same generations. A result that is being published completes now or never.
    await Promise.all([calls, prover.settled(), this.stopWork()]);
    prover.concede(error);
    prover.reportRenewals();
    const graceMs = options.shutdownGraceMs + KILL_MARGIN_MS;
    await shutdownStep(ports, 'ending the workers', () => this.shutdownWorkers(), graceMs);
    await prover.storeConceded(error);
    // An abort record ends all masters, so a failure of this master alone writes none [P-182].
    if (options.failFast === true || endsJob(error.code))
      await recordAbort(this.membership, {
        failedGeneration: prover.failedGeneration,
        code: error.code,
        message: text,
      });
    own.update({ lifecycle: 'failed' });
    own.flush();
    if (this.statistics.length === 0)
      this.statistics = [
        statisticsOf(this.membership, lifecycle.job.opened?.work.counters ?? null, false),
      ];
    const ended = this.outcome(error, this.finalReport());
    return isSeenEviction(error) ? { ...ended, othersGoOn: true } : ended;
  }

  private outcome(error: FlockstepError, summary: RunSummary): MasterOutcome {
    const { control, rank } = this.membership;
    return { exitCode: error.exitCode, error: outcomeErrorOf(error, control), rank, summary };
  }

  /** True if the run ended before all inputs were listed. Only root knows this. */
  private get isIncomplete(): boolean {
    return this.membership.rank === 0 && this.lifecycle.job.isListing;
  }

  private finalReport(): RunSummary {
    const { explorer, ledger = null } = this.lifecycle.job.opened ?? {};
    return finalReportOf(this.membership, {
      qualification: this.viewRun.prover.latest,
      ledger,
      isIncomplete: this.isIncomplete,
      campaign: explorer?.isOpen === true ? explorer.campaign : undefined,
      statistics: this.statistics,
      proof: this.proof,
      renewals: this.viewRun.prover.ownTotals?.metrics ?? null,
    });
  }
}

/** Builds the membership for the next view. Known peers keep their register readers and timers. */
const nextMembership = async (
  before: Membership,
  view: View,
  imported: boolean,
): Promise<Membership> => {
  const { ports, own, incarnation, observation, peers } = before;
  const rank = rankIn(view, incarnation);
  invariant(rank !== null, 'a master enters only a view that names it');
  invariant(view.view > before.view.view, 'view numbers increase');
  const { directory, clock } = ports;
  const next = peersOf(
    view,
    incarnation,
    (peer) => peers.of(peer) ?? new PeerRegister(directory, clock, peer, own.carrierControl),
  );
  own.carrierControl?.follow(next);
  own.update({
    view: view.view,
    rank,
    lifecycle: 'qualifying',
    contribution: null,
    decision: null,
    probe: null,
    vote: null,
    renewal: null,
    work: own.current.work && workForNextView(own.current.work, imported),
  });
  own.flush();
  return {
    ...before,
    view,
    rank,
    peers: next,
    observation: await observeHost({
      localError: '',
      capability: { known: observation.capability },
      identity: ports.identity,
    }),
  };
};

/**
 * Drops the shard counts from a work report: shard owners change, so they would be counted twice.
 */
const workForNextView = (
  { home: _, totals: __, ...work }: NonNullable<Frame['work']>,
  imported: boolean,
): NonNullable<Frame['work']> => ({
  ...work,
  imported,
  idle: false,
  active: Math.max(1, work.active),
});
