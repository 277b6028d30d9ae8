/**
 * Tracks the members on which each item has failed, and the members that fail every item, for
 * example because their host lacks the program.
 *
 * After an item fails on a member, that member holds off retrying it so that another host can try.
 * It does so only for a limited time, and only while some healthy member has not tried the item.
 * Members may disagree about each other's health, but that affects only which of them claims an
 * item first.
 *
 * A member is identified by its `incarnation`, the ID of its master process.
 */
import type { Transaction } from '../../../base/records/record-kinds.ts';
import type { Items } from './lease.ts';

/** How long an item that failed on this member is left to the others, which may be busy. */
const LEAVE_TO_OTHERS_MS = 10_000;
/** A command that fails faster than this has probably not processed its input. */
export const QUICK_MS = 1_000;
/** This many consecutive quick failures point to the host rather than the items. */
export const FAILURES_MIN = 5;
const RECENT_FAILURES_MAX = 3;

export interface ObservedFailure {
  readonly name: string;
  readonly reason: string;
  /** The last line on standard error, or ''. */
  readonly said: string;
}

interface MemberHealth {
  /** Quick failures since the last success. */
  failures: number;
  /**
   * The longest streak of quick failures that was followed by a success. A streak of this length
   * can evidently be caused by bad items alone.
   */
  longest: number;
  last: ObservedFailure | null;
  /** At least one failure since the last success was definitely caused by the host. */
  hasHostFailure: boolean;
  /** When the member was last seen to claim an item. */
  claimedAtMs: number;
  /**
   * The number of items that the member has claimed, from the logs or its own report, whichever is
   * higher.
   */
  taken: number;
  /** Whether the member says that it is failing, which overrides the counts. Null if unknown. */
  reportedFailing: boolean | null;
}

export class HostHealth {
  /** When each item failed on each member, and how long that attempt took. */
  private readonly failed = new Map<string, Map<string, { atMs: number; durationMs: number }>>();
  private readonly members = new Map<string, MemberHealth>();
  /** The most recent permanent failures. */
  readonly recentFailures: ObservedFailure[] = [];

  /**
   * Records the claims, successes and failures in a transaction. `items` is the state before the
   * transaction. `isCounted` means that the transaction's failures were already passed to
   * `recordFailure`, and must not be counted again.
   */
  note(
    { incarnation, operations }: Pick<Transaction, 'incarnation' | 'operations'>,
    {
      items,
      atMs,
      isCounted = false,
    }: { readonly items: Items; readonly atMs: number; readonly isCounted?: boolean },
  ): void {
    for (const operation of operations) {
      const { kind } = operation;
      if (kind === 'claim') this.recordClaim(incarnation, atMs);
      if (kind === 'complete' || kind === 'commit') this.recordSuccess(incarnation);
      if (kind !== 'fail') {
        const isOver = kind === 'complete' || kind === 'commit' || kind === 'again';
        if (isOver || kind === 'withdraw') this.failed.delete(operation.item);
        continue;
      }
      // The item hit a time or memory limit and will be retried with a higher one. That is no sign
      // of a faulty host.
      if (operation.exhausted !== undefined) continue;
      const { item, reason, said = '', result, final } = operation;
      const failure = { name: items.get(item)?.name ?? item, reason, said };
      if (result !== undefined && !isCounted)
        this.recordFailure(incarnation, failure, result.durationMs);
      if (final) {
        this.failed.delete(item);
        this.recentFailures.push(failure);
        if (this.recentFailures.length > RECENT_FAILURES_MAX) this.recentFailures.shift();
      } else {
        const attempt = { atMs, durationMs: result?.durationMs ?? 0 };
        this.failed.set(item, (this.failed.get(item) ?? new Map()).set(incarnation, attempt));
      }
    }
  }

  private recordClaim(incarnation: string, atMs: number): void {
    const health = this.healthOf(incarnation);
    health.claimedAtMs = atMs;
    health.taken += 1;
  }

  /**
   * Applies a member's report of its own health. This is needed because this master does not read
   * most of that member's transactions.
   */
  recordReport(
    incarnation: string,
    report: { readonly failing: boolean; readonly taken: number; readonly atMs: number },
  ): void {
    const health = this.healthOf(incarnation);
    health.reportedFailing = report.failing;
    if (report.taken > health.taken) health.claimedAtMs = report.atMs;
    health.taken = Math.max(health.taken, report.taken);
  }

  /**
   * Records a failed attempt. A quick failure extends the member's streak, and a slow one ends it.
   * `isOfHost` means that the host is known to be at fault, so the failure extends the streak
   * however long it took.
   */
  recordFailure(
    incarnation: string,
    failure: ObservedFailure,
    durationMs: number,
    isOfHost = false,
  ): void {
    const health = this.healthOf(incarnation);
    health.hasHostFailure ||= isOfHost;
    health.failures = isOfHost || durationMs < QUICK_MS ? health.failures + 1 : 0;
    health.last = failure;
  }

  recordSuccess(incarnation: string): void {
    const health = this.healthOf(incarnation);
    health.longest = Math.max(health.longest, health.failures);
    health.failures = 0;
    health.hasHostFailure = false;
  }

  healthOf(incarnation: string): MemberHealth {
    const health = this.members.get(incarnation) ?? {
      failures: 0,
      longest: 0,
      last: null,
      hasHostFailure: false,
      taken: 0,
      reportedFailing: null,
      claimedAtMs: Number.NEGATIVE_INFINITY,
    };
    this.members.set(incarnation, health);
    return health;
  }

  /**
   * Whether all recent commands of the member have failed quickly, or one has failed because
   * something is missing on its host.
   */
  isFailing(incarnation: string): boolean {
    const { failures, longest, hasHostFailure, reportedFailing } = this.healthOf(incarnation);
    return reportedFailing ?? (hasHostFailure || failures >= Math.max(FAILURES_MIN, 2 * longest));
  }

  /**
   * Whether the item recently failed on this member, and a healthy member has not tried it yet.
   * `extraDurations` extends the wait by that many times the duration of the failed attempt.
   */
  isForOthers(
    item: string,
    { incarnation, members }: { readonly incarnation: string; readonly members: Iterable<string> },
    nowMs: number,
    extraDurations = 0,
  ): boolean {
    const failed = this.failed.get(item);
    const own = failed?.get(incarnation);
    if (failed === undefined || own === undefined) return false;
    if (nowMs - own.atMs >= LEAVE_TO_OTHERS_MS + extraDurations * own.durationMs) return false;
    for (const member of members) if (!failed.has(member) && !this.isFailing(member)) return true;
    return false;
  }
}
