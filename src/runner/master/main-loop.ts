/**
 * The main loop of a master whose job is open. Each iteration polls the peers, reads the ledger,
 * keeps the workers busy, publishes the work status, steps quiescence and renews the proof.
 */
import { timeLimitReason } from './deadline.ts';
import type { Membership } from './membership.ts';
import type { Ledger } from '../ledger/ledger.ts';
import type { MasterLifecycle } from './lifecycle.ts';
import type { QuiescenceProof } from '../../coordinator/members/events.ts';
import { hasReadOwnShards, type WorkReport } from '../ledger/rules/shard-owners.ts';
import { HEARTBEAT_MS } from '../../base/records/limits.ts';
import { BUSY_POLL_MS, nextPollMs, type Pace } from '../../coordinator/members/rules/pace.ts';
import type { View } from '../../base/records/record-kinds.ts';
import {
  isLeaving,
  stopOf,
  type StopRequest,
} from '../../coordinator/lifecycle/rules/lifecycle.ts';
import { allLeave } from '../../coordinator/members/rules/view-change.ts';
import { PollBackoff } from '../../coordinator/members/poll-backoff.ts';
import type { RootBell } from '../../coordinator/members/bell.ts';
import { largeViewPollMsOf, paceOf } from '../../coordinator/members/pace.ts';
import { ROOT_SILENT_MS } from '../../coordinator/rpc/index.ts';
import { Quiescence } from '../../coordinator/lifecycle/quiescence.ts';
import type { Renewal } from '../../coordinator/proof/renewal.ts';
import { busyOfAll } from '../scheduler/work-status.ts';
import { prefetchRegisters } from '../../coordinator/members/parallel-reads.ts';
import { elapsedMs } from './final-report.ts';
import type { ViewChange } from '../../coordinator/members/view-change.ts';
import type { ViewMonitor } from '../../coordinator/members/view-monitor.ts';
import type { Work } from '../scheduler/work.ts';
import { WorkPublisher } from './work-publisher.ts';

/** Interval between progress events. */
const PROGRESS_MS = 500;
/** Initial poll interval while a worker is idle or this master waits for a peer. */
const WAITING_POLL_MS = 25;
/** Longest poll interval in a large view while a worker waits for the inputs to be added. */
const IMPORT_POLL_MS = 500;
/** Tolerance for a timer that fires early. */
const EARLY_MS = 10;
/** Root's longest sleep, which bounds how long candidates and bells go unnoticed. */
const LISTING_MS = 1_500;
/**
 * Minimum time between iterations during calls, each of which rewrites a register and wakes the
 * loop.
 */
const CALL_TURN_MS_MIN = 5;
/**
 * Interval between checks of one shard for revoked leases, while unstarted items are held [P-59].
 * Started items need no prompt check, because the ledger refuses their commits.
 */
const REVOCATION_CHECK_MS = 2_000;
const REVOCATION_CHECKS_PER_TTL = 2;
/**
 * How long root waits for the votes of the last ballot. Masters of earlier releases never vote in a
 * stop.
 */
const LAST_BALLOT_MS = 2_000;

export interface LoopContext {
  readonly membership: Membership;
  readonly lifecycle: MasterLifecycle;
  /** Null when there is nothing to renew: one client, or renewal is off. */
  readonly renewal: Renewal | null;
  /** Called on each iteration, after the registers were read. */
  readonly onTurn: () => void;
  /** True while calls are being exchanged. */
  readonly hasCalls: () => boolean;
  /** True if a caller has used mailbox files. */
  readonly hasMailboxes: () => boolean;
  readonly monitor: ViewMonitor;
  readonly bell: RootBell;
  /** Null if membership is fixed [P-183]. */
  readonly change: ViewChange | null;
}

export type LoopEnd =
  | { readonly kind: 'quiescent'; readonly proof: QuiescenceProof }
  /** The job was asked to stop, and no master has work in progress. */
  | { readonly kind: 'drained' }
  | { readonly kind: 'changed'; readonly view: View };

export class MainLoop {
  private readonly context: LoopContext;
  private readonly ledger: Ledger;
  private readonly work: Work;
  private readonly quiescence: Quiescence;
  private catchingUp = false;
  /** True once this master has killed its own commands while the others drain. */
  private hasKilledCommands = false;
  /** When root began the last ballot. See `isLastBallotDue`. */
  private lastBallotAtMs: number | null = null;
  private revocationsCheckedAtMs = 0;
  private polledAtMs = Number.NEGATIVE_INFINITY;
  private progressAtMs = 0;
  private readonly publisher: WorkPublisher;
  private readonly backoff = new PollBackoff();
  /** True if a wake-up, not the timer, started this iteration. */
  private isWoken = true;
  private readonly pace: () => Pace;

  constructor(context: LoopContext) {
    const { membership, lifecycle } = context;
    const { ledger, work } = lifecycle.job.parts;
    this.context = context;
    this.ledger = ledger;
    this.work = work;
    this.publisher = new WorkPublisher({ ...context, work, ledger });
    this.pace = () => paceOf(membership);
    this.quiescence = new Quiescence({
      rank: membership.rank,
      own: membership.own,
      peers: membership.peers,
      random: membership.ports.random,
      positions: () => ledger.owners.knownPositions(),
      hasRead: (rank) => this.hasRead(rank),
      ledger: () => ledger.digest(),
      idle: () => this.isIdle,
      setFrozen: (frozen) => work.setFrozen(frozen),
    });
  }

  /** True if candidates may be admitted: no ballot is open and the job is not stopping [P-191]. */
  get mayJoin(): boolean {
    return !this.quiescence.prepared && stopOf(this.context.lifecycle.state) === null;
  }

  /** Discards an open quiescence ballot when the view ends. */
  release(): void {
    this.quiescence.release();
  }

  private get isIdle(): boolean {
    return this.hasNoWork && this.context.renewal?.inFlight !== true;
  }

  private get hasNoWork(): boolean {
    const { lifecycle } = this.context;
    if (lifecycle.steering.hasPending) return false;
    return lifecycle.job.isReady && this.work.idle && !lifecycle.job.isBusy && !this.catchingUp;
  }

  /**
   * Resolves on quiescence, after a drained stop or when the view changes. Rejects with the first
   * failure.
   */
  async run(): Promise<LoopEnd> {
    const { membership, lifecycle, renewal } = this.context;
    const { control } = membership;
    const { failure } = lifecycle;
    let proof: QuiescenceProof | null = null;
    while (proof === null && (!this.isDrained() || this.isLastBallotDue)) {
      const view = await this.poll();
      if (view !== null) return { kind: 'changed', view };
      lifecycle.steering.poll(this.context.change?.expectsNews === true);
      this.applyStopRequests();
      this.followLedger();
      this.followImports();
      this.work.tick();
      this.publishWork();
      this.compactLedger();
      proof = this.stepQuiescence();
      this.renew();
      this.progress();
      this.context.onTurn();
      if (proof === null) await this.sleep();
      if (failure.error !== null) throw failure.error;
    }
    // The ledger may have advanced during the last sleep, and peers need the final positions.
    this.publishWork();
    await renewal?.settled();
    this.work.imports.end();
    await lifecycle.job.importsDone();
    if (failure.error !== null) throw failure.error;
    this.progress(true);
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
    const mostMs = rank === 0 ? LISTING_MS : this.pace().pollMs;
    const expectedMs = [peers.nextLossMs(now, options.memberTtlMs) + 1, renewal?.dueAtMs ?? 0];
    // Idle mail polls once per heartbeat. This loop wakes just after that, and need not poll again.
    const polledAt = lifecycle.partners?.unnotified.map((register) => register.polledAt) ?? [];
    expectedMs.push(Math.min(...polledAt) + HEARTBEAT_MS + EARLY_MS);
    const untilMs = Math.min(
      now + Math.min(this.pollIntervalMs(now), mostMs),
      ...expectedMs.filter((atMs) => atMs > now),
    );
    await wakeup.idle(untilMs, hasCalls() ? CALL_TURN_MS_MIN : 0);
    this.isWoken = clock.now() < untilMs;
  }

  private async poll(): Promise<View | null> {
    const { membership, monitor, lifecycle } = this.context;
    lifecycle.dispatch({ kind: 'time', nowMs: membership.ports.clock.now() });
    if (lifecycle.failure.error !== null) throw lifecycle.failure.error;
    await this.pollPeers();
    return monitor.check();
  }

  /** True if this master, one of its workers or a caller is waiting for news from the peers. */
  private get isWaitingForPeers(): boolean {
    const { membership, lifecycle, hasCalls, change } = this.context;
    return (
      lifecycle.state.stage !== 'working' ||
      stopOf(lifecycle.state) !== null ||
      this.quiescence.prepared ||
      change?.isPending === true ||
      change?.expectsNews === true ||
      membership.control.calls !== undefined ||
      hasCalls() ||
      this.work.imports.awaitsOthers ||
      this.work.imports.needsNames ||
      this.work.hasFreeWorker ||
      this.work.failures.isNear ||
      this.hasNoWork
    );
  }

  /**
   * The poll interval, which grows while nothing changes [P-188]. Root's upper bound is higher,
   * because it reads every member's register.
   */
  private pollIntervalMs(now: number): number {
    const { membership, hasCalls, renewal } = this.context;
    const { beatMs, pollMs } = this.pace();
    if (membership.control.calls !== undefined || hasCalls()) return HEARTBEAT_MS;
    // Root is about to request a renewal. No worker waits for it, so the base interval suffices.
    if (membership.rank !== 0 && now >= (renewal?.dueAtMs ?? Number.POSITIVE_INFINITY))
      return HEARTBEAT_MS;
    const isAwaited =
      this.isWaitingForPeers || (membership.rank === 0 && this.ledger.owners.hasIdleWorkers);
    // Helpers that find logs changed restart their backoff, but a silent root has no news for them.
    const { isLargeView, root } = membership.peers;
    const isRootSilent = isLargeView && (root?.silentForMs(now) ?? 0) > 2 * beatMs;
    const leastMs = Math.max(
      largeViewPollMsOf(membership),
      isAwaited && !isRootSilent ? WAITING_POLL_MS : BUSY_POLL_MS,
    );
    // News of the first items passes through root, their owner and root again, so backoff adds up.
    const awaitsItems = isLargeView && this.work.imports.awaitsOthers && this.work.hasFreeWorker;
    const mostMs = Math.min(
      membership.rank === 0 ? beatMs : pollMs,
      awaitsItems ? Math.max(leastMs, IMPORT_POLL_MS) : Infinity,
    );
    return nextPollMs(this.backoff.waitedMs(now), { leastMs, mostMs });
  }

  /** Polls only when due, because a busy master is mostly woken by its own commands. */
  private async pollPeers(): Promise<void> {
    const { membership, lifecycle, hasCalls } = this.context;
    const { peers, ports, options } = membership;
    const now = ports.clock.now();
    this.updateBackoff(now);
    // Each call of this master to itself wakes the loop, and is no reason to ask a server.
    const isEarlyPoll =
      this.isWoken &&
      this.isWaitingForPeers &&
      largeViewPollMsOf(membership) === 0 &&
      (ports.readsQuickly?.() !== false || !hasCalls());
    const silentMs = options.memberTtlMs / 4;
    const all = lifecycle.state.stage !== 'working';
    const { partners } = lifecycle;
    if (partners !== null) {
      // The mail polls the same registers, and its frames serve this loop too.
      const sinceMs = isEarlyPoll ? now : now - HEARTBEAT_MS;
      await partners.readDue(sinceMs, (register) => register.poll());
      partners.beatIfDue();
      const rootSilentMs = Math.min(silentMs, ROOT_SILENT_MS);
      peers.pollWithoutRoot(now, { silentMs, all, rootSilentMs });
      return this.updateReports();
    }
    const isDue = now - this.polledAtMs >= this.pollIntervalMs(now) - EARLY_MS;
    if (!isDue && !isEarlyPoll) return;
    this.polledAtMs = now;
    await prefetchRegisters(ports, peers.due(now, silentMs));
    peers.poll(now, { silentMs, all });
    this.updateReports();
    for (const each of this.ledger.owners.all?.calling ?? [])
      if (each !== 0 && peers.ranks.includes(each)) peers.get(each).poll();
  }

  private updateReports(): void {
    const { peers, rank } = this.context.membership;
    const reports: (WorkReport | null)[] = [];
    for (const each of rank === 0 ? peers.ranks : [0])
      reports[each] = peers.frame(each)?.work ?? null;
    this.ledger.updateReports(Array.from(reports, (report) => report ?? null));
  }

  private updateBackoff(now: number): void {
    const { lifecycle, membership, change } = this.context;
    const { owners: homes } = this.ledger;
    const root = membership.peers.root?.frame ?? null;
    const news = JSON.stringify([
      homes.knownPositions(),
      homes.all?.hungry,
      this.work.active,
      this.work.hasFreeWorker,
      lifecycle.state.stage,
      lifecycle.state.stopRequest,
      this.quiescence.prepared,
      root?.lifecycle,
      root?.view,
      this.isWaitingForPeers,
    ]);
    const isAfterSilence = this.backoff.note(now, news, change?.expectsNews === true);
    if (isAfterSilence && (this.isWaitingForPeers || homes.hasIdleWorkers))
      this.context.bell.ring();
  }

  private hasRead(rank: number): boolean {
    const { peers, view } = this.context.membership;
    const { positions = [] } = peers.frame(rank)?.work ?? {};
    const place = { rank, size: view.members.length };
    return hasReadOwnShards(positions, this.ledger.owners.knownPositions(), place);
  }

  /** This master's current quiescence state, as reported to callers. */
  vote(): { idle: boolean; prepared: boolean; positions: number[]; ledger: string } {
    const { ledger } = this;
    return {
      idle: this.isIdle,
      prepared: this.quiescence.prepared,
      positions: ledger.owners.knownPositions(),
      ledger: ledger.digest(),
    };
  }

  /** Compacts only under a valid proof, because retiring a segment cannot be undone. */
  private compactLedger(): void {
    const { lifecycle } = this.context;
    if (lifecycle.job.isReady && lifecycle.state.stage === 'working')
      this.ledger.compact(this.work.imports.isOpen);
  }

  /**
   * True if a stop was requested and no master has work in progress. The proof must be renewed
   * until then, so root exits the loop once all members are idle, and the others exit after root.
   */
  private isDrained(): boolean {
    const { membership, lifecycle, renewal } = this.context;
    const { peers } = membership;
    if (stopOf(lifecycle.state) === null || !this.work.settled || lifecycle.job.isBusy)
      return false;
    if (this.quiescence.prepared || renewal?.inFlight === true) return false;
    if (membership.rank !== 0) {
      const root = peers.frame(0);
      // A root that ends without a stop request ends alone; the others stop in the next view.
      return root?.lifecycle === 'stopping' && root.stop !== null;
    }
    // The totals are exact only after each shard's owner has read all writes to it.
    if (this.ledger.owners.behind(false) !== null) return false;
    return peers.ranks.every((rank) => {
      const frame = peers.frame(rank);
      return frame?.stop !== null && frame?.work?.active === 0 && this.hasRead(rank);
    });
  }

  private stepQuiescence(): QuiescenceProof | null {
    const { membership, lifecycle, renewal, change } = this.context;
    if (lifecycle.state.stage !== 'working' || renewal?.inFlight === true) return null;
    const isAskedInStop =
      membership.rank !== 0 &&
      timeLimitReason(membership.control) !== '' &&
      stopOf(lifecycle.state) !== null &&
      !this.work.imports.wasCutShort;
    const isAwaited = stopOf(lifecycle.state) !== null || change?.isPending === true;
    if (this.isLastBallotDue && this.isDrained())
      this.lastBallotAtMs ??= membership.ports.clock.now();
    else if (isAwaited && !this.quiescence.prepared && !isAskedInStop) return null;
    return this.quiescence.step();
  }

  /**
   * Root only: true if the time limit is stopping a job that has no item left. Root then holds one last
   * ballot, so that the job ends as finished and not as stopped.
   */
  private get isLastBallotDue(): boolean {
    const { membership, lifecycle } = this.context;
    const { job } = lifecycle;
    if (membership.rank !== 0 || this.isLastBallotOverdue) return false;
    if (timeLimitReason(membership.control) === '' || lifecycle.state.stage !== 'working')
      return false;
    if (job.isListing || this.work.imports.wasCutShort || job.parts.explorer !== null) return false;
    const { pending, leased, committing } = this.ledger.counts();
    return pending + leased + committing === 0;
  }

  private get isLastBallotOverdue(): boolean {
    const nowMs = this.context.membership.ports.clock.now();
    return nowMs - (this.lastBallotAtMs ?? nowMs) > LAST_BALLOT_MS;
  }

  private renew(): void {
    const { renewal, membership, lifecycle } = this.context;
    if (renewal === null || lifecycle.state.stage !== 'working') return;
    if (membership.rank !== 0 && this.quiescence.prepared) return;
    renewal.poll(!this.quiescence.prepared);
  }

  private async background(task: () => Promise<void>): Promise<void> {
    try {
      await task();
    } catch (error) {
      this.context.lifecycle.fatal(error);
    }
  }

  /** Applies stop requests from this master's signals and from the peers' registers [P-81]. */
  private applyStopRequests(): void {
    const { lifecycle, membership } = this.context;
    lifecycle.dispatch({ kind: 'stop-requested', stopRequest: this.stopRequest() });
    if (stopOf(lifecycle.state) === null) return;
    if (this.lastBallotAtMs === null || this.isLastBallotOverdue) this.quiescence.cancel();
    // While the job drains, an immediate stop of this master kills only its own commands.
    if (!membership.control.now.aborted || this.hasKilledCommands) return;
    this.hasKilledCommands = true;
    this.work.stopNow();
  }

  private stopRequest(): StopRequest {
    const { membership, change, lifecycle } = this.context;
    const { control, peers, ports } = membership;
    const stops = peers.ranks.map((rank) => peers.get(rank).frame?.stop?.kind);
    if (stops.includes('now')) return 'now';
    const leaves = control.leave?.aborted === true;
    // Leaving stops the job if membership is fixed or all members leave [P-179].
    const isEnd =
      leaves &&
      (change === null ||
        (isLeaving(lifecycle.state) && allLeave(change.members(ports.clock.now()))));
    const isMeantForAll = !leaves || isEnd || control.drain.aborted;
    if (control.now.aborted && isMeantForAll) return 'now';
    const isStopped = stopOf(lifecycle.state) !== null || stops.includes('drain');
    if (isEnd || control.drain.aborted || isStopped) return 'drain';
    if (!leaves) return 'none';
    return control.now.aborted ? 'leave-now' : 'leave';
  }

  /**
   * Reads the transactions that peers have announced: in this master's own shards, or in all shards
   * while it needs every input's name [P-148]. Also checks periodically for revoked leases [P-59].
   */
  private followLedger(): void {
    const { membership, lifecycle } = this.context;
    // A renewal that ends late makes an expired proof valid again, without a change of state.
    this.ledger.wake();
    if (this.catchingUp || !lifecycle.job.isReady) return;
    const { ledger, work } = this;
    const known = ledger.positions();
    const isKnown = (position: number, shard: number): boolean => position === known[shard];
    const unread = ledger.owners.behind(work.imports.needsNames);
    const now = membership.ports.clock.now();
    const rareMs = Math.max(
      REVOCATION_CHECK_MS,
      membership.options.memberTtlMs / REVOCATION_CHECKS_PER_TTL,
    );
    const checkMs = work.queuedCount > 0 ? REVOCATION_CHECK_MS : rareMs;
    const isCheckDue = work.active > 0 && now - this.revocationsCheckedAtMs >= checkMs;
    if (unread === null && !isCheckDue) return;
    if (unread === null) this.revocationsCheckedAtMs = now;
    this.catchingUp = true;
    const read = () =>
      unread === null ? ledger.checkRevocations(checkMs) : ledger.catchUp(unread);
    void this.background(read).finally(() => {
      this.catchingUp = false;
      // A revocation check that found nothing must not wake the loop.
      if (unread !== null || !ledger.positions().every(isKnown)) membership.ports.wakeup.nudge();
    });
  }

  /** Once all shares are added, starts the second listing that finds what they missed [P-155]. */
  private followImports(): void {
    const { lifecycle, membership } = this.context;
    if (membership.rank === 0) lifecycle.job.checkListing();
    if (!this.work.imports.awaitsOthers || !lifecycle.job.hasImported) return;
    if (this.ledger.owners.all?.imported === true) lifecycle.job.rescan();
  }

  private publishWork(): void {
    if (this.context.lifecycle.job.isReady) this.publisher.publish(this.hasNoWork);
  }

  private get isLastToStay(): boolean {
    const { membership, change } = this.context;
    const members = change?.members(membership.ports.clock.now()) ?? [];
    return allLeave(members.filter((_, rank) => rank !== membership.rank));
  }

  private progress(last = false): void {
    const { membership, lifecycle } = this.context;
    const { work, ledger } = this;
    const now = membership.ports.clock.now();
    if (!last && now - this.progressAtMs < PROGRESS_MS) return;
    this.progressAtMs = now;
    const counts = ledger.counts();
    const { admission } = work;
    const active = work.status.busy(work.active);
    const running = membership.rank === 0 ? busyOfAll(active, membership.peers) : null;
    const { explorer } = lifecycle.job.parts;
    const isOpening = !ledger.owners.hasTotals || explorer?.hasFigures === false;
    membership.control.onEvent({
      kind: 'progress',
      items: counts.items,
      // A commit is irreversible, so users see a committing item as done.
      done: counts.done + counts.committing,
      failed: counts.failed,
      ...(counts.earlier === undefined ? {} : { earlier: counts.earlier }),
      ...(counts.setAside === undefined ? {} : { setAside: counts.setAside }),
      ...(isOpening ? { isOpening } : {}),
      ...(membership.own.current.steering?.paused === true ? { isPaused: true } : {}),
      pending: counts.pending,
      leased: counts.leased,
      active,
      ...(running === null ? {} : { running }),
      ...(explorer === null ? {} : { campaign: explorer.campaign }),
      firstOpen: () =>
        lifecycle.job.hasImported && !work.imports.awaitsOthers ? ledger.owners.firstOpen() : 0,
      isLastToStay: () => this.isLastToStay,
      ...(admission && { areAllTooLarge: () => admission.areAllTooLarge() }),
    });
  }
}
