/**
 * Tracks which shards this master owns, and what the other members report about theirs, so that a
 * master need not read logs in which it has no work.
 *
 * For example, suppose that rank 0 owns shard 0 and rank 1 owns shard 1. Rank 0 reads all of shard
 * 0, and publishes its item counts in its register (state file). For shard 1 it tracks only the
 * latest transaction number, and reads the log only to claim items there.
 *
 * `knownPositions` covers every transaction that this master wrote, read or saw reported. Reports
 * may be stale until all masters have stopped writing (coordinator/lifecycle/quiescence.ts).
 */
import { hasPendingInScope, type ItemScope } from './rules/scope.ts';
import {
  combineReports,
  ownShardsReport,
  areShardsQuiet,
  sumCounts,
  shardOwner,
  fallbackShard,
  withUnreadPending,
  type ViewRank,
  type ViewReport,
  type WorkReport,
} from './rules/shard-owners.ts';
import { completeListing, type ListingReport } from '../../base/records/items/input-share.ts';
import { countsOf, firstUnfinishedPosition } from './rules/counts.ts';
import type { LedgerCounts } from '../../base/records/items/item.ts';
import { isMapCall } from '../../base/records/items/map-call.ts';
import { MASTERS_INLINE_MAX } from '../../base/records/limits.ts';
import { shardOf, type ShardState } from './rules/ledger.ts';
import type { ShardLog } from './shard/shard.ts';

/** What is reported about a shard that another member owns. */
export interface ShardHint {
  /** The shard's latest reported transaction number. */
  readonly number: number;
  readonly hasPending: boolean;
}

const areAllMapCalls = (items: Iterable<string>): boolean => {
  for (const item of items) if (!isMapCall(item)) return false;
  return true;
};

export class ShardOwners {
  /**
   * A summary of the latest input scan whose items have all been added to the ledger. Unlike the
   * other reports, it is retained across view changes.
   */
  listing: ListingReport | undefined;
  private readonly scope: ItemScope | undefined;
  /**
   * Caches the result of `pendingInScope` for each shard. `size` is 1 if an item named by `--only`
   * was pending as of transaction `number`, and otherwise 0.
   */
  private readonly pendingInScopeCache = new Map<
    number,
    { readonly number: number; readonly size: number }
  >();
  private readonly logs: readonly ShardLog[];
  /**
   * The shard from which this master claims items first if it owns none (see `fallbackShard`). It
   * is chosen only once. Losing a member changes all higher ranks, so recomputing it would force
   * all those masters to read a different shard's log.
   */
  private readonly fallbackShardNumber: number;
  rank = 0;
  /** The number of members in the view. */
  masters = 1;
  /**
   * The work reports by rank; null until a member reports in this view. Only root reads those of
   * all members.
   */
  reports: readonly (WorkReport | null)[] = [];
  /** Root's report on all members in this view. */
  viewReport: ViewReport | null = null;
  /** For each shard, the highest transaction number that any member has reported. */
  private readonly reportedPositions: number[];
  /**
   * True once this master has written to its own shards in this view (fenced them), which proves
   * that their states are current.
   */
  private isFenced = false;
  /** The job's latest item counts as summed by the root master, or null until there are any. */
  private totals: LedgerCounts | null = null;

  constructor(logs: readonly ShardLog[], viewRank: ViewRank, scope?: ItemScope) {
    this.scope = scope;
    this.fallbackShardNumber = fallbackShard(viewRank, logs.length);
    this.logs = logs;
    this.reportedPositions = logs.map(() => 0);
    this.enterView(viewRank);
  }

  enterView({ rank, size }: { readonly rank: number; readonly size: number }): void {
    this.rank = rank;
    this.masters = size;
    this.reports = [];
    this.viewReport = null;
    this.isFenced = false;
  }

  /**
   * Call this during a view change. In a job with many masters, it discards the reports of pending
   * items in shards that this master is not already using. Those reports are not updated during the
   * change, and reading further shards because of stale reports would delay the new view's lock
   * proof.
   */
  forgetPending(): void {
    if (this.masters <= MASTERS_INLINE_MAX) return;
    const isInUse = (shard: number): boolean =>
      this.prefers(shard) || Number.isFinite(this.logs[shard]?.writtenAtMs);
    this.viewReport &&= {
      ...this.viewReport,
      pendingIn: this.viewReport.pendingIn.filter(isInUse),
    };
  }

  markFenced(): void {
    this.isFenced = true;
  }

  isOwn(shard: number): boolean {
    return shardOwner(shard, this.masters) === this.rank;
  }

  ownsItem(item: string): boolean {
    return this.isOwn(shardOf(item, this.logs.length));
  }

  /**
   * A master claims from its own shards first. If it owns none, it shares one with another member.
   */
  prefers(shard: number): boolean {
    return this.rank < this.logs.length ? this.isOwn(shard) : shard === this.fallbackShardNumber;
  }

  /**
   * All shards, starting at this master's rank. That spreads masters over the shards, and keeps
   * each master's items in few shards and so in few transactions.
   */
  get inOrder(): ShardLog[] {
    const first = this.rank % this.logs.length;
    return [...this.logs.slice(first), ...this.logs.slice(0, first)];
  }

  /**
   * All shards, starting with those in which the root master reports pending items, in order of
   * backlog.
   */
  get byBacklog(): ShardLog[] {
    const reported = (this.viewReport?.pendingIn ?? []).flatMap((shard) => this.logs[shard] ?? []);
    return [...new Set([...reported, ...this.inOrder])];
  }

  get own(): ShardLog[] {
    return this.logs.filter(({ state }) => this.isOwn(state.shard));
  }

  private ownStates(): ShardState[] {
    return this.own.map(({ state }) => state);
  }

  /** Applies the members' work reports, indexed by rank. Returns false if they are unchanged. */
  updateReports(reports: readonly (WorkReport | null)[]): boolean {
    if (
      reports.length === this.reports.length &&
      reports.every((report, rank) => report === this.reports[rank])
    )
      return false;
    for (const [rank, report] of reports.entries())
      if (report !== null && report !== this.reports[rank])
        for (const [shard, number] of report.positions.entries())
          this.reportedPositions[shard] = Math.max(this.reportedPositions[shard] ?? 0, number);
    this.reports = reports;
    if (this.rank !== 0) this.viewReport = reports[0]?.all ?? this.viewReport;
    this.listing = this.viewReport?.listing ?? this.listing;
    return true;
  }

  /** The highest transaction number of each shard that this master knows to exist. */
  knownPositions(): number[] {
    return this.logs.map(({ state }, shard) =>
      Math.max(state.number, this.reportedPositions[shard] ?? 0),
    );
  }

  /**
   * The transaction number to read up to in each shard, or null if there is nothing to read. Unless
   * `all` is set, only this master's own shards are considered.
   */
  catchUpTargets(all: boolean): number[] | null {
    const known = this.knownPositions();
    const wanted = this.logs.map(({ state }, shard) =>
      all || this.isOwn(shard) ? (known[shard] ?? 0) : state.number,
    );
    return this.logs.some(({ state }, shard) => state.number < (wanted[shard] ?? 0))
      ? wanted
      : null;
  }

  /**
   * True if this master has read its own shards up to their known positions and found no unfinished
   * item. Pending `Cluster.map` calls are ignored: if a program is still waiting for them, its own
   * member reports being busy.
   */
  get isQuiet(): boolean {
    const own = this.ownStates().map((state) => {
      const { shard, number, pending, leased, committing } = state;
      const counted = areAllMapCalls(pending) ? { size: 0 } : this.pendingInScope(state);
      return { shard, number, pending: counted, leased, committing };
    });
    return this.isFenced && areShardsQuiet(own, this.knownPositions());
  }

  /**
   * Tells `isQuiet` whether the shard has a pending item that this run may claim. The result's
   * `size` is 0 if it has none. Without `--only`, the result is simply the set of pending items.
   * With `--only`, the search stops at the first item that the option names, so `size` is 0 or 1.
   */
  private pendingInScope(state: ShardState): { readonly size: number } {
    const { shard, number, pending } = state;
    if (this.scope === undefined) return pending;
    const known = this.pendingInScopeCache.get(shard);
    if (known?.number === number) return known;
    const counted = { number, size: Number(hasPendingInScope(this.scope, state)) };
    this.pendingInScopeCache.set(shard, counted);
    return counted;
  }

  /** The counts of this master's own shards, for its register. */
  ownReport(): Pick<WorkReport, 'home'> {
    return this.isFenced ? { home: ownShardsReport(this.ownStates()) } : {};
  }

  /**
   * Builds the root master's summary of all members. `own` is its own work report, `mail` describes
   * the members' calls (see `combineReports`), and `silent` lists the unresponsive ranks.
   */
  reportOfView(
    own: WorkReport,
    mail: Pick<ViewReport, 'calling' | 'mailed'>,
    silent: readonly number[] = [],
  ): Pick<WorkReport, 'totals' | 'all'> {
    const totals = this.counts();
    const reports = Array.from({ length: this.masters }, (_, rank) => this.reports[rank] ?? null);
    reports[this.rank] = own;
    for (const rank of silent)
      reports[rank] &&= withUnreadPending(reports[rank], this.knownPositions(), {
        rank,
        size: this.masters,
      });
    const listing = completeListing(reports.map((report) => report?.listing)) ?? this.listing;
    this.listing = listing;
    const viewReport = combineReports(reports, mail);
    const pendingIn = [...new Set([...viewReport.pendingIn, ...this.unreportedShards(reports)])];
    this.viewReport = { ...viewReport, pendingIn, ...(listing && { listing }) };
    return { ...(this.totals === null ? {} : { totals }), all: this.viewReport };
  }

  /**
   * The shards whose owners have not reported in this view, because they are still reading them.
   * The caller lists these shards as having pending items. Otherwise the masters that claim from
   * them would switch to other shards, and each would have to read another log. This applies only
   * to jobs with many masters.
   */
  private unreportedShards(reports: readonly (WorkReport | null)[]): number[] {
    if (this.masters <= MASTERS_INLINE_MAX) return [];
    return [...this.logs.keys()].filter(
      (shard) => reports[shardOwner(shard, this.masters)]?.home === undefined,
    );
  }

  /**
   * The item counts of the whole job, as summed by the root master. Until those totals are
   * available, the counts come from this master's own copies of the shard states.
   */
  counts(): LedgerCounts {
    const totals = this.rank === 0 ? this.sumOwnerCounts() : this.reports[0]?.totals;
    if (totals !== undefined) this.totals = totals;
    return this.totals ?? countsOf(this.logs.map(({ state }) => state));
  }

  /**
   * False while `counts` relies on this master's own copies of the shard states, whose logs it may
   * not have read yet.
   */
  get hasTotals(): boolean {
    return this.totals !== null;
  }

  /**
   * Estimates the number of pending and leased items. The root master's totals may not include
   * newly added items yet, so the count in this master's own shards is used if it is higher.
   */
  unfinishedCount(): number {
    const { pending, leased } = this.counts();
    const own = this.ownStates().map((state) => state.pending.size + state.leased.size);
    return Math.max(
      pending + leased,
      own.reduce((sum, count) => sum + count, 0),
    );
  }

  /** Adds up the counts of all owners. Undefined until each has reported in this view. */
  private sumOwnerCounts(): LedgerCounts | undefined {
    const parts: LedgerCounts[] = [];
    for (let rank = 0; rank < this.masters; rank++) {
      const ownReport = this.reports[rank]?.home;
      if (rank === this.rank && this.isFenced) parts.push(countsOf(this.ownStates()));
      else if (ownReport !== undefined) parts.push(ownReport);
      else return undefined;
    }
    return sumCounts(parts);
  }

  /**
   * Whether another member reports that all its commands fail immediately, and how many items it
   * has claimed (`taken`). Null if unknown. Only the root master has per-member counts. The others
   * get the total for all healthy members, which suffices to detect whether any is claiming items.
   */
  healthOf(rank: number): { readonly failing: boolean; readonly taken: number } | null {
    if (rank === this.rank) return null;
    const { viewReport } = this;
    if (this.rank !== 0)
      return viewReport && { failing: viewReport.failing.includes(rank), taken: viewReport.taken };
    const { failing, taken } = this.reports[rank] ?? {};
    return failing === undefined || taken === undefined ? null : { failing, taken };
  }

  /**
   * Returns a shard's latest reported transaction number, and whether it is reported to have
   * pending items. Returns null for this master's own shards, and until the root master has
   * reported. The caller then uses the local state.
   */
  hintOf({ state }: ShardLog): ShardHint | null {
    if (this.isOwn(state.shard) || this.viewReport === null) return null;
    const number = this.reportedPositions[state.shard] ?? 0;
    return { number, hasPending: this.viewReport.pendingIn.includes(state.shard) };
  }

  /** The shards of other masters that hold failed items. */
  failing(): ShardLog[] {
    return this.logs.filter(
      ({ state }) => !this.isOwn(state.shard) && this.viewReport?.failedIn.includes(state.shard),
    );
  }

  /**
   * The position in the input list of the first unfinished item in this master's own shards, or
   * Infinity if there is none.
   */
  firstOpen(): number {
    return firstUnfinishedPosition(this.ownStates());
  }

  /** Whether any member reports an idle worker. */
  get hasIdleWorkers(): boolean {
    return (this.viewReport?.hungry ?? 0) > 0;
  }
}
