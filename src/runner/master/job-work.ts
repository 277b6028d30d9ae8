/**
 * The parts of a job that outlive a view on one master: the worker pool, the ledger, the items in
 * progress and the input scans.
 *
 * Guarantee: while the job is paused, nothing is started, published or written to the ledger.
 * Running commands continue, and their results wait [P-174].
 */
import { invariant } from '../../base/errors/assert.ts';
import { FlockstepError, isProgrammingError } from '../../base/errors/errors.ts';
import { deferred } from '../../base/async/queues.ts';
import { elapsedMs } from '../../coordinator/lifecycle/outcome.ts';
import { fullDiskOf, withRetry } from '../../base/async/retry-policy.ts';
import type { Explorer, ExplorerContext } from '../explore/explorer.ts';
import type { CorpusPort } from '../../base/ports/corpus.ts';
import { DESPITE_QUIET, FOR_PEOPLE } from '../../base/ports/log.ts';
import type { HybridPort } from '../../base/ports/hybrid.ts';
import type { WorkerEvents, WorkerPool, CommandResult } from '../../base/ports/workers.ts';
import type { View } from '../../base/records/record-kinds.ts';
import type { JobRevision } from '../ledger/rules/revisions.ts';
import { LatestFailures } from './latest-failures.ts';
import { Ledger, type Lease } from '../ledger/ledger.ts';
import { warnAboutAppearedFiles } from '../changes/appeared-inputs.ts';
import type { Changes } from './changes.ts';
import type { PlanNotice } from '../plan/notices.ts';
import { StartNotices } from './start-notices.ts';
import { wasStoppedByTimeLimit } from './deadline.ts';
import { isAskedToStop } from '../../coordinator/lifecycle/enter.ts';
import type { MasterControl, Membership } from './membership.ts';
import { NO_SCANS, stepScans, type Scans } from './rules/scans.ts';
import type { SelectorOptions } from '../ledger/types.ts';
import { selectReused } from '../steering/add.ts';
import { readAdditionsOfRun } from '../steering/additions.ts';
import { readHeldCancels } from '../steering/held-cancels.ts';
import { endRerun } from '../ledger/selection/abandoned-rerun.ts';
import { canFinishListing } from './lost-listing.ts';
import { lastSelection, markListed, markRefused } from '../ledger/selection/selections.ts';
import { createInputSubmitter } from '../scheduler/submitted-inputs.ts';
import { MapCalls } from '../scheduler/map-calls.ts';
import { contentTimeoutMs } from '../scheduler/pending-contents.ts';
import { Scheduler } from '../scheduler/work.ts';
import { feedbackWorkload, plainWorkload, type Workload } from '../scheduler/workload.ts';
import { usesOut } from '../template/expansion.ts';
import { locksOfKind } from '../../base/ports/locks.ts';
import { handledElsewhere } from '../../base/errors/expected-failures.ts';
import type { Share } from '../../base/records/items/input-share.ts';
import type { MasterLifecycle } from '../../coordinator/lifecycle/lifecycle.ts';
import { isLeaving, jobStopOf, isExiting } from '../../coordinator/lifecycle/rules/lifecycle.ts';
import { ridesOutOutages } from '../../coordinator/members/outage-policy.ts';
import { capabilityMark } from '../../base/records/capabilities.ts';
import { layout } from '../../base/records/layout.ts';
import { createLedgerOpener } from '../steering/ledger-opener.ts';
import { createMark } from '../../base/async/marks.ts';

const SELECTION_POLL_MS = 500;

type SubmitInput = NonNullable<WorkerEvents['bring']>;

/** The revision (version of the command) and selection that the root master chose for this run. */
type Run = JobRevision & { readonly selection: number };

/** The components that exist once the job is open. */
interface OpenJob extends OpenWorkload {
  readonly ledger: Ledger;
  /** Claims items and hands them to the workers. */
  readonly work: Scheduler;
  /** Reads the job's inputs and stores its results. Every job has one, not only an exploration. */
  readonly corpus: CorpusPort;
  /** Mutable, because the root master of a later view may start a new run. */
  run: Run;
  /** Null unless the pool can run `Cluster.map` calls. */
  readonly mapCalls: MapCalls | null;
}

interface OpenWorkload {
  readonly workload: Workload;
  /** Null unless the job is an exploration. */
  readonly explorer: Explorer | null;
  /** Null unless the job is an exploration that also uses AFL++. */
  readonly hybrid: HybridPort | null;
}

type ExplorationParts = Pick<ExplorerContext, 'explore' | 'ledger' | 'corpus' | 'isListed'>;

/** The code that only a job with commands needs, and that an agent does not load. */
export interface CommandCode {
  readonly Changes: typeof Changes;
  openExploration(membership: Membership, job: JobWork, parts: ExplorationParts): OpenWorkload;
}

export class JobWork {
  pool: WorkerPool | null = null;
  /** Null until the job is open. */
  opened: OpenJob | null = null;
  /** Recent failures of all members. Filled only while this master is root. */
  readonly failures = new LatestFailures();
  /** This master's options and ports, and the first view that it was a member of. */
  private readonly firstMembership: Membership;
  private readonly lifecycle: MasterLifecycle;
  /** If this master has just stalled, suspends work until the request log has been read again. */
  private readonly checkStall: () => void;
  /** Callbacks from the job's components to the master. See `WorkContext`. */
  readonly hooks = {
    awaitValidProof: (): Promise<void> => this.lifecycle.awaitValidProof(this.checkStall),
    hasValidProof: (): boolean => this.lifecycle.hasValidProof,
    awaitMayStart: (): Promise<void> => this.lifecycle.awaitMayStart(this.checkStall),
    fatal: (error: unknown): void => this.lifecycle.fatal(error),
    stop: (): void => this.lifecycle.dispatch({ kind: 'stop-requested', stopRequest: 'drain' }),
  };
  /** Resolves once the workers can run commands, or at once if they start on demand. */
  private poolReady: Promise<unknown> = Promise.resolve();
  /**
   * Resolves to the function through which an agent's workers submit inputs. It resolves only once
   * `isReady` is set, because a shard cannot be written while its log is loading.
   */
  private readonly inputSubmitter = deferred<SubmitInput>();
  /** Resolves once workers can follow `Cluster.map` calls, which is after the ledger is fenced. */
  private readonly mapCallsReady = deferred<MapCalls>();
  /** True once the ledger has been read and `poolReady` has resolved. */
  isReady = false;
  /** The promise that `ready` returns. Null until its first call. */
  private loading: Promise<void> | null = null;
  /** Workers that became ready before the ledger was opened. */
  private readonly readyEarly: number[] = [];
  /**
   * A serial queue of background tasks, such as starting input scans, finishing interrupted commits
   * and fencing shards (locking out the writers of earlier views).
   */
  private backgroundTasks: Promise<void> = Promise.resolve();
  private backgroundTaskCount = 0;
  /** Tracks whether the requested input scans have completed. */
  private scans: Scans = NO_SCANS;
  /** Resolves when the latest input scan has ended. */
  private importing: Promise<void> = Promise.resolve();
  /** True if the command line has input options. */
  private hasInputOptions = false;
  /** True once this master, as root, knows that all inputs are listed [P-163]. */
  private isListed = false;
  /** The selection that this master started as the first root of its run, if any. */
  private ownSelection: number | null = null;
  /** True if this master, as root, cannot finish listing the inputs [P-163]. */
  hasLostListing = false;
  /** Root only, once the run has ended: which results are not up to date, if any. */
  verdict: PlanNotice | null = null;
  private hasSelectedAdditions = false;
  private isRepairing = false;
  private readonly commands: CommandCode | undefined;
  private readonly changes: Changes | undefined;
  private readonly notices: StartNotices;

  constructor(
    firstMembership: Membership,
    lifecycle: MasterLifecycle,
    checkStall: () => void,
    commands?: CommandCode,
  ) {
    this.firstMembership = firstMembership;
    this.lifecycle = lifecycle;
    this.checkStall = checkStall;
    this.commands = commands;
    this.changes = commands && new commands.Changes(firstMembership, () => this.parts.run);
    this.notices = new StartNotices(firstMembership);
    const fullDisk = fullDiskOf(firstMembership.ports.directory);
    if (fullDisk === undefined) return;
    fullDisk.workAtStakeMs = (fullForMs) => this.workAtStakeMs(fullForMs);
    fullDisk.onSpace = () => firstMembership.ports.wakeup.nudge();
  }

  /**
   * For an agent, the work at stake is all that its program had done when the disk filled up. Its
   * items do not count as running, because the program may itself be waiting for a write.
   */
  private workAtStakeMs(fullForMs: number): number {
    if (this.firstMembership.control.member === undefined)
      return this.opened?.work.workAtStakeMs ?? 0;
    return this.lifecycle.hasBegun ? elapsedMs(this.firstMembership) - fullForMs : 0;
  }

  /** The open job's components. Throws if the job is not open yet. */
  get parts(): OpenJob {
    invariant(this.opened !== null, 'the job is open');
    return this.opened;
  }

  startWorkers(): void {
    if (this.pool !== null) return;
    const { ports, view, incarnation, control, carried } = this.firstMembership;
    const pool = carried.pool ?? ports.workers(view.epoch, incarnation);
    this.pool = pool;
    const startsLater = pool === carried.pool || pool.startsOnDemand === true;
    const started = startsLater ? null : pool.start(this.workerEvents());
    const { attempts } = control;
    const master = { epoch: view.epoch, incarnation };
    const begun = attempts && withRetry(ports.directory, () => attempts.begin(master));
    this.poolReady = Promise.all([started, begun]);
    // Avoid an unhandled rejection. `ready` awaits this promise later, unless something else fails
    // first.
    this.poolReady.catch(handledElsewhere);
  }

  /** Returns a function that starts the workers, or undefined if they do not start on demand. */
  private starterOnDemand(pool: WorkerPool): (() => void) | undefined {
    const onFailure = (error: unknown): void => {
      // Ignore the failure during a stop, because a launcher that signals all processes kills a
      // worker process that is still starting.
      if (isProgrammingError(error) || !isAskedToStop(this.firstMembership.control))
        this.hooks.fatal(error);
    };
    if (pool.startsOnDemand !== true || this.isPoolCarried) return undefined;
    return () => void pool.start(this.workerEvents()).catch(onFailure);
  }

  private workerEvents(): WorkerEvents {
    const { control } = this.firstMembership;
    return {
      ready: (worker) => {
        if (this.opened === null) this.readyEarly.push(worker);
        else this.opened.work.workerReady(worker);
      },
      recall: (worker) => this.opened?.work.slots.recall(worker) ?? false,
      result: (result) => {
        if (result.released !== true) control.onRan?.(result.durationMs);
        this.noteEndOfLostAttempt(result);
        this.opened?.work.workerResult(result);
      },
      bring: async (input) => (await this.inputSubmitter.promise)(input),
      follow: async (calls) => (await this.mapCallsReady.promise).follow(calls),
      hasResults: async () => (await this.mapCallsReady.promise).hasResults(),
      died: (reason, cause) => {
        // If an immediate stop was requested, the worker process was killed on purpose.
        const isKilling = control.now.aborted || jobStopOf(this.lifecycle.state) === 'now';
        const code = isKilling ? 'E_INTERRUPTED' : 'E_WORKERS';
        this.hooks.fatal(cause ?? new FlockstepError(code, reason));
      },
    };
  }

  /** True while the pool holds suspended commands whose leases this master has lost. */
  get isPoolCarried(): boolean {
    return this.pool !== null && this.pool === this.firstMembership.carried.pool;
  }

  /**
   * Keeps the commands of this evicted master alive until it has rejoined [P-335]. An exploration
   * keeps none, because the evaluation of a running executor cannot outlive its explorer.
   */
  carryAttempts(): void {
    const { pool, opened } = this;
    const { options, carried } = this.firstMembership;
    const isPossible = ridesOutOutages(options) && options.explore === undefined;
    if (!isPossible || this.isPoolCarried || pool?.handOver === undefined || opened === null)
      return;
    const attempts = opened.work.listUnsettled();
    if (attempts.length > 0) carried.take(pool, attempts, opened.run.revision);
  }

  private async resumeCarriedAttempts(): Promise<void> {
    if (!this.isPoolCarried) return;
    const { ports, view, incarnation, carried, own } = this.firstMembership;
    const { ledger, work, run } = this.parts;
    if (await this.awaitsCarriedItems()) return void this.retryCarriedAttempts();
    await carried.resume({
      ledger,
      work,
      revision: run.revision,
      events: this.workerEvents(),
      logPath: ports.directory.hostPath(layout.log(view.epoch, incarnation)),
      isActive: () => !isExiting(this.lifecycle.state),
    });
    work.setHold('rejoining', false);
    // The heartbeat renews the permit, on which the commands continue.
    own.beat();
  }

  /** Whether a new run may still select a carried item, which cannot be claimed until then. */
  private async awaitsCarriedItems(): Promise<boolean> {
    const { ports, view, carried } = this.firstMembership;
    const { isIncomplete } = await lastSelection(ports.directory, view.epoch);
    return isIncomplete && this.parts.ledger.isAnySetAside(carried.items);
  }

  /** Waits outside the queue of background tasks, because the listing needs this master's scan. */
  private async retryCarriedAttempts(): Promise<void> {
    await this.firstMembership.ports.clock.sleep(SELECTION_POLL_MS);
    if (!isExiting(this.lifecycle.state))
      this.queueBackgroundTask(() => this.resumeCarriedAttempts());
  }

  /**
   * Remembers all attempts of this evicted master, because their commands may damage the output of
   * later attempts (late-writes.ts). Only `--makes` paths are at risk, because each attempt has its
   * own `{out}`.
   */
  noteLostAttempts(): void {
    const { lateWrites } = this.firstMembership;
    if (!this.hasDeclaredPaths) return;
    for (const { running, ended } of this.opened?.work.listUnsettled() ?? []) {
      this.noteLostAttempt(running.lease);
      if (ended !== null) lateWrites.noteEnd(ended.result);
    }
  }

  private get hasDeclaredPaths(): boolean {
    return (this.firstMembership.options.makes?.length ?? 0) > 0;
  }

  private noteLostAttempt(lease: Lease): void {
    // Take the input's fields from the lease as well, because the ledger drops them once an item is
    // done.
    const state = this.parts.ledger.item(lease.item);
    this.firstMembership.lateWrites.add({ parent: null, ...state, ...lease });
  }

  /**
   * Starts the check of an attempt that has ended without its lease. Besides an eviction, that may
   * be because the lease was revoked, or because this master failed without a permit.
   */
  private noteEndOfLostAttempt(result: CommandResult): void {
    const { lateWrites, incarnation } = this.firstMembership;
    const lease = this.hasDeclaredPaths ? this.opened?.work.leaseOf(result) : undefined;
    if (lease === undefined) return;
    const { ledger } = this.parts;
    // A cancelled command is stopped, and no other attempt follows it.
    const wasReleased = ledger.wasRevoked(lease) && result.isStopped !== true;
    if (result.mayWriteLate === true || wasReleased) this.noteLostAttempt(lease);
    if (!lateWrites.isPending) return;
    lateWrites.noteEnd(result, ledger.item(lease.item)?.owner === incarnation);
    if (!isExiting(this.lifecycle.state)) this.repairLateWrites();
  }

  /**
   * Checks, in the background, the items whose commands this master killed when it was evicted
   * [P-334].
   */
  repairLateWrites(): void {
    const { lateWrites, ports } = this.firstMembership;
    if (!lateWrites.isPending || this.isRepairing) return;
    this.isRepairing = true;
    const isOver = (): boolean => isExiting(this.lifecycle.state);
    this.queueBackgroundTask(async () => {
      lateWrites.repair(this.parts.ledger, ports, isOver).then(
        () => {
          this.isRepairing = false;
          if (!isOver()) this.repairLateWrites();
        },
        (error: unknown) => {
          if (!isOver() || isProgrammingError(error)) this.hooks.fatal(error);
        },
      );
    });
  }

  /** Creates the ledger and the scheduler on the first call. Later calls only update the run. */
  open({ shards, ...run }: { readonly shards: number } & Run, membership: Membership): void {
    if (this.opened !== null) {
      const isOtherSelection = run.selection !== this.opened.run.selection;
      this.opened.run = run;
      // The selection changes if a master that had never opened the job becomes root. Scan again to
      // add this master's inputs to the new selection.
      if (isOtherSelection && this.lifecycle.hasBegun) this.scan({ rank: 0, size: 1 });
      return;
    }
    const { options, ports, view, control } = membership;
    const { directory, clock } = ports;
    const corpus = ports.corpus(view.epoch);
    this.hasInputOptions = corpus.namesInputs?.() !== false;
    const ledger = this.createLedger(shards, run, membership, corpus);
    invariant(this.pool !== null, 'the workers are started before the job is opened');
    const { workload, explorer, hybrid } = this.openWorkload(ledger, corpus);
    const work = new Scheduler({
      options,
      workload,
      epoch: view.epoch,
      host: membership.observation.identity?.host ?? '',
      clock,
      asksServer: () => ports.readsQuickly?.() === false,
      corpus,
      pool: this.pool,
      startWorkers: this.starterOnDemand(this.pool),
      ledger,
      emit: control.onEvent,
      markRefused: (text) => markRefused(directory, view.epoch, this.parts.run.selection, text),
      markSuspension: () => createMark(directory, capabilityMark('suspended-attempts')),
      attempts: control.attempts,
      onScanned: control.touch?.note,
      dependencies: this.changes?.dependenciesContext,
      ...this.hooks,
      isSilent: () => this.firstMembership.own.isSilent,
      isTimeUp: () => wasStoppedByTimeLimit(control),
      warn: (text, switches = {}) => ports.log.warn(switches, text),
      inform: (text) => ports.log.info(FOR_PEOPLE, text),
      nudge: () => ports.wakeup.nudge(),
    });
    work.setHold('rejoining', this.isPoolCarried);
    const mapCalls = this.createMapCalls(work, ledger, corpus);
    this.opened = { ledger, work, corpus, run, mapCalls, workload, explorer, hybrid };
    for (const worker of this.readyEarly.splice(0)) work.workerReady(worker);
  }

  private createLedger(
    shards: number,
    run: Run,
    membership: Membership,
    corpus: CorpusPort,
  ): Ledger {
    const { revision, outdated, selection } = run;
    const { options, ports, incarnation, view } = membership;
    const { directory, clock, random, log } = ports;
    const locks = locksOfKind(ports.locks, () => membership.lock.kind);
    return new Ledger(
      {
        epoch: view.epoch,
        shards,
        view: view.view,
        incarnation,
        members: view.members.map((member) => member.incarnation),
        maxAttempts: options.maxAttempts,
        retryDelaysMs: options.retryDelaysMs ?? [],
        host: membership.observation.identity?.host ?? '',
        revision,
        outdated,
        ...this.changes?.rerunRule(run),
        selection,
        scope: options.scope,
        retriesFailed: options.retryFailed === true,
        ...(options.feedback ? { filesOf: (...result) => corpus.resultFiles(...result) } : {}),
        ...this.heldCancels(corpus),
        opener: createLedgerOpener(ports, membership.requests),
        isFirstView: view.cause.kind === 'founded',
        mayPublish: this.hooks.hasValidProof,
        batchDelayMs: () => this.opened?.work.batchDelayMs ?? 0,
        // `--max-failures` counts the failures in the ledger, so with that option they must be
        // written at once rather than batched.
        batchesFailures: options.maxFailures === undefined,
        snapshotEvery: options.snapshotEvery,
      },
      { directory, locks, clock, random, log },
    );
  }

  private createMapCalls(work: Scheduler, ledger: Ledger, corpus: CorpusPort): MapCalls | null {
    if (work.slots.wants === null) return null;
    const { options, ports, resumed: isResumed } = this.firstMembership;
    const timeoutMs = contentTimeoutMs(options.memberTtlMs);
    return new MapCalls(work, { corpus, ledger, clock: ports.clock, timeoutMs, isResumed });
  }

  /** The ledger options that apply `cancel` requests made before their items were listed. */
  private heldCancels(corpus: CorpusPort): Pick<SelectorOptions, 'heldCancels' | 'onHeldCancel'> {
    const { ports, requests, view } = this.firstMembership;
    let held: ReturnType<typeof readHeldCancels> | undefined;
    return {
      heldCancels: () => {
        const { end } = requests;
        if (end.state.epoch !== view.epoch || end.state.hasHeldCancels !== true) return null;
        return (held ??= readHeldCancels(ports, end));
      },
      onHeldCancel: async (item, token) => corpus.supersede?.(item, token),
    };
  }

  private openWorkload(ledger: Ledger, corpus: CorpusPort): OpenWorkload {
    const { options } = this.firstMembership;
    const needsStaging = usesOut(options) || corpus.isStep?.() === true;
    if (options.explore === undefined) {
      const workload = options.feedback ? feedbackWorkload(corpus) : plainWorkload(needsStaging);
      return { workload, explorer: null, hybrid: null };
    }
    invariant(this.commands !== undefined, 'a master that explores has the code for it');
    const parts = { explore: options.explore, ledger, corpus, isListed: () => this.isListed };
    return this.commands.openExploration(this.firstMembership, this, parts);
  }

  /** Reads the ledger, once per process, and waits for `poolReady`. */
  ready(): Promise<void> {
    this.loading ??= (async () => {
      const { ledger, work, corpus } = this.parts;
      const { ports, view } = this.firstMembership;
      const { clock, directory } = ports;
      await this.recover(ledger);
      if (this.firstMembership.ports.versions !== undefined) await this.changes?.load(ledger);
      this.notices.load(ledger, this.parts.run);
      work.imports.enterJob();
      await this.poolReady;
      this.isReady = true;
      this.inputSubmitter.resolve(
        createInputSubmitter(work, { corpus, ledger, clock, directory, epoch: view.epoch }),
      );
      if (this.lifecycle.state.mayStart) work.setHold('view', false);
      this.firstMembership.ports.wakeup.nudge();
    })();
    // Callers that await the promise handle the rejection.
    this.loading.catch(handledElsewhere);
    return this.loading;
  }

  private recover(ledger: Ledger): Promise<void> {
    const recovered = ledger.recover();
    const states = recovered.then(() => ledger.states(), handledElsewhere);
    this.firstMembership.control.onLedger?.(states.then((read) => read ?? []));
    return recovered;
  }

  /**
   * Switches the ledger to `view` and resumes work. Call this once the lock is proved in that view.
   * `awaitRequests` must resolve when the stored user requests have been applied.
   */
  resume(view: View, awaitRequests: () => Promise<void>): void {
    const { ledger, work, run, mapCalls, explorer, hybrid } = this.parts;
    const members = view.members.map((member) => member.incarnation);
    if (ledger.view !== view.view)
      ledger.enterView({ view: view.view, members, selection: run.selection });
    mapCalls?.enterView(members);
    ledger.thaw('view');
    if (this.isReady) work.setHold('view', false);
    const loaded = this.ready();
    this.queueBackgroundTask(async () => {
      await loaded;
      await ledger.fence();
      await this.resumeCarriedAttempts();
      if (mapCalls !== null) {
        await mapCalls.withdrawLeftovers();
        this.mapCallsReady.resolve(mapCalls);
      }
      // Publish the results that dropped masters had committed but not published [P-58].
      await work.replayCommitting();
      await explorer?.enterView(members);
      hybrid?.enterView(view);
      // Apply pending user requests before scanning. Otherwise an older cancel could hit items that
      // the scan reopens.
      await awaitRequests();
      if (members[0] === this.firstMembership.incarnation) await this.selectAdditions();
    });
  }

  /**
   * Fences this master's shards against writers from earlier views, if that is still needed.
   * `resume` normally does it, but a group's ledger is opened only when its first item is added,
   * which can be later in the view.
   */
  fenceIfNeeded(): void {
    const { ledger } = this.parts;
    // A leaving master skips this, because its shards are fenced in the next view.
    if (this.isBusy || isLeaving(this.lifecycle.state)) return;
    if (ledger.needsFence) this.queueBackgroundTask(() => ledger.fence());
  }

  /**
   * Selects the items added with `add`. Each master does this when it first becomes the root,
   * because its predecessor may not have [P-246].
   */
  private async selectAdditions(): Promise<void> {
    const { ports, view, requests } = this.firstMembership;
    if (this.hasSelectedAdditions) return;
    this.hasSelectedAdditions = true;
    const { ledger } = this.parts;
    const run = { epoch: view.epoch, selection: this.parts.run.selection };
    const applied = { end: requests.end, until: ledger.selector.applied };
    for await (const { items, kept } of readAdditionsOfRun(ports, run, applied)) {
      await ledger.readShards(() => true);
      await ledger.add(items);
      if (kept !== undefined) await selectReused(ledger.selector, kept);
    }
  }

  /** Starts no command and writes no transaction until `resume`. */
  pause(): void {
    this.opened?.work.setHold('view', true);
    void this.opened?.ledger.freeze('view');
  }

  /** Queues a scan that adds `share`, this master's part of the inputs, to the ledger. */
  scan(share: Share): void {
    this.scans = stepScans(this.scans, 'requested');
    this.queueBackgroundTask(async () => {
      await this.ready();
      this.importing = this.runScan(share);
      this.importing.catch(this.hooks.fatal);
    });
  }

  private async runScan(share: Share): Promise<void> {
    const isComplete = await this.parts.work.imports.requestScan(share);
    this.scans = stepScans(this.scans, isComplete ? 'completed' : 'abandoned');
  }

  /**
   * Lists the inputs again, and adds any that other masters missed. Call this once every master has
   * added its share of the inputs [P-155].
   */
  rescan(): void {
    const { imports } = this.parts.work;
    this.importing = Promise.all([this.importing, imports.rescan()]).then(() => undefined);
    this.importing.catch(this.hooks.fatal);
  }

  async importsDone(): Promise<void> {
    await this.importing;
  }

  /** True if every requested scan has completed. */
  get hasImported(): boolean {
    return this.scans.kind === 'imported';
  }

  /** True while a background task is running or queued. */
  get isBusy(): boolean {
    return this.backgroundTaskCount > 0;
  }

  /**
   * Brings into the run the items that no input scan would find: those that programs added and, for
   * `--retry-failed` without input options, the failed ones [P-161, P-165]. The root master calls
   * this at the start of a run.
   */
  beginRun(): void {
    this.queueBackgroundTask(async () => {
      await this.ready();
      const { ledger, work } = this.parts;
      if (work.slots.bringsInputs) await ledger.selector.selectAddedByPrograms();
      if (this.firstMembership.options.retryFailed === true && !this.hasInputOptions)
        await ledger.selector.retryFailed();
    });
  }

  /**
   * Root only: true while some of the command line's inputs are not yet included in the job's
   * counts.
   */
  get isListing(): boolean {
    return this.hasLostListing || (this.hasInputOptions && !this.isListed);
  }

  /**
   * Root only, on entering a view: stops the run if its inputs are not all listed, and this master
   * cannot list them.
   */
  async stopIfListingIsLost({ options, ports, view }: Membership): Promise<void> {
    const { corpus, run } = this.parts;
    const isFirstRoot = this.firstMembership.rank === 0;
    // A master that did not start as root may have an empty standard input, as under mpirun.
    if (isFirstRoot && run.selection === view.view) this.ownSelection = run.selection;
    if (run.selection === this.ownSelection && corpus.pipeState?.() !== 'consumed') return;
    // An agent may start a run without inputs, whatever an earlier run has left unlisted.
    if (isFirstRoot && !this.hasInputOptions && options.continuesSelection !== true) return;
    this.hasLostListing =
      (await lastSelection(ports.directory, view.epoch)).isIncomplete &&
      !(await canFinishListing(corpus, ports.directory, view.epoch, run.selection));
    if (this.hasLostListing) this.hooks.stop();
  }

  /** Root only, on each main loop iteration: detects when all masters' inputs are in the ledger. */
  checkListing(): void {
    if (this.isListed || this.hasLostListing) return;
    const { ledger, work } = this.parts;
    const areAllImported =
      this.hasImported && !work.imports.mayAddInputs && ledger.owners.viewReport?.imported === true;
    if (!areAllImported && !work.imports.hasInitialFiles) return;
    this.isListed = true;
    this.queueBackgroundTask(() => this.endListing());
  }

  /**
   * Records that all inputs are listed, and then reports outdated results and other notices. With
   * `--touch`, it runs `touch` instead of reporting.
   */
  private async endListing(): Promise<void> {
    const { ports, view, control } = this.firstMembership;
    const { ledger, work, run } = this.parts;
    if (this.hasInputOptions) await markListed(ports.directory, view.epoch, run.selection);
    if (control.touch !== undefined) return this.touch(control.touch);
    const { pending, leased } = ledger.counts();
    await this.changes?.report(ledger, {
      first: work.imports.firstValues(),
      isWatching: work.imports.hasInitialFiles,
      hasNothingToDo: pending + leased === 0 && work.counters.attempts === 0,
    });
    if (this.hasInputOptions) await this.notices.reportAbandonedRerun(ledger, run);
    await this.notices.reportWaits(ledger);
  }

  /**
   * Carries out `--touch`, and then stops the master if pending items remain, so that none runs.
   */
  private async touch({ apply }: NonNullable<MasterControl['touch']>): Promise<void> {
    const { ports, view } = this.firstMembership;
    const { ledger, work } = this.parts;
    await apply({
      epoch: view.epoch,
      selector: ledger.selector,
      corpus: ports.corpus(view.epoch),
      accept: (...attempt) => work.commit.accept(...attempt),
    });
    if (ledger.counts().pending > 0) this.hooks.stop();
  }

  /**
   * Marks the revision as finished, so that repeating the same `--rerun` starts a new one [P-160].
   * The root master calls this when no items are left.
   */
  async endRun({ ports, view, options, incarnation }: Membership): Promise<void> {
    if (!this.isListed) await this.endListing();
    this.isListed = true;
    const { ledger, run, work, corpus } = this.parts;
    // With several masters, assume that a command ran, because the root master does not know the
    // others' attempt counts.
    const mayHaveRunCommands = view.members.length > 1 || work.counters.attempts > 0;
    const hasMissedNothing = view.cause.kind === 'founded' && !mayHaveRunCommands;
    if (this.firstMembership.control.touch === undefined)
      this.verdict = (await this.changes?.conclude(ledger, !hasMissedNothing)) ?? null;
    if (run.revisions.some(({ declared }) => declared !== undefined))
      await ports.corpus(view.epoch).settleSaved?.((text) => ports.log.warn(DESPITE_QUIET, text));
    // Warn about files that appeared among the inputs during the run, which the commands may have
    // written.
    if (mayHaveRunCommands) await warnAboutAppearedFiles(corpus, options, ports.log);
    if (run.outdated.size > 0)
      await endRerun(ports, { epoch: view.epoch, incarnation }, run, ledger);
  }

  /**
   * Checks the results on a master that has not heard the root master's verdict. The root master may
   * have failed or died while it was checking them.
   */
  async concludeAlone(): Promise<void> {
    if (this.firstMembership.control.touch === undefined)
      this.verdict = (await this.changes?.concludeAlone(this.parts.ledger)) ?? null;
  }

  /**
   * Runs `task` after all earlier ones. A failure is fatal. This does not use `SerialQueue`,
   * because no task may run after one has failed.
   */
  private queueBackgroundTask(task: () => Promise<void>): void {
    this.backgroundTaskCount += 1;
    this.backgroundTasks = this.backgroundTasks.then(task).then(() => {
      this.backgroundTaskCount -= 1;
      this.firstMembership.ports.wakeup.nudge();
    });
    this.backgroundTasks.catch(this.hooks.fatal);
  }
}
