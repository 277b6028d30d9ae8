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
import type { ItemPhase, ItemState } from '../../base/records/items/item.ts';
import type { Transaction } from '../../base/records/record-kinds.ts';

/** Identifies a lease by its item and token. */
export type LeaseName = TakenLease;

/**
 * Expired leases are remembered so that the staging directories of their attempts can be removed.
 * Beyond this many, the directories are left to `gc`.
 */
const EXPIRED_MAX = 4_096;

/** The phases in which the stage of an item's latest lease may still be needed. */
const RESUMABLE_PHASES: ReadonlySet<ItemPhase> = new Set(['pending', 'leased', 'committing']);

export class LostLeases {
  private readonly incarnation: string;
  private readonly clock: Pick<Clock, 'now'>;
  private readonly stateOf: (item: string) => ItemState | null;
  /** The last revoked token of each item. */
  private readonly revoked = new Map<string, number>();
  /** The last cancelled token of each item. Such a lease also counts as revoked. */
  private readonly cancelled = new Map<string, number>();
  private readonly newlyCancelled: LeaseName[] = [];
  /** Expired leases whose staging directories have not been removed yet, oldest first. */
  private expired: (LeaseName & { readonly atMs: number })[] = [];

  constructor(incarnation: string, clock: Pick<Clock, 'now'>, stateOf: LostLeases['stateOf']) {
    this.stateOf = stateOf;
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

  /** True if the item of an expired lease may still be waiting for its evicted holder. */
  get hasExpired(): boolean {
    return this.expired.length > 0;
  }

  /**
   * Removes and returns at most `count` leases that expired before `beforeMs`, and that their
   * holders can no longer resume [P-335].
   */
  takeExpired(beforeMs: number, count: number): LeaseName[] {
    const isOver = ({ item, token }: LeaseName): boolean => {
      const state = this.stateOf(item);
      return state === null || state.grants !== token || !RESUMABLE_PHASES.has(state.phase);
    };
    const due = new Set(
      this.expired.filter((lease) => lease.atMs < beforeMs && isOver(lease)).slice(0, count),
    );
    this.expired = this.expired.filter((lease) => !due.has(lease));
    return [...due];
  }
}
