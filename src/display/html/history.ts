/**
 * Replays the ledger's transactions to collect what the report cannot get from results:
 * the attempts before each item's last, and the leases that masters still held when they left or
 * were dropped.
 */
import { isOnItem } from '../../base/records/items/item.ts';
import type { Transaction } from '../../base/records/record-kinds.ts';
import type { EarlierAttempt } from './columns.ts';

export class AttemptHistory {
  readonly attempts: EarlierAttempt[] = [];
  /**
   * The number of items that each master held when it left the view, indexed by view number and
   * then by master ID (incarnation).
   */
  readonly losses = new Map<number, Map<string, number>>();
  /** The error message of each item's last failed attempt. */
  readonly messages = new Map<string, string>();
  /** Undoes the count of an item's last loss, for a master that resumes its attempt [P-335]. */
  private readonly undoLoss = new Map<string, () => void>();
  /** The holder of each leased item, by shard. */
  private readonly holders = new Map<number, Map<string, string>>();

  /** Must be called for each shard's transactions in order. */
  apply({ shard, view, incarnation, operations }: Transaction): void {
    const holders = this.holders.get(shard) ?? new Map<string, string>();
    this.holders.set(shard, holders);
    for (const operation of operations) {
      if (operation.kind === 'view') this.countLosses(holders, view, new Set(operation.members));
      else if (operation.kind === 'claim') holders.set(operation.item, incarnation);
      else if (isOnItem(operation)) holders.delete(operation.item);
      if (operation.kind === 'claim' && operation.resumes) this.undoLoss.get(operation.item)?.();
      if (operation.kind === 'fail') this.messages.set(operation.item, operation.said ?? '');
      if (operation.kind !== 'fail' && operation.kind !== 'complete') continue;
      const { startedAt, durationMs, host, worker } = operation.result ?? {};
      if (startedAt !== undefined && durationMs !== undefined && host !== undefined)
        this.attempts.push({
          item: operation.item,
          startedAt,
          durationMs,
          host,
          worker: worker ?? -1,
        });
    }
  }

  private countLosses(
    holders: Map<string, string>,
    view: number,
    members: ReadonlySet<string>,
  ): void {
    for (const [item, holder] of holders) {
      if (members.has(holder)) continue;
      holders.delete(item);
      const lost = this.losses.get(view) ?? new Map<string, number>();
      lost.set(holder, (lost.get(holder) ?? 0) + 1);
      this.losses.set(view, lost);
      this.undoLoss.set(item, () => lost.set(holder, (lost.get(holder) ?? 1) - 1));
    }
  }
}
