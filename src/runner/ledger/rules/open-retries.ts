/**
 * Tracks the items that failed and will be retried, based on the transactions that this master has
 * read.
 */
import type { Operation } from '../../../base/records/items/item.ts';
import type { ClaimPredicate, ShardState } from './ledger.ts';

export class OpenRetries {
  private readonly byShard = new Map<number, Set<string>>();

  get size(): number {
    let size = 0;
    for (const items of this.byShard.values()) size += items.size;
    return size;
  }

  note(shard: number, operations: readonly Operation[]): void {
    const items = this.byShard.get(shard) ?? new Set<string>();
    this.byShard.set(shard, items);
    for (const operation of operations) {
      const { kind } = operation;
      if (kind === 'fail' && !operation.final) items.add(operation.item);
      else if (kind === 'fail' || kind === 'complete' || kind === 'commit')
        items.delete(operation.item);
    }
  }

  /** Restricts a claim predicate to retries, ordered by their first failure. */
  narrow(isWanted: ClaimPredicate): ClaimPredicate {
    const isRetry: ClaimPredicate = (item, state) => state.attempts > 0 && isWanted(item, state);
    return Object.assign(isRetry, { among: (state: ShardState) => this.pendingIn(state) });
  }

  private *pendingIn({ shard, pending }: ShardState): Generator<string> {
    for (const item of this.byShard.get(shard) ?? []) if (pending.has(item)) yield item;
  }
}
