import { inputIdentityOf } from '../../base/records/items/item-input.ts';
import type { Transaction } from '../../base/records/record-kinds.ts';

/** Counts the inputs that any master has added since this master first read the ledger. */
export class AddedInputCounter {
  /** Whether this master has read the ledger. Nothing is counted until then. */
  isRead = false;
  private count = 0;
  private readonly identities = new Set<string>();

  /** The number of items from earlier runs. */
  before = 0;

  /**
   * Starts counting. Call this once the ledger has been read, with the number of items from earlier
   * runs.
   */
  begin(before: number): void {
    this.isRead = true;
    this.before = before;
  }

  /**
   * Counts a transaction's additions. Their identities (paths or names) are recorded only if there
   * are other masters, because a lone master does not need them.
   */
  note({ operations }: Pick<Transaction, 'operations'>, isAlone: boolean): void {
    if (!this.isRead) return;
    for (const operation of operations) {
      if (operation.kind !== 'add' || operation.adopted) continue;
      this.count += 1;
      const identity = inputIdentityOf(operation);
      if (!isAlone && identity !== null) this.identities.add(identity);
    }
  }

  /**
   * Counts items that this master learned of from a ledger snapshot, without reading the
   * transactions that added them. Their identities are not recorded.
   */
  skip(items: number): void {
    if (this.isRead) this.count += items;
  }

  /** The number of inputs added since the last call. */
  takeCount(): number {
    const { count } = this;
    this.count = 0;
    return count;
  }

  /** The identities of the inputs added since the last call. */
  takeIdentities(): Set<string> {
    const identities = new Set(this.identities);
    this.identities.clear();
    return identities;
  }
}
