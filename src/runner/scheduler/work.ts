/**
 * The scheduler of one master. It claims leases, passes each lease to attempt-start.ts, and passes
 * each result to attempt-outcome.ts. runner/commit/commit.ts describes how a result is then stored,
 * and what a crash at each step leaves behind. workload.ts covers the differences between kinds of
 * jobs, and slots.ts those between worker pools.
 *
 * Each `tick` consults five components to decide how much to claim and start:
 *
 * - `gate` blocks claims and starts while a hold (such as a pause) is in place, or the master is
 *   draining (shutting down).
 * - `prefetch` claims leases in advance while commands are quick and no other master is idle.
 * - `backlog` blocks starts while too many outcomes are waiting to be stored.
 * - `backoff` allows only an occasional claim if commands fail immediately on this host but work
 *   elsewhere. It ends when a command succeeds here, or when commands fail on all hosts.
 * - `failures` holds back new items if failure of the pending retries would trigger --max-failures.
 *   A success lifts the hold.
 */
import { CommitPath } from '../commit/commit.ts';
import { fullDiskOf } from '../../base/async/retry-policy.ts';
import { invariant } from '../../base/errors/assert.ts';
import { FlockstepError } from '../../base/errors/errors.ts';
import type { CommandResult } from '../../base/ports/workers.ts';
import { failureReasonOf, noCounters, type WorkCounters } from './attempt.ts';
import { admittedNeeds, limitsOf } from './attempt-limits.ts';
import { Backlog } from './backlog.ts';
import { FairShare } from './fair-share.ts';
import { ResourceAdmission } from './admission.ts';
import { Interruptions } from './interruptions.ts';
import { LeaseQueue } from './lease-queue.ts';
import { createPipeWarner } from './pipe-notice.ts';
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
import { WorkerSlots } from './slots.ts';
import type { RunningAttempt, WorkLoop } from './workload.ts';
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
import {
  unendedAttempt,
  UnstoredResults,
  type EndedAttempt,
  type UnsettledAttempt,
} from './unsettled.ts';

/**
 * How long ledger writes are delayed while all workers are busy, so that commands that finish at
 * about the same time share a transaction.
 */
const BATCH_DELAY_MS = 80;

/**
 * Published results are synced to disk in batches. Near the end of the job, a batch of at least
 * this size is synced early, while the last commands are still running, to shorten the final sync.
 */
const EARLY_FLUSH_MIN = 64;

const leaseKey = ({ item, token }: Pick<Lease, 'item' | 'token'>): string => `${item} ${token}`;

export class Scheduler {
  readonly counters: WorkCounters = noCounters();
  private readonly context: WorkContext;
  private readonly loop: WorkLoop = {
    gate: () => this.gate,
    track: (task) => this.track(task),
    endAttempt: (running, result, evaluated) => this.endAttempt(running, result, evaluated),
  };
  private readonly warnOfPipe: ReturnType<typeof createPipeWarner>;
  readonly slots: WorkerSlots;
  private readonly running = new Map<string, RunningAttempt>();
  /** The leases of running commands that were lost in an eviction. Their results are ignored. */
  private readonly abandoned = new Set<Lease>();
  private readonly unstored = new UnstoredResults();
  private readonly queue: LeaseQueue;
  readonly imports: InputImport;
  private readonly contents: PendingContents;
  private readonly outcome: AttemptOutcome;
  readonly commit: CommitPath;
  private readonly prefetch: Prefetch;
  private readonly backlog: Backlog;
  readonly fairShare: FairShare;
  readonly status: WorkStatus;
  /**
   * Limits starts by the free resources. Null unless items have individual resource requirements.
   */
  readonly admission: ResourceAdmission | null;
  private readonly interruptions: Interruptions;
  private readonly starter: AttemptStart;
  private gate: Gate = CLOSED_GATE;
  private readonly drainStart = new AbortController();
  /**
   * The number of leases that have left the queue but whose command is not yet assigned to a
   * worker.
   */
  private starting = 0;
  /** Starts, commits and releases that are in progress. */
  private readonly tasks = new Set<Promise<void>>();
  private isAdvanceDue = false;
  private hasWarnedOfHold = false;
  /** True while the start of the worker pool is deferred until the job has an unfinished item. */
  private isPoolStartDeferred: boolean;
  private readonly backoff = new FailureBackoff();
  /**
   * Enforces `--max-failures`. It is also checked after a stop, so that every master reports the
   * cause, whichever master detected it.
   */
  readonly failures: TooManyFailures;

  constructor(context: WorkContext) {
    this.context = context;
    this.isPoolStartDeferred = context.startWorkers !== undefined;
    const { counters } = this;
    const isFrozen = (): boolean => this.isHeldBy('ballot');
    this.imports = new InputImport({ ...context, counters, isFrozen });
    this.contents = new PendingContents(context, contentTimeoutMs(context.options.memberTtlMs));
    this.failures = new TooManyFailures(context.ledger, context.clock, context.options.maxFailures);
    this.queue = new LeaseQueue(context);
    this.commit = new CommitPath({
      ...context,
      adopt: (item, files) => this.outcome.addOutputsAsItems(item, files),
    });
    this.status = new WorkStatus(context);
    const needs = admittedNeeds(context.options);
    this.admission = needs === null ? null : new ResourceAdmission(context, needs);
    context.ledger.claims.limits = this.admission;
    this.warnOfPipe = createPipeWarner(context.warn);
    this.interruptions = new Interruptions(context);
    const masters = (): number => context.ledger.owners.masters;
    // With per-item resource requirements, an item chosen in advance may not fit when a worker
    // becomes free.
    const mayTakeAhead = this.admission === null && !context.workload.claimsPerResult;
    // `--clean` deletes the old output before a command is assigned, so assignments must not be
    // queued: a queued one may never start.
    const startsAtOnce = context.options.clean === true;
    this.slots = new WorkerSlots({ pool: context.pool, mayTakeAhead, startsAtOnce, masters });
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
      // Report a single master, which disables fair sharing, if workers request their items
      // explicitly, as an agent's do. Items left for the other masters might never be requested
      // there.
      masters: () => (this.slots.areOnRequest ? 1 : masters()),
      open: () => context.ledger.owners.unfinishedCount(),
      commandMs: () => this.prefetch.commandMs,
    });
    this.outcome = new AttemptOutcome(context, {
      counters,
      commit: this.commit,
      status: this.status,
      needsOut: context.workload.stagesOut,
      interruptions: this.interruptions,
      draining: this.drainStart.signal,
      onDiscarded: (lease) => this.unstored.forget(lease),
    });
    const { admission, backlog, contents, outcome, queue, slots } = this;
    this.starter = new AttemptStart(context, {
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
    if (this.draining) this.drainStart.abort();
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

  /** True if this master has no work, and the shards that it owns have no unfinished item. */
  get idle(): boolean {
    if (this.isHeldBy('view') || this.isHeldBy('requests') || !this.settled) return false;
    const { ledger, workload } = this.context;
    return !this.slots.expectsInputs && ledger.isIdle && workload.isIdle && ledger.owners.isQuiet;
  }

  /** True if no operation of this master is in progress. A drain waits for this. */
  get settled(): boolean {
    return this.active === 0 && !this.imports.mayAddInputs && !this.claiming;
  }

  /**
   * True if no worker is waiting for a claim, because all are running commands or leases are queued
   * for them.
   */
  private get isBusy(): boolean {
    return !this.draining && (this.queue.length > 0 || this.areAllWorkersBusy);
  }

  /**
   * True if ledger requests should be delayed so that several share a transaction. There are two
   * such cases:
   * - The workers are busy, so none of them is waiting for a claim.
   * - An exploration has a claim in progress. It claims a new item after each result, and the delay
   *   lets that result and the claim share a transaction.
   *
   * Neither applies while attempts are waiting for their turn to be stored.
   */
  private get mayDelayRequests(): boolean {
    const isResultDue = this.context.workload.claimsPerResult && this.claiming;
    return (this.isBusy || isResultDue) && !this.backlog.isQueuing;
  }

  /**
   * How long a ledger request may wait for others to share its transaction. The delay is longer
   * while queued leases keep the workers busy.
   */
  get batchDelayMs(): number {
    if (!this.mayDelayRequests) return 0;
    return this.hasSteadyQueue ? this.prefetch.batchMs : BATCH_DELAY_MS;
  }

  /**
   * True if leases are queued and will stay with this master, because no master has idle workers.
   */
  private get hasSteadyQueue(): boolean {
    return !this.draining && this.queue.length > 0 && !this.context.ledger.owners.hasIdleWorkers;
  }

  private get areAllWorkersBusy(): boolean {
    return this.running.size >= this.context.pool.size;
  }

  get hasFreeWorker(): boolean {
    return !this.draining && this.slots.freeCount > 0;
  }

  /** The number of workers that are idle because there is no item to claim. */
  get idleWorkerCount(): number {
    const cannotClaim = !mayTakeWork(this.gate) || this.claiming;
    if (cannotClaim || this.slots.freeCount === 0 || this.context.ledger.claims.has('any'))
      return 0;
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

  /** Blocks or allows ledger writes. They are blocked while the masters vote on ending the job. */
  setFrozen(frozen: boolean): void {
    invariant(!frozen || this.settled, 'a master freezes only when it has nothing in progress');
    this.step({ kind: frozen ? 'hold' : 'lift', hold: 'ballot' });
    if (frozen) void this.context.ledger.freeze();
    else this.context.ledger.thaw();
  }

  /** True while a worker has a queued assignment, which it may start without asking the master. */
  get hasAssignmentsAhead(): boolean {
    const workers = new Set([...this.running.values()].map(({ worker }) => worker));
    return this.running.size > workers.size;
  }

  /**
   * Runs a ledger change that a user requested, and tracks it so that the job cannot end meanwhile.
   * Returns null if this master may not write to the ledger now.
   */
  perform<T>(change: (outcome: AttemptOutcome) => Promise<T>): Promise<T> | null {
    if (!mayWrite(this.gate)) return null;
    const changing = change(this.outcome);
    this.track(changing.then(() => this.context.nudge()));
    return changing;
  }

  /**
   * Runs `task` and tracks it, so that a drain or the end of the job waits for it. Returns null,
   * without running it, if `allows` rejects the gate's state.
   */
  runIf<T>(allows: (gate: Gate) => boolean, task: () => Promise<T>): Promise<T> | null {
    if (!allows(this.gate)) return null;
    const running = task();
    this.track(running.then(() => undefined));
    return running;
  }

  /** Finishes publishing the results that a dropped master had committed to the ledger. */
  async replayCommitting(): Promise<void> {
    const timeoutMs = contentTimeoutMs(this.context.options.memberTtlMs);
    await this.commit.replay(timeoutMs);
  }

  workerReady(worker: number): void {
    this.slots.noteReady(worker);
    this.advance();
  }

  /**
   * Runs a tick, and wakes the master's main loop only if necessary. While leases are queued, it
   * need not wake for each item.
   */
  private advance(): void {
    this.tick();
    const isRoutine = this.queue.length > 0 || this.isSteadyWithoutQueue;
    if (!isRoutine || this.failures.mayBeNearLimit) this.context.nudge();
  }

  /** Schedules a single `advance` for a whole batch of results or completed tasks. */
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

  /**
   * True if the workload claims one item per result, and every worker has a command or is about to
   * get one.
   */
  private get isSteadyWithoutQueue(): boolean {
    const { workload, ledger } = this.context;
    if (!workload.claimsPerResult || this.draining || ledger.owners.hasIdleWorkers) return false;
    return this.claiming || this.running.size + this.starting >= this.context.pool.size;
  }

  /** Assigns queued leases to free slots, and claims more before the workers run out. */
  tick(): void {
    if (this.isHeldBy('view')) return;
    if (this.isPoolStartDeferred) this.startWorkersIfNeeded();
    this.flushResults();
    this.context.workload.tick(this.loop);
    if (this.isHeldBy('user') && this.queue.length > 0) this.track(this.queue.releaseAll());
    if (!this.draining && this.failures.check() !== null) this.context.stop();
    const limit = this.draining ? 0 : this.claimLimit();
    if (this.slots.freeCount > 0) this.interruptions.noteReady();
    this.admission?.recordCapacities();
    const isDiskFull = fullDiskOf(this.context.corpus)?.isFull === true;
    const startsMore = mayStart(this.gate) && !this.backlog.blocksStarts && !isDiskFull;
    const holdsNewItems = startsMore && limit === Infinity && this.failures.holdsNewItems;
    if (holdsNewItems) this.holdNewItems();
    if (startsMore) this.fillSlots();
    if (!this.mayDelayRequests) this.context.ledger.batch.flush();
    this.releaseSurplus();
    if (startsMore && mayClaim(this.gate, this.inProgressCount))
      this.claimMore(limit, holdsNewItems);
  }

  /** Releases the queued leases that are not retries, and warns once if this delays other items. */
  private holdNewItems(): void {
    const { queue, context } = this;
    const count = queue.length - queue.retryCount;
    if (count > 0) this.track(queue.releaseLast(count));
    const { pending, delayed = 0 } = context.ledger.counts();
    if (this.hasWarnedOfHold || delayed === 0 || delayed === pending) return;
    this.hasWarnedOfHold = true;
    context.warn?.(
      'no new items will start until the pending retries finish, ' +
        'because the job could reach --max-failures if those retries fail',
    );
  }

  /**
   * Starts the workers once the job has an unfinished item. An item leased by another master counts
   * too, because that master may release it for idle workers.
   */
  private startWorkersIfNeeded(): void {
    if (this.draining || this.context.ledger.owners.unfinishedCount() === 0) return;
    this.isPoolStartDeferred = false;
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
      this.track(this.starter.startIfAdmitted(worker, lease).finally(() => (this.starting -= 1)));
    }
  }

  /** Releases queued leases that other masters would start sooner [P-135]. */
  private releaseSurplus(): void {
    const { prefetch, queue } = this;
    const { ledger } = this.context;
    // An agent's program may withdraw its request for an item while the claim is in flight. The
    // lease would then stay in the queue forever, unless the program requested another item.
    const isUnrequested = this.slots.areOnRequest && this.slots.freeCount === 0;
    if (queue.length === 0 || !(this.areAllWorkersBusy || isUnrequested)) return;
    if (prefetch.isStuck) {
      prefetch.reset();
      this.track(this.queue.releaseAll());
    } else if (queue.length > prefetch.startingSoonCount && ledger.owners.hasIdleWorkers) {
      // Release only if nothing is pending. Workers that stay idle despite pending items would not
      // take the released ones either.
      if (ledger.counts().pending === 0)
        this.track(this.releaseQueued(queue.length - prefetch.startingSoonCount));
    }
  }

  /**
   * Starts a claim if the workers need more leases. `limit` is the most that the failure backoff
   * allows (see `claimLimit`). With `holdsNewItems`, only retries are claimed.
   */
  private claimMore(limit: number, holdsNewItems: boolean): void {
    if (this.admission?.isFull === true || this.contents.isFull) return;
    if (this.context.workload.holdsClaims) return;
    const ahead = this.slots.takesLeasesAhead ? this.prefetch.leaseCount() : 0;
    const free = this.slots.claimableCount(this.starting);
    if (limit === Infinity && this.failures.retriesFirst) {
      // When computing the room for retries, ignore the queued leases of new items, so that a full
      // queue does not prevent a retry from being claimed.
      const room = free + Math.min(ahead, this.context.pool.size) - this.queue.retryCount;
      if (room > 0 && this.context.ledger.claims.has('retry'))
        return this.startClaim(room, 'retry');
    }
    if (holdsNewItems) return;
    const wanted = Math.min(limit, free + ahead - this.queue.length);
    // While the workers are busy, wait until the queue is half empty, so that each claim takes many
    // leases.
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
    this.startClaim(count, filter);
  }

  private startClaim(count: number, filter: ClaimFilter): void {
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
   * Returns the maximum number of leases that the failure backoff currently allows: Infinity
   * without a backoff, 1 when a trial item is due, and otherwise 0. Releases the queued leases when
   * the backoff starts.
   */
  private claimLimit(): number {
    const { ledger, clock, host = '', emit } = this.context;
    const { trouble } = ledger.claims;
    const isPending = trouble !== null && ledger.counts().pending > 0;
    // This master backs off only while other masters are working. `trouble`, which describes the
    // recent failures on this host, sets `othersWork` if another master has claimed items recently.
    // That overlooks a master with long commands, which rarely claims. So set `othersWork` if
    // another master holds a lease, too.
    const othersHold = trouble !== null && ledger.counts().leased > this.active;
    const currentTrouble = othersHold ? { ...trouble, othersWork: true } : trouble;
    const state = this.backoff.update(currentTrouble, { nowMs: clock.now(), isPending });
    if (state === 'works') return Infinity;
    if (state === 'begins') {
      const { failures = 0, last = null } = trouble ?? {};
      emit({ kind: 'resting', host, failures, reason: last?.reason ?? '', said: last?.said ?? '' });
      this.track(this.queue.releaseAll());
    }
    return state === 'tries' ? 1 : 0;
  }

  /**
   * Chooses the kind of items to claim. An item that is suspected of crashing masters must run
   * alone, so it is claimed only if no ordinary item is left and this master holds no lease.
   */
  private claimFilter(limit: number): ClaimFilter | null {
    const { claims } = this.context.ledger;
    const filter = limit === Infinity ? 'any' : 'trial';
    if (claims.has(filter)) return filter;
    if (filter !== 'any' || this.inProgressCount > 0) return null;
    if (claims.has('alone')) return 'alone';
    return !this.imports.mayAddInputs && this.admission?.hasItemsToFail() === true
      ? 'too-large'
      : null;
  }

  private async claim(count: number, filter: ClaimFilter): Promise<void> {
    const { ledger, clock } = this.context;
    if (filter === 'too-large') return this.admission?.failTooLarge(this.outcome);
    const precondition = this.context.workload.beforeClaim();
    if (precondition !== null) await precondition;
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

  /** Counts `work` as in progress until it settles, and then runs a tick. Its failure is fatal. */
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
   * Stops starting commands, and waits for the tasks in progress. Afterwards, each result that was
   * being stored is either published or never will be.
   */
  async stopped(): Promise<void> {
    this.step({ kind: 'drain' });
    this.imports.end();
    this.context.workload.abort();
    this.context.workload.drain(this.loop);
    while (this.tasks.size > 0) await Promise.all(this.tasks);
  }

  private assign(running: RunningAttempt): void {
    const { worker, lease, assignment } = running;
    const { pool, workload } = this.context;
    invariant(!this.running.has(leaseKey(lease)), 'a lease is assigned once');
    this.running.set(leaseKey(lease), running);
    this.status.noteStart(worker, lease);
    this.interruptions.noteStart(lease);
    pool.assign(worker, workload.configure(worker, assignment));
    this.slots.noteAssigned(worker);
  }

  /**
   * Returns the running lease that a result belongs to. A result without one indicates a faulty
   * pool, which `workerResult` treats as fatal.
   */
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
          `internal error: worker ${result.worker} returned a result for an item that it was not ` +
            'running, so the result was discarded. Please report this bug in flockstep',
        ),
      );
      return;
    }
    this.context.workload.evaluate(this.loop, running, result);
  }

  /**
   * Frees the worker and queues the attempt's outcome for storing. In an exploration, `evaluated`
   * may supply the final result later, once the children have been evaluated.
   */
  private endAttempt(
    running: RunningAttempt,
    result: CommandResult,
    evaluated?: Promise<CommandResult>,
  ): void {
    const { worker, lease, assignment } = running;
    const hasRun = result.released !== true;
    this.running.delete(leaseKey(lease));
    this.status.ended(worker, lease);
    this.admission?.freeResources(lease);
    const isAbandoned = this.abandoned.delete(lease);
    if (hasRun && !isAbandoned) {
      this.counters.attempts += 1;
      this.counters.busyMs += Math.round(result.durationMs);
      this.prefetch.noteResult(result.durationMs);
      const { options } = this.context;
      if (failureReasonOf(result, options, this.draining, limitsOf(lease, options)) === null) {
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
    const versions =
      hasRun && !isAbandoned
        ? running.dependenciesAtEnd?.(mayWait, result.exitStatus !== 0)
        : undefined;
    // `store` reports the error, possibly after a wait in the backlog.
    versions?.catch(handledElsewhere);
    const recorded = running.recordEnd?.(result.mayHaveSurvivors);
    if (recorded !== undefined) this.track(recorded);
    const keepsLease = !hasRun && !this.draining && this.slots.keepsReturned;
    if (keepsLease && !isAbandoned) this.queue.addReturned(lease);
    else if (!isAbandoned) this.store({ running, result, versions, recorded }, evaluated);
    if (this.slots.noteResult(worker, hasRun ? result.durationMs : null)) this.advanceSoon();
  }

  private store(attempt: EndedAttempt, evaluated?: Promise<CommandResult>): void {
    const { running, result, versions, recorded } = attempt;
    const { lease, assignment } = running;
    const finish = async (): Promise<void> => {
      // Wait for `recordEnd`, which records the state of the `--makes` paths after the command. The
      // item's next attempt reads that record, and may start on another host as soon as this one is
      // stored.
      if (recorded !== undefined) await recorded;
      const ended = evaluated === undefined ? result : await evaluated;
      this.context.attempts?.commandEnded(assignment, ended);
      await this.context.workload.submit(lease, ended, async () => {
        const resultWithVersions =
          versions === undefined ? ended : merged(ended, { versions: await versions });
        await this.outcome.finish(lease, resultWithVersions, running);
      });
    };
    // An assignment that was returned unstarted bypasses the backlog, because releasing it needs no
    // valid lock proof.
    if (result.released === true) return this.track(finish());
    const stored = this.backlog.add(result, finish, evaluated !== undefined);
    this.track(this.unstored.add(attempt, stored));
  }

  /** The computing time that this master would lose by exiting now (see `FullDisk`). */
  get workAtStakeMs(): number {
    return this.running.size > 0 ? Infinity : this.unstored.durationMs;
  }

  /** The attempts that this master could continue if it rejoined after an eviction. */
  listUnsettled(): UnsettledAttempt[] {
    return [
      ...[...this.running.values()].map((running) =>
        unendedAttempt(running, !this.abandoned.has(running.lease)),
      ),
      ...this.unstored.list((lease) => this.commit.isSealed(lease)),
    ];
  }

  /**
   * Continues an attempt from before this master rejoined. If its lease was not reclaimed, the
   * command is terminated, and occupies its worker only until it has ended.
   */
  adopt({ running, ended }: UnsettledAttempt, isReclaimed: boolean): void {
    const { worker, lease, assignment } = running;
    if (ended !== null) return isReclaimed ? this.store(ended) : undefined;
    this.running.set(leaseKey(lease), running);
    this.slots.noteBusy(worker);
    this.admission?.readmit(lease, assignment.devices ?? []);
    this.status.noteStart(worker, lease);
    if (isReclaimed) return;
    this.abandoned.add(lease);
    this.context.pool.kill?.(lease);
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

  /** Like `drain`, but also kills the running commands, whose leases are then released. */
  stopNow(): void {
    this.drain();
    this.context.workload.stopSoon();
    this.context.pool.killAll();
  }
}
