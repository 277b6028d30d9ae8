/**
 * The work loop of one master: claims leases, passes each to attempt-start.ts, and each result to
 * attempt-outcome.ts. runner/commit/commit.ts lists the steps after that, and what a crash after each
 * leaves. What differs between kinds of jobs is in workload.ts, and between pools in slots.ts.
 *
 * Five parts decide how much the loop claims and starts. Each `tick` asks all of them.
 *
 *   part      while                                   the loop                      until
 *   gate      a hold is placed, or the master drains  claims and starts nothing     the hold is lifted
 *   prefetch  commands are quick                      claims leases ahead           they are slow, or others idle
 *   backlog   too many outcomes are not stored yet    starts nothing                they are stored
 *   backoff   only this host's commands fail at once  claims one item now and then  one succeeds, or all fail
 *   failures  open retries may reach --max-failures   claims only retries           one succeeds, or they fail
 */
import { CommitPath } from '../commit/commit.ts';
import { invariant } from '../../base/errors/assert.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import type { CommandResult } from '../../base/ports/workers.ts';
import { failureOf, noCounters, type WorkCounters } from './attempt.ts';
import { admittedNeeds, limitsOf } from './attempt-limits.ts';
import { Backlog } from './backlog.ts';
import { FairShare } from './fair-share.ts';
import { Admission } from './admission.ts';
import { Interruptions } from './interruptions.ts';
import { LeaseQueue } from './lease-queue.ts';
import { pipeNotice } from './pipe-notice.ts';
import { Prefetch } from './prefetch.ts';
import { AttemptOutcome } from './attempt-outcome.ts';
import { InputImport } from './input-import.ts';
import type { Lease } from '../ledger/ledger.ts';
import type { ClaimFilter } from '../ledger/claims.ts';
import { FailureBackoff } from './failure-backoff.ts';
import { WorkStatus } from './work-status.ts';
import { TooManyFailures } from './too-many-failures.ts';
import { PendingContents, contentTimeoutMs } from './pending-contents.ts';
import type { WorkContext } from './context.ts';
import { Slots } from './slots.ts';
import type { Running, WorkLoop } from './workload.ts';
import {
  CLOSED_GATE,
  isClaiming,
  isDraining,
  mayClaim,
  mayStart,
  mayTakeWork,
  mayWrite,
  stepGate,
  type Gate,
  type GateEvent,
  type Hold,
} from './rules/gate.ts';
import { merged } from '../../base/errors/merged.ts';
import { handledElsewhere } from '../../base/errors/expected-failures.ts';
import { AttemptStart } from './attempt-start.ts';

/**
 * The batching delay while all workers are busy, so that commands that end together share a
 * transaction.
 */
const BATCH_DELAY_MS = 80;

/** So many results are worth a sync and a transaction of their own while the last commands run. */
const EARLY_FLUSH_MIN = 64;

const leaseKey = ({ item, token }: Pick<Lease, 'item' | 'token'>): string => `${item} ${token}`;

export class Work {
  readonly counters: WorkCounters = noCounters();
  private readonly context: WorkContext;
  private readonly loop: WorkLoop = {
    gate: () => this.gate,
    track: (task) => this.track(task),
    endAttempt: (running, result, judged) => this.endAttempt(running, result, judged),
  };
  private readonly warnOfPipe: ReturnType<typeof pipeNotice>;
  readonly slots: Slots;
  private readonly running = new Map<string, Running>();
  private readonly queue: LeaseQueue;
  readonly imports: InputImport;
  private readonly contents: PendingContents;
  private readonly outcome: AttemptOutcome;
  readonly commit: CommitPath;
  private readonly prefetch: Prefetch;
  private readonly backlog: Backlog;
  readonly fairShare: FairShare;
  readonly status: WorkStatus;
  /** Null unless items have their own needs for resources. */
  readonly admission: Admission | null;
  private readonly interruptions: Interruptions;
  private readonly start: AttemptStart;
  private gate: Gate = CLOSED_GATE;
  /** The number of leases between the queue and their command. */
  private starting = 0;
  /** Starts, commits and releases that are in progress. */
  private readonly tasks = new Set<Promise<void>>();
  private isAdvanceDue = false;
  private hasWarnedOfHold = false;
  private awaitsDemand: boolean;
  private readonly backoff = new FailureBackoff();
  /** Also checked after a stop, so that all masters report the cause that one of them detected. */
  readonly failures: TooManyFailures;

  constructor(context: WorkContext) {
    this.context = context;
    this.awaitsDemand = context.startWorkers !== undefined;
    const { counters } = this;
    const isFrozen = (): boolean => this.isHeldBy('ballot');
    this.imports = new InputImport({ ...context, counters, isFrozen });
    this.contents = new PendingContents(context, contentTimeoutMs(context.options.memberTtlMs));
    this.failures = new TooManyFailures(context.ledger, context.clock, context.options.maxFailures);
    this.queue = new LeaseQueue(context);
    this.commit = new CommitPath({
      ...context,
      adopt: (item, files) => this.outcome.adopt(item, files),
    });
    this.status = new WorkStatus(context);
    const needs = admittedNeeds(context.options);
    this.admission = needs === null ? null : new Admission(context, needs);
    context.ledger.claims.limits = this.admission;
    this.warnOfPipe = pipeNotice(context.warn);
    this.interruptions = new Interruptions(context);
    const masters = (): number => context.ledger.owners.masters;
    // With needs, a free worker may lack the resources for an item that was chosen earlier.
    const mayTakeAhead = this.admission === null && !context.workload.claimsPerResult;
    // `--clean` deletes the old output before the assignment, and one that waits may never start.
    const startsAtOnce = context.options.clean === true;
    this.slots = new Slots({ pool: context.pool, mayTakeAhead, startsAtOnce, masters });
    context.ledger.claims.wants = this.slots.wants;
    this.prefetch = new Prefetch({
      clock: context.clock,
      workers: context.pool.size,
      asksServer: context.asksServer ?? (() => false),
      isRerun: context.options.rerun !== undefined,
      masters,
      pending: () => context.ledger.counts().pending,
    });
    this.backlog = new Backlog({
      hasValidProof: context.hasValidProof,
      limitsFailures: context.options.maxFailures !== undefined,
    });
    this.fairShare = new FairShare({
      clock: context.clock,
      workers: context.pool.size,
      // Workers that ask for their items may never take the share of another master.
      masters: () => (this.slots.areOnRequest ? 1 : masters()),
      open: () => context.ledger.owners.openCount(),
      commandMs: () => this.prefetch.commandMs,
    });
    this.outcome = new AttemptOutcome(context, {
      counters,
      commit: this.commit,
      status: this.status,
      needsOut: context.workload.stagesOut,
      interruptions: this.interruptions,
      isDraining: () => this.draining,
    });
    const { admission, backlog, contents, outcome, queue, slots } = this;
    this.start = new AttemptStart(context, {
      admission,
      backlog,
      contents,
      outcome,
      queue,
      slots,
      gate: () => this.gate,
      tick: () => this.tick(),
      isRunning: (lease) => this.running.has(leaseKey(lease)),
      assign: (running) => this.assign(running),
    });
  }

  private step(event: GateEvent): void {
    this.gate = stepGate(this.gate, event);
  }

  private get draining(): boolean {
    return isDraining(this.gate);
  }

  private get claiming(): boolean {
    return isClaiming(this.gate);
  }

  isHeldBy(hold: Hold): boolean {
    return this.gate.holds.has(hold);
  }

  /** Places or lifts one of the holds of rules/gate.ts. */
  setHold(hold: Hold, isPlaced: boolean): void {
    if (isPlaced === this.isHeldBy(hold)) return;
    this.step({ kind: isPlaced ? 'hold' : 'lift', hold });
    this.tick();
  }

  /**
   * The number of items that this master holds: queued, running, being committed or awaiting a
   * sync.
   */
  get active(): number {
    return this.inProgressCount + this.commit.unfinished;
  }

  private get inProgressCount(): number {
    return this.queue.length + this.running.size + this.tasks.size;
  }

  /** True if this master has no work, and no item is open in the shards that it owns. */
  get idle(): boolean {
    if (this.isHeldBy('view') || this.isHeldBy('requests') || !this.settled) return false;
    const { ledger, workload } = this.context;
    return !this.slots.expectsInputs && ledger.isIdle && workload.isIdle && ledger.owners.isQuiet;
  }

  /** True if no operation of this master is in progress. A drain waits for this. */
  get settled(): boolean {
    return this.active === 0 && !this.imports.isOpen && !this.claiming;
  }

  /**
   * The items of the leases held here that the ledger, as read so far, has granted again without a
   * revocation.
   */
  lostLeases(): string[] {
    const held = [...this.queue.leases, ...[...this.running.values()].map(({ lease }) => lease)];
    return held
      .filter((lease) => !this.context.ledger.wasRevoked(lease))
      .filter(({ item, token }) => this.context.ledger.item(item)?.grants !== token)
      .map(({ item }) => item);
  }

  /**
   * True if no worker waits for the ledger, because each has a command or finds one in the queue.
   */
  private get isBusy(): boolean {
    return !this.draining && (this.queue.length > 0 || this.areAllWorkersBusy);
  }

  /**
   * True if a ledger request should wait for others. In a workload with one claim for each result, the
   * claim waits for that result, so that both share a transaction.
   */
  private get mayDelayRequests(): boolean {
    const isResultDue = this.context.workload.claimsPerResult && this.claiming;
    return (this.isBusy || isResultDue) && !this.backlog.isQueuing;
  }

  /**
   * How long a ledger request may wait for others to share its transaction. Longer while more
   * results are due.
   */
  get batchDelayMs(): number {
    if (!this.mayDelayRequests) return 0;
    return this.hasSteadyQueue ? this.prefetch.batchMs : BATCH_DELAY_MS;
  }

  private get hasSteadyQueue(): boolean {
    return !this.draining && this.queue.length > 0 && !this.context.ledger.owners.hasIdleWorkers;
  }

  private get areAllWorkersBusy(): boolean {
    return this.running.size >= this.context.pool.size;
  }

  get hasFreeWorker(): boolean {
    return !this.draining && this.slots.freeCount > 0;
  }

  /** The number of workers that have no lease while no item can be claimed. */
  get idleWorkerCount(): number {
    const isBusy = !mayTakeWork(this.gate) || this.claiming;
    if (isBusy || this.slots.freeCount === 0 || this.context.ledger.claims.has('any')) return 0;
    return Math.min(this.slots.freeCount, this.context.pool.size);
  }

  /** The number of leases in the queue, which no worker has taken yet. */
  get queuedCount(): number {
    return this.queue.length;
  }

  /**
   * Releases the last `count` queued leases and pauses prefetching, because another master has idle
   * workers.
   */
  async releaseQueued(count: number): Promise<void> {
    if (!mayTakeWork(this.gate)) return;
    this.prefetch.pause();
    await this.queue.releaseLast(count);
  }

  setFrozen(frozen: boolean): void {
    invariant(!frozen || this.settled, 'a master freezes only when it has nothing in progress');
    this.step({ kind: frozen ? 'hold' : 'lift', hold: 'ballot' });
    if (frozen) void this.context.ledger.freeze();
    else this.context.ledger.thaw();
  }

  /** True while a worker has an assignment behind its command, which it may start by itself. */
  get hasAssignmentsAhead(): boolean {
    const workers = new Set([...this.running.values()].map(({ worker }) => worker));
    return this.running.size > workers.size;
  }

  /**
   * Runs a user's change of the ledger as work in progress, so that the job does not end meanwhile.
   * Returns null while this master may write no transaction.
   */
  perform<T>(change: (outcome: AttemptOutcome) => Promise<T>): Promise<T> | null {
    if (!mayWrite(this.gate)) return null;
    const changing = change(this.outcome);
    this.track(changing.then(() => this.context.nudge()));
    return changing;
  }

  /**
   * Runs `task` as work in progress, which a drain and the end of the job wait for. Returns null
   * unless the gate `allows` it.
   */
  runIf<T>(allows: (gate: Gate) => boolean, task: () => Promise<T>): Promise<T> | null {
    if (!allows(this.gate)) return null;
    const running = task();
    this.track(running.then(() => undefined));
    return running;
  }

  /** Finishes the publications that a dropped master had committed in the ledger. */
  async replayCommitting(): Promise<void> {
    const timeoutMs = contentTimeoutMs(this.context.options.memberTtlMs);
    await this.commit.replay(timeoutMs);
  }

  workerReady(worker: number): void {
    this.slots.noteReady(worker);
    this.advance();
  }

  /**
   * Wakes the main loop only if it may have to act, which it need not for each item while leases
   * are queued.
   */
  private advance(): void {
    this.tick();
    const isRoutine = this.queue.length > 0 || this.isSteadyWithoutQueue;
    if (!isRoutine || this.failures.isNear) this.context.nudge();
  }

  /** Results arrive and tasks end in batches, and one `advance` serves a whole batch. */
  private advanceSoon(): void {
    if (this.isAdvanceDue) return;
    this.isAdvanceDue = true;
    Promise.resolve()
      .then(() => {
        this.isAdvanceDue = false;
        this.advance();
      })
      .catch((error: unknown) => this.context.fatal(error));
  }

  /** With one claim for each result: each worker has a command or is about to get one. */
  private get isSteadyWithoutQueue(): boolean {
    const { workload, ledger } = this.context;
    if (!workload.claimsPerResult || this.draining || ledger.owners.hasIdleWorkers) return false;
    return this.claiming || this.running.size + this.starting >= this.context.pool.size;
  }

  /** Assigns queued leases to free slots, and claims more before the workers run out. */
  tick(): void {
    if (this.isHeldBy('view')) return;
    if (this.awaitsDemand) this.startWorkersIfNeeded();
    this.flushResults();
    this.context.workload.tick(this.loop);
    if (this.isHeldBy('user') && this.queue.length > 0) this.track(this.queue.releaseAll());
    if (!this.draining && this.failures.check() !== null) this.context.stop();
    const limit = this.draining ? 0 : this.claimLimit();
    if (this.slots.freeCount > 0) this.interruptions.noteReady();
    this.admission?.observe();
    const startsMore = mayStart(this.gate) && !this.backlog.blocksStarts;
    const holdsNewItems = startsMore && limit === Infinity && this.failures.holdsNewItems;
    if (holdsNewItems) this.holdNewItems();
    if (startsMore) this.fillSlots();
    if (!this.mayDelayRequests) this.context.ledger.batch.flush();
    this.releaseSurplus();
    if (startsMore && mayClaim(this.gate, this.inProgressCount))
      this.claimMore(limit, holdsNewItems);
  }

  private holdNewItems(): void {
    const { queue, context } = this;
    const count = queue.length - queue.retryCount;
    if (count > 0) this.track(queue.releaseLast(count));
    const { pending, delayed = 0 } = context.ledger.counts();
    if (this.hasWarnedOfHold || delayed === 0 || delayed === pending) return;
    this.hasWarnedOfHold = true;
    context.warn?.(
      '--max-failures may stop the job after these consecutive failures: new items wait until the retries finish',
    );
  }

  /**
   * Starts the workers once the job has an open item. An item that another master has leased counts too,
   * because that master may release it for idle workers.
   */
  private startWorkersIfNeeded(): void {
    if (this.draining || this.context.ledger.owners.openCount() === 0) return;
    this.awaitsDemand = false;
    this.context.startWorkers?.();
  }

  private fillSlots(): void {
    while (this.slots.freeCount > 0) {
      const lease = this.queue.take();
      if (lease === undefined) return;
      this.prefetch.noteDequeued();
      if (this.context.ledger.wasRevoked(lease)) continue;
      const worker = this.slots.take();
      this.starting += 1;
      this.track(this.start.startIfAdmitted(worker, lease).finally(() => (this.starting -= 1)));
    }
  }

  /** Releases queued leases that other masters would start sooner [P-135]. */
  private releaseSurplus(): void {
    const { prefetch, queue } = this;
    const { ledger } = this.context;
    // A program may withdraw its request while the lease is claimed, and never ask again.
    const isUnrequested = this.slots.areOnRequest && this.slots.freeCount === 0;
    if (queue.length === 0 || !(this.areAllWorkersBusy || isUnrequested)) return;
    if (prefetch.isStuck) {
      prefetch.reset();
      this.track(this.queue.releaseAll());
    } else if (queue.length > prefetch.nearCount && ledger.owners.hasIdleWorkers) {
      // Workers that are idle although items are pending would not take these either.
      if (ledger.counts().pending === 0)
        this.track(this.releaseQueued(queue.length - prefetch.nearCount));
    }
  }

  private claimMore(limit: number, holdsNewItems: boolean): void {
    if (this.admission?.isFull === true || this.contents.isFull) return;
    if (this.context.workload.holdsClaims) return;
    const ahead = this.slots.takesLeasesAhead ? this.prefetch.leaseCount() : 0;
    const free = this.slots.claimableCount(this.starting);
    if (limit === Infinity && this.failures.retriesFirst) {
      // A retry does not wait for the leases that were claimed ahead.
      const room = free + Math.min(ahead, this.context.pool.size) - this.queue.retryCount;
      if (room > 0 && this.context.ledger.claims.has('retry'))
        return this.beginClaim(room, 'retry');
    }
    if (holdsNewItems) return;
    const wanted = Math.min(limit, free + ahead - this.queue.length);
    // Busy workers let the queue drain to half, so that each claim takes many leases.
    if (wanted <= 0 || (this.isBusy && wanted < ahead / 2)) return;
    const filter = this.claimFilter(limit);
    if (filter === null) {
      if (limit === 1) this.backoff.pause(this.context.clock.now());
      return this.fairShare.reset();
    }
    const held = this.queue.length + this.starting + this.running.size;
    const count = filter === 'any' ? this.fairShare.allow(wanted, held) : wanted;
    if (count === 0) return;
    if (filter === 'trial') this.backoff.pause(this.context.clock.now());
    this.beginClaim(count, filter);
  }

  private beginClaim(count: number, filter: ClaimFilter): void {
    this.step({ kind: 'claim-began', leases: filter === 'alone' ? 'alone' : 'shared' });
    this.claim(filter === 'alone' ? 1 : count, filter).then(
      () => {
        this.step({ kind: 'claim-ended' });
        this.tick();
        if (!this.isSteadyWithoutQueue) this.context.nudge();
      },
      (error: unknown) => {
        this.step({ kind: 'claim-ended' });
        this.context.fatal(error);
      },
    );
  }

  /** Syncs the published results when that is due, or when no item is left to claim. */
  private flushResults(): void {
    const { commit, context } = this;
    const isOnlyFlushLeft = commit.unfinished > 0 && this.inProgressCount === 0 && !this.claiming;
    const hasWork = (): boolean => mayStart(this.gate) && context.ledger.claims.has('any');
    const isNearEnd =
      commit.unfinished >= EARLY_FLUSH_MIN &&
      this.queue.length <= context.pool.size &&
      !this.claiming;
    if (commit.isFlushDue || ((isOnlyFlushLeft || isNearEnd) && !hasWork()))
      this.track(commit.flush());
  }

  /**
   * The most leases that the failure backoff allows to claim now. Entering the backoff releases the
   * queue.
   */
  private claimLimit(): number {
    const { ledger, clock, host = '', emit } = this.context;
    const { trouble } = ledger.claims;
    const isPending = trouble !== null && ledger.counts().pending > 0;
    // A master whose commands are long claims rarely, but holds its items meanwhile.
    const othersHold = trouble !== null && ledger.counts().leased > this.active;
    const seen = othersHold ? { ...trouble, othersWork: true } : trouble;
    const state = this.backoff.update(seen, { nowMs: clock.now(), isPending });
    if (state === 'works') return Infinity;
    if (state === 'begins') {
      const { failures = 0, last = null } = trouble ?? {};
      emit({ kind: 'resting', host, failures, reason: last?.reason ?? '', said: last?.said ?? '' });
      this.track(this.queue.releaseAll());
    }
    return state === 'tries' ? 1 : 0;
  }

  /**
   * Chooses the kind of items to claim. One that must run alone comes last, and only if no lease is
   * held.
   */
  private claimFilter(limit: number): ClaimFilter | null {
    const { claims } = this.context.ledger;
    const filter = limit === Infinity ? 'any' : 'trial';
    if (claims.has(filter)) return filter;
    if (filter !== 'any' || this.inProgressCount > 0) return null;
    if (claims.has('alone')) return 'alone';
    return !this.imports.isOpen && this.admission?.hasItemsToFail() === true ? 'too-large' : null;
  }

  private async claim(count: number, filter: ClaimFilter): Promise<void> {
    const { ledger, clock } = this.context;
    if (filter === 'too-large') return this.admission?.failTooLarge(this.outcome);
    const earlier = this.context.workload.beforeClaim();
    if (earlier !== null) await earlier;
    const beganMs = clock.now();
    const leases = await ledger.claim(count, filter, count > this.context.pool.size);
    this.prefetch.noteClaim(clock.now() - beganMs);
    this.queue.add(leases);
    invariant(
      filter !== 'alone' || this.queue.length + this.running.size <= 1,
      'an item that runs alone is the only lease',
    );
    invariant(
      filter !== 'trial' ||
        leases.every(({ attempts }) => attempts < this.context.options.maxAttempts),
      'a master in backoff never takes the last attempt of an item',
    );
    if (this.draining) await this.queue.releaseAll();
  }

  private track(work: Promise<void>): void {
    const end = (): void => {
      this.tasks.delete(ended);
      this.advanceSoon();
    };
    const ended = work.then(end, (error: unknown) => {
      this.context.fatal(error);
      end();
    });
    this.tasks.add(ended);
  }

  /**
   * Starts nothing more. When this resolves, each result in progress is visible or never will be.
   */
  async stopped(): Promise<void> {
    this.step({ kind: 'drain' });
    this.imports.end();
    this.context.workload.abort();
    this.context.workload.drain(this.loop);
    while (this.tasks.size > 0) await Promise.all(this.tasks);
  }

  private assign(running: Running): void {
    const { worker, lease, assignment } = running;
    const { pool, workload } = this.context;
    invariant(!this.running.has(leaseKey(lease)), 'a lease is assigned once');
    this.running.set(leaseKey(lease), running);
    this.status.began(worker, lease);
    this.interruptions.noteStart(lease);
    pool.assign(worker, workload.configure(worker, assignment));
    this.slots.noteAssigned(worker);
  }

  /** A result for a lease that its worker does not hold shows a faulty pool, and is fatal. */
  leaseOf(result: CommandResult): Lease | undefined {
    return this.running.get(leaseKey(result))?.lease;
  }

  workerResult(result: CommandResult): void {
    const key = leaseKey(result);
    const running = this.running.get(key);
    if (running?.worker !== result.worker) {
      this.context.fatal(
        new FlockstepError(
          'E_CONTROL',
          `worker ${result.worker} returned a result for a lease that it does not hold`,
        ),
      );
      return;
    }
    this.context.workload.judge(this.loop, running, result);
  }

  private endAttempt(
    { worker, lease, assignment, dependenciesAtEnd, findDamage, findMade, recordEnd }: Running,
    result: CommandResult,
    judged?: Promise<CommandResult>,
  ): void {
    const hasRun = result.released !== true;
    this.running.delete(leaseKey(lease));
    this.status.ended(worker, lease);
    this.admission?.dismiss(lease);
    const keepsLease = !hasRun && !this.draining && this.slots.keepsReturned;
    if (hasRun) {
      this.counters.attempts += 1;
      this.counters.busyMs += Math.round(result.durationMs);
      this.prefetch.noteResult(result.durationMs);
      const { options } = this.context;
      if (failureOf(result, options, this.draining, limitsOf(lease, options)) === null) {
        this.backlog.noteSuccess();
        this.failures.noteSuccess(lease);
        this.warnOfPipe(assignment, result);
      } else {
        const isLast = this.outcome.isLastAttempt(lease, result);
        this.backlog.noteFailure(result.durationMs, isLast);
        this.failures.noteFailure(lease, result.durationMs, isLast);
      }
    }
    const mayWait = this.hasSteadyQueue && result.exitStatus === 0;
    const looked = hasRun ? dependenciesAtEnd?.(mayWait, result.exitStatus !== 0) : undefined;
    // `finish` reports the error, possibly after a wait in the backlog.
    looked?.catch(handledElsewhere);
    const recorded = recordEnd?.();
    if (recorded !== undefined) this.track(recorded);
    const finish = async (): Promise<void> => {
      // The next attempt, which may run on another host, reads that record.
      if (recorded !== undefined) await recorded;
      const ended = judged === undefined ? result : await judged;
      this.context.attempts?.commandEnded(assignment, ended);
      await this.context.workload.submit(lease, ended, async () => {
        const whole = looked === undefined ? ended : merged(ended, { versions: await looked });
        await this.outcome.finish(lease, whole, { findDamage, findMade });
      });
    };
    if (keepsLease) this.queue.addReturned(lease);
    // A returned assignment needs no proof, so it must not wait behind results.
    else this.track(hasRun ? this.backlog.add(result, finish, judged !== undefined) : finish());
    if (this.slots.noteResult(worker, hasRun ? result.durationMs : null)) this.advanceSoon();
  }

  /** Starts no more commands, and releases the queued leases. */
  drain(): void {
    if (this.draining) return;
    this.step({ kind: 'drain' });
    this.context.pool.releaseQueued?.();
    this.imports.end();
    this.context.workload.drain(this.loop);
    this.track(this.queue.releaseAll());
  }

  /** Also kills the running commands, whose leases are then released. */
  stopNow(): void {
    this.drain();
    this.context.workload.stopSoon();
    this.context.pool.killAll();
  }
}
