/**
 * Runs a master for the duration of one view. It first opens the view, by proving the lock with the
 * view's members and opening the job. It then runs the main loop until the job ends or the view
 * changes. Masters communicate through registers (one state file each), and synchronize in
 * exchanges (barriers that also carry data).
 *
 * Guarantee: no work relies on a view until all its members have proved the lock in it, and nothing
 * is published after that proof expires. The exchanges of a superseded view are interrupted and
 * discarded [P-176].
 *
 * A view is not guaranteed to be proved. If its members cannot communicate, the next view is tried,
 * until the limit in proof-retries.ts ends the job.
 */
import {
  boundedText,
  FlockstepError,
  isFlockstepError,
  messageOf,
  hasCode,
} from '../../base/errors/errors.ts';
import { largeViewBeatMs } from '../members/rules/intervals.ts';
import { HEARTBEAT_MS } from '../../base/records/timing.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { isLeaving, jobStopOf } from './rules/lifecycle.ts';
import { endsJob } from '../members/rules/view-change.ts';
import {
  isPayloadStatistics,
  type PayloadStatistics,
} from '../../base/records/generated/payload-statistics.ts';
import { pausingClock } from '../../base/async/pausing-clock.ts';
import { deferred } from '../../base/async/queues.ts';
import { handledElsewhere } from '../../base/errors/expected-failures.ts';
import { agree, exchangeError } from '../members/agreement.ts';
import { controlProcedures, type MailPolling, CallService } from '../rpc/index.ts';
import { ProbationExaminer } from '../proof/examiner.ts';
import { diagnoseFailedProof } from '../proof/failed-proof.ts';
import type { MasterLifecycle } from './lifecycle.ts';
import { MainLoop, type LoopOutcome } from './main-loop.ts';
import { cleanupStep, shutdownStep } from '../members/membership.ts';
import { memberIntervalsOf } from '../members/intervals.ts';
import type { PeerRegister } from '../members/peers.ts';
import { Prover } from '../proof/prover.ts';
import { detectRootChange } from '../proof/root-change.ts';
import { isConfirmedEviction } from './outcome.ts';
import { prefetchRegisters } from '../members/parallel-reads.ts';
import { ViewChange } from '../members/view-change.ts';
import { ViewMonitor } from '../members/view-monitor.ts';
import type { MemberContext } from './context.ts';
import type { ViewWork } from './work.ts';

export type ViewRunOutcome =
  | LoopOutcome
  /** This master asked to leave, and the others continue without it. */
  | { readonly kind: 'left' };

/** Poll interval while a view opens. */
const POLL_MS = 100;
/**
 * How often root checks for calls from outside the view while it expects one, for example from a
 * CLI command.
 */
const CALLER_LISTING_MS = 1_200;

export class ViewRun {
  readonly membership: MemberContext;
  readonly prover: Prover;
  readonly monitor: ViewMonitor;
  private readonly lifecycle: MasterLifecycle;
  /** Proposes and detects the next view. Null if no further view can follow. */
  private readonly change: ViewChange | null;
  private loop: MainLoop | null = null;
  private calls: CallService | null = null;
  private viewWork: ViewWork | null = null;
  /** Runs trial lock proofs with masters that ask to join. Null until the view is open. */
  private examiner: ProbationExaminer | null = null;
  /** The newer view that includes this master, once one is seen. */
  private next: View | null = null;
  /** Rejected to interrupt the waits in `open`. See `interruptReason`. */
  private readonly interruption = deferred<never>();

  /** `before` is the run of the previous view, or null for this master's first view. */
  constructor(membership: MemberContext, lifecycle: MasterLifecycle, before: ViewRun | null) {
    const { options, own } = membership;
    this.membership = membership;
    this.lifecycle = lifecycle;
    this.change = !lifecycle.state.mayChange
      ? null
      : new ViewChange({
          membership,
          isGroup: membership.control.member !== undefined,
          settled: () => lifecycle.work.isSettled,
          mayJoin: () =>
            this.loop?.mayJoin === true &&
            lifecycle.state.stage === 'working' &&
            this.prover.renewal?.inFlight !== true,
          mayJoinWithChange: () => this.loop?.mayJoin === true,
          isRenewing: () => this.prover.renewal?.inFlight === true,
          examination: () => this.examiner,
          checkRoots: () => this.checkProvedDirectories(),
        });
    this.monitor = new ViewMonitor(membership, this.change, before?.monitor.checkedAtMs);
    lifecycle.monitor = this.monitor;
    this.prover = new Prover({
      membership,
      proved: lifecycle.proved,
      before: before?.prover.renewalTotals ?? null,
      heartbeat: async () => {
        own.beat();
        own.flush();
      },
      fatal: (error) => {
        if (this.isCurrent) lifecycle.fatal(error);
      },
      interrupted: () => this.interruptReason(),
      ...(this.change && {
        onTimeout: (error) => this.isCurrent && lifecycle.suspend(error),
      }),
      ...(options.failFast !== true && { countsFailure: endsJob }),
    });
  }

  /** Runs until the view ends. Rejects with the error that ends this master. */
  async run(): Promise<ViewRunOutcome> {
    try {
      const nextView = await this.openView();
      if (nextView !== null) return { kind: 'changed', view: nextView };
      return await this.runMainLoop();
    } catch (error) {
      if (this.hasLeft(error)) return { kind: 'left' };
      throw error;
    }
  }

  /**
   * Discards any vote on finishing the job, waits for this view's background work and renewal, and
   * removes the proof's temporary files.
   */
  async end(): Promise<void> {
    this.loop?.release();
    await this.viewWork?.settled();
    await this.prover.settled();
    await cleanupStep(
      this.membership.ports,
      'removing temporary lock test files, which are harmless',
      () => this.prover.close(),
    );
  }

  /**
   * Throws if a directory covered by the proof has been replaced. This counts as a failure of the
   * next proof [P-99].
   */
  private async checkProvedDirectories(): Promise<void> {
    const change = await detectRootChange(this.membership, this.lifecycle.proved);
    if (change?.kind !== 'changed') return;
    const failedGeneration = String((this.prover.renewal?.generation ?? 0n) + 1n);
    throw new FlockstepError(
      'E_CONTROL',
      boundedText(`${change.text} (noticed while another master was not responding)`),
      {
        details: { failedGeneration },
      },
    );
  }

  /** True until a newer view is seen. */
  private get isCurrent(): boolean {
    return this.next === null;
  }

  /** The reason to interrupt waits in this view, or null. */
  private interruptReason(): string | null {
    const { state, failure } = this.lifecycle;
    if (!this.isCurrent) return 'interrupted by a change in the list of masters';
    if (!state.mayChange) return null;
    if (state.stage === 'finishing')
      return this.isAwaitedMasterLost()
        ? 'lost contact with another master while the run was finishing'
        : null;
    return this.loop === null ? (failure.error?.message ?? null) : null;
  }

  /**
   * True if this master was dropped from the view because it asked to leave, and it has no work in
   * progress.
   */
  private hasLeft(error: unknown): boolean {
    const { lifecycle } = this;
    return (
      hasCode(error, 'E_EVICTED') &&
      (isLeaving(lifecycle.state) || this.membership.control.leave?.aborted === true) &&
      lifecycle.work.isSettled
    );
  }

  /**
   * Resolves to null once the lock is proved and the job is open, or to the view that superseded
   * this one.
   */
  private async openView(): Promise<View | null> {
    const stop = new AbortController();
    const monitoring = this.change === null ? null : this.monitorWhileOpening(stop.signal);
    const { peers, ports } = this.membership;
    // While the view opens, a peer waits only for root, so it requests change notifications only
    // for root's register. If the master uses RPCs, the RPC layer (`Partners`) manages these
    // notifications instead.
    const root = this.lifecycle.partners === null ? peers.root : null;
    if (root !== null) ports.wakeup.follow?.([root.incarnation], { othersToo: false });
    try {
      await this.open();
    } catch (error) {
      if (this.isCurrent && this.hasTimedOut()) await this.awaitChange(error);
      if (this.isCurrent) throw this.lifecycle.failure.error ?? error;
    } finally {
      if (root !== null) ports.wakeup.follow?.([], { othersToo: true });
      stop.abort();
      await monitoring;
    }
    return this.next;
  }

  /** Polls for lost members and newer views while `open` waits in its exchanges. */
  private async monitorWhileOpening(signal: AbortSignal): Promise<void> {
    const { ports, view } = this.membership;
    const pauseMs = Math.max(
      POLL_MS,
      largeViewBeatMs(view.members.length, memberIntervalsOf(this.membership)),
    );
    // A hung file call has its own deadline, so it does not count as time spent on the proof.
    const retryClock = pausingClock(ports.clock);
    let checkedAtMs = retryClock.now();
    while (!signal.aborted && this.isCurrent && this.lifecycle.failure.error === null) {
      try {
        await this.pollUnread(pauseMs);
        this.markSuperseded(
          await this.monitor.check({ opening: this.lifecycle.state.stage === 'opening' }),
        );
        const elapsedMs = retryClock.now() - checkedAtMs;
        checkedAtMs += elapsedMs;
        this.lifecycle.checkRetries(elapsedMs);
      } catch (error) {
        this.lifecycle.fatal(error);
      }
      this.lifecycle.checkStopRequest();
      this.lifecycle.work.pollWhileOpening();
      const why = this.interruptReason();
      if (why !== null) this.interruption.reject(new FlockstepError('E_CONTROL', why));
      else await ports.clock.sleep(pauseMs, signal);
    }
    ports.wakeup.nudge();
  }

  /** Polls the registers that have not been read recently, for example by an exchange. */
  private async pollUnread(pauseMs: number): Promise<void> {
    const { peers, ports, options } = this.membership;
    // If reads are slow, skip registers that were read within the last `HEARTBEAT_MS`. Heartbeats
    // are never written more often than that, so extra reads would only load the server.
    const freshMs = ports.readsQuickly?.() === false ? HEARTBEAT_MS : 0;
    const sinceMs = ports.clock.now() - Math.max(freshMs, pauseMs / 2);
    const silentMs = options.memberTtlMs / 4;
    // Always reread a silent member's register, so that it is not declared dead on the basis of a
    // stale read.
    const isUnread = (register: PeerRegister): boolean =>
      register.polledAt < sinceMs || register.silentForMs(ports.clock.now()) > silentMs;
    const unread = peers.followed.filter(isUnread);
    await prefetchRegisters(ports, peers.due(ports.clock.now(), silentMs).filter(isUnread));
    for (const register of unread) register.poll();
    peers.pollWithoutRoot(ports.clock.now(), { silentMs, all: true });
  }

  /** Records that `view` supersedes this one. Does nothing if it is null. */
  private markSuperseded(view: View | null): void {
    if (view === null) return;
    this.next = view;
    this.lifecycle.dispatch({ kind: 'superseded' });
  }

  /** Proves the lock, opens the job and waits until the workers are ready. */
  private async open(): Promise<void> {
    const { membership, lifecycle, prover } = this;
    const { options, view, rank } = membership;
    const { failure, work } = lifecycle;
    work.enterView(membership);
    await this.prove();
    const exchange = prover.exchange(options.clusterTimeoutMs);
    const isFounded = view.cause.kind === 'founded';
    await work.open((step) =>
      agree({ exchange, rank, failure }, 'job-open', async () => (rank === 0 ? step() : null)),
    );
    await prover.prepareRenewal();
    lifecycle.dispatch({ kind: 'halted' });
    if (isFounded)
      await agree({ exchange, rank, failure }, 'start', async () => {
        // If the wait is interrupted, for example by a view change, do not report that as this
        // master's failure to start. The same interruption ends the exchange that `agree` performs
        // next.
        const interrupted = this.interruption.promise.catch(handledElsewhere);
        await Promise.race([work.ready(), interrupted]);
        return null;
      });
    else await Promise.race([work.ready(), this.interruption.promise]);
    const why = this.interruptReason();
    if (why !== null) throw new FlockstepError('E_CONTROL', why);
    lifecycle.onProved(prover);
  }

  private async prove(): Promise<void> {
    const result = await this.prover.proveFirst();
    const isCountedFailure = this.membership.options.failFast === true ? undefined : endsJob;
    if (!result.clean) throw await diagnoseFailedProof(this.membership, result, isCountedFailure);
  }

  /**
   * True if opening failed only for lack of an answer, so that another view may succeed.
   */
  private hasTimedOut(): boolean {
    const { lifecycle, prover } = this;
    return lifecycle.state.mayChange && lifecycle.failure.error === null && prover.hasTimedOut;
  }

  /** Suspends this master, and resolves when the next view arrives or the master has failed. */
  private async awaitChange(cause: unknown): Promise<void> {
    const { lifecycle, membership } = this;
    const { peers, ports, options } = membership;
    const polledRanks = peers.pollWatched();
    const now = ports.clock.now();
    const isSilent = (rank: number): boolean =>
      peers.get(rank).silentForMs(now) >= options.memberTtlMs / 3;
    const error = isFlockstepError(cause)
      ? cause
      : new FlockstepError('E_CONTROL', messageOf(cause));
    // A view change is expected if any member is silent. In a view with many members, a non-root
    // master may be polling only root. It then cannot rule out a silent member, and assumes that
    // there is one.
    const expectsViewChange = polledRanks.length < peers.ranks.length || polledRanks.some(isSilent);
    lifecycle.suspendUnopened(error, expectsViewChange, this.prover.firstProofMs);
    while (this.isCurrent && lifecycle.failure.error === null) {
      await ports.clock.sleep(POLL_MS);
      lifecycle.dispatch({ kind: 'time', nowMs: ports.clock.now() });
    }
  }

  /** Serves calls and runs the main loop until this view ends. */
  private async runMainLoop(): Promise<ViewRunOutcome> {
    const { membership, lifecycle, prover, monitor } = this;
    const change = membership.options.failFast === true ? null : this.change;
    prover.renewal?.startFirstInterval();
    const hasMailboxes = (): boolean => this.calls?.hasMailboxes === true;
    const parts = { renewal: prover.renewal, change, hasMailboxes };
    const work = lifecycle.work.inView(parts);
    this.viewWork = work;
    this.examiner = new ProbationExaminer(membership, prover.latest?.members ?? [], (error) =>
      lifecycle.fatal(error),
    );
    this.loop = new MainLoop({
      membership,
      lifecycle,
      ...parts,
      work,
      monitor,
      hasCalls: () => this.calls?.isActive === true || lifecycle.memberCalls?.isActive === true,
      pollCalls: () => {
        this.calls?.poll();
        lifecycle.memberCalls?.poll();
      },
    });
    this.calls = this.openCalls(this.loop, work);
    const close = (): Promise<unknown> =>
      Promise.all([work.close(), this.loop?.removeWakeupFile(), this.examiner?.close()]);
    let end: LoopOutcome;
    try {
      end = await this.loop.run();
    } finally {
      await cleanupStep(
        membership.ports,
        'removing temporary status and notification files, which are harmless',
        close,
      );
    }
    if (end.kind === 'changed') {
      this.markSuperseded(end.view);
      // Calls are not answered in a view that has ended.
      await this.endCalls(cleanupStep);
    } else await this.calls.close();
    return end;
  }

  /** Settles the outstanding calls, within the time allowed for a shutdown step. */
  async endCalls(runStep = shutdownStep): Promise<void> {
    await runStep(
      this.membership.ports,
      'handling requests to and from other processes, so some may go unanswered',
      async () => this.calls?.close(),
    );
  }

  /**
   * The RPC polling intervals for a master without user-defined procedures. Root's register lists
   * the members that are making calls, and whether any calls come from outside the view [P-240].
   */
  private rpcPollIntervals(work: ViewWork): MailPolling {
    const { membership, lifecycle } = this;
    const { pollMs } = memberIntervalsOf(membership);
    // Root normally checks only rarely for calls from outside the view, and such a caller gets its
    // attention by creating a wake-up file. Root checks frequently after finding such a file, when
    // the job runner expects a call, and while the job is stopping.
    const mayBeCalled =
      this.change?.expectsNews === true ||
      work.polling.expectsCall ||
      jobStopOf(lifecycle.state) !== null;
    const isQuick = membership.rank === 0 && mayBeCalled;
    const listingMs = Math.min(
      membership.options.memberTtlMs / 2,
      isQuick ? CALLER_LISTING_MS : Infinity,
    );
    // `calling` lists the ranks that are making calls. `mailed` is true if root has reported calls
    // from outside the view.
    const { calling = [], mailed = false } = work.polling.all ?? {};
    const checksOutsideCalls = membership.rank === 0 || mailed;
    return {
      pollMs,
      outsideMs: checksOutsideCalls ? listingMs : Number.POSITIVE_INFINITY,
      callers: calling,
    };
  }

  /** Starts the RPC service for this view, with the built-in procedures and the program's own. */
  private openCalls(loop: MainLoop, work: ViewWork): CallService {
    const { membership, prover, lifecycle } = this;
    const { view, rank, incarnation, observation, own, peers, ports, control, options } =
      membership;
    const { activeItems, procedures, ...hooks } = work.controls;
    const controls = controlProcedures({
      rank,
      view: view.view,
      ...hooks,
      vote: () => ({ ...loop.vote(), active: activeItems(), stopping: jobStopOf(lifecycle.state) }),
      stopping: () => jobStopOf(lifecycle.state),
      stop: (kind) => lifecycle.dispatch({ kind: 'stop-requested', stopRequest: kind }),
      nextRenewal: () =>
        prover.renewal?.next() ?? {
          refusal:
            this.membership.options.renewIntervalMs === 0
              ? 'the lock proof cannot be renewed, because renewals are off (--renew-interval 0)'
              : 'there is no lock proof to renew, because this run has not verified the lock ' +
                'between hosts, for example because it uses only one',
        },
      renewedUpTo: () => prover.renewal?.begunOrAsked ?? 0n,
      renew: (generation) => prover.renewal?.ask(generation),
    });
    const { calls = {} } = control;
    const service = new CallService({
      epoch: view.epoch,
      rank,
      incarnation,
      host: observation.identity?.host ?? '',
      own,
      peers,
      ports: { ...ports, ...ports.calls },
      mayAct: () => this.isCurrent && lifecycle.mayAct,
      tally: lifecycle.callTally,
      partners: lifecycle.partners,
      procedures: [...controls, ...procedures, ...(calls.procedures ?? [])],
      persistent: (calls.persistent ?? false) || calls.outbox !== undefined,
      outbox: calls.outbox ?? null,
      drainMs: options.shutdownGraceMs,
      ...(control.calls === undefined ? { pollIntervals: () => this.rpcPollIntervals(work) } : {}),
    });
    calls.onOpen?.(service);
    return service;
  }

  /**
   * Returns E_EVICTED if a newer view has dropped this master. Eviction then replaces `first`, the
   * error that first made this master fail, as the cause, because the others may have taken over
   * this master's work and removed its files.
   */
  async detectEviction(first: FlockstepError): Promise<FlockstepError | null> {
    const { ports } = this.membership;
    if (this.change === null || isConfirmedEviction(first)) return null;
    let evicted: FlockstepError | null = null;
    await shutdownStep(
      ports,
      'checking whether the others had dropped it, so the error that it reports may ' +
        'not be the root cause',
      async () => {
        evicted = await this.monitor.checkEviction();
      },
    );
    return evicted;
  }

  /**
   * Exchanges the final statistics. Losing a master at this point does not block the others,
   * because its results are already stored.
   */
  async exchangeStatistics(own: PayloadStatistics): Promise<PayloadStatistics[] | null> {
    const { membership, prover, lifecycle } = this;
    const { options, ports } = membership;
    const exchange = prover.exchange(options.shutdownGraceMs + options.memberTtlMs);
    const collected = await exchange('final-statistics', own);
    if (!collected.ok) {
      if (!lifecycle.state.mayChange || collected.silent !== true)
        throw exchangeError(collected, 'E_SHUTDOWN');
      ports.log.warn(
        { error: collected.error },
        "the final summary omits the other masters' statistics; results are unaffected. Cause",
      );
      return null;
    }
    return collected.payloads.filter((payload) => isPayloadStatistics(payload));
  }

  /** True if a master whose message the final exchange needs has been silent for the TTL. */
  private isAwaitedMasterLost(): boolean {
    const { peers, ports, options, rank } = this.membership;
    const isLost = (each: number): boolean =>
      peers.get(each).silentForMs(ports.clock.now()) > options.memberTtlMs;
    const awaited = rank === 0 ? peers.ranks : [0];
    if (!awaited.some(isLost)) return false;
    peers.pollWatched();
    return awaited.some(isLost);
  }
}
