/**
 * Tracks leases that their holders lost: revoked or cancelled, or expired when a master left the
 * view.
 *
 * A revocation of this master's own lease is detected even if the master loads a snapshot instead
 * of reading that transaction.
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { ShardState } from './rules/ledger.ts';
import {
  expiringWith,
  wasRevokedSince,
  leasesOf,
  revokedFrom,
  type TakenLease,
} from './rules/lease.ts';
import type { Transaction } from '../../base/records/record-kinds.ts';

/** Identifies a lease by its item and token. */
export type LeaseName = TakenLease;

/**
 * Expired leases are remembered so that the staging directories of their attempts can be removed.
 * Beyond this many, the directories are left to `gc`.
 */
const EXPIRED_MAX = 4_096;

export class LostLeases {
  private readonly incarnation: string;
  private readonly clock: Pick<Clock, 'now'>;
  /** The last revoked token of each item. */
  private readonly revoked = new Map<string, number>();
  /** The last cancelled token of each item. Such a lease also counts as revoked. */
  private readonly cancelled = new Map<string, number>();
  private readonly newlyCancelled: LeaseName[] = [];
  /** Expired leases whose staging directories have not been removed yet, oldest first. */
  private readonly expired: (LeaseName & { readonly atMs: number })[] = [];

  constructor(incarnation: string, clock: Pick<Clock, 'now'>) {
    this.incarnation = incarnation;
    this.clock = clock;
  }

  /** Call this before each transaction is applied. */
  note(transaction: Transaction, state: ShardState): void {
    const revoked = revokedFrom(this.incarnation, transaction, state.items);
    // Revocations never share a transaction with other operations, so the first operation
    // distinguishes them from cancellations.
    for (const lease of revoked)
      this.recordRevoked(lease, transaction.operations[0]?.kind !== 'revoke');
    const atMs = this.clock.now();
    for (const lease of expiringWith(transaction, state))
      if (this.expired.length < EXPIRED_MAX) this.expired.push({ ...lease, atMs });
  }

  /**
   * Call this when a snapshot has replaced the state `before` with `after`, so that the
   * transactions between them were never read.
   */
  noteSnapshot(before: ShardState, after: ShardState): void {
    for (const lease of leasesOf(before, this.incarnation)) {
      const state = after.items.get(lease.item);
      if (wasRevokedSince(state, lease.token)) this.recordRevoked(lease, state?.cancelled === true);
    }
  }

  private recordRevoked(lease: LeaseName, isCancelled: boolean): void {
    this.revoked.set(lease.item, lease.token);
    if (!isCancelled) return;
    this.cancelled.set(lease.item, lease.token);
    this.newlyCancelled.push(lease);
  }

  wasCancelled({ item, token }: LeaseName): boolean {
    return this.cancelled.get(item) === token;
  }

  /** The leases of this master that were cancelled since the last call. */
  takeCancelled(): LeaseName[] {
    return this.newlyCancelled.splice(0);
  }

  wasRevoked({ item, token }: LeaseName): boolean {
    return this.revoked.get(item) === token;
  }

  /** Removes and returns at most `count` leases that expired before `beforeMs`. */
  takeExpired(beforeMs: number, count: number): LeaseName[] {
    const firstRecent = this.expired.findIndex(({ atMs }) => atMs >= beforeMs);
    const due = firstRecent < 0 ? this.expired.length : firstRecent;
    return this.expired.splice(0, Math.min(due, count));
  }
}
