/**
 * The main loop of a master whose job is open. Each iteration polls the peers' registers (their
 * state files), applies stop requests, advances the work and renews the lock proof. It also
 * advances the ballot, in which the masters vote on whether all work is finished (quiescence).
 *
 * In a view with many members (a large view), the masters poll less often, to limit the load on the
 * file server.
 */
import { elapsedMs } from './outcome.ts';
import type { MasterLifecycle } from './lifecycle.ts';
import type { QuiescenceProof } from '../members/events.ts';
import { HEARTBEAT_MS } from '../../base/records/timing.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { isLeaving, jobStopOf, type StopRequest } from './rules/lifecycle.ts';
import { allLeave } from '../members/rules/view-change.ts';
import { PollBackoff, largeViewPollMsOf, memberIntervalsOf } from '../members/intervals.ts';
import { wakeRoot, wakeupPath } from '../members/wakeup-file.ts';
import { ROOT_SILENT_MS } from '../rpc/index.ts';
import { WakeupFilter } from './wakeup-filter.ts';
import { Quiescence } from './quiescence.ts';
import { prefetchRegisters } from '../members/parallel-reads.ts';
import type { ViewMonitor } from '../members/view-monitor.ts';
import type { MemberContext } from './context.ts';
import type { ViewWork, ViewParts } from './work.ts';
import { pollIntervalFor } from './rules/polling.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

/** Tolerance for a timer that fires early. */
const TIMER_TOLERANCE_MS = 10;
/**
 * Root's longest sleep. It bounds how long root takes to notice join requests, and the wake-up
 * files with which members ask for its attention.
 */
const ROOT_SLEEP_MS_MAX = 1_500;
/**
 * The minimum time between wake-ups while calls are in progress. Every call rewrites a register,
 * which could otherwise wake the loop continuously.
 */
const CALL_WAKEUP_GAP_MS_MIN = 5;
/**
 * For this long after an iteration, a wake-up caused only by RPC traffic does not start another
 * iteration.
 */
const RPC_ONLY_MS = 100;
/**
 * When a job runs out of items while its time limit is stopping it, root holds one last ballot (see
 * `isLastBallotDue`). This is how long root waits for the votes. A limit is needed because a
 * stalled master must not delay the stop.
 */
const LAST_BALLOT_MS = 2_000;

interface LoopContext extends ViewParts {
  readonly work: ViewWork;
  readonly membership: MemberContext;
  readonly lifecycle: MasterLifecycle;
  readonly pollCalls: () => void;
  /** True while calls are being exchanged. */
  readonly hasCalls: () => boolean;
  readonly monitor: ViewMonitor;
}

export type LoopOutcome =
  | { readonly kind: 'quiescent'; readonly proof: QuiescenceProof }
  /** The job was asked to stop, and no master has work in progress. */
  | { readonly kind: 'drained' }
  | { readonly kind: 'changed'; readonly view: View };

export class MainLoop {
  private readonly context: LoopContext;
  private readonly work: ViewWork;
  private readonly quiescence: Quiescence;
  /** True once this master has killed its own commands while the others drain. */
  private hasKilledCommands = false;
  /** When root began the last ballot. See `isLastBallotDue`. */
  private lastBallotAtMs: number | null = null;
  private polledAtMs = Number.NEGATIVE_INFINITY;
  private readonly backoff = new PollBackoff();
  /** True if a wake-up, not the timer, started this iteration. */
  private isWoken = true;
  /**
   * Determines whether anything other than RPC traffic has changed since this iteration read the
   * registers. Null for a master that does not use calls.
   */
  private wakeupFilter: WakeupFilter | null = null;
  /** Settles once this member's latest wake-up file has been created. */
  private wakeupFileCreation: Promise<void> | null = null;

  constructor(context: LoopContext) {
    const { membership, work } = context;
    this.context = context;
    this.work = work;
    this.quiescence = new Quiescence({ ...membership, ...work.ballot, idle: () => this.isIdle });
  }

  /** True if joiners may be admitted: no ballot is open and the job is not stopping [P-191]. */
  get mayJoin(): boolean {
    return !this.quiescence.isInBallot && jobStopOf(this.context.lifecycle.state) === null;
  }

  /** Discards an open quiescence ballot when the view ends. */
  release(): void {
    this.quiescence.release();
  }

  private get isIdle(): boolean {
    return this.work.ballot.idle() && this.context.renewal?.inFlight !== true;
  }

  /**
   * Resolves on quiescence, after a drained stop or when the view changes. Rejects with the first
   * failure.
   */
  async run(): Promise<LoopOutcome> {
    const { membership, lifecycle, renewal } = this.context;
    const { control } = membership;
    const { failure } = lifecycle;
    let proof: QuiescenceProof | null = null;
    while (proof === null && (!this.isDrained() || this.isLastBallotDue)) {
      const view = await this.poll();
      if (view !== null) return { kind: 'changed', view };
      this.work.readRequests();
      this.applyStopRequests();
      this.work.step();
      proof = this.stepQuiescence();
      this.renew();
      this.context.pollCalls();
      this.work.afterStep();
      if (proof === null) await this.sleep();
      if (failure.error !== null) throw failure.error;
    }
    await Promise.all([this.work.endLoop(), renewal?.settled()]);
    if (failure.error !== null) throw failure.error;
    if (proof === null) return { kind: 'drained' };
    control.onEvent({ kind: 'quiescent', elapsedMs: elapsedMs(membership) });
    return { kind: 'quiescent', proof };
  }

  /** Sleeps until the next poll, member timeout, renewal or wake-up. */
  private async sleep(): Promise<void> {
    const { membership, lifecycle, hasCalls, renewal } = this.context;
    const { clock, wakeup } = membership.ports;
    const now = clock.now();
    this.updateBackoff(now);
    const { peers, options, rank } = membership;
    const mostMs = rank === 0 ? ROOT_SLEEP_MS_MAX : memberIntervalsOf(membership).pollMs;
    const wakeTimesMs = [peers.nextLossMs(now, options.memberTtlMs) + 1, renewal?.dueAtMs ?? 0];
    // When idle, the RPC layer polls once per heartbeat. Wake just after that poll, so that this
    // loop can reuse its result.
    const polledAt = lifecycle.partners?.unnotified.map((register) => register.polledAt) ?? [];
    wakeTimesMs.push(Math.min(...polledAt) + HEARTBEAT_MS + TIMER_TOLERANCE_MS);
    const untilMs = Math.min(
      now + Math.min(this.pollIntervalMs(now), mostMs),
      ...wakeTimesMs.filter((atMs) => atMs > now),
    );
    const rpcOnlyUntilMs = Math.min(untilMs, now + RPC_ONLY_MS);
    for (;;) {
      await wakeup.idle(untilMs, hasCalls() ? CALL_WAKEUP_GAP_MS_MIN : 0);
      const isDue = clock.now() >= rpcOnlyUntilMs || lifecycle.failure.error !== null;
      if (isDue || !hasCalls() || this.wakeupFilter?.findsOnlyRpcTraffic() !== true) break;
      this.context.pollCalls();
    }
    this.isWoken = clock.now() < untilMs;
  }

  private async poll(): Promise<View | null> {
    const { membership, monitor, lifecycle } = this.context;
    lifecycle.dispatch({ kind: 'time', nowMs: membership.ports.clock.now() });
    lifecycle.checkOutage();
    if (lifecycle.failure.error !== null) throw lifecycle.failure.error;
    await this.pollPeers();
    return monitor.check();
  }

  /**
   * True if this master, one of its workers or a caller is waiting for an update from the peers.
   */
  private get isWaitingForPeers(): boolean {
    const { membership, lifecycle, hasCalls, change } = this.context;
    return (
      lifecycle.state.stage !== 'working' ||
      jobStopOf(lifecycle.state) !== null ||
      this.quiescence.isInBallot ||
      change?.isPending === true ||
      change?.expectsNews === true ||
      membership.control.calls !== undefined ||
      hasCalls() ||
      this.work.polling.isWaiting ||
      this.work.ballot.idle()
    );
  }

  private pollIntervalMs(now: number): number {
    const { membership, hasCalls, renewal } = this.context;
    if (membership.control.calls !== undefined || hasCalls()) return HEARTBEAT_MS;
    const { isLargeView, root } = membership.peers;
    return pollIntervalFor(memberIntervalsOf(membership), {
      isRoot: membership.rank === 0,
      isRenewalDue: now >= (renewal?.dueAtMs ?? Infinity),
      isWaitingForPeers: this.isWaitingForPeers,
      hasIdleWorkers: this.hasIdleWorkers,
      waitedMs: this.backoff.waitedMs(now),
      floorMs: largeViewPollMsOf(membership),
      largeView: isLargeView
        ? { rootSilentMs: root?.silentForMs(now) ?? 0, awaitsItems: this.work.polling.awaitsItems }
        : null,
    });
  }

  /**
   * Reads the peers' registers if a poll is due. Not every iteration needs one, because a busy
   * master is mostly woken by its own commands rather than by its peers.
   */
  private async pollPeers(): Promise<void> {
    const { membership, lifecycle, hasCalls } = this.context;
    const { peers, ports, options } = membership;
    const now = ports.clock.now();
    this.updateBackoff(now);
    // A master that is woken while waiting for its peers polls ahead of schedule. The exception is
    // when reads are slow and RPCs are in progress. The calls that a master makes to itself also
    // wake the loop, so each of them would cause extra reads from the file server.
    const isEarlyPoll =
      this.isWoken &&
      this.isWaitingForPeers &&
      largeViewPollMsOf(membership) === 0 &&
      (ports.readsQuickly?.() !== false || !hasCalls());
    const silentMs = options.memberTtlMs / 4;
    const all = lifecycle.state.stage !== 'working';
    const { partners } = lifecycle;
    if (partners !== null) {
      // The RPC layer polls the same registers, so skip those that it has read recently.
      const sinceMs = isEarlyPoll ? now : now - HEARTBEAT_MS;
      await partners.readDue(sinceMs, (register) => register.poll());
      this.wakeupFilter = new WakeupFilter(partners, ports.wakeup);
      partners.beatIfDue();
      const rootSilentMs = Math.min(silentMs, ROOT_SILENT_MS);
      peers.pollWithoutRoot(now, { silentMs, all, rootSilentMs });
      return this.work.onRegistersRead();
    }
    const isDue = now - this.polledAtMs >= this.pollIntervalMs(now) - TIMER_TOLERANCE_MS;
    if (!isDue && !isEarlyPoll) return;
    this.polledAtMs = now;
    await prefetchRegisters(ports, peers.due(now, silentMs));
    peers.poll(now, { silentMs, all });
    this.work.onRegistersRead();
    // Also read the registers of the members that, according to root, are making calls.
    for (const each of this.work.polling.all?.calling ?? [])
      if (each !== 0 && peers.ranks.includes(each)) peers.get(each).poll();
  }

  /** True if any member has an idle worker. `hungry` is the number of them in the whole view. */
  private get hasIdleWorkers(): boolean {
    return (this.work.polling.all?.hungry ?? 0) > 0;
  }

  /**
   * Resets the polling backoff if anything of interest has changed. After a long quiet period, root
   * polls slowly too, so a member that now needs its attention also creates a wake-up file.
   */
  private updateBackoff(now: number): void {
    const { lifecycle, membership, change } = this.context;
    const root = membership.peers.root?.frame ?? null;
    const observedState = JSON.stringify([
      this.work.polling.key(),
      lifecycle.state.stage,
      lifecycle.state.stopRequest,
      this.quiescence.isInBallot,
      root?.lifecycle,
      root?.view,
      this.isWaitingForPeers,
    ]);
    const isAfterSilence = this.backoff.recordPoll(
      now,
      observedState,
      change?.expectsNews === true,
    );
    const { rank, ports, view, incarnation } = membership;
    if (rank !== 0 && isAfterSilence && (this.isWaitingForPeers || this.hasIdleWorkers))
      this.wakeupFileCreation = wakeRoot(ports.directory, view.run, incarnation).catch(
        ignoreFailure,
      );
  }

  /** Removes this member's wake-up file, because root may have exited without removing it. */
  async removeWakeupFile(): Promise<void> {
    if (this.wakeupFileCreation === null) return;
    await this.wakeupFileCreation;
    const { ports, view, incarnation } = this.context.membership;
    await ports.directory.remove(wakeupPath(view.run, incarnation));
  }

  /**
   * This master's quiescence state, for RPC callers. `prepared` is true while a ballot is open.
   * `positions` holds the highest known transaction number in each shard, and `ledger` is their
   * digest.
   */
  vote(): { idle: boolean; prepared: boolean; positions: number[]; ledger: string } {
    return {
      idle: this.isIdle,
      prepared: this.quiescence.isInBallot,
      positions: [...this.work.ballot.positions()],
      ledger: this.work.ballot.ledger(),
    };
  }

  /**
   * True if a stop was requested and no master has work in progress. The proof must be renewed
   * until then, so root exits the loop once all members are idle, and the others exit after root.
   */
  private isDrained(): boolean {
    const { membership, lifecycle, renewal } = this.context;
    const { peers } = membership;
    if (jobStopOf(lifecycle.state) === null || !this.work.isDrained) return false;
    if (this.quiescence.isInBallot || renewal?.inFlight === true) return false;
    if (membership.rank !== 0) {
      const root = peers.frame(0);
      // Follow root only if it is exiting because the whole job was asked to stop. If root exits
      // for another reason, this member stays in the loop and completes the stop in the next view.
      return root?.lifecycle === 'stopping' && root.stop !== null;
    }
    return peers.ranks.every((rank) => {
      const frame = peers.frame(rank);
      return frame?.stop !== null && frame?.work?.active === 0 && this.work.ballot.hasRead(rank);
    });
  }

  /**
   * Advances the ballot, and returns the agreement once it is reached. No new ballot begins while
   * the job is stopping or a view change is pending, except for the last ballot (see
   * `isLastBallotDue`).
   */
  private stepQuiescence(): QuiescenceProof | null {
    const { membership, lifecycle, renewal, change } = this.context;
    if (lifecycle.state.stage !== 'working' || renewal?.inFlight === true) return null;
    const mayVoteWhileStopping =
      membership.rank !== 0 && jobStopOf(lifecycle.state) !== null && this.work.mayEndInStop;
    const isStopOrChangePending = jobStopOf(lifecycle.state) !== null || change?.isPending === true;
    if (this.isLastBallotDue && this.isDrained())
      this.lastBallotAtMs ??= membership.ports.clock.now();
    else if (isStopOrChangePending && !this.quiescence.isInBallot && !mayVoteWhileStopping)
      return null;
    return this.quiescence.step();
  }

  /**
   * Root only: true if the time limit is stopping a job that has no item left. Root then holds one
   * last ballot, so that the job ends as finished and not as stopped.
   */
  private get isLastBallotDue(): boolean {
    const { membership, lifecycle } = this.context;
    if (membership.rank !== 0 || this.isLastBallotOverdue) return false;
    return lifecycle.state.stage === 'working' && this.work.mayEndInStop;
  }

  private get isLastBallotOverdue(): boolean {
    const nowMs = this.context.membership.ports.clock.now();
    return nowMs - (this.lastBallotAtMs ?? nowMs) > LAST_BALLOT_MS;
  }

  /** Advances the renewal of the lock proof. No new renewal starts while a ballot is open. */
  private renew(): void {
    const { renewal, membership, lifecycle } = this.context;
    if (renewal === null || lifecycle.state.stage !== 'working') return;
    if (membership.rank !== 0 && this.quiescence.isInBallot) return;
    renewal.poll(!this.quiescence.isInBallot);
  }

  /** Applies stop requests from this master's signals and from the peers' registers [P-81]. */
  private applyStopRequests(): void {
    const { lifecycle, membership } = this.context;
    lifecycle.dispatch({ kind: 'stop-requested', stopRequest: this.stopRequest() });
    if (jobStopOf(lifecycle.state) === null) return;
    if (this.lastBallotAtMs === null || this.isLastBallotOverdue) this.quiescence.cancel();
    // While the job drains, an immediate stop of this master kills only its own commands.
    if (!membership.control.now.aborted || this.hasKilledCommands) return;
    this.hasKilledCommands = true;
    lifecycle.work.apply({ kind: 'kill' });
  }

  /**
   * The strongest stop request that applies to this master. `drain` and `now` stop the whole job,
   * whereas `leave` and `leave-now` stop only this master. `now` and `leave-now` also kill the
   * running commands.
   */
  private stopRequest(): StopRequest {
    const { membership, change, lifecycle } = this.context;
    const { control, peers, ports } = membership;
    const stops = peers.ranks.map((rank) => peers.get(rank).frame?.stop?.kind);
    if (stops.includes('now')) return 'now';
    const isAskedToLeave = control.leave?.aborted === true;
    // A request to leave stops the whole job if membership is fixed or all members are leaving
    // [P-179].
    const doesLeaveEndJob =
      isAskedToLeave &&
      (change === null ||
        (isLeaving(lifecycle.state) && allLeave(change.members(ports.clock.now()))));
    const isMeantForAll = !isAskedToLeave || doesLeaveEndJob || control.drain.aborted;
    if (control.now.aborted && isMeantForAll) return 'now';
    const isStopped = jobStopOf(lifecycle.state) !== null || stops.includes('drain');
    if (doesLeaveEndJob || control.drain.aborted || isStopped) return 'drain';
    if (!isAskedToLeave) return 'none';
    return control.now.aborted ? 'leave-now' : 'leave';
  }
}
