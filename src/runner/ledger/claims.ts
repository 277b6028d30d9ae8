/**
 * Chooses which items a master claims next, and from which shards. Each shard is a log of
 * transactions, and has one master as its owner. A master claims from its preferred shards
 * (normally those that it owns) first, and helps with others when those are empty. An item's `rank`
 * is its priority, where 0 runs first. A "large view" has more than MASTERS_INLINE_MAX masters.
 *
 * An item suspected of killing its master must run alone. It is claimed only with the filter
 * `alone`, which the caller uses when it holds no other lease. An item that appears claimable may
 * be gone by the time of the claim.
 */
import { invariant } from '../../base/errors/assert.ts';
import type { Clock } from '../../base/ports/clock.ts';
import { helperWaitMs, shardToHelp } from './rules/helping.ts';
import { HostHealth, type ObservedFailure } from './rules/host-health.ts';
import { lossesAlone } from './rules/lease.ts';
import { OpenRetries } from './rules/open-retries.ts';
import { inStartOrder, priorityOf, sharesOf } from './rules/order.ts';
import { Draft, claimableIn, type ClaimPredicate, type ShardState } from './rules/ledger.ts';
import {
  REQUEST_OPERATIONS_MAX,
  type LedgerOutcome,
  type LedgerRequest,
  type LedgerRequestOf,
} from './rules/requests.ts';
import { RetryWaits } from './rules/retry-waits.ts';
import type { ItemState, Lease } from '../../base/records/items/item.ts';
import { MASTERS_INLINE_MAX } from '../../base/records/limits.ts';
import type { Transaction } from '../../base/records/record-kinds.ts';
import { isInScope } from './rules/scope.ts';
import type { ShardOwners } from './shard-owners.ts';
import type { ShardLog } from './shard/shard.ts';
import type { LedgerOptions, LedgerView } from './types.ts';

/**
 * Which items to claim:
 * - `any`: all items except those that must run alone
 * - `alone`: items that must run alone
 * - `trial`: items that can still be retried if this attempt fails
 * - `too-large`: items that fit on no host, which are claimed in order to fail them
 * - `retry`: only items that have failed before, so that they run ahead of new items
 */
export type ClaimFilter = 'any' | 'alone' | 'trial' | 'too-large' | 'retry';

/**
 * Restricts claims according to the items' resource requirements (runner/scheduler/admission.ts).
 */
export interface ClaimLimits {
  /** Whether this master could run the item if it ran nothing else. */
  canHold(item: ItemState, key: string): boolean;
  /** Whether the item fits on no host. */
  isTooLarge(item: ItemState): boolean;
  /**
   * Returns a stateful predicate for one claim, which accepts items until the free resources are
   * used up.
   */
  newBudget(): (item: ItemState) => boolean;
}

export interface ClaimContext extends Omit<LedgerOptions, keyof LedgerView> {
  readonly clock: Clock;
  readonly members: () => ReadonlySet<string>;
  readonly owners: ShardOwners;
  /**
   * Whether an item that precedes this one in the input list may not have reached its shard yet, so
   * that claiming this one would start it out of order.
   */
  readonly isAheadOfList: (item: ItemState) => boolean;
  /**
   * True while the items of an earlier selection are being selected again, and only some shards
   * have been updated. No claims are made meanwhile, because they would take items out of order.
   */
  readonly isPaused: () => boolean;
  /** True if some pending items may belong to an evicted master. */
  readonly hasLostItems: () => boolean;
  readonly submit: (log: ShardLog, request: LedgerRequest) => Promise<LedgerOutcome>;
}

/** A log with at most this many unread transactions is cheap to catch up with. */
const NEAR_TRANSACTIONS = 64;
/** A master counts as working for this long after its last claim. */
const WORKING_MS = 5_000;
/**
 * Limits the time spent on slow searches for claimable items. If such a search finds nothing, the
 * next one waits for this multiple of its duration: 200 ms after a search of 10 ms.
 */
const SEARCH_PAUSE_FACTOR = 20;
/** A search for claimable items that takes longer than this counts as slow. */
const LONG_SEARCH_MS = 5;
/** How often a master that prioritizes retries polls other masters' shards for them. */
const RETRY_POLL_MS = 1_000;
/**
 * After a failure, a master leaves the retry to other masters for this multiple of the failed
 * attempt's duration. They need that time to finish a command and free a worker. Without the wait,
 * a faulty host could use up all the item's attempts.
 */
const RETRY_WAIT_DURATIONS = 10;

/** The state of a master whose commands all fail quickly while another master is healthy. */
export interface Trouble {
  /** The number of quick failures since this master's last success. */
  readonly failures: number;
  readonly last: ObservedFailure | null;
  /** Whether a healthy master is claiming items. */
  readonly othersWork: boolean;
}

export class Claims {
  readonly health = new HostHealth();
  /** The items that are waiting for their retry delay to expire. */
  readonly waits: RetryWaits;
  limits: ClaimLimits | null = null;
  /** If set, only items whose keys satisfy this predicate are claimed. See `WorkerPool.wants`. */
  wants: ((item: string) => boolean) | null = null;
  /** For each filter, the time before which an unsuccessful search is not repeated. */
  private readonly noneUntilMs = new Map<ClaimFilter, number>();
  private readonly context: ClaimContext;
  /**
   * In a large view, the shard in which this master claims while its preferred ones have no item.
   */
  private helpedShard: ShardLog | null = null;
  /**
   * The start of this master's wait before it helps with another master's shard, or null if it is
   * not waiting. In a large view, helpers wait for different lengths of time, so that they do not
   * all read a shard and compete for a few items.
   */
  private waitingSinceMs: number | null = null;
  /** How many times this master has switched shards since it last obtained a lease. */
  private misses = 0;
  readonly retries = new OpenRetries();
  /** If so, an ordinary claim must not take a retry that a claim of retries leaves to others. */
  private putsRetriesFirst = false;
  private retriesPolledAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: ClaimContext) {
    this.context = context;
    this.waits = new RetryWaits(context.clock, context.host ?? '', context.retryDelaysMs ?? []);
  }

  /**
   * Updates the records of host health and retries from a ledger transaction. Call this before the
   * transaction is applied to the shard's state.
   */
  note(transaction: Transaction, { items, shard }: ShardState): void {
    const { clock, incarnation } = this.context;
    const isCounted = transaction.incarnation === incarnation;
    this.health.note(transaction, { items, atMs: clock.now(), isCounted });
    this.waits.note(transaction.operations);
    this.retries.note(shard, transaction.operations);
  }

  /** Updates the health of the other members from their work reports. */
  updateHealth(): void {
    const { clock, members, owners } = this.context;
    const atMs = clock.now();
    for (const [rank, member] of [...members()].entries()) {
      const report = owners.healthOf(rank);
      if (report !== null) this.health.recordReport(member, { ...report, atMs });
    }
  }

  /**
   * Counts a failure towards this master's failure streak without waiting for the ledger write.
   * Writes can be delayed and batched, which would make failures look consecutive even if there
   * were successes in between. `name` is the item's name, and `isOfHost` means that the host is
   * known to be at fault.
   */
  recordFailure(
    name: string,
    failed: Pick<LedgerRequestOf<'fail'>, 'reason' | 'said' | 'result' | 'exhausted'>,
    isOfHost = false,
  ): void {
    const { reason, said = '', result, exhausted } = failed;
    if (result === undefined || exhausted !== undefined) return;
    const failure = { name, reason, said };
    this.health.recordFailure(this.context.incarnation, failure, result.durationMs, isOfHost);
  }

  /** Records a success on this master immediately, because it ends a streak of failures. */
  recordSuccess(): void {
    this.health.recordSuccess(this.context.incarnation);
  }

  private predicateFor(filter: ClaimFilter): ClaimPredicate {
    const { incarnation, maxAttempts, clock, members, owners, isAheadOfList, scope } = this.context;
    const actor = { incarnation, members: members() };
    const nowMs = clock.now();
    if (filter === 'too-large')
      return (_, state) => isInScope(scope, state) && this.limits?.isTooLarge(state) === true;
    this.putsRetriesFirst ||= filter === 'retry';
    const durations = this.putsRetriesFirst ? this.retryWaitDurations : 0;
    const isWanted: ClaimPredicate = (item, state) =>
      isInScope(scope, state) &&
      this.wants?.(item) !== false &&
      !this.waits.isWaiting(item, state, nowMs) &&
      this.limits?.canHold(state, item) !== false &&
      (lossesAlone(state) !== null) === (filter === 'alone') &&
      (filter !== 'trial' || state.attempts + 1 < maxAttempts) &&
      !(owners.masters === 1 && isAheadOfList(state)) &&
      !this.health.isForOthers(item, actor, nowMs, durations);
    return filter === 'retry' ? this.retries.narrow(isWanted) : isWanted;
  }

  /**
   * How long to leave a retry to other masters, as a multiple of the failed attempt's duration.
   * Zero in a large view, where masters do not poll for each other's retries.
   */
  private get retryWaitDurations(): number {
    return this.isLargeView ? 0 : RETRY_WAIT_DURATIONS;
  }

  /** Whether any shard may have an item for this master. */
  has(filter: ClaimFilter): boolean {
    const now = this.context.clock.now();
    if (this.context.isPaused() || now < (this.noneUntilMs.get(filter) ?? now)) return false;
    const isWanted = this.predicateFor(filter);
    const logs =
      filter === 'retry'
        ? [...this.shardsToPoll(), ...this.shardsKnownToHold(isWanted)]
        : this.candidateShards(isWanted);
    if (logs.length > 0) return true;
    // The search may have scanned every pending item, if all are too large, delayed or unwanted.
    // Cache the negative result, because that is too slow to repeat on every call.
    const searchedMs = this.context.clock.now() - now;
    const isSelective = this.wants !== null || this.context.scope !== undefined;
    const isLong = isSelective && searchedMs > LONG_SEARCH_MS;
    if (isLong || this.limits !== null || this.waits.size > 0)
      this.noneUntilMs.set(filter, now + SEARCH_PAUSE_FACTOR * searchedMs);
    return false;
  }

  private shardsKnownToHold(isWanted: ClaimPredicate): ShardLog[] {
    return this.context.owners.inOrder.filter((log) => this.countClaimable(log, isWanted) > 0);
  }

  /** Counts the claimable items in this master's copy of the shard, up to `countMax`. */
  private countClaimable({ state }: ShardLog, isWanted: ClaimPredicate, countMax = 1): number {
    return claimableIn(state, this.context.incarnation, { count: countMax, isWanted });
  }

  /**
   * The shards to refresh in search of retries, since a master on which an item failed leaves the
   * retry to its peers (rules/host-health.ts). Only shards with few unread transactions are
   * included.
   */
  private shardsToPoll(): ShardLog[] {
    const { owners, clock } = this.context;
    if (this.isLargeView || clock.now() - this.retriesPolledAtMs < RETRY_POLL_MS) return [];
    return owners.inOrder.filter(
      (log) => this.unreadCount(log) > 0 && this.unreadCount(log) <= NEAR_TRANSACTIONS,
    );
  }

  private async shardsWithRetries(isWanted: ClaimPredicate): Promise<ShardLog[]> {
    const polled = this.shardsToPoll();
    await Promise.all(polled.map((log) => log.refresh()));
    if (polled.length > 0) this.retriesPolledAtMs = this.context.clock.now();
    return this.shardsKnownToHold(isWanted);
  }

  /**
   * Whether this master holds the item's lease, or is only waiting for a delay to expire before
   * claiming it.
   */
  isHeldOrDeferred(item: string, state: ItemState): boolean {
    const { incarnation, members, clock } = this.context;
    if (state.phase !== 'pending') return state.phase === 'leased' && state.owner === incarnation;
    const actor = { incarnation, members: members() };
    return (
      this.waits.isWaiting(item, state, clock.now()) ||
      this.health.isForOthers(item, actor, clock.now(), this.retryWaitDurations)
    );
  }

  /**
   * Whether a preferred shard has a top-priority item (rank 0), so that no other shard can offer a
   * better one.
   */
  hasTopPriorityItem(): boolean {
    const { owners } = this.context;
    const isWanted = this.predicateFor('any');
    return owners.inOrder.some(
      (log) => owners.prefers(log.state.shard) && this.startsWithTopPriority(log, isWanted),
    );
  }

  private startsWithTopPriority({ state }: ShardLog, isWanted: ClaimPredicate): boolean {
    const [first] = new Draft(state, this.context.incarnation).pending(isWanted);
    return first !== undefined && priorityOf(first[1]).rank === 0;
  }

  /**
   * The preferred shards that may have a claimable item or, if there are none, the other shards
   * that may.
   */
  private candidateShards(isWanted: ClaimPredicate): ShardLog[] {
    const { owners } = this.context;
    const logs = owners.inOrder;
    const preferred = logs.filter(
      (log) => owners.prefers(log.state.shard) && this.mayHold(log, isWanted),
    );
    if (preferred.length > 0) {
      this.waitingSinceMs = null;
      return preferred;
    }
    if (this.isLargeView) return this.shardsToHelp(isWanted);
    return logs.filter((log) => this.mayHold(log, isWanted));
  }

  /**
   * Returns at most one shard, because helping with a shard requires reading its log
   * (rules/helping.ts).
   */
  private shardsToHelp(isWanted: ClaimPredicate): ShardLog[] {
    const { owners, clock } = this.context;
    if (this.helpedShard !== null && this.mayHold(this.helpedShard, isWanted))
      return [this.helpedShard];
    if (owners.viewReport?.pendingIn.length === 0) this.waitingSinceMs = null;
    const logs = owners.byBacklog.filter((log) => this.mayHold(log, isWanted));
    const log = shardToHelp(logs, owners.rank);
    if (log === undefined) return [];
    const { leased, pending } = owners.counts();
    const waitMs = helperWaitMs(owners.rank, {
      masters: owners.masters,
      leased,
      pending,
      misses: this.misses,
      shards: logs.length,
      unread: this.unreadCount(log),
    });
    const now = clock.now();
    this.waitingSinceMs ??= now;
    return now - this.waitingSinceMs >= waitMs ? [log] : [];
  }

  /**
   * Whether the shard may have a claimable item. Uses this master's copy of the shard, unless the
   * owner's report is more recent.
   */
  private mayHold(log: ShardLog, isWanted: ClaimPredicate): boolean {
    const hint = this.context.owners.hintOf(log);
    if (hint !== null && hint.number > log.state.number) return hint.hasPending;
    return this.countClaimable(log, isWanted) > 0;
  }

  get isFailing(): boolean {
    return this.health.isFailing(this.context.incarnation);
  }

  /** Null if this master is healthy, or if no other master is. */
  get trouble(): Trouble | null {
    const { incarnation, members, clock } = this.context;
    if (!this.isFailing) return null;
    const healthy = [...members()].filter((member) => !this.health.isFailing(member));
    if (healthy.length === 0) return null;
    const { failures, last } = this.health.healthOf(incarnation);
    const isWorking = (member: string): boolean =>
      clock.now() - this.health.healthOf(member).claimedAtMs < WORKING_MS;
    return { failures, last, othersWork: healthy.some(isWorking) };
  }

  /**
   * Claims at most `count` items that match `filter`, and returns their leases in start order. With
   * `isBulk`, a master that has peers claims from as few shards as possible, even if that departs
   * from the input order.
   */
  async take(count: number, filter: ClaimFilter, isBulk = false): Promise<Lease[]> {
    const isWanted = this.predicateFor(filter);
    // An evicted master may return and resume its items, so they come last [P-335]. The start order
    // ensures that only within the shards that one claim considers.
    if (filter === 'any' && this.context.hasLostItems()) {
      const isFresh: ClaimPredicate = (item, state) =>
        state.losses === undefined && isWanted(item, state);
      const leases = await this.takeWanted(count, filter, isBulk, isFresh);
      if (leases.length > 0) return leases;
    }
    return this.takeWanted(count, filter, isBulk, isWanted);
  }

  private async takeWanted(
    count: number,
    filter: ClaimFilter,
    isBulk: boolean,
    isWanted: ClaimPredicate,
  ): Promise<Lease[]> {
    const { incarnation, owners, revision, submit } = this.context;
    const logs = owners.inOrder;
    const leases: Lease[] = [];
    // A failed claim updates the local state, so each iteration works with newer information.
    for (let turn = 0; turn <= logs.length && leases.length === 0; turn++) {
      const submitted: Promise<LedgerOutcome>[] = [];
      const found = await (filter === 'retry'
        ? this.shardsWithRetries(isWanted)
        : this.shardsWithItems(count, isWanted));
      const queues = found.map(({ state }) => new Draft(state, incarnation).pending(isWanted));
      const admits = filter === 'too-large' ? undefined : this.limits?.newBudget();
      const shares = sharesOf(queues, { count, fewQueues: isBulk && owners.masters > 1, admits });
      for (const [index, log] of found.entries()) {
        const share = Math.min(shares[index] ?? 0, REQUEST_OPERATIONS_MAX);
        if (share <= 0) continue;
        submitted.push(submit(log, { kind: 'claim', count: share, isWanted, revision }));
      }
      if (submitted.length === 0) break;
      for (const outcome of await Promise.all(submitted)) {
        invariant(outcome.kind === 'claim', 'a claim request has a claim outcome');
        leases.push(...outcome.leases);
      }
    }
    if (leases.length > 0) this.misses = 0;
    return inStartOrder(leases);
  }

  /**
   * The preferred shards that have a claimable item or, if there are none, enough other shards for
   * `count` items. Other shards are refreshed first. A claim based on stale state would be written,
   * synced and then rejected, while holding a lock that the shard's owner needs.
   */
  private async shardsWithItems(count: number, isWanted: ClaimPredicate): Promise<ShardLog[]> {
    const logs = this.candidateShards(isWanted);
    const preferred = logs.filter(
      (log) =>
        this.context.owners.prefers(log.state.shard) && this.countClaimable(log, isWanted) > 0,
    );
    if (preferred.length > 0)
      return [...preferred, ...(await this.findTopPriorityShard(preferred, isWanted))];
    const found: ShardLog[] = [];
    let stillNeeded = count;
    for (const log of this.nearestFirst(logs)) {
      if (stillNeeded <= 0) break;
      if (!(await this.catchUp(log))) continue;
      const available = this.countClaimable(log, isWanted, stillNeeded);
      if (available > 0) found.push(log);
      stillNeeded -= available;
      if (this.isLargeView) break;
    }
    return found;
  }

  /**
   * Reads the shard's new transactions. Returns false if it stopped early because the owner
   * reported that no item is pending any more.
   */
  private async catchUp(log: ShardLog): Promise<boolean> {
    const { owners } = this.context;
    if (!owners.prefers(log.state.shard) && log !== this.helpedShard) {
      this.helpedShard = log;
      this.misses += 1;
    }
    const isEmptied = (): boolean => this.isLargeView && owners.hintOf(log)?.hasPending === false;
    const number = owners.hintOf(log)?.number ?? 0;
    // If the owner has reported a newer transaction, wait until it is visible. A plain refresh
    // could miss it because of a stale directory listing, and the caller would then retry in a busy
    // loop.
    if (number > log.state.number) await log.readUntil(number, isEmptied);
    else await log.refresh();
    this.waitingSinceMs = null;
    return log.state.number >= number;
  }

  /**
   * If the preferred shards have no top-priority item, finds another shard that has one, because
   * that shard's owner may not notice the item for seconds. Only shards in which this master has
   * already seen such an item are refreshed.
   */
  private async findTopPriorityShard(
    preferred: readonly ShardLog[],
    isWanted: ClaimPredicate,
  ): Promise<ShardLog[]> {
    const hasTopPriorityItem = (log: ShardLog): boolean =>
      this.startsWithTopPriority(log, isWanted);
    if (preferred.some(hasTopPriorityItem)) return [];
    for (const log of this.context.owners.inOrder.filter(hasTopPriorityItem)) {
      await log.refresh();
      if (hasTopPriorityItem(log)) return [log];
    }
    return [];
  }

  private get isLargeView(): boolean {
    return this.context.owners.masters > MASTERS_INLINE_MAX;
  }

  /** Whether the log of this shard is cheap to catch up with. */
  isCheapToRead(shard: number): boolean {
    return this.context.owners.inOrder.some(
      (log) => log.state.shard === shard && this.unreadCount(log) <= NEAR_TRANSACTIONS,
    );
  }

  private unreadCount(log: ShardLog): number {
    return Math.max(0, (this.context.owners.hintOf(log)?.number ?? 0) - log.state.number);
  }

  /**
   * Puts nearly up-to-date logs first. The sort is stable, so each master still tries the remaining
   * shards in its own order.
   */
  private nearestFirst(logs: readonly ShardLog[]): ShardLog[] {
    const isFar = (log: ShardLog): boolean => this.unreadCount(log) > NEAR_TRANSACTIONS;
    return [...logs].sort((a, b) => Number(isFar(a)) - Number(isFar(b)));
  }
}
