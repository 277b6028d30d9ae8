/**
 * A master's interface to a job's ledger: which items exist, who holds each, and how each finished.
 * Every shard is a log of transactions. Any member may write to any shard, but each has one owner,
 * which fences and compacts it. Fencing a shard means writing a transaction in the current view,
 * after which masters of earlier views cannot write to it.
 *
 * No token is granted twice, and a request is durable when it resolves. This holds even if the
 * shard locks are broken (shard/shard.ts). A request that the item's state does not allow returns a
 * refusal instead of throwing.
 *
 * After the first failed file operation, every call rejects with that error. A transaction in
 * progress may or may not have been written; recovery in the next view determines which.
 */
import { invariant } from '../../base/errors/assert.ts';
import { FlockstepError, boundedText } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';
import { shardOf, type ShardState } from './rules/ledger.ts';
import type { NewItem, LedgerOutcome, LedgerRequest, Writer } from './rules/requests.ts';
import type {
  Lease,
  AttemptResult,
  ItemState,
  CommittingItem,
  Interruption,
  LedgerCounts,
  OperationOf,
} from '../../base/records/items/item.ts';
import { isFollower } from '../../base/records/items/input-share.ts';
import { leasesOf } from './rules/lease.ts';
import type { WorkReport, ViewRank } from './rules/shard-owners.ts';
import { committingIn, failedIn, ledgerDigest, type FailedItem } from './rules/counts.ts';
import { SHARDS_MAX, SNAPSHOT_EVERY_DEFAULT } from '../../base/records/limits.ts';
import { VISIBILITY_TIMEOUT_MS } from '../../base/records/timing.ts';
import { CommitBatch, isBatchable } from './commit-batch.ts';
import { isSetAside } from './rules/selection.ts';
import { readJob } from './selection/job-record.ts';
import { Claims, type ClaimFilter } from './claims.ts';
import { pacer } from '../../base/async/pacer.ts';
import { ShardOwners } from './shard-owners.ts';
import { LostLeases, type LeaseName } from './lost-leases.ts';
import { AddedInputCounter } from './input-count.ts';
import { Selector, type SelectionCounts } from './selection/selector.ts';
import { ShardLog } from './shard/shard.ts';
import {
  freshCounters,
  type LedgerContext,
  type LedgerCounters,
  type LedgerOptions,
  type LedgerPorts,
  type LedgerView,
  type Moved,
} from './types.ts';
import { identityRuleOf } from '../../base/records/legacy/identity-rule.ts';
import { LOCK_TIMEOUT_MS } from './shard/lock.ts';
import { hasRetained } from './rules/retained.ts';
import type { Job } from '../../base/records/record-kinds.ts';
import { isLedgerDeferred, lacksLedger } from './deferred.ts';
import { isError } from '../../base/errors/is-error.ts';
import { recoverEach } from './reader.ts';

export type { AttemptResult, Lease, Moved };

/**
 * Large shards are compacted one at a time, to save memory. A shard counts as large if its number
 * of items, multiplied by the number of shards that this master owns, reaches this value.
 */
const LARGE_ITEMS = 100_000;

const rankIn = ({ view, members }: LedgerView, incarnation: string): ViewRank => {
  invariant(members.includes(incarnation), 'the writer is a member of its view');
  return { rank: members.indexOf(incarnation), size: members.length, view };
};

export class Ledger {
  readonly counters: LedgerCounters = freshCounters();
  readonly #options: LedgerOptions;
  readonly #ports: LedgerPorts;
  readonly #logs: readonly ShardLog[];
  readonly claims: Claims;
  readonly batch: CommitBatch;
  /** Which member owns which shard, and what is known about the shards of the others. */
  readonly owners: ShardOwners;
  /** The IDs of the current view's members, in rank order. */
  #members: ReadonlySet<string>;
  #view: number;
  /** The last view in which this master fenced its own shards. */
  #fencedView = 0;
  /**
   * The job record, if the job started without items and its ledger has not been opened yet
   * (deferred.ts). Requests are queued until then.
   */
  #unopenedJob: Job | null = null;
  /** The last view in which this master has tried to open the ledger. */
  #openingView = 0;
  /**
   * The current reasons for suspending writes: a vote on whether the job is finished ('ballot'), or
   * a pause in work, as during a view change ('view').
   */
  readonly #freezes = new Set<'ballot' | 'view'>();
  readonly lost: LostLeases;
  #revocationChecks = 0;
  readonly selector: Selector;
  readonly addedInputs = new AddedInputCounter();
  /** Called when a request that ends a lease has been queued. */
  onMove: (lease: LeaseName) => void = () => undefined;
  /** Set once. Every later call rejects with this error. */
  #fatalError: Error | null = null;

  constructor(options: LedgerOptions, ports: LedgerPorts) {
    const { shards, members, incarnation, view } = options;
    invariant(Number.isInteger(shards) && shards >= 1 && shards <= SHARDS_MAX, 'shards in range');
    this.#options = options;
    this.#ports = ports;
    this.#members = new Set(members);
    this.#view = view;
    this.batch = new CommitBatch(ports.clock, options.batchDelayMs ?? (() => 0));
    this.lost = new LostLeases(incarnation, ports.clock, (item) => this.item(item));
    const context: LedgerContext = {
      ...options,
      ports,
      snapshotEvery: options.snapshotEvery ?? SNAPSHOT_EVERY_DEFAULT,
      lockTimeoutMs: options.lockTimeoutMs ?? LOCK_TIMEOUT_MS,
      visibilityTimeoutMs: options.visibilityTimeoutMs ?? VISIBILITY_TIMEOUT_MS,
      counters: this.counters,
      deltasUntil: Infinity,
      batchDelay: (queued) =>
        queued.every(({ request }) => isBatchable(request, options)) ? this.batch.wait() : null,
      halted: () =>
        this.#freezes.size > 0 || this.#unopenedJob !== null || this.#fatalError !== null,
      ended: () => this.#fatalError,
      fail: (error) => this.abandon(error),
      beforeApply: (transaction, state) => {
        this.lost.note(transaction, state);
        this.addedInputs.note(transaction, this.owners.masters === 1);
        this.claims.note(transaction, state);
      },
      onSnapshotLoaded: (before, after) => {
        this.lost.noteSnapshot(before, after);
        this.claims.waits.noteSnapshot(after);
        this.addedInputs.skip(after.items.size - before.items.size);
      },
      isFollowed: (shard) => this.owners.isOwn(shard),
    };
    const writer: Writer = { incarnation, view, members, selection: options.selection ?? 0 };
    this.#logs = Array.from({ length: shards }, (_, shard) => new ShardLog(context, shard, writer));
    this.owners = new ShardOwners(this.#logs, rankIn(options, incarnation), options.scope);
    this.selector = new Selector(options, {
      log: ports.log,
      logs: this.#logs,
      readAll: () => this.recoverSkippedShards(),
      submit: (shard, request) => this.#submit(this.#log(shard), request),
    });
    this.claims = new Claims({
      ...options,
      clock: ports.clock,
      members: () => this.#members,
      owners: this.owners,
      isAheadOfList: (item) => this.selector.isAheadOfList(item),
      isPaused: () => this.selector.isReselecting,
      hasLostItems: () => this.lost.hasExpired,
      submit: (log, request) => this.#submit(log, request),
    });
  }

  /**
   * Reads the logs and fences this master's own shards. Once every member has recovered, no master
   * of an earlier view can write to any shard, and the leases of such masters have expired.
   */
  async recover(): Promise<void> {
    const { epoch } = this.#options;
    try {
      await this.#ports.directory.makeDirectory(layout.locks(epoch));
      const job = this.#options.origin === undefined ? await readJob(this.#ports, epoch) : null;
      const origin = this.#options.origin ?? job?.incarnation ?? '';
      if (job !== null) this.selector.identity = identityRuleOf(job);
      if (job !== null && isLedgerDeferred(job)) this.#unopenedJob = job;
      this.#openIfNeeded();
      const isEmpty = this.#unopenedJob !== null;
      const isNew = isEmpty || (this.#members.has(origin) && this.isFounder);
      // To start faster, put off reading the other masters' shards in two cases:
      // - The job is new, so they hold nothing yet.
      // - The view is so large that this master has no share of the inputs to add (`isFollower`).
      //   It needs only the shards from which it claims items.
      const skipsOtherShards = isNew || isFollower(this.owners.rank);
      await recoverEach(
        this.#ports,
        this.#logs,
        origin,
        ({ shard }) => isEmpty || (skipsOtherShards && !this.owners.isOwn(shard)),
      );
      for (const { state } of this.#logs) this.claims.waits.noteSnapshot(state);
      if (isNew || !skipsOtherShards)
        this.addedInputs.begin(this.#members.has(origin) ? 0 : this.selector.count);
    } catch (error) {
      this.abandon(error);
      throw error;
    }
    await this.fence();
    await this.#restoreRetained();
  }

  /** Checks whether a deferred ledger has been opened, and opens it if a request is waiting. */
  #openIfNeeded(): void {
    const { opener } = this.#options;
    if (this.#unopenedJob === null) return;
    invariant(opener !== undefined, 'a deferred ledger can be opened');
    if (opener.isOpenIn(this.#view)) {
      this.#unopenedJob = null;
      this.wake();
    } else if (!this.isIdle && this.#openingView !== this.#view) {
      this.#openingView = this.#view;
      opener.open(this.#unopenedJob, this.#view).then(
        () => this.#openIfNeeded(),
        (error: unknown) => this.abandon(error),
      );
    }
  }

  /** True if there is a ledger, and this master has not fenced its shards in this view. */
  get needsFence(): boolean {
    if (this.#fencedView === this.#view) return false;
    return this.#unopenedJob === null || this.owners.knownPositions().some((number) => number > 0);
  }

  /**
   * Restores the previous results of items that an interrupted `--rerun` made pending but never
   * started (rules/retained.ts). Fencing a shard for a new selection restores them as a side
   * effect, so this fences every shard that has such items.
   *
   * That includes other masters' shards. This master cannot wait for their owners to fence them,
   * because it needs the restored results in order to check whether they are outdated.
   */
  async #restoreRetained(): Promise<void> {
    const { selection } = this.selector;
    const due = this.#logs.filter(({ state }) => state.selection < selection && hasRetained(state));
    await Promise.all(due.map((log) => this.#submit(log, { kind: 'fence' })));
  }

  /**
   * Reads the other masters' shards if `recover` skipped them to start faster. Call this before
   * adding inputs.
   */
  async recoverSkippedShards(): Promise<void> {
    if (this.addedInputs.isRead) return;
    await this.refresh();
    this.addedInputs.begin(this.selector.count);
    await this.#restoreRetained();
  }

  /** Whether this master has been a member since the first view of the run. */
  get isFounder(): boolean {
    return this.#options.isFirstView === true;
  }

  /**
   * Switches to a newer view of the job. The ledger must be frozen. Masters that are not in the
   * view lose their leases in each shard when that shard is fenced.
   */
  enterView(view: LedgerView): void {
    const { incarnation } = this.#options;
    this.#view = view.view;
    this.#members = new Set(view.members);
    this.selector.selection = view.selection ?? 0;
    this.owners.enterView(rankIn(view, incarnation));
    for (const log of this.#logs) log.enterView({ incarnation, ...view });
    this.#openIfNeeded();
  }

  /**
   * Applies the members' latest work reports. `reports` is indexed by rank, with null where this
   * master has none.
   */
  updateReports(reports: readonly (WorkReport | null)[]): void {
    if (this.owners.updateReports(reports)) this.claims.updateHealth();
  }

  /**
   * Fences this master's own shards in the current view. This also guarantees that it has read
   * their whole logs, because an append succeeds only at the end. A directory listing cannot
   * guarantee that: a stale one could hide pending items and make the job appear finished.
   */
  async fence(): Promise<void> {
    const view = this.#view;
    // There is nothing to write if the shards are already fenced or do not exist yet. In the latter
    // case, the root master has excluded earlier views with an entry in the job's request log
    // instead [P-321].
    if (!this.needsFence) return this.owners.markFenced();
    await Promise.all(this.owners.own.map((log) => this.#submit(log, { kind: 'fence' })));
    if (view !== this.#view) return;
    this.#fencedView = view;
    this.owners.markFenced();
  }

  /** The view in which this master writes. */
  get view(): number {
    return this.#view;
  }

  /** The number of the last applied transaction of each shard. */
  positions(): number[] {
    return this.#logs.map((log) => log.state.number);
  }

  /**
   * Reads each shard up to the given transaction number, which must be known to exist. The default
   * is the highest known number of each shard.
   */
  async catchUp(positions: readonly number[] = this.owners.knownPositions()): Promise<void> {
    invariant(positions.length === this.#logs.length, 'one position per shard');
    this.#checkAlive();
    for (const [shard, position] of positions.entries()) await this.#log(shard).readUntil(position);
  }

  /**
   * Reads all newly visible transactions. Listings may be stale, so this does not prove that the
   * end of a log was reached.
   */
  async refresh(): Promise<void> {
    this.#checkAlive();
    if (this.#unopenedJob && (await lacksLedger(this.#ports.directory, this.#unopenedJob))) return;
    const yieldIfDue = pacer(this.#ports.clock);
    for (const log of this.#logs) {
      await log.refresh();
      await yieldIfDue();
    }
  }

  /**
   * Refreshes one of the shards in which this master holds leases, in rotation. Polling is needed
   * because an outside process that revokes leases cannot notify the masters. Shards that this
   * master wrote within `freshMs` are skipped.
   */
  async checkRevocations(freshMs = 0): Promise<void> {
    this.#checkAlive();
    const { incarnation } = this.#options;
    const sinceMs = this.#ports.clock.now() - freshMs;
    const holding = this.#logs.filter(
      ({ state, writtenAtMs }) => writtenAtMs <= sinceMs && leasesOf(state, incarnation).length > 0,
    );
    if (holding.length > 0) await holding[this.#revocationChecks++ % holding.length]?.refresh();
  }

  /**
   * Reads the chosen shards up to their known positions, and then any further visible transactions.
   */
  async readShards(isChosen: (state: ShardState) => boolean): Promise<void> {
    this.#checkAlive();
    const known = this.owners.knownPositions();
    const yieldIfDue = pacer(this.#ports.clock);
    for (const log of this.#logs.filter(({ state }) => isChosen(state))) {
      await log.readUntil(known[log.state.shard] ?? 0);
      await log.refresh();
      await yieldIfDue();
    }
  }

  /** Whether this master's lease was revoked. */
  wasRevoked(lease: LeaseName): boolean {
    return this.lost.wasRevoked(lease);
  }

  /**
   * Compacts the logs of this master's own shards. `isImporting` means that inputs are still being
   * added, which affects when snapshots are written (`ShardLog.compact`).
   */
  compact(isImporting = false): void {
    if (this.#fatalError !== null) return;
    const { own } = this.owners;
    // Writing a snapshot takes several times its size in memory, so large shards are compacted one
    // at a time. They are ordered by the transaction number of their last compaction, so that each
    // gets a turn.
    for (const log of own.toSorted((a, b) => a.state.rolled - b.state.rolled))
      if (log.state.items.size * own.length < LARGE_ITEMS || !own.some((each) => each.isCompacting))
        log.compact(isImporting);
  }

  /** True if no request of this master is queued or being written. */
  get isIdle(): boolean {
    return this.#logs.every((log) => log.idle);
  }

  /** See `Selector.add`. */
  async add(items: readonly NewItem[], signal?: AbortSignal): Promise<SelectionCounts> {
    this.#checkAlive();
    return this.selector.add(items, signal);
  }

  /**
   * Claims at most `count` items, in start order (rules/order.ts). It tries this master's preferred
   * shards (normally its own) first, and turns to others if they have no item, or no top-priority
   * item. Pass `isBulk` for short commands, to claim from as few shards as possible when there are
   * several masters.
   */
  async claim(count: number, filter: ClaimFilter = 'any', isBulk = false): Promise<Lease[]> {
    this.#checkAlive();
    return this.claims.take(count, filter, isBulk);
  }

  /**
   * Takes back a lease that this master held before it was evicted [P-335]. Resolves to false if
   * the item has been granted, cancelled or released since.
   */
  async reclaim(lease: Lease): Promise<boolean> {
    const log = this.#logOf(lease.item);
    await this.readShards((state) => state === log.state);
    const outcome = await this.#submit(log, { kind: 'reclaim', lease });
    invariant(outcome.kind === 'claim', 'a reclaim request has a claim outcome');
    return outcome.leases.length > 0;
  }

  /** Whether the run has not selected one of these unfinished items, according to a fresh read. */
  async isAnySetAside(items: readonly string[]): Promise<boolean> {
    await this.readShards((state) => items.some((item) => this.#logOf(item).state === state));
    const states = items.flatMap((item) => this.item(item) ?? []);
    return states.some((state) => isSetAside(state, this.selector.selection));
  }

  /** Ends an attempt that has no result to publish. */
  complete({ item, token }: LeaseName, result: AttemptResult): Promise<Moved> {
    return this.#submitTransition({ kind: 'complete', item, token, result });
  }

  /**
   * Commits the item to this attempt's result. Publish the result only if this returns `ok`.
   * `record` is the digest of the result record. `details` holds either the serialized record
   * (`sealed`), if the ledger is to store it, or a summary of the attempt (`result`).
   */
  beginCommit(
    { item, token }: LeaseName,
    record: string,
    details: { readonly sealed?: string; readonly result?: AttemptResult } = {},
  ): Promise<Moved> {
    return this.#submitTransition({ kind: 'commit', item, token, record, ...details });
  }

  /**
   * Records an attempt for a finished or pending item without running a command. In one
   * transaction, it claims the item and applies `ending`, the operation that completes or commits
   * it.
   */
  accept(input: NewItem, ending: OperationOf<'complete' | 'commit'>): Promise<Moved> {
    const { item, token } = ending;
    const { revision } = this.#options;
    return this.#submitTransition({ kind: 'accept', item, token, input, revision, ending });
  }

  /**
   * Records that the result is published and durable. Also finishes the commit of a master that has
   * left.
   */
  finishCommit({ item, token }: LeaseName): Promise<Moved> {
    return this.#submitTransition({ kind: 'finish', item, token });
  }

  /**
   * Returns the item to pending, or fails it if no attempt is left or `final` is set. `said` is the
   * last line of the command's standard error. `exhausted` counts the time and memory limits that
   * the item has exceeded, so that a retry gets the next higher one.
   */
  fail(
    { item, token }: LeaseName,
    reason: string,
    options: Pick<OperationOf<'fail'>, 'said' | 'result' | 'exhausted'> & {
      readonly final?: boolean;
      /** Overrides `maxAttempts`. */
      readonly limit?: number;
      /** The wait before the next attempt. */
      readonly delayMs?: number;
    } = {},
  ): Promise<Moved> {
    const { final = false, said = '', result, exhausted, delayMs = 0 } = options;
    const limit = final ? 1 : (options.limit ?? this.#options.maxAttempts);
    return this.#submitTransition({
      kind: 'fail',
      item,
      token,
      reason: boundedText(reason),
      limit,
      ...(said === '' ? {} : { said }),
      ...(result === undefined ? {} : { result }),
      ...(delayMs === 0 ? {} : { delay: this.claims.waits.delayOf(delayMs) }),
      ...(exhausted === undefined ? {} : { exhausted }),
    });
  }

  /**
   * Records that this master cannot find the item's input. Once no member can find it, the item
   * fails or, with `setsAside`, is set aside.
   */
  miss({ item, token }: LeaseName, reason: string, setsAside = false): Promise<Moved> {
    const aside = setsAside ? ({ setAside: true } as const) : {};
    return this.#submitTransition({
      kind: 'miss',
      item,
      token,
      reason: boundedText(reason),
      ...aside,
    });
  }

  /**
   * Makes the item pending again without consuming an attempt. Use this if its command may have
   * started. `interrupted` says why the command was killed, if it was.
   */
  release({ item, token }: LeaseName, interrupted?: Interruption): Promise<Moved> {
    return this.#submitTransition({
      kind: 'release',
      item,
      token,
      ...(interrupted && { interrupted }),
    });
  }

  /**
   * Like `release`, for an item whose command never started. Any result retained from before a
   * rerun stays valid.
   */
  releaseUnstarted({ item, token }: LeaseName): Promise<Moved> {
    const retains = this.item(item)?.retains === true;
    return this.#submitTransition({
      kind: 'release',
      item,
      token,
      ...(retains && { unstarted: true }),
    });
  }

  /** Submits a request that changes one item's phase, and returns the new phase or the refusal. */
  async #submitTransition(request: Extract<LedgerRequest, { token: number }>): Promise<Moved> {
    this.#checkAlive();
    const submitted = this.#submit(this.#logOf(request.item), request);
    this.onMove(request);
    const outcome = await submitted;
    if (outcome.kind === 'moved') return { ok: true, phase: outcome.phase };
    invariant(outcome.kind === 'refused', 'a move request is either done or refused');
    return { ok: false, refusal: outcome.refusal };
  }

  /** The counts of the whole job, as far as this master knows them. */
  counts(): LedgerCounts {
    return this.owners.counts();
  }

  item(id: string): ItemState | null {
    return this.#logOf(id).state.items.get(id) ?? null;
  }

  /** The unfinished commits of departed masters in this master's own shards. */
  committing(): CommittingItem[] {
    const own = this.owners.own.map(({ state }) => state);
    return committingIn(own, this.#members);
  }

  /** Reads other masters' shards that hold failed items, until `limit` failed items are known. */
  async readFailed(limit: number): Promise<void> {
    this.#checkAlive();
    for (const log of this.owners.failing())
      if (this.failedItems(limit).length < limit) await log.refresh();
  }

  failedItems(limit: number): FailedItem[] {
    return failedIn(this.states(), limit);
  }

  /**
   * Resolves when this master has no transaction in progress. Later requests wait until `thaw`. The
   * ledger is frozen while the masters vote on whether the job is finished, and while work is
   * paused.
   */
  async freeze(why: 'ballot' | 'view' = 'ballot'): Promise<void> {
    this.#freezes.add(why);
    this.batch.flush();
    await Promise.all(this.#logs.map((log) => log.settled()));
  }

  thaw(why: 'ballot' | 'view' = 'ballot'): void {
    this.#freezes.delete(why);
    this.wake();
  }

  /**
   * Resumes writing queued requests. Writes wait while `LedgerOptions.mayPublish` returns false, so
   * call this whenever that may have changed.
   */
  wake(): void {
    for (const log of this.#logs) log.wake();
  }

  /**
   * The value that masters compare when voting on whether the job is finished. Equal digests mean
   * that they know of the same transactions.
   */
  digest(): string {
    return ledgerDigest(this.#options.epoch, this.owners.knownPositions());
  }

  /** The live shard states, which later transactions mutate. */
  states(): readonly ShardState[] {
    return this.#logs.map((log) => log.state);
  }

  /** Rejects queued requests, and waits for writes in progress. */
  async stop(): Promise<void> {
    this.abandon(
      new FlockstepError(
        'E_INTERRUPTED',
        'this master is shutting down and did not record its latest progress, ' +
          'so the affected items may run again',
      ),
    );
    await Promise.all(this.#logs.map((log) => log.settled()));
    await Promise.all(this.#logs.map((log) => log.compacted()));
  }

  /**
   * Stops writing after a fatal coordination error. A transaction that is already being written may
   * still succeed.
   */
  abandon(error: unknown): void {
    if (this.#fatalError !== null) return;
    this.#fatalError = isError(error) ? error : new Error(String(error));
    this.wake();
  }

  #checkAlive(): void {
    if (this.#fatalError !== null) throw this.#fatalError;
  }

  #submit(log: ShardLog, request: LedgerRequest): Promise<LedgerOutcome> {
    this.#checkAlive();
    if (!isBatchable(request, this.#options)) this.batch.flush();
    const outcome = log.submit(request);
    this.#openIfNeeded();
    return outcome;
  }

  #log(shard: number): ShardLog {
    const log = this.#logs[shard];
    invariant(log !== undefined, 'the shard exists');
    return log;
  }

  #logOf(item: string): ShardLog {
    return this.#log(shardOf(item, this.#logs.length));
  }
}
