/**
 * Runs a master from its first view to its exit: one ViewRun per view, all sharing one
 * MasterLifecycle.
 *
 * Every exit goes through `finish` (the work is done, a stop has completed or the master is
 * leaving) or `fail` (the first cause wins). Both stop the workers before publishing `left` or
 * `failed` in the master's register, the state file that its peers poll [P-82].
 */
import { invariant } from '../../base/errors/assert.ts';
import { FlockstepError, isProgrammingError } from '../../base/errors/errors.ts';
import type { Frame, View } from '../../base/records/record-kinds.ts';
import { endsJob } from '../members/rules/view-change.ts';
import { describeMember, rankIn } from '../members/rules/view.ts';
import { renewalCountersOf, type MasterCounters } from './counters.ts';
import { isAskedToStop, followPeers } from './enter.ts';
import { MasterLifecycle, type WorkFactory } from './lifecycle.ts';
import { observeHost } from '../proof/observation.ts';
import {
  cleanupStep,
  shutdownStep,
  recordAbort,
  type FirstError,
  publishFailure,
} from '../members/membership.ts';
import {
  stoppedEarly,
  type MasterOutcome,
  type QuiescenceProof,
  type RunSummary,
} from '../members/events.ts';
import { finalReportOf, failedMasterOutcome, isConfirmedEviction } from './outcome.ts';
import { endStuckStop } from './stuck-stop.ts';
import { ViewRun } from './view-run.ts';
import type { MemberContext } from './context.ts';
import type { OrderlyExit } from './work.ts';
import { SHUTDOWN_MARGIN_MS } from '../../base/records/timing.ts';

/** Long enough for a leaving member to wait until its last replies have been read. */
const MEMBER_CALLS_CLOSE_MS = 2_000;

const countHosts = ({ members }: View): number => new Set(members.map(({ host }) => host)).size;

export class MasterSession {
  private membership: MemberContext;
  private readonly lifecycle: MasterLifecycle;
  private viewRun: ViewRun;
  /** The masters' agreement that no work is left, once they have reached it. */
  private quiescenceProof: QuiescenceProof | null = null;

  constructor(membership: MemberContext, failure: FirstError, createWork: WorkFactory) {
    this.membership = membership;
    this.lifecycle = new MasterLifecycle(membership, failure, createWork);
    this.viewRun = new ViewRun(membership, this.lifecycle, null);
  }

  async run(): Promise<MasterOutcome> {
    const { control, ports, rank, view, resumed } = this.membership;
    const onStop = (): void => ports.wakeup.nudge();
    const signals = [control.drain, control.now, control.leave];
    for (const signal of signals) signal?.addEventListener('abort', onStop);
    const ended = new AbortController();
    void endStuckStop(this.membership, this.lifecycle, ended.signal);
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
        this.quiescenceProof = end.proof;
        if (this.membership.rank === 0) await this.lifecycle.work.complete();
      }
      return await this.finish(end.kind);
    } catch (error) {
      return await this.fail(this.lifecycle.failure.set(error));
    } finally {
      this.lifecycle.partners?.close();
      await this.lifecycle.work.close();
      ended.abort();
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

  /** Moves to the next view. The register and the work in progress carry over. */
  private async enter(view: View): Promise<void> {
    const { membership, lifecycle, viewRun } = this;
    await viewRun.end();
    if (lifecycle.failure.error !== null) throw lifecycle.failure.error;
    const imported = lifecycle.work.leaveView(view);
    lifecycle.partners?.endView();
    const next = await nextMembership(membership, view, imported);
    this.membership = next;
    next.control.member?.onView(view);
    lifecycle.memberCalls?.enter(view, next.peers);
    lifecycle.partners?.enter(next.peers);
    lifecycle.onEntered();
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
      hosts: countHosts(view),
      hostsBefore: countHosts(membership.view),
      joined: joined.map(nameOf),
      left: left.map(nameOf),
      evicted: evicted.map(nameOf),
    });
  }

  /** Ends without failure: stops the workers, exchanges the statistics and reports `left`. */
  private async finish(kind: OrderlyExit['kind']): Promise<MasterOutcome> {
    const { lifecycle, viewRun } = this;
    const { own, rank } = this.membership;
    const isLeavingAlone = kind === 'left';
    lifecycle.dispatch({ kind: 'finished' });
    await this.endMemberCalls({ isOrderly: true });
    // If only this master is leaving, its main loop ended with an exception, so its calls and work
    // still have to be shut down.
    if (isLeavingAlone) await Promise.all([viewRun.endCalls(), this.stopWork()]);
    viewRun.prover.reportRenewals();
    const exchange: OrderlyExit['exchange'] = (statistics) =>
      viewRun.exchangeStatistics(statistics);
    const status = await lifecycle.work.finish({ kind, exchange });
    await viewRun.prover.close();
    own.publish({ lifecycle: 'left' });
    const othersGoOn = isLeavingAlone && status.error !== null;
    return { ...status, rank, summary: this.finalReport(), ...(othersGoOn && { othersGoOn }) };
  }

  private endMemberCalls(how: { isOrderly: boolean }): Promise<void> {
    const close = async (): Promise<void> => this.lifecycle.memberCalls?.close(how);
    return shutdownStep(
      this.membership.ports,
      'ending its communication with the other members; no action is needed',
      close,
      MEMBER_CALLS_CLOSE_MS,
    );
  }

  private stopWork(runStep = shutdownStep): Promise<void> {
    const stopped = async (): Promise<void> => this.lifecycle.work.stopped();
    return runStep(
      this.membership.ports,
      'waiting for its items in progress; any unfinished ones will be run again',
      stopped,
    );
  }

  /**
   * True if a stop was requested before work started. Errors caused by such a stop are not
   * reported.
   */
  private isStoppedEarly(): boolean {
    return !this.lifecycle.hasBegun && isAskedToStop(this.membership.control);
  }

  /**
   * Ends after a failure: publishes the cause, stops the workers and leaves nothing running [P-97].
   */
  private async fail(firstError: FlockstepError): Promise<MasterOutcome> {
    const { lifecycle } = this;
    const { prover } = this.viewRun;
    const error =
      this.isStoppedEarly() && !isProgrammingError(firstError)
        ? stoppedEarly()
        : ((await this.viewRun.detectEviction(firstError)) ?? (await prover.explain(firstError)));
    const { own, options, ports, control, rank } = this.membership;
    publishFailure(own, error, prover.failedGeneration, 'stopping');
    lifecycle.work.abandon(error);
    // Unfinished steps are no news if this master goes on to rejoin, or has been told to drop them.
    const isExpected = isConfirmedEviction(error) || error.code === 'E_INTERRUPTED';
    const runStep = isExpected ? cleanupStep : shutdownStep;
    const calls = Promise.all([
      this.viewRun.endCalls(runStep),
      this.endMemberCalls({ isOrderly: false }),
    ]);
    // Wait for any proof in progress, so that all masters count the same number of proofs. It ends
    // at its deadline, or as soon as a peer reports a failure. Also wait until each result being
    // published has completed or been abandoned.
    await Promise.all([calls, prover.settled(), this.stopWork(runStep)]);
    prover.concede(error);
    prover.reportRenewals();
    const graceMs = options.shutdownGraceMs + SHUTDOWN_MARGIN_MS;
    await shutdownStep(
      ports,
      'stopping its workers, so commands may still be running on this host',
      () => lifecycle.work.stopWorkers(),
      graceMs,
    );
    await prover.storeConceded(error);
    // An abort record terminates all masters, so none is written for a failure that affects only
    // this one [P-182].
    if (options.failFast === true || endsJob(error.code))
      await recordAbort(this.membership, error, prover.failedGeneration);
    own.publish({ lifecycle: 'failed' });
    return { ...failedMasterOutcome(error, control), rank, summary: this.finalReport() };
  }

  private finalReport(): RunSummary {
    const { membership, viewRun, lifecycle, quiescenceProof } = this;
    return finalReportOf(membership, viewRun.prover, lifecycle.work.summary(), quiescenceProof);
  }
}

/**
 * Publishes this master's entry into `view`, and builds its context there. `imported` is true if
 * this master has no inputs left to add to the ledger.
 */
const nextMembership = async (
  before: MemberContext,
  view: View,
  imported: boolean,
): Promise<MemberContext> => {
  const { ports, own, incarnation, observation, peers } = before;
  const rank = rankIn(view, incarnation);
  invariant(rank !== null, 'a master must be a member of the view that it joins');
  invariant(view.view > before.view.view, 'view numbers must increase');
  const next = followPeers(ports, own, view, peers);
  own.publish({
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
  return {
    ...before,
    view,
    rank,
    peers: next,
    observation: await observeHost({
      localFailure: null,
      capability: { known: observation.capability },
      identity: ports.identity,
    }),
  };
};

/**
 * Adapts this master's published work status for the next view. The status includes item counts for
 * the shards that this master owns (`home`) and, on root, their sum (`totals`). These are dropped,
 * because the next view reassigns the shards, and their items would otherwise be counted for both
 * the old and the new owner. The master reports itself as busy until it publishes a new status.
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
